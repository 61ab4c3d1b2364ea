//! Finds the columns of a table of videos, and notices the cells that a spreadsheet has damaged.

use std::{cmp::Reverse, fs, path::Path};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::WINDOWS_1252;
use triton_spreadsheet::{Row, cell_text, possible_headers, rows, text_of};

use crate::import::{files::SourceFile, plan::Remarks};

const ROWS_MAX: usize = 200_000;
const TABLE_BYTES_MAX: usize = 256 * 1024 * 1024;
/// The limit of a cell that names people, groups or files. It keeps the requests small.
const NAME_CELL_BYTES_MAX: usize = 3_000;
const SAVE_AS: &str = "Save the table as \"CSV UTF-8\"";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Column {
    File,
    Title,
    Description,
    RecordedAt,
    Owner,
    Collection,
    Visibility,
    Groups,
    Captions,
    OldId,
    Tags,
    AllowDownload,
}

pub(super) const COLUMNS: [(Column, &str); 12] = [
    (Column::File, "file"),
    (Column::Title, "title"),
    (Column::Description, "description"),
    (Column::RecordedAt, "recorded_at"),
    (Column::Owner, "owner"),
    (Column::Collection, "collection"),
    (Column::Visibility, "visibility"),
    (Column::Groups, "groups"),
    (Column::Captions, "captions"),
    (Column::OldId, "old_id"),
    (Column::Tags, "tags"),
    (Column::AllowDownload, "allow_download"),
];

impl Column {
    /// Ignores the case, the signs between words, and a plural.
    fn named(header: &str) -> Option<Self> {
        let plain =
            |name: &str| name.to_lowercase().replace([' ', '_', '-', '\n'], "").trim_end_matches('s').to_owned();
        COLUMNS.iter().find(|(_, name)| plain(name) == plain(header)).map(|(column, _)| *column)
    }
}

#[derive(Debug)]
pub(super) struct Sheet {
    pub(super) separator: u8,
    pub(super) rows: Vec<Row>,
    header: Row,
    columns: Vec<Option<Column>>,
    /// The number of cells that a row may have, including empty ones at its end.
    width: usize,
    /// False if the file is certainly in Unicode.
    may_lack_letters: bool,
}

impl Sheet {
    /// An error is the end of a sentence.
    pub(super) fn read(path: &Path, remarks: &mut Remarks) -> Result<Self, String> {
        let metadata = fs::metadata(path).map_err(|error| error.to_string())?;
        let file = SourceFile::on_disk(path.to_owned(), &metadata, None);
        let content = file.content(TABLE_BYTES_MAX).map_err(|error| error.to_string())?;
        let text = text_of(&content).ok_or_else(|| format!("it is not a CSV file. {SAVE_AS}"))?;
        if !cell_text::is_unicode(&content) {
            check_guessed_encoding(&content, &text, remarks)?;
        }
        let (separator, header) = find_header(&text).ok_or("no row has the header `file`")?;
        let columns: Vec<Option<Column>> = header.cells.iter().map(|name| Column::named(name)).collect();
        for (index, (column, name)) in columns.iter().zip(&header.cells).enumerate() {
            if column.is_some() && columns[..index].contains(column) {
                return Err(format!("it has the column `{name}` twice"));
            }
            if column.is_none() && !name.is_empty() {
                remarks.note(format!("{name:.200}"), "This column is not known, and is left out.");
            }
        }
        // Tables that were pasted together repeat their header.
        let mut others = rows(&text, separator).filter(|row| row.cells != header.cells).peekable();
        while let Some(row) = others.next_if(|row| row.number < header.number) {
            let source = format!("row {}: {:.80}", row.number, row.cells.join(" ").trim());
            remarks.note(source, "It stands above the header, and is left out.");
        }
        let rows: Vec<Row> = others.take(ROWS_MAX + 1).collect();
        if rows.len() > ROWS_MAX {
            return Err(format!("it has more than {ROWS_MAX} rows. Split it"));
        }
        // Some programs end every row but the header with a separator.
        let width = rows.iter().map(|row| row.cells.len()).min().unwrap_or_default().max(header.cells.len());
        let may_lack_letters = content.is_ascii() || !cell_text::is_unicode(&content);
        Ok(Self { separator, rows, header, columns, width, may_lack_letters })
    }

    /// The cell, if it is filled.
    pub(super) fn cell<'a>(&self, row: &'a Row, column: Column) -> Option<&'a str> {
        let index = self.columns.iter().position(|found| *found == Some(column))?;
        row.cells.get(index).map(String::as_str).filter(|cell| !cell.is_empty())
    }

    /// Returns true if the row has all known columns, and nothing in others.
    pub(super) fn is_fully_read(&self, row: &Row) -> bool {
        let is_whole = self.columns.iter().skip(row.cells.len()).all(Option::is_none);
        is_whole && self.columns.iter().zip(&row.cells).all(|(column, cell)| column.is_some() || cell.is_empty())
    }

    /// Refuses a row whose cells are damaged, or may stand in the wrong columns.
    pub(super) fn check(&self, row: &Row) -> Result<(), String> {
        if row.has_open_quote || (row.may_be_joined && row.cells.iter().any(|cell| names_media_in_lines(cell))) {
            return Err("A quotation mark is not closed, so the next rows are part of this one.".to_owned());
        }
        let named = self.header.cells.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1);
        if row.cells.len() > self.width || row.cells.iter().skip(named).any(|cell| !cell.is_empty()) {
            let separator = char::from(self.separator);
            return Err(format!(
                "It has more cells than the header. Put a text with {separator:?} in quotation marks."
            ));
        }
        for (column, name) in COLUMNS {
            if self.may_lack_letters && self.cell(row, column).is_some_and(has_lost_letters) {
                return Err(format!("Its {name} has question marks in place of letters. {SAVE_AS}."));
            }
            if let Some(damage) = self.cell(row, column).and_then(|cell| damage_of(column, cell)) {
                return Err(format!("Its {name} {damage}."));
            }
        }
        Ok(())
    }
}

