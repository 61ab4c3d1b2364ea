//! The REST types of the list with which administrators find out who changed what.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::{CollectionId, StreamId, UserId, VideoId};

/// Paths of the list of changes.
pub mod route {
    /// List changes.
    pub const ACTIVITY: &str = "/api/v1/activity";
}

/// Replaces a name that was erased when its person was removed.
pub const REMOVED_PERSON: &str = "removed person";

/// Parameters of the list of changes.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct ActivityQuery {
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Only changes that this person made, or that are about this person.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person: Option<UserId>,
    /// Only changes of this video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video: Option<VideoId>,
}

/// The kind of a change, as a stable name that programs can match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ActivityKind {
    /// Somebody created an invitation.
    InvitationCreated,
    /// Somebody accepted an invitation.
    InvitationAccepted,
    /// Somebody created a person.
    PersonAdded,
    /// Somebody changed the role of a person.
    RoleChanged,
    /// Somebody changed a person in another way.
    PersonChanged,
    /// Somebody deleted a person.
    PersonRemoved,
    /// Somebody created an API token.
    TokenCreated,
    /// Somebody changed who can watch a video.
    AudienceChanged,
    /// Somebody deleted a video.
    VideoDeleted,
    /// Somebody restored a video.
    VideoRestored,
    /// Somebody created a share link, or made an ended one work again.
    LinkCreated,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A change that somebody made.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Activity {
    /// The id of the change.
    pub id: String,
    /// The time of the change.
    pub at: Timestamp,
    /// The kind.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub kind: ActivityKind,
    /// A more exact name than `kind`, if there is one: `collection-audience-changed`, `collection-editors-changed`,
    /// `collection-deleted`, `collection-link-created`, `collection-link-ended`, `hand-in-link-created`, `hand-in-link-ended`,
    /// `hand-in-link-changed`, `attendance-started`, `attendance-stopped`, `links-handed-over`,
    /// `owner-changed`, `video-moved-in`, `video-moved-out`, `video-scheduled` or `video-released`. For streams:
    /// `stream-created`, `stream-key-replaced`, `stream-audience-changed`, `stream-deleted`, `stream-link-created` or
    /// `stream-link-ended`. For people: `person-imported`,
    /// `role-changed`, `groups-changed`, `group-created`, `group-renamed`, `group-deleted`, `group-shares-ended`,
    /// `group-leader-added`, `group-leader-removed`, `group-invitation-created`, `group-invitation-withdrawn`,
    /// `password-link-created`, `password-chosen`, `second-factor-on`, `second-factor-off` or `second-factor-reset`.
    /// For e-mail: `email-changed`, `email-confirmed`, `mail-notices-changed`, `password-link-mailed` or `reminder-sent`.
    /// For channels: `channel-saved` or `channel-removed`.
    /// For the data of a person: `data-exported` or `videos-trashed`.
    /// For the end of a year: `year-end-started`, `year-end-cancelled`, `year-ended` or `leaver-disabled`.
    /// For webhooks: `webhook-created`, `webhook-paused`, `webhook-resumed` or `webhook-deleted`.
    /// Later releases may add names.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub event: Option<String>,
    /// The name of the person who made the change, or `cluster secret` or `local` for requests without an account.
    /// An erased name is `removed person`.
    #[schema(example = "Anna Berg")]
    pub who: String,
    /// The person who made the change. Null for requests without an account.
    #[schema(required)]
    pub who_id: Option<UserId>,
    /// The person whom the change is about, if there is one.
    #[schema(required)]
    pub person_id: Option<UserId>,
    /// The video that was changed, if there is one.
    #[schema(required)]
    pub video_id: Option<VideoId>,
    /// The collection that was changed, or that the video entered or left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection_id: Option<CollectionId>,
    /// The stream that was changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stream_id: Option<StreamId>,
    /// The current title of this video or stream, or else of this collection, or else the name of this person. Null if it no longer exists.
    #[schema(required)]
    pub subject: Option<String>,
    /// More about some kinds of changes: the new role or visibility, the name of a group, the user name of a deleted person, or the user name of the
    /// person who created an accepted invitation. For `groups-changed`, the groups that were joined and left: `+8a, -7a`.
    #[schema(required, example = "public")]
    pub detail: Option<String>,
}

/// A change of the site's settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SiteChange {
    /// The id of the change.
    pub id: String,
    /// The time of the change.
    pub at: Timestamp,
    /// The name of the person who made the change, or `cluster secret` or `local` for requests without an account.
    pub who: String,
    /// The person who made the change. Null for requests without an account.
    #[schema(required)]
    pub who_id: Option<UserId>,
    /// The names of the changed settings.
    #[schema(example = json!(["name", "logo"]))]
    pub settings: Vec<String>,
}

/// One page of the list of changes. To merge its two lists, sort their entries by `id`.
// Released clients refuse a new `ActivityKind`, so changes of the site have a list of their own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ActivityPage {
    /// Changes of people and videos, newest first.
    pub items: Vec<Activity>,
    /// Changes of the site's settings in the same period, newest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub site_changes: Vec<SiteChange>,
    /// Pass this value as `cursor` to get the next page. Null on the last page.
    #[schema(required)]
    pub next_cursor: Option<String>,
}
