//! Formats tables for people. Columns have no lines between them, so that grep and awk can process them, too.

use comfy_table::{CellAlignment, ColumnConstraint::LowerBoundary, ContentArrangement, Table, Width::Fixed, presets};

/// The number of spaces after a column.
const GAP: u16 = 2;
/// The minimum width of a column whose words may break, with the spaces after it.
const BREAKABLE_WIDTH: u16 = 10;

/// A table with these headings. If a heading begins with `>`, its column is aligned to the right. If a heading begins
/// with `~`, long words in its column may break.
pub fn with_headings(headings: &[&str]) -> Table {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Dynamic);
    table.set_header(headings.iter().map(|heading| heading.trim_start_matches(['>', '~'])));
    for (heading, column) in headings.iter().zip(table.column_iter_mut()) {
        column.set_padding((0, GAP));
        if heading.starts_with('>') {
            column.set_cell_alignment(CellAlignment::Right);
        }
        if heading.starts_with('~') {
            column.set_constraint(LowerBoundary(Fixed(BREAKABLE_WIDTH)));
        }
    }
    table
}

/// Adds a row. Replaces control characters, because uploaders choose titles and could otherwise manipulate the
/// terminal.
pub fn add(table: &mut Table, cells: impl IntoIterator<Item = String>) {
    table.add_row(cells.into_iter().map(|cell| plain(&cell)));
}

/// The text without control characters.
pub(crate) fn plain(text: &str) -> String {
    text.chars().map(|c| if c.is_control() { char::REPLACEMENT_CHARACTER } else { c }).collect()
}

/// The table as text without trailing spaces, or `when_empty` if it has no rows.
pub fn render(table: &Table, when_empty: &str) -> String {
    if table.row_count() == 0 {
        return when_empty.to_owned();
    }
    let mut arranged = table.clone();
    for (index, column) in arranged.column_iter_mut().enumerate() {
        // People copy ids and URLs, so these must not break in a narrow terminal.
        let longest_word = longest_word(table, index);
        let width = match column.constraint() {
            Some(LowerBoundary(Fixed(enough))) => longest_word.min(*enough),
            _ => longest_word,
        };
        column.set_constraint(LowerBoundary(Fixed(width)));
    }
    let lines: Vec<String> = arranged.lines().map(|line| line.trim_end().to_owned()).collect();
    lines.join("\n")
}

/// The width of the longest word in a column, with the spaces after it.
fn longest_word(table: &Table, column: usize) -> u16 {
    let cells = table.column_cells_with_header_iter(column).flatten();
    let chars = cells.filter_map(|cell| cell.content().split(' ').map(|word| word.chars().count()).max()).max();
    u16::try_from(chars.unwrap_or(0)).unwrap_or(u16::MAX).saturating_add(GAP)
}

/// Formats pairs of a name and a value, one per line.
pub fn fields(pairs: &[(&str, String)]) -> String {
    let width = pairs.iter().map(|(name, _)| name.len()).max().unwrap_or(0);
    let lines: Vec<String> = pairs
        .iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| format!("{name:width$}  {}", plain(value)))
        .collect();
    lines.join("\n")
}

/// The lower-case name of an enum value in the API.
pub(crate) fn enum_name(value: &impl serde::Serialize) -> String {
    serde_json::to_value(value).ok().and_then(|value| value.as_str().map(str::to_owned)).unwrap_or_default()
}

/// The version of a process, in the form of `--version`.
pub(crate) fn version(version: Option<&str>, commit: Option<&str>) -> String {
    let commit = commit.map(|commit| format!(" ({commit})"));
    format!("{}{}", version.unwrap_or_default(), commit.unwrap_or_default())
}
