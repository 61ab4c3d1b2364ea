//! The REST types of cuts and of replaced files.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::schema::Binary;
use crate::{Generation, Language, VideoId};

/// Paths for cutting a video and for replacing its file.
pub mod route {
    /// Set or undo the cuts.
    pub const CUTS: &str = "/api/v1/videos/{id}/cuts";
    /// Choose between mended sound and that of the recording.
    pub const SOUND: &str = "/api/v1/videos/{id}/sound";
    /// The video without its cuts.
    pub const UNCUT: &str = "/api/v1/videos/{id}/uncut";
    /// Its manifests, storyboard and captions.
    pub const UNCUT_FILE: &str = "/api/v1/videos/{id}/uncut/{file}";
    /// Its media playlists, init segments and segments.
    pub const UNCUT_MEDIA_FILE: &str = "/api/v1/videos/{id}/uncut/{generation}/{rendition}/{file}";
    /// Its waveform.
    pub const WAVEFORM: &str = "/api/v1/videos/{id}/waveform";
    /// Replace the file, or cancel that.
    pub const FILE: &str = "/api/v1/videos/{id}/file";
    /// A file that was replaced.
    pub const FORMER_FILE: &str = "/api/v1/videos/{id}/former-files/{file}";
    /// Bring that file back.
    pub const FORMER_FILE_RESTORE: &str = "/api/v1/videos/{id}/former-files/{file}/restore";
}

/// The maximum number of kept parts of a video.
pub const KEEP_MAX: usize = 200;
/// The maximum number of former files of a video.
pub const FORMER_FILES_MAX: usize = 10;
/// The length of one piece of a waveform.
pub const WAVEFORM_PIECE_MS: u64 = 300_000;

/// A part of a video.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TimeRange {
    /// The start, in milliseconds.
    #[schema(example = 1000)]
    pub start_ms: u64,
    /// The end, in milliseconds. It is not a part of the range.
    #[schema(example = 750_000)]
    pub end_ms: u64,
}

/// Names the version of a video that a request means. It is not in the bodies, because older services refuse unknown fields.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct VersionQuery {
    /// The `playback.generation` of the version that the times refer to. The default is the version that plays now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(value_type = Option<u32>)]
    pub generation: Option<Generation>,
}

/// The request to cut a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewCuts {
    /// The parts that stay, in ascending order and in the time of the original. Each time is rounded to the nearest start
    /// of a frame. The last part may end after the video.
    #[schema(min_items = 1, max_items = 200)]
    pub keep: Vec<TimeRange>,
}

/// The sound that viewers get.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SoundChoice {
    /// False to play the sound as it was recorded, even if people can hardly hear it.
    pub mended: bool,
}

/// The cuts of a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Cuts {
    /// The parts that stay, in the time of the original.
    pub keep: Vec<TimeRange>,
    /// True until viewers get these cuts. Only the people who manage the video see pending cuts.
    pub pending: bool,
}

/// The uploaded files of a video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VideoFiles {
    /// The name of the current file.
    pub file_name: String,
    /// The path of the current file without cuts. It needs a session or a token.
    pub original: String,
    /// The name of the file that replaces it as soon as it is processed.
    #[schema(required)]
    pub replacement: Option<String>,
    /// The files that were replaced, the latest first.
    pub former: Vec<FormerFile>,
    /// The number of the current file, from 1. Attendance lists name it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// True if the replacement, or else the current file, was uploaded with `watch_again`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub watch_again: bool,
    /// True if the home or a borrower records who watches the video.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_attendance: bool,
}

/// A file that was replaced.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FormerFile {
    /// The id of the file.
    pub id: VideoId,
    /// The name of the file.
    pub file_name: String,
    /// The size in bytes.
    pub len_bytes: u64,
    /// The time at which it was replaced. It can be brought back for 30 days.
    pub replaced_at: Timestamp,
}

/// The form that replaces the file of a video.
#[derive(Debug, ToSchema)]
pub struct FileForm {
    /// The new file.
    #[schema(value_type = Binary)]
    pub file: Vec<u8>,
    /// With `true`, attendance no longer counts the earlier files once this one plays. By default, they keep counting.
    #[schema(nullable = false, example = "true")]
    pub watch_again: Option<String>,
}

/// The choice between the original and the cut video.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DownloadQuery {
    /// If true, the people who manage the video get the same default as viewers.
    #[serde(default)]
    pub cut: bool,
}

/// A video without its cuts. All paths need a session or a token.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Uncut {
    /// The duration in milliseconds.
    pub duration_ms: u64,
    /// The number of frames per second.
    #[schema(example = 29.97)]
    pub frame_rate: f64,
    /// The MPEG-DASH manifest.
    pub dash: String,
    /// The HLS master playlist.
    pub hls: String,
    /// WebVTT thumbnails.
    #[schema(required)]
    pub storyboard: Option<String>,
    /// The captions, sorted by language tag.
    pub captions: Vec<UncutCaption>,
    /// The number of pieces of the waveform. 0 if the video has no sound.
    pub waveform_pieces: u64,
}

/// Captions in the time of the original.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct UncutCaption {
    /// The language.
    pub language: Language,
    /// The path of the WebVTT file.
    pub url: String,
}

/// The choice of a piece of a waveform.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct WaveformQuery {
    /// The number of the piece, from 0. Each piece has five minutes.
    #[serde(default)]
    pub piece: u32,
}

/// A piece of the waveform of a video without its cuts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Waveform {
    /// The start of the piece.
    pub start_ms: u64,
    /// The time that each value covers.
    pub interval_ms: u64,
    /// The square root of the highest amplitude in each interval, from 0 to 255.
    #[schema(value_type = Vec<u32>)]
    pub peaks: Vec<u8>,
}
