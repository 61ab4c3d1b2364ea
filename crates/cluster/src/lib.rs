//! The cluster: it decides which nodes store which partitions, moves content while it is read and written, and repairs
//! lost copies.
//!
//! The layout, the staged changes and the progress of a migration are records in the journal, so a restarted process
//! continues where the previous one stopped.
//!
//! Modules without I/O decide: `planning`, `changes::staged`, `changes::change_plan`, `migration::transitions`,
//! `migration::round_plan`, `migration::fence`, `repair::digest_comparison`, `repair::partition_tasks`,
//! `nodes::replacement`. Background tasks carry out the decisions: `migration::migrator` runs a migration, `repair`
//! makes replicas equal, `nodes::replacer` replaces nodes that stay away, `orphans` removes unreferenced blobs, and
//! `nodes::announce` sends the layout to the nodes.
//!
//! A migration is safe at every step:
//! 1. Writes of the older epoch end before anything is copied (`fence`). A node refuses them once it has learned the
//!    record with the next epoch. The nodes that have not learned it cannot acknowledge a write alone.
//! 2. New replicas pull from every node that has content of a partition, and the commit waits for the last of them.
//! 3. Readers find everything on the former replicas until a grace time after the commit.
//! 4. Only a release deletes copies, and only of blobs that all replicas have, or that one of them knows as deleted.

mod admin_routes;
pub mod changes;
mod cluster_records;
pub mod error;
mod followers;
pub mod in_s3;
pub mod migration;
#[cfg(test)]
mod newer_fields;
pub mod nodes;
mod orphans;
pub mod planning;
mod repair;
#[cfg(test)]
mod sample;
mod settings;
pub mod stored_blobs;
pub mod watermarks;

use std::sync::Arc;

use futures_util::future::BoxFuture;
use tokio::sync::{Mutex, watch};
use tokio_util::sync::CancellationToken;
use triton_api::{NodeUrl, rest::layout::LayoutRecord};
use triton_client::Caller;
use triton_http::{
    background::{self, BackgroundWork},
    rate_limit::RateLimit,
};
use triton_metadata::{journal::Journal, membership::Membership, store::Store};
use triton_ring::Ring;

use crate::{
    changes::rejoin::Rejoiner,
    cluster_records::Records,
    nodes::{announce::Announcer, node_health::HealthBoard},
    planning::observe::KeptOutlook,
    repair::{digest_comparison::DigestComparison, repair_lock::RepairLock},
};
use followers::{DegradedListCleaner, HealthWatch, LayoutFollower, LayoutSender};
use in_s3::{BucketUpkeep, BucketWatch, MarkerRenewal, WatchedBucket};
use migration::migrator::Migrator;
use nodes::{replacer::NodeReplacer, restored_layout::RestoredLayout};
use orphans::OrphanSearch;
use repair::Repairer;

pub use admin_routes::document;
pub use error::{ClusterError, StartError};
pub use orphans::references::needed_blobs;
pub use settings::ClusterSettings;

/// The cluster as this process sees and controls it. Cloning is cheap; all clones share their state.
#[derive(Clone)]
pub struct Cluster {
    inner: Arc<Inner>,
    /// Kept outside of `inner`, because a leader changes them only through the journal of its term.
    records: Records,
}

struct Inner {
    caller: Caller,
    settings: ClusterSettings,
    layout: watch::Sender<Arc<LayoutRecord>>,
    health: HealthBoard,
    announcer: Announcer,
    /// Limits all copies of migrations and repairs together, so that viewers come first.
    copy_rate_limit: RateLimit,
    repair_lock: RepairLock,
    kept_outlook: Arc<Mutex<Option<KeptOutlook>>>,
    membership: Membership,
    /// The storage in S3. With it, the layout has no nodes.
    bucket: Option<WatchedBucket>,
}

impl Cluster {
    /// Reads the layout, or creates the first one from `nodes`. At the first start all of them must answer. At later
    /// starts the record is authoritative; `nodes` only corrects the addresses of known nodes.
    ///
    /// # Errors
    /// [`StartError`]. Each text tells the operator what to do.
    pub async fn start(
        journal: Arc<dyn Journal>,
        store: Store,
        caller: Caller,
        settings: ClusterSettings,
        membership: Membership,
        nodes: &[NodeUrl],
    ) -> Result<Self, StartError> {
        let records = Records::new(journal, store);
        let record =
            nodes::first_layout::load_or_create(&records, &caller, &settings, membership.is_alone(), nodes).await?;
        if record.current.replicas != settings.replicas {
            let (current, configured) = (record.current.replicas, settings.replicas);
            tracing::warn!(
                current,
                configured,
                "the layout has a different number of replicas than configured: run `tritonctl rebalance apply`"
            );
        }
        let cluster = Self::new(records, record, None, caller, settings, membership);
        // A node that does not know the layout refuses writes and fails pulls.
        cluster.inner.announcer.announce(&cluster.layout_record()).await;
        cluster.probe().await;
        Ok(cluster)
    }

