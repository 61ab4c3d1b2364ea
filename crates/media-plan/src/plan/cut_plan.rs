//! Checks the cuts of a video, and divides the frames that remain into segments. Pure.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use thiserror::Error;
use triton_api::{
    Generation,
    rest::editing::{KEEP_MAX, TimeRange},
};

use super::grid::divided;
use crate::{FrameRate, Grid, Plan, Presentation, RenditionName, Track};

/// Only a video with a passthrough has longer segments. A cut divides them, and so encodes all renditions anew.
const COPIED_SECONDS_MAX: f64 = 12.0;

/// The part of a plan that describes its cuts. The grid of such a plan counts the frames that remain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CutPlan {
    /// The frames of the original that stay, in ascending order and with gaps between them.
    pub keep: Vec<Range<u64>>,
    /// The generation without cuts.
    pub uncut: Generation,
    /// The renditions whose whole segments are copied from there. All others are encoded completely.
    pub copied: Vec<RenditionName>,
}

/// The reasons why a list of parts to keep is refused. Parts are counted from 1.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CutError {
    #[error("Name 1 to {KEEP_MAX} parts to keep, not {0}.")]
    Count(usize),
    #[error("Part {0} is empty or reversed: it must end at least one frame after it starts.")]
    Empty(usize),
    #[error("Part {0} starts before the previous one ends. The parts must be in ascending order and must not overlap.")]
    Overlap(usize),
    #[error("Part {part} starts after the end of the original, which ends at {}:{:02}.", .duration_ms / 60_000, .duration_ms / 1000 % 60)]
    AfterEnd { part: usize, duration_ms: u64 },
}

/// Kept frames that lie in one segment of the generation without cuts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Run {
    pub frames: Range<u64>,
    /// The number of that segment, if all its frames stay.
    pub whole_segment: Option<u32>,
}

impl Run {
    pub fn frame_count(&self) -> u64 {
        self.frames.end - self.frames.start
    }
}

impl Plan {
    /// The plan that cuts the generation of this plan, whose renditions are `uncut`.
    pub fn with_cuts(self, uncut: &Presentation, keep: &[TimeRange]) -> Result<Self, CutError> {
        let (rate, boundaries) = (self.info.video.frame_rate, uncut.frame_boundaries());
        let keep = kept_frames(keep, rate, boundaries.last().copied().unwrap_or(0))?;
        let grid = grid(&runs(&keep, &boundaries), rate);
        // Encoded frames do not fit the init segment of a passthrough rendition.
        let encoded = self.encoded_rungs().iter().chain(&self.extra).map(|rung| rung.name.clone());
        let has_same_segments = |track: &Track| track.segments.len() + 1 == boundaries.len();
        let tracks = || uncut.video().iter().map(|one| &one.track).filter(|track| has_same_segments(track));
        let copied = encoded.filter(|name| tracks().any(|track| track.name == *name)).collect();
        let cut = Some(CutPlan { keep, uncut: uncut.generation, copied });
        Ok(Self { grid, has_passthrough: false, copy: None, is_deferred: false, cut, ..self }.with_affordable_chunks())
    }

    /// The kept parts, rounded to frames. Empty if the plan has no cuts.
    pub fn kept_times(&self) -> Vec<TimeRange> {
        let rate = self.info.video.frame_rate;
        let times =
            |frames: &Range<u64>| TimeRange { start_ms: in_ms(frames.start, rate), end_ms: in_ms(frames.end, rate) };
        self.cut.iter().flat_map(|cut| &cut.keep).map(times).collect()
    }
}

impl Presentation {
    /// The frames at which the video segments begin, followed by the number of all frames. They can differ from the grid at the
    /// end, because containers state their length inexactly.
    pub fn frame_boundaries(&self) -> Vec<u64> {
        let mut boundaries = vec![0];
        let Some(rendition) = self.smallest() else { return boundaries };
        let mut ticks = 0;
        for segment in &rendition.track.segments {
            let rate = rendition.frame_rate;
            let start = ticks / u64::from(rate.frame_ticks());
            ticks += segment.duration_ticks;
            let end = ticks / u64::from(rate.frame_ticks());
            if rate.seconds(end - start) > COPIED_SECONDS_MAX {
                boundaries.extend(divided(start..end, rate).skip(1));
            }
            boundaries.push(end);
        }
        boundaries
    }
}

