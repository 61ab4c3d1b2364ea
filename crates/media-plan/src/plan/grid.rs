//! Divides a video into segments, and groups them into the chunks that jobs encode.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::frame_rate::FrameRate;

/// Groups of pictures per segment, each of two seconds.
const GOPS_PER_SEGMENT: u32 = 2;
/// The first segment of a longer video has only three quarters of a group of pictures, so that playback starts soon.
/// With less, viewers would wait longer for the second segment than they have watched.
const FIRST_SEGMENT_QUARTERS: u64 = 3;
/// Segments in each of the first chunks. These last 1.5, 4, 8 and 16 seconds, so that each is encoded while the
/// previous one plays.
const FIRST_CHUNKS: [usize; Grid::BEGINNING_CHUNKS as usize] = [1, 1, 2, 4];
/// Segments in each later chunk. At this size, the overhead per chunk is small.
const CHUNK_SEGMENTS: usize = 8;
/// The number of segments at the end that are encoded in smaller chunks. Workers then finish at about the same time,
/// even if they began their last chunks at different times.
const TAIL_SEGMENTS: usize = 24;
const TAIL_CHUNK_SEGMENTS: usize = 4;
/// If each of this many chunks reads from the start, they decode the source four and a half times together.
const FEW_CHUNKS_MAX: usize = 8;
/// Longer segments of a passthrough are divided for the audio.
const UNDIVIDED_SECONDS_MAX: f64 = 6.0;

/// The segments of a video, grouped into the chunks in which they are encoded.
///
/// Segments may have any length, because a source's own keyframes can also define the grid.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grid {
    /// Chunks in order. Together they cover every frame exactly once.
    pub chunks: Vec<Chunk>,
}

/// Consecutive segments that one job encodes in one ffmpeg run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Chunk {
    /// Position of the chunk, from 0.
    pub index: u32,
    /// The chunk's first frame, counted from the start of the video.
    pub start_frame: u64,
    /// The number of the chunk's first segment within the video, from 1.
    pub first_segment: u32,
    /// The number of frames in each segment, never 0.
    pub segments: Vec<u32>,
}

impl Chunk {
    /// The number of frames in the chunk.
    pub fn frames(&self) -> u64 {
        self.segments.iter().map(|&frames| u64::from(frames)).sum()
    }
}

impl Grid {
    /// The number of short chunks at the beginning of a video. Each one is encoded while the previous one plays.
    pub const BEGINNING_CHUNKS: u32 = 4;

    /// Creates the grid of a video of `frames` frames. Segments have two groups of pictures; the first and the last one
    /// may be shorter.
    ///
    /// A remainder shorter than half a group of pictures joins the previous segment. A video without frames has no
    /// chunks.
    pub fn with_short_start(frames: u64, rate: FrameRate) -> Self {
        let gop = u64::from(rate.gop_frames());
        let segment = gop * u64::from(GOPS_PER_SEGMENT);
        Self::with_first_segment(if frames > segment { short_start_frames(rate) } else { segment }, frames, rate)
    }

    /// Like [`Grid::with_short_start`], but the first segment is as long as the others. For video that is encoded
    /// quickly.
    pub(crate) fn uniform(frames: u64, rate: FrameRate) -> Self {
        Self::with_first_segment(u64::from(rate.gop_frames() * GOPS_PER_SEGMENT), frames, rate)
    }

    /// Like [`Grid::with_short_start`], but the segments after the second one are twice as long. Only the first chunk is
    /// short, because screens have few keyframes, and each chunk decodes from the one before it.
    pub(crate) fn with_long_segments(frames: u64, rate: FrameRate) -> Self {
        let short = Self::with_short_start(frames, rate).boundaries();
        let long: Vec<u64> = short.iter().take(2).chain(short.iter().skip(2).step_by(2)).copied().collect();
        let mut size = 1;
        Self::grouped(&Self::from_boundaries(&long, frames).segments(), |_| {
            std::mem::replace(&mut size, CHUNK_SEGMENTS)
        })
    }

    fn with_first_segment(first_frames: u64, frames: u64, rate: FrameRate) -> Self {
        let gop = u64::from(rate.gop_frames());
        let segment = gop * u64::from(GOPS_PER_SEGMENT);
        let later = (0..).map(|index| first_frames + index * segment).take_while(|start| 2 * frames >= 2 * start + gop);
        let boundaries: Vec<u64> = std::iter::once(0).chain(later).collect();
        Self::from_boundaries(&boundaries, frames)
    }

