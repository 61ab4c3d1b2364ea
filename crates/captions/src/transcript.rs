//! Converts stored captions for downloads.

use std::fmt::Write as _;

use super::{Warnings, cue_times::CueTime, formats, markup, sentences, sentences::ends_sentence};

/// The pause after which a new paragraph begins.
const PARAGRAPH_PAUSE_MS: u64 = 2000;
/// The length after which a paragraph ends with its sentence.
const PARAGRAPH_BYTES: usize = 500;

/// Converts a stored `WebVTT` file to `SubRip`, without markup.
pub fn to_subrip(webvtt: &str) -> String {
    let cues = formats::parse(webvtt, &mut Warnings::default()).map_or_default(|captions| captions.cues);
    let (mut file, mut speaker) = (String::new(), String::new());
    let texts =
        cues.iter().map(|cue| (cue, markup::without_empty_lines(markup::plain(&cue.payload, &mut speaker).trim())));
    for (number, (cue, text)) in (1..).zip(texts.filter(|(_, text)| !text.is_empty())) {
        let [start, end] = [cue.start_ms, cue.end_ms].map(|ms| CueTime(ms).to_string().replace('.', ","));
        write!(file, "{number}\n{start} --> {end}\n{text}\n\n").expect("writing to a string cannot fail");
    }
    file
}

/// Converts a stored `WebVTT` file to paragraphs without times.
pub fn to_text(webvtt: &str) -> String {
    let (mut paragraphs, mut end_ms): (Vec<String>, u64) = (Vec::new(), 0);
    for sentence in sentences(webvtt) {
        let is_full = |text: &str| text.len() > PARAGRAPH_BYTES * if ends_sentence(text) { 1 } else { 2 };
        match paragraphs.last_mut() {
            Some(last) if sentence.start_ms < end_ms + PARAGRAPH_PAUSE_MS && !is_full(last) => {
                last.extend([" ", &sentence.text]);
            }
            _ => paragraphs.push(sentence.text),
        }
        end_ms = sentence.end_ms;
    }
    paragraphs.join("\n\n") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    const WEBVTT: &str = "WEBVTT\n\nNOTE a draft\n\nfirst\n00:00:01.000 --> 00:00:02.500 line:0\n<v Anna>Salt &amp; <i>water</i>\n\
        make brine.\n\n00:00:02.500 --> 00:00:04.000\n1 &lt; 2.\n\n01:00:09.000 --> 01:00:10.000\nLater.\n";

    #[test]
    fn subrip_has_numbers_commas_and_no_markup() {
        let expected = "1\n00:00:01,000 --> 00:00:02,500\nAnna: Salt & water\nmake brine.\n\n\
            2\n00:00:02,500 --> 00:00:04,000\n1 < 2.\n\n3\n01:00:09,000 --> 01:00:10,000\nLater.\n\n";
        assert_eq!(to_subrip(WEBVTT), expected);
    }

    #[test]
    fn text_has_a_paragraph_after_each_pause() {
        assert_eq!(to_text(WEBVTT), "Anna: Salt & water make brine. 1 < 2.\n\nLater.\n");
    }
}
