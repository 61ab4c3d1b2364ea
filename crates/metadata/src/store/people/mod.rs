//! The derived rows of people, so that no common request reads all of them.

pub(super) mod listing;
pub(super) mod lookups;
mod runs;

use std::collections::BTreeMap;

use serde::{Deserialize, de::IgnoredAny};
use sqlx::{Row as _, SqliteConnection};
use triton_api::{
    CollectionId, UserId,
    rest::{
        account::{Role, folded_name},
        mail::MailNotices,
    },
};
use triton_records::RecordKey;

use super::{During, StoreError, library::json_list, projection::enum_name};

/// The listed fields of a person's record. The crate of accounts has the whole type.
#[derive(Deserialize)]
struct Person {
    name: String,
    display_name: String,
    role: Role,
    #[serde(default)]
    groups: Vec<String>,
    #[serde(default)]
    leads: Vec<Appointment>,
    #[serde(default)]
    courses: Vec<Enrolment>,
    #[serde(default)]
    disabled: bool,
    #[serde(default)]
    mail_notices: MailNotices,
    email: Option<IgnoredAny>,
    password_hash: Option<IgnoredAny>,
    provider_sign_in_at: Option<IgnoredAny>,
    second_factor: Option<SecondFactor>,
}

#[derive(Deserialize)]
struct Appointment {
    group: String,
}

#[derive(Deserialize)]
struct Enrolment {
    collection: CollectionId,
}

#[derive(Deserialize)]
struct SecondFactor {
    enabled_at: Option<IgnoredAny>,
}

/// Lists a person. A record that this version cannot read is not listed.
pub(super) async fn put(connection: &mut SqliteConnection, key: &RecordKey, json: &str) -> Result<(), StoreError> {
    delete(connection, key).await?;
    let (Some(id), Ok(person)) = (user_id(key), serde_json::from_str::<Person>(json)) else { return Ok(()) };
    let position = format!("{}\u{1}{id}", person.display_name.to_lowercase());
    let names = [&person.name, &person.display_name].map(|name| folded_name(name));
    let groups: BTreeMap<&String, String> = person.groups.iter().map(|name| (name, folded_name(name))).collect();
    let group_lines = groups.values().map(String::as_str).collect::<Vec<_>>().join("\n");
    let wants_mail = person.email.is_some() && !person.mail_notices.is_never();
    let query = sqlx::query(
        "INSERT INTO people (id, position, name, display_name, names, groups, role, is_active, has_password,
             has_second_factor, mail_notices)
         VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
    )
    .bind(id.to_string())
    .bind(&position)
    .bind(&person.name)
    .bind(&person.display_name)
    .bind(names.join("\n"))
    .bind(format!("\n{group_lines}\n"))
    .bind(enum_name(&person.role))
    .bind(!person.disabled)
    .bind(person.password_hash.is_some())
    .bind(person.second_factor.as_ref().is_some_and(|factor| factor.enabled_at.is_some()))
    .bind(wants_mail.then(|| enum_name(&person.mail_notices)));
    let row_id = query.execute(&mut *connection).await.during("listing a person")?.last_insert_rowid();

    let query = sqlx::query("INSERT INTO people_search (rowid, runs) VALUES (?, ?)");
    let query = query.bind(row_id).bind(runs::indexed(&names));
    query.execute(&mut *connection).await.during("indexing the names of a person")?;

    let query = sqlx::query(
        "INSERT INTO group_members (name, position, person, folded, is_active, is_viewer, from_provider)
         SELECT key, ?, ?, value, ?, ?, ? FROM json_each(?)",
    )
    .bind(&position)
    .bind(row_id)
    .bind(!person.disabled)
    .bind(person.role == Role::Viewer)
    .bind(person.provider_sign_in_at.is_some())
    .bind(serde_json::json!(groups).to_string());
    query.execute(&mut *connection).await.during("listing the groups of a person")?;

    let led = json_list(person.leads.iter().map(|held| &held.group));
    let courses = json_list(person.courses.iter().map(|course| course.collection));
    for (statement, list) in [
        ("INSERT OR IGNORE INTO group_leaders (name, person) SELECT value, ? FROM json_each(?)", led),
        ("INSERT OR IGNORE INTO enrolments (collection, person) SELECT value, ? FROM json_each(?)", courses),
    ] {
        if list != "[]" {
            let query = sqlx::query(statement).bind(row_id).bind(list);
            query.execute(&mut *connection).await.during("listing the appointments and courses of a person")?;
        }
    }
    Ok(())
}

pub(super) async fn delete(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM people WHERE id = ? RETURNING row_id");
    let row = query.bind(user_id(key).map(|id| id.to_string())).fetch_optional(&mut *connection).await;
    let Some(row) = row.during("unlisting a person")? else { return Ok(()) };
    let query = sqlx::query("DELETE FROM people_search WHERE rowid = ?").bind(row.get::<i64, _>(0));
    query.execute(connection).await.during("unindexing the names of a person").map(drop)
}

fn user_id(key: &RecordKey) -> Option<UserId> {
    key.as_str().strip_prefix("user/")?.parse().ok()
}
