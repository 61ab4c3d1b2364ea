//! The segments of a top rung that keeps the source's frames. Pure.
//!
//! They can only begin at the source's keyframes, which may be half a minute apart. The grid divides such segments for the audio.
//! All video renditions keep them: if a player changes to a segment that began before its position, Chrome freezes the picture.

use serde::{Deserialize, Serialize};

use crate::{Chunk, Grid, Plan};

/// The part of a plan that describes its passthrough. Plans for workers up to 0.5.0, and those of the full ladder, have none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CopyPlan {
    /// The frames at which its segments begin. Empty if it has those of the grid.
    pub starts: Vec<u64>,
    /// The highest bit rate of a segment.
    pub peak_bps: u64,
    /// The level of H.264 that the source declares, times ten.
    pub level: u8,
    /// True if its segments are stored as excerpts of the original.
    pub is_stored_once: bool,
}

impl Plan {
    /// Makes the source's frames the top rung. `copy.starts` names all its segments.
    pub fn copy_top_rung(&mut self, mut copy: CopyPlan) {
        let video = &self.info.video;
        self.grid = Grid::dividing(&copy.starts, video.frames, video.frame_rate);
        if self.grid.segments().len() == copy.starts.len() {
            copy.starts.clear();
        }
        self.has_passthrough = true;
        self.copy = Some(copy);
    }

    /// Returns true if the video has longer segments than the grid.
    pub fn has_long_copy(&self) -> bool {
        self.copy.as_ref().is_some_and(|copy| !copy.starts.is_empty())
    }

    /// Returns true if the segments of the top rung are stored as excerpts of the original.
    pub fn has_excerpts(&self) -> bool {
        self.copy.as_ref().is_some_and(|copy| copy.is_stored_once)
    }

    /// The number of frames in each segment of the video.
    pub fn video_segments(&self) -> Vec<u32> {
        match &self.copy {
            Some(copy) if self.has_long_copy() => Grid::from_boundaries(&copy.starts, self.grid.frames()).segments(),
            _ => self.grid.segments(),
        }
    }

    /// The frames of a chunk of the grid, in the segments of the video.
    pub fn video_chunk(&self, chunk: &Chunk) -> Chunk {
        let Some(copy) = self.copy.as_ref().filter(|_| self.has_long_copy()) else { return chunk.clone() };
        let position = |frame: u64| copy.starts.partition_point(|start| *start < frame);
        let positions = position(chunk.start_frame)..position(chunk.start_frame + chunk.frames());
        let first_segment = u32::try_from(positions.start + 1).unwrap_or(u32::MAX);
        let segments = self.video_segments().get(positions).unwrap_or_default().to_vec();
        Chunk { first_segment, segments, ..*chunk }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{Demuxer, plan::tuning::tests::plan};

    fn copied(lengths: &[u64]) -> Plan {
        let mut plan = plan(Demuxer::Mov, 1, &[]);
        let starts = (0..lengths.len()).map(|count| lengths[..count].iter().sum()).collect();
        plan.info.video.frames = lengths.iter().sum();
        plan.copy_top_rung(CopyPlan { starts, ..CopyPlan::default() });
        plan
    }

    #[test]
    fn long_segments_are_divided_and_begin_with_a_short_one() {
        let plan = copied(&[250, 250, 100]);
        assert_eq!(plan.grid.segments(), [45, 102, 103, 125, 125, 100]);
        assert_eq!(plan.video_segments(), [250, 250, 100]);
    }

    #[test]
    fn short_segments_are_the_grid() {
        let plan = copied(&[60, 180, 120]);
        assert_eq!(plan.grid, Grid::from_boundaries(&[0, 60, 240], 360));
        assert!(!plan.has_long_copy());
    }

    proptest! {
        #[test]
        fn chunks_have_each_segment_of_the_copy_once(lengths in proptest::collection::vec(1_u64..900, 1..80)) {
            let plan = copied(&lengths);
            let mut found: Vec<u64> = Vec::new();
            for chunk in &plan.grid.chunks {
                let top = plan.video_chunk(chunk);
                prop_assert_eq!(top.frames(), chunk.frames());
                prop_assert_eq!(top.first_segment as usize, found.len() + 1);
                found.extend(top.segments.into_iter().map(u64::from));
            }
            prop_assert_eq!(found, lengths);
            prop_assert!(plan.grid.segments().iter().all(|frames| (1..=180).contains(frames)));
        }
    }
}
