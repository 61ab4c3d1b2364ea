//! A compressed record: `{"deflated": TEXT}`, where the text is the Base64 of a zlib stream with the record's JSON.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use miniz_oxide::{deflate::compress_to_vec_zlib, inflate::decompress_to_vec_zlib_with_limit};
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{DeserializeOwned, Error as _},
    ser::Error as _,
};
use serde_json::{Value, json};

/// The maximum size of a record after decompression. Days of video in all renditions need about half of it.
const JSON_BYTES_MAX: usize = 16 * 1024 * 1024;
/// The default level of zlib.
const LEVEL: u8 = 6;

/// A value that is written compressed, and read in both forms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Deflated<T>(pub T);

impl<T: Serialize> Serialize for Deflated<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let json = serde_json::to_vec(&self.0).map_err(S::Error::custom)?;
        if json.len() > JSON_BYTES_MAX {
            return Err(S::Error::custom("it would be too large to read"));
        }
        json!({"deflated": STANDARD.encode(compress_to_vec_zlib(&json, LEVEL))}).serialize(serializer)
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Deflated<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let stored = Value::deserialize(deserializer)?;
        let Some(text) = stored.get("deflated").and_then(Value::as_str) else {
            return T::deserialize(stored).map(Self).map_err(D::Error::custom);
        };
        let compressed = STANDARD.decode(text).map_err(D::Error::custom)?;
        let json = decompress_to_vec_zlib_with_limit(&compressed, JSON_BYTES_MAX).map_err(D::Error::custom)?;
        serde_json::from_slice(&json).map(Self).map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(stored: Value) -> serde_json::Result<Value> {
        serde_json::from_value(stored).map(|Deflated(value)| value)
    }

    #[test]
    fn both_forms_give_the_same_record() {
        let record = json!({"title": "Größe", "durations": vec![120_000; 900]});
        let stored = json!(Deflated(&record));
        assert!(stored.to_string().len() < 200, "{stored}");
        assert_eq!(read(stored).unwrap(), record);
        assert_eq!(read(record.clone()).unwrap(), record);
    }

    #[test]
    fn stored_form_stays_readable() {
        assert_eq!(read(json!({"deflated": "eJyrVipTsjKsBQAIkwIe"})).unwrap(), json!({"v": 1}));
    }

    #[test]
    fn damaged_and_huge_records_are_refused() {
        let stored = |compressed: &[u8]| json!({"deflated": STANDARD.encode(compressed)});
        let compressed = compress_to_vec_zlib(b"[1, 2, 3]", LEVEL);
        for len in 0..compressed.len() {
            read(stored(&compressed[..len])).unwrap_err();
        }
        let huge = " ".repeat(JSON_BYTES_MAX) + "1";
        read(stored(&compress_to_vec_zlib(huge.as_bytes(), 1))).unwrap_err();
    }
}