fn kept_frames(keep: &[TimeRange], rate: FrameRate, frames: u64) -> Result<Vec<Range<u64>>, CutError> {
    if !(1..=KEEP_MAX).contains(&keep.len()) {
        return Err(CutError::Count(keep.len()));
    }
    let duration_ms = in_ms(frames, rate);
    let frame_ticks_ms = u64::from(rate.frame_ticks()) * 1000;
    let nearest = |ms: u64| (ms.min(duration_ms) * u64::from(rate.timescale()) + frame_ticks_ms / 2) / frame_ticks_ms;
    let (mut kept, mut previous_end_ms) = (Vec::<Range<u64>>::new(), 0);
    for (part, range) in (1..).zip(keep) {
        let (start, end) = (nearest(range.start_ms), nearest(range.end_ms));
        if range.start_ms < previous_end_ms {
            return Err(CutError::Overlap(part));
        }
        if range.start_ms >= duration_ms && range.start_ms < range.end_ms {
            return Err(CutError::AfterEnd { part, duration_ms });
        }
        if start >= end {
            return Err(CutError::Empty(part));
        }
        let touched = kept.pop_if(|previous| previous.end == start);
        kept.push(touched.map_or(start, |previous| previous.start)..end);
        previous_end_ms = range.end_ms;
    }
    Ok(kept)
}

fn in_ms(frame: u64, rate: FrameRate) -> u64 {
    let timescale = u64::from(rate.timescale());
    (frame * u64::from(rate.frame_ticks()) * 1000 + timescale / 2) / timescale
}

/// Divides the kept frames at the boundaries of the segments without cuts.
pub fn runs(keep: &[Range<u64>], boundaries: &[u64]) -> Vec<Run> {
    let mut runs = Vec::new();
    for kept in keep {
        for (number, pair) in (1..).zip(boundaries.windows(2)) {
            let frames = kept.start.max(pair[0])..kept.end.min(pair[1]);
            if !frames.is_empty() {
                runs.push(Run { whole_segment: (frames == (pair[0]..pair[1])).then_some(number), frames });
            }
        }
    }
    runs
}

/// Each run becomes a segment. Runs of less than a second join a neighbour, because players skip tiny segments.
fn grid(runs: &[Run], rate: FrameRate) -> Grid {
    let (frames_min, frames) = (u64::from(rate.gop_frames() / 2), runs.iter().map(Run::frame_count).sum::<u64>());
    let (mut starts, mut start, mut end) = (vec![0], 0, 0);
    for run in runs {
        end += run.frame_count();
        if end - start >= frames_min && frames - end >= frames_min {
            starts.push(end);
            start = end;
        }
    }
    Grid::from_boundaries(&starts, frames)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const RATE: FrameRate = FrameRate::ALL[2];

    fn kept(parts: &[(u64, u64)]) -> Result<Vec<Range<u64>>, CutError> {
        let keep: Vec<_> = parts.iter().map(|&(start_ms, end_ms)| TimeRange { start_ms, end_ms }).collect();
        kept_frames(&keep, RATE, 250)
    }

    #[test]
    fn times_are_rounded_to_frames_and_touching_parts_are_joined() {
        assert_eq!(kept(&[(19, 1000), (1000, 2021), (9000, u64::MAX)]), Ok(vec![0..51, 225..250]));
    }

    #[test]
    fn invalid_parts_are_named() {
        assert_eq!(kept(&[]), Err(CutError::Count(0)));
        assert_eq!(kept(&[(0, 40); 201]), Err(CutError::Count(201)));
        assert_eq!(kept(&[(0, 1000), (999, 2000)]), Err(CutError::Overlap(2)));
        assert_eq!(kept(&[(0, 1000), (2000, 2010)]), Err(CutError::Empty(2)));
        assert_eq!(kept(&[(2000, 1000)]), Err(CutError::Empty(1)));
        assert_eq!(kept(&[(10_000, 11_000)]), Err(CutError::AfterEnd { part: 1, duration_ms: 10_000 }));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn segments_have_the_kept_frames_and_begin_with_a_run(points in prop::collection::btree_set(0_u64..=1000, 2..40)) {
            let points: Vec<u64> = points.into_iter().collect();
            let keep: Vec<_> = points.as_chunks::<2>().0.iter().map(|pair| pair[0]..pair[1]).collect();
            let runs = runs(&keep, &Grid::with_short_start(1000, RATE).boundaries());
            let frames: Vec<u64> = runs.iter().flat_map(|run| run.frames.clone()).collect();
            prop_assert_eq!(&frames, &keep.into_iter().flatten().collect::<Vec<_>>());
            let boundaries = grid(&runs, RATE).boundaries();
            prop_assert_eq!(boundaries.last(), Some(&(frames.len() as u64)));
            for pair in boundaries.windows(2) {
                let first = frames[usize::try_from(pair[0]).unwrap()];
                prop_assert!(runs.iter().any(|run| run.frames.start == first));
                prop_assert!(pair[1] - pair[0] >= 25 || boundaries.len() == 2);
            }
        }

        #[test]
        fn rounded_times_name_the_same_frames(start in 0_u64..3_000_000, rate in 0_usize..8) {
            let rate = FrameRate::ALL[rate];
            let keep = [TimeRange { start_ms: in_ms(start, rate), end_ms: in_ms(start + 1, rate) }];
            prop_assert_eq!(kept_frames(&keep, rate, start + 2).unwrap().pop(), Some(start..start + 1));
        }
    }
}
