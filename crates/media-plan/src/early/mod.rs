//! The early renditions let people watch all of a video while its ladder is encoded. Their manifests list every segment from
//! the start, but a segment is only made when a player asks for it.
//!
//! The early video has one size and a fast encoder. Its segments are halves of the plan's, so that a jump shows a picture soon,
//! and players can change to the ladder at any of the plan's boundaries. With a [`CopyPlan`](crate::CopyPlan), it is the passthrough.
//! The early audio has the segments of the final audio,
//! and stands in for those that do not exist yet.

mod piece;
mod planned;

pub use piece::{EarlyPiece, EarlyTrack};

use crate::{
    Plan, Sight,
    plan::{
        grid::Chunk,
        ladder::{Rung, ladder},
    },
};

/// The early video has at least this many lines, unless the source has fewer.
const LINES_MIN: u32 = 480;
/// The same for slides and screens, whose text has to stay readable.
const QUIET_LINES_MIN: u32 = 1080;
/// Players cannot choose a smaller rendition, so this one has to fit a modest line.
const MAXRATE_BPS_MAX: u32 = 3_000_000;
const SEGMENT_SECONDS: f64 = 2.0;

/// A video with fewer pixels in all its frames is ready within seconds, unless it is long. These are 3 seconds of 1080p30.
const PIXELS_MIN: u64 = 1920 * 1080 * 90;
/// The audio of a longer video takes seconds to encode, however small the frames are.
const LONG_SECONDS: f64 = 120.0;

impl Plan {
    /// Adds the early renditions, unless the ladder would be complete about as soon.
    #[must_use]
    pub fn with_early(self) -> Self {
        let video = &self.info.video;
        let pixels = u64::from(video.width) * u64::from(video.height) * video.frames;
        let has_heavy_frames = pixels >= PIXELS_MIN && (self.copy.is_none() || self.rungs.len() > 1);
        let is_slow = has_heavy_frames || video.frame_rate.seconds(video.frames) >= LONG_SECONDS;
        let has_later_segments = self.grid.segments().len() > 2;
        let early = if is_slow && has_later_segments && !self.info.is_read_in_order { self.early_rung() } else { None };
        Self { early, ..self }
    }

    fn early_rung(&self) -> Option<Rung> {
        let name = EarlyTrack::Video.rendition();
        if self.copy.is_some() {
            return self.rungs.first().map(|top| Rung { name, ..*top });
        }
        let video = &self.info.video;
        let has_text = self.is_quiet || self.info.middle == Sight::Slide;
        let lines_min = if has_text { QUIET_LINES_MIN } else { LINES_MIN };
        let rungs = ladder(video.width, video.height, video.frame_rate);
        let rung = rungs.iter().rfind(|rung| rung.width.min(rung.height) >= lines_min).or(rungs.first())?;
        let maxrate_bps = rung.maxrate_bps.min(MAXRATE_BPS_MAX);
        Some(Rung { name, maxrate_bps, ..*rung })
    }

    /// The number of segments of an early rendition, or 0 if the plan does not have it.
    pub fn early_segments(&self, track: EarlyTrack) -> u32 {
        let count = match track {
            _ if self.early.is_none() => 0,
            EarlyTrack::Video => self.early_frames().len(),
            EarlyTrack::Audio(position) if usize::from(position) < self.audio.len() => self.audio_blocks().len() - 1,
            EarlyTrack::Audio(_) => 0,
        };
        u32::try_from(count).unwrap_or(u32::MAX)
    }

    /// The number of frames in each segment of the early video.
    pub(crate) fn early_frames(&self) -> Vec<u32> {
        if self.copy.is_some() {
            return self.video_segments();
        }
        let fps = self.info.video.frame_rate.fps();
        self.grid.segments().into_iter().flat_map(|frames| divide(frames, fps)).collect()
    }

    /// The frames of a piece of the early video, as a chunk that is not part of the grid.
    pub fn early_chunk(&self, piece: EarlyPiece) -> Option<Chunk> {
        let frames = self.early_frames();
        let positions = piece.positions();
        let start_frame = frames.get(..positions.start)?.iter().copied().map(u64::from).sum();
        let segments = frames.get(positions)?.to_vec();
        Some(Chunk { index: u32::MAX, start_frame, first_segment: piece.first, segments })
    }
}

/// Divides a segment of the plan into nearly equal parts of about [`SEGMENT_SECONDS`].
fn divide(frames: u32, fps: f64) -> impl Iterator<Item = u32> {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a few parts")]
    let parts = (f64::from(frames) / fps / SEGMENT_SECONDS).round() as u32;
    let parts = parts.clamp(1, frames.max(1));
    (0..parts).map(move |part| (part + 1) * frames / parts - part * frames / parts)
}

#[cfg(test)]
mod tests;
