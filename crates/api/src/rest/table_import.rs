//! The REST types with which `tritonctl import` brings in a table of videos.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::video::Visibility;
use crate::{BlobHash, CollectionId, Language, VideoId};

/// Paths for imported videos.
pub mod route {
    /// Look up or apply the rows of a table.
    pub const IMPORTED_VIDEOS: &str = "/api/v1/imported-videos";
    /// Leads to the video with an old id.
    pub const OLD_ADDRESS: &str = "/old/{*old_id}";
}

/// Maximum number of rows in one request.
pub const REQUEST_ROWS_MAX: usize = 100;
/// Maximum length of an old id, in characters.
pub const OLD_ID_CHARS_MAX: usize = 200;

/// The path that leads to the video with this old id.
pub fn old_path(old_id: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');
    route::OLD_ADDRESS.replace("{*old_id}", &utf8_percent_encode(old_id, ESCAPED).to_string())
}

/// Rows of a table of videos.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TableImport {
    /// The rows.
    #[schema(max_items = 100)]
    #[serde(deserialize_with = "crate::json_object::list")]
    pub rows: Vec<TableRow>,
    /// Only check the rows.
    #[serde(default)]
    pub dry_run: bool,
    /// Treat the rows of permanently deleted videos as new.
    #[serde(default)]
    pub include_deleted: bool,
    /// Do not trust a fingerprint alone. A known row without `content_hash` is then answered with `needs_content_hash`.
    #[serde(default)]
    pub compares_content: bool,
}

/// A row. Its `old_id` identifies it, or else its `fingerprint`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
pub struct TableRow {
    /// The id on the former platform, at most 200 characters. Only administrators may send it.
    pub old_id: Option<String>,
    /// A hash that stands for the file. It must be the same in every run.
    pub fingerprint: Option<BlobHash>,
    /// Tells files with the same fingerprint apart. Take the BLAKE3 hash of each part of 8 MiB, join them as hexadecimal
    /// text, and hash that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub content_hash: Option<BlobHash>,
    /// The private video that the caller has uploaded for this row. It is ignored if the row has a video already.
    pub video_id: Option<VideoId>,
    /// The user name of the owner.
    pub owner: Option<String>,
    /// The title of a collection of the owner. It is created if necessary.
    pub collection: Option<String>,
    /// `public`, `unlisted`, `internal` or `private`.
    pub visibility: Option<String>,
    /// Existing groups, separated by commas, semicolons, bars or line breaks.
    pub groups: Option<String>,
    /// Notes that the video has got these captions. It remembers 100 languages.
    pub captions: Vec<Language>,
}

/// The result of a row.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent fields of the API")]
pub struct ImportedRow {
    /// The video. Null if the row has none yet.
    pub video_id: Option<VideoId>,
    /// True if nothing was done, because only `content_hash` can show that the row is a known one.
    #[serde(default)]
    pub needs_content_hash: bool,
    /// The `content_hash` of the row's file, if the server knows it.
    #[serde(default)]
    pub content_hash: Option<BlobHash>,
    /// True if the video is in the trash, or is deleted permanently.
    pub is_deleted: bool,
    /// The visibility that the video has, or would get.
    pub visibility: Option<Visibility>,
    /// The noted captions, even if somebody has deleted them since.
    pub captions: Vec<Language>,
    /// False if the captions of the row may not fit, because the video has another file, or is no longer the caller's.
    pub takes_captions: bool,
    /// The reason why the processing of the video has failed.
    pub failure: Option<String>,
    /// For a new row, the old id of another video with the same fingerprint.
    pub old_id_of_file: Option<String>,
    /// The reason why the row was not accepted.
    pub refusal: Option<String>,
    /// The reasons why the video stays private. A later request can complete it.
    pub problems: Vec<String>,
    /// True if this request has changed the video, or would change it.
    pub is_changed: bool,
    /// True if cells are not applied, because somebody has changed the video's file, owner, audience or home.
    pub is_edited: bool,
    /// The place that this request has given the video.
    pub place: Option<ImportedPlace>,
}

/// The place of an imported video in a collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ImportedPlace {
    /// The collection. Null if it would be created.
    pub collection: Option<CollectionId>,
    /// True if the collection did not exist before.
    pub is_new: bool,
    /// The visibility of the collection.
    pub visibility: Visibility,
    /// True if the collection has further viewers, and so only lists the video.
    pub is_shortcut: bool,
}
