//! Commits the changes of the world through the service's own way of writing, and reads them back.

use tempfile::TempDir;
use tokio::runtime::{Builder, Runtime};
use triton_api::{CollectionId, VideoId};
use triton_http::Clock;
use triton_metadata::{
    journal::{Change, Expect, Journal as _, JournalError, SqliteJournal},
    store::{Durability, Store, Stored},
};
use triton_records::{CollectionRecord, RecordKey, VideoRecord};

use crate::records::UserRecord;

pub(super) struct Catalog {
    store: Store,
    journal: SqliteJournal,
    runtime: Runtime,
    _dir: TempDir,
}

impl Catalog {
    pub(super) fn new() -> Self {
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        let dir = tempfile::tempdir().unwrap();
        let store = runtime.block_on(Store::open(&dir.path().join("catalog.db"), Durability::Full)).unwrap();
        Self { journal: SqliteJournal::new(store.clone()), store, runtime, _dir: dir }
    }

    pub(super) fn clock(&self) -> &Clock {
        self.store.clock()
    }

    pub(super) fn video(&self, id: VideoId) -> Stored<VideoRecord> {
        self.runtime.block_on(self.store.video(id)).unwrap().unwrap()
    }

    pub(super) fn put_video(&self, after: &mut VideoRecord) {
        let before = self.video(after.id);
        self.commit(self.runtime.block_on(Change::new().put_video(&self.store, &before, after)));
    }

    pub(super) fn put_collection(&self, after: &mut CollectionRecord) {
        let before = self.collection(after.id);
        self.commit(self.runtime.block_on(Change::new().put_collection(&self.store, &self.journal, &before, after)));
    }

    pub(super) fn delete_collection(&self, id: CollectionId) {
        let before = self.collection(id);
        self.commit(self.runtime.block_on(Change::new().delete_collection(&self.store, &self.journal, &before)));
    }

    pub(super) fn add_person(&self, user: &UserRecord) {
        self.commit(Change::new().put(RecordKey::user(user.id), Expect::Absent, user));
    }

    pub(super) fn remove_person(&self, user: &UserRecord) {
        self.commit(Ok(Change::new().delete(RecordKey::user(user.id), Expect::Anything)));
    }

    pub(super) fn commit(&self, change: Result<Change, JournalError>) {
        self.runtime.block_on(self.journal.commit(change.unwrap())).unwrap();
    }

    fn collection(&self, id: CollectionId) -> Stored<CollectionRecord> {
        self.runtime.block_on(self.store.collection(id)).unwrap().unwrap()
    }
}
