//! Reads people from the CSV file of a spreadsheet.

use std::cmp::Reverse;

use triton_api::rest::{
    account::{Role, folded_name},
    people::{IMPORTED_PEOPLE_MAX, RowProblem},
};

use super::{
    cell_text,
    columns::{self, Column},
    row_problem::Reason,
};

const SEPARATORS: [u8; 3] = *b"\t;,";
/// The header is among the first rows that are not empty.
const HEADER_ROWS_MAX: usize = 50;
/// The first words of rows that sum up a list.
const SUMS: [&str; 6] = ["total", "sum", "count", "summe", "gesamt", "anzahl"];

#[derive(Debug)]
pub(super) struct PeopleFile {
    pub(super) separator: u8,
    pub(super) ignored_columns: Vec<String>,
    pub(super) rows: Vec<Result<PersonRow, RowProblem>>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct PersonRow {
    pub(super) number: usize,
    pub(super) name: String,
    pub(super) display_name: Option<String>,
    pub(super) role: Option<Role>,
    pub(super) groups: Vec<GroupCell>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct GroupCell {
    pub(super) text: String,
    /// True if the header says that the cell can have several groups.
    pub(super) is_list: bool,
}

/// A row that is not empty.
struct Row {
    number: usize,
    cells: Vec<String>,
    has_open_quote: bool,
}

struct Header {
    separator: u8,
    row: Row,
    columns: Vec<Column>,
}

/// Reads a file. Returns an error if the problem concerns all rows.
pub(super) fn read(file: &[u8]) -> Result<PeopleFile, RowProblem> {
    let text = cell_text::decode(file);
    // Files of Excel, LibreOffice and Numbers are ZIP archives or other binary formats.
    if file.starts_with(b"PK\x03\x04") || text.contains('\0') {
        return Err(Reason::NotCsv.at(1, ""));
    }
    let header = find_header(&text).ok_or_else(|| Reason::NoHeader.at(1, ""))?;
    let mut ignored_columns = Vec::new();
    for (index, (column, name)) in header.columns.iter().zip(&header.row.cells).enumerate() {
        if !column.may_repeat() && header.columns[..index].contains(column) {
            return Err(Reason::RepeatedColumn.at(header.row.number, name));
        }
        if *column == Column::Ignored && !name.is_empty() {
            ignored_columns.push(name.clone());
        }
    }
    // Lists that were pasted together repeat their header.
    let is_of_person = |row: &Row| row.number > header.row.number && row.cells != header.row.cells;
    let rows: Vec<Row> = rows(&text, header.separator).filter(is_of_person).take(IMPORTED_PEOPLE_MAX + 1).collect();
    if let Some(surplus) = rows.get(IMPORTED_PEOPLE_MAX) {
        return Err(Reason::TooManyPeople.at(surplus.number, ""));
    }
    if rows.is_empty() {
        let reason = if header.row.has_open_quote { Reason::OpenQuote } else { Reason::NoPeople };
        return Err(reason.at(header.row.number, ""));
    }
    let rows = rows.iter().map(|row| person(&header, row)).collect();
    Ok(PeopleFile { separator: header.separator, ignored_columns, rows })
}

/// Finds the separator and the row that give the most known columns.
fn find_header(text: &str) -> Option<Header> {
    let candidates = SEPARATORS.into_iter().flat_map(|separator| {
        let header = move |row: Row| Some(Header { separator, columns: columns::columns(&row.cells)?, row });
        rows(text, separator).take(HEADER_ROWS_MAX).filter_map(header)
    });
    candidates.max_by_key(|Header { separator, row, columns }| {
        let known = columns.iter().filter(|column| **column != Column::Ignored).count();
        (known, Reverse(row.number), columns.len(), text.matches(char::from(*separator)).count())
    })
}

fn rows(text: &str, separator: u8) -> impl Iterator<Item = Row> {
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
        Some(Row { number, cells: record.iter().map(unquoted).collect(), has_open_quote })
    });
    all.filter(|row| row.cells.iter().any(|cell| !cell.is_empty()))
}

