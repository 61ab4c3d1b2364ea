//! The REST types of streams: rooms that are set up once, and whose broadcasts become videos.

use std::fmt;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{
    account::present,
    channel::ChannelName,
    share::ShareLink,
    video::{SharedWith, Video, Visibility},
};
use crate::{CollectionId, StreamId, VideoId, json_object};

/// Paths of the API for streams.
pub mod route {
    /// List or create streams.
    pub const STREAMS: &str = "/api/v1/streams";
    /// One stream.
    pub const STREAM: &str = "/api/v1/streams/{id}";
    /// Replace the key of a stream.
    pub const KEY: &str = "/api/v1/streams/{id}/key";
    /// Let encoders in again after a broadcast was ended.
    pub const REOPEN: &str = "/api/v1/streams/{id}/reopen";
    /// List or create the guest links of a stream.
    pub const LINKS: &str = "/api/v1/streams/{id}/links";
    /// One guest link.
    pub const LINK: &str = "/api/v1/streams/{id}/links/{link_id}";
    /// Open a guest link.
    pub const OPEN_LINK: &str = "/api/v1/stream-links/{token}";
}

/// Maximum number of streams that one person can create.
pub const STREAMS_MAX: usize = 100;
/// Maximum number of guest links per stream, including ended ones.
pub const STREAM_LINKS_MAX: usize = 20;

/// A stream. Each broadcast on it becomes a video with its title, owner, audience and collection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
pub struct Stream {
    /// The id, which is not secret.
    pub id: StreamId,
    /// The value for `If-Match`. Only those who manage the stream get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etag: Option<String>,
    /// The title.
    pub title: String,
    /// The audience of its page and of its next broadcasts.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub visibility: Visibility,
    /// The people and groups who can watch while it is private. Null if the caller may not manage the stream.
    #[schema(required)]
    pub shared_with: Option<SharedWith>,
    /// The home of its next broadcasts. Null if there is none, or if the caller may not know it.
    #[schema(required)]
    pub collection: Option<CollectionId>,
    /// True if speech recognition writes captions during its next broadcasts.
    #[serde(default)]
    #[schema(required)]
    pub live_captions: bool,
    /// True if its next broadcasts have shorter segments. Viewers are about half a second earlier, and need more data.
    #[serde(default)]
    #[schema(required)]
    pub low_latency: bool,
    /// The announced start of the next broadcast. Absent once it has begun, or is two hours late.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<Timestamp>,
    /// The channel of the owner, if they have one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<ChannelName>,
    /// The name of the owner. Null if it is unknown, and for viewers who are not signed in.
    #[schema(required)]
    pub owner: Option<String>,
    /// True if the caller may change and delete the stream. Only its owner and administrators may.
    pub can_manage: bool,
    /// The address of the page that waits for a broadcast and plays it.
    #[schema(example = "https://videos.example.com/live/AZqxJ2QkcYuS5T3mVb0aXw")]
    pub url: String,
    /// The server for RTMP. Senders use `{rtmp_url}/{key}`. Null if RTMP is off, or if the caller may not manage the stream.
    #[schema(required, example = "rtmp://videos.example.com:1935/live")]
    pub rtmp_url: Option<String>,
    /// The same for RTMPS, which is encrypted.
    #[schema(required, example = "rtmps://videos.example.com:1936/live")]
    pub rtmps_url: Option<String>,
    /// The secret key. Only the answers for a new stream and for a new key contain it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    pub key: Option<StreamKey>,
    /// The current or last broadcast. Null if there is none, if it was deleted, or if the caller may not watch it.
    #[schema(required)]
    pub video: Option<VideoId>,
    /// True if `video` is being sent.
    pub is_live: bool,
    /// The time until which encoders are refused, because a broadcast was ended while one was sending. Each attempt postpones
    /// it. Null if the stream is open, or if the caller may not manage it.
    #[schema(required)]
    pub closed_until: Option<Timestamp>,
    /// The latest refusal of an encoder that had the right key. Null if an encoder has got in since, or if the caller may not
    /// manage the stream.
    #[schema(required)]
    pub last_refusal: Option<SenderRefusal>,
    /// The time at which the stream was created.
    pub created_at: Timestamp,
}

