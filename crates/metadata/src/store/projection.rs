//! Derives the tables for listing and searching from the records.
//!
//! A change of the schema empties these tables, and the next start fills them again.

use sqlx::{Row, Sqlite, Transaction};
use triton_api::{
    RecordKind,
    rest::{job::JobState, video::VideoState},
};
use triton_records::{CollectionRecord, JobRecord, RecordKey, VideoRecord};

use super::{
    During, StoreError,
    caption_index::sources::shown_texts,
    comments,
    discovery::{channel_queries, debut_rows, view_counts},
    library::audience_rows,
    message_queries, people, search_words, title_order,
};

type WriteTx = Transaction<'static, Sqlite>;

/// The local state of a job whose record this version cannot read. This process never leases it, and dependent jobs
/// keep waiting.
pub(super) const UNKNOWN_FORMAT: &str = "not-understood";

/// The listed state of a video that was deleted and can be restored. Its jobs wait until then.
pub(super) const DELETED: &str = "deleted";

/// The number of records that are read at once.
const BATCH: i64 = 500;

/// The kinds of records that have derived rows.
enum Listed {
    Video,
    Collection,
    Job,
    Notice,
    Comment,
    Outbox,
    Person,
    Channel,
    Counters,
}

impl Listed {
    fn of(key: &RecordKey) -> Option<Self> {
        #![allow(clippy::enum_glob_use, reason = "the match lists all kinds")]
        use RecordKind::*;
        match key.kind() {
            Video => Some(Self::Video),
            Collection => Some(Self::Collection),
            Job => Some(Self::Job),
            Notice => Some(Self::Notice),
            Comment => Some(Self::Comment),
            Outbox => Some(Self::Outbox),
            User => Some(Self::Person),
            Channel => Some(Self::Channel),
            Statistics => Some(Self::Counters),
            Plan | Track | Renditions | History | Upload | Trash | Link | Entries | Instructions | Saved | UserName
            | Identity | Group | Position | Invitation | Token | Session | Signature | WrongPasswords | Activity
            | Handle | Like | Report | AccountRequest | Attendance | Stream | YearEnd | Webhook | Lti | Launch
            | Grade | Access | Site | Cluster | Worker | BackupFile | BackupTask | Unknown => None,
        }
    }
}

/// Updates the derived rows after a record has changed.
///
/// If a newer version wrote the record in an unknown format, it is kept but omitted from lists. A single record must
/// not block all later changes.
pub(super) async fn put(transaction: &mut WriteTx, key: &RecordKey, json: &str) -> Result<(), StoreError> {
    match Listed::of(key) {
        Some(Listed::Video) => match serde_json::from_str(json) {
            Ok(video) => put_video(transaction, key, &video).await,
            Err(error) => {
                tracing::warn!(%key, %error, "this version cannot read the record of a video: it is not listed here");
                delete_video(transaction, key).await
            }
        },
        Some(Listed::Collection) => match serde_json::from_str(json) {
            Ok(collection) => audience_rows::put_collection(transaction, key, &collection).await,
            Err(error) => {
                tracing::warn!(%key, %error, "this version cannot read the record of a collection: it grants nothing here");
                audience_rows::delete_collection(transaction, key).await
            }
        },
        Some(Listed::Job) => match serde_json::from_str(json) {
            Ok(job) => put_job(transaction, key, &job).await,
            Err(error) => {
                tracing::warn!(
                    %key, %error,
                    "this version cannot read the record of a job: other workers have to run it"
                );
                put_unknown_job(transaction, key).await
            }
        },
        Some(Listed::Comment) => comments::put(transaction, key, json).await,
        Some(Listed::Notice) => message_queries::put_notices(transaction, key, json).await,
        Some(Listed::Outbox) => message_queries::put_message(transaction, key, json).await,
        Some(Listed::Person) => people::put(transaction, key, json).await,
        Some(Listed::Channel) => channel_queries::put(transaction, key, json).await,
        Some(Listed::Counters) => view_counts::put(transaction, key, json).await,
        None => Ok(()),
    }
}