    /// Creates a grid from the frames at which segments begin (`boundaries`, rising from 0) in a video of `frames`
    /// frames.
    pub fn from_boundaries(boundaries: &[u64], frames: u64) -> Self {
        let ends = boundaries.iter().skip(1).copied().chain([frames]);
        let segments: Vec<u32> = boundaries
            .iter()
            .zip(ends)
            .map(|(&start, end)| u32::try_from(end.saturating_sub(start)).unwrap_or(u32::MAX))
            .filter(|&frames| frames > 0)
            .collect();
        let mut first_sizes = FIRST_CHUNKS.into_iter();
        Self::grouped(&segments, |rest| first_sizes.next().unwrap_or_else(|| later_chunk_size(rest)))
    }

    /// Like [`Grid::from_boundaries`], but it divides long segments. Each chunk still begins at one of the `starts`.
    pub(crate) fn dividing(starts: &[u64], frames: u64, rate: FrameRate) -> Self {
        let mut boundaries = Vec::new();
        let mut undivided = Vec::new();
        for (&start, end) in starts.iter().zip(starts.iter().skip(1).copied().chain([frames])) {
            undivided.push(boundaries.len());
            if rate.seconds(end - start) <= UNDIVIDED_SECONDS_MAX {
                boundaries.push(start);
            } else if start == 0 {
                boundaries.push(0);
                boundaries.extend(divided(short_start_frames(rate)..end, rate));
            } else {
                boundaries.extend(divided(start..end, rate));
            }
        }
        let count = boundaries.len();
        let mut first_sizes = FIRST_CHUNKS.into_iter();
        Self::grouped(&Self::from_boundaries(&boundaries, frames).segments(), |rest| {
            let wanted_end = count - rest + first_sizes.next().unwrap_or_else(|| later_chunk_size(rest));
            let end = undivided.get(undivided.partition_point(|position| *position < wanted_end));
            end.unwrap_or(&count) + rest - count
        })
    }

    /// The same segments in so few chunks that each may decode the source from its start.
    pub(crate) fn in_few_chunks(&self) -> Self {
        let segments = self.segments();
        let later_size = segments.len().div_ceil(FEW_CHUNKS_MAX).max(CHUNK_SEGMENTS);
        let mut first_sizes = FIRST_CHUNKS.into_iter();
        Self::grouped(&segments, |_| first_sizes.next().unwrap_or(later_size))
    }

    /// The number of frames in each segment.
    pub fn segments(&self) -> Vec<u32> {
        self.chunks.iter().flat_map(|chunk| chunk.segments.clone()).collect()
    }

    /// `chunk_size` gets the number of segments that are left.
    fn grouped(segments: &[u32], mut chunk_size: impl FnMut(usize) -> usize) -> Self {
        let (mut rest, mut chunks, mut start_frame, mut first_segment) = (segments, Vec::new(), 0, 1);
        while !rest.is_empty() {
            let size = chunk_size(rest.len()).min(rest.len());
            let (segments, after) = rest.split_at(size);
            let index = u32::try_from(chunks.len()).unwrap_or(u32::MAX);
            let chunk = Chunk { index, start_frame, first_segment, segments: segments.to_vec() };
            start_frame += chunk.frames();
            first_segment += u32::try_from(size).unwrap_or(u32::MAX);
            chunks.push(chunk);
            rest = after;
        }
        Self { chunks }
    }

    /// The number of frames in all chunks.
    pub fn frames(&self) -> u64 {
        self.chunks.iter().map(Chunk::frames).sum()
    }

    /// Returns true if `index` is the last chunk.
    pub fn is_last(&self, index: u32) -> bool {
        self.chunks.last().is_some_and(|chunk| chunk.index == index)
    }

    /// Returns the frames at which segments begin, followed by the total number of frames.
    pub fn boundaries(&self) -> Vec<u64> {
        let mut frame = 0;
        let mut boundaries = vec![0];
        for &frames in self.chunks.iter().flat_map(|chunk| &chunk.segments) {
            frame += u64::from(frames);
            boundaries.push(frame);
        }
        boundaries
    }
}

