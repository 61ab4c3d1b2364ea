//! The REST types of hand-in links, through which people upload into a collection with or without an account.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::statistics::MissingPerson;
use crate::{CollectionId, LinkId, VideoId};

/// Paths of the API for hand-in links.
pub mod route {
    /// List or create the hand-in links of a collection.
    pub const LINKS: &str = "/api/v1/collections/{id}/hand-in-links";
    /// One hand-in link.
    pub const LINK: &str = "/api/v1/collections/{id}/hand-in-links/{link_id}";
    /// The people who have not handed in through a link.
    pub const MISSING: &str = "/api/v1/collections/{id}/hand-in-links/{link_id}/missing";
    /// Remind these people.
    pub const REMINDERS: &str = "/api/v1/collections/{id}/hand-in-links/{link_id}/reminders";
    /// Open a hand-in link.
    pub const OPEN_LINK: &str = "/api/v1/hand-in-links/{token}";
}

/// The header with the token of a hand-in link. Every request of the resumable upload has it.
pub const HAND_IN_TOKEN: &str = "hand-in-token";
/// Maximum number of hand-in links per collection: one for each day of a year.
pub const HAND_IN_LINKS_MAX: usize = 366;
/// Maximum length of the instructions of an assignment, in characters.
pub const INSTRUCTIONS_CHARS_MAX: usize = 10_000;

/// A hand-in link. The page calls it an assignment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HandInLink {
    /// The id of the link, which is not secret.
    pub id: LinkId,
    /// The name, such as the assignment.
    #[schema(required)]
    pub name: Option<String>,
    /// The address of the page for uploading. It changes if its maker loses the right to manage the collection.
    #[schema(example = "https://videos.example.com/hand-in/4f2c…")]
    pub url: String,
    /// The time at which the link ends.
    pub expires_at: Timestamp,
    /// The maximum size of all files, in bytes.
    pub quota_bytes: u64,
    /// The size of the files that have arrived or are arriving, in bytes. Deleted videos do not count.
    pub used_bytes: u64,
    /// False if its videos begin with downloads off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_download: Option<bool>,
    /// True if people who are signed in find the link in the collection.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub listed: bool,
    /// The time at which the link was created.
    pub created_at: Timestamp,
    /// The number of videos that have arrived. Failed and deleted ones do not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video_count: Option<usize>,
    /// The instructions, if it has any. Absent in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instructions: Option<String>,
}

/// A new hand-in link.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewHandInLink {
    /// A name of at most 64 characters. Everybody who opens the link sees it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub name: Option<String>,
    /// The time at which the link ends. The default is in 14 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
    /// The maximum size of all files, in bytes. The default is 20 GB.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1)]
    pub quota_bytes: Option<u64>,
    /// True if its videos begin with downloads on. The default is false.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_download: Option<bool>,
    /// True shows the link in the collection, to everybody who is signed in and can watch it. The default is false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub listed: bool,
    /// Instructions of at most 10,000 characters, as plain text. Everybody who opens the link sees them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 10_000)]
    pub instructions: Option<String>,
}

/// Changes to a hand-in link. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct HandInLinkPatch {
    /// A name of at most 64 characters. Empty for none. Videos that have arrived keep the former name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub name: Option<String>,
    /// The time at which the link ends. It must be in the future, and makes an expired link work again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_at: Option<Timestamp>,
    /// The maximum size of all files, in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1)]
    pub quota_bytes: Option<u64>,
    /// True shows the link in the collection, to everybody who is signed in and can watch it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub listed: Option<bool>,
    /// Instructions of at most 10,000 characters. Empty for none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 10_000)]
    pub instructions: Option<String>,
}

/// Parameters of the list of hand-in links.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct HandInLinkQuery {
    /// Also list the links whose time is over, unless somebody has ended them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub expired: bool,
}

/// The choice of the people who should hand in.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct MissingQuery {
    /// One of the groups with which the collection is shared. The default is its whole audience.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
}

/// The people who have not handed in through a link.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MissingHandIns {
    /// The number of people who should hand in.
    pub expected: usize,
    /// Those from whose account no video has arrived, sorted by name.
    pub missing: Vec<MissingPerson>,
    /// The names that senders without an account have typed. They prove nothing, so they take nobody off the list.
    pub typed_names: Vec<String>,
}

/// An open hand-in link that a collection shows to its audience.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ListedHandInLink {
    /// The name, such as the assignment.
    #[schema(required)]
    pub name: Option<String>,
    /// The path of the page for uploading.
    pub path: String,
    /// The time at which the link ends.
    pub expires_at: Timestamp,
    /// True if a video of the caller has arrived through it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_own_hand_in: bool,
}

/// A video that the caller has handed in while signed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OwnHandIn {
    /// The id of the video.
    pub id: VideoId,
    /// The name of the file.
    pub file_name: String,
    /// The name of the link.
    #[schema(required)]
    pub assignment: Option<String>,
    /// The time at which the upload began.
    pub created_at: Timestamp,
    /// True if somebody has replaced the file. The caller then watches it only as a part of its audience.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_replaced: bool,
}

/// A hand-in link, as the people who upload see it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OpenHandInLink {
    /// The title of the collection.
    pub title: String,
    /// The collection, if the caller finds it in lists.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// The name of the link.
    #[schema(required)]
    pub name: Option<String>,
    /// The name of the person who gets the videos. Null if it is unknown.
    #[schema(required)]
    pub owner: Option<String>,
    /// The time at which the link ends. Uploads have to begin by then, and be complete 24 hours later.
    pub expires_at: Timestamp,
    /// The size of the largest file that still fits, in bytes.
    pub bytes_left: u64,
    /// False if its videos begin with downloads off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_download: Option<bool>,
    /// The videos that the caller has handed in through this link, the earliest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub own_hand_ins: Vec<OwnHandIn>,
    /// The instructions, as plain text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub instructions: Option<String>,
}

/// The origin of a handed-in video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct HandedIn {
    /// The name of the sender. Null if they gave none.
    #[schema(required)]
    pub from: Option<String>,
    /// True if the sender was signed in. Otherwise, they have typed the name.
    pub was_signed_in: bool,
    /// The link through which it arrived. It may no longer exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub link: Option<LinkId>,
    /// The name of that link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<String>,
    /// While this is false, only the owner, the editors of its home, administrators and a sender who was signed in can watch
    /// the video.
    pub released: bool,
}
