//! Judges sound by its power in each tenth of a second. Pure.

use triton_media_plan::{Mending, Sides};

/// The filters that produce the samples: stereo with the weighting of ITU-R BS.1770. Voices have little power above 8 kHz.
pub(super) const FILTERS: &str = "aresample=16000,aformat=sample_fmts=flt:channel_layouts=stereo|mono,\
    pan=stereo|FL=FL+FC|FR=FR+FC,highshelf=f=1500:g=4:t=q:w=0.707,highpass=f=38:t=q:w=0.5";
const BLOCK_SAMPLES: u32 = 1600;
pub(crate) const BLOCKS_PER_SECOND: u32 = 10;
/// Two channels of 32 bits.
const BLOCK_BYTES: usize = BLOCK_SAMPLES as usize * 8;

/// No recording is quieter, only the silence that fills a video without sound.
const PADDING_LUFS: f64 = -120.0;
/// Quieter sound is silence.
const SILENT_LUFS: f64 = -70.0;
/// Quieter recordings are raised, towards the target.
const QUIET_LUFS: f64 = -28.0;
const TARGET_LUFS: f64 = -18.0;
const GAIN_DB_MAX: f64 = 30.0;
/// A recording with a part of this loudness does not count as quiet.
const HEALTHY_LUFS: f64 = -26.0;
/// Voices and music have this many times the power of their pauses, in at least one of this many blocks. Hum and hiss do not.
const LIVELY_FACTOR: f64 = 3.0;
const BLOCKS_PER_LIVELY_ONE: usize = 20;
/// Even the densest music varies by this factor.
const STEADY_FACTOR: f64 = 1.3;
/// A side with less than this part of the other's power is unused: 20 dB.
const UNUSED_SIDE_SHARE: f64 = 0.01;
/// The sides are in opposite phase if their sum keeps less than this part of their power.
const CANCELLED_SHARE: f64 = 0.2;

/// The mean power of each side, and of their sum.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Block {
    pub(super) left: f64,
    pub(super) right: f64,
    pub(super) sum: f64,
}

impl Block {
    /// Measures [`BLOCK_BYTES`] of samples.
    fn of(bytes: &[u8]) -> Self {
        let mut block = Self::default();
        let power =
            |sample: f32| if sample.is_finite() { f64::from(sample).powi(2) / f64::from(BLOCK_SAMPLES) } else { 0.0 };
        for [left, right] in bytes.as_chunks::<4>().0.as_chunks::<2>().0 {
            let left = f32::from_le_bytes(*left);
            let right = f32::from_le_bytes(*right);
            block.left += power(left);
            block.right += power(right);
            block.sum += power(left + right);
        }
        block
    }

    /// The power of both speakers.
    pub(super) fn power(&self, sides: Option<Sides>) -> f64 {
        match sides {
            None => self.left + self.right,
            Some(Sides::Sum) => 2.0 * self.sum,
            Some(Sides::Left) => 2.0 * self.left,
        }
    }
}

/// Measures the output of [`FILTERS`] while it arrives.
#[derive(Debug, Default)]
pub(crate) struct Meter {
    pending: Vec<u8>,
    blocks: Vec<Block>,
}

impl Meter {
    /// Returns the number of blocks so far.
    pub(crate) fn push(&mut self, piece: &[u8]) -> usize {
        self.pending.extend_from_slice(piece);
        self.blocks.extend(self.pending.as_chunks::<BLOCK_BYTES>().0.iter().map(|block| Block::of(block)));
        self.pending.drain(..self.pending.len() - self.pending.len() % BLOCK_BYTES);
        self.blocks.len()
    }

    pub(crate) fn into_levels(self) -> Levels {
        Levels(self.blocks)
    }
}

/// The blocks that were heard of a track.
#[derive(Debug, Default)]
pub(crate) struct Levels(pub(super) Vec<Block>);

impl Levels {
    /// Without the silence before and after the track. Beside that, even hum would seem to rise and fall.
    pub(super) fn trimmed(&self) -> Self {
        let is_audible = |block: &Block| in_lufs(block.power(None)) > PADDING_LUFS;
        let start = self.0.iter().position(is_audible).unwrap_or(0);
        let end = self.0.iter().rposition(is_audible).map_or(0, |last| last + 1);
        Self(self.0.get(start..end).unwrap_or_default().to_vec())
    }

    /// Returns true if this part alone shows that its track needs no mending.
    pub(super) fn is_healthy(&self) -> bool {
        self.sides().is_none() && self.lufs(None) >= HEALTHY_LUFS
    }

    /// Returns true if this many blocks in a row have an ordinary loudness.
    pub(super) fn has_healthy_part(&self, blocks: usize) -> bool {
        let mut parts = self.0.windows(blocks).step_by(BLOCKS_PER_SECOND as usize);
        parts.any(|part| in_lufs(mean(part.iter().map(|block| block.power(None)))) >= HEALTHY_LUFS)
    }

