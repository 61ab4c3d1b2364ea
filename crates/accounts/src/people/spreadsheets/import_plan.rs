//! Decides what an import does with each row of a file.

use std::collections::{BTreeSet, HashMap};

use triton_api::rest::{
    account::{GROUPS_MAX, folded_name},
    people::{ImportNote, ImportedPerson, PeopleImport, RowProblem},
};
use triton_spreadsheet::{LIST_SEPARATORS, misreadings};

use super::{
    import_note::Note,
    people_file::{GroupCell, LeftOut, PeopleFile, PersonRow},
    row_problem::Reason,
};
use crate::{
    people::{
        names::{checked_group, checked_visible_name, group_look, is_reserved},
        users::USERS_MAX,
    },
    records::UserRecord,
};

const PROBLEMS_MAX: usize = 100;

/// The people by the folded form of their user name.
pub(crate) fn by_name(users: &[UserRecord]) -> HashMap<String, &UserRecord> {
    users.iter().map(|user| (folded_name(&user.name), user)).collect()
}

/// The preview of an import into an installation with these people and groups.
pub(crate) fn plan(file: PeopleFile, users: &[UserRecord], groups: &BTreeSet<String>) -> PeopleImport {
    let mut planner = Planner {
        users: by_name(users),
        groups,
        spellings: groups.iter().map(|group| (group_look(group), group.clone())).collect(),
        first_rows: HashMap::new(),
        free_accounts: (USERS_MAX as usize).saturating_sub(users.len()),
        notes: Vec::new(),
    };
    let mut import =
        PeopleImport { ignored_columns: file.ignored_columns, notes: file.notes, ..PeopleImport::default() };
    for LeftOut { number, name, cause } in file.left_out {
        let is_active = planner.users.get(&folded_name(&name)).is_some_and(|user| !user.disabled);
        let note = if is_active { Note::KeepsAccount } else { Note::LeftOut };
        import.notes.push(note.at(number, &name, &cause));
    }
    for row in file.rows {
        match row.and_then(|row| planner.person(row)) {
            Ok(person) => import.people.push(person),
            Err(problem) => import.problems.push(problem),
        }
    }
    import.notes.append(&mut planner.notes);
    import.notes.sort_by_key(|note| note.row);
    import.problems.truncate(PROBLEMS_MAX);
    let named: BTreeSet<String> = import.people.iter().flat_map(|person| person.groups.clone()).collect();
    import.new_groups = named.difference(groups).cloned().collect();
    import
}

struct Planner<'a> {
    users: HashMap<String, &'a UserRecord>,
    groups: &'a BTreeSet<String>,
    /// The first spelling of each group, so that `7B` and `7b` do not become two.
    spellings: HashMap<String, String>,
    first_rows: HashMap<String, usize>,
    free_accounts: usize,
    notes: Vec<ImportNote>,
}

