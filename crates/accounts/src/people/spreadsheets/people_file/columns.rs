//! Recognises the headers in a file of people: our own, in English and German, and those of other systems.

use std::collections::HashMap;

use triton_api::rest::account::folded_name;

use super::translated_columns;

/// Two headers from the same line make a file ambiguous.
const OWN: [(Column, &str); 9] = [
    (Column::UserName, "username user login loginname benutzername benutzer nutzername anmeldename"),
    (Column::DisplayName, "fullname vollständigername"),
    (Column::DisplayName, "displayname anzeigename"),
    (Column::FirstName, "firstname givenname vorname"),
    (Column::LastName, "lastname surname familyname nachname familienname"),
    (Column::Name, "name"),
    (Column::Group, "group class gruppe klasse"),
    (Column::Groups, "groups classes gruppen klassen"),
    (Column::Role, "role roles rolle rollen"),
];

/// The preview says how it reads these headers. Of two with the same meaning, the one in the earlier line counts.
const FOREIGN: [(Column, &str); 12] = [
    (Column::UserName, "samaccountname loginid"),
    (Column::UserName, "userprincipalname benutzerprinzipalname"),
    (Column::Email, "primaryemail memberemail"),
    (Column::Email, "email emailaddress mail emailadresse"),
    (Column::DisplayName, "namefullname membername"),
    (Column::FirstName, "forename namegivenname"),
    (Column::LastName, "longname langname namefamilyname"),
    (Column::Groups, "cohort klassename groupemail"),
    (Column::Enabled, "enabled accountenabled enableduser active aktiv"),
    (
        Column::Locked,
        "suspended deleted disabled archived blocksignin blockcredential softdeletiontimestamp gesperrt gelöscht \
         deaktiviert anmeldeinformationenblockieren",
    ),
    (Column::Status, "status"),
    (Column::ExitDate, "exitdate austrittsdatum"),
];

/// Microsoft Entra translates its headers, but adds these names in brackets.
const BRACKETED: [(Column, &str); 5] = [
    (Column::UserName, "[userPrincipalName]"),
    (Column::DisplayName, "[displayName]"),
    (Column::FirstName, "[givenName]"),
    (Column::LastName, "[surname]"),
    // The header asks "Block sign in", so "Yes" means the opposite of this name.
    (Column::Locked, "[accountEnabled]"),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Column {
    UserName,
    DisplayName,
    FirstName,
    LastName,
    SecondLastName,
    /// The other columns decide which of the names this is.
    Name,
    /// The user name, if the file has no other one.
    Email,
    Group,
    /// Each cell is a list of groups.
    Groups,
    Role,
    Enabled,
    Locked,
    /// A word such as "Active" or "Suspended".
    Status,
    ExitDate,
    Ignored,
}

impl Column {
    /// Returns true if the cells become a part of the account.
    pub(super) fn is_stored(self) -> bool {
        !matches!(self, Self::Enabled | Self::Locked | Self::Status | Self::ExitDate | Self::Ignored)
    }

    /// Returns true for the display name and its parts.
    pub(super) fn is_name(self) -> bool {
        matches!(self, Self::DisplayName | Self::FirstName | Self::LastName | Self::SecondLastName)
    }

    /// Returns true if a file can have several such columns.
    pub(super) fn may_repeat(self) -> bool {
        matches!(self, Self::Group | Self::Groups) || !self.is_stored()
    }

    /// The name in the API of the meaning that was guessed for this header. `None` if there was no need to guess.
    pub(super) fn guessed_meaning(self, header: &str) -> Option<&'static str> {
        let (column, rank) = look_up(header);
        let meaning = match self {
            Self::UserName => "user-name",
            Self::DisplayName => "display-name",
            Self::FirstName => "first-name",
            Self::LastName | Self::SecondLastName => "last-name",
            Self::Group | Self::Groups => "group",
            Self::Enabled | Self::Locked | Self::Status | Self::ExitDate => "account-status",
            Self::Name | Self::Email | Self::Role | Self::Ignored => return None,
        };
        // The page and the guide ask for a column "Name" beside the user name.
        let is_as_asked = column == self || (column == Column::Name && self == Self::DisplayName);
        (!is_as_asked || rank >= OWN.len()).then_some(meaning)
    }
}

