//! Derives the rows of shares, loans, tags and collections from their records.

use jiff::Timestamp;
use serde_json::{Value, json};
use sqlx::SqliteConnection;
use triton_api::{CollectionId, UserId, rest::video::Visibility};

use super::json_list;
use crate::{
    journal::RecordKey,
    records::{CollectionRecord, Enrolment, LoanRecord, VideoRecord, folded_tag},
    store::{During, StoreError},
};

/// The principal that stands for all visitors.
pub(super) const EVERYBODY: &str = "everybody";
/// The principal that stands for all people who are signed in.
pub(super) const PEOPLE: &str = "people";

/// The names of people and groups in the tables of shares.
pub(super) fn principals<'a>(users: &'a [UserId], groups: &'a [String]) -> impl Iterator<Item = String> + 'a {
    users.iter().map(|id| format!("u:{id}")).chain(groups.iter().map(|name| format!("g:{name}")))
}

/// The names that stand for a person in these courses. Instructors are members, too.
pub(in crate::store) fn course_principals<'a>(
    courses: impl IntoIterator<Item = &'a Enrolment>,
) -> impl Iterator<Item = String> {
    let of =
        |course: &Enrolment| [Some(members(course.collection)), course.teaches.then(|| instructors(course.collection))];
    courses.into_iter().flat_map(of).flatten()
}

fn members(course: CollectionId) -> String {
    format!("l:{course}")
}

fn instructors(course: CollectionId) -> String {
    format!("t:{course}")
}

/// Replaces the shares, the loans and the tags of a video.
pub(in crate::store) async fn put_video(
    connection: &mut SqliteConnection,
    row_id: i64,
    video: &VideoRecord,
) -> Result<(), StoreError> {
    let tags: Value = video.tags.iter().map(|tag| json!([folded_tag(tag), tag])).collect();
    let loan = |loan: &LoanRecord| {
        json!([loan.collection, loan.lender, loan.available_from.map_or(0, Timestamp::as_millisecond)])
    };
    let loans: Value = video.loans.iter().map(loan).collect();
    for (delete, insert, rows) in [
        (
            "DELETE FROM video_loans WHERE video = ?",
            "INSERT OR IGNORE INTO video_loans (video, collection, lender, from_ms)
             SELECT ?, value ->> 0, value ->> 1, value ->> 2 FROM json_each(?)",
            loans.to_string(),
        ),
        (
            "DELETE FROM video_shares WHERE video = ?",
            "INSERT OR IGNORE INTO video_shares (video, principal) SELECT ?, value FROM json_each(?)",
            json_list(principals(&video.access.users, &video.access.groups)),
        ),
        (
            "DELETE FROM video_tags WHERE video = ?",
            "INSERT OR IGNORE INTO video_tags (video, folded, name) SELECT ?, value ->> 0, value ->> 1 FROM json_each(?)",
            tags.to_string(),
        ),
    ] {
        const OPERATION: &str = "listing the shares, loans and tags of a video";
        sqlx::query(delete).bind(row_id).execute(&mut *connection).await.during(OPERATION)?;
        if rows != "[]" {
            sqlx::query(insert).bind(row_id).bind(rows).execute(&mut *connection).await.during(OPERATION)?;
        }
    }
    Ok(())
}

pub(in crate::store) async fn put_collection(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    collection: &CollectionRecord,
) -> Result<(), StoreError> {
    const OPERATION: &str = "listing a collection";
    let CollectionRecord { id, title, visibility, access, editors, is_archived, available_until, .. } = collection;
    delete_collection(connection, key).await?;
    let query = sqlx::query("INSERT OR REPLACE INTO collections (id, title, is_archived) VALUES (?, ?, ?)");
    query.bind(id.to_string()).bind(title).bind(is_archived).execute(&mut *connection).await.during(OPERATION)?;
    let (role, all) = match visibility {
        Visibility::Public => ("finder", Some(EVERYBODY)),
        Visibility::Internal => ("finder", Some(PEOPLE)),
        Visibility::Private => ("finder", None),
        Visibility::Unlisted | Visibility::Unknown => ("unlisted", None),
    };
    let course = collection.course.as_ref().map(|_| *id);
    let audience = principals(&access.users, &access.groups).chain(all.map(str::to_owned)).chain(course.map(members));
    let editors = principals(&editors.users, &editors.groups).chain(principals(access.owner.as_slice(), &[]));
    let editors = editors.chain(course.map(instructors));
    for (role, until, principals) in
        [(role, *available_until, json_list(audience)), ("editor", None, json_list(editors))]
    {
        let query = sqlx::query(
            "INSERT OR IGNORE INTO collection_shares (collection, role, until_ms, principal)
             SELECT ?, ?, ?, value FROM json_each(?)",
        );
        let query = query.bind(id.to_string()).bind(role).bind(until.map_or(i64::MAX, Timestamp::as_millisecond));
        query.bind(principals).execute(&mut *connection).await.during(OPERATION)?;
    }
    Ok(())
}

pub(in crate::store) async fn delete_collection(
    connection: &mut SqliteConnection,
    key: &RecordKey,
) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM collections WHERE id = ?").bind(key.collection_id().map(|id| id.to_string()));
    query.execute(connection).await.during("unlisting a collection").map(drop)
}
