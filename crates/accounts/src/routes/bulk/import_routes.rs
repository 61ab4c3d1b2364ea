//! The API that creates people from a CSV file.

use std::{
    collections::{HashMap, HashSet},
    time::Duration,
};

use axum::{
    Extension,
    body::Bytes,
    extract::{DefaultBodyLimit, FromRequest as _, Request, State},
};
use http::{HeaderMap, StatusCode};
use tokio::{task::spawn_blocking, time::timeout};
use triton_api::{
    ProblemType,
    rest::{
        account::folded_name,
        activity::ActivityKind,
        people::{ImportedPerson, PEOPLE_FILE_BYTES_MAX, PeopleImport, PeopleImportQuery, RowProblem, route},
        schema::Binary,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::journal::Change;

use super::password_link_routes;
use crate::{
    Accounts, AuditDetail, Identity, NotedChange, Unaudited,
    groups::group_references,
    identity::Admin,
    mail::Letter,
    people::{
        names::checked_groups,
        spreadsheets::{import_note::Note, import_plan, links_file, people_file},
        users::{self, PEOPLE_PER_CHANGE},
    },
    records::{PasswordLinkRecord, UserRecord},
};

/// The longest time for a file to arrive.
const FILE_TIME_MAX: Duration = Duration::from_secs(60);

/// Import people from a CSV file.
///
/// The columns are the user name, the display name, the group, the role and the e-mail address. Each new person gets a link
/// for choosing a password. People who already have an account gain groups. They also get a missing address if the row has
/// their display name. If any row has a problem, nothing changes. Repeating an import returns the links again
/// that nobody has used yet.
#[utoipa::path(
    post, path = route::IMPORT, tag = "accounts", operation_id = "importUsers", params(PeopleImportQuery),
    request_body(content = Binary, content_type = "text/csv", description = "At most 2 MiB and 5,000 people."),
    responses(
        (status = 200, description = "The result, or the preview.", body = PeopleImport),
        (status = 403, description = "Only administrators can import people."),
        (status = 409, description = "There is no administrator yet, or somebody took a user name during the import."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "Rows of the file have problems."),
    )
)]
pub(crate) async fn import_users(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Query(PeopleImportQuery { dry_run, send_links }): Query<PeopleImportQuery>,
    headers: HeaderMap,
    request: Request,
) -> Result<(Extension<Unaudited>, Json<PeopleImport>), ApiError> {
    let file = receive(request).await?;
    if !accounts.is_protected().await? {
        return Err(ApiError::new(ProblemType::Conflict, "Create the first administrator before you import people."));
    }
    if send_links {
        accounts.require_mail().await?;
    }
    let accounts = accounts.between_years().await?;
    let (users, groups) = (users::all(&accounts).await?, accounts.existing_groups().await?);
    let now = accounts.now();
    let planning = spawn_blocking(move || match people_file::read(&file, now) {
        Ok(file) => (file.separator, import_plan::plan(file, &users, &groups), users),
        Err(problem) => (b',', PeopleImport { problems: vec![problem], ..PeopleImport::default() }, users),
    });
    let (separator, mut import, users) = planning.await.map_err(ApiError::internal)?;
    note_shared_groups(&accounts, &mut import, &users).await?;
    if !dry_run {
        refuse(&import.problems)?;
        let existing = import_plan::by_name(&users);
        for people in import.people.chunks_mut(PEOPLE_PER_CHANGE) {
            let mut saved = create(&accounts, &identity, people).await?;
            saved.extend(update(&accounts, &identity, people, &existing).await?);
            if send_links {
                mail_links(&accounts, &saved).await?;
            }
            let saved = import_plan::by_name(&saved);
            for person in people {
                if let Some(user) = saved.get(&folded_name(&person.name)).filter(|user| awaits_password(user)) {
                    person.link = password_link_routes::view(&accounts, &headers, user).await?;
                }
            }
        }
        import.links_csv = links_file::write(&import.people, separator).map_err(ApiError::internal)?;
    }
    Ok((Extension(Unaudited), Json(import)))
}

/// A group with shares but no members may be last year's class.
async fn note_shared_groups(
    accounts: &Accounts,
    import: &mut PeopleImport,
    users: &[UserRecord],
) -> Result<(), ApiError> {
    let mut empty: HashSet<String> = accounts.store().groups_with_shares().await?.into_iter().collect();
    for group in users.iter().filter(|user| !user.disabled).flat_map(|user| &user.groups) {
        empty.remove(group);
    }
    for person in &import.people {
        for group in &person.added_groups {
            if empty.remove(group)
                && let Some(shares) = group_references::shares(accounts, group).await?
            {
                import.notes.push(Note::SharedGroup.at(person.row, group, &shares.titles.join(", ")));
            }
        }
    }
    Ok(())
}