/// A stream that has announced its next broadcast. Its page is `/live/{id}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UpcomingStream {
    /// The id of the stream.
    pub id: StreamId,
    /// The title.
    pub title: String,
    /// The announced start.
    pub starts_at: Timestamp,
    /// The channel of the owner. Null if they have none.
    #[schema(required)]
    pub channel: Option<ChannelName>,
}

/// The reason why an encoder was refused. Most encoders do not show it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SenderRefusal {
    /// A stable name for programs: `ended`, `busy`, `video-codec`, `audio-codec`, `no-media`, `unreadable`, `bitrate`, `quota`,
    /// `not-allowed`, `server-limit` or `other`. Later versions may add more.
    #[schema(example = "video-codec")]
    pub kind: String,
    /// The fact and the next step, in English.
    pub message: String,
    /// The time of the refusal. It is updated at most every ten seconds while the reason stays the same.
    pub at: Timestamp,
}

/// The secret with which senders broadcast on a stream. It has only letters and digits.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct StreamKey(String);

impl StreamKey {
    /// Wraps the text of a key.
    pub fn new(text: String) -> Self {
        Self(text)
    }

    /// The text. Keep it out of logs.
    pub fn expose(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for StreamKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("StreamKey(…)")
    }
}

/// A new stream.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewStream {
    /// The title, at most 300 characters and not empty.
    #[schema(min_length = 1, max_length = 300, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub title: String,
    /// The audience. The default is `private`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visibility: Option<Visibility>,
    /// The people and groups who can watch while it is private.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub shared_with: Option<SharedWith>,
    /// The home of its broadcasts, into which the caller must be allowed to upload.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// True if speech recognition writes captions during its next broadcasts. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_captions: Option<bool>,
    /// True if its next broadcasts have shorter segments. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub low_latency: Option<bool>,
    /// Announces the start of the next broadcast to its audience.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<Timestamp>,
}

/// Changes to a stream. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct StreamPatch {
    /// The title, at most 300 characters and not empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 300, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub title: Option<String>,
    /// The audience.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visibility: Option<Visibility>,
    /// The people and groups who can watch while it is private.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub shared_with: Option<SharedWith>,
    /// The home of its next broadcasts, into which the caller and the owner must be allowed to upload. Null for none.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<CollectionId>)]
    pub collection: Option<Option<CollectionId>>,
    /// True if speech recognition writes captions during its next broadcasts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub live_captions: Option<bool>,
    /// True if its next broadcasts have shorter segments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub low_latency: Option<bool>,
    /// Announces the start of the next broadcast to its audience. Null withdraws the announcement.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub starts_at: Option<Option<Timestamp>>,
}

/// Parameters of the list of streams.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct StreamQuery {
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
}

/// A guest link of a stream.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct StreamLink {
    /// The fields of every guest link.
    #[serde(flatten)]
    pub link: ShareLink,
    /// True if it covers all later broadcasts, false if it covers one.
    pub all_broadcasts: bool,
    /// The broadcast that it shows. Null while it waits for its first one.
    #[schema(required)]
    pub video: Option<VideoId>,
}

/// A new guest link of a stream.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewStreamLink {
    /// A name, at most 64 characters. Only people who can manage the stream or its videos see it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub name: Option<String>,
    /// The time at which the link expires. Null for never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
    /// A password. Null for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Password, max_length = 1024)]
    pub password: Option<String>,
    /// True if the recording can be downloaded with the link.
    #[serde(default)]
    pub download: bool,
    /// True if the link also covers all later broadcasts. Otherwise, it covers the current broadcast, or else the next one.
    #[serde(default)]
    pub all_broadcasts: bool,
}

/// A stream that was opened with a guest link.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SharedStream {
    /// The title of `video`, or else of the stream.
    pub title: String,
    /// The name of the person who created the link. Null if it is unknown.
    #[schema(required)]
    pub shared_by: Option<String>,
    /// The time at which the link expires. Null if it never does.
    #[schema(required)]
    pub link_expires_at: Option<Timestamp>,
    /// The announced start of the next broadcast, while the link waits for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<Timestamp>,
    /// The latest broadcast that the link covers, with addresses that play without an account. Null until it begins.
    #[schema(required)]
    pub video: Option<Video>,
}
