//! Joins the cues of a `WebVTT` file to sentences without markup, for the search.

use super::{
    cue_times::{ARROW, Timing},
    markup,
    scrolling::SCROLLING_MS_MAX,
};

/// The maximum number of characters of a joined sentence, and of the text of a single cue.
const JOINED_CHARS_MAX: usize = 400;
const CUE_CHARS_MAX: usize = 2000;
/// The maximum length of a joined sentence in time. Viewers jump to its beginning.
const JOINED_MS_MAX: u64 = 20_000;
/// The longest pause within a sentence.
const PAUSE_MS_MAX: u64 = 1000;
/// The longest pause between two words that people search for together.
const PHRASE_PAUSE_MS_MAX: u64 = 3000;
/// At least one of this many cues ends a sentence, if the captions have punctuation at all.
const CUES_PER_SENTENCE_MAX: usize = 5;

/// Something that is said in a video.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sentence {
    /// Its start, counted from the beginning of the video.
    pub start_ms: u64,
    pub end_ms: u64,
    /// The text on one line, without markup. It begins with the name of a new speaker, if the captions have one.
    pub text: String,
}

impl Sentence {
    /// Returns true if the speech may go on in `next` without a break, because no punctuation ends this text.
    pub fn runs_into(&self, next: &Self) -> bool {
        !ends_sentence(&self.text) && next.start_ms <= self.end_ms + PHRASE_PAUSE_MS_MAX
    }
}

/// The sentences of a `WebVTT` file that [`super::to_webvtt`] has written. Without punctuation, every cue is a
/// sentence.
pub fn sentences(webvtt: &str) -> Vec<Sentence> {
    let cues = cues(webvtt);
    let ends = cues.iter().filter(|cue| ends_sentence(&cue.text)).count();
    let has_punctuation = ends * CUES_PER_SENTENCE_MAX >= cues.len();
    let mut sentences: Vec<Sentence> = Vec::with_capacity(cues.len());
    for cue in cues {
        match sentences.last_mut() {
            Some(last) if has_punctuation && continues(last, &cue) => {
                last.text = format!("{} {}", last.text, cue.text);
                last.end_ms = last.end_ms.max(cue.end_ms);
            }
            _ => sentences.push(cue),
        }
    }
    sentences
}

/// Returns true if a cue continues the sentence before it.
fn continues(before: &Sentence, cue: &Sentence) -> bool {
    !ends_sentence(&before.text)
        // Many scripts have no upper case. Other characters can begin the words of another speaker.
        && cue.text.starts_with(|c: char| c.is_alphanumeric() && !c.is_uppercase())
        && cue.start_ms <= before.end_ms + PAUSE_MS_MAX
        && cue.end_ms <= before.start_ms + JOINED_MS_MAX
        && before.text.len() + cue.text.len() < JOINED_CHARS_MAX
}

pub(super) fn ends_sentence(text: &str) -> bool {
    let text = text.trim_end_matches(['"', '\'', '”', '’', '»', ')', ']', '♪', ' ']);
    text.ends_with(['.', '?', '!', '…', ':', ';', '。', '？', '！', '؟', '۔', '।'])
}

/// The cues with text, each on one line.
fn cues(webvtt: &str) -> Vec<Sentence> {
    let mut cues: Vec<Sentence> = Vec::new();
    let (mut last_line, mut speaker) = (String::new(), String::new());
    for block in webvtt.split("\n\n") {
        let mut lines = block.lines();
        let Some(times) = lines.by_ref().take(2).find(|line| line.contains(ARROW)) else { continue };
        let Ok(Timing { start_ms, end_ms, .. }) = Timing::parse(times) else { continue };
        let mut lines: Vec<String> = plain(&lines.collect::<Vec<_>>().join("\n"), &mut speaker);
        // Automatic captions scroll: each cue begins with the last line of the previous one.
        let may_scroll = lines.len() > 1 || end_ms - start_ms <= SCROLLING_MS_MAX;
        if may_scroll && lines.first() == Some(&last_line) && cues.last().is_some_and(|last| start_ms <= last.end_ms) {
            lines.remove(0);
        }
        let Some(line) = lines.last() else {
            if let Some(last) = cues.last_mut() {
                last.end_ms = last.end_ms.max(end_ms);
            }
            continue;
        };
        last_line.clone_from(line);
        let text = lines.join(" ").chars().take(CUE_CHARS_MAX).collect();
        cues.push(Sentence { start_ms, end_ms, text });
    }
    cues
}

