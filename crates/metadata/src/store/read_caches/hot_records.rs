//! Caches the records that nearly every request reads to learn who asks, and what they may watch.

use std::{
    any::Any,
    collections::{HashMap, HashSet},
    sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError},
};

use serde::de::DeserializeOwned;
use sqlx::Row as _;
use triton_api::RecordKind;
use triton_records::RecordKey;

use crate::store::{During as _, Store, StoreError, Stored, decode};

/// Enough for the sessions and accounts of about 15,000 people. When it is reached, the whole cache is cleared.
const BYTES_MAX: usize = 64 << 20;
/// An estimate for the key, the place in the map, and the fixed part of the decoded record.
const ENTRY_BYTES: usize = 1024;

/// `None` for a record that does not exist.
type Entry = Option<Arc<Record>>;

#[derive(Debug)]
struct Record {
    revision: i64,
    json: String,
    decoded: OnceLock<Box<dyn Any + Send + Sync>>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct HotRecords(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    is_on: bool,
    entries: HashMap<RecordKey, Entry>,
    /// The size of everything that was added since the cache was cleared.
    added_bytes: usize,
    /// The records that the current commit changes.
    committing: HashSet<RecordKey>,
    /// Grows after each commit of such records. A value that was read before it is not stored afterwards.
    changes: u64,
    comment_changes: u64,
}

impl Store {
    /// Keeps often needed records in memory. From now on, only this store and its clones may write to the database.
    pub fn cache_records(&self) {
        self.feed.caches.records.lock().is_on = true;
    }

    /// One record.
    pub async fn get<T: DeserializeOwned>(&self, key: &RecordKey) -> Result<Option<Stored<T>>, StoreError> {
        self.entry(key).await?.map(|record| decode(key.clone(), record.revision, &record.json)).transpose()
    }

    /// Like [`Self::get`], for a record that most requests read. A copy costs a small part of decoding it.
    pub async fn get_often<T>(&self, key: &RecordKey) -> Result<Option<Stored<T>>, StoreError>
    where
        T: DeserializeOwned + Clone + Send + Sync + 'static,
    {
        let Some(record) = self.entry(key).await? else { return Ok(None) };
        if let Some(known) = record.decoded.get().and_then(|decoded| decoded.downcast_ref::<Stored<T>>()) {
            return Ok(Some(known.clone()));
        }
        let stored: Stored<T> = decode(key.clone(), record.revision, &record.json)?;
        record.decoded.get_or_init(|| Box::new(stored.clone()));
        Ok(Some(stored))
    }

    /// Like [`Self::get_often`], but it returns `None` instead of waiting for the database.
    pub fn get_cached<T: Clone + 'static>(&self, key: &RecordKey) -> Option<Option<Stored<T>>> {
        let Some(record) = self.feed.caches.records.get(key).ok()? else { return Some(None) };
        record.decoded.get()?.downcast_ref().cloned().map(Some)
    }

    /// A number that grows when any comment or its author may have changed. `None` during such a change.
    pub fn comments_version(&self) -> Option<u64> {
        let state = self.feed.caches.records.lock();
        (!state.committing.iter().any(affects_comments)).then_some(state.comment_changes)
    }

    async fn entry(&self, key: &RecordKey) -> Result<Entry, StoreError> {
        let cache = &self.feed.caches.records;
        let changes = match cache.get(key) {
            Ok(entry) => return Ok(entry),
            Err(changes) => changes,
        };
        let query = sqlx::query("SELECT revision, value FROM records WHERE key = ?").bind(key.as_str());
        let row = query.fetch_optional(&self.readers).await.during("reading a record")?;
        let entry =
            row.map(|row| Arc::new(Record { revision: row.get(0), json: row.get(1), decoded: OnceLock::new() }));
        // Anybody can request other keys that do not exist. Caching them would evict the real ones.
        let is_own_key =
            matches!(key.kind(), RecordKind::Site | RecordKind::Comment | RecordKind::Channel | RecordKind::Cluster);
        if is_hot(key) && (entry.is_some() || is_own_key) {
            cache.insert(key, entry.clone(), changes);
        }
        Ok(entry)
    }
}

impl HotRecords {
    pub(super) fn begin_commit<'a>(&self, keys: impl Iterator<Item = &'a RecordKey>) {
        let mut state = self.lock();
        for key in keys.filter(|key| is_hot(key)) {
            state.entries.remove(key);
            state.committing.insert(key.clone());
        }
    }

    pub(super) fn finish_commit(&self) {
        let mut state = self.lock();
        let changed = std::mem::take(&mut state.committing);
        state.changes += u64::from(!changed.is_empty());
        state.comment_changes += u64::from(changed.iter().any(affects_comments));
    }

    /// Returns the cached value, or the current number of changes for [`Self::insert`].
    fn get(&self, key: &RecordKey) -> Result<Entry, u64> {
        let state = self.lock();
        state.entries.get(key).cloned().ok_or(state.changes)
    }

    fn insert(&self, key: &RecordKey, entry: Entry, changes_before: u64) {
        let mut state = self.lock();
        if !state.is_on || state.changes != changes_before || state.committing.contains(key) {
            return;
        }
        if state.added_bytes >= BYTES_MAX {
            state.entries.clear();
            state.added_bytes = 0;
        }
        state.added_bytes += ENTRY_BYTES + entry.as_ref().map_or(0, |record| 2 * record.json.len());
        state.entries.insert(key.clone(), entry);
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        // No statement between two changes of the state can panic.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn is_hot(key: &RecordKey) -> bool {
    use RecordKind::{Collection, Entries, Lti, Session, Token, Video};
    affects_comments(key)
        || matches!(key.kind(), Video | Collection | Entries | Session | Token | Lti)
        || key.as_str() == RecordKey::WATERMARK
}

/// Visitors read the names of channels above comments, unless the site has turned channels off.
fn affects_comments(key: &RecordKey) -> bool {
    matches!(key.kind(), RecordKind::Comment | RecordKind::User | RecordKind::Channel | RecordKind::Site)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::{Durability, read_caches::ReadCaches};

    fn caches() -> ReadCaches {
        let caches = ReadCaches::default();
        caches.records.lock().is_on = true;
        caches
    }

    #[tokio::test]
    async fn second_read_needs_no_database() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        store.cache_records();
        store.get::<u32>(&RecordKey::site_settings()).await.unwrap();
        store.close().await;
        assert_eq!(store.get::<u32>(&RecordKey::site_settings()).await.unwrap(), None);
        assert!(store.get::<u32>(&RecordKey::site_logo()).await.is_err());
    }

    #[test]
    fn record_that_was_read_during_its_change_is_not_cached() {
        let caches = caches();
        let key = RecordKey::site_settings();
        let commit = caches.begin_commit([&key].into_iter());
        let during = caches.records.get(&key).unwrap_err();
        caches.finish_commit(commit);
        caches.records.insert(&key, None, during);
        assert!(caches.records.get(&key).is_err());
    }

    #[test]
    fn late_end_of_a_commit_does_not_end_the_next_one() {
        let caches = caches();
        let key = RecordKey::site_settings();
        let earlier = caches.begin_commit([].into_iter());
        caches.begin_commit([&key].into_iter());
        caches.finish_commit(earlier);
        caches.records.insert(&key, None, caches.records.get(&key).unwrap_err());
        assert!(caches.records.get(&key).is_err());
    }
}
