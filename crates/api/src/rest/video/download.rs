//! The files that people can download.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use thiserror::Error;
use utoipa::{IntoParams, ToSchema};

/// The kind of file that a download has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum DownloadQuality {
    /// The uploaded file.
    Original,
    /// An MP4 file with the best H.264 rendition.
    Best,
    /// An MP4 file with the best rendition whose short side has at most this many pixels, or else with the smallest one.
    UpTo(u32),
    /// An M4A file with the sound alone.
    Audio,
}

/// A text that names no quality.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
#[error("a quality is `best`, a size such as `720p`, `audio` or `original`")]
pub struct QualityError;

impl FromStr for DownloadQuality {
    type Err = QualityError;

    fn from_str(text: &str) -> Result<Self, QualityError> {
        match text {
            "original" => Ok(Self::Original),
            "best" => Ok(Self::Best),
            "audio" => Ok(Self::Audio),
            _ => text.strip_suffix('p').and_then(|pixels| pixels.parse().ok()).map(Self::UpTo).ok_or(QualityError),
        }
    }
}

impl TryFrom<String> for DownloadQuality {
    type Error = QualityError;

    fn try_from(text: String) -> Result<Self, QualityError> {
        text.parse()
    }
}

impl fmt::Display for DownloadQuality {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Original => f.write_str("original"),
            Self::Best => f.write_str("best"),
            Self::UpTo(pixels) => write!(f, "{pixels}p"),
            Self::Audio => f.write_str("audio"),
        }
    }
}

impl From<DownloadQuality> for String {
    fn from(quality: DownloadQuality) -> Self {
        quality.to_string()
    }
}

/// A file of a video that the caller can download.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DownloadChoice {
    /// A size such as `720p`, `audio` or `original`. Add it to the video's `download` as the parameter `quality`.
    #[schema(value_type = String, example = "720p")]
    pub quality: DownloadQuality,
    /// The size of the file in bytes. It is exact only for the original.
    pub size_bytes: u64,
}

/// The choice of the files in a download.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct QualityQuery {
    /// `best` or a largest size such as `720p` for an MP4 file, `audio` for an M4A file, or `original`. The default is the
    /// original if you may have it, and else `best`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(value_type = Option<String>, pattern = "^(best|audio|original|[0-9]{1,4}p)$")]
    pub quality: Option<DownloadQuality>,
}
