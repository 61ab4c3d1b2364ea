//! The REST types of channels: the public names under which people publish.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{schema::Name, stream::UpcomingStream};
use crate::UserId;

/// Paths of the API for channels.
pub mod route {
    /// List or search channels.
    pub const CHANNELS: &str = "/api/v1/channels";
    /// One channel.
    pub const CHANNEL: &str = "/api/v1/channels/{handle}";
    /// The picture of a channel.
    pub const PICTURE: &str = "/api/v1/channels/{handle}/picture";
    /// Follow a channel, or stop following it.
    pub const FOLLOW: &str = "/api/v1/channels/{handle}/follow";
    /// Read, save and remove the channel of a person.
    pub const OF_USER: &str = "/api/v1/users/{id}/channel";
    /// Replace and remove its picture.
    pub const PICTURE_OF_USER: &str = "/api/v1/users/{id}/channel/picture";
}

/// Minimum length of a handle.
pub const HANDLE_CHARS_MIN: usize = 3;
/// Maximum length of a handle.
pub const HANDLE_CHARS_MAX: usize = 30;
/// Maximum number of handles that one person can ever have, because each stays reserved.
pub const HANDLES_MAX: usize = 10;
/// Maximum number of channels that a person can follow.
pub const FOLLOWED_MAX: usize = 500;
/// Maximum size of an uploaded picture, in bytes.
pub const PICTURE_BYTES_MAX: usize = 10 * 1024 * 1024;

/// The name and the picture of a channel, as its videos show them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ChannelName {
    /// The handle, without `@`. The page of the channel is `/@handle`.
    #[schema(example = "repair-cafe")]
    pub handle: String,
    /// The public name.
    #[schema(example = "Repair Café")]
    pub name: String,
    /// The path of a square JPEG picture. Null if there is none.
    #[schema(required)]
    pub picture: Option<String>,
}

impl ChannelName {
    /// The path of the channel's page.
    pub fn page_path(&self) -> String {
        format!("/@{}", self.handle)
    }

    /// The path of the channel's RSS feed.
    pub fn feed_path(&self) -> String {
        format!("/@{}/feed.xml", self.handle)
    }
}

/// A channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Channel {
    /// The handle, the name and the picture.
    #[serde(flatten)]
    pub name: ChannelName,
    /// A text about the channel.
    pub about: String,
    /// The path of the RSS feed.
    pub feed: String,
    /// The number of its videos that the caller finds in lists.
    pub video_count: u64,
    /// True if the caller follows it.
    pub followed: bool,
    /// The person whose channel it is. Only this person and administrators get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner_id: Option<UserId>,
    /// True if it shows videos from before its creation, and its owner has not answered `earlier_work`. Only the owner gets it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_review: bool,
    /// The announced broadcasts that the caller could watch. Absent in lists of channels.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub upcoming: Vec<UpcomingStream>,
    /// The time at which the channel was created.
    pub created_at: Timestamp,
}

/// The details of a channel. Everybody can read them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChannelDetails {
    /// 3 to 30 letters from a to z, digits, `-` and `_`. Case and a leading `@` do not matter.
    #[schema(pattern = "^@?[A-Za-z0-9][A-Za-z0-9_-]{2,29}$", example = "repair-cafe")]
    pub handle: String,
    /// The public name, at most 64 characters.
    #[schema(value_type = Name)]
    pub name: String,
    /// A text about the channel, at most 10,000 characters.
    #[serde(default)]
    #[schema(max_length = 10_000)]
    pub about: String,
    /// True shows the videos and collections from before the channel's creation in it, and false takes them out. For a new
    /// channel, the default is false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_work: Option<bool>,
}

/// Parameters of the list of channels.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ChannelQuery {
    /// List only channels whose name or handle contains all these words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// Instead, list the channels that you follow, also those without videos.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub followed: bool,
    /// For administrators: also list channels without videos.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all: bool,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Entries per page, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
}
