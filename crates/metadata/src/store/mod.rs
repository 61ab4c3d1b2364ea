//! The read model: a local SQLite database. Every query reads it, and journals apply committed changes to it.

pub mod caption_index;
pub mod catalog_copies;
mod comments;
mod discovery;
mod disk_fault;
mod early_queries;
pub mod eraser;
mod job_queries;
mod library;
mod media_state;
mod message_queries;
mod packed_queries;
mod people;
mod projection;
mod queue_queries;
mod read_caches;
mod reload;
mod search_words;
mod snapshot;
mod title_order;
mod typed_letters;
mod unfinished_work;
mod upload_queries;
mod video_queries;
mod word_forms;
mod write_transaction;

use std::{path::Path, sync::Arc, time::Duration};

use jiff::Timestamp;
use serde::de::{DeserializeOwned, IgnoredAny};
use sqlx::{
    Connection as _, Row, SqlSafeStr as _, SqlitePool,
    migrate::{MigrateError, Migration, MigrationType, Migrator},
    sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteRow, SqliteSynchronous},
};
use thiserror::Error;
use tokio::sync::{broadcast, watch};

pub use comments::thread_queries::{ListedComment, ThreadAccess, ThreadReader};
pub use discovery::channel_queries::ChannelListing;
pub(crate) use disk_fault::DISK_FULL;
pub use job_queries::JobRow;
pub use library::{
    collection_queries::{CollectionListing, EntryListing, ListedVideo},
    hand_in_queries::{HandInTotals, SentHandIn},
    list_viewer::{Learning, ListViewer},
    loan_queries::{AlikeLoans, LoanScope},
};
pub use media_state::{MediaAudience, MediaState, Publication};
pub use message_queries::{NoticeMark, NoticeReader, NoticeWindow};
pub use people::{
    listing::{GroupMatch, PeopleListing, PeopleScope},
    lookups::{GroupCount, PeopleSet},
};
pub use projection::check as check_record;
pub use queue_queries::RunnableWork;
pub(crate) use reload::{IncomingBatch, PROGRESS_INTERVAL};
pub use snapshot::Snapshot;
pub use upload_queries::UnfinishedUploads;
pub use video_queries::{Followed, VideoListing, VideoPosition};
pub use write_transaction::WriteTransaction;

use triton_api::RecordKind;
use triton_http::Clock;
use triton_records::{ConfirmedTime, RecordKey, RunningTime};

use crate::journal::Revision;

/// The number of connections for queries. One more connection is used for changes.
const READERS: u32 = 4;
/// The longest wait for a connection or a lock.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);
/// The number of changes that a slow subscriber may miss before it has to read everything again.
const CHANGES_BUFFERED: usize = 1024;

/// The reasons why the local database failed.
#[derive(Debug, Error)]
pub enum StoreError {
    /// The database cannot be opened.
    #[error("cannot open the database {path}")]
    Open {
        path: String,
        #[source]
        source: sqlx::Error,
    },
    /// The database has a migration that this version does not know.
    #[error(
        "a newer version of TritonTube has changed this database: start that version. To go back to this one, run \
         `web-svc recover`: it continues with the copy of the catalog from before the upgrade, and keeps all videos"
    )]
    NewerVersion,
    /// SQLite finds damage in the catalog.
    #[error(
        "the catalog is damaged ({0}). Run `web-svc recover` with the same data directory: it continues with the \
         newest good copy, and keeps all videos"
    )]
    Damaged(String),
    /// A copy of the catalog cannot be written or deleted.
    #[error("cannot keep a copy of the catalog in {path}")]
    Copy {
        path: String,
        #[source]
        source: std::io::Error,
    },
    /// A newer version has changed the local copy of etcd's metadata, and the file cannot be renamed.
    #[error("a newer version of TritonTube has changed {path}, and the file cannot be renamed")]
    SetAside {
        path: String,
        #[source]
        source: std::io::Error,
    },
    /// The migrations cannot be run.
    #[error("cannot bring the database's schema up to date")]
    Migrate(#[source] MigrateError),
    /// A query failed.
    #[error("the database failed while {operation}")]
    Query {
        operation: &'static str,
        #[source]
        source: sqlx::Error,
    },
    /// The file of the index of captions cannot be deleted.
    #[error("cannot delete the damaged index of captions")]
    DeleteIndex(#[source] std::io::Error),
    /// The index of captions was damaged. An empty one takes its place.
    #[error("the index of captions was damaged and is being built again")]
    IndexDeleted,
    /// This version cannot read the record.
    #[error("the record {key} cannot be read")]
    Decode {
        key: RecordKey,
        #[source]
        source: serde_json::Error,
    },
}

/// Names the operation in the error of a query.
pub(crate) trait During<T> {
    fn during(self, operation: &'static str) -> Result<T, StoreError>;
}

impl<T> During<T> for Result<T, sqlx::Error> {
    fn during(self, operation: &'static str) -> Result<T, StoreError> {
        self.map_err(|source| StoreError::Query { operation, source })
    }
}

/// A record with the revision of its last change, which is the condition for the next change.
#[derive(Debug, Clone, PartialEq)]
pub struct Stored<T> {
    pub value: T,
    /// The revision of its last change.
    pub revision: Revision,
}

/// A committed change, as subscribers receive it.
#[derive(Debug, Clone)]
pub struct Changed {
    pub revision: Revision,
    /// The records that it wrote or deleted.
    pub keys: Arc<[RecordKey]>,
}

/// Waits until a record changes for which `is_relevant` returns true. Also returns after `changes` has lagged behind,
/// because it may have missed such a change.
///
/// # Cancel safety
/// Cancel safe: the next call receives the changes that arrive in between.
pub async fn wait_for_change(changes: &mut broadcast::Receiver<Changed>, is_relevant: impl Fn(&RecordKey) -> bool) {
    loop {
        match changes.recv().await {
            Ok(change) if !change.keys.iter().any(&is_relevant) => {}
            Ok(_) | Err(broadcast::error::RecvError::Lagged(_)) => return,
            // Every clone of the store was dropped, so no change will follow.
            Err(broadcast::error::RecvError::Closed) => std::future::pending().await,
        }
    }
}

/// The events that a committed change survives.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Durability {
    /// A power failure: this database is the only copy.
    Full,
    /// The end of the process. Changes that a power failure loses are read again from their source.
    EtcdCopy,
}

/// The local database. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct Store {
    readers: SqlitePool,
    writer: SqlitePool,
    feed: Feed,
    clock: Clock,
}

