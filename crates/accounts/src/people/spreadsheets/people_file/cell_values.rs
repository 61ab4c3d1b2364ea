//! Recognises roles, and the marks of people who have left.

use jiff::civil::Date;
use triton_api::rest::account::{Role, folded_name};

use super::columns::{Column, is_among, letters};

const OWN_ROLES: [(Role, &str); 3] = [
    (
        Role::Viewer,
        "viewer zusehen zuschauer zuschauerin betrachter betrachterin spectateur spectatrice espectador espectadora",
    ),
    (Role::Creator, "creator hochladen ersteller erstellerin créateur créatrice creador creadora"),
    (
        Role::Admin,
        "admin administrator administratorin verwalten administrateur administratrice administrador administradora",
    ),
];
const SCHOOL_ROLES: [(Role, &str); 2] = [
    (
        Role::Viewer,
        "student pupil parent guardian relative aide proctor schüler schülerin studentin eltern élève eleve \
         étudiant étudiante alumno alumna estudiante padre madre",
    ),
    (
        Role::Creator,
        "teacher editingteacher lehrer lehrerin lehrkraft enseignant enseignante professeur professeure profesor \
         profesora docente maestro maestra",
    ),
];
const NO: &str = "0 - n no false nein falsch non faux falso nee nej não";
const YES: &str = "1 -1 x y j yes true ja wahr oui vrai sí si sì sim verdadero verdadeiro vero waar";
const INACTIVE: &str = "suspended deleted tobedeleted archived disabled deactivated inactive blocked locked bot \
                        gesperrt gelöscht archiviert deaktiviert inaktiv";
/// Release 0.4.0 imported people with these words in a column "Status", so they do not count there.
const NOT_ENABLED: &str = "inactif suspendu désactivé bloqué inactivo inactiva suspendido desactivado bloqueado baja";
const DATE_FORMATS: [&str; 5] = ["%Y-%m-%d", "%d.%m.%Y", "%d.%m.%y", "%d/%m/%Y", "%m/%d/%Y"];

/// The role with this name in the API or on the page.
pub(super) fn own_role(name: &str) -> Option<Role> {
    role_in(&OWN_ROLES, name)
}

/// The nearest role to one in a school's system.
pub(super) fn school_role(name: &str) -> Option<Role> {
    role_in(&SCHOOL_ROLES, name)
}

fn role_in(roles: &[(Role, &str)], name: &str) -> Option<Role> {
    let word = letters(name);
    roles.iter().find(|(_, words)| is_among(&word, words)).map(|(role, _)| *role)
}

/// Returns true if a filled cell says that the person is no active member, and `None` for an unclear value.
pub(super) fn excludes(column: Column, cell: &str, today: Date) -> Option<bool> {
    let word = || folded_name(cell);
    Some(match column {
        Column::Enabled => [NO, INACTIVE, NOT_ENABLED].iter().any(|words| is_among(&word(), words)),
        Column::Locked if is_among(&word(), YES) || is_among(&word(), INACTIVE) || dates(cell).next().is_some() => true,
        Column::Locked if !is_among(&word(), NO) && !is_among(&word(), "null never active aktiv") => return None,
        Column::Status => is_among(&letters(cell), INACTIVE),
        Column::ExitDate => is_past(cell, today)?,
        // Microsoft's directories mark guests from other organisations in this way.
        Column::UserName => cell.contains("#EXT#"),
        _ => false,
    })
}

/// The order of the day and the month matters only if the readings disagree.
fn is_past(cell: &str, today: Date) -> Option<bool> {
    let mut readings = dates(cell).map(|date| date < today);
    let first = readings.next()?;
    readings.all(|other| other == first).then_some(first)
}

/// All readings of a cell as a date.
fn dates(cell: &str) -> impl Iterator<Item = Date> {
    let day = cell.split([' ', 'T']).next().unwrap_or(cell);
    let readings = DATE_FORMATS.into_iter().filter_map(move |format| Date::strptime(format, day).ok());
    // Some systems write an early date for "never".
    readings.filter(|date| date.year() >= 2000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_yes_or_a_date_locks_a_person() {
        for (cells, expected) in [
            (["TRUE", "Gesperrt", "01/12/2026 10:00"], Some(true)),
            (["0", "Nein", "never"], Some(false)),
            (["n/a", "None", "0000-00-00"], None),
        ] {
            for cell in cells {
                assert_eq!(excludes(Column::Locked, cell, jiff::civil::date(2026, 6, 15)), expected, "{cell}");
            }
        }
    }

    #[test]
    fn exit_dates_count_only_if_they_are_clear() {
        for (cell, expected) in [
            ("14.06.2026", Some(true)),
            ("15.06.2026", Some(false)),
            ("31.07.27", Some(false)),
            ("2025-07-31T00:00:00Z", Some(true)),
            ("01/02/2026", Some(true)),
            ("01/12/2026", None),
            ("1970-01-01", None),
            ("summer", None),
        ] {
            assert_eq!(is_past(cell, jiff::civil::date(2026, 6, 15)), expected, "{cell}");
        }
    }
}
