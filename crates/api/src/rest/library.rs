//! The REST types for many videos at once: edits, downloads, tags and duplicates.

use serde::{Deserialize, Serialize};
use utoipa::{
    IntoParams, PartialSchema, ToSchema,
    openapi::{ObjectBuilder, RefOr, Schema, schema::Type},
};

use super::video::{Video, VideoPatch};
use crate::{BlobHash, VideoId, json_object};

/// Paths of the API for many videos.
pub mod route {
    /// The figures and tags of the caller's videos.
    pub const OWN_VIDEOS: &str = "/api/v1/my-videos";
    /// The years and tags of the listed videos.
    pub const FILTERS: &str = "/api/v1/video-filters";
    /// Several videos as a ZIP file.
    pub const DOWNLOAD: &str = "/api/v1/download";
    /// Find the videos with a file, before it is uploaded.
    pub const FIND_FILE: &str = "/api/v1/duplicates";
    /// Find other videos with the same file.
    pub const DUPLICATES: &str = "/api/v1/videos/{id}/duplicates";
}

/// Maximum number of videos that one request edits or arranges.
pub const SELECTION_MAX: usize = 1_000;
/// Maximum number of videos in the address of a download. Proxies refuse addresses of more than 8 kB.
pub const DOWNLOAD_SELECTION_MAX: usize = 300;
/// Maximum number of tags per video.
pub const TAGS_MAX: usize = 50;
/// Maximum length of a tag, in characters.
pub const TAG_CHARS_MAX: usize = 100;
/// The length of the parts whose hashes identify a file, in bytes.
pub const HASHED_PART_BYTES: u64 = 8 * 1024 * 1024;
/// Maximum number of hashes that identify a file. They cover 128 GiB.
pub const PART_HASHES_MAX: usize = 16 * 1024;

/// The schema of a tag.
#[derive(Debug)]
pub enum Tag {}

impl PartialSchema for Tag {
    fn schema() -> RefOr<Schema> {
        let description = "A tag. Tags that differ only in case are the same, and empty ones are ignored.";
        let text = ObjectBuilder::new().schema_type(Type::String).description(Some(description));
        text.max_length(Some(TAG_CHARS_MAX)).into()
    }
}

impl ToSchema for Tag {}

/// Selects the videos whose years and tags are counted.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct FiltersQuery {
    /// Also count unlisted and private videos: your own, or everybody's if you are an administrator.
    #[serde(default)]
    pub all: bool,
    /// Count only your own videos.
    #[serde(default)]
    pub mine: bool,
    /// For the years, count only videos with this tag.
    pub tag: Option<String>,
    /// The zone of the years, such as `Europe/Berlin`. If it is absent or unknown, that of the server applies.
    pub time_zone: Option<String>,
}

/// The values by which a list of videos can be filtered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VideoFilters {
    /// All years with videos, the latest first.
    pub years: Vec<YearCount>,
    /// The 200 most used tags.
    pub tags: Vec<TagCount>,
}

/// A year in which videos were recorded, or else uploaded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearCount {
    /// The year.
    pub year: i32,
    /// The number of videos.
    pub count: u64,
}

/// The same change for several videos.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SelectionPatch {
    /// The videos. Those that move into a collection are appended in this order.
    #[schema(min_items = 1, max_items = 1000)]
    pub ids: Vec<VideoId>,
    /// The change.
    #[serde(deserialize_with = "json_object::required")]
    pub set: VideoPatch,
    /// The `etag` of each video. If one of them has another by now, the answer is 412.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_items = 1000)]
    pub if_match: Option<Vec<String>>,
    /// Only check the change, and return `more_visible`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub dry_run: bool,
}

/// The result of a change of several videos.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ChangedVideos {
    /// The changed videos, in the order of `ids`. Empty after a dry run.
    pub items: Vec<Video>,
    /// If the change names a collection: the videos whose own audience has people that the collection's has not.
    pub more_visible: Vec<VideoId>,
}

/// Parameters of the download of several videos.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct SelectionQuery {
    /// The ids of 1 to 300 videos, separated by commas.
    #[param(pattern = "^[A-Za-z0-9_-]{21}[AQgw](,[A-Za-z0-9_-]{21}[AQgw]){0,299}$")]
    pub ids: String,
}

/// The figures of the caller's videos, without deleted ones. Without an account, all videos count.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OwnVideos {
    /// The number of videos.
    pub count: u64,
    /// The size of their originals, in bytes.
    pub original_bytes: u64,
    /// The number of videos that are queued or being processed.
    pub processing: u64,
    /// The number of videos that have failed.
    pub failed: u64,
    /// The 200 most used tags, the most used first.
    pub tags: Vec<TagCount>,
}

/// A tag and the number of its videos.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TagCount {
    /// The tag.
    pub name: String,
    /// The number of videos.
    pub count: u64,
}

/// Identifies a file.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FileIdentity {
    /// The size in bytes.
    pub len_bytes: u64,
    /// The BLAKE3 hashes of its parts of 8 MiB, from the first one on. Only these parts are compared. So ask without hashes
    /// first, and read the file only if a video has its size.
    #[serde(default)]
    #[schema(max_items = 16_384)]
    pub part_hashes: Vec<BlobHash>,
}

impl FileIdentity {
    /// Stands for all bytes of a file, if `part_hashes` has all of its parts.
    pub fn content_hash(&self) -> BlobHash {
        BlobHash::of(self.part_hashes.iter().map(BlobHash::to_string).collect::<String>().as_bytes())
    }
}

/// Parameters of the search for a file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct FindFileQuery {
    /// Search the trash and the replaced files of the videos that you manage, instead of the present files.
    #[serde(default)]
    pub removed: bool,
}

/// Parameters of the figures of a person's videos.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct OwnVideosQuery {
    /// For administrators, also count the videos of deleted people.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inherited: Option<bool>,
}
