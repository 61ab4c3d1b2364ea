//! The REST types of collections: courses, albums and playlists.

use jiff::{Timestamp, civil::Date};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{
    account::present,
    channel::ChannelName,
    hand_in::{ListedHandInLink, OwnHandIn},
    loan::NamedVideo,
    lti::Course,
    schema::Name,
    statistics::Completion,
    video::{Audience, SharedWith, Video, Visibility},
};
use crate::{CollectionId, LinkId, VideoId, json_object};

/// Paths of the API for collections.
pub mod route {
    /// List or create collections.
    pub const COLLECTIONS: &str = "/api/v1/collections";
    /// One collection.
    pub const COLLECTION: &str = "/api/v1/collections/{id}";
    /// The collection with the caller's saved videos.
    pub const SAVED: &str = "/api/v1/saved";
    /// List the videos, add shortcuts or loans, or change the order.
    pub const VIDEOS: &str = "/api/v1/collections/{id}/videos";
    /// Remove a shortcut or a loan, or give a loan a later start.
    pub const SHORTCUT: &str = "/api/v1/collections/{id}/videos/{video_id}";
    /// Pin or unpin a collection.
    pub const PIN: &str = "/api/v1/collections/{id}/pin";
    /// The videos as a ZIP file.
    pub const DOWNLOAD: &str = "/api/v1/collections/{id}/download";
    /// The RSS feed.
    pub const FEED: &str = "/api/v1/collections/{id}/feed.xml";
    /// List or create guest links.
    pub const LINKS: &str = "/api/v1/collections/{id}/links";
    /// One guest link.
    pub const LINK: &str = "/api/v1/collections/{id}/links/{link_id}";
    /// Make an ended guest link work again.
    pub const RESTORE_LINK: &str = "/api/v1/collections/{id}/links/{link_id}/restore";
    /// Open a guest link.
    pub const OPEN_LINK: &str = "/api/v1/collection-links/{token}";
}

/// Maximum number of videos, loans and shortcuts in a collection, including deleted videos that can be restored.
pub const COLLECTION_VIDEOS_MAX: usize = 10_000;
/// Maximum number of collections that a person can pin.
pub const PINS_MAX: usize = 50;

/// The order of the videos in a collection.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum CollectionOrder {
    /// As the editors have arranged them. New videos come last.
    #[default]
    Manual,
    /// By title. Numbers are compared by their value.
    Title,
    /// By the time of the recording, or else of the upload. The earliest comes first.
    Date,
}