impl Planner<'_> {
    fn person(&mut self, row: PersonRow) -> Result<ImportedPerson, RowProblem> {
        let PersonRow { number, name, display_name, former_display_name, is_name_optional, role, groups, mut email } =
            row;
        let is_bad = |name: &&String| checked_visible_name(name, "name").is_err();
        let display_name = display_name.filter(|name| !(is_name_optional && is_bad(&name)));
        let is_name_checked = display_name.is_some() && !is_name_optional;
        if let Some(bad) = display_name.iter().chain([&name]).find(is_bad).or(is_reserved(&name).then_some(&name)) {
            return Err(Reason::BadName.at(number, bad));
        }
        let first_row = *self.first_rows.entry(folded_name(&name)).or_insert(number);
        if first_row != number {
            return Err(Reason::RepeatedPerson { first_row }.at(number, &name));
        }
        let groups = self.groups_of(&groups, number)?;
        let user = self.users.get(&folded_name(&name)).copied();
        let former_groups = user.map_or(&[][..], |user| &user.groups);
        let added_groups: Vec<String> = groups.iter().filter(|group| !former_groups.contains(group)).cloned().collect();
        if let Some(surplus) = added_groups.get(GROUPS_MAX.saturating_sub(former_groups.len())) {
            return Err(Reason::BadGroup.at(number, surplus));
        }
        let (name, display_name, role) = if let Some(user) = user {
            let differs = |given: &str| !is_same_name(given, &user.display_name);
            // Otherwise, a namesake would get the groups, and the person in the file would get no account.
            let is_other = display_name.as_deref().is_none_or(differs);
            if is_name_checked && is_other && former_display_name.as_deref().is_none_or(differs) {
                return Err(Reason::OtherPerson.at(number, &name));
            }
            email.take_if(|_| user.email.is_some());
            // An address can reset the password, so a user name alone must not bring it to an account.
            if let Some(address) = email.take_if(|_| is_other) {
                self.notes.push(Note::UnmatchedEmail.at(number, &address, &name));
            }
            (user.name.clone(), user.display_name.clone(), user.role)
        } else {
            self.free_accounts =
                self.free_accounts.checked_sub(1).ok_or_else(|| Reason::TooManyPeople.at(number, ""))?;
            (name.clone(), display_name.unwrap_or(name), role.unwrap_or_default())
        };
        let is_new = user.is_none();
        Ok(ImportedPerson { row: number, name, display_name, role, groups, is_new, added_groups, email, link: None })
    }

    fn groups_of(&mut self, cells: &[GroupCell], row: usize) -> Result<Vec<String>, RowProblem> {
        let mut groups = BTreeSet::new();
        for GroupCell { text, is_list } in cells {
            let is_one = !text.contains(LIST_SEPARATORS) || self.spellings.contains_key(&group_look(text));
            if !is_one && !is_list {
                return Err(Reason::SeveralGroups.at(row, text));
            }
            let names = text.split(|letter| !is_one && LIST_SEPARATORS.contains(&letter));
            for name in names.filter(|name| !name.trim().is_empty()) {
                let name = checked_group(name).map_err(|_| Reason::BadGroup.at(row, name))?;
                let is_exact = self.groups.contains(&name);
                groups.insert(if is_exact {
                    name
                } else {
                    self.spellings.entry(group_look(&name)).or_insert(name).clone()
                });
            }
        }
        Ok(groups.into_iter().collect())
    }
}

fn is_same_name(given: &str, stored: &str) -> bool {
    let stored = folded_name(stored);
    folded_name(given) == stored || misreadings(given).iter().any(|spelling| folded_name(spelling) == stored)
}

#[cfg(test)]
mod tests {
    use triton_api::rest::account::Role;

    use super::*;
    use crate::people::spreadsheets::people_file;

    fn preview(file: &str) -> PeopleImport {
        let anna = UserRecord::new(
            "anna".to_owned(),
            "Anna Berg".to_owned(),
            Role::Creator,
            vec!["7b".to_owned()],
            jiff::Timestamp::now(),
        );
        let groups = ["7b", "Art, advanced"].map(str::to_owned).into();
        plan(people_file::read(file.as_bytes(), jiff::Timestamp::now()).unwrap(), &[anna], &groups)
    }

    #[test]
    fn existing_people_only_gain_groups_and_groups_keep_their_spelling() {
        let import = preview("user;groups;role\nANNA;7B, Choir;admin\nben;choir;\ncem;art, advanced;");
        let [anna, ben, cem] = import.people.try_into().unwrap();
        assert_eq!((anna.is_new, anna.role, anna.added_groups), (false, Role::Creator, vec!["Choir".to_owned()]));
        assert_eq!((ben.is_new, ben.role, ben.groups), (true, Role::Viewer, vec!["Choir".to_owned()]));
        assert_eq!(cem.groups, ["Art, advanced"]);
        assert_eq!(import.new_groups, ["Choir"]);
    }

    #[test]
    fn the_columns_that_the_page_asks_for_have_no_note() {
        assert_eq!(preview("User name;Name;Group;Role;E-mail\nanna;Anna Berg;7b;viewer;anna@example.com").notes, []);
    }

