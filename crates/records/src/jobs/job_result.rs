//! The results that jobs store in their records. Manifests and later jobs use them.

use serde::{Deserialize, Serialize};
use triton_api::rest::file_notice::FileNotice;
use triton_media_plan::Track;

use crate::CaptionRecord;

/// The result of a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum JobResult {
    /// Encoded segments.
    Encoding(Encoding),
    /// Still images and embedded captions.
    Stills(Stills),
    /// A result of a newer version.
    Unknown(serde_json::Value),
}

/// The segments that an encoding job has stored.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Encoding {
    /// The job's part of each rendition.
    pub tracks: Vec<Track>,
    /// The troubles of a whole audio track.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notices: Vec<FileNotice>,
}

impl Encoding {
    /// Appends the next part of a rendition.
    pub fn append(&mut self, part: Track) {
        match self.tracks.iter_mut().find(|track| track.name == part.name) {
            Some(track) => track.segments.extend(part.segments),
            None => self.tracks.push(part),
        }
    }

    /// A copy with at most this many segments in each track.
    #[must_use]
    pub fn beginning(&self, segments_max: usize) -> Self {
        let mut beginning = self.clone();
        beginning.tracks.iter_mut().for_each(|track| track.segments.truncate(segments_max));
        beginning
    }

    /// The number of segments in all tracks.
    pub fn segments(&self) -> usize {
        self.tracks.iter().map(|track| track.segments.len()).sum()
    }
}

/// The files beside the renditions.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stills {
    /// True if there is a poster.
    pub poster: bool,
    /// Only set by older versions, which made the storyboard in the same job.
    pub storyboard: bool,
    /// The source's text tracks. Missing in results of older versions, which made no captions.
    #[serde(default)]
    pub captions: Vec<CaptionRecord>,
    /// The reasons why viewers do not get some of the source's text.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notices: Vec<FileNotice>,
}
