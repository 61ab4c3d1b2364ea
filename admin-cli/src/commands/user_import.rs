//! `tritonctl user import`.

use std::{
    fs::{File, OpenOptions},
    io::{Read as _, Write as _},
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
};

use clap::Args;
use triton_api::rest::people::{ImportedPerson, PEOPLE_FILE_BYTES_MAX, PeopleImport};

use crate::{
    connection::Session,
    failure::Failure,
    table::{self, enum_name},
};

#[derive(Debug, Args)]
pub(crate) struct UserImport {
    /// A CSV file with the columns user name, display name, group, role and e-mail. Only the user name is required
    file: PathBuf,
    /// Only show what would happen
    #[arg(long)]
    dry_run: bool,
    /// Also save the links in this new CSV file
    #[arg(long, value_name = "FILE", conflicts_with = "dry_run")]
    links: Option<PathBuf>,
    /// Also mail each link to its person
    #[arg(long, conflicts_with = "dry_run")]
    send_links: bool,
}

pub(super) async fn run(
    session: &Session,
    UserImport { file, dry_run, links, send_links }: UserImport,
) -> Result<(), Failure> {
    if let Some(path) = links.as_ref().filter(|path| path.exists()) {
        return Err(Failure::Usage(format!("{} exists already. Choose another file for the links.", path.display())));
    }
    let (client, file) = (&session.client, read(&file)?);
    let import =
        if send_links { client.import_and_mail_users(file).await? } else { client.import_users(file, dry_run).await? };
    session.output.show(&import, render)?;
    for (label, names) in [("New groups", &import.new_groups), ("Ignored columns", &import.ignored_columns)] {
        if !names.is_empty() {
            session.output.note(&table::fields(&[(&format!("{label}:"), names.join(", "))]));
        }
    }
    for note in &import.notes {
        session.output.note(&note.detail);
    }
    if !import.problems.is_empty() {
        let details: Vec<&str> = import.problems.iter().map(|problem| problem.detail.as_str()).collect();
        return Err(Failure::Failed(format!("The file cannot be imported.\n{}", details.join("\n"))));
    }
    session.output.note(&summary(&import, dry_run));
    match (links, &import.links_csv) {
        (Some(path), Some(text)) => save(&path, text),
        _ => Ok(()),
    }
}

fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    let mut content = Vec::new();
    let reading =
        File::open(path).and_then(|file| file.take(PEOPLE_FILE_BYTES_MAX as u64 + 1).read_to_end(&mut content));
    reading.map_err(|error| Failure::Failed(format!("Cannot read {}: {error}.", path.display())))?;
    if content.len() > PEOPLE_FILE_BYTES_MAX {
        return Err(Failure::Failed(format!("{} has more than 2 MiB. Split it.", path.display())));
    }
    Ok(content)
}

/// Only the owner may read the file, because each link opens an account.
fn save(path: &Path, text: &str) -> Result<(), Failure> {
    let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path);
    file.and_then(|mut file| file.write_all(text.as_bytes())).map_err(|error| {
        Failure::Failed(format!("Cannot write {}: {error}. Repeat the import to get the same links.", path.display()))
    })
}

fn summary(import: &PeopleImport, dry_run: bool) -> String {
    let new = import.people.iter().filter(|person| person.is_new).count();
    let counts = match import.people.len() - new {
        0 => format!("New accounts: {new}."),
        existing => format!("New accounts: {new}. Existing accounts, which keep their role: {existing}."),
    };
    let end = import.people.iter().filter_map(|person| Some(person.link.as_ref()?.expires_at)).min();
    match end {
        _ if dry_run => format!("{counts} Nothing was changed: run it again without --dry-run."),
        Some(end) => format!("{counts} Give each person their link. It works once, until {}.", end.strftime("%F")),
        None => counts,
    }
}

fn render(import: &PeopleImport) -> String {
    let mut rows = table::with_headings(&[">ROW", "USER", "NAME", "ROLE", "GROUPS", "ACCOUNT", "NEW ADDRESS", "LINK"]);
    for ImportedPerson { row, name, display_name, role, groups, is_new, added_groups, email, link } in
        import.people.clone()
    {
        let account = match (is_new, added_groups.is_empty()) {
            (true, _) => "new".to_owned(),
            (false, true) => "exists".to_owned(),
            (false, false) => format!("joins {}", added_groups.join(", ")),
        };
        let email = email.unwrap_or_default();
        let link = link.map_or_default(|link| link.url);
        table::add(
            &mut rows,
            [row.to_string(), name, display_name, enum_name(&role), groups.join(", "), account, email, link],
        );
    }
    table::render(&rows, "Nobody.")
}