fn names_media_in_lines(cell: &str) -> bool {
    let is_media = |word: &str| SourceFile::new(word.into(), 0, None).is_media();
    cell.contains('\n') && cell.split([' ', ',', ';', '\n']).any(is_media)
}

/// The separator and the first row that give the most known columns.
fn find_header(text: &str) -> Option<(u8, Row)> {
    let known = |row: &Row| row.cells.iter().filter_map(|name| Column::named(name)).collect::<Vec<_>>();
    // A single column gets the first separator, the tab, which the names of files do not contain.
    possible_headers(text)
        .filter(|(_, row)| known(row).contains(&Column::File))
        .min_by_key(|(_, row)| (Reverse(known(row).len()), row.number))
}

/// The reader knows only the older encodings of Western Europe.
fn check_guessed_encoding(content: &[u8], text: &str, remarks: &mut Remarks) -> Result<(), String> {
    let accents = |text: &str| text.replace(|letter: char| letter.is_ascii(), "");
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(content, true);
    let likely = detector.guess(None, Utf8Detection::Deny).decode(content).0;
    let is_read_as_windows = accents(text) == accents(&WINDOWS_1252.decode(content).0);
    let has_other_script = content.windows(5).any(|bytes| bytes.iter().all(|byte| !byte.is_ascii()));
    if has_other_script || (is_read_as_windows && accents(text) != accents(&likely)) {
        return Err(format!("its encoding is not certain, so titles could get wrong letters. {SAVE_AS}"));
    }
    let words = text.split(|letter: char| letter.is_ascii() && !letter.is_alphabetic()).filter(|word| !word.is_ascii());
    let reason = format!("The table is not in Unicode. Check these words. {SAVE_AS} if their letters are wrong.");
    remarks.note(words.take(8).collect::<Vec<_>>().join(", "), reason);
    Ok(())
}

fn damage_of(column: Column, cell: &str) -> Option<String> {
    let is_free_text = matches!(column, Column::Title | Column::Description);
    let may_have_lines = is_free_text || matches!(column, Column::Groups | Column::Captions | Column::Tags);
    // Unlike names, titles can be in capitals, such as the Czech `NAŠE`.
    if cell_text::is_damaged(&cell.replace('Š', "S")) {
        return Some(format!("has letters of a wrong encoding. Correct them. {SAVE_AS}"));
    }
    if is_formula_error(cell) {
        return Some(format!("is {cell}, an error of the spreadsheet. Format the column as text, and fill it again"));
    }
    if column == Column::OldId && (is_formatted_number(cell) || is_day_and_month(cell)) {
        return Some("was changed into a number or a date. Format the column as text, and fill it again".to_owned());
    }
    if !may_have_lines && cell.contains('\n') {
        return Some("has several lines. Look for a quotation mark without a partner".to_owned());
    }
    let is_too_long = !is_free_text && column != Column::Tags && cell.len() > NAME_CELL_BYTES_MAX;
    is_too_long.then(|| format!("is longer than {NAME_CELL_BYTES_MAX} bytes"))
}

/// An older encoding gets a question mark for each letter that it lacks, as in `??????` or `Erdo?an`.
fn has_lost_letters(cell: &str) -> bool {
    let is_address = |word: &str| word.contains(['/', '=']);
    let is_damaged =
        |word: &str| word.starts_with("??") || word.split('?').skip(1).any(|rest| rest.starts_with(char::is_lowercase));
    cell.split_whitespace().any(|word| !is_address(word) && is_damaged(word))
}

/// Returns true for `12-Mar` and `03. Dez`, which a spreadsheet makes of `3-12`.
fn is_day_and_month(cell: &str) -> bool {
    let Some((day, month)) = cell.split_once('-').or_else(|| cell.split_once(". ")) else { return false };
    let is_no_text = cell_text::write(cell) != cell;
    day.parse::<u8>().is_ok() && month.chars().count() == 3 && month.chars().all(char::is_alphabetic) && is_no_text
}

/// An id of YouTube can begin with a minus, and then becomes `#NAME?`.
fn is_formula_error(cell: &str) -> bool {
    const ERRORS: &str = "#NAME? #REF! #VALUE! #N/A #DIV/0! #NUM! #ERROR! #BEZUG! #WERT! #NV #NOM? #VALEUR! #¿NOMBRE? \
                          #¡REF! #¡VALOR! #N/D";
    ERRORS.split(' ').any(|error| error == cell) || (cell.starts_with("Err:5") && cell.len() == "Err:502".len())
}

/// Returns true for `1.23457E+11`, `12.00` and `1,234`.
fn is_formatted_number(cell: &str) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|digit| digit.is_ascii_digit());
    let upper = cell.to_ascii_uppercase();
    let (number, exponent) = upper.split_once("E+").unwrap_or((&upper, ""));
    let parts: Vec<&str> = number.split(['.', ',', ' ', '\'']).collect();
    let [first, rest @ ..] = parts.as_slice() else { return false };
    let has_zeros = rest.last().is_some_and(|last| matches!(*last, "0" | "00"));
    let has_thousands = first.len() <= 3 && !rest.is_empty() && rest.iter().all(|part| part.len() == 3);
    parts.iter().all(|part| is_digits(part)) && (is_digits(exponent) || has_zeros || has_thousands)
}
