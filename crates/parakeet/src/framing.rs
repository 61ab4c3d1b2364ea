//! Puts a pause around audio.
//!
//! If audio begins or ends inside a word, the model often says nothing at all, or gives times that are too early. With a
//! pause on each side, it rarely does, and then mostly for other audio.

use triton_speech_core::{
    Result,
    audio::{FRAME_SAMPLES, SECOND},
    words::Word,
};

const PAUSE_BEFORE: usize = SECOND / 5;
const PAUSE_AFTER: usize = 3 * SECOND / 10;
const FADE_SAMPLES: u16 = 1600;
/// The noise, relative to the level of the audio. The model normalises its input, and digital silence would distort that.
const NOISE_SHARE: f32 = 0.02;

/// The form in which the model hears some audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Framing {
    Pauses,
    Bare,
}

impl Framing {
    /// Returns the tokens that `model` hears. Their frames count from the first of the `samples`.
    pub fn listen(self, samples: &[f32], model: impl FnOnce(&[f32]) -> Result<Vec<Word>>) -> Result<Vec<Word>> {
        if self == Self::Bare {
            return model(samples);
        }
        let mut tokens = model(&between_pauses(samples))?;
        for Word { frames, .. } in &mut tokens {
            *frames = frames.start.saturating_sub(PAUSE_BEFORE)..frames.end.saturating_sub(PAUSE_BEFORE);
        }
        Ok(tokens)
    }
}

fn between_pauses(samples: &[f32]) -> Vec<f32> {
    let mut faded = samples.to_vec();
    fade_in(faded.iter_mut());
    fade_in(faded.iter_mut().rev());
    let pause = |frames: usize| vec![0.0; frames * FRAME_SAMPLES];
    let mut framed = [pause(PAUSE_BEFORE), faded, pause(PAUSE_AFTER)].concat();
    add_noise(&mut framed, NOISE_SHARE * level(samples));
    framed
}

fn fade_in<'a>(samples: impl Iterator<Item = &'a mut f32>) {
    for (sample, position) in samples.zip(0..FADE_SAMPLES) {
        *sample *= (f32::from(position) / f32::from(FADE_SAMPLES)).powi(2);
    }
}

/// The root mean square.
#[expect(clippy::cast_precision_loss, reason = "a window has fewer than a million samples")]
fn level(samples: &[f32]) -> f32 {
    let energy: f32 = samples.iter().map(|sample| sample * sample).sum();
    (energy / samples.len().max(1) as f32).sqrt()
}

/// The noise is always the same, so a repeated job finds the same words.
fn add_noise(samples: &mut [f32], amplitude: f32) {
    let mut state = 1_u32;
    for sample in samples {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        let [highest_byte, ..] = state.to_be_bytes();
        *sample += amplitude * (f32::from(highest_byte) / 127.5 - 1.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_are_quiet_but_not_silent() {
        let framed = between_pauses(&vec![0.5; SECOND * FRAME_SAMPLES]);
        let before = &framed[..PAUSE_BEFORE * FRAME_SAMPLES];
        let after = &framed[(PAUSE_BEFORE + SECOND) * FRAME_SAMPLES..];
        for pause in [before, after] {
            assert!((0.001..0.01).contains(&level(pause)), "{}", level(pause));
        }
    }

    #[test]
    fn pauses_do_not_move_a_word() {
        let mut samples = vec![0.0; SECOND * FRAME_SAMPLES];
        samples[20 * FRAME_SAMPLES] = 1.0;
        let model = |heard: &[f32]| {
            let frame = heard.iter().position(|sample| *sample > 0.5).unwrap() / FRAME_SAMPLES;
            Ok(vec![Word { text: " click".into(), frames: frame..frame + 1 }])
        };
        assert_eq!(Framing::Pauses.listen(&samples, model).unwrap()[0].frames, 20..21);
    }
}