    /// Returns true for an unused input: silence, hum or hiss.
    pub(super) fn is_unused(&self) -> bool {
        let factor = if self.lufs(None) < QUIET_LUFS { LIVELY_FACTOR } else { STEADY_FACTOR };
        !self.0.is_empty() && !self.varies_by(factor)
    }

    /// Like [`Self::is_unused`], but false for a loud, steady sound.
    pub(super) fn is_quiet_and_unused(&self) -> bool {
        self.is_unused() && self.lufs(None) < QUIET_LUFS
    }

    /// Returns true if the sound rises and falls.
    pub(super) fn is_lively(&self) -> bool {
        self.varies_by(LIVELY_FACTOR)
    }

    fn varies_by(&self, factor: f64) -> bool {
        let mut powers: Vec<f64> = self.0.iter().map(|block| block.power(None)).collect();
        powers.sort_by(f64::total_cmp);
        let Some(pause) = powers.get(powers.len() / 10) else { return false };
        let is_lively = |power: &&f64| **power > pause * factor && in_lufs(**power) > SILENT_LUFS;
        powers.iter().filter(is_lively).count() * BLOCKS_PER_LIVELY_ONE > powers.len()
    }

    /// `None` if nothing is clearly broken.
    pub(super) fn mending(&self) -> Option<Mending> {
        let sides = self.sides();
        let lufs = self.lufs(sides);
        if !self.is_lively() || lufs <= SILENT_LUFS {
            return None;
        }
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "from 10 to 30")]
        let gain_db = if lufs < QUIET_LUFS { (TARGET_LUFS - lufs).min(GAIN_DB_MAX).round() as u8 } else { 0 };
        (gain_db > 0 || sides.is_some()).then_some(Mending { gain_db, sides })
    }

    pub(super) fn sides(&self) -> Option<Sides> {
        let total = |of: fn(&Block) -> f64| self.0.iter().map(of).sum::<f64>();
        let left = total(|block| block.left);
        let right = total(|block| block.right);
        if left.min(right) < left.max(right) * UNUSED_SIDE_SHARE {
            return Some(Sides::Sum);
        }
        (total(|block| block.sum) < (left + right) * CANCELLED_SHARE).then_some(Sides::Left)
    }

    /// The integrated loudness of ITU-R BS.1770: windows of 400 ms, without the silent ones and those 10 dB below the mean.
    fn lufs(&self, sides: Option<Sides>) -> f64 {
        let windows = self.0.windows(4).map(|blocks| mean(blocks.iter().map(|block| block.power(sides))));
        let audible = windows.filter(|power| in_lufs(*power) > SILENT_LUFS);
        let gate = mean(audible.clone()) / 10.0;
        in_lufs(mean(audible.filter(|power| *power > gate)))
    }
}

pub(super) fn in_lufs(power: f64) -> f64 {
    10.0 * power.log10() - 0.691
}

pub(super) fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let (sum, count) = values.fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    sum / f64::max(count, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ten seconds with these amplitudes on both sides. Every fourth block has only the share `pause` of them.
    fn sound(left: f64, right: f64, pause: f64) -> Levels {
        let block = |at: u32| {
            let power = |amplitude: f64| (amplitude * if at.is_multiple_of(4) { pause } else { 1.0 }).powi(2);
            Block { left: power(left), right: power(right), sum: power(left + right) }
        };
        Levels((0..100).map(block).collect())
    }

    fn voice(left: f64, right: f64) -> Option<Mending> {
        sound(left, right, 0.0).mending()
    }

    #[test]
    fn ordinary_sound_stays_even_if_it_is_soft_or_leans_to_one_side() {
        assert_eq!([voice(0.5, 0.5), voice(0.04, 0.04), voice(0.2, 0.04)], [None; 3]);
    }

    #[test]
    fn quiet_voice_is_raised_up_to_a_limit() {
        assert_eq!(voice(0.01, 0.01), Some(Mending { gain_db: 21, sides: None }));
        assert_eq!(voice(0.001, 0.001), Some(Mending { gain_db: 30, sides: None }));
    }

    #[test]
    fn voice_on_one_side_or_in_opposite_phase_is_centred() {
        assert_eq!(voice(0.001, 0.1), Some(Mending { gain_db: 0, sides: Some(Sides::Sum) }));
        assert_eq!(voice(0.1, -0.08), Some(Mending { gain_db: 0, sides: Some(Sides::Left) }));
    }

    #[test]
    fn silence_and_hum_are_unused_and_never_raised() {
        for levels in [sound(0.0, 0.0, 1.0), sound(0.0001, 0.0001, 0.0), sound(0.005, 0.0, 0.75), sound(0.2, 0.2, 0.95)]
        {
            assert_eq!((levels.is_unused(), levels.mending()), (true, None));
        }
    }

    #[test]
    fn loud_steady_music_and_unheard_tracks_are_not_unused() {
        assert!(!sound(0.2, 0.2, 0.75).is_unused());
        assert!(!Levels::default().is_unused());
    }
}
