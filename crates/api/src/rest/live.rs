//! The REST types of broadcasts: videos that are still being sent.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::video::Visibility;
use crate::{CollectionId, StreamId};

/// Paths of the API for broadcasts.
pub mod route {
    /// Begin a broadcast that is sent over HTTP.
    pub const BROADCASTS: &str = "/api/v1/broadcasts";
    /// The next piece of such a broadcast.
    pub const SLICE: &str = "/api/v1/videos/{id}/slices/{number}";
    /// The state of a broadcast, and its settings.
    pub const STATUS: &str = "/api/v1/videos/{id}/live";
    /// End a broadcast.
    pub const END: &str = "/api/v1/videos/{id}/end";
}

/// Maximum size of a slice that is sent over HTTP, in bytes.
pub const SLICE_BYTES_MAX: usize = 4 * 1024 * 1024;

/// A broadcast that has not ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Live {
    /// The time at which it began.
    pub started_at: Timestamp,
    /// The stream on which it is sent. Null if there is none, or if the caller may not manage the video.
    #[schema(required)]
    pub stream: Option<StreamId>,
}

/// The automatic captions of a broadcast. The HLS playlist lists the same segments.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LiveCaptions {
    /// The path of a `WebVTT` file. Replace `{number}` with the number of a segment, from 1. Each file has the two lines
    /// that are shown during that segment. Their words were spoken some seconds earlier.
    #[schema(example = "/media/AZqxJ2QkcYuS5T3mVb0aXw/1/captions/seg-{number}.vtt")]
    pub segments: String,
    /// The length of each segment.
    pub segment_seconds: f64,
}

/// Changes to a running broadcast. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct BroadcastPatch {
    /// True if speech recognition writes captions while it is sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_captions: Option<bool>,
}

/// A broadcast whose sender puts slices over HTTP, as the page does.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewBroadcast {
    /// A stream that the caller manages. It decides the owner, the title and the audience, and their fields are ignored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stream: Option<StreamId>,
    /// The title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 300)]
    pub title: Option<String>,
    /// The audience. The default is `private`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visibility: Option<Visibility>,
    /// The home of the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// True if speech recognition writes captions while it is sent. The default is the setting of the stream, or else false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_captions: Option<bool>,
}

/// The state of a broadcast, for the people who manage its video. The figures are up to ten seconds old.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LiveStatus {
    /// The number of players that follow the broadcast. Those that have gone back in time do not count.
    pub viewers: u32,
    /// The size of everything that has arrived, in bytes.
    pub received_bytes: u64,
    /// The recent bit rate of the sender, in bits per second.
    pub bitrate_bps: u64,
    /// True if live captions are turned on.
    #[serde(default)]
    #[schema(required)]
    pub live_captions: bool,
    /// The problems right now: `no-signal`, `slow-line`, `slow-machine`, `slow-storage`, `slow-captions` or `no-captions`.
    /// Later versions may add more.
    pub problems: Vec<LiveReason>,
    /// The reason why it has ended. Null until then. The kinds are `ended` (by a person), `sender-left`, `changed`,
    /// `not-allowed`, `too-long`, `too-large`, `quota`, `bitrate`, `storage` and `unreadable`. Later versions may add more.
    #[schema(required)]
    pub end: Option<LiveReason>,
}

/// A problem of a broadcast, or the reason for its end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LiveReason {
    /// A stable name for programs.
    #[schema(example = "slow-line")]
    pub kind: String,
    /// The fact and the next step, in English.
    pub message: String,
}