/// The first frames of nearly equal parts, which are about as long as the usual segments.
pub(super) fn divided(frames: Range<u64>, rate: FrameRate) -> impl Iterator<Item = u64> {
    let usual = u64::from(rate.gop_frames() * GOPS_PER_SEGMENT);
    let length = frames.end - frames.start;
    let parts = ((length + usual / 2) / usual).max(1);
    (0..parts).map(move |part| frames.start + part * length / parts)
}

fn short_start_frames(rate: FrameRate) -> u64 {
    (u64::from(rate.gop_frames()) * FIRST_SEGMENT_QUARTERS / 4).max(1)
}

/// Returns the size of a chunk after the first ones, if `rest` segments are left. A single last segment joins the chunk
/// before it.
fn later_chunk_size(rest: usize) -> usize {
    if rest > TAIL_SEGMENTS {
        CHUNK_SEGMENTS
    } else if rest > TAIL_CHUNK_SEGMENTS + 1 {
        TAIL_CHUNK_SEGMENTS
    } else {
        rest
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn first_and_last_chunks_are_small() {
        let sizes = |seconds: u64| -> Vec<usize> {
            let grid = Grid::with_short_start(30 * seconds, FrameRate::ALL[4]);
            grid.chunks.iter().map(|chunk| chunk.segments.len()).collect()
        };
        assert_eq!(sizes(4), [1]);
        assert_eq!(sizes(20), [1, 1, 2, 2]);
        assert_eq!(sizes(60), [1, 1, 2, 4, 4, 4]);
        assert_eq!(sizes(64), [1, 1, 2, 4, 4, 5]);
        assert_eq!(sizes(120), [1, 1, 2, 4, 4, 4, 4, 4, 4, 3]);
        assert_eq!(sizes(180), [1, 1, 2, 4, 8, 8, 4, 4, 4, 4, 4, 2]);
    }

    #[test]
    fn one_frame_is_one_segment_and_no_frames_are_no_chunks() {
        assert_eq!(Grid::with_short_start(1, FrameRate::ALL[2]).chunks[0].segments, [1]);
        assert!(Grid::with_short_start(0, FrameRate::ALL[2]).chunks.is_empty());
    }

    #[test]
    fn short_remainder_joins_the_previous_segment() {
        let segments = |frames| {
            Grid::with_short_start(frames, FrameRate::ALL[2]).chunks.into_iter().flat_map(|chunk| chunk.segments)
        };
        assert_eq!(segments(161).collect::<Vec<_>>(), [37, 124]);
        assert_eq!(segments(162).collect::<Vec<_>>(), [37, 100, 25]);
    }

    #[test]
    fn twelve_hours_keep_their_segments_in_four_short_chunks_and_eight_long_ones() {
        let grid = Grid::with_short_start(12 * 3600 * 25, FrameRate::ALL[2]);
        assert_eq!(grid.in_few_chunks().chunks.len(), 12);
        assert_eq!(grid.in_few_chunks().boundaries(), grid.boundaries());
    }

    proptest! {
        #[test]
        fn every_frame_is_in_exactly_one_segment(frames in 0_u64..2_000_000, rate in 0_usize..8) {
            let rate = FrameRate::ALL[rate];
            let grid = Grid::with_short_start(frames, rate);
            prop_assert_eq!(grid.frames(), frames);
            let (mut next_frame, mut next_segment) = (0, 1);
            for (index, chunk) in grid.chunks.iter().enumerate() {
                prop_assert_eq!(chunk.index as usize, index);
                prop_assert_eq!(chunk.start_frame, next_frame);
                prop_assert_eq!(chunk.first_segment, next_segment);
                prop_assert!(!chunk.segments.is_empty() && chunk.segments.iter().all(|&frames| frames > 0));
                next_frame += chunk.frames();
                next_segment += u32::try_from(chunk.segments.len()).unwrap();
            }
        }

        #[test]
        fn later_segments_have_two_gops_and_the_last_one_up_to_two_and_a_half(frames in 1_u64..2_000_000, rate in 0_usize..8) {
            let rate = FrameRate::ALL[rate];
            let grid = Grid::with_short_start(frames, rate);
            let segments: Vec<u32> = grid.chunks.into_iter().flat_map(|chunk| chunk.segments).collect();
            for segment in segments.iter().take(segments.len() - 1).skip(1) {
                prop_assert_eq!(*segment, rate.gop_frames() * 2);
            }
            for segment in segments {
                prop_assert!(segment * 2 < rate.gop_frames() * 5);
            }
        }
    }
}
