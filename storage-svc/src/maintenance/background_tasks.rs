//! The background tasks of a running node, and the state that it saves when it stops.

use std::time::Duration;

use jiff::Timestamp;
use tokio::time::{Instant, sleep, sleep_until};
use tokio_util::sync::CancellationToken;
use triton_http::background::{BackgroundWork, run};

use crate::{
    blocking,
    maintenance::{reread::Rereader, scrub::Scrubber},
    memory_cache::Cache,
    node::Node,
    replication::{
        contacts::ContactKeeper,
        reconcile::{Heartbeat, Reconciler},
    },
    store::{Store, StoreError},
};

/// Interval at which the store's gauges are updated.
const GAUGES_INTERVAL: Duration = Duration::from_secs(10);
/// Interval at which the ledger is saved. After a crash, partitions that changed since then are counted again.
const SAVE_INTERVAL: Duration = Duration::from_secs(300);
/// In between, a directory's index is saved if it has this many new entries. This limits their memory.
const UNSAVED_ENTRIES_MAX: usize = 16;
const INDEX_INTERVAL: Duration = Duration::from_secs(10);
/// Duration of one counting step. A stop has to wait for it.
const COUNT_STEP: Duration = Duration::from_secs(1);
/// The pause after a disk error interrupted the counting.
const COUNT_PAUSE: Duration = Duration::from_secs(60);

/// The settings of the background tasks.
pub(crate) struct BackgroundTasks {
    pub(crate) node: Node,
    pub(crate) scrub_bytes_per_second: Option<u64>,
}

impl BackgroundTasks {
    /// Runs all tasks until `stop`.
    pub(crate) async fn run(self, stop: CancellationToken) {
        let Self { node, scrub_bytes_per_second } = self;
        let store = node.store.clone();
        let housekeeping = Housekeeping { node: node.clone(), wakes_at: Instant::now(), last_sweep_hour: None };
        let ledger = LedgerSaver { store: store.clone(), saved_changes: None, saved_at: Instant::now() };
        let scrubber = Scrubber::new(&node, scrub_bytes_per_second, stop.clone());
        tokio::join!(
            create_partition_dirs(&store),
            count(&store, &stop),
            run(housekeeping, stop.clone()),
            run(ledger, stop.clone()),
            run(scrubber, stop.clone()),
            run(Rereader(node.clone()), stop.clone()),
            run(Heartbeat(node.clone()), stop.clone()),
            run(ContactKeeper::new(node.clone()), stop.clone()),
            run(Reconciler::new(node), stop.clone()),
        );
    }
}

/// Creates the directories of all partitions, so that the first blobs of a new node need no extra sync.
async fn create_partition_dirs(store: &Store) {
    let store = store.clone();
    if let Err(error) = blocking::run(move || store.create_partition_dirs()).await {
        tracing::warn!(%error, "cannot create the partition directories now: each is created when it is needed");
    }
}

/// Counts the partitions without a valid count. The node serves requests meanwhile.
async fn count(store: &Store, stop: &CancellationToken) {
    while !stop.is_cancelled() {
        let counting = store.clone();
        match blocking::run(move || counting.count_for(COUNT_STEP)).await {
            Ok(true) => return,
            Ok(false) => {}
            Err(error) => {
                tracing::warn!(%error, "cannot count the blobs: the next attempt is in a minute");
                // Cancel safe: a token and a sleep.
                tokio::select! {
                    () = stop.cancelled() => {}
                    () = tokio::time::sleep(COUNT_PAUSE) => {}
                }
            }
        }
    }
}

/// Updates the gauges, and drops what has expired.
struct Housekeeping {
    node: Node,
    wakes_at: Instant,
    last_sweep_hour: Option<i64>,
}

impl BackgroundWork for Housekeeping {
    const NAME: &'static str = "housekeeping";

    async fn wait(&mut self) {
        sleep_until(self.wakes_at).await;
    }

