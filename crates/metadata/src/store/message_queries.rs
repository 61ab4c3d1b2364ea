//! The derived rows of notices and of the outbox, and the queries over them.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sqlx::{QueryBuilder, Row as _, Sqlite, SqliteConnection};
use triton_api::{CollectionId, UserId};
use triton_records::{
    Enrolment, EntriesRecord, NoticeEntry, NoticeKind, NoticeRecord, OutboxRecord, Recipient, RecordKey,
};

use super::{
    During, ListViewer, Store, StoreError, Stored,
    library::{audience_rows::course_principals, json_list},
    projection::enum_name,
};

/// A point in the stream of notices. A notice has arrived by then if it was committed, and its time had come. So neither a slow
/// commit nor a notice for a later day falls between two windows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoticeMark {
    pub revision: i64,
    pub at: Timestamp,
}

/// A choice of notices.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoticeWindow {
    /// Notices that appeared at or before this time are too old.
    pub floor: Timestamp,
    /// Notices that had arrived by this mark are left out.
    pub after: Option<NoticeMark>,
    pub until: NoticeMark,
    /// All kinds if it is empty.
    pub kinds: Vec<NoticeKind>,
}

/// The person who asks for notices.
#[derive(Debug, Clone, Copy)]
pub struct NoticeReader<'a> {
    pub id: UserId,
    /// With their former names.
    pub groups: &'a [String],
    pub courses: &'a [Enrolment],
    /// Tells which collections and channels the person follows, and since when.
    pub saved: &'a EntriesRecord,
    pub is_admin: bool,
    /// Tells for which videos and collections the person answers.
    pub viewer: &'a ListViewer,
}

impl NoticeWindow {
    /// Begins a query over `notices n`.
    fn select(&self, columns: &str) -> QueryBuilder<Sqlite> {
        let mut query = QueryBuilder::new(format!(
            "SELECT {columns} FROM notices n CROSS JOIN records r ON r.key = n.record_key WHERE n.at_ms > "
        ));
        query.push_bind(self.floor.as_millisecond()).push(" AND n.at_ms <= ").push_bind(self.until.at.as_millisecond());
        query.push(" AND r.revision <= ").push_bind(self.until.revision);
        if let Some(after) = self.after {
            query.push(" AND (r.revision > ").push_bind(after.revision);
            query.push(" OR n.at_ms > ").push_bind(after.at.as_millisecond()).push(")");
        }
        if !self.kinds.is_empty() {
            query.push(" AND n.kind IN (SELECT value FROM json_each(");
            query.push_bind(json_list(self.kinds.iter().map(enum_name))).push("))");
        }
        query
    }
}