    #[test]
    fn everything_that_is_skipped_or_guessed_has_a_note() {
        let import = preview(
            "Our school\nlogin_id;role;exitDate\nanna;;01.02.2020\nben;;01.02.2020\ncem;teacher;\ndan;teacher;soon\n\
             eva;administrator;",
        );
        let notes: Vec<_> = import.notes.iter().map(|note| (note.row, &*note.reason, &*note.context)).collect();
        let expected = [
            (1, "skipped-row", ""),
            (2, "guessed-column", "user-name"),
            (2, "guessed-column", "account-status"),
            (3, "keeps-account", "exitDate: 01.02.2020"),
            (4, "left-out", "exitDate: 01.02.2020"),
            (5, "guessed-role", "creator"),
            (6, "unclear-date", "exitDate: soon"),
            (7, "guessed-role", "creator"),
        ];
        assert_eq!(notes, expected);
        assert_eq!(import.people.iter().map(|person| person.role).collect::<Vec<_>>(), [Role::Creator; 3]);
    }

    #[test]
    fn file_that_once_gave_only_user_names_can_be_imported_again() {
        let ida = UserRecord::new(
            "BergIda".to_owned(),
            "BergIda".to_owned(),
            Role::Viewer,
            Vec::new(),
            jiff::Timestamp::now(),
        );
        let file =
            people_file::read(b"name,longName,foreName,klasse.name\nBergIda,Berg,Ida,7b", jiff::Timestamp::now())
                .unwrap();
        assert_eq!(plan(file, &[ida], &BTreeSet::new()).people[0].added_groups, ["7b"]);
    }

    #[test]
    fn account_with_a_part_of_the_name_is_no_namesake() {
        for (text, former) in [
            ("Username,Forename,Surname,Class\nida,Ida,Berg,7b", "Berg"),
            ("Benutzername;Vorname;Langname\nida;Ida;Berg", "Ida"),
            ("username,Member Name\nida,Ida Berg", "ida"),
        ] {
            for (stored, problems) in [(former, 0), ("Ida Berg", 0), ("Ida Roth", 1)] {
                let ida = UserRecord::new(
                    "ida".to_owned(),
                    stored.to_owned(),
                    Role::Viewer,
                    Vec::new(),
                    jiff::Timestamp::now(),
                );
                let import =
                    plan(people_file::read(text.as_bytes(), jiff::Timestamp::now()).unwrap(), &[ida], &BTreeSet::new());
                assert_eq!(import.problems.len(), problems, "{stored}: {text}");
            }
        }
    }

    #[test]
    fn existing_account_takes_an_address_only_with_a_matching_display_name() {
        let now = jiff::Timestamp::now();
        for (text, stored, takes_address) in [
            ("User name,Name,E-mail\nida,Ida Berg,ida@s.example", "Ida Berg", true),
            ("User name,E-mail\nida,ida@s.example", "Ida Berg", false),
            ("User name,E-mail\nida,ida@s.example", "ida", false),
            ("username,Member Name,E-mail\nida,Ida Roth,ida@s.example", "ida", false),
        ] {
            let ida = UserRecord::new("ida".to_owned(), stored.to_owned(), Role::Viewer, Vec::new(), now);
            let import = plan(people_file::read(text.as_bytes(), now).unwrap(), &[ida], &BTreeSet::new());
            assert_eq!(import.people[0].email.is_some(), takes_address, "{stored}: {text}");
            assert_eq!(import.notes.iter().any(|note| note.reason == "unmatched-email"), !takes_address, "{text}");
        }
    }

    #[test]
    fn foreign_group_column_can_have_lists() {
        assert_eq!(preview("user;cohort1\nben;A, B").people[0].groups, ["A", "B"]);
    }

    #[test]
    fn every_ambiguous_row_is_named() {
        let long = "x".repeat(513);
        let import = preview(&format!("user;name;group\nanna;Anna Roth\nben;\nBen;\nlocal;\ncem;;7b, 7c\ndan;;{long}"));
        let problems: Vec<_> = import.problems.iter().map(|problem| (problem.row, problem.reason.as_str())).collect();
        let expected =
            [(2, "other-person"), (4, "repeated-person"), (5, "bad-name"), (6, "several-groups"), (7, "bad-group")];
        assert_eq!(problems, expected);
    }
}
