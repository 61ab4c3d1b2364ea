//! The REST types for viewers: search, watch positions and history.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::{CollectionId, Language, VideoId, rest::video::Video};

/// Paths of search, watch positions and history.
pub mod route {
    /// Search in titles, descriptions and captions.
    pub const SEARCH: &str = "/api/v1/search";
    /// Save or remove a watch position.
    pub const POSITION: &str = "/api/v1/videos/{id}/position";
    /// List the videos that a person has not finished.
    pub const CONTINUE: &str = "/api/v1/continue";
    /// List the videos that a person has watched.
    pub const HISTORY: &str = "/api/v1/history";
}

/// Maximum number of sentences per video in the answer to a search. Counting stops there, too.
pub const SENTENCES_MAX: u32 = 100;

/// Parameters of a search.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct SearchQuery {
    /// The words to search for.
    pub q: String,
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Entries per page, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
    /// Search only the captions of this video.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video: Option<VideoId>,
    /// Search only the videos of this collection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub collection: Option<CollectionId>,
    /// Sentences per video, 0 to 100. The default is 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 0, maximum = 100)]
    pub sentences: Option<u32>,
}

/// A video that matches a search.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct FoundVideo {
    /// The video.
    pub video: Video,
    /// The number of matching sentences. Counting stops at 100. 0 if only the title or the description matches.
    pub matches: u32,
    /// The best matching sentences in the order of the video.
    pub sentences: Vec<Sentence>,
    /// The starts of all matching sentences in order, at most 100.
    pub match_times_ms: Vec<u64>,
}

/// A sentence of a video's captions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Sentence {
    /// The start, in milliseconds.
    pub start_ms: u64,
    /// The end, in milliseconds.
    pub end_ms: u64,
    /// The sentence.
    pub text: String,
    /// The language.
    pub language: Language,
}

/// The position at which a person stopped watching.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPosition {
    /// The position, in milliseconds.
    pub position_ms: u64,
}

/// Parameters of the lists of watched videos.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct HistoryQuery {
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Entries per page, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
}

/// A video that a person has watched.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct WatchedVideo {
    /// The video.
    pub video: Video,
    /// The position at which the person stopped.
    pub position_ms: u64,
    /// The time at which the person stopped.
    pub watched_at: Timestamp,
}