impl Store {
    /// The newest notices for a person, at most `limit`. The caller checks their rights.
    pub async fn notices_for(
        &self,
        reader: NoticeReader<'_>,
        window: &NoticeWindow,
        limit: u32,
    ) -> Result<Vec<NoticeEntry>, StoreError> {
        let named = reader.groups.iter().map(|group| Recipient::Group(group)).chain([Recipient::Person(reader.id)]);
        let followed = followed(reader.saved);
        let others = followed.iter().map(|(recipient, _)| *recipient);
        let all = json_list(named.clone().chain(others).chain(reader.is_admin.then_some(Recipient::Administrators)));
        let mut query =
            window.select("DISTINCT n.at_ms, n.record_key, n.entry, r.value -> ('$.entries[' || n.entry || ']')");
        query.push(" AND n.principal IN (SELECT value FROM json_each(").push_bind(all).push(
            ") UNION ALL SELECT iif(role = 'editor', 'm:', 'c:') || collection FROM collection_shares
               WHERE principal IN (SELECT value FROM json_each(",
        );
        let named = named.map(|recipient| recipient.to_string()).chain(course_principals(reader.courses));
        let named = json_list(named);
        query.push_bind(named.clone()).push("))");
        if matches!(reader.viewer, ListViewer::Person { can_edit: true, .. }) {
            query.push(format_args!(
                " UNION ALL {} CROSS JOIN videos v ON v.id = substr(o.principal, 3) WHERE ",
                roles("v")
            ));
            reader.viewer.push_answers_for_video(&mut query);
        }
        if reader.is_admin {
            query.push(format_args!(" UNION ALL {} WHERE ", roles("m")));
            reader.viewer.push_answers_for_collection(&mut query, "substr(o.principal, 3)");
        }
        // Videos from the time before somebody followed are no news, unless the collection names this person anyway.
        let times: Value = followed.iter().map(|(to, since)| (to.to_string(), since.as_millisecond())).collect();
        query.push(") AND (n.kind NOT IN ('new-video', 'broadcast') OR NOT EXISTS (SELECT 1 FROM json_each(");
        query.push_bind(times.to_string()).push(
            ") f WHERE f.key = n.principal AND f.value > n.at_ms) OR n.principal IN (
                 SELECT 'c:' || collection FROM collection_shares WHERE role <> 'editor' AND principal IN (SELECT value FROM json_each(",
        );
        query.push_bind(named).push(")))) ORDER BY +n.at_ms DESC LIMIT ").push_bind(limit);
        let rows = query.build().fetch_all(&self.readers).await.during("listing notices")?;
        Ok(rows.iter().filter_map(|row| serde_json::from_str(row.get(3)).ok()).collect())
    }

    /// The recipients of the notices in a window, each with the times of their first and last one.
    pub async fn notice_recipients(&self, window: &NoticeWindow) -> Result<Vec<(String, i64, i64)>, StoreError> {
        let mut query = window.select("n.principal, min(n.at_ms), max(n.at_ms)");
        let rows = query.push(" GROUP BY +n.principal").build().fetch_all(&self.readers).await;
        Ok(rows.during("looking for new notices")?.iter().map(|row| (row.get(0), row.get(1), row.get(2))).collect())
    }

    /// Returns true if a video of this collection is being uploaded or processed.
    pub async fn awaits_videos(&self, id: CollectionId) -> Result<bool, StoreError> {
        let query = sqlx::query(
            "SELECT EXISTS (SELECT 1 FROM videos
                            WHERE collection = ? AND duration_ms IS NULL AND +state IN ('uploading', 'queued', 'processing'))",
        );
        Ok(query.bind(id.to_string()).fetch_one(&self.readers).await.during("looking for unfinished videos")?.get(0))
    }

    /// The receivers with a message whose time has come.
    pub async fn due_receivers(&self, now: Timestamp) -> Result<Vec<String>, StoreError> {
        let query = sqlx::query("SELECT DISTINCT +receiver FROM outbox WHERE not_before_ms <= ?");
        let rows = query.bind(now.as_millisecond()).fetch_all(&self.readers).await.during("reading the outbox")?;
        Ok(rows.iter().map(|row| row.get(0)).collect())
    }

    /// The message of a receiver that has been due for the longest time.
    pub async fn due_message(
        &self,
        receiver: &str,
        now: Timestamp,
    ) -> Result<Option<Stored<OutboxRecord>>, StoreError> {
        let query = sqlx::query(
            "SELECT record_key FROM outbox WHERE receiver = ? AND not_before_ms <= ? ORDER BY not_before_ms, record_key LIMIT 1",
        );
        let row = query.bind(receiver).bind(now.as_millisecond()).fetch_optional(&self.readers).await;
        let Some(row) = row.during("reading the outbox")? else { return Ok(None) };
        self.get(&RecordKey::from_stored(row.get(0))).await
    }

    /// The number of messages that wait for a receiver, and of those among them that have not been tried yet.
    pub async fn waiting_messages(&self, receiver: &str) -> Result<(u32, u32), StoreError> {
        let query = sqlx::query("SELECT count(*), count(*) FILTER (WHERE attempts = 0) FROM outbox WHERE receiver = ?");
        let row = query.bind(receiver).fetch_one(&self.readers).await.during("counting messages")?;
        Ok((row.get(0), row.get(1)))
    }
}

/// The recipients that a person has joined by following, each with the time of that.
fn followed(saved: &EntriesRecord) -> Vec<(Recipient<'static>, Timestamp)> {
    let pinned_at = |id| saved.pinned_at.get(id).copied().unwrap_or(Timestamp::UNIX_EPOCH);
    let collections = saved.pinned.iter().map(|id| (Recipient::Audience(*id), pinned_at(id)));
    collections.chain(saved.follows.iter().map(|follow| (Recipient::Followers(follow.channel), follow.since))).collect()
}

/// Begins a query over the recipients `o` of all notices for one kind of role.
fn roles(letter: &str) -> String {
    format!(
        "SELECT o.principal FROM (SELECT DISTINCT principal FROM notices WHERE principal > '{letter}:' AND principal < '{letter};') o"
    )
}

/// Lists the recipients of a record of notices. One that this version cannot read has none.
pub(super) async fn put_notices(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    json: &str,
) -> Result<(), StoreError> {
    delete_notices(connection, key).await?;
    let Ok(NoticeRecord { entries, .. }) = serde_json::from_str(json) else { return Ok(()) };
    let rows = entries.iter().enumerate().flat_map(|(number, entry)| {
        entry.to.iter().map(move |principal| json!([principal, entry.at.as_millisecond(), number, entry.kind]))
    });
    let query = sqlx::query(
        "INSERT OR IGNORE INTO notices (record_key, principal, at_ms, entry, kind)
         SELECT ?, value ->> 0, value ->> 1, value ->> 2, value ->> 3 FROM json_each(?)",
    );
    let query = query.bind(key.as_str()).bind(rows.collect::<Value>().to_string());
    query.execute(connection).await.during("listing notices").map(drop)
}

pub(super) async fn delete_notices(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM notices WHERE record_key = ?").bind(key.as_str());
    query.execute(connection).await.during("unlisting notices").map(drop)
}

/// Queues a message. One that this version cannot read waits for a newer leader, or expires.
pub(super) async fn put_message(
    connection: &mut SqliteConnection,
    key: &RecordKey,
    json: &str,
) -> Result<(), StoreError> {
    let Ok(message) = serde_json::from_str::<OutboxRecord>(json) else { return delete_message(connection, key).await };
    let query = sqlx::query(
        "INSERT OR REPLACE INTO outbox (record_key, receiver, not_before_ms, attempts) VALUES (?, ?, ?, ?)",
    );
    let query = query.bind(key.as_str()).bind(message.receiver).bind(message.not_before.as_millisecond());
    query.bind(message.attempts).execute(connection).await.during("queueing a message").map(drop)
}

pub(super) async fn delete_message(connection: &mut SqliteConnection, key: &RecordKey) -> Result<(), StoreError> {
    let query = sqlx::query("DELETE FROM outbox WHERE record_key = ?").bind(key.as_str());
    query.execute(connection).await.during("removing a message").map(drop)
}
