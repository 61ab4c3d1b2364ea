//! Writes results to standard output and messages about progress to standard error.

use std::io::{self, Write as _};

use serde::Serialize;
use triton_api::Page;
use triton_client::ClientError;

use crate::failure::Failure;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Output {
    json: bool,
}

impl Output {
    pub(crate) fn new(json: bool) -> Self {
        Self { json }
    }

    pub(crate) fn is_json(self) -> bool {
        self.json
    }

    /// Prints the result of a command: the API's JSON for programs, or the text from `render` for people.
    pub(crate) fn show<T: Serialize>(self, value: &T, render: impl FnOnce(&T) -> String) -> Result<(), Failure> {
        let text = if self.json {
            serde_json::to_string(value).map_err(|error| Failure::Failed(error.to_string()))?
        } else {
            render(value)
        };
        print(&text)
    }

    /// Shows the first page of a list, or all pages. `next` reads the page at a cursor.
    pub(crate) async fn show_pages<T: Serialize>(
        self,
        mut page: Page<T>,
        all: bool,
        mut next: impl AsyncFnMut(String) -> Result<Page<T>, ClientError>,
        render: fn(&Page<T>) -> String,
    ) -> Result<(), Failure> {
        while all && let Some(cursor) = page.next_cursor.take() {
            let next = next(cursor).await?;
            page.items.extend(next.items);
            page.next_cursor = next.next_cursor;
        }
        if page.next_cursor.is_some() {
            self.note("There are more: --all lists them.");
        }
        self.show(&page, render)
    }

    /// Prints a message for people. Does nothing with `--json`.
    pub(crate) fn note(self, text: &str) {
        if !self.json && writeln!(io::stderr(), "{text}").is_err() {
            // Standard error is closed. The command continues anyway.
        }
    }
}

/// Prints a warning, also with `--json`, because the result does not contain it.
pub(crate) fn warn(text: &str) {
    Output::new(false).note(&format!("warning: {text}"));
}

/// Prints to standard output, with exactly one line break at the end.
pub(crate) fn print(text: &str) -> Result<(), Failure> {
    let mut stdout = io::stdout().lock();
    writeln!(stdout, "{}", text.trim_end_matches('\n'))?;
    stdout.flush()?;
    Ok(())
}
