//! The REST types of the notices under the bell.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{channel::ChannelName, health::Finding};
use crate::{CollectionId, CommentId, VideoId};

/// Paths of the API for notices.
pub mod route {
    /// List the caller's notices.
    pub const NOTICES: &str = "/api/v1/notifications";
    /// Mark them as read.
    pub const READ: &str = "/api/v1/notifications/read";
}

/// Maximum number of notices in the list.
pub const NOTICES_MAX: usize = 50;

/// Something that has happened. One notice covers all events of a kind in a collection on one day.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Notice {
    /// `new-video`, `broadcast`, `shared`, `question`, `reply`, `feedback`, `hand-in`, `due`, `reminder`, `deletion`,
    /// `failed`, `lost`, `warning`, `assignment`, `assignment-due`, `assignment-reminder`, `report`, `takedown` or
    /// `account-request`. Later versions add kinds: show `text` for an unknown one.
    #[schema(example = "new-video")]
    pub kind: String,
    /// The time of its latest event.
    pub at: Timestamp,
    /// True if the caller has not marked it as read.
    pub unread: bool,
    /// The number of videos, comments or assignments. The other fields describe the latest one.
    pub count: usize,
    /// The notice as a sentence, in the first language of `Accept-Language` that the server knows, or else in English.
    pub text: String,
    /// The path of the page that shows it.
    pub path: String,
    /// The video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video_id: Option<VideoId>,
    /// The title of the video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video_title: Option<String>,
    /// The collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection_id: Option<CollectionId>,
    /// The title of the collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection_title: Option<String>,
    /// The channel, if the caller gets the notice because they follow it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<ChannelName>,
    /// The comment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comment_id: Option<CommentId>,
    /// The beginning of the comment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub excerpt: Option<String>,
    /// The name of the person who has caused it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// The due date, or the time of the deletion. For several assignments, the earliest date.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deadline: Option<Timestamp>,
    /// The finding of a warning.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<Finding>,
    /// The name of the assignment, or the collection's title if it has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<String>,
}

/// The notices of a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Notices {
    /// Up to 50 notices of the last 30 days, the newest first.
    pub items: Vec<Notice>,
    /// The number of unread ones among them.
    pub unread: usize,
}

/// Parameters of the list of notices.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct NoticeQuery {
    /// List only unread notices. This is the cheap way to ask regularly.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unread: bool,
}

/// The notices that a person has read.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadNotices {
    /// The `at` of the newest one. Without it, all are read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
}
