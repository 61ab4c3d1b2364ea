//! Generates the reference of errors, flags and metrics. The pages are committed and never edited by hand.

mod errors_page;
mod flags_page;
mod metrics_page;
#[cfg(test)]
mod recorded_metrics;

use std::fs;

use anyhow::Context as _;

use crate::root;

/// Writes every page.
pub(crate) fn write() -> anyhow::Result<()> {
    for (path, text) in pages()? {
        fs::write(root().join(path), text).with_context(|| format!("cannot write {path}"))?;
    }
    Ok(())
}

fn pages() -> anyhow::Result<[(&'static str, String); 3]> {
    Ok([
        ("docs/reference/errors.md", errors_page::text()?),
        ("docs/reference/flags.md", flags_page::text()?),
        ("docs/reference/metrics.md", metrics_page::text()?),
    ])
}

/// Formats names as code, with commas between them.
fn code_list<'a>(names: impl Iterator<Item = &'a str>) -> String {
    names.map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn committed_reference_is_up_to_date() {
        for (path, text) in pages().unwrap() {
            let is_current = fs::read_to_string(root().join(path)).is_ok_and(|committed| committed == text);
            assert!(is_current, "{path} is outdated: run `cargo xtask reference` and commit it");
        }
    }
}
