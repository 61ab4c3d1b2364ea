//! Reads people from the CSV file of a spreadsheet, or of another system.

mod cell_values;
mod columns;
mod translated_columns;

use std::{cmp::Reverse, collections::HashSet};

use jiff::{Timestamp, tz::TimeZone};
use triton_api::rest::{
    account::{Role, folded_name},
    mail::is_address,
    people::{IMPORTED_PEOPLE_MAX, ImportNote, RowProblem},
};
use triton_spreadsheet::{Row, cell_text, possible_headers, rows, text_of};

use self::columns::Column;
use super::{import_note::Note, row_problem::Reason};

/// The first words of rows that sum up a list.
const SUMS: [&str; 6] = ["total", "sum", "count", "summe", "gesamt", "anzahl"];

#[derive(Debug, Default)]
pub(crate) struct PeopleFile {
    pub(crate) separator: u8,
    pub(crate) ignored_columns: Vec<String>,
    pub(crate) rows: Vec<Result<PersonRow, RowProblem>>,
    pub(crate) left_out: Vec<LeftOut>,
    pub(crate) notes: Vec<ImportNote>,
}

/// A person whom the file marks as inactive or external.
#[derive(Debug)]
pub(crate) struct LeftOut {
    pub(crate) number: usize,
    pub(crate) name: String,
    /// The header and the cell that say so.
    pub(crate) cause: String,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct PersonRow {
    pub(crate) number: usize,
    pub(crate) name: String,
    pub(crate) display_name: Option<String>,
    /// The display name that an earlier release made from this row, if it differs.
    pub(crate) former_display_name: Option<String>,
    /// True if release 0.4.0 read this row without a display name. That name then is no reason to refuse it.
    pub(crate) is_name_optional: bool,
    pub(crate) role: Option<Role>,
    pub(crate) groups: Vec<GroupCell>,
    pub(crate) email: Option<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) struct GroupCell {
    pub(crate) text: String,
    /// True if the header says that the cell can have several groups.
    pub(crate) is_list: bool,
}

struct Header {
    separator: u8,
    row: Row,
    columns: Vec<Column>,
    own_columns: Vec<Column>,
    email_column: Option<usize>,
    gave_only_user_names: bool,
}

/// The filled cell in such a column.
fn filled_cell<'a>(row: &'a Row, columns: &[Column], wanted: Column) -> Option<&'a str> {
    let mut cells = columns.iter().zip(&row.cells);
    cells.find(|(column, cell)| **column == wanted && !cell.is_empty()).map(|(_, cell)| cell.as_str())
}

fn display_name_in(row: &Row, columns: &[Column]) -> Option<String> {
    let cell = |wanted: Column| filled_cell(row, columns, wanted);
    let parts: Vec<&str> =
        [Column::FirstName, Column::LastName, Column::SecondLastName].into_iter().filter_map(cell).collect();
    cell(Column::DisplayName).map(str::to_owned).or((!parts.is_empty()).then(|| parts.join(" ")))
}

/// Reads a file. Returns an error if the problem concerns all rows.
pub(crate) fn read(file: &[u8], now: Timestamp) -> Result<PeopleFile, RowProblem> {
    let text = text_of(file).ok_or_else(|| Reason::NotCsv.at(1, ""))?;
    let header = find_header(&text).ok_or_else(|| Reason::NoHeader.at(1, ""))?;
    let mut found = PeopleFile { separator: header.separator, ..PeopleFile::default() };
    for (index, (column, name)) in header.columns.iter().zip(&header.row.cells).enumerate() {
        if !column.may_repeat() && header.columns[..index].contains(column) {
            return Err(Reason::RepeatedColumn.at(header.row.number, name));
        }
        if *column == Column::Ignored && !name.is_empty() && header.email_column != Some(index) {
            found.ignored_columns.push(name.clone());
        }
        let guess = column.guessed_meaning(name);
        found.notes.extend(guess.map(|meaning| Note::GuessedColumn.at(header.row.number, name, meaning)));
    }
    // Lists that were pasted together repeat their header.
    let is_of_person = |row: &Row| row.number > header.row.number && row.cells != header.row.cells;
    let headings = rows(&text, header.separator).filter(|row| !is_of_person(row) && row.number != header.row.number);
    let skipped = |row: Row| Note::SkippedRow.at(row.number, row.cells.join(" ").trim(), "");
    found.notes.extend(headings.take(IMPORTED_PEOPLE_MAX).map(skipped));
    let rows: Vec<Row> = rows(&text, header.separator).filter(is_of_person).take(IMPORTED_PEOPLE_MAX + 1).collect();
    if let Some(surplus) = rows.get(IMPORTED_PEOPLE_MAX) {
        return Err(Reason::TooManyPeople.at(surplus.number, ""));
    }
    if rows.is_empty() {
        let reason = if header.row.has_open_quote { Reason::OpenQuote } else { Reason::NoPeople };
        return Err(reason.at(header.row.number, ""));
    }
    found.add_people(&header, &rows, now);
    Ok(found)
}

