//! Groups recognised words into cues that read well, and puts them into the growing captions of a video.

use std::ops::Range;

use quick_xml::escape::partial_escape;
use serde::Deserialize;

use super::{
    cue::CUE_MS_MAX,
    cue_times::{ARROW, CueTime, Timing},
    sentences::ends_sentence,
};

/// The width of a line, in Latin letters. A cue has at most two lines.
pub(super) const LINE_WIDTH_MAX: usize = 42;
/// A cue stays this long after its last word, and for at least the second time, unless the next one begins.
const LINGER_MS: u64 = 400;
const SHOWN_MS_MIN: u64 = 1200;
/// A pause that is as good a place for a break as a comma, one as good as a full stop, and one that no cue spans.
const SHORT_PAUSE_MS: u64 = 300;
const LONG_PAUSE_MS: u64 = 800;
const SILENCE_MS: u64 = 1500;

/// The costs of flaws. The cues with the lowest sum are chosen.
const BREAK_IN_CLAUSE: usize = 100;
const BREAK_AFTER_CLAUSE: usize = 30;
const TWO_SENTENCES: usize = 60;

/// A word with its punctuation. It begins with a space if its script has spaces.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Word {
    pub text: String,
    /// Counted from the start of its piece.
    pub start_ms: u64,
    pub end_ms: u64,
}

impl Word {
    /// A word at a cut belongs to the side that has this time.
    pub fn middle_ms(&self) -> u64 {
        self.start_ms.midpoint(self.end_ms)
    }
}

/// Replaces the cues that begin in a piece of a video by cues for these words. `webvtt` is an earlier result of this
/// function, or empty. Returns `None` if no cue remains.
///
/// The pieces may come in any order, and a piece may come twice.
pub fn with_words(webvtt: &str, piece_ms: &Range<u64>, words: &[Word]) -> Option<String> {
    let start_of = |block: &str| Some(Timing::parse(block.lines().next()?).ok()?.start_ms);
    let blocks = webvtt.split("\n\n").filter_map(|block| Some((start_of(block)?, block.trim_end().to_owned())));
    let mut blocks: Vec<(u64, String)> = blocks.filter(|(start_ms, _)| !piece_ms.contains(start_ms)).collect();
    let words = cleaned(words, piece_ms);
    let cues = grouped(&words);
    for (number, cue) in cues.iter().enumerate() {
        let (Some(first), Some(last), Some(text)) = (cue.first(), cue.last(), lines(cue)) else { continue };
        let next_ms = cues.get(number + 1).and_then(|next| next.first()).map_or(piece_ms.end, |word| word.start_ms);
        let wanted_ms = (last.end_ms + LINGER_MS).max(first.start_ms + SHOWN_MS_MIN);
        let end = CueTime(wanted_ms.min(next_ms).min(first.start_ms + CUE_MS_MAX));
        blocks.push((first.start_ms, format!("{} {ARROW} {end}\n{}", CueTime(first.start_ms), partial_escape(&text))));
    }
    blocks.sort_by_key(|(start_ms, _)| *start_ms);
    let blocks: Vec<String> = blocks.into_iter().map(|(_, block)| block).collect();
    (!blocks.is_empty()).then(|| format!("WEBVTT\n\n{}\n", blocks.join("\n\n")))
}

