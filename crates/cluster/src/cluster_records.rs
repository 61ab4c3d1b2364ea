//! The records of the cluster: layout, staged changes, migration.

use std::sync::Arc;

use jiff::Timestamp;
use tokio::sync::broadcast;
use triton_api::{
    RecordKind,
    rest::{cluster::BucketUsage, layout::LayoutRecord},
};
use triton_metadata::{
    journal::{self, Change, Expect, Journal, JournalError},
    store::{Changed, Snapshot, Store, StoreError, Stored, wait_for_change},
};
use triton_records::{RecordKey, VideoRecord};

use super::{
    error::ClusterError,
    migration::{FinishedMigration, MigrationRecord},
};
use crate::{changes::staged::StagedLayout, nodes::replacement::Replacements, orphans::lost_originals::LostOriginals};

/// Reads and changes the records of the cluster.
#[derive(Clone)]
pub(super) struct Records {
    journal: Arc<dyn Journal>,
    store: Store,
    /// False if the blobs are in S3.
    has_nodes: bool,
}

/// The records at about one moment. A change names the revisions that it depends on, so records of slightly different
/// moments do no harm.
#[derive(Debug, Clone)]
pub(super) struct State {
    pub(super) layout: Stored<LayoutRecord>,
    pub(super) staged: Option<Stored<StagedLayout>>,
    pub(super) migration: Option<Stored<MigrationRecord>>,
}

impl State {
    /// The staged changes; empty if there is no record.
    pub(super) fn staged(&self) -> StagedLayout {
        self.staged.as_ref().map_or_default(|stored| stored.value.clone())
    }

    /// The running migration.
    pub(super) fn migration(&self) -> Option<&MigrationRecord> {
        self.migration.as_ref().map(|stored| &stored.value)
    }

    /// The condition that the migration is unchanged.
    pub(super) fn expect_migration(&self) -> Expect {
        unchanged(self.migration.as_ref())
    }

    /// The condition that the staged changes are unchanged.
    pub(super) fn expect_staged(&self) -> Expect {
        unchanged(self.staged.as_ref())
    }

    /// The condition that the layout is unchanged.
    pub(super) fn expect_layout(&self) -> Expect {
        Expect::At(self.layout.revision)
    }
}

/// The condition that a record is unchanged since it was read.
fn unchanged<T>(stored: Option<&Stored<T>>) -> Expect {
    stored.map_or(Expect::Absent, |stored| Expect::At(stored.revision))
}

impl Records {
    pub(super) fn now(&self) -> Timestamp {
        self.store.now()
    }

    pub(super) fn new(journal: Arc<dyn Journal>, store: Store) -> Self {
        Self { journal, store, has_nodes: true }
    }

    /// The records of an installation in S3. They refuse every request about nodes.
    pub(super) fn without_nodes(self) -> Self {
        Self { has_nodes: false, ..self }
    }

    pub(super) fn store(&self) -> &Store {
        &self.store
    }

    pub(super) async fn bucket_usage(&self) -> Result<Option<BucketUsage>, StoreError> {
        Ok(self.store.get(&RecordKey::bucket_usage()).await?.map(|stored| stored.value))
    }

    pub(super) async fn set_bucket_usage(&self, blobs: u64, used_bytes: u64) -> Result<(), JournalError> {
        let usage = BucketUsage { counted_at: Timestamp::now(), blobs, used_bytes };
        self.journal.commit(Change::new().put(RecordKey::bucket_usage(), Expect::Anything, &usage)?).await.map(drop)
    }

    /// The same records, changed through another journal.
    pub(super) fn with_journal(&self, journal: Arc<dyn Journal>) -> Self {
        Self { journal, ..self.clone() }
    }

    pub(super) async fn layout(&self) -> Result<Option<Stored<LayoutRecord>>, StoreError> {
        self.store.get(&RecordKey::layout()).await
    }

    pub(super) async fn migration(&self) -> Result<Option<Stored<MigrationRecord>>, StoreError> {
        self.store.get(&RecordKey::migration()).await
    }

    pub(super) async fn replacements(&self) -> Result<Option<Stored<Replacements>>, StoreError> {
        self.store.get(&RecordKey::replacements()).await
    }

    pub(super) async fn lost_originals(&self) -> Result<Option<LostOriginals>, StoreError> {
        Ok(self.store.get(&RecordKey::lost_originals()).await?.map(|stored| stored.value))
    }

    pub(super) async fn snapshot(&self) -> Result<Snapshot, StoreError> {
        self.store.snapshot().await
    }

    /// Videos in the order of their ids, starting at `id`.
    pub(super) async fn videos_from(&self, id: &str, limit: u32) -> Result<Vec<VideoRecord>, StoreError> {
        let videos = self.store.list_from::<VideoRecord>("video/", id, limit).await?;
        Ok(videos.into_iter().map(|(_, stored)| stored.value).collect())
    }

    /// The migration that ended last.
    pub(super) async fn last_migration(&self) -> Result<Option<FinishedMigration>, StoreError> {
        Ok(self.store.get(&RecordKey::last_migration()).await?.map(|stored| stored.value))
    }

    pub(super) async fn state(&self) -> Result<State, ClusterError> {
        if !self.has_nodes {
            let refusal = "This installation keeps its videos in S3, and has no storage nodes. `web-svc move-storage` \
                           moves them to nodes.";
            return Err(ClusterError::Refused(refusal.to_owned()));
        }
        let staged = self.store.get(&RecordKey::staged_layout()).await?;
        let mut migration = self.migration().await?;
        let layout = self.layout().await?.ok_or(ClusterError::NoLayout)?;
        // A migration that began between the two reads would otherwise look finished.
        if migration.is_none() && layout.value.next.is_some() {
            migration = self.migration().await?;
        }
        Ok(State { layout, staged, migration })
    }

    pub(super) async fn commit(&self, change: Change) -> Result<(), ClusterError> {
        self.journal.commit(change).await?;
        Ok(())
    }

    /// Decides on the current state and commits the decision. If another process was faster, decides again.
    ///
    /// `decide` returns the answer, and the change if one is needed.
    pub(super) async fn decide<T>(
        &self,
        decide: impl Fn(&State) -> Result<(T, Option<Change>), ClusterError>,
    ) -> Result<T, ClusterError> {
        journal::decide(&*self.journal, || async { decide(&self.state().await?) }).await
    }

    pub(super) fn journal(&self) -> &dyn Journal {
        &*self.journal
    }

    pub(super) fn watch(&self) -> RecordWatcher {
        RecordWatcher { changes: self.store.subscribe() }
    }
}

/// Notifies about changes of the cluster's records.
pub(super) struct RecordWatcher {
    changes: broadcast::Receiver<Changed>,
}

impl RecordWatcher {
    /// Waits for the next change.
    ///
    /// # Cancel safety
    /// Same as [`wait_for_change`].
    pub(super) async fn changed(&mut self) {
        wait_for_change(&mut self.changes, |key| key.kind() == RecordKind::Cluster).await;
    }
}
