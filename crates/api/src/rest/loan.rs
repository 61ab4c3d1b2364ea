//! The REST types of loans. A loan lets the audience of another collection than its home play a video.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{account::present, collection::Collection};
use crate::{CollectionId, VideoId};

/// Paths of the API for loans.
pub mod route {
    /// End a loan as a manager of the video.
    pub const LOAN: &str = "/api/v1/videos/{id}/loans/{collection_id}";
    /// Make another collection with the same videos.
    pub const COPY: &str = "/api/v1/collections/{id}/copy";
}

/// Maximum number of collections to which a video is lent.
pub const LOANS_MAX: usize = 100;
/// Maximum number of videos that explain why somebody may not widen a collection.
pub const FOREIGN_LOANS_NAMED_MAX: usize = 10;

/// The loan of a video to a collection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Loan {
    /// The collection that has borrowed the video.
    pub collection: CollectionId,
    /// The title of that collection.
    pub title: String,
    /// The name of the lender. Absent if it is unknown, or if the caller manages neither the video nor that collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lent_by: Option<String>,
    /// Until this time, the audience of that collection cannot watch the video there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub available_from: Option<Timestamp>,
    /// True if the audience of that collection may download the video while its downloads are on.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_download: bool,
    /// True if the video was picked in a learning platform. A learner then gets it only after opening its link there.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_launch: bool,
}

/// Changes to a loan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct LoanPatch {
    /// Keeps the video from the audience of this collection until this time, in the years 1800 to 2200. Null for at once.
    /// The video's own times still apply.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(value_type = Option<Timestamp>)]
    pub available_from: Option<Option<Timestamp>>,
    /// Lets the audience of this collection, without its guests, download the video while its downloads are on. Only
    /// somebody who also manages the video may change this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_download: Option<bool>,
}

/// A video that an answer points out.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NamedVideo {
    /// The id.
    pub id: VideoId,
    /// The title. Null if the caller may not watch the video now.
    #[schema(required)]
    pub title: Option<String>,
}

/// The details of a copy of a collection.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewCopy {
    /// The title, at most 300 characters and not empty.
    #[schema(min_length = 1, max_length = 300, pattern = r"[^\s\x00-\x1f\x7f-\x9f]")]
    pub title: String,
    /// Sets `allow_download` in all loans of the copy.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_download: bool,
}

/// The copy of a collection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CopiedCollection {
    /// The new collection.
    #[serde(flatten)]
    pub collection: Collection,
    /// The videos that the copy lacks, because the caller cannot lend them.
    pub not_lent: Vec<NamedVideo>,
}

/// The collection that records what the caller watches of a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AttendanceNote {
    /// The path for the reports. Send them only after you have told the person.
    pub report: String,
    /// The title of the collection. Null if the caller does not know the collection.
    #[schema(required)]
    pub title: Option<String>,
    /// The name of its owner, who sees the record together with its editors. Null if it is unknown.
    #[schema(required)]
    pub owner: Option<String>,
}