/// The words in the time of the video. Each one fits into a line, has no inner space, and begins inside the piece and
/// after the one before it.
fn cleaned(words: &[Word], piece_ms: &Range<u64>) -> Vec<Word> {
    let mut all: Vec<Word> = Vec::new();
    for word in words {
        let [start_ms, end_ms] =
            [word.start_ms, word.end_ms].map(|ms| piece_ms.start + ms.min(piece_ms.end - piece_ms.start));
        for (number, part) in word.text.split(|c: char| c.is_whitespace() || c.is_control()).enumerate() {
            let characters: Vec<char> = part.chars().collect();
            let chars_max = if width(part) > LINE_WIDTH_MAX { LINE_WIDTH_MAX / 2 } else { LINE_WIDTH_MAX };
            for (position, characters) in characters.chunks(chars_max).enumerate() {
                let space = (number > 0 && position == 0).then_some(&' ');
                let start_ms = all.last().map_or(start_ms, |before| start_ms.max(before.start_ms + 1));
                all.push(Word {
                    text: space.into_iter().chain(characters).collect(),
                    start_ms,
                    end_ms: end_ms.max(start_ms),
                });
            }
        }
    }
    let mut next_ms = piece_ms.end;
    for word in all.iter_mut().rev() {
        word.start_ms = word.start_ms.min(next_ms.saturating_sub(1)).max(piece_ms.start);
        word.end_ms = word.end_ms.min(next_ms);
        next_ms = word.start_ms;
    }
    all
}

/// Divides words into the cues with the lowest cost.
fn grouped(words: &[Word]) -> Vec<&[Word]> {
    // For each number of words: their lowest cost, and the first word of their last cue.
    let mut best: Vec<(usize, usize)> = vec![(0, 0)];
    for end in 1..=words.len() {
        let costs = (0..end).rev().map_while(|start| Some((best[start].0 + cost(&words[start..end])?, start)));
        let (cost, start) = costs.min().unwrap_or((best[end - 1].0, end - 1));
        best.push((cost + words.get(end).map_or(0, |next| break_cost(&words[end - 1], next)), start));
    }
    let (mut cues, mut end) = (Vec::new(), words.len());
    while end > 0 {
        cues.push(&words[best[end].1..end]);
        end = best[end].1;
    }
    cues.reverse();
    cues
}

/// The cost of one cue, or `None` if these words cannot be one. Short cues cost more, because they flash by.
fn cost(cue: &[Word]) -> Option<usize> {
    let is_long = cue.len() > 1 && cue.last()?.end_ms > cue.first()?.start_ms + CUE_MS_MAX;
    if is_long || cue.windows(2).any(|pair| pause_ms(&pair[0], &pair[1]) >= SILENCE_MS) {
        return None;
    }
    let free = (2 * LINE_WIDTH_MAX).saturating_sub(width(&lines(cue)?));
    let sentences = cue.windows(2).filter(|pair| break_cost(&pair[0], &pair[1]) == 0).count();
    Some(10 + free * free / 100 + sentences * TWO_SENTENCES)
}

fn break_cost(word: &Word, next: &Word) -> usize {
    let pause_ms = pause_ms(word, next);
    // A full stop also ends abbreviations and German ordinal numbers.
    let stem = word.text.trim().strip_suffix('.').filter(|stem| !stem.is_empty());
    let is_abbreviation = stem.is_some_and(|stem| {
        stem.chars().count() == 1
            || ["Dr", "Mr", "Mrs", "Ms", "Prof", "St"].contains(&stem)
            || stem.parse::<u8>().is_ok()
    });
    if pause_ms >= LONG_PAUSE_MS
        || (ends_sentence(&word.text) && !is_abbreviation && !next.text.trim_start().starts_with(char::is_lowercase))
    {
        0
    } else if pause_ms >= SHORT_PAUSE_MS || word.text.ends_with([',', ';', ':', '–', '—', '，', '、', '،']) {
        BREAK_AFTER_CLAUSE
    } else {
        BREAK_IN_CLAUSE
    }
}

fn pause_ms(word: &Word, next: &Word) -> u64 {
    next.start_ms.saturating_sub(word.end_ms)
}

/// The words on one line, or on two of about the same width. `None` if they do not fit.
fn lines(cue: &[Word]) -> Option<String> {
    let line = |words: &[Word]| {
        let text: String = words.iter().map(|word| word.text.as_str()).collect();
        Some(text.trim_start().to_owned()).filter(|text| width(text) <= LINE_WIDTH_MAX)
    };
    line(cue).or_else(|| {
        let choices = (1..cue.len()).filter_map(|at| {
            let (upper, lower) = (line(&cue[..at])?, line(&cue[at..])?);
            Some((
                4 * width(&upper).abs_diff(width(&lower)) + break_cost(&cue[at - 1], &cue[at]),
                format!("{upper}\n{lower}"),
            ))
        });
        choices.min().map(|(_, text)| text)
    })
}

