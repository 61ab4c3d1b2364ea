//! Tells silence from sound by loudness. In doubt it says "sound", and leaves the decision to Whisper.

use super::{FRAME_SAMPLES, SECOND};

/// Nothing below this level is speech. It is the level of samples of about ±6 in 32,768.
const INAUDIBLE_DB: f32 = -75.0;
/// Background noise stays this close to its lowest level. Syllables rise further, even if the speaker is far away.
const NOISE_RANGE_DB: f32 = 9.0;
/// In a noisy room, soft syllables rise less. So the range is at most this share of the distance to the loudest sound.
const NOISE_RANGE_SHARE: f32 = 0.25;
/// Even steady noise varies almost this much.
const NOISE_RANGE_MIN_DB: f32 = 6.0;
/// Steady sound counts as background noise only if something nearby is this much louder.
const CONTRAST_DB: f32 = 15.0;

/// The level of each whole frame, relative to full scale. A high-pass filter removes hum and rumble first.
pub(super) fn levels_db(samples: &[f32]) -> Vec<f32> {
    // The cutoff is near 200 Hz.
    const DECAY: f32 = 0.92;
    let (mut previous, mut filtered) = (0.0, 0.0);
    let mut power = |&sample: &f32| {
        filtered = DECAY * (filtered + sample - previous);
        previous = sample;
        filtered * filtered
    };
    let frame_samples = f32::from(u16::try_from(FRAME_SAMPLES).expect("a frame is short"));
    let level = |frame: &[f32; FRAME_SAMPLES]| {
        10.0 * (frame.iter().map(&mut power).sum::<f32>() / frame_samples + 1e-10).log10()
    };
    samples.as_chunks().0.iter().map(level).collect()
}

/// Returns true for each frame that stands out from the background noise around it.
pub(super) fn find_sound(levels_db: &[f32]) -> Vec<bool> {
    let lowest = |levels: &[f32]| levels.iter().copied().fold(f32::MAX, f32::min);
    let highest = |levels: &[f32]| levels.iter().copied().fold(f32::MIN, f32::max);
    let dips: Vec<f32> = (0..levels_db.len()).map(|index| lowest(around(levels_db, index, SECOND / 2))).collect();
    let is_sound = |(index, &level): (usize, &f32)| {
        // Taking the highest dip lets the noise level change abruptly, as it does at an edit.
        let noise = highest(around(&dips, index, SECOND / 2));
        let loudest = highest(around(levels_db, index, 10 * SECOND));
        let range = (NOISE_RANGE_SHARE * (loudest - noise)).clamp(NOISE_RANGE_MIN_DB, NOISE_RANGE_DB);
        level > f32::min(noise + range, loudest - CONTRAST_DB).max(INAUDIBLE_DB)
    };
    levels_db.iter().enumerate().map(is_sound).collect()
}

/// The items that are at most `reach` away from `index`.
pub(super) fn around<T>(items: &[T], index: usize, reach: usize) -> &[T] {
    &items[index.saturating_sub(reach)..items.len().min(index + reach + 1)]
}
