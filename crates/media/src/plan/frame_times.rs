//! Places the frames in the index of an MP4 on the constant frame rate of a rendition. Pure.

use triton_media_plan::FrameRate;

use super::{mp4_index::VideoTrack, passthrough::Rejection};

/// A frame may differ from its place by one part in this many of its duration. Files that come from Matroska have whole milliseconds.
const JITTER_DIVISOR: i128 = 4;

/// The frames that a player of the source shows.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct FrameTimes {
    /// The number of the frame at which each sample is shown. It leaves out the last samples if the edit list hides them.
    pub(super) shown: Vec<i64>,
    /// True if every sample has exactly the planned duration, and no edit delays or hides any. Workers up to 0.5.0 need this.
    pub(super) is_exact: bool,
}

impl FrameTimes {
    /// It is an error if the edit list cuts anything but the end, or if a frame is missing or duplicated.
    pub(super) fn of(track: &VideoTrack, samples: usize, rate: FrameRate) -> Result<Self, Rejection> {
        let mut times = presentation_times(track, samples)?;
        let first = times.iter().min().copied().unwrap_or(0);
        let edits: Vec<_> = track.edits.iter().flat_map(|elst| &elst.entries).collect();
        // An empty edit only delays the track, and the probe has found its start.
        let delays = edits.iter().take_while(|edit| edit.media_time.is_none()).count();
        match edits[delays..] {
            [] if delays == 0 => {}
            [edit] if edit.media_time.map(i128::from) == Some(first) => {
                let length = i128::from(edit.segment_duration) * i128::from(track.timescale);
                let is_hidden =
                    |time: &i128| length > 0 && (time - first) * i128::from(track.movie_timescale) >= length;
                while times.pop_if(|time| is_hidden(time)).is_some() {}
                if times.iter().any(is_hidden) {
                    return Err("its edit list hides frames that others need");
                }
            }
            _ => return Err("it has an edit list"),
        }

        // Both are multiplied by the other timescale.
        let frame_ticks = i128::from(rate.frame_ticks()) * i128::from(track.timescale.max(1));
        let mut is_exact = delays == 0 && times.len() == samples && track.durations.entries.len() == 1;
        let mut seen = vec![false; times.len()];
        let mut shown = Vec::with_capacity(times.len());
        for time in times {
            let ticks = (time - first) * i128::from(rate.timescale());
            let frame = (ticks + frame_ticks / 2) / frame_ticks;
            let jitter = (ticks - frame * frame_ticks).abs();
            match usize::try_from(frame).ok().and_then(|frame| seen.get_mut(frame)) {
                Some(seen) if jitter * JITTER_DIVISOR <= frame_ticks && !*seen => *seen = true,
                _ => return Err("its frames are not evenly spaced"),
            }
            is_exact &= jitter == 0;
            shown.push(i64::try_from(frame).unwrap_or(i64::MAX));
        }
        Ok(Self { shown, is_exact })
    }
}

/// The time of each sample in the source's own ticks.
fn presentation_times(track: &VideoTrack, samples: usize) -> Result<Vec<i128>, Rejection> {
    let count = |count: u32| usize::try_from(count).unwrap_or(0);
    let durations = track.durations.entries.iter();
    let durations = durations.flat_map(|run| std::iter::repeat_n(run.sample_delta, count(run.sample_count)));
    let offsets = track.composition_offsets.iter().flat_map(|ctts| &ctts.entries);
    let offsets = offsets.flat_map(|run| std::iter::repeat_n(run.sample_offset, count(run.sample_count)));
    let mut times = Vec::with_capacity(samples);
    let mut decoded = 0;
    for (duration, offset) in durations.zip(offsets.chain(std::iter::repeat(0))).take(samples) {
        times.push(decoded + i128::from(offset));
        decoded += i128::from(duration);
    }
    if times.len() == samples { Ok(times) } else { Err("some of its frames have no time") }
}
