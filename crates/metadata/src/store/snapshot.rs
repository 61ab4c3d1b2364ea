//! A consistent view of all records at one revision.

use futures_util::{StreamExt, TryStreamExt, stream::BoxStream};
use serde::de::DeserializeOwned;
use sqlx::{ConnectOptions, Row, SqliteConnection, sqlite::SqliteRow};
use triton_records::RecordKey;

use super::{During, Store, StoreError, Stored, decode, revision_from};
use crate::journal::Revision;

/// The records at the time of the snapshot, unaffected by later writes.
///
/// It uses a connection of its own, so no query waits for it. The write-ahead log grows while it exists, so drop it as
/// soon as possible.
#[derive(Debug)]
pub struct Snapshot {
    connection: SqliteConnection,
    revision: Revision,
}

impl Store {
    /// Takes a snapshot.
    pub async fn snapshot(&self) -> Result<Snapshot, StoreError> {
        let options = self.readers.connect_options();
        let mut connection = options.connect().await.during("opening a snapshot")?;
        sqlx::query("BEGIN").execute(&mut connection).await.during("beginning a snapshot")?;
        // The first read determines the state that the snapshot shows.
        let row = sqlx::query("SELECT value FROM meta WHERE name = 'revision'").fetch_one(&mut connection).await;
        let revision = revision_from(row.during("reading the revision")?.get(0));
        Ok(Snapshot { connection, revision })
    }
}

impl Snapshot {
    /// The revision of the snapshot.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// One record.
    pub async fn get<T: DeserializeOwned>(&mut self, key: &RecordKey) -> Result<Option<Stored<T>>, StoreError> {
        let query = sqlx::query("SELECT revision, value FROM records WHERE key = ?").bind(key.as_str());
        let row = query.fetch_optional(&mut self.connection).await.during("reading a record")?;
        row.map(|row| decode(key.clone(), row.get(0), row.get::<&str, _>(1))).transpose()
    }

    /// The records with this key prefix whose keys come after `after`, at most `limit`. Fails if one cannot be read.
    pub async fn list<T: DeserializeOwned>(
        &mut self,
        prefix: &str,
        after: &str,
        limit: u32,
    ) -> Result<Vec<(RecordKey, T)>, StoreError> {
        let query = sqlx::query("SELECT key, value FROM records WHERE key > ? AND key < ? ORDER BY key LIMIT ?");
        let query = query.bind(prefix.max(after)).bind(format!("{prefix}\u{7f}")).bind(limit);
        let rows = query.fetch_all(&mut self.connection).await.during("listing the records of a snapshot")?;
        let read = |row: &SqliteRow| {
            let key = RecordKey::from_stored(row.get(0));
            Ok((key.clone(), decode(key, 0, row.get(1))?.value))
        };
        rows.iter().map(read).collect()
    }

    /// The names of the kinds of all records, including unknown ones.
    pub async fn kinds(&mut self) -> Result<Vec<String>, StoreError> {
        let mut kinds = Vec::new();
        let mut after = String::new();
        loop {
            let query = sqlx::query("SELECT key FROM records WHERE key >= ? ORDER BY key LIMIT 1").bind(&after);
            let row = query.fetch_optional(&mut self.connection).await.during("looking for kinds of records")?;
            let Some(row) = row else { return Ok(kinds) };
            let kind = row.get::<&str, _>(0).split('/').next().unwrap_or_default().to_owned();
            after = end_of(&kind);
            kinds.push(kind);
        }
    }

    /// The records of one kind with their JSON, in the order of their keys. Only a few are in memory at a time.
    pub fn records(&mut self, kind: &str) -> BoxStream<'_, Result<(RecordKey, String), StoreError>> {
        sqlx::query("SELECT key, value FROM records WHERE key >= ? AND key < ? ORDER BY key")
            .bind(format!("{kind}/"))
            .bind(end_of(kind))
            .fetch(&mut self.connection)
            .map(|row| row.during("reading the records of a snapshot"))
            .map_ok(|row| (RecordKey::from_stored(row.get(0)), row.get(1)))
            .boxed()
    }
}

/// The smallest key after all records of a kind.
fn end_of(kind: &str) -> String {
    // '0' is the character after '/'.
    format!("{kind}0")
}
