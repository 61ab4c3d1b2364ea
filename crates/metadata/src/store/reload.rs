//! Support for a store that follows another journal: the source of its records, and loading all of them again.

use std::{
    collections::BTreeMap,
    path::Path,
    time::{Duration, Instant},
};

use sqlx::{QueryBuilder, Row, Sqlite};
use triton_records::RecordKey;

use super::{During, Store, StoreError, WriteTransaction, revision_from, write_transaction::revision_stored};
use crate::journal::Revision;

/// The number of records that are compared and applied per query.
const BATCH: i64 = 500;
/// The interval at which the progress of a load is logged.
pub(crate) const PROGRESS_INTERVAL: Duration = Duration::from_secs(5);

/// An [`IncomingBatch`] is full with this many records or bytes.
const INCOMING_RECORDS_MAX: usize = 2000;
const INCOMING_BYTES_MAX: usize = 4 * 1024 * 1024;
/// The number of rows that one statement inserts.
const ROWS_PER_INSERT: usize = 100;

/// Records of another journal that are stored in one transaction.
#[derive(Debug, Default)]
pub(crate) struct IncomingBatch {
    /// The revision and the JSON of each record; `None` if it was deleted during the load.
    records: BTreeMap<RecordKey, Option<(Revision, String)>>,
    bytes: usize,
}

impl IncomingBatch {
    pub(crate) fn put(&mut self, key: RecordKey, revision: Revision, json: String) {
        self.bytes += json.len();
        self.records.insert(key, Some((revision, json)));
    }

    pub(crate) fn delete(&mut self, key: RecordKey) {
        self.records.insert(key, None);
    }

    pub(crate) fn is_full(&self) -> bool {
        self.records.len() >= INCOMING_RECORDS_MAX || self.bytes >= INCOMING_BYTES_MAX
    }
}

/// A load of all records of another journal.
///
/// If the store has records, readers see them until the load is complete. The new ones wait in the table `incoming`,
/// where the revision 0 without a value stands for a record that has not changed. An empty store has no readers yet, so
/// it gets the records directly. It belongs to no etcd until the load is complete.
#[derive(Debug)]
pub(crate) struct Reload<'a> {
    store: &'a Store,
    is_first: bool,
}

/// Renames a copy of etcd's metadata that a newer version has changed. It must be closed. The file is not deleted,
/// because it is the last copy if etcd has lost its data.
pub(super) fn set_aside(copy: &Path) -> Result<(), StoreError> {
    let kept = copy.with_extension(format!("db.{}", jiff::Timestamp::now().as_second()));
    std::fs::rename(copy, &kept).map_err(|source| StoreError::SetAside { path: copy.display().to_string(), source })?;
    tracing::warn!(
        kept = %kept.display(),
        "a newer version of TritonTube has changed the local copy of etcd's metadata: everything is loaded from etcd \
         again. You can delete the former copy when the service runs"
    );
    Ok(())
}

impl Store {
    /// The etcd cluster that the records come from; `None` if they come from none.
    pub async fn etcd_cluster(&self) -> Result<Option<u64>, StoreError> {
        let row = sqlx::query("SELECT value FROM meta WHERE name = 'etcd_cluster'")
            .fetch_optional(&self.readers)
            .await
            .during("reading the id of the etcd cluster")?;
        Ok(row.map(|row| row.get::<i64, _>(0).cast_unsigned()))
    }

    /// The most recently changed record, and its revision.
    pub async fn newest_record(&self) -> Result<Option<(RecordKey, Revision)>, StoreError> {
        let row = sqlx::query("SELECT key, revision FROM records ORDER BY revision DESC LIMIT 1")
            .fetch_optional(&self.readers)
            .await
            .during("looking for the newest record")?;
        Ok(row.map(|row| (RecordKey::from_stored(row.get(0)), revision_from(row.get(1)))))
    }

    /// Prepares to receive all records of a journal.
    pub(crate) async fn begin_reload(&self) -> Result<Reload<'_>, StoreError> {
        let deleted = sqlx::query("DELETE FROM incoming").execute(&self.writer).await;
        deleted.during("deleting records of an earlier load")?;
        let any = sqlx::query("SELECT 1 FROM records LIMIT 1").fetch_optional(&self.readers).await;
        let is_first = any.during("looking for records")?.is_none() && self.etcd_cluster().await?.is_none();
        Ok(Reload { store: self, is_first })
    }
}

