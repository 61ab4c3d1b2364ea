//! Finds the beginning of a chunk in the source. Containers seek inexactly, so a run may have to begin again further back.

use std::{
    io::{BufRead, BufReader},
    path::Path,
};

use super::{
    filters::{FRAME_LIST, Window},
    video_encoder::{EncodeTask, Encoder},
};

/// How far before an early piece its first attempt begins. It covers the frames that are shown before their keyframe.
const SHORT_PREROLL_SECONDS: f64 = 0.25;
/// How far before the chunk the last attempt with a seek begins. The one after it reads from the start.
const LONG_PREROLL_SECONDS: f64 = 40.0;

/// One attempt at reading a chunk.
pub(crate) struct Attempt {
    /// The seek position on the container's clock, or `None` to read from the start.
    pub(crate) seek_seconds: Option<f64>,
    /// Drop the frames before the first keyframe, if the source needs that.
    pub(crate) begins_with_keyframe: bool,
    /// True if the chunk only repeats the last frame. Its window then begins with that frame.
    pub(crate) is_held: bool,
    pub(crate) window: Window,
}

/// The attempts at reading a chunk, cheapest first: seek to its keyframe if the grid follows the source's keyframes,
/// then to shortly before the chunk, then further back, then read from the start.
pub(crate) fn attempts(EncodeTask { plan, chunk, encoder, .. }: EncodeTask<'_>) -> Vec<Attempt> {
    let video = &plan.info.video;
    // Containers state their end inexactly, so the last chunk accepts up to one more group of pictures.
    // This does not apply to generated waveforms: their end is exact, and ffmpeg 7 passes it to the filters in the
    // wrong units.
    let is_open = plan.grid.is_last(chunk.index) && !video.is_waveform && video.held.is_none();
    let extra_frames = if is_open { u64::from(video.frame_rate.gop_frames()) } else { 0 };
    let held_from = video.held_from().unwrap_or(u64::MAX);
    let window = Window { start: chunk.start_frame, end: chunk.start_frame + chunk.frames() + extra_frames };
    let regular = |seek_seconds| Attempt { seek_seconds, begins_with_keyframe: true, is_held: false, window };
    let is_held = chunk.start_frame >= held_from;
    let repeated_window = Window { start: 0, end: chunk.frames() };
    let repeated =
        |seek_seconds| Attempt { seek_seconds, begins_with_keyframe: true, is_held: true, window: repeated_window };
    let start_seconds = video.frame_rate.seconds(chunk.start_frame.min(held_from));
    // If the grid follows the source's keyframes, the chunk begins with one. Seeking half a frame past it makes sure to
    // find it.
    let at_keyframe = plan.has_passthrough.then(|| -0.5 / video.frame_rate.fps());
    // A viewer waits while the frames before an early piece are decoded.
    let is_hurried = encoder == Encoder::Early && plan.info.demuxer.has_index();
    at_keyframe
        .or(is_hurried.then_some(SHORT_PREROLL_SECONDS))
        .into_iter()
        .chain([plan.info.demuxer.preroll_seconds(), LONG_PREROLL_SECONDS])
        .filter(|preroll| *preroll < start_seconds)
        .map(|preroll| (preroll, Some(video.start.seconds() + start_seconds - preroll)))
        .chain([(0.0, None)])
        .map(|(preroll, seek_seconds)| Attempt {
            // Some encoders send only one keyframe, and then renew the picture in parts. That takes less than this
            // preroll.
            begins_with_keyframe: preroll < LONG_PREROLL_SECONDS,
            ..if is_held { repeated(seek_seconds) } else { regular(seek_seconds) }
        })
        // If a seek does not find the last frame, reading the whole file does.
        .chain(is_held.then(|| regular(None)))
        .collect()
}

/// Parses the first line of the frame list, such as `frame:0    pts:123     pts_time:4.1`.
pub(crate) fn first_frame(directory: &Path) -> Option<u64> {
    let file = std::fs::File::open(directory.join(FRAME_LIST)).ok()?;
    let mut line = String::new();
    BufReader::new(file).read_line(&mut line).ok()?;
    // ffmpeg may be writing it right now.
    frame_of(line.strip_suffix('\n')?)
}

/// The last frame in the list of a run that has ended.
pub(super) fn last_frame(directory: &Path) -> Option<u64> {
    let file = std::fs::File::open(directory.join(FRAME_LIST)).ok()?;
    BufReader::new(file).lines().map_while(Result::ok).filter_map(|line| frame_of(&line)).last()
}

fn frame_of(line: &str) -> Option<u64> {
    let pts = line.split_whitespace().find_map(|word| word.strip_prefix("pts:"))?;
    // Frames before the start of the plan have negative numbers.
    pts.parse::<i64>().ok().map(|frame| u64::try_from(frame).unwrap_or(0))
}
