//! Divides audio by its languages. Pure.
//!
//! Parakeet writes nonsense for a language that it does not know, translates the second language of a window, and invents
//! words for music.

use std::ops::Range;

use serde::Deserialize;
use triton_api::Language;

/// The languages on the card of the model.
const PARAKEET_LANGUAGES: [&str; 25] = [
    "bg", "cs", "da", "de", "el", "en", "es", "et", "fi", "fr", "hr", "hu", "it", "lt", "lv", "mt", "nl", "pl", "pt",
    "ro", "ru", "sk", "sl", "sv", "uk",
];
/// Whisper confuses the languages of each group, even if it is certain. It takes some accents of English for Welsh.
const SIMILAR: [&[&str]; 9] = [
    &["af", "nl"],
    &["be", "ru", "uk"],
    &["bg", "mk"],
    &["bs", "hr", "sr"],
    &["cs", "sk"],
    &["cy", "en"],
    &["da", "nn", "no", "sv"],
    &["de", "lb", "yi"],
    &["es", "gl", "pt"],
];
/// Whisper takes music and noise for English, but stays below this certainty.
const CERTAINTY_MIN: f32 = 0.65;
/// For other languages, less certainty still proves that somebody speaks.
const SPEECH_CERTAINTY_MIN: f32 = 0.4;

/// Whisper finds fewer words than one in this time if a span is mostly music.
const SPEECH_MS_PER_WORD_MAX: u64 = 700;

/// Whisper's likeliest language from this time on.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Part {
    pub(super) start_ms: u64,
    pub(super) language: Language,
    pub(super) certainty: f32,
    /// True if the language is so clear that somebody must speak, although noise lowers the certainty.
    #[serde(default)]
    pub(super) has_voice: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) range_ms: Range<u64>,
    pub(super) language: Language,
    /// False if it may be music, or another language.
    pub(super) is_clear: bool,
}

impl Span {
    /// Returns true if this many words prove that somebody speaks throughout.
    pub(super) fn is_filled_by(&self, words: usize) -> bool {
        words as u64 * SPEECH_MS_PER_WORD_MAX >= self.range_ms.end - self.range_ms.start
    }
}

impl Part {
    fn is_speech(&self) -> bool {
        let certainty_min = if self.language.as_str() == "en" { CERTAINTY_MIN } else { SPEECH_CERTAINTY_MIN };
        self.has_voice || self.certainty >= certainty_min
    }

    fn contradicts(&self, known: &Language) -> bool {
        let is_similar = |group: &&[&str]| group.contains(&known.as_str()) && group.contains(&self.language.as_str());
        self.certainty >= CERTAINTY_MIN && !SIMILAR.iter().any(is_similar)
    }
}

/// The language of a broadcast after one more part.
pub(super) fn next_language(known: Option<Language>, part: Part) -> Option<Language> {
    let is_taken = known.as_ref().map_or(part.is_speech(), |known| part.contradicts(known));
    if is_taken { Some(part.language) } else { known }
}

pub(super) fn parakeet_knows(language: &Language) -> bool {
    PARAKEET_LANGUAGES.contains(&language.as_str())
}

/// The spans cover the audio. A doubtful part has the `main` language, unless another part confirms its own.
pub(super) fn spans(parts: &[Part], main: &Language, len_ms: u64) -> Vec<Span> {
    let mut spans: Vec<Span> = Vec::new();
    for part in parts.iter().filter(|part| part.start_ms < len_ms) {
        let is_confirmed = parts.iter().any(|other| other.language == part.language && other.contradicts(main));
        let language = if is_confirmed { &part.language } else { main };
        let span = Span { range_ms: part.start_ms..len_ms, language: language.clone(), is_clear: part.is_speech() };
        match spans.last_mut() {
            None => spans.push(Span { range_ms: 0..len_ms, ..span }),
            Some(last) if last.language == span.language && last.is_clear == span.is_clear => {}
            Some(last) => {
                last.range_ms.end = part.start_ms;
                spans.push(span);
            }
        }
    }
    if spans.is_empty() {
        spans.push(Span { range_ms: 0..len_ms, language: main.clone(), is_clear: false });
    }
    spans
}

/// Joins neighbours of one language, because each cut can lose a word or end a sentence.
pub(super) fn joined(mut spans: Vec<Span>) -> Vec<Span> {
    spans.dedup_by(|next, last| {
        let continues = last.language == next.language && last.range_ms.end == next.range_ms.start;
        if continues {
            last.range_ms.end = next.range_ms.end;
        }
        continues
    });
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each part lasts ten seconds. The main language is English.
    fn divided(parts: &[(&str, f32)]) -> Vec<String> {
        let part = |(start_ms, &(tag, certainty)): (u64, &(&str, f32))| Part {
            start_ms,
            language: tag.parse().unwrap(),
            certainty,
            has_voice: false,
        };
        let parts: Vec<Part> = (300..).step_by(10_000).zip(parts).map(part).collect();
        let spans = spans(&parts, &"en".parse().unwrap(), 40_000);
        spans
            .iter()
            .map(|span| format!("{}{} {:?}", span.language, if span.is_clear { "" } else { "?" }, span.range_ms))
            .collect()
    }

    #[test]
    fn language_after_a_greeting_gets_its_own_span() {
        let parts = [("en", 0.99), ("tr", 0.5), ("tr", 0.95), ("tr", 0.9)];
        assert_eq!(divided(&parts), ["en 0..10300", "tr 10300..40000"]);
    }

    #[test]
    fn only_neighbours_of_one_language_are_joined() {
        let spans = [(0..10, "en"), (10..20, "en"), (30..40, "en"), (40..50, "tr")].map(|(range_ms, tag)| Span {
            range_ms,
            language: tag.parse().unwrap(),
            is_clear: true,
        });
        let ranges: Vec<_> = joined(spans.into()).into_iter().map(|span| span.range_ms).collect();
        assert_eq!(ranges, [0..20, 30..40, 40..50]);
    }

    #[test]
    fn accent_keeps_the_main_language() {
        assert_eq!(divided(&[("cy", 0.95), ("en", 0.9), ("nl", 0.5)]), ["en 0..40000"]);
    }

    #[test]
    fn music_and_silence_are_not_clear() {
        assert_eq!(divided(&[("en", 0.57), ("sn", 0.1), ("en", 0.9)]), ["en? 0..20300", "en 20300..40000"]);
        assert_eq!(divided(&[]), ["en? 0..40000"]);
    }

    #[test]
    fn voice_in_a_noisy_room_is_clear() {
        let part = Part { start_ms: 0, language: "en".parse().unwrap(), certainty: 0.54, has_voice: true };
        assert!(spans(&[part], &"en".parse().unwrap(), 10_000)[0].is_clear);
    }

    #[test]
    fn broadcast_takes_a_likely_first_language_and_leaves_it_only_for_a_certain_one() {
        let mut known = None;
        let heard = [("nn", 0.3), ("de", 0.6), ("en", 0.6), ("yi", 0.9), ("en", 0.9)].map(|(tag, certainty)| {
            let part = Part { start_ms: 0, language: tag.parse().unwrap(), certainty, has_voice: false };
            known = next_language(known.take(), part);
            known.as_ref().map_or(String::new(), ToString::to_string)
        });
        assert_eq!(heard, ["", "de", "de", "de", "en"]);
    }
}