/// A collection. Its figures count only the videos that the caller finds in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent fields of the API")]
pub struct Collection {
    /// The id.
    pub id: CollectionId,
    /// The value for `If-Match`. Only those who manage the collection get it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub etag: Option<String>,
    /// The title.
    pub title: String,
    /// The description.
    pub description: String,
    /// The order of the videos.
    pub order: CollectionOrder,
    /// The audience that can watch the collection, the videos whose home it is, and those that are lent to it.
    pub visibility: Visibility,
    /// The name of the owner. Null if it is unknown, and for viewers who are not signed in.
    #[schema(required)]
    pub owner: Option<String>,
    /// The channel of the owner. Null if the owner has none, or if the collection is not in it.
    #[serde(default)]
    #[schema(required)]
    pub channel: Option<ChannelName>,
    /// The people and groups who can watch a private collection. Null if the caller may not manage it.
    #[schema(required)]
    pub shared_with: Option<SharedWith>,
    /// The people and groups who may manage the collection and its videos. Null if the caller may not.
    #[schema(required)]
    pub editors: Option<SharedWith>,
    /// Everybody who can watch the collection, and so a private video in it. Absent if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub audience: Option<Audience>,
    /// The editors who have the role `viewer`, and the groups of editors with such members. These people gain no rights.
    /// Absent in lists of collections, and if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub editors_without_role: Option<SharedWith>,
    /// True if it has a guest link that works. Null if the caller may not manage it.
    #[schema(required)]
    pub has_links: Option<bool>,
    /// True if the caller may change and share the collection, and manage the videos whose home it is.
    pub can_manage: bool,
    /// True if the caller may change the editors and the owner, and delete the collection.
    pub can_own: bool,
    /// With `can_own`: true if the caller is its owner, or if it has none. False for an administrator of other people's work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub is_own: Option<bool>,
    /// True if the caller has pinned it. The page says "follow".
    pub pinned: bool,
    /// True for the caller's saved videos. This collection has only shortcuts, and cannot be changed or shared.
    pub is_saved: bool,
    /// True if the collection records who has watched its videos.
    #[serde(default)]
    #[schema(required)]
    pub takes_attendance: bool,
    /// The caller's own progress, if it takes attendance. Only in a list that was asked for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub completion: Option<Completion>,
    /// True if its audience can discuss all its videos.
    #[serde(default)]
    #[schema(required)]
    pub allow_comments: bool,
    /// The time by which the audience should have watched the videos. It ends no access.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_at: Option<Timestamp>,
    /// From this time, only its owner, its editors and administrators can watch it, and its links do not work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_until: Option<Timestamp>,
    /// True if it has left the lists of its audience, and takes no hand-ins. Its audience can still watch it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub archived: bool,
    /// The day on which its own videos go to the trash, except lent ones, and its attendance is deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delete_on: Option<Date>,
    /// True if `delete_on` had passed at the time of a restore. Nothing is deleted until the owner sets a day again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deletion_waits: bool,
    /// The course of a learning platform that it stands for. Absent in lists of collections, and if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub course: Option<Course>,
    /// The number of videos that are lent to it. Absent in lists of collections, and if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lent_count: Option<usize>,
    /// Up to 10 lent videos that the caller does not manage. If there is one, the caller cannot widen the audience or the
    /// editors, or add a guest link. Absent in lists of collections, and if the caller may not manage it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub foreign_loans: Vec<NamedVideo>,
    /// The open hand-in links that the collection shows to people who are signed in. Lists of collections have them only
    /// with `hand_ins=true`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub listed_hand_in_links: Vec<ListedHandInLink>,
    /// The videos that the caller has handed in, the earliest first. Absent in lists of collections.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub own_hand_ins: Vec<OwnHandIn>,
    /// The number of comments in its discussions, without the feedback on hand-ins. Absent in lists of collections, and if the
    /// caller may not manage it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub comment_count: Option<u32>,
    /// The number of videos, including loans and shortcuts.
    pub video_count: usize,
    /// The length of all videos, in milliseconds.
    pub duration_ms: u64,
    /// The number of handed-in videos that wait for their release.
    pub unreleased_count: usize,
    /// The preview image of `cover`, or else of the first video that plays.
    #[schema(required)]
    pub poster: Option<String>,
    /// The video that was chosen as its cover. Absent unless the caller finds this video in the collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cover: Option<VideoId>,
    /// The video that the caller has watched last. Lists of collections leave it null.
    #[schema(required)]
    pub last_watched: Option<VideoId>,
    /// The path of a ZIP file with the videos. Null if the caller may download none, and in lists of collections.
    #[schema(required)]
    pub download: Option<String>,
    /// The path of the RSS feed. Null unless the collection is public.
    #[schema(required)]
    pub feed: Option<String>,
    /// The time at which the collection was created.
    pub created_at: Timestamp,
}

/// The home of a video. It explains who else can watch the video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VideoHome {
    /// The title of the collection. Null if the video's `collection` is.
    #[schema(required)]
    pub title: Option<String>,
    /// The visibility of the collection.
    pub visibility: Visibility,
    /// The people and groups who can watch a private collection. Null if the caller may not manage it.
    #[schema(required)]
    pub shared_with: Option<SharedWith>,
    /// True if the collection has a guest link that works. Null if the caller may not manage the video.
    #[schema(required)]
    pub has_links: Option<bool>,
}

/// A new collection.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewCollection {
    /// The title, at most 300 characters and not empty.
    #[schema(min_length = 1, max_length = 300, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub title: String,
    /// The description, at most 10,000 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 10_000)]
    pub description: Option<String>,
    /// The audience. The default is `private`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visibility: Option<Visibility>,
    /// The people and groups who can watch it while it is private.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub shared_with: Option<SharedWith>,
    /// The people and groups who may manage it. They need the role `creator`.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub editors: Option<SharedWith>,
    /// The order of the videos. The default is `manual`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<CollectionOrder>,
}

