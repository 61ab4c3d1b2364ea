//! Determines when a source starts and ends: with its first and last video frame or audio. Pure.
//!
//! If the audio starts before the first frame or ends after the last one, that frame stays on screen. So no audio is
//! lost.

use std::ops::Range;

use triton_media_plan::{FrameRate, HeldFrame, Timestamp};

use super::packet_times::{GAP_MAX, PacketScan, Run};

/// Audio that extends beyond the video by less than this is ignored. Encoders pad the last audio block by up to a tenth
/// of a second, so nearly every file has some.
const TOLERANCE_SECONDS: f64 = 0.1;
/// A shorter run of packets, far from all others, comes from a wrong timestamp.
const RUN_PACKETS_MIN: u64 = 3;

/// The start and end of the video track, in seconds on the container's clock.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct VideoSpan {
    /// The time of the first packet. It may be undecodable because it depends on an earlier packet that is missing.
    pub(crate) first_packet: f64,
    /// The time of the first decodable frame.
    pub(crate) start: f64,
    pub(crate) end: f64,
}

impl VideoSpan {
    /// Returns true if audio that begins at `audio_start` should play before the first frame.
    ///
    /// A recording that was cut in the middle begins with frames that cannot be decoded. It plays from the first
    /// decodable frame, and so does its audio. The exception is audio that began long before any frame.
    pub(crate) fn starts_after(&self, audio_start: f64) -> bool {
        self.first_packet - audio_start > TOLERANCE_SECONDS.max(self.start - self.first_packet)
    }

    /// Returns true if audio that ends at `audio_end` should continue after the last frame.
    pub(crate) fn ends_before(&self, audio_end: f64) -> bool {
        audio_end - self.end > TOLERANCE_SECONDS
    }
}

/// The start, length and frame rate of the part that plays.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PlaybackRange {
    pub(crate) start: Timestamp,
    pub(crate) frame_rate: FrameRate,
    pub(crate) frames: u64,
    pub(crate) held: Option<HeldFrame>,
}

impl PlaybackRange {
    /// Combines the video and the audio of a source.
    ///
    /// `first` is the time of the first frame and `last_seconds` that of the last one. Any lead before the first frame
    /// is a whole number of frames, so that no frame is doubled or lost.
    pub(crate) fn of(
        first: Timestamp,
        last_seconds: f64,
        frame_rate: FrameRate,
        video: VideoSpan,
        audio: &Range<f64>,
    ) -> Self {
        let (is_late, ends_early) = (video.starts_after(audio.start), video.ends_before(audio.end));
        let is_single = last_seconds - first.seconds() < 0.5 / frame_rate.fps();
        let is_still = is_single && (is_late || ends_early);
        let frame_rate = if is_still { FrameRate::STILL } else { frame_rate };
        let lead = if is_late { frame_rate.frames_in(video.start - audio.start + 0.49 / frame_rate.fps()) } else { 0 };
        let end = if ends_early { audio.end } else { video.end };
        let held = if is_still {
            Some(HeldFrame::Throughout)
        } else {
            ends_early.then(|| HeldFrame::From(first.later_by(last_seconds - first.seconds()).ticks))
        };
        Self {
            start: first.later_by(-frame_rate.seconds(lead)),
            frame_rate,
            // A single frame may have no duration at all.
            frames: (lead + frame_rate.frames_in(end - first.seconds())).max(1),
            held,
        }
    }
}

/// Returns when the audio of the streams `indexes` begins and ends. Audio that is separated from everything else by a
/// gap of minutes does not count.
pub(crate) fn audio_span(scan: &PacketScan, indexes: &[u32], video: VideoSpan) -> Range<f64> {
    let is_plausible = |run: &Run| run.packets >= RUN_PACKETS_MIN;
    let mut runs: Vec<Run> = indexes.iter().flat_map(|index| scan.packets(*index).runs).filter(is_plausible).collect();
    let (mut start, mut end) = (video.start, video.end);
    let gap_max = GAP_MAX.as_secs_f64();
    runs.sort_by(|one, other| one.start.total_cmp(&other.start));
    for run in runs.iter().filter(|run| run.end > video.start) {
        end = if run.start <= end + gap_max { end.max(run.end) } else { end };
    }
    runs.sort_by(|one, other| other.end.total_cmp(&one.end));
    for run in runs.iter().filter(|run| run.start < video.end) {
        start = if run.end >= start - gap_max { start.min(run.start) } else { start };
    }
    start..end
}
