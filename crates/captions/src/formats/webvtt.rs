//! `WebVTT`: cues, comments and styles between empty lines. Everything that is valid is kept.

use std::mem::take;

use super::timed_lines::{self, Line};
use crate::{
    Cue, Warnings,
    cue::Captions,
    cue_times::{ARROW, Fractions, is_invisible},
};

const SIGNATURE: &str = "WEBVTT";
/// A header of segments cut for HLS. In a whole file, it would shift the times.
const TIMESTAMP_MAP: &str = "X-TIMESTAMP-MAP";

const NO_TIMES: &str =
    "there are no times here. A caption has its times in its first or second line, and no empty line inside.";

/// Returns true if the first line with text has the `WebVTT` signature.
pub(crate) fn is_webvtt(text: &str) -> bool {
    after_signature(text).is_some()
}

/// The text after the signature, which people also type in lower case.
fn after_signature(text: &str) -> Option<&str> {
    let text = text.trim_start_matches(|c: char| c.is_whitespace() || is_invisible(c));
    let (signature, rest) = text.split_at_checked(SIGNATURE.len())?;
    (signature.eq_ignore_ascii_case(SIGNATURE) && !rest.starts_with(char::is_alphanumeric)).then_some(rest)
}

/// Parses a `WebVTT` file. Skips blocks without readable times.
pub(super) fn parse(text: &str, warnings: &mut Warnings) -> Captions {
    let (mut lines, fractions) = timed_lines::split(text);
    if text.lines().skip(1).step_by(2).all(str::is_empty) {
        // Some program has doubled the line ends.
        lines.retain(|line| line.number % 2 == 1);
    }
    let lines = &lines[lines.iter().take_while(|line| line.is_blank()).count()..];
    let head_len = lines.iter().skip(1).take_while(|line| !line.text.is_empty() && !line.has_times).count() + 1;
    let (head, body) = lines.split_at(head_len.min(lines.len()));
    let (cues, preamble) = (Vec::new(), String::new());
    let mut parser = Parser { head: String::new(), cues, preamble, lacks_text: false, fractions, warnings };
    // The headers of joined files also separate blocks.
    let is_separator =
        |line: &Line| line.text.is_empty() || line.text == SIGNATURE || line.text.starts_with(TIMESTAMP_MAP);
    for block in body.split(is_separator) {
        parser.add_block(&block[block.iter().take_while(|line| line.is_blank()).count()..]);
    }
    Captions { head: header(head) + &parser.head, cues: parser.cues, tail: parser.preamble }
}

fn header(head: &[Line]) -> String {
    let title = head.first().and_then(|line| after_signature(&line.text)).unwrap_or_default();
    let space = if title.is_empty() || title.starts_with([' ', '\t']) { "" } else { " " };
    let mut header = format!("{SIGNATURE}{space}{title}\n");
    for line in head.iter().skip(1).filter(|line| !line.is_blank() && !line.text.starts_with(TIMESTAMP_MAP)) {
        header.extend([&line.text, "\n"]);
    }
    header
}

struct Parser<'w> {
    /// The comments, styles and regions before the first cue.
    head: String,
    cues: Vec<Cue>,
    /// The comments since the last cue.
    preamble: String,
    /// The last block ended with times.
    lacks_text: bool,
    fractions: Fractions,
    warnings: &'w mut Warnings,
}

impl Parser<'_> {
    fn add_block(&mut self, block: &[Line]) {
        let (before, cues) = block.split_at(block.iter().take_while(|line| !line.has_times).count());
        let Some(first_times) = cues.first() else { return self.add_block_without_times(block) };
        // A text in the line of the times is not meant as an identifier.
        let is_identifier = |line: &Line| {
            !line.text.contains(ARROW) && (line.number < first_times.number || line.cue_number().is_some())
        };
        let (mut identifier, stray) = match before.split_last() {
            Some((last, stray)) if is_identifier(last) && (stray.is_empty() || last.cue_number().is_some()) => {
                (Some(last), stray)
            }
            _ => (None, before),
        };
        self.add_block_without_times(stray);
        // As in players, a line with times begins a cue even without an empty line before it.
        let mut cues = cues.chunk_by(|_, line| !line.has_times).filter_map(<[Line]>::split_first).peekable();
        while let Some((times, text)) = cues.next() {
            let has_number = cues.peek().is_some()
                && text.last().is_some_and(|line| line.cue_number().is_some())
                && (text.len() > 1 || identifier.is_some());
            let (text, next_identifier) = text.split_at(text.len() - usize::from(has_number));
            self.add_cue(identifier, times, text);
            identifier = next_identifier.first();
        }
    }

    fn add_cue(&mut self, identifier: Option<&Line>, times: &Line, text: &[Line]) {
        self.lacks_text = false;
        match times.cue(text, self.fractions) {
            Ok(mut cue) => {
                self.lacks_text = text.is_empty();
                cue.preamble = take(&mut self.preamble);
                if let Some(identifier) = identifier {
                    cue.preamble.extend([identifier.text.trim_end(), "\n"]);
                }
                self.cues.push(cue);
            }
            Err(reason) => self.warnings.skipped(times.number, reason),
        }
    }

    fn add_block_without_times(&mut self, block: &[Line]) {
        let Some(first) = block.first() else { return };
        let lines: Vec<&str> = block.iter().filter(|line| !line.is_blank()).map(|line| &*line.text).collect();
        let lacks_text = take(&mut self.lacks_text);
        if matches!(first.text.split_whitespace().next(), Some("NOTE" | "STYLE" | "REGION")) {
            if self.cues.is_empty() {
                self.head.extend(["\n", &lines.join("\n"), "\n"]);
            } else {
                self.preamble.extend([&lines.join("\n"), "\n\n"]);
            }
        } else if let Some(cue) = self.cues.last_mut().filter(|_| lacks_text && first.cue_number().is_none()) {
            // Automatic captions begin with a line of one space, which some editors remove.
            *cue = take(cue).with_text(&lines.join("\n"));
        } else {
            self.warnings.skipped(first.number, NO_TIMES);
        }
    }
}
