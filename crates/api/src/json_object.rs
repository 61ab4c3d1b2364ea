//! Reads structs only from JSON objects.
//!
//! serde also accepts an array with the values of the fields, in which a client's mistake would stay unnoticed.

use std::{fmt, marker::PhantomData};

use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, Visitor, value::MapAccessDeserializer},
};

/// A value that must be a JSON object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct JsonObject<T>(pub T);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for JsonObject<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ObjectVisitor(PhantomData)).map(Self)
    }
}

struct ObjectVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for ObjectVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON object")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<T, A::Error> {
        T::deserialize(MapAccessDeserializer::new(map))
    }
}

/// For fields, with `#[serde(deserialize_with)]`.
pub(crate) fn required<'de, T: Deserialize<'de>, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    JsonObject::deserialize(deserializer).map(|JsonObject(value)| value)
}

/// For optional fields, with `#[serde(deserialize_with)]`.
pub(crate) fn optional<'de, T: Deserialize<'de>, D: Deserializer<'de>>(deserializer: D) -> Result<Option<T>, D::Error> {
    Option::<JsonObject<T>>::deserialize(deserializer).map(|object| object.map(|JsonObject(value)| value))
}

/// For lists, with `#[serde(deserialize_with)]`.
pub(crate) fn list<'de, T: Deserialize<'de>, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<T>, D::Error> {
    Ok(Vec::<JsonObject<T>>::deserialize(deserializer)?.into_iter().map(|JsonObject(value)| value).collect())
}

#[cfg(test)]
mod tests {
    use crate::rest::video::VideoPatch;

    use super::*;

    #[test]
    fn array_is_no_object() {
        let parse = |text| serde_json::from_str::<JsonObject<VideoPatch>>(text);
        let patch = parse(r#"{"title": "a", "shared_with": {"users": ["anna"], "groups": []}}"#).unwrap().0;
        assert_eq!(patch.shared_with.unwrap().users, ["anna"]);
        assert_eq!(parse(r#"{"shared_with": null}"#).unwrap().0, VideoPatch::default());
        for bad in [r#"["a"]"#, "[]", r#"{"shared_with": []}"#, r#"{"shared_with": [["anna"], []]}"#] {
            assert!(parse(bad).unwrap_err().to_string().contains("a JSON object"), "{bad}");
        }
    }
}