/// The subscribers to applied changes.
#[derive(Debug, Clone)]
struct Feed {
    changes: broadcast::Sender<Changed>,
    revision: watch::Sender<Revision>,
    caches: read_caches::ReadCaches,
}

/// The schema changes in `migrations`. They are listed here because the macro of sqlx that finds them doubles the time
/// to build SQLite.
fn migrator() -> Migrator {
    let migration = |version, description: &'static str, sql: &'static str| {
        Migration::new(version, description.into(), MigrationType::Simple, sql.into_sql_str(), false)
    };
    Migrator::with_migrations(vec![
        migration(1, "records", include_str!("../../../../migrations/0001_records.sql")),
        migration(2, "replica", include_str!("../../../../migrations/0002_replica.sql")),
        migration(3, "open jobs", include_str!("../../../../migrations/0003_open_jobs.sql")),
        migration(4, "search pairs", include_str!("../../../../migrations/0004_search_pairs.sql")),
        migration(5, "owners", include_str!("../../../../migrations/0005_owners.sql")),
        migration(6, "captions", include_str!("../../../../migrations/0006_captions.sql")),
        migration(7, "typed letters", include_str!("../../../../migrations/0007_typed_letters.sql")),
        migration(8, "joined words", include_str!("../../../../migrations/0008_joined_words.sql")),
        migration(9, "collections", include_str!("../../../../migrations/0009_collections.sql")),
        migration(10, "search sources", include_str!("../../../../migrations/0010_search_sources.sql")),
        migration(11, "loans and ends", include_str!("../../../../migrations/0011_loans_and_ends.sql")),
        migration(12, "notices and outbox", include_str!("../../../../migrations/0012_notices_and_outbox.sql")),
        migration(13, "comments", include_str!("../../../../migrations/0013_comments.sql")),
        migration(14, "people", include_str!("../../../../migrations/0014_people.sql")),
        migration(15, "former audiences", include_str!("../../../../migrations/0015_former_audiences.sql")),
        migration(16, "former finders", include_str!("../../../../migrations/0016_former_finders.sql")),
        migration(17, "hand-in senders", include_str!("../../../../migrations/0017_hand_in_senders.sql")),
        migration(18, "lent videos", include_str!("../../../../migrations/0018_lent_videos.sql")),
        migration(19, "channels", include_str!("../../../../migrations/0019_channels.sql")),
        migration(20, "picked loans", include_str!("../../../../migrations/0020_picked_loans.sql")),
        migration(21, "lost blobs", include_str!("../../../../migrations/0021_lost_blobs.sql")),
    ])
}

async fn migrate(writer: &SqlitePool) -> Result<(), StoreError> {
    migrator().run(writer).await.map_err(|error| match error {
        MigrateError::VersionMissing(_) => StoreError::NewerVersion,
        other => StoreError::Migrate(other),
    })
}