/// Tries again to read the records that the previous version may not have understood. After a schema migration that
/// changed the derived rows, it also derives them again for all videos.
pub(super) async fn reread_unlisted(transaction: &mut WriteTx) -> Result<(), StoreError> {
    let mut after = String::new();
    loop {
        let rows = sqlx::query(
            "SELECT key, value FROM records r WHERE key >= 'video/' AND key < 'video0' AND key > ?1
               AND NOT EXISTS (SELECT 1 FROM videos v WHERE v.id = substr(r.key, 7))
             UNION ALL
             SELECT key, value FROM records r WHERE key >= 'collection/' AND key < 'collection0' AND key > ?1
               AND NOT EXISTS (SELECT 1 FROM collections c WHERE c.id = substr(r.key, 12))
             UNION ALL
             SELECT key, value FROM records r WHERE key >= 'comment/' AND key < 'comment0' AND key > ?1
               AND NOT EXISTS (SELECT 1 FROM comments c WHERE c.id = substr(r.key, 9))
             UNION ALL
             SELECT key, value FROM records r WHERE key >= 'notice/' AND key < 'notice0' AND key > ?1
               AND NOT EXISTS (SELECT 1 FROM notices n WHERE n.record_key = r.key)
             UNION ALL
             SELECT key, value FROM records r WHERE key >= 'outbox/' AND key < 'outbox0' AND key > ?1
               AND NOT EXISTS (SELECT 1 FROM outbox o WHERE o.record_key = r.key)
             UNION ALL
             SELECT key, value FROM records r WHERE key > max(?1, 'user/') AND key < 'user0'
               AND NOT EXISTS (SELECT 1 FROM people p WHERE p.id = substr(r.key, 6))
             UNION ALL
             SELECT key, value FROM records r WHERE key > max(?1, 'channel/') AND key < 'channel0' AND key NOT LIKE '%/picture'
               AND NOT EXISTS (SELECT 1 FROM channels c WHERE c.owner = substr(r.key, 9))
             UNION ALL
             SELECT key, value FROM records r WHERE key > max(?1, 'statistics/') AND key < 'statistics0'
               AND NOT EXISTS (SELECT 1 FROM video_views n WHERE n.id = substr(r.key, 12))
             UNION ALL
             SELECT r.key, r.value FROM jobs j JOIN records r ON r.key = j.record_key WHERE j.state = ?2 AND r.key > ?1
             ORDER BY 1 LIMIT ?3",
        )
        .bind(after.clone())
        .bind(UNKNOWN_FORMAT)
        .bind(BATCH)
        .fetch_all(&mut **transaction)
        .await
        .during("looking for records that are not listed")?;
        let Some(last) = rows.last() else { return Ok(()) };
        last.get::<&str, _>(0).clone_into(&mut after);
        for row in &rows {
            put(transaction, &RecordKey::from_stored(row.get(0)), row.get(1)).await?;
        }
    }
}

/// Returns an error if [`put`] could not read this record from another installation.
pub fn check(key: &RecordKey, json: &str) -> Result<(), StoreError> {
    let decoded = match Listed::of(key) {
        Some(Listed::Video) => serde_json::from_str::<VideoRecord>(json).map(drop),
        Some(Listed::Collection) => serde_json::from_str::<CollectionRecord>(json).map(drop),
        Some(Listed::Job) => serde_json::from_str::<JobRecord>(json).map(drop),
        Some(
            Listed::Comment | Listed::Notice | Listed::Outbox | Listed::Person | Listed::Channel | Listed::Counters,
        )
        | None => Ok(()),
    };
    decoded.map_err(|source| StoreError::Decode { key: key.clone(), source })
}

/// Removes the derived rows of a deleted record.
pub(super) async fn delete(transaction: &mut WriteTx, key: &RecordKey) -> Result<(), StoreError> {
    match Listed::of(key) {
        Some(Listed::Video) => delete_video(transaction, key).await,
        Some(Listed::Collection) => audience_rows::delete_collection(transaction, key).await,
        Some(Listed::Job) => {
            let query = sqlx::query("DELETE FROM jobs WHERE record_key = ?").bind(key.as_str());
            query.execute(&mut **transaction).await.during("unlisting a job").map(drop)
        }
        Some(Listed::Comment) => comments::delete(transaction, key).await,
        Some(Listed::Notice) => message_queries::delete_notices(transaction, key).await,
        Some(Listed::Outbox) => message_queries::delete_message(transaction, key).await,
        Some(Listed::Person) => people::delete(transaction, key).await,
        Some(Listed::Channel) => channel_queries::delete(transaction, key).await,
        Some(Listed::Counters) => view_counts::delete(transaction, key).await,
        None => Ok(()),
    }
}

