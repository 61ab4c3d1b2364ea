//! Transcribes audio in windows. Longer ones would need more memory, and the model skips sentences in them.

use std::ops::Range;

use triton_speech_core::{
    Result,
    audio::{Audio, FRAME_SAMPLES, MIN_SOUND, SECOND},
    timing::{TimedWord, fill_gaps, in_original_time, place},
    words::{Word, assemble},
};

use crate::Framing;

/// The model also hears this much on both sides of a window. Otherwise it would end a sentence at each cut.
const CONTEXT: usize = 3 * SECOND / 2;
/// Less sound than this between two words is a breath or a laugh.
const MISSED_SOUND_MIN: usize = 13 * SECOND / 10;
/// The model invents a few words for a short piece of music. Skipped speech has more.
const SOUND_PER_WORD_MAX: usize = 6 * SECOND / 5;

/// `listen` returns the tokens of some samples. Their frames count from the first sample.
pub fn transcribe(
    audio: &Audio,
    mut listen: impl FnMut(&[f32], Framing) -> Result<Vec<Word>>,
) -> Result<Vec<TimedWord>> {
    let mut hear = |range: Range<usize>, framing: Framing| {
        if audio.sound_in(range.clone()) < MIN_SOUND {
            return Ok(Vec::new());
        }
        let mut samples = audio.samples(range.clone());
        // The model says nothing about very short audio.
        samples.resize(samples.len().max(SECOND * FRAME_SAMPLES), 0.0);
        Ok(place(assemble(listen(&samples, framing)?), &range))
    };
    let mut words = Vec::new();
    for window in audio.windows(0..audio.len()) {
        let around = window.start.saturating_sub(CONTEXT)..audio.len().min(window.end + CONTEXT);
        let heard = within(hear(around, Framing::Pauses)?, &window);
        let would_repeat = heard.is_empty() && audio.parts(window.clone()).len() == 1;
        let framing = if would_repeat { Framing::Bare } else { Framing::Pauses };
        let hear_again = |part: Range<usize>| {
            let found = hear(part.clone(), framing)?;
            Ok(if found.len() * SOUND_PER_WORD_MAX >= audio.activity_in(part) { found } else { Vec::new() })
        };
        words.extend(fill_gaps(audio, heard, &window, MISSED_SOUND_MIN, hear_again)?);
    }
    Ok(in_original_time(audio, words))
}

/// A word belongs to the window that has its middle.
fn within(mut words: Vec<Word>, window: &Range<usize>) -> Vec<Word> {
    words.retain(|word| window.contains(&word.frames.start.midpoint(word.frames.end)));
    for word in &mut words {
        word.frames = word.frames.start.max(window.start)..word.frames.end.min(window.end);
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each second has another loudness, from which `scripted` reads its number.
    fn counting(seconds: u8) -> Audio {
        let second = |number: u8| {
            let amplitude = 0.5 + f32::from(number) / 1000.0;
            [amplitude, -amplitude].repeat(SECOND * FRAME_SAMPLES / 2)
        };
        Audio::new((0..seconds).flat_map(second).collect())
    }

    /// Says the number of each second that it hears from its start, and ends with a late full stop, as the model does.
    fn scripted(samples: &[f32]) -> Vec<Word> {
        let numbers: Vec<f32> = samples.iter().step_by(FRAME_SAMPLES).map(|sample| (sample - 0.5) * 1000.0).collect();
        let starts = (0..numbers.len()).filter(|&frame| frame == 0 || numbers[frame] > numbers[frame - 1]);
        let word = |frame: usize| Word { text: format!(" {:.0}", numbers[frame]), frames: frame..frame + 10 };
        starts.map(word).chain([Word { text: ".".into(), frames: numbers.len()..numbers.len() }]).collect()
    }

    fn text(words: &[TimedWord]) -> String {
        words.iter().map(|word| word.text.as_str()).collect()
    }

    #[test]
    fn cut_between_windows_doubles_no_word_and_ends_no_sentence() {
        let words = transcribe(&counting(70), |samples, _| Ok(scripted(samples))).unwrap();
        let numbers: Vec<String> = (0..70).map(|number| number.to_string()).collect();
        assert_eq!(text(&words), format!(" {}.", numbers.join(" ")));
    }

    #[test]
    fn late_punctuation_does_not_lengthen_a_word() {
        let words = transcribe(&counting(2), |samples, _| Ok(scripted(samples))).unwrap();
        assert_eq!((words[1].text.as_str(), words[1].start_ms, words[1].end_ms), (" 1.", 1000, 1200));
    }

    #[test]
    fn skipped_speech_is_heard_again() {
        let mut is_first = true;
        let forgetful = |samples: &[f32], _| {
            let mut tokens = scripted(samples);
            if std::mem::take(&mut is_first) {
                tokens.drain(2..6);
            }
            Ok(tokens)
        };
        assert_eq!(text(&transcribe(&counting(8), forgetful).unwrap()).replace('.', ""), " 0 1 2 3 4 5 6 7");
    }

    #[test]
    fn skipped_voice_is_heard_again_although_only_its_peaks_stand_out() {
        let heard = |dip_frames: usize| {
            let peak = [[0.5, -0.5].repeat(FRAME_SAMPLES), vec![0.0; dip_frames * FRAME_SAMPLES]].concat();
            let tokens = |texts: &[&str]| texts.iter().map(|&text| Word { text: text.into(), frames: 0..2 }).collect();
            let mut answers = [tokens(&[" One"]), tokens(&[" two", " three", " four"])].into_iter();
            text(&transcribe(&Audio::new(peak.repeat(12)), |_, _| Ok(answers.next().unwrap())).unwrap())
        };
        assert_eq!(heard(SECOND / 5), " One two three four");
        assert_eq!(heard(SECOND), " One", "a ticking clock");
    }

    #[test]
    fn short_window_without_words_is_heard_in_another_form() {
        let model =
            |samples: &[f32], framing| Ok(if framing == Framing::Bare { scripted(samples) } else { Vec::new() });
        assert_eq!(text(&transcribe(&counting(3), model).unwrap()), " 0 1 2.");
    }

    #[test]
    fn few_words_in_a_long_gap_are_invented() {
        let token = |text: &str| vec![Word { text: text.into(), frames: 0..10 }];
        let mut answers = [token(" Listen."), token(" Yeah.")].into_iter();
        assert_eq!(text(&transcribe(&counting(10), |_, _| Ok(answers.next().unwrap())).unwrap()), " Listen.");
    }

    #[test]
    fn silence_costs_nothing() {
        let words =
            transcribe(&Audio::new(vec![0.0; 60 * SECOND * FRAME_SAMPLES]), |_, _| panic!("the model was asked"));
        assert!(words.unwrap().is_empty());
    }
}
