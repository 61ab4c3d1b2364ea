//! Finds the beginning of a chunk in the source. Containers seek inexactly, so a run may have to begin again further back.

use std::{
    io::{BufRead, BufReader},
    path::Path,
};

use super::{
    filters::{FRAME_LIST, Window},
    video_encoder::EncodeTask,
    video_input::Seek,
};
use triton_media_plan::Plan;

/// How far before a chunk the first attempt begins if there is an index. It covers the frames that are shown before their
/// keyframe.
const SHORT_PREROLL_SECONDS: f64 = 0.25;
/// The length of a long group of pictures.
const PREROLL_SECONDS: f64 = 12.0;
/// How far before the chunk the last attempt with a seek begins. The one after it reads from the start.
const LONG_PREROLL_SECONDS: f64 = 40.0;

/// One attempt at reading a chunk.
pub(crate) struct Attempt {
    /// `None` to read from the start.
    pub(crate) seek: Option<Seek>,
    /// True if the chunk only repeats the last frame. Its window then begins with that frame.
    pub(crate) is_held: bool,
    pub(crate) window: Window,
}

impl Attempt {
    /// Returns true if the run in this directory lacks the first frames of the window.
    pub(crate) fn has_landed_too_late(&self, directory: &Path) -> bool {
        self.seek.is_some() && first_frame(directory).is_some_and(|first| first > self.window.start)
    }
}

/// The attempts at reading a chunk, cheapest first: seek to its keyframe if the grid follows the source's keyframes,
/// then to shortly before the chunk, then further back, then read from the start.
pub(crate) fn attempts(EncodeTask { plan, chunk, .. }: EncodeTask<'_>) -> Vec<Attempt> {
    let video = &plan.info.video;
    // Containers state their end inexactly, so the last chunk accepts up to one more group of pictures.
    // This does not apply to generated waveforms: their end is exact, and ffmpeg 7 passes it to the filters in the
    // wrong units.
    let is_open = plan.grid.is_last(chunk.index) && !video.is_waveform && video.held.is_none();
    let extra_frames = if is_open { u64::from(video.frame_rate.gop_frames()) } else { 0 };
    let held_from = video.held_from().unwrap_or(u64::MAX);
    let window = Window { start: chunk.start_frame, end: chunk.start_frame + chunk.frames() + extra_frames };
    let is_held = chunk.start_frame >= held_from;
    let repeated_window = Window { start: 0, end: chunk.frames() };
    let seeks = seeks(plan, chunk.start_frame.min(held_from)).into_iter().map(Some).chain([None]);
    seeks
        .map(|seek| Attempt { seek, is_held, window: if is_held { repeated_window } else { window } })
        // If a seek does not find the last frame, reading the whole file does.
        .chain(is_held.then_some(Attempt { seek: None, is_held: false, window }))
        .collect()
}

fn seeks(plan: &Plan, frame: u64) -> Vec<Seek> {
    let video = &plan.info.video;
    if plan.info.is_read_in_order {
        return Vec::new();
    }
    let start_seconds = video.frame_rate.seconds(frame);
    let target = video.start.seconds() + start_seconds;
    // If the grid follows the source's keyframes, the chunk begins with one. Seeking half a frame past it makes sure to
    // find it.
    let at_keyframe = plan.has_passthrough.then(|| -0.5 / video.frame_rate.fps());
    // Audio needs a while to settle after a seek.
    let short = if video.is_waveform { plan.info.demuxer.preroll_seconds() } else { SHORT_PREROLL_SECONDS };
    let mut seeks: Vec<Seek> = at_keyframe
        .or(plan.info.demuxer.has_index().then_some(short))
        .into_iter()
        .chain([PREROLL_SECONDS, LONG_PREROLL_SECONDS])
        .filter(|preroll| *preroll < start_seconds)
        .map(|preroll| Seek::to_whole_frames(video, target - preroll, target + video.frame_rate.seconds(1)))
        .collect();
    if start_seconds > LONG_PREROLL_SECONDS {
        // Some encoders send only one keyframe, and then renew the picture in parts. That takes less than this preroll.
        seeks.push(Seek { seconds: target - LONG_PREROLL_SECONDS, keyframe_by: None });
    }
    seeks.dedup();
    seeks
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