    async fn work(&mut self, _stop: &CancellationToken) {
        self.wakes_at = Instant::now() + GAUGES_INTERVAL;
        let store = &self.node.store;
        set_gauges(store.clone(), self.node.cache.as_deref().map(Cache::size)).await;
        // At the full hour, when tombstones expire on all nodes at once.
        let hour = Some(Timestamp::now().as_second().div_euclid(3600));
        if self.last_sweep_hour != hour {
            // Not at startup, when no uptime has passed yet.
            if self.last_sweep_hour.is_some() {
                save_uptime(store.clone()).await;
            }
            drop_expired_tombstones(store.clone()).await;
            delete_expired_orphans(store.clone()).await;
            self.last_sweep_hour = hour;
        }
    }
}

struct LedgerSaver {
    store: Store,
    saved_changes: Option<u64>,
    saved_at: Instant,
}

impl BackgroundWork for LedgerSaver {
    const NAME: &'static str = "saving of the ledger";

    async fn wait(&mut self) {
        sleep(INDEX_INTERVAL).await;
    }

    async fn work(&mut self, _stop: &CancellationToken) {
        let store = self.store.clone();
        blocking::run(move || {
            store.save_index(UNSAVED_ENTRIES_MAX);
            store.evict_listings();
        })
        .await;
        if self.saved_at.elapsed() >= SAVE_INTERVAL {
            self.saved_changes = save_ledger(self.store.clone(), self.saved_changes).await;
            self.saved_at = Instant::now();
        }
    }
}

/// Saves the ledger, so that the next start does not have to count. Also called at the end, when nothing changes any
/// more.
pub(crate) async fn save_ledger(store: Store, saved_changes: Option<u64>) -> Option<u64> {
    let outcome: Result<u64, StoreError> = blocking::run(move || store.save_ledger(saved_changes)).await;
    outcome
        .inspect_err(|error| tracing::warn!(%error, "cannot save the ledger: the next start counts the blobs again"))
        .ok()
}

/// Saves the uptime. Also called at the end.
pub(crate) async fn save_uptime(store: Store) {
    if let Err(error) = blocking::run(move || store.save_uptime()).await {
        tracing::warn!(%error, "cannot save the uptime: tombstones and orphans are kept for longer");
    }
}

async fn drop_expired_tombstones(store: Store) {
    match blocking::run(move || store.drop_expired_tombstones(Timestamp::now())).await {
        Ok(dropped) => tracing::debug!(dropped, "removed outdated tombstones"),
        Err(error) => log_sweep_error(&error, "cannot remove outdated tombstones: the next attempt is in an hour"),
    }
}

async fn delete_expired_orphans(store: Store) {
    match blocking::run(move || store.delete_expired_orphans(Timestamp::now())).await {
        Ok(0) => {}
        Ok(dropped) => tracing::info!(dropped, "deleted orphans after a week without references"),
        Err(error) => log_sweep_error(&error, "cannot delete orphans: the next attempt is in an hour"),
    }
}

/// A read-only disk has already been reported as an error. It is not reported again every hour.
fn log_sweep_error(error: &StoreError, what: &'static str) {
    match error {
        StoreError::ReadOnly => tracing::debug!(%error, "{what}"),
        error => tracing::warn!(%error, "{what}"),
    }
}

async fn set_gauges(store: Store, cached: Option<(u64, u64)>) {
    match blocking::run(move || store.info()).await {
        Ok(info) => {
            let gauge = |name: &'static str, value: u64| {
                #[expect(clippy::cast_precision_loss, reason = "gauges are floating point numbers")]
                metrics::gauge!(name, "node" => info.id.to_string()).set(value as f64);
            };
            gauge("triton_store_blobs", info.blobs);
            gauge("triton_store_used_bytes", info.used_bytes);
            gauge("triton_store_orphans", info.orphans);
            gauge("triton_store_quarantined", info.quarantined);
            gauge("triton_scrub_position", u64::from(info.scrub.position.get()));
            gauge("triton_store_counting", u64::from(info.counting));
            gauge("triton_disk_free_bytes", info.free_bytes);
            gauge("triton_disk_capacity_bytes", info.capacity_bytes);
            let (pieces, bytes) = cached.unwrap_or_default();
            gauge("triton_cache_pieces", pieces);
            gauge("triton_cache_bytes", bytes);
        }
        Err(error) => tracing::warn!(%error, "cannot read the state of the store"),
    }
}
