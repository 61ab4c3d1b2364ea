//! The renditions of a broadcast, and the grid of their segments.

use serde::{Deserialize, Serialize};

use crate::{BLOCK_SAMPLES, FrameRate, RenditionName, Rung, SAMPLE_RATE};

pub const LIVE_AUDIO_BPS: u32 = 128_000;
/// The beginning of the box that ends an audio segment after a gap. Players skip boxes of the kind `free`.
pub const PLACE_BOX: &[u8] = b"\0\0\0\x11freelive";

/// The renditions of a broadcast. They stay the same whatever its senders send later.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveFormat {
    /// The best one first.
    pub rungs: Vec<Rung>,
    /// 25 or 30 frames per second.
    pub frame_rate: FrameRate,
    /// The codec of each rung and of the audio. Empty until an encoder has run.
    pub codecs: Vec<String>,
    /// True if the segments are shorter.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub low_latency: bool,
}

impl LiveFormat {
    /// The names of the rungs, and then that of the audio.
    pub fn names(&self) -> Vec<RenditionName> {
        self.rungs.iter().map(|rung| rung.name.clone()).chain([Self::audio()]).collect()
    }

    /// The name of the audio rendition. A broadcast without sound has silence.
    pub fn audio() -> RenditionName {
        RenditionName::audio(0)
    }

    /// The length of this many segments.
    pub fn duration_ms(&self, segments: u32) -> u64 {
        u64::from(segments) * u64::from(self.segment_blocks() * BLOCK_SAMPLES) * 1000 / u64::from(SAMPLE_RATE)
    }

    /// The number of the segment that has this time.
    pub fn segment_at(&self, time_ms: u64) -> u32 {
        // Three segments last a whole number of milliseconds.
        u32::try_from(time_ms.saturating_mul(3) / self.duration_ms(3)).unwrap_or(u32::MAX).saturating_add(1)
    }

    /// The frames of each segment. They last exactly as long as its blocks of audio, so all segments are equally long.
    pub fn segment_frames(&self) -> u32 {
        if self.low_latency {
            16
        } else if self.is_25_fps() {
            24
        } else {
            32
        }
    }

    pub fn segment_blocks(&self) -> u32 {
        let frames_per_second = if self.is_25_fps() { 25 } else { 30 };
        self.segment_frames() * SAMPLE_RATE / (frames_per_second * BLOCK_SAMPLES)
    }

    fn is_25_fps(&self) -> bool {
        self.frame_rate == FrameRate::ALL[2]
    }

    /// Like [`Self::duration_ms`], without rounding.
    pub fn seconds(&self, segments: u32) -> f64 {
        self.frame_rate.seconds(u64::from(segments) * u64::from(self.segment_frames()))
    }
}

/// The place of a segment in a broadcast. *Fillers* stand for the time in which nothing has arrived, which the original lacks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Place {
    /// The number in the manifests.
    pub number: u32,
    /// The number of segments up to this one that are not fillers.
    pub recorded: u32,
    pub is_filler: bool,
}

impl Place {
    /// The place of the audio segment with this number.
    pub fn of(number: u32, audio: &[u8]) -> Self {
        match audio.last_chunk::<17>().and_then(|end| end.strip_prefix(PLACE_BOX)) {
            Some(&[a, b, c, d, flag]) => {
                Self { number, recorded: u32::from_be_bytes([a, b, c, d]).min(number), is_filler: flag == 1 }
            }
            _ => Self { number, recorded: number, is_filler: false },
        }
    }

    /// The place after this one.
    #[must_use]
    pub fn next(self, is_filler: bool) -> Self {
        Self { number: self.number + 1, recorded: self.recorded + u32::from(!is_filler), is_filler }
    }
}
