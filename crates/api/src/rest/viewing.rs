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

/// Maximum number of characters in a search with `match=best`.
pub const QUESTION_CHARS_MAX: usize = 500;

/// The kind of a search.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Matching {
    /// Ranks videos and moments by the words that they share with a question.
    Best,
    /// Needs all words in one sentence, or in the title and the description.
    All,
}

/// Parameters of a search.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct SearchQuery {
    /// The words to search for. With `match=best`, at most 500 characters, and quotes ask for exact words.
    /// A year, a month or a season, such as `summer 2019`, then also finds the videos from that time.
    pub q: String,
    /// `best` answers questions, also from slides. The default is `all`, which needs all words in one sentence.
    #[serde(default, rename = "match", skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub matching: Option<Matching>,
    /// With `match=best`: only videos that were recorded, or else uploaded, at this time or later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_from: Option<Timestamp>,
    /// With `match=best`: only videos from before this time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_before: Option<Timestamp>,
    /// The zone of the dates in `q`, such as `Europe/Berlin`. If it is absent or unknown, that of the server applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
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
    /// The best matching sentences in the order of the video. With `match=best`, the best comes first.
    pub sentences: Vec<Sentence>,
    /// The starts of all matching sentences in order, at most 100.
    pub match_times_ms: Vec<u64>,
    /// With `match=best`: the words that matched, as the sentences, title, tags, chapters and description write them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub matched_words: Vec<String>,
    /// True if other videos match the date in `q`, and this one has only some of the words. Such videos come last.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_partial: bool,
}

/// A sentence of a video's captions, or the text of a slide.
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
    /// With `match=best`: the origin of the text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<SentenceSource>,
    /// The address of the picture of a slide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
}

/// The origin of a sentence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SentenceSource {
    /// The captions.
    Speech,
    /// A slide in the picture.
    Slide,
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