impl Reload<'_> {
    /// Stores some of the received records.
    pub(crate) async fn add(&self, batch: IncomingBatch) -> Result<(), StoreError> {
        let mut transaction = self.store.begin().await?;
        let mut rows = Vec::with_capacity(batch.records.len());
        for (key, record) in batch.records {
            match record {
                Some((revision, json)) => {
                    if self.is_first {
                        transaction.derive_rows(&key, &json).await?;
                    }
                    rows.push((key, revision, json));
                }
                None if self.is_first => transaction.delete(&key).await?,
                None => {
                    let query = sqlx::query("DELETE FROM incoming WHERE key = ?").bind(key.as_str());
                    query.execute(transaction.connection()).await.during("deleting a received record")?;
                }
            }
        }
        for rows in rows.chunks(ROWS_PER_INSERT) {
            self.insert(&mut transaction, rows).await?;
        }
        transaction.commit().await
    }

    async fn insert(
        &self,
        transaction: &mut WriteTransaction,
        rows: &[(RecordKey, Revision, String)],
    ) -> Result<(), StoreError> {
        let (start, end) = if self.is_first {
            ("INSERT OR REPLACE INTO records (key, revision, value) ", "")
        } else {
            (
                "WITH page (key, revision, value) AS (",
                ") INSERT OR REPLACE INTO incoming (key, revision, value)
                 SELECT p.key, iif(r.key IS NULL, p.revision, 0), iif(r.key IS NULL, p.value, '')
                 FROM page p LEFT JOIN records r ON r.key = p.key AND r.revision = p.revision AND r.value = p.value",
            )
        };
        let mut query = QueryBuilder::<Sqlite>::new(start);
        query.push_values(rows, |mut row, (key, revision, json)| {
            row.push_bind(key.as_str()).push_bind(revision_stored(*revision)).push_bind(json.as_str());
        });
        // Statements of all other lengths would displace the useful ones from the cache.
        let query = query.push(end).build().persistent(rows.len() == ROWS_PER_INSERT);
        query.execute(transaction.connection()).await.during("storing received records").map(drop)
    }

    /// Makes the received records the state at `revision`, in one transaction. Readers see either the old or the new
    /// ones.
    pub(crate) async fn finish(self, revision: Revision, etcd_cluster: u64) -> Result<(), StoreError> {
        let mut transaction = self.store.begin().await?;
        if !self.is_first {
            drop_missing(&mut transaction, revision).await?;
            put_differing(&mut transaction, revision).await?;
        }
        sqlx::query("INSERT OR REPLACE INTO meta (name, value) VALUES ('etcd_cluster', ?)")
            .bind(etcd_cluster.cast_signed())
            .execute(transaction.connection())
            .await
            .during("writing the id of the etcd cluster")?;
        let deleted = sqlx::query("DELETE FROM incoming").execute(transaction.connection()).await;
        deleted.during("deleting the received records")?;
        transaction.set_revision(revision).await?;
        transaction.commit().await
    }
}

/// Deletes the records that were not received.
async fn drop_missing(transaction: &mut WriteTransaction, revision: Revision) -> Result<(), StoreError> {
    let mut after = String::new();
    loop {
        let rows = sqlx::query(
            "SELECT key FROM records WHERE key > ? AND key NOT IN (SELECT key FROM incoming) ORDER BY key LIMIT ?",
        )
        .bind(after.clone())
        .bind(BATCH)
        .fetch_all(transaction.connection())
        .await
        .during("looking for deleted records")?;
        let keys: Vec<RecordKey> = rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect();
        let Some(last) = keys.last() else { return Ok(()) };
        last.as_str().clone_into(&mut after);
        for key in &keys {
            transaction.delete(key).await?;
        }
        transaction.add_notification(revision, keys);
    }
}

/// Writes the received records that are new or different.
async fn put_differing(transaction: &mut WriteTransaction, revision: Revision) -> Result<(), StoreError> {
    let (mut after, mut written, mut logged_at) = (String::new(), 0, Instant::now());
    loop {
        // Only keys are read in batches, because a batch of the largest values would take hundreds of megabytes.
        let rows = sqlx::query("SELECT key FROM incoming WHERE key > ? AND revision > 0 ORDER BY key LIMIT ?")
            .bind(after.clone())
            .bind(BATCH)
            .fetch_all(transaction.connection())
            .await
            .during("looking for records that have changed")?;
        let keys: Vec<RecordKey> = rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect();
        for key in &keys {
            let query = sqlx::query("SELECT revision, value FROM incoming WHERE key = ?").bind(key.as_str());
            let row = query.fetch_one(transaction.connection()).await.during("reading a received record")?;
            transaction.put(key, row.get(0), row.get(1)).await?;
        }
        let Some(last) = keys.last() else { return Ok(()) };
        last.as_str().clone_into(&mut after);
        written += keys.len();
        if logged_at.elapsed() >= PROGRESS_INTERVAL {
            tracing::info!(written, "writing the loaded records to the local database");
            logged_at = Instant::now();
        }
        transaction.add_notification(revision, keys);
    }
}
