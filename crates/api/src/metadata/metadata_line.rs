//! The lines of a metadata file.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use uuid::Uuid;

use super::KEY_BYTES_MAX;
use crate::{RecordKind, rest::layout::LayoutRecord};

/// The first line of the file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct MetadataHeader {
    /// [`super::FORMAT`].
    pub format: String,
    /// The format version.
    pub v: u32,
    /// The journal's revision of all records.
    pub revision: u64,
    /// The time of the export.
    pub exported_at: Timestamp,
    /// The history of the exporting installation's watermarks. Absent for versions before 0.7.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub history: Option<Uuid>,
    /// The exporting installation's layout. Its nodes store the content.
    pub layout: LayoutRecord,
}

/// A line between the first and the last one.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MetadataRecord {
    /// The record's key.
    pub key: String,
    /// The record exactly as it is stored.
    pub value: Box<RawValue>,
}

/// The last line of the file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MetadataTrailer {
    /// The number of records.
    pub records: u64,
    /// The BLAKE3 hash of all bytes before this line, as 64 hexadecimal digits.
    pub blake3: String,
}

/// The position of a record in the file: by the section of its kind, then by its key.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Order(u8, String);

impl Order {
    /// The position of the record with this key.
    pub fn of(key: &str) -> Self {
        Self(RecordKind::of(key).section(), key.to_owned())
    }
}

/// Returns true if a text has the form of a key.
pub fn is_key(key: &str) -> bool {
    let has_kind = key.find('/').is_some_and(|slash| slash > 0);
    key.len() <= KEY_BYTES_MAX && has_kind && key.bytes().all(|byte| byte.is_ascii_graphic())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn jobs_come_after_their_videos() {
        let mut keys =
            ["job/a/1/x", "new/z", "plan/a/1", "track/a/1/000", "trash/a/1", "upload/a", "video/a", "video/b"];
        keys.sort_by_key(|key| Order::of(key));
        let expected =
            ["new/z", "plan/a/1", "track/a/1/000", "video/a", "video/b", "job/a/1/x", "trash/a/1", "upload/a"];
        assert_eq!(keys, expected);
    }

    #[test]
    fn only_plain_texts_with_a_kind_are_keys() {
        assert!(is_key("video/a") && is_key("something/new"));
        for key in ["/a", "video", "", "video/a b", "video/ä", &"v/".repeat(400)] {
            assert!(!is_key(key), "{key}");
        }
    }
}