/// The reader keeps the quotation marks of a cell if a space comes before them.
fn unquoted(cell: &str) -> String {
    let inner = cell.strip_prefix(' ').and_then(|rest| rest.trim().strip_prefix('"')?.strip_suffix('"'));
    inner.map_or_else(|| cell_text::read(cell), |inner| cell_text::read(&inner.replace("\"\"", "\"")))
}

fn person(header: &Header, row: &Row) -> Result<PersonRow, RowProblem> {
    check_shape(header, row)?;
    let filled = || header.columns.iter().zip(&row.cells).filter(|(_, cell)| !cell.is_empty());
    if let Some((_, cell)) = filled().find(|(column, cell)| **column != Column::Ignored && cell_text::is_damaged(cell))
    {
        return Err(Reason::DamagedText.at(row.number, cell));
    }
    let cell = |wanted: Column| filled().find(|(column, _)| **column == wanted).map(|(_, cell)| cell.as_str());
    let name = cell(Column::UserName).ok_or_else(|| Reason::NoUserName.at(row.number, ""))?;
    let is_sum = folded_name(name).split([' ', ':']).next().is_some_and(|word| SUMS.contains(&word));
    let has_only_numbers = filled().all(|(column, cell)| *column == Column::UserName || cell.parse::<f64>().is_ok());
    let is_note = name.starts_with('#') || name.contains(": ") || !name.contains(char::is_alphanumeric);
    if is_note || (is_sum && has_only_numbers) {
        return Err(Reason::NotAPerson.at(row.number, name));
    }
    let role = |name: &str| columns::role(name).ok_or_else(|| Reason::UnknownRole.at(row.number, name));
    let parts: Vec<&str> = [Column::FirstName, Column::LastName].into_iter().filter_map(cell).collect();
    let groups = filled().filter(|(column, _)| matches!(column, Column::Group | Column::Groups));
    let group =
        |(column, text): (&Column, &String)| GroupCell { text: text.clone(), is_list: *column == Column::Groups };
    Ok(PersonRow {
        number: row.number,
        name: name.to_owned(),
        display_name: cell(Column::DisplayName).map(str::to_owned).or((!parts.is_empty()).then(|| parts.join(" "))),
        role: cell(Column::Role).map(role).transpose()?,
        groups: groups.map(group).collect(),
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
mod tests {
    use rand::{Rng as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _, seq::SliceRandom as _};

    use super::*;

    fn people(file: &str) -> Vec<(String, Option<String>)> {
        let rows = read(file.as_bytes()).unwrap().rows.into_iter().map(Result::unwrap);
        rows.map(|row| (row.name, row.display_name)).collect()
    }

    #[test]
    fn other_columns_decide_what_name_means() {
        for (file, name, display_name) in [
            ("Name\nAnna Berg", "Anna Berg", None),
            ("Name,Login\nAnna Berg,anna", "anna", Some("Anna Berg")),
            ("name,display_name\nanna,Anna Berg", "anna", Some("Anna Berg")),
            ("Name;Vorname;Benutzername\nBerg;Anna;anna", "anna", Some("Anna Berg")),
            ("User name, Name\nanna, \"Anna Berg\"", "anna", Some("Anna Berg")),
        ] {
            assert_eq!(people(file), [(name.to_owned(), display_name.map(str::to_owned))], "{file}");
        }
    }

    #[test]
    fn ambiguous_files_are_refused_with_the_row() {
        let too_many = format!("user\n{}", "anna\n".repeat(IMPORTED_PEOPLE_MAX + 1));
        for (file, reason, row) in [
            ("PK\u{3}\u{4}", "not-csv", 1),
            ("anna,7b\nben,7b", "no-header", 1),
            ("Vorname;Name\nAnna;Berg", "no-header", 1),
            ("7b\n\nLogin;Benutzername\na;b", "repeated-column", 3),
            ("user,group\n,\n", "no-people", 1),
            (&too_many, "too-many-people", IMPORTED_PEOPLE_MAX + 2),
            ("user,note\nanna,\"new\nben,old\n", "open-quote", 2),
            ("user,name,\n\nanna,Berg, Anna", "cell-count", 3),
            ("user,group\nanna;7b", "cell-count", 2),
            ("user,note\nanna,\"two\nlines\"\n,x", "no-user-name", 3),
            ("user,role\r\n\r\nanna,teacher", "unknown-role", 3),
            ("user,group\nanna,7b\nTotal,1", "not-a-person", 3),
            ("user,group\nanna,7b\nPrinted on Monday", "not-a-person", 3),
            ("user,group\nanna,7b\n---,---", "not-a-person", 3),
            ("user\nJÃ¼rgen", "damaged-text", 2),
        ] {
            let rows = read(file.as_bytes()).and_then(|file| file.rows.into_iter().collect::<Result<Vec<_>, _>>());
            let problem = rows.unwrap_err();
            assert_eq!((problem.reason.as_str(), problem.row), (reason, row), "{file}");
        }
    }

    /// A row in the way of a random spreadsheet.
    fn line(cells: [&str; 4], order: [usize; 4], separator: &str, rng: &mut StdRng) -> String {
        let cell = |index: usize| match cells[index] {
            text if text.contains([',', ';', '"']) || rng.random() => format!("\"{}\"", text.replace('"', "\"\"")),
            text => text.to_owned(),
        };
        order.map(cell).join(separator)
    }

    fn encoded(text: &str, rng: &mut StdRng) -> Vec<u8> {
        let marked = format!("{}{text}", ["", "\u{feff}"].choose(rng).unwrap());
        match rng.random_range(0..4) {
            0 => marked.into_bytes(),
            1 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            2 => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            _ => encoding_rs::WINDOWS_1252.encode(text).0.into_owned(),
        }
    }

    #[test]
    fn every_form_of_a_table_gives_the_same_people() {
        let headers = [["User name", "Display name", "Group", "Role"], ["BENUTZERNAME", "Name", "gruppe", "Rolle"]];
        let names = ["Jürgen Groß", "Berg, Anna", "Zoë \"Zo\" O’Neil", "a;b", "René"];
        for seed in 0..500 {
            let rng = &mut StdRng::seed_from_u64(seed);
            let (separator, mut order) = (*[",", ";", "\t"].choose(rng).unwrap(), [0, 1, 2, 3]);
            order.shuffle(rng);
            let mut lines = ["Class 7b, autumn; names", ""].map(str::to_owned)[..rng.random_range(0..3)].to_vec();
            lines.push(line(*headers.choose(rng).unwrap(), order, separator, rng));
            let mut expected = Vec::new();
            for index in 0..rng.random_range(1..6) {
                lines.extend((0..rng.random_range(0..3)).map(|empty| separator.repeat(3 * empty)));
                let (name, display_name) = (format!("pupil{index}"), *names.choose(rng).unwrap());
                lines.push(line([&name, display_name, "7b", "Creator"], order, separator, rng));
                let groups = vec![GroupCell { text: "7b".to_owned(), is_list: false }];
                let (display_name, role) = (Some(display_name.to_owned()), Some(Role::Creator));
                expected.push(Ok(PersonRow { number: lines.len(), name, display_name, role, groups }));
            }
            let text = lines.join(["\n", "\r\n", "\r"].choose(rng).unwrap());
            let mut file = encoded(&text, rng);
            assert_eq!(read(&file).unwrap().rows, expected, "seed {seed}: {text}");

            // A damaged file never panics, and never yields a person without a name.
            for _ in 0..3 {
                let index = rng.random_range(0..file.len());
                file[index] = *[b'"', b'\n', b',', 0, 0xff, rng.random()].choose(rng).unwrap();
            }
            let rows = read(&file).map(|file| file.rows).unwrap_or_default();
            assert!(rows.iter().flatten().all(|row| !row.name.is_empty()), "seed {seed}");
        }
    }
}
