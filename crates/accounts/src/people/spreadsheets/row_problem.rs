//! The reasons why a file of people cannot be imported, and their messages.

use triton_api::rest::{
    account::{GROUP_CHARS_MAX, GROUPS_MAX, NAME_CHARS_MAX},
    people::{IMPORTED_PEOPLE_MAX, RowProblem},
};

use crate::people::users::USERS_MAX;

/// The number of characters of a cell that a message repeats.
const VALUE_CHARS_MAX: usize = 80;

#[derive(Debug, Clone, Copy)]
pub(crate) enum Reason {
    NotCsv,
    NoHeader,
    RepeatedColumn,
    NoPeople,
    TooManyPeople,
    OpenQuote,
    CellCount,
    DamagedText,
    NoUserName,
    BadName,
    NotAPerson,
    UnknownRole,
    SeveralGroups,
    BadGroup,
    RepeatedPerson { first_row: usize },
    OtherPerson,
}

impl Reason {
    /// The problem in a row. `value` is the cell that causes it.
    pub(crate) fn at(self, row: usize, value: &str) -> RowProblem {
        let value = excerpt(value);
        RowProblem { row, reason: self.name().to_owned(), detail: format!("Row {row}: {}", self.text(&value)), value }
    }

    fn name(self) -> &'static str {
        match self {
            Self::NotCsv => "not-csv",
            Self::NoHeader => "no-header",
            Self::RepeatedColumn => "repeated-column",
            Self::NoPeople => "no-people",
            Self::TooManyPeople => "too-many-people",
            Self::OpenQuote => "open-quote",
            Self::CellCount => "cell-count",
            Self::DamagedText => "damaged-text",
            Self::NoUserName => "no-user-name",
            Self::BadName => "bad-name",
            Self::NotAPerson => "not-a-person",
            Self::UnknownRole => "unknown-role",
            Self::SeveralGroups => "several-groups",
            Self::BadGroup => "bad-group",
            Self::RepeatedPerson { .. } => "repeated-person",
            Self::OtherPerson => "other-person",
        }
    }

    fn text(self, value: &str) -> String {
        match self {
            Self::NotCsv => "This is not a CSV file. Save the table as CSV in your spreadsheet.".to_owned(),
            Self::NoHeader => "No column has the header \"User name\" or \"Benutzername\". Add this header.".to_owned(),
            Self::RepeatedColumn => format!("The column \"{value}\" means the same as an earlier one. Remove one."),
            Self::NoPeople => "There is nobody below the header.".to_owned(),
            Self::TooManyPeople => {
                format!("A file can have {IMPORTED_PEOPLE_MAX} people, and an installation {USERS_MAX}.")
            }
            Self::OpenQuote => "A quotation mark is not closed. Close it, or remove it.".to_owned(),
            Self::CellCount => format!(
                "The cells do not match the header at \"{value}\". Use the header's separator, and put quotation marks \
                 around cells that contain it."
            ),
            Self::DamagedText => format!("\"{value}\" has damaged letters. Correct them, and save the file as UTF-8."),
            Self::NoUserName => "The user name is missing. Add one, or remove the row.".to_owned(),
            Self::BadName => format!(
                "The name \"{value}\" is reserved, or is not one line of at most {NAME_CHARS_MAX} characters. Change it."
            ),
            Self::NotAPerson => format!("\"{value}\" looks like a note or a sum, not like a person. Remove the row."),
            Self::UnknownRole => format!("\"{value}\" is not a role. Write viewer, creator or admin."),
            Self::SeveralGroups => format!(
                "\"{value}\" could be one group or several. For several, name the column \"Groups\". For one, create \
                 the group first."
            ),
            Self::BadGroup => format!(
                "\"{value}\" does not fit. A person can be in {GROUPS_MAX} groups, whose names are one line of at most \
                 {GROUP_CHARS_MAX} characters."
            ),
            Self::RepeatedPerson { first_row } => {
                format!("The user name \"{value}\" is also in row {first_row}. Change or remove one of the rows.")
            }
            Self::OtherPerson => format!(
                "The user name \"{value}\" belongs to somebody with another name. Choose another user name. If it is \
                 the same person, use the name from their account."
            ),
        }
    }
}

/// The beginning of a cell, on one line.
pub(crate) fn excerpt(cell: &str) -> String {
    cell.chars().take(VALUE_CHARS_MAX).map(|letter| if letter.is_control() { ' ' } else { letter }).collect()
}
