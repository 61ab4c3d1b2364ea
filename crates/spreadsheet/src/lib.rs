//! Reads and writes CSV files as spreadsheets do: with any of their encodings and separators, and with rows above the
//! header. The imports of people and of videos give the columns their meaning.

pub mod cell_text;
mod date_words;
mod invisible_characters;
mod legacy_encodings;

pub use invisible_characters::{visible_form, with_visibility};
pub use legacy_encodings::misreadings;

/// The characters between the items of a list in one cell.
pub const LIST_SEPARATORS: [char; 4] = [',', ';', '|', '\n'];
const SEPARATORS: [u8; 3] = *b"\t;,";
/// The header is among the first rows that are not empty.
const HEADER_ROWS_MAX: usize = 50;

/// A row that is not empty.
#[derive(Debug)]
pub struct Row {
    /// The number that a spreadsheet shows for it.
    pub number: usize,
    /// The cleaned texts.
    pub cells: Vec<String>,
    /// True if a quotation mark has no partner, so that a cell has swallowed the next rows.
    pub has_open_quote: bool,
    /// True if it has several lines, each with as many separators as a row. Two stray quotation marks may have joined them.
    pub may_be_joined: bool,
}

/// Decodes a file. Returns `None` for the own formats of spreadsheets, and for other binary files.
pub fn text_of(file: &[u8]) -> Option<String> {
    let text = cell_text::decode(file);
    (!file.starts_with(b"PK\x03\x04") && !text.contains('\0')).then_some(text)
}

/// The first rows, once with each separator.
pub fn possible_headers(text: &str) -> impl Iterator<Item = (u8, Row)> {
    let with = move |separator| rows(text, separator).take(HEADER_ROWS_MAX).map(move |row| (separator, row));
    SEPARATORS.into_iter().flat_map(with)
}

/// The rows that are not empty.
pub fn rows(text: &str, separator: u8) -> impl Iterator<Item = Row> {
    let mut reader =
        csv::ReaderBuilder::new().delimiter(separator).has_headers(false).flexible(true).from_reader(text.as_bytes());
    let (mut record, mut start, mut number) = (csv::StringRecord::new(), 0, 0);
    let all = std::iter::from_fn(move || {
        // Reading valid UTF-8 from memory cannot fail.
        reader.read_record(&mut record).ok().filter(|has_record| *has_record)?;
        let end = usize::try_from(reader.position().byte()).ok()?;
        let source = text.get(std::mem::replace(&mut start, end)..end)?;
        // The reader skips empty lines, but a spreadsheet counts them.
        number += 1 + source.len() - source.trim_start_matches('\n').len();
        let has_open_quote = record.as_slice().contains('\n') && source.matches('"').count() % 2 == 1;
        let is_row = |line: &str| line.split(char::from(separator)).count() == record.len();
        let may_be_joined = record.as_slice().contains('\n') && source.trim_matches('\n').lines().all(is_row);
        Some(Row { number, cells: record.iter().map(unquoted).collect(), has_open_quote, may_be_joined })
    });
    all.filter(|row| row.cells.iter().any(|cell| !cell.is_empty()))
}

/// The reader keeps the quotation marks of a cell if a space comes before them.
fn unquoted(cell: &str) -> String {
    let inner = cell.strip_prefix(' ').and_then(|rest| rest.trim().strip_prefix('"')?.strip_suffix('"'));
    inner.map_or_else(|| cell_text::read(cell), |inner| cell_text::read(&inner.replace("\"\"", "\"")))
}

/// A file in which every cell stays text.
pub fn write(
    separator: u8,
    header: &[&str],
    rows: impl IntoIterator<Item = Vec<String>>,
) -> Result<String, csv::Error> {
    // Excel needs the byte order mark to recognise UTF-8.
    let mut file = "\u{feff}".as_bytes().to_vec();
    let mut writer =
        csv::WriterBuilder::new().delimiter(separator).quote_style(csv::QuoteStyle::Always).from_writer(&mut file);
    writer.write_record(header)?;
    for row in rows {
        writer.write_record(row.iter().map(|text| cell_text::write(text).into_owned()))?;
    }
    writer.flush()?;
    drop(writer);
    Ok(String::from_utf8_lossy(&file).into_owned())
}