/// The lines of a cue without tags and entities.
fn plain(payload: &str, speaker: &mut String) -> Vec<String> {
    // Stored files can contain a bare `<` and any entity.
    let text = markup::plain(&markup::payload(payload), speaker);
    let words = |line: &str| line.split_whitespace().collect::<Vec<_>>().join(" ");
    text.lines().map(words).filter(|line| !line.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The sentences as `start-end text`, in seconds.
    fn found(cues: &[(&str, &str)]) -> Vec<String> {
        let cues = cues.iter().map(|(times, text)| {
            let (start, end) = times.split_once('-').unwrap();
            format!("\n00:00:{start:0>2}.000 --> 00:00:{end:0>2}.000 line:0\n{text}\n")
        });
        let webvtt = format!("WEBVTT\n\nNOTE\nmade by hand\n{}", cues.collect::<String>());
        let line = |one: &Sentence| format!("{}-{} {}", one.start_ms / 1000, one.end_ms / 1000, one.text);
        sentences(&webvtt).iter().map(line).collect()
    }

    #[test]
    fn cues_are_joined_until_the_sentence_ends() {
        let cues = [
            ("1-3", "<v Anna>The sun warms the <i>sea</i>,"),
            ("3-5", "and evaporation\nbegins."),
            ("6-7", "Tom &amp; Jerry: &lt;3"),
            ("7-8", "In the second half"),
            ("20-21", "after a long pause."),
        ];
        let expected = [
            "1-5 Anna: The sun warms the sea, and evaporation begins.",
            "6-7 Tom & Jerry: <3",
            "7-8 In the second half",
            "20-21 after a long pause.",
        ];
        assert_eq!(found(&cues), expected);
    }

    #[test]
    fn sentences_continue_in_scripts_without_upper_case() {
        let cues = [
            ("1-2", "太阳温暖了大海，"),
            ("2-3", "水开始蒸发。"),
            ("3-4", "सूरज समुद्र को"),
            ("4-5", "गर्म करता है।"),
            ("5-6", "هل تدفئ الشمس"),
            ("6-7", "البحر؟"),
            ("7-8", "نعم"),
        ];
        let expected =
            ["1-3 太阳温暖了大海， 水开始蒸发。", "3-5 सूरज समुद्र को गर्म करता है।", "5-7 هل تدفئ الشمس البحر؟", "7-8 نعم"];
        assert_eq!(found(&cues), expected);
        assert_eq!(found(&[("1-2", "Are you sure"), ("2-3", "- Yes.")]), ["1-2 Are you sure", "2-3 - Yes."]);
    }

    #[test]
    fn speakers_are_named_when_they_change() {
        let cues = [
            ("1-2", "<v Zoë Ruiz>Hola.</v>"),
            ("2-3", "<v Zoë Ruiz>Si p < 1, empezamos.</v>"),
            ("3-4", "<v.alto Iñaki>¿Ya?</v><v Zoë Ruiz>S&iacute;.</v>"),
            ("4-5", "<v Iñaki>Iñaki: Vale.</v>"),
        ];
        let expected =
            ["1-2 Zoë Ruiz: Hola.", "2-3 Si p < 1, empezamos.", "3-4 Iñaki: ¿Ya? Zoë Ruiz: Sí.", "4-5 Iñaki: Vale."];
        assert_eq!(found(&cues), expected);
    }

    #[test]
    fn cues_without_punctuation_stay_separate() {
        let cues = [("1-2", "so the replicas"), ("2-3", "are copied"), ("3-4", "are copied")];
        assert_eq!(found(&cues), ["1-2 so the replicas", "2-3 are copied", "3-4 are copied"]);
    }

    #[test]
    fn lines_that_scroll_are_counted_once() {
        let cues = [("1-3", "so the replicas"), ("3-3", "so the replicas"), ("3-5", "so the replicas\nare copied")];
        assert_eq!(found(&cues), ["1-3 so the replicas", "3-5 are copied"]);
    }

    #[test]
    fn sentences_are_not_too_long() {
        let mut cues: Vec<(String, String)> =
            (1..50).map(|second| (format!("{second}-{}", second + 1), "and then".to_owned())).collect();
        for cue in cues.iter_mut().skip(4).step_by(4) {
            cue.1 = "It ends.".to_owned();
        }
        cues.push(("50-59".to_owned(), "x".repeat(5000)));
        let cues: Vec<(&str, &str)> = cues.iter().map(|(times, text)| (times.as_str(), text.as_str())).collect();
        let found = found(&cues);
        assert_eq!(found[0], "1-5 and then and then and then and then");
        assert!(found.iter().all(|sentence| sentence.len() < 2100), "{found:?}");
    }
}
