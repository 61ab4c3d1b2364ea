//! Every word of a caption is shown, or a warning names its line.

use std::ops::RangeInclusive;

use super::*;

/// Things that people and programs write before a word. None of them may hide it.
const BEFORE_WORDS: [&str; 30] = [
    " ",
    "\n",
    " < ",
    " <",
    "<3 ",
    " > ",
    " & ",
    " &",
    "&#39;",
    "&eacute; ",
    "<i>",
    "</i>",
    "<b ",
    "<font color=red>",
    "<v Ada>",
    "<br>",
    "{\\an8}",
    " { ",
    "} ",
    "\\N",
    " --> ",
    " -> ",
    "\u{200f}",
    " 12:30 ",
    " 1984 ",
    ", ",
    "[",
    "] ",
    "\n\n",
    "\n \n",
];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Format {
    SubRip,
    WebVtt,
    Whisper,
    Sbv,
    Premiere,
    Lrc,
    Ass,
    Ttml,
}

/// The ways in which the times of a caption are damaged.
#[derive(Debug, Clone, Copy)]
enum Times {
    Intact,
    TextBeside,
    Marked,
    Unreadable,
    Reversed,
    NoLength,
}

fn caption(format: Format, number: usize, times: Times, text: &str) -> String {
    let (first, next) = (format!("{:02}", number * 2), format!("{:02}", number * 2 + 1));
    let (start, end) = match times {
        Times::Unreadable => ("x".to_owned(), next),
        Times::Reversed => (next, first),
        Times::NoLength => (first.clone(), first),
        Times::Marked => (format!("{first}\u{200f}"), next),
        Times::Intact | Times::TextBeside => (first, next),
    };
    let gap = if matches!(times, Times::TextBeside) { ' ' } else { '\n' };
    match format {
        Format::SubRip => format!("{number}\n00:00:{start},000 --> 00:00:{end},000{gap}{text}\n\n"),
        Format::WebVtt => format!("00:{start}.000 --> 00:{end}.000{gap}{text}\n\n"),
        Format::Whisper => format!("[00:00:{start}.000 --> 00:00:{end}.000]  {text}\n"),
        Format::Sbv => format!("0:00:{start}.000,0:00:{end}.000{gap}{text}\n\n"),
        Format::Premiere => format!("00:00:{start}:00 - 00:00:{end}:00{gap}{text}\n\n"),
        Format::Lrc => format!("[00:{start}.00]{text}\n"),
        // Braces enclose the comments of ASS.
        Format::Ass => format!("Dialogue: 0,0:00:{start}.00,0:00:{end}.00,,,0,0,0,,{}\n", text.replace(" { ", " ")),
        Format::Ttml => format!("<p begin='{start}s' end='{end}s'>{text}</p>\n"),
    }
}

/// A file, and each of its words with the lines of its caption.
fn file(format: Format, captions: &[(Times, Vec<&str>)]) -> (String, Vec<(String, RangeInclusive<usize>)>) {
    let mut file = match format {
        Format::WebVtt => "WEBVTT\n\n",
        Format::Ass => "[Script Info]\n[Events]\n",
        Format::Ttml => "<tt><body>\n",
        _ => "",
    }
    .to_owned();
    file += &caption(format, 1, Times::Intact, "first");
    let mut words = Vec::new();
    for (number, (times, before_words)) in captions.iter().enumerate() {
        let own: Vec<String> = (0..before_words.len()).map(|at| format!("слово{number}x{at}")).collect();
        let text: String = before_words.iter().zip(&own).flat_map(|(before, word)| [*before, word]).collect();
        let first_line = file.matches('\n').count() + 1;
        file += &caption(format, number + 2, *times, &text);
        let lines = first_line..=file.matches('\n').count();
        words.extend(own.into_iter().map(|word| (word, lines.clone())));
    }
    (file, words)
}

/// The text as a browser shows it. A tag lasts until the next `>`, and a line with an arrow ends the cue.
fn shown(webvtt: &str) -> String {
    let mut shown = String::new();
    for block in webvtt.split("\n\n").skip(1) {
        let lines = block.lines().skip_while(|line| !line.contains("-->")).skip(1);
        let text = lines.take_while(|line| !line.contains("-->")).collect::<Vec<_>>().join(" ");
        let mut parts = text.split('<');
        shown.extend(parts.next());
        shown.extend(parts.filter_map(|part| Some(part.split_once('>')?.1)));
    }
    shown
}

fn formats() -> impl Strategy<Value = Format> {
    use Format::{Ass, Lrc, Premiere, Sbv, SubRip, Ttml, WebVtt, Whisper};
    prop::sample::select(&[SubRip, WebVtt, Whisper, Sbv, Premiere, Lrc, Ass, Ttml][..])
}

/// So few captions cannot exceed the limit of warnings.
fn captions() -> impl Strategy<Value = Vec<(Times, Vec<&'static str>)>> {
    use Times::{Intact, Marked, NoLength, Reversed, TextBeside, Unreadable};
    let times = prop::sample::select(&[Intact, Intact, Intact, TextBeside, Marked, Unreadable, Reversed, NoLength][..]);
    let before_words = prop::collection::vec(prop::sample::select(&BEFORE_WORDS[..]), 1..5);
    prop::collection::vec((times, before_words), 1..4)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2000, rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]

    #[test]
    fn every_word_is_shown_or_a_warning_names_its_line(format in formats(), captions in captions()) {
        let (file, words) = file(format, &captions);
        let Converted { text, warning_details, .. } = to_webvtt(file.as_bytes(), None, &english()).unwrap();
        let shown = shown(&text);
        for (word, lines) in words {
            let names_line = |warning: &CaptionWarning| {
                // A warning with a reason also covers the rest of the file.
                warning.line.is_some_and(|line| lines.contains(&line) || warning.reason.is_some() && line < *lines.end())
            };
            prop_assert!(shown.contains(&word) || warning_details.iter().any(names_line), "{word} in\n{file}\n{text}");
        }
    }
}