/// The settings for a pool of this many connections to a file.
fn pool(connections: u32) -> SqlitePoolOptions {
    let options = SqlitePoolOptions::new().max_connections(connections).acquire_timeout(BUSY_TIMEOUT);
    // Otherwise, sqlx adds a warning for every query that waits while the service is overloaded.
    let options = options.acquire_slow_threshold(2 * BUSY_TIMEOUT);
    // Connections to a file need no maximum age. In addition, the task in sqlx 0.9 that closes old connections
    // miscounts if a pool is closed meanwhile. It then loops forever and keeps a processor busy.
    let options = options.idle_timeout(None).max_lifetime(None);
    // After some errors, such as a full disk, SQLite ends the transaction by itself. sqlx 0.9 does not notice this, and
    // no later transaction would succeed on the same connection. So a new connection replaces it.
    options.before_acquire(|connection, _| Box::pin(async move { Ok(!connection.is_in_transaction()) }))
}

impl Store {
    /// Opens the database and brings its schema up to date. If a newer version has changed a copy of etcd's metadata,
    /// begins with an empty one.
    pub async fn open(path: &Path, durability: Durability) -> Result<Self, StoreError> {
        let synchronous = match durability {
            Durability::Full => SqliteSynchronous::Full,
            Durability::EtcdCopy => SqliteSynchronous::Normal,
        };
        let options = SqliteConnectOptions::new()
            .filename(path)
            .create_if_missing(true)
            .journal_mode(SqliteJournalMode::Wal)
            .synchronous(synchronous)
            .busy_timeout(BUSY_TIMEOUT)
            .pragma("secure_delete", "ON")
            .foreign_keys(true);
        let open = |source| StoreError::Open { path: path.display().to_string(), source };
        let mut writer = pool(1).connect_with(options.clone()).await.map_err(open)?;
        match migrate(&writer).await {
            Err(StoreError::NewerVersion) if durability == Durability::EtcdCopy => {
                writer.close().await;
                reload::set_aside(path)?;
                writer = pool(1).connect_with(options.clone()).await.map_err(open)?;
                migrate(&writer).await?;
            }
            migrated => migrated?,
        }
        let mut transaction = writer.begin().await.map_err(open)?;
        projection::reread_unlisted(&mut transaction).await?;
        transaction.commit().await.map_err(open)?;
        let readers = pool(READERS).connect_with(options.read_only(true)).await.map_err(open)?;
        let (changes, _) = broadcast::channel(CHANGES_BUFFERED);
        let feed =
            Feed { changes, revision: watch::Sender::new(Revision::ZERO), caches: read_caches::ReadCaches::default() };
        let store = Self { readers, writer, feed, clock: Clock::default() };
        store.feed.revision.send_replace(store.revision().await?);
        Ok(store)
    }

    /// Uses the clock of a service instead of its own. Call it before the store is cloned.
    #[must_use]
    pub fn with_clock(self, clock: Clock) -> Self {
        Self { clock, ..self }
    }

    /// The clock for queries, and for the times in new records.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }

    /// Closes all connections, so that the write-ahead log is merged into the database.
    pub async fn close(&self) {
        self.readers.close().await;
        self.writer.close().await;
    }

    /// Starts to apply a change; other writers wait.
    pub(crate) async fn begin(&self) -> Result<WriteTransaction, StoreError> {
        WriteTransaction::begin(&self.writer, self.feed.clone()).await
    }

    /// Receives every change from now on. A receiver that lags behind must read its data again.
    pub fn subscribe(&self) -> broadcast::Receiver<Changed> {
        self.feed.changes.subscribe()
    }

    /// Waits until a record of one of these kinds may have been deleted.
    pub async fn wait_for_deletion(&self, changes: &mut broadcast::Receiver<Changed>, kinds: &[RecordKind]) {
        while let Ok(Changed { keys, .. }) = changes.recv().await {
            for key in keys.iter().filter(|key| kinds.contains(&key.kind())) {
                if matches!(self.get::<IgnoredAny>(key).await, Ok(None)) {
                    return;
                }
            }
        }
    }

    /// Follows the revision of the last change applied here.
    pub fn applied(&self) -> watch::Receiver<Revision> {
        self.feed.revision.subscribe()
    }

    /// The revision of the last change applied here.
    pub async fn revision(&self) -> Result<Revision, StoreError> {
        let row = sqlx::query("SELECT value FROM meta WHERE name = 'revision'")
            .fetch_one(&self.readers)
            .await
            .during("reading the revision")?;
        Ok(revision_from(row.get(0)))
    }

