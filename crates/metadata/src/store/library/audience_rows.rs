//! Derives the rows of shares, loans, tags and collections from their records.

use jiff::Timestamp;
use serde_json::{Value, json};
use sqlx::{QueryBuilder, SqliteConnection};
use triton_api::{UserId, rest::video::Visibility};
use triton_records::{
    CollectionRecord, Enrolment, LoanRecord, RecordKey, VideoRecord, Within,
    audience::{self, Admission, FormerAudience, Keeper, Principal, Use},
    folded_tag,
};

use super::json_list;
use crate::store::{During, StoreError, discovery::debut_rows};

/// The columns of a video that the list of a collection reads. Both `videos` and `lent_videos` have them.
pub(super) const ENTRY_COLUMNS: &str = "id, state, title_key, recorded_ms, duration_ms, is_unreleased, downloads_off, hand_in_link, listed_from_ms, listed_until_ms";

/// The names of people and groups in the tables of shares.
pub(super) fn principals<'a>(users: &'a [UserId], groups: &'a [String]) -> impl Iterator<Item = String> + 'a {
    let groups = groups.iter().map(|name| Principal::Group(name));
    users.iter().copied().map(Principal::Person).chain(groups).map(Principal::name)
}

/// The names that stand for a person in these courses.
pub(in crate::store) fn course_principals<'a>(
    courses: impl IntoIterator<Item = &'a Enrolment>,
) -> impl Iterator<Item = String> {
    courses.into_iter().flat_map(Enrolment::principals).map(Principal::name)
}

/// The name of a principal in the tables of shares. `None` if lists offer them nothing.
fn row_name(who: Principal<'_>) -> Option<String> {
    let is_unlisted = matches!(
        who,
        Principal::AnyoneWithAddress | Principal::Guests(_) | Principal::Sender(_) | Principal::AudienceOf(_)
    );
    (!is_unlisted).then(|| who.name())
}

fn former_row(former: &FormerAudience) -> Value {
    let entry = |Keeper { name, until, needs_account }| {
        json!([name, until.map_or(i64::MAX, Timestamp::as_millisecond), needs_account])
    };
    let finders: Value = former.keepers(Use::Find).all().map(entry).collect();
    json!([former.since.as_millisecond(), finders])
}

/// Replaces the shares, the former audience, the loans and the tags of a video.
pub(in crate::store) async fn put_video(
    connection: &mut SqliteConnection,
    row_id: i64,
    video: &VideoRecord,
) -> Result<(), StoreError> {
    let tags: Value = video.tags.iter().map(|tag| json!([folded_tag(tag), tag])).collect();
    let loan = |loan: &LoanRecord| {
        let from_ms = loan.available_from.map_or(0, Timestamp::as_millisecond);
        json!([loan.collection, loan.lender, from_ms, loan.needs_launch])
    };
    let loans: Value = video.loans.iter().map(loan).collect();
    let former = video.only_viewers().map(former_row);
    // The row of the video has its visibility, its owner and its times.
    let is_share = |one: &Admission<'_>| matches!(one.who, Principal::Person(_) | Principal::Group(_));
    let shares = audience::of_video(video, Within::default()).filter(is_share);
    for (delete, insert, rows) in [
        (
            "DELETE FROM video_loans WHERE video = ?",
            "INSERT OR IGNORE INTO video_loans (video, collection, lender, from_ms, needs_launch)
             SELECT ?, value ->> 0, value ->> 1, value ->> 2, value ->> 3 FROM json_each(?)",
            loans.to_string(),
        ),
        (
            "DELETE FROM video_shares WHERE video = ?",
            "INSERT OR IGNORE INTO video_shares (video, principal) SELECT ?, value FROM json_each(?)",
            json_list(shares.filter_map(|share| row_name(share.who))),
        ),
        (
            "DELETE FROM former_audiences WHERE video = ?",
            "INSERT INTO former_audiences (video, since_ms, principals) SELECT ?, value ->> 0, value -> 1 FROM json_each(?)",
            Value::from_iter(former).to_string(),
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
    if video.loans.is_empty() { Ok(()) } else { copy_for_borrowers(connection, row_id).await }
}

/// The former copies have gone with the former rows of the loans.
async fn copy_for_borrowers(connection: &mut SqliteConnection, row_id: i64) -> Result<(), StoreError> {
    let mut query = QueryBuilder::new(format!(
        "INSERT INTO lent_videos (collection, video, from_ms, needs_launch, {ENTRY_COLUMNS})
         SELECT l.collection, l.video, l.from_ms, l.needs_launch, {ENTRY_COLUMNS}
         FROM video_loans l JOIN videos v ON v.row_id = l.video WHERE l.video = "
    ));
    query.push_bind(row_id).build().execute(connection).await.during("listing a lent video").map(drop)
}

pub(in crate::store) async fn put_collection(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    collection: &CollectionRecord,
) -> Result<(), StoreError> {
    const OPERATION: &str = "listing a collection";
    let CollectionRecord { id, title, visibility, is_archived, available_until, .. } = collection;
    delete_rows(connection, key).await?;
    let query = sqlx::query(
        "INSERT OR REPLACE INTO collections (id, title, is_archived, channel, debut_ms, breadth) VALUES (?, ?, ?, ?, ?, ?)",
    )
    .bind(id.to_string())
    .bind(title)
    .bind(is_archived)
    .bind(collection.channel_owner().map(|owner| owner.to_string()))
    .bind(collection.debut.map_or(0, |debut| debut.at.as_millisecond()))
    .bind(collection.debut.map_or(0, |debut| debut.breadth as u8));
    query.execute(&mut *connection).await.during(OPERATION)?;
    debut_rows::follow_collection(connection, key, Some(collection)).await?;
    let role = if matches!(visibility, Visibility::Unlisted | Visibility::Unknown) { "unlisted" } else { "finder" };
    let names = |are_in_charge: bool| {
        let chosen = audience::of_collection(collection).filter(|one| one.who.is_in_charge() == are_in_charge);
        json_list(chosen.filter_map(|one| row_name(one.who)))
    };
    for (role, until, principals) in [(role, *available_until, names(false)), ("editor", None, names(true))] {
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
    delete_rows(connection, key).await?;
    debut_rows::follow_collection(connection, key, None).await
}

async fn delete_rows(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM collections WHERE id = ?").bind(key.collection_id().map(|id| id.to_string()));
    query.execute(connection).await.during("unlisting a collection").map(drop)
}
