//! Progress bars. They draw to standard error, and only if that is a terminal.

use indicatif::{ProgressBar, ProgressStyle};

use crate::table::plain;

/// Shows the bytes of a transfer, its speed and the remaining time.
pub(crate) fn transfer(bytes: u64, name: &str) -> ProgressBar {
    let template = "{msg} [{bar:24}] {binary_bytes} of {binary_total_bytes}, {binary_bytes_per_sec}, {eta} left";
    styled(Some(bytes), template).with_message(plain(name))
}

/// Shows the progress of the server's work, followed by a message.
pub(crate) fn status(length: Option<u64>) -> ProgressBar {
    styled(length, "{spinner} [{bar:24}] {msg}")
}

pub(crate) fn styled(length: Option<u64>, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
    length.map_or_else(ProgressBar::no_length, ProgressBar::new).with_style(style.progress_chars("=> "))
}