async fn put_video(transaction: &mut WriteTx, key: &RecordKey, video: &VideoRecord) -> Result<(), StoreError> {
    let row_id = put_video_row(transaction, key, video).await?;
    unlist_text(transaction, row_id).await?;
    sqlx::query("INSERT INTO video_search (rowid, title, description) VALUES (?, ?, ?)")
        .bind(row_id)
        .bind(search_words::indexed(&video.title))
        .bind(search_words::indexed(&format!("{}\n{}", video.description, video.tags.join("\n"))))
        .execute(&mut **transaction)
        .await
        .during("indexing a video's text")?;
    audience_rows::put_video(transaction, row_id, video).await?;
    debut_rows::put_video(transaction, row_id, video).await?;
    put_captions(transaction, row_id, video).await
}

/// Returns the id of the row.
async fn put_video_row(transaction: &mut WriteTx, key: &RecordKey, video: &VideoRecord) -> Result<i64, StoreError> {
    let debut = video.own_debut();
    let row = sqlx::query(
        "INSERT INTO videos (id, record_key, state, visibility, title_key, created_ms, generation, owner, original_bytes,
             collection, recorded_ms, duration_ms, listed_from_ms, has_links, downloads_off, is_unreleased, hand_in_link,
             title_order, listed_until_ms, is_lent, hand_in_sender, hand_in_bytes, channel, debut_ms, published_ms, breadth, views)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17, ?18, ?19, ?20, ?21, ?22,
             ?23, ?24, ?24, ?25, ifnull((SELECT views FROM video_views WHERE id = ?1), 0))
         ON CONFLICT (id) DO UPDATE SET state = ?3, visibility = ?4, title_key = ?5, generation = ?7, owner = ?8,
             original_bytes = ?9, collection = ?10, recorded_ms = ?11, duration_ms = ?12, listed_from_ms = ?13,
             has_links = ?14, downloads_off = ?15, is_unreleased = ?16, hand_in_link = ?17, title_order = ?18,
             listed_until_ms = ?19, is_lent = ?20, hand_in_sender = ?21, hand_in_bytes = ?22, channel = ?23, debut_ms = ?24,
             published_ms = ?24, breadth = ?25
         RETURNING row_id",
    )
    .bind(video.id.to_string())
    .bind(key.as_str())
    .bind(if video.deleted_at.is_some() { DELETED.to_owned() } else { enum_name(&video.state) })
    .bind(enum_name(&video.visibility))
    .bind(&video.title)
    .bind(video.created_at.as_millisecond())
    .bind(i64::from(video.generation.get()))
    .bind(video.access.owner.map(|owner| owner.to_string()))
    .bind(i64::try_from(video.original.len_bytes).unwrap_or(i64::MAX))
    .bind(video.collection.map(|id| id.to_string()))
    .bind(video.recorded_at.unwrap_or(video.created_at).as_millisecond())
    .bind(video.published.as_ref().map(|published| i64::from(u32::try_from(published.duration_ms).unwrap_or(u32::MAX))))
    .bind(listed_from_ms(video))
    .bind(video.links.iter().any(|link| link.ended_at.is_none()))
    .bind(video.downloads_off)
    .bind(video.is_unreleased())
    .bind(video.hand_in.as_ref().map(|hand_in| hand_in.link.to_string()))
    .bind(title_order::key(&video.title))
    .bind(video.available_until.map_or(i64::MAX, jiff::Timestamp::as_millisecond))
    .bind(!video.loans.is_empty())
    .bind(video.hand_in.as_ref().and_then(|hand_in| hand_in.sender).map(|sender| sender.to_string()))
    .bind(video.hand_in.as_ref().map(|hand_in| i64::try_from(hand_in.len_bytes).unwrap_or(i64::MAX)))
    .bind(video.channel_owner().map(|owner| owner.to_string()))
    .bind(debut.at.as_millisecond())
    .bind(debut.breadth as u8)
    .fetch_one(&mut **transaction)
    .await
    .during("listing a video")?;
    Ok(row.get(0))
}

