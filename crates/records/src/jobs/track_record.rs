//! The record of a rendition with the measured sizes of its segments, until the leader packs it.

use serde::{Deserialize, Serialize};

use triton_api::{UnknownFields, keeps_unknown_fields};
use triton_media_plan::{AudioRendition, FrameRate, RenditionName, Track, VideoRendition};

/// The maximum number of renditions of one generation.
pub const RENDITIONS_MAX: u32 = 100;

/// One stored rendition of a generation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct TrackRecord {
    /// The version of this shape.
    pub v: u32,
    /// Its position among the renditions.
    pub position: u32,
    pub name: RenditionName,
    /// RFC 6381 codec string.
    pub codecs: String,
    /// Ticks per second.
    pub timescale: u32,
    /// The duration in ticks and the size in bytes of each segment; the first one has number 1.
    pub segments: Vec<(u64, u64)>,
    /// The fields that only video or audio tracks have.
    pub kind: TrackKind,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

keeps_unknown_fields!(TrackRecord);

/// The fields that only video or audio tracks have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", tag = "name")]
pub enum TrackKind {
    /// A video track.
    Video {
        /// Width in pixels.
        width: u32,
        /// Height in pixels.
        height: u32,
        /// The constant frame rate.
        frame_rate: FrameRate,
        /// True if the video track contains closed captions.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        has_captions: bool,
    },
    /// An audio track.
    Audio {
        /// The language according to the source's container.
        language: Option<String>,
        /// The track's title in the source.
        title: Option<String>,
        /// True if it is an audio description for blind people.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        describes_video: bool,
        /// True if it has one channel instead of two.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_mono: bool,
    },
}

impl TrackRecord {
    /// The record of a video rendition.
    pub fn video(position: u32, rendition: &VideoRendition) -> Self {
        let VideoRendition { ref track, width, height, frame_rate, has_captions } = *rendition;
        Self::of(position, track, TrackKind::Video { width, height, frame_rate, has_captions })
    }

    /// The record of an audio rendition.
    pub fn audio(position: u32, rendition: &AudioRendition) -> Self {
        let AudioRendition { track, language, title, describes_video, is_mono } = rendition.clone();
        Self::of(position, &track, TrackKind::Audio { language, title, describes_video, is_mono })
    }

    fn of(position: u32, track: &Track, kind: TrackKind) -> Self {
        Self {
            v: 1,
            position,
            name: track.name.clone(),
            codecs: track.codecs.clone(),
            timescale: track.timescale,
            segments: track.segments.iter().map(|segment| (segment.duration_ticks, segment.bytes_len)).collect(),
            kind,
            rest: UnknownFields::new(),
        }
    }
}
