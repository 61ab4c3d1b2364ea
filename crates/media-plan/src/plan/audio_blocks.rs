//! Divides the blocks of an audio track into the segments of the video.

use crate::Plan;

/// Sample rate of every audio rendition, and also its timescale.
pub const SAMPLE_RATE: u32 = 48_000;
/// Samples in one AAC-LC block.
pub const BLOCK_SAMPLES: u32 = 1024;
const CHANNEL_BPS: u32 = 64_000;

impl Plan {
    /// The bit rate of each audio rendition.
    pub fn audio_bps(&self) -> u32 {
        if self.is_mono() { CHANNEL_BPS } else { 2 * CHANNEL_BPS }
    }

    /// The blocks at which the segments of an audio track begin, followed by the total number of blocks.
    pub fn audio_blocks(&self) -> Vec<usize> {
        block_boundaries(&self.boundaries_seconds(), usize::MAX)
    }

    /// The start time of each video segment, and the end of the last one.
    pub fn boundaries_seconds(&self) -> Vec<f64> {
        self.grid.boundaries().into_iter().map(|frame| self.info.video.frame_rate.seconds(frame)).collect()
    }
}

/// Returns the blocks at which segments begin, in rising order, followed by the total number of blocks.
///
/// `seconds` holds the start times of the video segments and the end of the last one. The last audio segment covers the
/// end of the video; blocks after that are dropped.
pub fn block_boundaries(seconds: &[f64], available: usize) -> Vec<usize> {
    let block = |seconds: f64| seconds * f64::from(SAMPLE_RATE) / f64::from(BLOCK_SAMPLES);
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a number of blocks, small and not negative"
    )]
    let whole = |blocks: f64| blocks.clamp(0.0, 1e12) as usize;
    let (last, starts) = seconds.split_last().unwrap_or((&0.0, &[]));
    // An excess of a millionth of a block is a rounding error, not audio.
    let end = whole((block(*last) - 1e-6).ceil()).min(available);
    let mut boundaries: Vec<usize> =
        starts.iter().map(|&start| whole(block(start).round())).filter(|&start| start < end).collect();
    boundaries.push(end);
    boundaries.dedup();
    boundaries
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn audio_that_ends_early_has_no_empty_segment() {
        assert_eq!(block_boundaries(&[0.0, 4.0, 8.0, 8.5], 200), [0, 188, 200]);
        assert_eq!(block_boundaries(&[0.0, 4.0, 8.0], 1000), [0, 188, 375]);
        assert_eq!(block_boundaries(&[0.0, 0.04], 10), [0, 2]);
    }

    proptest! {
        #[test]
        fn boundaries_ascend_and_stay_near_those_of_the_video(segments in 1_u32..400, available in 0_usize..80_000) {
            let seconds: Vec<f64> = (0..=segments).map(|index| f64::from(index) * 4.004).collect();
            let boundaries = block_boundaries(&seconds, available);
            prop_assert!(boundaries.windows(2).all(|pair| pair[0] < pair[1]));
            prop_assert!(boundaries.last().is_some_and(|&end| end <= available));
            for (boundary, second) in boundaries.iter().zip(&seconds).take(boundaries.len() - 1) {
                #[expect(clippy::cast_precision_loss, reason = "small")]
                let at = *boundary as f64 * 1024.0 / 48_000.0;
                prop_assert!((at - second).abs() <= 0.0107);
            }
        }
    }
}
