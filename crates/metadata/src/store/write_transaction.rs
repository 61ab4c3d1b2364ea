//! Applies committed changes to the local database.

use std::sync::Arc;

use sqlx::{Row, Sqlite, SqliteConnection, SqlitePool, Transaction};
use triton_records::RecordKey;

use super::{Changed, During, Feed, StoreError, projection, revision_from};
use crate::journal::{Effect, Operation, Revision};

/// An open write transaction on the local database; there is at most one at a time.
#[derive(Debug)]
pub struct WriteTransaction {
    transaction: Transaction<'static, Sqlite>,
    revision: Revision,
    feed: Feed,
    changed: Vec<Changed>,
}

impl WriteTransaction {
    pub(super) async fn begin(writer: &SqlitePool, feed: Feed) -> Result<Self, StoreError> {
        let mut transaction = writer.begin_with("BEGIN IMMEDIATE").await.during("beginning a change")?;
        feed.caches.finish_earlier_commits();
        let row = sqlx::query("SELECT value FROM meta WHERE name = 'revision'")
            .fetch_one(&mut *transaction)
            .await
            .during("reading the revision")?;
        Ok(Self { transaction, revision: revision_from(row.get(0)), feed, changed: Vec::new() })
    }

    /// The revision of the last applied change.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// The revision of a record's last change; `None` if it does not exist.
    pub async fn revision_of(&mut self, key: &RecordKey) -> Result<Option<Revision>, StoreError> {
        let row = sqlx::query("SELECT revision FROM records WHERE key = ?")
            .bind(key.as_str())
            .fetch_optional(&mut *self.transaction)
            .await
            .during("reading a record's revision")?;
        Ok(row.map(|row| revision_from(row.get(0))))
    }

    /// Applies a change and sets the revision of the store. Several changes may be applied in order.
    pub async fn apply(&mut self, revision: Revision, operations: Vec<Operation>) -> Result<(), StoreError> {
        let stored = revision_stored(revision);
        let mut keys = Vec::with_capacity(operations.len());
        for Operation { key, effect, .. } in operations {
            match effect {
                Effect::Check => continue,
                Effect::Put(json) => self.put(&key, stored, &json).await?,
                Effect::Delete => self.delete(&key).await?,
            }
            keys.push(key);
        }
        self.set_revision(revision).await?;
        self.add_notification(revision, keys);
        Ok(())
    }

    pub(super) async fn put(&mut self, key: &RecordKey, revision: i64, json: &str) -> Result<(), StoreError> {
        sqlx::query(
            "INSERT INTO records (key, revision, value) VALUES (?1, ?2, ?3)
             ON CONFLICT (key) DO UPDATE SET revision = ?2, value = ?3",
        )
        .bind(key.as_str())
        .bind(revision)
        .bind(json)
        .execute(&mut *self.transaction)
        .await
        .during("writing a record")?;
        self.derive_rows(key, json).await
    }

    /// Updates the tables for listing and searching, but not the record itself.
    pub(super) async fn derive_rows(&mut self, key: &RecordKey, json: &str) -> Result<(), StoreError> {
        projection::put(&mut self.transaction, key, json).await
    }

    pub(super) async fn delete(&mut self, key: &RecordKey) -> Result<(), StoreError> {
        sqlx::query("DELETE FROM records WHERE key = ?")
            .bind(key.as_str())
            .execute(&mut *self.transaction)
            .await
            .during("deleting a record")?;
        projection::delete(&mut self.transaction, key).await
    }

    /// Sets the revision of the store.
    pub(crate) async fn set_revision(&mut self, revision: Revision) -> Result<(), StoreError> {
        sqlx::query("UPDATE meta SET value = ? WHERE name = 'revision'")
            .bind(revision_stored(revision))
            .execute(&mut *self.transaction)
            .await
            .during("writing the revision")?;
        self.revision = revision;
        Ok(())
    }

    /// Saves the notification that subscribers get after the commit.
    pub(super) fn add_notification(&mut self, revision: Revision, keys: Vec<RecordKey>) {
        self.changed.push(Changed { revision, keys: Arc::from(keys) });
    }

    pub(super) fn connection(&mut self) -> &mut SqliteConnection {
        &mut self.transaction
    }

    /// Commits the change and notifies the subscribers.
    pub async fn commit(self) -> Result<(), StoreError> {
        let Self { transaction, revision, feed, changed } = self;
        let number = feed.caches.begin_commit(changed.iter().flat_map(|changed| changed.keys.iter()));
        transaction.commit().await.during("committing a change")?;
        feed.caches.finish_commit(number);
        for changed in changed {
            // Sending fails only if there are no subscribers.
            feed.changes.send(changed).ok();
        }
        feed.revision.send_replace(revision);
        Ok(())
    }
}

pub(super) fn revision_stored(revision: Revision) -> i64 {
    i64::try_from(revision.get()).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use triton_records::RecordKey;

    use crate::{
        journal::{Change, Expect, Journal as _, SqliteJournal},
        store::{Durability, Store},
    };

    #[tokio::test]
    async fn changes_succeed_again_after_one_has_filled_the_disk() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal = SqliteJournal::new(store.clone());
        let put = async |bytes| {
            let change = Change::new().put(RecordKey::worker("a"), Expect::Anything, &"x".repeat(bytes)).unwrap();
            journal.commit(change).await
        };
        // On this connection, the file can no longer grow, as on a full disk.
        sqlx::query("PRAGMA max_page_count = 1").execute(&store.writer).await.unwrap();
        put(500_000).await.unwrap_err();
        put(1).await.unwrap();
    }
}
