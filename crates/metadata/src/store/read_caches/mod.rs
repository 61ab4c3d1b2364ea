//! The caches of the store. They forget a record before its change is committed, and accept it again afterwards.

mod hot_records;
mod publications;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use triton_records::RecordKey;

use self::{hot_records::HotRecords, publications::PublicationCache};

/// Cloning is cheap.
#[derive(Debug, Clone, Default)]
pub(super) struct ReadCaches {
    publications: PublicationCache,
    records: HotRecords,
    /// The number of commits that have begun.
    commits: Arc<Mutex<u64>>,
}

impl ReadCaches {
    /// Called before a transaction that changes these records is committed. Returns the number of the commit.
    pub(super) fn begin_commit<'a>(&self, keys: impl Iterator<Item = &'a RecordKey> + Clone) -> u64 {
        let mut commits = self.lock();
        *commits += 1;
        self.publications.begin_commit(keys.clone());
        self.records.begin_commit(keys);
        *commits
    }

    /// Called after a successful commit. Its connection is free by then, so the next commit may have begun.
    pub(super) fn finish_commit(&self, number: u64) {
        let commits = self.lock();
        if *commits == number {
            self.finish_earlier_commits();
        }
    }

    /// Called at the start of a transaction, because the last commit may have been dropped halfway.
    pub(super) fn finish_earlier_commits(&self) {
        self.publications.finish_commit();
        self.records.finish_commit();
    }

    fn lock(&self) -> MutexGuard<'_, u64> {
        self.commits.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
