//! The REST types that say who can watch a video or a collection.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Visibility;

/// Everybody who can watch a video or a collection, by reason. Administrators always can.
///
/// The lists leave out people whom a visibility admits anyway. Each has at most four names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Audience {
    /// The people for whom the address works: the widest of its own visibility, that of its home and those of its loans.
    #[serde(deserialize_with = "crate::rest::open_enum::one")]
    pub visibility: Visibility,
    /// The people whom it admits itself.
    pub own: Vec<Viewers>,
    /// The people whom the home of the video adds.
    pub home: Vec<Viewers>,
    /// The people whom the loans of the video add, also if a loan starts later.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lent: Vec<Viewers>,
    /// The people who edit the collection, or the home of the video. Members of a group need the role `creator`.
    pub editors: Vec<Viewers>,
    /// The reason why only the owner and the editors can watch for now: `draft`, `hand-in`, `recovered`, `scheduled` or
    /// `ended`. Later versions may add reasons.
    #[schema(required)]
    pub withheld: Option<String>,
    /// True if `visibility` or `shared_with` of the video reaches further than its home.
    pub wider_than_home: bool,
    /// True if the person who has handed in the video can watch it too, also while it is withheld.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub includes_sender: bool,
}

/// A part of an audience.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Viewers {
    /// `public`, `unlisted` or `internal` for everybody whom this visibility admits. Otherwise `you`, `owner`, `person`,
    /// `group`, `learners` and `instructors` of a platform's course, `guests` for a guest link that works, or `others`
    /// for people who are not named. Treat further kinds like `others`.
    #[schema(example = "group")]
    pub kind: String,
    /// The display name of an owner, the user name of a person, or the name of a group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
}
