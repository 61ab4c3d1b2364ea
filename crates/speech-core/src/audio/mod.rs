//! The audio that a command gets, and the same audio with its long silences shortened.
//!
//! Positions are counted in frames of 20 ms, which is also the resolution of Whisper's times.

mod silence;
#[cfg(test)]
pub(crate) mod tests;
mod windows;

use std::{fs::File, io::Read, ops::Range, path::Path};

use crate::error::{Error, Result};

pub const MAX_SECONDS: usize = 130;
/// The number of frames in a second.
pub const SECOND: usize = 50;
pub const FRAME_MS: usize = 1000 / SECOND;
pub const FRAME_SAMPLES: usize = 16_000 / SECOND;
/// Less sound than this is a click.
pub const MIN_SOUND: usize = SECOND / 10;
/// This much silence stays before and after each sound, so that soft ends of words and pauses remain audible.
const MARGIN: usize = SECOND * 3 / 10;
/// The loudest moments of two syllables are at most this far apart.
const SYLLABLE: usize = SECOND * 3 / 10;

/// Reads raw 16-bit samples.
pub(crate) fn read(path: &Path) -> Result<Vec<f32>> {
    const MAX_BYTES: usize = MAX_SECONDS * SECOND * FRAME_SAMPLES * 2;
    let mut bytes = Vec::new();
    let file = File::open(path).map_err(Error::reading(path))?;
    file.take(MAX_BYTES as u64 + 1).read_to_end(&mut bytes).map_err(Error::reading(path))?;
    let (samples, []) = bytes.as_chunks() else { return Err(Error::BadAudio) };
    Ok(samples.iter().map(|&sample| f32::from(i16::from_le_bytes(sample)) / 32_768.0).collect())
}

/// Audio without long silences. Whisper needs time for silence, invents words in it, and skips sentences after it.
///
/// Ranges refer to the frames that remain, unless a name says "original".
pub struct Audio {
    original: Vec<f32>,
    original_levels_db: Vec<f32>,
    frames: Vec<Frame>,
}

struct Frame {
    original_index: usize,
    is_sound: bool,
}

impl Audio {
    pub fn new(original: Vec<f32>) -> Self {
        let original_levels_db = silence::levels_db(&original);
        let sound = silence::find_sound(&original_levels_db);
        let frames = (0..sound.len())
            .filter(|&index| silence::around(&sound, index, MARGIN).contains(&true))
            .map(|index| Frame { original_index: index, is_sound: sound[index] })
            .collect();
        Self { original, original_levels_db, frames }
    }

    pub fn len(&self) -> usize {
        self.frames.len()
    }

    pub fn is_empty(&self) -> bool {
        self.frames.is_empty()
    }

    pub fn original_len(&self) -> usize {
        self.original_levels_db.len()
    }

    pub fn samples(&self, range: Range<usize>) -> Vec<f32> {
        let original = self.original.as_chunks::<FRAME_SAMPLES>().0;
        self.frames[range].iter().flat_map(|frame| original[frame.original_index]).collect()
    }

    /// The number of frames that are not silent.
    pub fn sound_in(&self, range: Range<usize>) -> usize {
        self.frames[range].iter().filter(|frame| frame.is_sound).count()
    }

    /// Like [`Self::sound_in`], with the dips between syllables. In a noisy room, only the peaks of a voice count as sound.
    pub fn activity_in(&self, range: Range<usize>) -> usize {
        let sounds: Vec<usize> = range.filter(|&index| self.frames[index].is_sound).collect();
        let runs = sounds.chunk_by(|before, after| after - before <= SYLLABLE);
        runs.map(|run| run[run.len() - 1] + 1 - run[0]).sum()
    }

    /// The length of a range without the silence at its end. The range may reach beyond the audio.
    pub fn trimmed_len(&self, range: Range<usize>) -> usize {
        let frames = &self.frames[range.start..range.end.min(self.len())];
        frames.iter().rposition(|frame| frame.is_sound).map_or(0, |last| last + 1)
    }

    /// The time of a word in the original audio, without the silence around it. The range must not be empty.
    pub fn original_ms(&self, range: Range<usize>) -> Range<usize> {
        // A word does not span a removed silence, and its end is more exact than its start.
        let sides = self.frames[range].chunk_by(|before, after| before.original_index + 1 == after.original_index);
        let side = sides.max_by_key(|side| side.iter().any(|frame| frame.is_sound));
        let side = side.expect("the range is not empty");
        let first = side.iter().find(|frame| frame.is_sound).unwrap_or(&side[0]);
        let last = side.iter().rfind(|frame| frame.is_sound).unwrap_or(&side[side.len() - 1]);
        first.original_index * FRAME_MS..(last.original_index + 1) * FRAME_MS
    }
}