async fn receive(mut request: Request) -> Result<Bytes, ApiError> {
    DefaultBodyLimit::max(PEOPLE_FILE_BYTES_MAX).apply(&mut request);
    match timeout(FILE_TIME_MAX, Bytes::from_request(request, &())).await {
        Ok(Ok(file)) => Ok(file),
        Ok(Err(rejection)) if rejection.status() == StatusCode::PAYLOAD_TOO_LARGE => {
            Err(ApiError::new(ProblemType::TooLarge, "A file of people can have at most 2 MiB. Split it."))
        }
        Ok(Err(rejection)) => Err(ApiError::bad_request("The file did not arrive completely.").with_cause(rejection)),
        Err(_) => Err(ApiError::new(ProblemType::Timeout, "The file took too long to arrive. Send it again.")),
    }
}

fn refuse(problems: &[RowProblem]) -> Result<(), ApiError> {
    if problems.is_empty() {
        return Ok(());
    }
    let details: Vec<&str> = problems.iter().map(|problem| problem.detail.as_str()).collect();
    Err(ApiError::new(ProblemType::Unprocessable, format!("Nobody was imported.\n{}", details.join("\n"))))
}

/// Returns true for people who have got a link, and never a password.
fn awaits_password(user: &UserRecord) -> bool {
    user.password_link.is_some() && user.password_hash.is_none() && !user.disabled
}

async fn mail_links(accounts: &Accounts, people: &[UserRecord]) -> Result<(), ApiError> {
    let waiting = people.iter().filter(|user| awaits_password(user) && user.email.is_some());
    let letters: Vec<Letter> = waiting.map(|user| Letter::PasswordLink { person: user.id }).collect();
    if !letters.is_empty() {
        accounts
            .journal()
            .commit(Change::new().with_message(&Letter::Bundle { letters }.record(accounts.now()))?)
            .await?;
    }
    Ok(())
}

/// Creates the new people among these.
async fn create(accounts: &Accounts, who: &Identity, people: &[ImportedPerson]) -> Result<Vec<UserRecord>, ApiError> {
    let record = |ImportedPerson { name, display_name, role, groups, email, .. }: ImportedPerson| UserRecord {
        email,
        password_link: Some(PasswordLinkRecord::new(who.user_id(), accounts.now())),
        ..UserRecord::new(name, display_name, role, groups, accounts.now())
    };
    let new: Vec<UserRecord> = people.iter().filter(|person| person.is_new).cloned().map(record).collect();
    if !new.is_empty() {
        accounts.journal().commit(new.iter().try_fold(Change::new(), users::with_new_person)?).await?;
        let note = |user: &UserRecord| NotedChange {
            kind: ActivityKind::PersonAdded,
            ..NotedChange::of_people("person-imported", Some(user.id), Some(AuditDetail::new(&user.role)))
        };
        accounts.note(who, new.iter().map(note).collect()).await;
    }
    Ok(new)
}

/// Adds groups and missing addresses to the existing people among these, and replaces links that have ended unused.
async fn update(
    accounts: &Accounts,
    who: &Identity,
    people: &[ImportedPerson],
    existing: &HashMap<String, &UserRecord>,
) -> Result<Vec<UserRecord>, ApiError> {
    let (mut rows, mut notes) = (HashMap::new(), Vec::new());
    for person in people {
        let Some(user) = existing.get(&folded_name(&person.name)) else { continue };
        let needs_link = awaits_password(user) && !accounts.password_link_works(user).await?;
        rows.insert(user.id, (person, needs_link));
        notes.extend(person.email.as_ref().map(|_| NotedChange::of_people("email-changed", Some(user.id), None)));
        let joined = AuditDetail::of_groups(&[], &person.added_groups);
        notes.extend(joined.map(|detail| NotedChange::of_groups(user.id, detail)));
        notes.extend(needs_link.then(|| NotedChange::of_people("password-link-created", Some(user.id), None)));
    }
    let ids: Vec<_> = rows.keys().copied().collect();
    let changed = users::edit_many(accounts, &ids, |user| {
        let Some((person, needs_link)) = rows.get(&user.id) else { return Ok(()) };
        user.groups = checked_groups(&[&user.groups[..], &person.groups].concat())?;
        user.email = user.email.take().or_else(|| person.email.clone());
        if *needs_link && awaits_password(user) {
            user.password_link = Some(PasswordLinkRecord::new(who.user_id(), accounts.now()));
        }
        Ok(())
    });
    let changed = changed.await?;
    accounts.note(who, notes).await;
    Ok(changed)
}