impl PeopleFile {
    fn add_people(&mut self, header: &Header, rows: &[Row], now: Timestamp) {
        let has_school_roles = rows
            .iter()
            .any(|row| filled_cell(row, &header.columns, Column::Role).and_then(cell_values::school_role).is_some());
        let mut guessed_roles = HashSet::new();
        for row in rows {
            if check_shape(header, row).is_ok() && self.leave_out_if_marked(header, row, now) {
                continue;
            }
            let mut person = person(header, row);
            if let (Ok(person), Some(word)) = (&mut person, filled_cell(row, &header.columns, Column::Role)) {
                // The administrators of a school are its office, who must not get everybody's private videos.
                if has_school_roles && person.role == Some(Role::Admin) {
                    person.role = Some(Role::Creator);
                }
                if person.role != cell_values::own_role(word) && guessed_roles.insert(word) {
                    let role = if person.role == Some(Role::Creator) { "creator" } else { "viewer" };
                    self.notes.push(Note::GuessedRole.at(row.number, word, role));
                }
            }
            // Files with such cells were accepted before the column was read.
            if let Some(bad) = person.as_mut().ok().and_then(|person| person.email.take_if(|cell| !is_address(cell))) {
                self.notes.push(Note::BadEmail.at(row.number, &bad, ""));
            }
            self.rows.push(person);
        }
    }

    /// Returns true if the row is left out.
    fn leave_out_if_marked(&mut self, header: &Header, row: &Row, now: Timestamp) -> bool {
        let today = TimeZone::UTC.to_datetime(now).date();
        let name = filled_cell(row, &header.columns, Column::UserName).unwrap_or("?");
        let cells = header.columns.iter().zip(&header.row.cells).zip(&row.cells);
        let mut unclear = None;
        for ((column, title), cell) in cells.filter(|(_, cell)| !cell.is_empty()) {
            let cause = || format!("{title}: {cell}");
            match cell_values::excludes(*column, cell, today) {
                Some(true) => {
                    self.left_out.push(LeftOut { number: row.number, name: name.to_owned(), cause: cause() });
                    return true;
                }
                Some(false) => {}
                None => unclear = Some(Note::UnclearDate.at(row.number, name, &cause())),
            }
        }
        self.notes.extend(unclear);
        false
    }
}

/// Finds the separator and the row that give the most known columns.
fn find_header(text: &str) -> Option<Header> {
    let candidates = possible_headers(text).filter_map(|(separator, row)| {
        let columns = columns::columns(&row.cells)?;
        let own_columns = columns::own_columns(&row.cells);
        let email_column = columns::email_column(&row.cells);
        let gave_only_user_names = columns::gave_only_user_names(&row.cells);
        Some(Header { separator, row, columns, own_columns, email_column, gave_only_user_names })
    });
    candidates.max_by_key(|Header { separator, row, columns, .. }| {
        let known = columns.iter().filter(|column| column.is_stored()).count();
        (known, Reverse(row.number), columns.len(), text.matches(char::from(*separator)).count())
    })
}

fn person(header: &Header, row: &Row) -> Result<PersonRow, RowProblem> {
    check_shape(header, row)?;
    let filled = || header.columns.iter().zip(&row.cells).filter(|(_, cell)| !cell.is_empty());
    let is_name_optional = header.gave_only_user_names;
    let is_needed = |column: Column| column.is_stored() && !(is_name_optional && column.is_name());
    if let Some((_, cell)) = filled().find(|(column, cell)| is_needed(**column) && cell_text::is_damaged(cell)) {
        return Err(Reason::DamagedText.at(row.number, cell));
    }
    let cell = |wanted: Column| filled_cell(row, &header.columns, wanted);
    let name = cell(Column::UserName).ok_or_else(|| Reason::NoUserName.at(row.number, ""))?;
    let is_sum = folded_name(name).split([' ', ':']).next().is_some_and(|word| SUMS.contains(&word));
    let has_only_numbers = filled().all(|(column, cell)| *column == Column::UserName || cell.parse::<f64>().is_ok());
    let is_note = name.starts_with('#') || name.contains(": ") || !name.contains(char::is_alphanumeric);
    if is_note || (is_sum && has_only_numbers) {
        return Err(Reason::NotAPerson.at(row.number, name));
    }
    let role = |name: &str| {
        let known = cell_values::own_role(name).or_else(|| cell_values::school_role(name));
        known.ok_or_else(|| Reason::UnknownRole.at(row.number, name))
    };
    let display_name = display_name_in(row, &header.columns).filter(|name| !cell_text::is_damaged(name));
    let former_display_name = display_name_in(row, &header.own_columns)
        .or_else(|| filled_cell(row, &header.own_columns, Column::UserName).map(str::to_owned))
        .filter(|former| display_name.as_ref() != Some(former));
    let groups = filled().filter(|(column, _)| matches!(column, Column::Group | Column::Groups));
    let group =
        |(column, text): (&Column, &String)| GroupCell { text: text.clone(), is_list: *column == Column::Groups };
    Ok(PersonRow {
        number: row.number,
        name: name.to_owned(),
        display_name,
        former_display_name,
        is_name_optional,
        role: cell(Column::Role).map(role).transpose()?,
        groups: groups.map(group).collect(),
        email: header.email_column.and_then(|index| row.cells.get(index)).filter(|cell| !cell.is_empty()).cloned(),
    })
}

/// Refuses rows whose cells may stand in the wrong columns.
fn check_shape(header: &Header, row: &Row) -> Result<(), RowProblem> {
    if row.has_open_quote {
        return Err(Reason::OpenQuote.at(row.number, ""));
    }
    let named = header.row.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1);
    if let Some(surplus) = row.cells.iter().skip(named).find(|cell| !cell.is_empty()) {
        return Err(Reason::CellCount.at(row.number, surplus));
    }
    match row.cells.as_slice() {
        [only] if named > 1 && only.contains([',', ';']) => Err(Reason::CellCount.at(row.number, only)),
        [only] if named > 1 && only.contains(' ') => Err(Reason::NotAPerson.at(row.number, only)),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod other_systems;
#[cfg(test)]
mod tests;
