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

use triton_media_plan::{FrameRate, Rung, ladder};

use crate::Pipeline;

pub use encoder::{Glimpse, LiveTask, Pictures};
pub use feed::{Container, Feed, Picture, Sound, Tracks};
pub use flv::{Tag, end_ms};
pub use flv_writer::FlvWriter;
pub use joiner::Joiner;
pub(crate) use joiner::largest_size;
pub use repair::UnsupportedCodec;
pub use segments::{LiveSegment, TrackInit};
pub use triton_media_plan::{LiveFormat, Place};

/// The longer side of the best quality during a broadcast.
const LONG_SIDE_MAX: u32 = 1920;
/// The memory of an encoder with all its rungs, for each pixel of the best one.
const BYTES_PER_PIXEL: u64 = 100;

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
        LiveFormat { rungs, frame_rate, codecs: Vec::new(), low_latency: false }
    }
}
