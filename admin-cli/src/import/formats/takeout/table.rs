//! A CSV file whose columns are found by their names, or by the shape of their values.

use super::{super::time_of, matching::Titles};

/// The number of rows that decide about the delimiter.
const SAMPLED_ROWS: usize = 20;

#[derive(Debug, Default)]
pub struct Table {
    pub header: Vec<String>,
    pub rows: Vec<Vec<String>>,
}

impl Table {
    /// Also reads a table that a spreadsheet has saved again: with another delimiter, a title or empty rows.
    pub fn parse(text: &str) -> Self {
        let known_cells = |delimiter: &u8| {
            let cells: Vec<String> = records(text, *delimiter).take(SAMPLED_ROWS).flatten().collect();
            (
                cells.iter().filter(|cell| is_video_id(cell) || is_playlist_id(cell) || is_time(cell)).count(),
                cells.len(),
            )
        };
        let delimiter = b"\t;,".iter().copied().max_by_key(known_cells).unwrap_or(b',');
        let filled = |row: &Vec<String>| row.iter().filter(|cell| !cell.is_empty()).count();
        let mut rows = records(text, delimiter).filter(|row| filled(row) > 0).skip_while(|row| filled(row) < 2);
        Self { header: rows.next().unwrap_or_default(), rows: rows.collect() }
    }

    pub(super) fn columns(&self) -> std::ops::Range<usize> {
        0..self.header.len()
    }

    /// The cells of a column that are not empty.
    pub(super) fn values(&self, column: usize) -> impl Iterator<Item = &str> {
        self.rows.iter().map(move |row| cell(row, Some(column))).filter(|value| !value.is_empty())
    }

    /// The column with one of these names, which have only lower-case letters.
    pub(in crate::import::formats) fn named(&self, names: &[&str]) -> Option<usize> {
        let letters = |name: &str| name.to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "");
        self.header.iter().position(|name| names.contains(&letters(name).as_str()))
    }

    /// Returns true if most values of the column have this shape.
    pub(super) fn has_shape(&self, column: usize, shape: impl Fn(&str) -> bool) -> bool {
        2 * self.values(column).filter(|value| shape(value)).count() > self.values(column).count()
    }

    pub(super) fn shaped(&self, shape: impl Fn(&str) -> bool) -> Option<usize> {
        self.columns().find(|column| self.has_shape(*column, &shape))
    }

    /// The column whose values explain most of these file names. Tags and descriptions can repeat the title. Among
    /// equals, the last one wins, because they come first.
    pub(super) fn naming(&self, stems: &[impl AsRef<str>]) -> Option<usize> {
        let explained = |column: usize| {
            let titles = Titles::new(self.values(column));
            stems.iter().filter(|stem| !titles.candidates(stem.as_ref(), 1).is_empty()).count()
        };
        let counted =
            self.columns().filter(|column| !self.is_numbered(*column)).map(|column| (explained(column), column));
        counted.max().filter(|(count, _)| *count > 0).map(|(_, column)| column)
    }

    /// Returns true for columns such as `Tag 1`.
    pub(super) fn is_numbered(&self, column: usize) -> bool {
        self.header[column].contains(|letter: char| letter.is_ascii_digit())
    }

    /// Another column whose name ends with the same word in brackets. Titles and descriptions both have "(Original)".
    pub(super) fn with_same_brackets(&self, column: usize) -> Option<usize> {
        let ending = |column: usize| {
            let name = self.header[column].strip_suffix([')', '）'])?;
            Some(name.rsplit_once(['(', '（'])?.1.to_lowercase())
        };
        let wanted = ending(column)?;
        self.columns().find(|other| *other != column && ending(*other).as_ref() == Some(&wanted))
    }
}

pub(in crate::import::formats) fn cell(row: &[String], column: Option<usize>) -> &str {
    column.and_then(|column| row.get(column)).map_or("", String::as_str)
}

fn records(text: &str, delimiter: u8) -> impl Iterator<Item = Vec<String>> {
    let reader =
        csv::ReaderBuilder::new().has_headers(false).flexible(true).delimiter(delimiter).from_reader(text.as_bytes());
    // With rows of any length, text in memory cannot cause an error.
    reader.into_records().flatten().map(|record| record.iter().map(|cell| cell.trim().to_owned()).collect())
}

fn is_id(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'))
}

pub(in crate::import::formats) fn is_video_id(text: &str) -> bool {
    text.len() == 11 && is_id(text)
}

pub(super) fn is_channel_id(text: &str) -> bool {
    text.starts_with("UC") && is_id(text)
}

pub(super) fn is_playlist_id(text: &str) -> bool {
    ["PL", "FL", "LL", "WL", "UU", "OL"].iter().any(|prefix| text.starts_with(prefix)) && is_id(text)
}

/// A duration such as `20240301` is no time.
pub(super) fn is_time(text: &str) -> bool {
    text.contains('-') && time_of(text).is_some()
}