/// Chinese, Japanese and Korean characters are twice as wide as Latin letters.
pub(super) fn width(text: &str) -> usize {
    text.chars().map(|c| if c >= '\u{2E80}' { 2 } else { 1 }).sum()
}

#[cfg(test)]
mod tests {
    use proptest::{prelude::*, test_runner::RngSeed};

    use super::*;
    use crate::{Warnings, formats, markup};

    /// Words of 300 ms. `_` is a pause of that length.
    fn spoken(text: &str) -> Vec<Word> {
        let words = (0..).step_by(300).zip(text.split(' ')).filter(|(_, word)| *word != "_");
        words.map(|(start_ms, word)| Word { text: format!(" {word}"), start_ms, end_ms: start_ms + 300 }).collect()
    }

    fn texts(text: &str) -> Vec<String> {
        grouped(&spoken(text)).into_iter().map(|cue| lines(cue).unwrap()).collect()
    }

    #[test]
    fn cues_break_at_sentences_then_at_commas() {
        let text = "Dr. Ito will explain the tides today. When the moon passes over the open ocean, the water rises by \
                    less than you would think.";
        let expected = [
            "Dr. Ito will explain the tides today.",
            "When the moon passes over the open ocean,",
            "the water rises by less\nthan you would think.",
        ];
        assert_eq!(texts(text), expected);
    }

    #[test]
    fn short_sentences_share_a_cue_unless_silence_lies_between_them() {
        assert_eq!(texts("Yes. No."), ["Yes. No."]);
        assert_eq!(texts("and then _ _ _ _ _ it fell"), ["and then", "it fell"]);
    }

    #[test]
    fn pieces_may_come_in_any_order_and_twice() {
        let (first, second) = ((0..5000, spoken("One <b> & two.")), (5000..9000, spoken("_ Three.")));
        let merged = |pieces: &[&(Range<u64>, Vec<Word>)]| {
            pieces.iter().fold(String::new(), |file, (piece, words)| with_words(&file, piece, words).unwrap())
        };
        let expected = "WEBVTT\n\n00:00:00.000 --> 00:00:01.600\nOne &lt;b&gt; &amp; two.\n\n00:00:05.300 --> 00:00:06.500\nThree.\n";
        assert_eq!(merged(&[&first, &second]), expected);
        assert_eq!(merged(&[&second, &first, &second]), expected);
        assert_eq!(with_words(expected, &(0..9000), &[]), None);
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn every_letter_is_shown_once_within_the_limits(
            words in prop::collection::vec((" ?([a-zÄ]{1,9}[.,]?|[a-z]{40,90}|[潮汐]{1,30}|-->|<i>|&|\n\n)", 0..900_u64, 0..9000_u64), 1..40),
        ) {
            let mut start_ms = 0;
            let words: Vec<Word> = words.into_iter().map(|(text, step_ms, len_ms)| {
                start_ms += step_ms;
                Word { text, start_ms, end_ms: start_ms + len_ms }
            }).collect();
            let file = with_words("", &(60_000..72_000), &words).unwrap_or_else(|| "WEBVTT".to_owned());
            let (mut shown, mut end_ms) = (String::new(), 60_000);
            for cue in formats::parse(&file, &mut Warnings::default()).unwrap().cues {
                let text = markup::plain(&cue.payload, &mut String::new());
                prop_assert!(text.lines().count() <= 2 && text.lines().all(|line| width(line) <= 42), "{}", text);
                prop_assert!(end_ms <= cue.start_ms && cue.start_ms < cue.end_ms && cue.end_ms <= 72_000.min(cue.start_ms + 7000));
                shown.extend(text.split_whitespace());
                end_ms = cue.end_ms;
            }
            prop_assert_eq!(shown, words.iter().flat_map(|word| word.text.split_whitespace()).collect::<String>());
        }
    }
}
