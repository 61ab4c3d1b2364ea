//! The lines in which a preview tells what the import skips or guesses.

use triton_api::rest::people::ImportNote;

use super::row_problem::excerpt;

#[derive(Debug, Clone, Copy)]
pub(crate) enum Note {
    SkippedRow,
    GuessedColumn,
    GuessedRole,
    UnclearDate,
    LeftOut,
    KeepsAccount,
    SharedGroup,
    BadEmail,
    UnmatchedEmail,
}

impl Note {
    /// The note about a row; see [`ImportNote`].
    pub(crate) fn at(self, row: usize, value: &str, context: &str) -> ImportNote {
        let (value, context) = (excerpt(value), excerpt(context));
        let (reason, text) = match self {
            Self::SkippedRow => ("skipped-row", format!("\"{value}\" is skipped as a heading.")),
            Self::GuessedColumn => {
                ("guessed-column", format!("The column \"{value}\" is read as the {}.", context.replace('-', " ")))
            }
            Self::GuessedRole => ("guessed-role", format!("\"{value}\" means the role {context}, also in later rows.")),
            Self::UnclearDate => {
                ("unclear-date", format!("{value} is imported, although a date or status is unclear ({context})."))
            }
            Self::LeftOut => ("left-out", format!("{value} is left out as inactive or external ({context}).")),
            Self::KeepsAccount => (
                "keeps-account",
                format!("{value} is left out ({context}), but has an account here. Disable it if the person has left."),
            ),
            Self::BadEmail => ("bad-email", format!("\"{value}\" is skipped, because it is not an e-mail address.")),
            Self::UnmatchedEmail => (
                "unmatched-email",
                format!(
                    "The address {value} is skipped, because the account {context} may belong to somebody else. If it \
                     is the same person, add the display name from their account to the row."
                ),
            ),
            Self::SharedGroup => (
                "shared-group",
                format!("The empty group \"{value}\" has shares, which its new members get. Among them: {context}."),
            ),
        };
        ImportNote { row, reason: reason.to_owned(), value, context, detail: format!("Row {row}: {text}") }
    }
}