    /// Those of these records that exist, and that this version can read.
    pub async fn get_many<T: DeserializeOwned>(&self, keys: &[RecordKey]) -> Result<Vec<T>, StoreError> {
        let query =
            sqlx::query("SELECT key, revision, value FROM records WHERE key IN (SELECT value FROM json_each(?))");
        let rows = query.bind(library::json_list(keys)).fetch_all(&self.readers).await.during("reading records")?;
        Ok(rows.iter().filter_map(decode_row).map(|(_, stored)| stored.value).collect())
    }

    /// All records with this key prefix, in the order of their keys, at most `limit`. Records that this version cannot
    /// read are omitted.
    pub async fn list<T: DeserializeOwned>(
        &self,
        prefix: &str,
        limit: u32,
    ) -> Result<Vec<(RecordKey, Stored<T>)>, StoreError> {
        self.list_from(prefix, "", limit).await
    }

    /// The same, starting with the key `first` after the prefix.
    pub async fn list_from<T: DeserializeOwned>(
        &self,
        prefix: &str,
        first: &str,
        limit: u32,
    ) -> Result<Vec<(RecordKey, Stored<T>)>, StoreError> {
        // No key contains a character above 'z', so this is the end of the prefix's range.
        let end = format!("{prefix}\u{7f}");
        let rows =
            sqlx::query("SELECT key, revision, value FROM records WHERE key >= ? AND key < ? ORDER BY key LIMIT ?")
                .bind(format!("{prefix}{first}"))
                .bind(end)
                .bind(limit)
                .fetch_all(&self.readers)
                .await
                .during("listing records")?;
        Ok(rows.iter().filter_map(decode_row).collect())
    }

    /// The time that the leader has last confirmed. It is some minutes behind.
    pub async fn confirmed_time(&self) -> Result<ConfirmedTime, StoreError> {
        let counted = self.get::<RunningTime>(&RecordKey::running_time()).await?;
        Ok(counted.map_or(ConfirmedTime::NONE, |counted| counted.value.confirmed(self.now())))
    }

    /// The keys of records of one kind whose field `expires_at` is in the past, at most `limit`.
    pub async fn expired_records(
        &self,
        kind: &str,
        time: ConfirmedTime,
        limit: u32,
    ) -> Result<Vec<RecordKey>, StoreError> {
        // Both times are in UTC and have the same format up to the seconds, so they can be compared as texts.
        let query = "SELECT key FROM records WHERE key >= ? AND key < ? AND value ->> 'expires_at' < ? AND revision <= ? LIMIT ?";
        let rows = sqlx::query(query)
            .bind(format!("{kind}/"))
            .bind(format!("{kind}/\u{7f}"))
            .bind(time.date.strftime("%FT%T").to_string())
            .bind(i64::try_from(time.settled_revision).unwrap_or(i64::MAX))
            .bind(limit)
            .fetch_all(&self.readers)
            .await
            .during("looking for expired records")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }

    /// Returns `count` changes to delete if at least `max` are saved: the oldest ones of the people with the most
    /// changes. So nobody can displace the changes of everybody else.
    pub async fn surplus_activities(&self, max: u32, count: u32) -> Result<Vec<RecordKey>, StoreError> {
        // The newest change has the first key. Counting reads only the keys, which is much faster.
        let query = "WITH activities AS NOT MATERIALIZED
               (SELECT key, value FROM records WHERE key >= 'activity/' AND key < 'activity/\u{7f}')
             SELECT key FROM activities WHERE (SELECT count(*) FROM activities) >= ?
             ORDER BY row_number() OVER (PARTITION BY value ->> 'who_id' ORDER BY key) DESC LIMIT ?";
        let rows = sqlx::query(query)
            .bind(max)
            .bind(count)
            .fetch_all(&self.readers)
            .await
            .during("looking for surplus changes")?;
        Ok(rows.iter().map(|row| RecordKey::from_stored(row.get(0))).collect())
    }
}

fn revision_from(stored: i64) -> Revision {
    Revision::new(stored.unsigned_abs())
}

/// Reads the record from a row of key, revision and value; `None` if a newer version wrote it in an unknown format.
fn decode_row<T: DeserializeOwned>(row: &SqliteRow) -> Option<(RecordKey, Stored<T>)> {
    let key = RecordKey::from_stored(row.get(0));
    match decode(key.clone(), row.get(1), row.get::<&str, _>(2)) {
        Ok(stored) => Some((key, stored)),
        Err(error) => {
            tracing::debug!(%key, %error, "omitted a record that this version cannot read");
            None
        }
    }
}

fn decode<T: DeserializeOwned>(key: RecordKey, revision: i64, json: &str) -> Result<Stored<T>, StoreError> {
    match serde_json::from_str(json) {
        Ok(value) => Ok(Stored { value, revision: revision_from(revision) }),
        Err(source) => Err(StoreError::Decode { key, source }),
    }
}