/// Changes to a collection. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CollectionPatch {
    /// The title, at most 300 characters and not empty.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 300, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub title: Option<String>,
    /// The description, at most 10,000 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 10_000)]
    pub description: Option<String>,
    /// The audience.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub visibility: Option<Visibility>,
    /// The people and groups who can watch it while it is private.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub shared_with: Option<SharedWith>,
    /// The people and groups who may manage it. Only the owner and administrators may change them.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "json_object::optional")]
    pub editors: Option<SharedWith>,
    /// The order of the videos.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<CollectionOrder>,
    /// The user name of the new owner. Only for the owner and administrators. The videos keep their owners.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Name>)]
    pub owner: Option<String>,
    /// True records who watches its videos from now on. False deletes these records, which cannot be undone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub takes_attendance: Option<bool>,
    /// True lets its audience discuss all its videos. False hides the comments, except on videos that allow comments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_comments: Option<bool>,
    /// The time by which the audience should have watched the videos, in the years 1800 to 2200. Null for none.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub due_at: Option<Option<Timestamp>>,
    /// Ends the access of its audience and its links at this time, in the years 1800 to 2200. Null for never.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub available_until: Option<Option<Timestamp>>,
    /// True takes it out of the lists of its audience, and closes its hand-in links. It deletes nothing and ends no access.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived: Option<bool>,
    /// At noon UTC on this day, its own videos go to the trash, except lent ones, and its attendance is deleted. Null for
    /// never. Only for the owner and administrators.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Date>)]
    pub delete_on: Option<Option<Date>>,
    /// The video of the collection whose preview image stands for it. Null for the first video.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<VideoId>)]
    pub cover: Option<Option<VideoId>>,
    /// False takes the collection out of its owner's channel. Only the owner may set it to true. Courses begin outside of the
    /// channel, and so does a collection with a new owner.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_channel: Option<bool>,
}

impl From<NewCollection> for CollectionPatch {
    fn from(new: NewCollection) -> Self {
        let NewCollection { title, description, visibility, shared_with, editors, order } = new;
        Self { title: Some(title), description, visibility, shared_with, editors, order, ..Self::default() }
    }
}

/// Parameters of the list of collections.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent parameters of the API")]
pub struct CollectionQuery {
    /// List only collections whose title contains all these words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Entries per page, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
    /// For administrators: also list the unlisted and private collections of others.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all: bool,
    /// List only collections that you own or edit.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mine: bool,
    /// List only collections whose `due_at` is to come, or has passed within the last 7 days.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub due: bool,
    /// Add `completion` to the collections that take attendance.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub completion: bool,
    /// List only collections that show an open hand-in link, and fill in their `listed_hand_in_links`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hand_ins: bool,
    /// List only archived collections, or only others. Only people who manage an archived collection find it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived: Option<bool>,
    /// List only the collections of the channel with this handle.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub channel: Option<String>,
    /// Instead, list all collections that you have pinned, on one page.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub pinned: bool,
}

/// Parameters of the list of a collection's videos.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct EntryQuery {
    /// Words to search for in titles, descriptions and tags.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub q: Option<String>,
    /// List only videos with this tag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tag: Option<String>,
    /// List only handed-in videos that wait for their release, or only other videos.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unreleased: Option<bool>,
    /// List only the videos that were handed in through this link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hand_in_link: Option<LinkId>,
    /// Begin after this video. The list is empty if the video is not in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<VideoId>,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Entries per page, 1 to 100. The default is 100.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
    /// Leave out the videos of the collection's hand-in links, unless somebody has ended their link.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub without_assignment: bool,
}

/// Videos that get a place in a collection.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPlaces {
    /// The videos, in order. Those that are not in the collection yet become shortcuts, unless `lend` is true.
    #[schema(min_items = 1, max_items = 1000)]
    pub ids: Vec<VideoId>,
    /// They go before this video. Without one, they go to the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<VideoId>,
    /// Lend the videos, so that the audience and the guests of the collection can watch them. You must manage them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lend: bool,
}

/// The result of adding shortcuts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Placed {
    /// The shortcuts that the caller will not see in the collection, because their videos are unlisted.
    pub hidden: Vec<VideoId>,
}

/// A request with a guest link of a collection.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GuestRequest {
    /// The password, if the link needs one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(format = Password)]
    pub password: Option<String>,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
}

/// A collection that was opened with a guest link, with up to 100 of its videos. They play without an account.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SharedCollection {
    /// The collection.
    pub collection: Collection,
    /// The videos, in order.
    pub items: Vec<Video>,
    /// Pass this value as `cursor` to get the next page. Null on the last page.
    #[schema(required)]
    pub next_cursor: Option<String>,
    /// The name of the person who created the link. Null if it is unknown.
    #[schema(required)]
    pub shared_by: Option<String>,
    /// The time at which the link expires. Null if it never does.
    #[schema(required)]
    pub link_expires_at: Option<Timestamp>,
}
