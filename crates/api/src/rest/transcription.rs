//! The REST types of automatic captions, and of the speech recognition that makes them.

use serde::{Deserialize, Serialize};
use utoipa::{
    ToSchema,
    openapi::{Object, ObjectBuilder, schema::Type},
};

use super::open_enum::OpenEnum;
use crate::Language;

/// Paths of the transcription API.
pub mod route {
    /// Start or cancel the transcription of a video.
    pub const TRANSCRIPTION: &str = "/api/v1/videos/{id}/transcription";
}

/// The languages that can be transcribed, as BCP 47 tags.
pub const SPOKEN_LANGUAGES: [&str; 99] = [
    "af", "am", "ar", "as", "az", "ba", "be", "bg", "bn", "bo", "br", "bs", "ca", "cs", "cy", "da", "de", "el", "en",
    "es", "et", "eu", "fa", "fi", "fo", "fr", "gl", "gu", "ha", "haw", "he", "hi", "hr", "ht", "hu", "hy", "id", "is",
    "it", "ja", "jv", "ka", "kk", "km", "kn", "ko", "la", "lb", "ln", "lo", "lt", "lv", "mg", "mi", "mk", "ml", "mn",
    "mr", "ms", "mt", "my", "ne", "nl", "nn", "no", "oc", "pa", "pl", "ps", "pt", "ro", "ru", "sa", "sd", "si", "sk",
    "sl", "sn", "so", "sq", "sr", "su", "sv", "sw", "ta", "te", "tg", "th", "tk", "tl", "tr", "tt", "uk", "ur", "uz",
    "vi", "yi", "yo", "zh",
];

/// The state of a transcription.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum TranscriptionState {
    /// It waits for the video's renditions, for the speech model or for a worker.
    Queued,
    /// The captions are growing.
    Running,
    /// The captions are complete.
    Done,
    /// It has ended early. `reason` says why. The captions so far stay.
    Failed,
    /// Nobody speaks in the video.
    NoSpeech,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

impl TranscriptionState {
    /// Returns true if more captions may follow.
    pub fn is_open(self) -> bool {
        matches!(self, Self::Queued | Self::Running)
    }
}

impl OpenEnum for TranscriptionState {
    const UNKNOWN: Self = Self::Unknown;
}

/// The cause of a failed transcription, as a stable name that programs can match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum TranscriptionCause {
    /// The video has captions from a person in the language that was detected. They are never replaced.
    CaptionsExist,
    /// Something else failed, so another attempt may succeed.
    // Also stands for causes that only a newer version knows.
    #[serde(other)]
    Server,
}

/// The work on the automatic captions of a video.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Transcription {
    /// The state.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub state: TranscriptionState,
    /// The share of the video that is transcribed, from 0 to 1.
    pub progress: f32,
    /// The spoken language. Null until it is detected.
    #[schema(required)]
    pub language: Option<Language>,
    /// The reason for a failure, written for the owner.
    #[schema(required)]
    pub reason: Option<String>,
    /// The cause of a failure, for programs that describe it in their own words.
    #[schema(required)]
    pub cause: Option<TranscriptionCause>,
    /// True if it waits because no process runs speech recognition. Only people who manage the video get this.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub speech_is_off: bool,
}

/// The request to transcribe a video.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewTranscription {
    /// The spoken language. Without it, the service detects the language.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "present")]
    #[schema(schema_with = spoken_language, required = false)]
    pub language: Option<String>,
    /// True if all other transcriptions may go first. Use it when you transcribe many videos.
    #[serde(default)]
    pub background: bool,
}

fn present<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    String::deserialize(deserializer).map(Some)
}

fn spoken_language() -> Object {
    ObjectBuilder::new()
        .schema_type(Type::String)
        .description(Some("The spoken language. Without it, the service detects the language."))
        .enum_values(Some(SPOKEN_LANGUAGES))
        .build()
}

/// The state of the speech recognition in one process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SpeechState {
    /// The model is fetched when the first video needs it.
    Idle,
    /// The process is downloading or converting the model.
    Downloading,
    /// The process can transcribe.
    Ready,
    /// The model could not be fetched, or is damaged. The process tries again.
    Failed,
    /// The program `triton-speech` or `triton-parakeet` is not installed beside `web-svc`.
    ProgramMissing,
    /// The processor lacks instructions that the program needs.
    UnsupportedProcessor,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

impl OpenEnum for SpeechState {
    const UNKNOWN: Self = Self::Unknown;
}

/// The speech recognition of one process.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SpeechStatus {
    /// The state.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub state: SpeechState,
    /// The model: `tiny`, `base`, `small`, `parakeet`, or the folder that the operator has named.
    pub model: String,
    /// The progress of the download, from 0 to 1.
    pub progress: f32,
    /// The problem and what to do about it, in English. Null if there is none.
    #[schema(required)]
    pub detail: Option<String>,
}
