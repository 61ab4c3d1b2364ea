//! `SubRip`: each caption has a number, a line with times, and text.

use super::timed_lines::{self, Line};
use crate::{
    Cue, Warnings,
    cue_times::{TEXT_BEFORE_FIRST_CUE, UNREADABLE_TIMES},
};

/// Parses the cues of a `SubRip` file. Skips cues whose times are unreadable.
///
/// The text of a cue ends before the number of the next line with times. Empty lines do not end it, because some files
/// have them inside a text, and others have no empty lines and no numbers at all.
pub(super) fn parse(text: &str, warnings: &mut Warnings) -> Vec<Cue> {
    let (lines, fractions) = timed_lines::split(text);
    let Some(first) = lines.iter().position(|line| line.has_times) else { return Vec::new() };
    let (head, body) = lines.split_at(first);
    for paragraph in head.split(Line::is_blank) {
        if let Some(stray) = paragraph.iter().find(|line| line.cue_number().is_none()) {
            warnings.skipped(stray.number, TEXT_BEFORE_FIRST_CUE);
        }
    }
    let mut numbers = CueNumbers::of_head(head);
    let mut cues = Vec::new();
    let mut blocks = body.chunk_by(|_, line| !line.has_times).filter_map(<[Line]>::split_first).peekable();
    while let Some((times, text)) = blocks.next() {
        let (text, unreadable) = numbers.remove_next(text, blocks.peek().is_some());
        match times.cue(text, fractions) {
            Ok(cue) => cues.push(cue),
            Err(reason) => warnings.skipped(times.number, reason),
        }
        for paragraph in unreadable.split(Line::is_blank) {
            if let Some(line) = paragraph.iter().find(|line| line.cue_number().is_none()) {
                warnings.skipped(line.number, UNREADABLE_TIMES);
            }
        }
    }
    cues
}

/// Tracks the numbers of the cues, if the file has them, to distinguish a cue's number from its text.
struct CueNumbers {
    /// The number of the current cue.
    last: Option<u64>,
    /// The file has empty lines between numbers and times, because some program doubled its line ends.
    has_doubled_lines: bool,
}

impl CueNumbers {
    fn of_head(head: &[Line]) -> Self {
        let at = head.iter().rposition(|line| !line.is_blank());
        let last = at.and_then(|at| head.get(at)?.cue_number());
        Self { last, has_doubled_lines: last.is_some() && at.is_some_and(|at| at + 1 < head.len()) }
    }

    /// Removes the number of the next cue from the end of a text. Also splits off cues whose times are unreadable: an
    /// empty line, the next number in sequence, and more text after it.
    fn remove_next<'a>(&mut self, mut text: &'a [Line<'a>], has_next: bool) -> (&'a [Line<'a>], &'a [Line<'a>]) {
        let mut next = None;
        if has_next
            && let Some(at) = text.iter().rposition(|line| !line.is_blank())
            && let Some(number) = text.get(at).and_then(Line::cue_number)
            && (at + 1 == text.len() || self.has_doubled_lines || self.is_next(number))
            // In a file without numbers, this is all that the cue says.
            && (at > 0 || self.last.is_some())
        {
            next = Some(number);
            text = text.get(..at).unwrap_or_default();
        }
        let is_empty = |at: usize| text.get(at).is_none_or(Line::is_blank);
        let is_unreadable_cue = |at: &usize| {
            let number = text.get(*at).and_then(Line::cue_number);
            let has_more = !is_empty(at + 1) || self.has_doubled_lines && at + 1 < text.len();
            *at > 0 && is_empty(at - 1) && has_more && number.is_some_and(|number| self.is_next(number))
        };
        let unreadable_cue = (0..text.len()).find(is_unreadable_cue);
        self.last = next;
        text.split_at(unreadable_cue.unwrap_or(text.len()))
    }

    fn is_next(&self, number: u64) -> bool {
        self.last.is_some_and(|last| last.checked_add(1) == Some(number))
    }
}
