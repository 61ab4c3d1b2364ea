//! The REST types of captions.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::schema::Binary;
use crate::Language;

/// Paths of the captions API and of the files for players.
pub mod route {
    /// List captions.
    pub const CAPTIONS: &str = "/api/v1/videos/{id}/captions";
    /// Upload or delete the captions in one language.
    pub const CAPTION: &str = "/api/v1/videos/{id}/captions/{language}";
    /// Upload or delete the audio descriptions in one language.
    pub const DESCRIPTIONS: &str = "/api/v1/videos/{id}/descriptions/{language}";
    /// The text (`{language}.vtt`, `.srt` or `.txt`), and its HLS playlist (`{language}.m3u8`).
    pub const CAPTION_FILE: &str = "/media/{id}/captions/{file}";
}

/// Maximum size of a caption file, in bytes.
pub const CAPTION_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Maximum length of a label, in characters.
pub const LABEL_CHARS_MAX: usize = 100;
/// Maximum number of uploaded captions per video.
pub const CAPTIONS_MAX: usize = 100;

/// The audience of captions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum CaptionKind {
    /// For viewers who do not understand the spoken language.
    #[default]
    Subtitles,
    /// For viewers who cannot hear. Includes descriptions of sounds and speakers.
    Captions,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A filter for videos whose captions need work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum CaptionFilter {
    /// The video has no captions.
    None,
    /// The video has captions, and speech recognition wrote all of them.
    Automatic,
}

/// The origin of captions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum CaptionOrigin {
    /// Uploaded separately. They replace embedded captions in the same language.
    Uploaded,
    /// Embedded in the video's file.
    Embedded,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// The kind of a warning about a caption file, as a stable name that programs can match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CaptionWarningKind {
    /// A caption was left out, because its times are missing or wrong.
    LineOmitted,
    /// Some letters are damaged.
    DamagedLetters,
    /// The file is not UTF-8, so its encoding was guessed.
    GuessedEncoding,
    /// There are more warnings than the response contains, or `reason` names the problem.
    More,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// The cause of a warning about a caption file, if its kind does not name it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CaptionWarningReason {
    /// The caption in this line begins after the end of the video, and so do all later ones.
    AfterTheEnd,
    /// The times began at a later hour, as on an editor's timeline. The captions were moved into the video.
    HoursRemoved,
    /// The first caption begins after an hour or more, and the length of the video is not known yet.
    LateStart,
    /// The file is damaged in this line. Everything after it was left out.
    RestOmitted,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A warning about a caption file, for programs that describe it in their own words.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CaptionWarning {
    /// The kind.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub kind: CaptionWarningKind,
    /// The number of the line, from 1. Null if the warning is about the whole file.
    pub line: Option<usize>,
    /// The cause. It is more exact than `kind`, and absent if `kind` says everything.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::open_enum::optional")]
    pub reason: Option<CaptionWarningReason>,
}

/// The captions of a video in one language.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Caption {
    /// The language.
    pub language: Language,
    /// The label for menus. Null if the language's name is sufficient.
    #[schema(example = "English (commentary)")]
    pub label: Option<String>,
    /// The audience.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub kind: CaptionKind,
    /// The origin.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub origin: CaptionOrigin,
    /// True if speech recognition wrote them, and no person has saved them since. Their origin is `uploaded`.
    #[serde(default)]
    #[schema(required)]
    pub automatic: bool,
    /// The version of the text, in quotes. Send it in `If-Match` to change only this version.
    #[serde(default)]
    #[schema(required)]
    pub etag: String,
    /// Path of the `WebVTT` file on the web service. It changes with the content.
    #[schema(example = "/media/AZqxJ2QkcYuS5T3mVb0aXw/captions/pt-BR.vtt?v=5d0c1f7e")]
    pub url: String,
    /// Messages about lines that were skipped or guessed. Only present in the response to an upload.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(example = json!(["Line 6 was left out: the times are not readable."]))]
    pub warnings: Vec<String>,
    /// The same warnings in the same order, for programs. Only present in the response to an upload.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warning_details: Vec<CaptionWarning>,
}

/// The multipart form for captions, as sent by `curl -F file=@en.srt`.
#[derive(Debug, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CaptionForm {
    /// The label for menus. It takes precedence over the parameter `label`.
    #[schema(value_type = String, required = false, max_length = 100, pattern = r"^[^\x00-\x1f\x7f-\x9f]*$")]
    pub label: Option<String>,
    /// The audience. It takes precedence over the parameter `kind`.
    #[schema(value_type = CaptionKind, required = false)]
    pub kind: Option<CaptionKind>,
    /// The caption file.
    #[schema(value_type = Binary)]
    pub file: Vec<u8>,
}

/// Parameters of an upload of captions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct CaptionQuery {
    /// Label for menus instead of the language's name, at most 100 characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(max_length = 100, pattern = r"^[^\x00-\x1f\x7f-\x9f]*$")]
    pub label: Option<String>,
    /// The audience. The default is `subtitles`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(inline)]
    pub kind: Option<CaptionKind>,
}
