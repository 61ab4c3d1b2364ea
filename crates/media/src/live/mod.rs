//! Media that is still being sent.
//!
//! The original of a broadcast arrives in *slices* of about a second. Together they are one file with one clock.
//!
//! - [`FlvWriter`] makes slices of what RTMP senders send. Browsers send pieces of a `WebM` or MP4 file.
//! - [`Feed`] prepares slices for an encoder that begins at any of them, and fills in for a missing track.
//! - [`Pipeline::encode_live`] makes segments on the fixed grid of a [`LiveFormat`], and [`Pipeline::encode_filler`] one for gaps.
//! - [`Joiner`] makes an ordinary file of all slices.

mod bits;
mod encoder;
mod feed;
mod flv;
mod flv_writer;
mod h264;
mod joiner;
mod repair;
mod segments;
#[cfg(test)]
mod tests;

use serde::{Deserialize, Serialize};

use crate::{FrameRate, Pipeline, RenditionName, Rung, ladder};

pub use encoder::{Glimpse, LiveTask, Pictures};
pub use feed::{Container, Feed, Picture, Sound, Tracks};
pub use flv::{Tag, end_ms};
pub use flv_writer::FlvWriter;
pub use joiner::Joiner;
pub(crate) use joiner::largest_size;
pub use repair::UnsupportedCodec;
pub use segments::{LiveSegment, Place, TrackInit};

pub(crate) const SAMPLE_RATE: u32 = 48_000;
/// The number of samples in a block of AAC.
pub(crate) const BLOCK_SAMPLES: u32 = 1024;
pub(crate) const AUDIO_BPS: u32 = 128_000;
/// The longer side of the best quality during a broadcast.
const LONG_SIDE_MAX: u32 = 1920;
/// The memory of an encoder with all its rungs, for each pixel of the best one.
const BYTES_PER_PIXEL: u64 = 100;

/// The renditions of a broadcast. They stay the same whatever its senders send later.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveFormat {
    /// The best one first.
    pub rungs: Vec<Rung>,
    /// 25 or 30 frames per second.
    pub frame_rate: FrameRate,
    /// The codec of each rung and of the audio. Empty until an encoder has run.
    pub codecs: Vec<String>,
}

impl Pipeline {
    /// Chooses the source's size, 720p and 360p, as far as the memory allows for this many `broadcasts`.
    ///
    /// They must not wait for jobs, nor block them for hours. So they use the memory that the budget of the jobs leaves free.
    pub fn live_format(&self, glimpse: &Glimpse, broadcasts: usize) -> LiveFormat {
        let is_european = glimpse.fps.is_some_and(|fps| (23.0..27.0).contains(&fps) || (49.0..51.0).contains(&fps));
        let frame_rate = FrameRate::ALL[if is_european { 2 } else { 4 }];
        let mut rungs = ladder(glimpse.width, glimpse.height, frame_rate);
        let bytes_max = self.settings.encoding_bytes_max / 4 / broadcasts.max(1) as u64;
        let fits = |Rung { width, height, .. }: &Rung| {
            *width.max(height) <= LONG_SIDE_MAX && u64::from(width * height) * BYTES_PER_PIXEL <= bytes_max
        };
        rungs.drain(..rungs.iter().position(fits).unwrap_or(rungs.len() - 1));
        let lower = rungs.split_off(1).into_iter();
        rungs.extend(lower.filter(|rung| matches!(rung.name.as_str(), "720p" | "360p")));
        LiveFormat { rungs, frame_rate, codecs: Vec::new() }
    }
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
    pub(crate) fn segment_frames(&self) -> u32 {
        if self.frame_rate == FrameRate::ALL[2] { 24 } else { 32 }
    }

    pub(crate) fn segment_blocks(&self) -> u32 {
        if self.frame_rate == FrameRate::ALL[2] { 45 } else { 50 }
    }

    /// Like [`Self::duration_ms`], without rounding.
    pub fn seconds(&self, segments: u32) -> f64 {
        self.frame_rate.seconds(u64::from(segments) * u64::from(self.segment_frames()))
    }
}