/// The columns of a header. Returns `None` if none of them has user names.
pub(super) fn columns(headers: &[String]) -> Option<Vec<Column>> {
    // A row with an address describes a person, even if another cell says "User".
    if headers.iter().any(|header| is_address(before_note(header).trim())) {
        return None;
    }
    let found: Vec<_> = headers.iter().map(|header| look_up(header)).collect();
    // A foreign header must not change the accounts that a file named in release 0.2.0.
    let own_name = own_columns(headers).into_iter().zip(&found).find(|(_, (column, _))| *column == Column::Name);
    let name = own_name.map_or_else(|| meaning_of_name(&found), |(meaning, _)| meaning);
    // In Moodle, `role1` is the role in `course1`.
    let is_numbered = |header: &str| header.ends_with(|letter: char| letter.is_ascii_digit());
    let has_courses = headers.iter().any(|header| is_numbered(header) && letters(header) == "course");
    let settled = found.into_iter().zip(headers).map(|((column, rank), header)| match column {
        Column::Name => (name, rank),
        // An address ranks behind all other user names.
        Column::Email if translated_columns::has_user_names(headers) => (Column::Ignored, rank),
        Column::Email => (Column::UserName, rank + FOREIGN.len() + BRACKETED.len()),
        Column::Role if has_courses && is_numbered(header) => (Column::Ignored, rank),
        _ => (column, rank),
    });
    let mut columns = without_runners_up(&settled.collect::<Vec<_>>());
    translated_columns::add(&mut columns, headers);
    columns.contains(&Column::UserName).then_some(columns)
}

/// The place of the column with people's addresses. It may give the user names, too.
pub(super) fn email_column(headers: &[String]) -> Option<usize> {
    let rank = |header: &str| match look_up(header) {
        (Column::Email, rank) => Some(rank),
        _ if translated_columns::is_email(header) => Some(usize::MAX),
        // These never give user names.
        _ => is_among(&letters(header), "addressemail mailadresse").then_some(usize::MAX - 1),
    };
    headers.iter().enumerate().filter_map(|(index, header)| Some((rank(header)?, index))).min().map(|(_, index)| index)
}

/// The columns without the foreign headers, as release 0.2.0 read them. Empty if none of them has user names.
pub(super) fn own_columns(headers: &[String]) -> Vec<Column> {
    let own = |(column, rank): (Column, usize)| (if rank < OWN.len() { column } else { Column::Ignored }, rank);
    let found: Vec<_> = headers.iter().map(|header| own(look_up(header))).collect();
    let name = meaning_of_name(&found);
    let settled: Vec<_> = found.iter().map(|&(column, _)| if column == Column::Name { name } else { column }).collect();
    if settled.contains(&Column::UserName) { settled } else { Vec::new() }
}

/// Returns true if release 0.4.0 found user names under these headers, but no display names.
pub(super) fn gave_only_user_names(headers: &[String]) -> bool {
    let found: Vec<Column> = headers.iter().map(|header| look_up(header).0).collect();
    found.iter().any(|column| matches!(column, Column::UserName | Column::Email))
        && !translated_columns::has_user_names(headers)
        && !found.iter().any(|column| column.is_name() || *column == Column::Name)
}

fn is_address(cell: &str) -> bool {
    let Some((mailbox, domain)) = cell.split_once('@') else { return false };
    // Microsoft Graph has headers such as `manager@odata.type`.
    !mailbox.is_empty() && !cell.contains(char::is_whitespace) && domain.contains('.') && !domain.starts_with("odata.")
}

/// The meaning of a header, and its line in the tables.
fn look_up(header: &str) -> (Column, usize) {
    let word = letters(header);
    let named = OWN.into_iter().chain(FOREIGN).map(|(column, words)| (column, is_among(&word, words)));
    let bracketed = BRACKETED.into_iter().map(|(column, name)| (column, header.contains(name)));
    let found = named.chain(bracketed).enumerate().find(|(_, (_, is_match))| *is_match);
    found.map_or((Column::Ignored, 0), |(rank, (column, _))| (column, rank))
}

fn meaning_of_name(found: &[(Column, usize)]) -> Column {
    let has = |wanted: Column| found.iter().any(|(column, _)| *column == wanted);
    // German lists have "Vorname" and "Name".
    let has_own_first_name = found.iter().any(|(column, rank)| *column == Column::FirstName && *rank < OWN.len());
    if has_own_first_name && !has(Column::LastName) {
        Column::LastName
    } else if has(Column::UserName) {
        Column::DisplayName
    } else {
        Column::UserName
    }
}

/// Ignores the columns whose meaning a better one has. A tie of our own headers stays, so that the file is refused.
fn without_runners_up(found: &[(Column, usize)]) -> Vec<Column> {
    let mut best = HashMap::new();
    for (index, &(column, rank)) in found.iter().enumerate() {
        let leader = best.entry(column).or_insert((rank, index));
        *leader = (rank, index).min(*leader);
    }
    let kept = found.iter().enumerate().map(|(index, &(column, rank))| {
        let (best_rank, best_index) = best[&column];
        let is_kept = column.may_repeat() || index == best_index || (rank == best_rank && rank < OWN.len());
        if is_kept { column } else { Column::Ignored }
    });
    kept.collect()
}

/// Returns true if a list with spaces between its words has this one.
pub(super) fn is_among(word: &str, words: &str) -> bool {
    words.split(' ').any(|other| other == word)
}

/// `User_Name*`, `user name` and `User name (required)` are the same, and so are `Group 1` and `Group 2`.
pub(super) fn letters(text: &str) -> String {
    folded_name(before_note(text)).chars().filter(|letter| letter.is_alphabetic()).collect()
}

fn before_note(text: &str) -> &str {
    text.split(['(', '[']).next().unwrap_or(text)
}
