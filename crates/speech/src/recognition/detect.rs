//! Detects the main language of the speech, which is not that of the music or the greeting before it, and the language of
//! each part.

use serde::Serialize;
use triton_speech_core::{
    Result,
    audio::{Audio, SECOND},
};

use super::{Language, Listener, MIN_SOUND, Whisper};
use crate::text::Hearing;

/// Whisper tells the language reliably from this much speech.
const ENOUGH_SPEECH: usize = 8 * SECOND;
/// Music and noise stay below this.
const CERTAINTY_MIN: f32 = 0.65;
/// Whisper guesses at the language of less sound than this.
const PART_SOUND_MIN: usize = 2 * SECOND;

/// The likeliest language from this time on.
#[derive(Serialize)]
pub(crate) struct Part {
    start_ms: usize,
    language: &'static str,
    /// The probability that somebody speaks this language.
    certainty: f32,
    has_voice: bool,
}

/// Judges the audio in parts of about ten seconds.
pub(crate) fn languages(model: &mut Whisper, audio: &Audio) -> Result<Vec<Part>> {
    let mut parts = Vec::new();
    for part in audio.parts(0..audio.len()) {
        if audio.activity_in(part.clone()) >= PART_SOUND_MIN {
            let hearing = model.identify(audio.samples(part.clone()))?;
            let start_ms = audio.original_ms(part.start..part.start + 1).start;
            parts.push(Part {
                start_ms,
                language: hearing.likeliest.0.code(),
                certainty: certainty(&hearing),
                has_voice: hearing.has_voice(),
            });
        }
    }
    Ok(parts)
}

/// Returns `None` if nobody speaks before the frame `end`. The audio after it helps to judge speech that starts late.
pub(crate) fn detect(model: &mut impl Listener, audio: &Audio, end: usize) -> Result<Option<Language>> {
    let Some((first, heard_until)) = first_language(model, audio, end)? else { return Ok(None) };
    // Two later parts outvote the beginning, if they agree. One is early, so that a film within a lesson does not.
    let later = audio.parts(heard_until..audio.len());
    if later.len() < 2 {
        return Ok(Some(first));
    }
    let mut other_language = |index: usize| -> Result<Option<Language>> {
        let hearing = model.listen(audio.samples(later[index].clone()), first)?;
        Ok(Some(hearing.likeliest.0).filter(|language| *language != first && certainty(&hearing) >= CERTAINTY_MIN))
    };
    match other_language(later.len() / 5)? {
        Some(other) if other_language(later.len() * 3 / 4)? == Some(other) => Ok(Some(other)),
        _ => Ok(Some(first)),
    }
}

/// The language of the first speech, and the end of the part that has it.
fn first_language(model: &mut impl Listener, audio: &Audio, end: usize) -> Result<Option<(Language, usize)>> {
    for part in audio.parts(0..end) {
        if audio.sound_in(part.clone()) < MIN_SOUND {
            continue;
        }
        let mut hearing = model.listen(audio.samples(part.clone()), Language::ENGLISH)?;
        let (guess, probability) = hearing.likeliest;
        if hearing.is_surely_speech() && probability > 0.95 && part.len() >= ENOUGH_SPEECH {
            return Ok(Some((guess, part.end)));
        }
        if guess != Language::ENGLISH && hearing.may_be_speech() {
            hearing = model.listen(audio.samples(part.clone()), guess)?;
        }
        let Some(first_word) = hearing.words().into_iter().next() else {
            // Only a piece with a language is transcribed, and so heard again.
            if hearing.has_voice() {
                return Ok(Some((guess, part.end)));
            }
            continue;
        };
        let start = (part.start + first_word.frames.start).min(part.end - 1);
        let window = audio.windows(start..audio.len()).swap_remove(0);
        if window.end > part.end {
            let longer = model.listen(audio.samples(window), guess)?;
            if certainty(&longer) > certainty(&hearing) {
                hearing = longer;
            }
        }
        return Ok(Some((hearing.likeliest.0, part.end)));
    }
    Ok(None)
}

fn certainty(hearing: &Hearing) -> f32 {
    (1.0 - hearing.no_speech) * hearing.likeliest.1
}