    fn new(
        records: Records,
        record: LayoutRecord,
        bucket: Option<WatchedBucket>,
        caller: Caller,
        settings: ClusterSettings,
        membership: Membership,
    ) -> Self {
        let inner = Inner {
            layout: watch::Sender::new(Arc::new(record)),
            health: HealthBoard::new(),
            announcer: Announcer::new(caller.clone()),
            copy_rate_limit: RateLimit::new(settings.copy_bytes_per_second),
            repair_lock: RepairLock::default(),
            kept_outlook: Arc::default(),
            membership,
            caller,
            settings,
            bucket,
        };
        Self { inner: Arc::new(inner), records }
    }

    /// Follows the layout record, including changes by other processes.
    pub fn layout(&self) -> watch::Receiver<Arc<LayoutRecord>> {
        self.inner.layout.subscribe()
    }

    fn layout_record(&self) -> Arc<LayoutRecord> {
        Arc::clone(&self.inner.layout.borrow())
    }

    /// The same cluster for a leader, whose changes are valid only in its term.
    #[must_use]
    pub fn in_term(&self, journal: Arc<dyn Journal>) -> Self {
        Self { inner: Arc::clone(&self.inner), records: self.records.with_journal(journal) }
    }

    /// Runs the work of every process: follows the records and the health of the nodes, sends the layout to the nodes,
    /// and removes repaired partitions from the ring's list. Returns after `stop`.
    pub async fn follow(&self, ring: Ring, stop: CancellationToken) {
        if let Some(watched) = &self.inner.bucket {
            return run(BucketWatch { cluster: self, watched }, stop).await;
        }
        tokio::join!(
            run(LayoutFollower::new(self.clone()), stop.clone()),
            run(HealthWatch::new(self.clone()), stop.clone()),
            run(LayoutSender::new(self.clone()), stop.clone()),
            run(DegradedListCleaner::new(self.clone(), ring), stop),
        );
    }

    /// Runs the work of the leader: continues a restored layout, migrates, replaces nodes, repairs, and collects
    /// orphans. Returns after `stop`, even if nodes are still busy with a step. This does no harm, because every step
    /// may be repeated.
    pub async fn lead(&self, ring: Ring, stop: CancellationToken) {
        if let Some(watched) = &self.inner.bucket {
            let renewal = run(MarkerRenewal::new(self, &watched.bucket), stop.clone());
            tokio::join!(renewal, run(BucketUpkeep::new(self, &watched.bucket), stop));
            return;
        }
        tokio::join!(
            run(RestoredLayout::new(self.clone()), stop.clone()),
            run(Migrator::new(self.clone()), stop.clone()),
            run(NodeReplacer::new(self.clone()), stop.clone()),
            run(Rejoiner::new(self.clone()), stop.clone()),
            run(OrphanSearch::new(self.clone()), stop.clone()),
            run(Repairer::new(self.clone(), ring), stop),
        );
    }

    /// Reads the layout record and publishes it.
    async fn refresh(&self) -> Result<(), ClusterError> {
        let record = self.records.layout().await?.ok_or(ClusterError::NoLayout)?.value;
        self.inner.layout.send_if_modified(|known| {
            // A read that began before a commit may end after a newer read. The layout must never go back to an older
            // one.
            let is_newer = record.rank() > known.rank();
            if is_newer {
                *known = Arc::new(record);
            }
            is_newer
        });
        Ok(())
    }

    /// Asks all nodes for their state.
    pub async fn probe(&self) {
        let record = self.layout_record();
        let answers = self.inner.announcer.probe_each(record.nodes()).await;
        self.inner.health.record_probes(&record, answers);
        nodes::overview::report_degraded(&record, &self.inner.health);
    }

    /// Compares the content of all nodes that are up, by the digests of their partitions.
    async fn compare_digests(&self, record: &LayoutRecord) -> DigestComparison {
        self.inner.announcer.compare_digests(record, &self.inner.health).await
    }
}

/// Repeats a task of the cluster until `stop`.
fn run<'a>(task: impl BackgroundWork + 'a, stop: CancellationToken) -> BoxFuture<'a, ()> {
    background::run_counted(task, stop, metrics::counter!("triton_cluster_duties_lost_total"))
}
