//! Gives records the states that only a long history or another version would produce.

use serde::{Serialize, de::DeserializeOwned};
use serde_json::Value;

/// A copy of a record with other values in some fields. Objects are merged, and a null removes its field.
pub fn patched<T: Serialize + DeserializeOwned>(record: &T, fields: Value) -> T {
    let mut json = serde_json::to_value(record).expect("a record is JSON");
    merge(&mut json, fields);
    serde_json::from_value(json).expect("the fields fit the record")
}

fn merge(json: &mut Value, fields: Value) {
    match (json, fields) {
        (Value::Object(json), Value::Object(fields)) => {
            for (name, value) in fields {
                merge(json.entry(name).or_insert(Value::Null), value);
            }
            json.retain(|_, value| !value.is_null());
        }
        (json, value) => *json = value,
    }
}
