//! The record of a watch position.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// The position at which a person stopped watching a video. Its key contains both.
///
/// Each pause writes such a record, so it is small. A new position replaces the whole record, including fields of newer
/// versions, because those describe the previous one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PositionRecord {
    /// The version of this shape.
    pub v: u32,
    /// The position in the video.
    pub position_ms: u64,
    /// The time at which the person stopped.
    #[serde(with = "jiff::fmt::serde::timestamp::millisecond::required")]
    pub watched_at: Timestamp,
}
