//! Recognises the headers and the roles in a file of people, in English and German.

use triton_api::rest::account::{Role, folded_name};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Column {
    UserName,
    DisplayName,
    FirstName,
    LastName,
    /// The other columns decide which of the names this is.
    Name,
    Group,
    /// Each cell is a list of groups.
    Groups,
    Role,
    Ignored,
}

impl Column {
    fn of(header: &str) -> Self {
        match letters(header).as_str() {
            "username" | "user" | "login" | "loginname" | "benutzername" | "benutzer" | "nutzername"
            | "anmeldename" => Self::UserName,
            "displayname" | "fullname" | "anzeigename" | "vollständigername" => Self::DisplayName,
            "firstname" | "givenname" | "vorname" => Self::FirstName,
            "lastname" | "surname" | "familyname" | "nachname" | "familienname" => Self::LastName,
            "name" => Self::Name,
            "group" | "class" | "gruppe" | "klasse" => Self::Group,
            "groups" | "classes" | "gruppen" | "klassen" => Self::Groups,
            "role" | "roles" | "rolle" | "rollen" => Self::Role,
            _ => Self::Ignored,
        }
    }

    /// Returns true if a file can have several such columns.
    pub(super) fn may_repeat(self) -> bool {
        matches!(self, Self::Group | Self::Groups | Self::Ignored)
    }
}

/// The columns of a header. Returns `None` if none of them has user names.
pub(super) fn columns(headers: &[String]) -> Option<Vec<Column>> {
    let found: Vec<Column> = headers.iter().map(|header| Column::of(header)).collect();
    let has = |column: Column| found.contains(&column);
    // German lists have "Vorname" and "Name".
    let name = if has(Column::FirstName) && !has(Column::LastName) {
        Column::LastName
    } else if has(Column::UserName) {
        Column::DisplayName
    } else {
        Column::UserName
    };
    let columns: Vec<Column> =
        found.iter().map(|column| if *column == Column::Name { name } else { *column }).collect();
    columns.contains(&Column::UserName).then_some(columns)
}

/// The role with this name in the API or on the page.
pub(super) fn role(name: &str) -> Option<Role> {
    match letters(name).as_str() {
        "viewer" | "zusehen" | "zuschauer" | "zuschauerin" | "betrachter" | "betrachterin" => Some(Role::Viewer),
        "creator" | "hochladen" | "ersteller" | "erstellerin" => Some(Role::Creator),
        "admin" | "administrator" | "administratorin" | "verwalten" => Some(Role::Admin),
        _ => None,
    }
}

/// `User_Name*`, `user name` and `User name (required)` are the same, and so are `Group 1` and `Group 2`.
fn letters(text: &str) -> String {
    let before_note = text.split(['(', '[']).next().unwrap_or(text);
    folded_name(before_note).chars().filter(|letter| letter.is_alphabetic()).collect()
}
