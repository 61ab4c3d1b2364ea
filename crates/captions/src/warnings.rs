//! Warnings for the sender of a caption file that was accepted.

use triton_api::rest::caption::{CaptionWarning, CaptionWarningKind};

/// The maximum number of warnings about single lines of a file. Further ones are only counted.
const WARNINGS_MAX: usize = 10;

/// Warnings for the sender, and the first part of the file that was left out.
#[derive(Debug, Default)]
pub(super) struct Warnings {
    texts: Vec<String>,
    details: Vec<CaptionWarning>,
    skipped_lines: usize,
    first_error: Option<(usize, &'static str)>,
}

impl Warnings {
    /// Adds a warning about the whole file.
    pub(super) fn add(&mut self, kind: CaptionWarningKind, text: impl Into<String>) {
        self.add_with_details(CaptionWarning { kind, line: None, reason: None }, text.into());
    }

    /// Adds a warning that occurs at most once per file. It does not count towards the limit.
    pub(super) fn add_with_details(&mut self, warning: CaptionWarning, text: String) {
        self.details.push(warning);
        self.texts.push(text);
    }

    /// Records that something in this line was left out, and why. Line numbers start at 1.
    pub(super) fn skipped(&mut self, line: usize, reason: &'static str) {
        self.add_error(line, reason);
        self.skipped_lines += 1;
        if self.skipped_lines <= WARNINGS_MAX {
            let warning = CaptionWarning { kind: CaptionWarningKind::LineOmitted, line: Some(line), reason: None };
            self.add_with_details(warning, format!("Line {line} was left out: {reason}"));
        }
    }

    /// Records a reason to refuse the file if it contains no readable caption.
    pub(super) fn add_error(&mut self, line: usize, reason: &'static str) {
        self.first_error.get_or_insert((line, reason));
    }

    /// The first problem. It becomes the error if the file contains nothing else.
    pub(super) fn first_error(&self) -> Option<(usize, &'static str)> {
        self.first_error
    }

    /// Returns the warnings as sentences, and the same ones for programs.
    pub(super) fn finish(self) -> (Vec<String>, Vec<CaptionWarning>) {
        let Self { mut texts, mut details, skipped_lines, .. } = self;
        let omitted = skipped_lines.saturating_sub(WARNINGS_MAX);
        if omitted > 0 {
            details.push(CaptionWarning { kind: CaptionWarningKind::More, line: None, reason: None });
            texts.push(format!("There are {omitted} more warnings like these."));
        }
        (texts, details)
    }
}