/// The time from which the audience finds the video in lists. A failed video may still play in an earlier generation.
fn listed_from_ms(video: &VideoRecord) -> i64 {
    if matches!(video.state, VideoState::Uploading | VideoState::Failed) && video.playing().is_none() {
        return i64::MAX;
    }
    video.withheld_until().map_or(0, jiff::Timestamp::as_millisecond)
}

/// Lists the texts that viewers can search. Those that stay keep their rows, because new rows are indexed first.
async fn put_captions(transaction: &mut WriteTx, row_id: i64, video: &VideoRecord) -> Result<(), StoreError> {
    let captions = serde_json::json!(shown_texts(video)).to_string();
    for statement in [
        "DELETE FROM captions WHERE video = ?1 AND blob NOT IN (SELECT value ->> 0 FROM json_each(?2))",
        "INSERT INTO captions (video, blob, language, source)
         SELECT ?1, value ->> 0, value ->> 1, value ->> 2 FROM json_each(?2) WHERE TRUE
         ON CONFLICT (blob) DO NOTHING",
    ] {
        let query = sqlx::query(statement).bind(row_id).bind(&captions);
        query.execute(&mut **transaction).await.during("listing the captions of a video")?;
    }
    Ok(())
}

async fn delete_video(transaction: &mut WriteTx, key: &RecordKey) -> Result<(), StoreError> {
    let row = sqlx::query("DELETE FROM videos WHERE record_key = ? RETURNING row_id")
        .bind(key.as_str())
        .fetch_optional(&mut **transaction)
        .await
        .during("unlisting a video")?;
    match row {
        Some(row) => unlist_text(transaction, row.get(0)).await,
        None => Ok(()),
    }
}

async fn unlist_text(transaction: &mut WriteTx, row_id: i64) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM video_search WHERE rowid = ?").bind(row_id);
    query.execute(&mut **transaction).await.during("unindexing a video's text").map(drop)
}

async fn put_job(transaction: &mut WriteTx, key: &RecordKey, job: &JobRecord) -> Result<(), StoreError> {
    sqlx::query(
        "INSERT INTO jobs (id, record_key, video_id, generation, kind, state, priority, not_before_ms,
                           lease_expires_ms, created_ms)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)
         ON CONFLICT (id) DO UPDATE SET kind = ?5, state = ?6, priority = ?7, not_before_ms = ?8, lease_expires_ms = ?9,
             created_ms = ?10",
    )
    .bind(job.id())
    .bind(key.as_str())
    .bind(job.video_id.to_string())
    .bind(i64::from(job.generation.get()))
    .bind(job.kind.label())
    .bind(enum_name(&job.state))
    .bind(job.priority)
    .bind(job.not_before.as_millisecond())
    .bind(job.lease.as_ref().filter(|_| job.state == JobState::Running).map(|lease| lease.expires_at.as_millisecond()))
    .bind(job.created_at.as_millisecond())
    .execute(&mut **transaction)
    .await
    .during("listing a job")?;
    Ok(())
}

/// Lists a job from its key alone, so that it counts among the jobs of its generation.
async fn put_unknown_job(transaction: &mut WriteTx, key: &RecordKey) -> Result<(), StoreError> {
    let mut parts = key.as_str().splitn(4, '/').skip(1);
    let (Some(video), Some(generation), Some(name)) = (parts.next(), parts.next(), parts.next()) else { return Ok(()) };
    sqlx::query(
        "INSERT INTO jobs (id, record_key, video_id, generation, kind, state, priority, not_before_ms, created_ms)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, 0, 0, 0)
         ON CONFLICT (id) DO UPDATE SET state = ?6, lease_expires_ms = NULL",
    )
    .bind(format!("{video}/{generation}/{name}"))
    .bind(key.as_str())
    .bind(video)
    .bind(generation.parse::<i64>().unwrap_or_default())
    .bind(
        name.rsplit_once('-')
            .filter(|(_, index)| index.bytes().all(|b| b.is_ascii_digit()))
            .map_or(name, |(kind, _)| kind),
    )
    .bind(UNKNOWN_FORMAT)
    .execute(&mut **transaction)
    .await
    .during("listing a job of an unknown format")?;
    Ok(())
}

/// The serialised name of an enum value without fields.
pub(super) fn enum_name(value: &impl serde::Serialize) -> String {
    match serde_json::to_value(value) {
        Ok(serde_json::Value::String(name)) => name,
        _ => String::new(),
    }
}
