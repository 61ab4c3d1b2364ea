//! Learns the deletes that this node missed while it was away, from every other node of the layout.
//!
//! The nodes compare the digests of their tombstones, partition by partition, and this node fetches the tombstones of
//! partitions that differ. It adopts only tombstones of partitions that it is a replica of, and of blobs that it has.
//! It does not trust the clock of any other machine.
//!
//! If other nodes are unreachable or too slow, this node serves after five seconds without their complete answers,
//! unless its own disk refuses deletes. An unreachable node is probably down, and then readers cannot get deleted blobs
//! from it either. This node retries in the background and adopts the tombstones when the other one answers.
//!
//! Nodes that are reconciling also share their tombstones. Otherwise a cluster that starts as a whole would wait for
//! itself.

use std::{collections::BTreeSet, time::Duration};

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use thiserror::Error;
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_api::{
    BlobHash, PartitionId,
    rest::{
        layout::{LayoutNode, NodeState},
        storage::{Tombstone, TombstoneDigest},
    },
};
use triton_client::{ClientError, NodeClient};
use triton_http::background::BackgroundWork;

use crate::{
    blocking,
    node::Node,
    replication::{contacts, presence::HEARTBEAT_INTERVAL},
    store::{Store, StoreError, exceeds_ttl},
};

/// Time to wait for a node that does not answer.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(5);
/// Time limit for one answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
/// Pauses between retries: within [`UNREACHABLE_TIMEOUT`], and after it.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);
const LATE_RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// Time limit for all retries. After that, the leader's repair delivers the missing deletes.
const RETRY_TIME_MAX: Duration = Duration::from_secs(600);
/// Number of nodes asked and of partitions fetched in parallel.
const IN_FLIGHT: usize = 8;

#[derive(Debug, Error)]
enum ReconcileError {
    #[error("the node does not answer")]
    Timeout,
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Records that the process is running, so that a suspension is noticed.
pub(crate) struct Heartbeat(pub(crate) Node);

impl BackgroundWork for Heartbeat {
    const NAME: &'static str = "heartbeat";

    async fn wait(&mut self) {
        sleep(HEARTBEAT_INTERVAL).await;
    }

    async fn work(&mut self, _stop: &CancellationToken) {
        self.0.presence.record_heartbeat();
    }
}

/// Reconciles after each absence.
pub(crate) struct Reconciler {
    node: Node,
    /// The number of the latest absence.
    absence: u64,
}

impl Reconciler {
    pub(crate) fn new(node: Node) -> Self {
        Self { node, absence: 0 }
    }
}

impl BackgroundWork for Reconciler {
    const NAME: &'static str = "reconciliation";

    async fn wait(&mut self) {
        self.absence = self.node.presence.next_absence().await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        // Cancel safe: learned deletes are already on the disk, and a stopping node gets no requests.
        stop.run_until_cancelled(reconcile(&self.node, self.absence)).await;
    }
}

/// Compares with all other nodes until each has answered or the time limit is reached. A new absence ends it early.
async fn reconcile(node: &Node, absence: u64) {
    let began = Instant::now();
    let mut pending = other_nodes(node);
    let (mut adopted, mut has_store_error);
    adopted = 0;
    loop {
        let ask = |peer| async move { (compare_with(node, &peer).await, peer) };
        let asked = pending.len();
        let answers = stream::iter(pending).map(ask);
        let answers: Vec<_> = answers.buffer_unordered(IN_FLIGHT).collect().await;
        (pending, has_store_error) = (Vec::new(), false);
        for (answer, peer) in answers {
            match answer {
                Ok(deletes) => adopted += deletes,
                Err(error) => {
                    tracing::debug!(%error, "cannot get the tombstones of a node yet");
                    has_store_error |= matches!(error, ReconcileError::Store(_));
                    pending.push(peer);
                }
            }
        }
        if node.store.is_outdated() {
            // The absence stays open for good.
            return std::future::pending().await;
        }
        if pending.len() < asked {
            contacts::save(node).await;
        }
        let is_late = began.elapsed() >= UNREACHABLE_TIMEOUT;
        // A store error ends the list of a node early, so later deletes are still unknown.
        let can_serve = pending.is_empty() || is_late && !has_store_error;
        if can_serve {
            node.presence.mark_reconciled(absence);
        }
        let is_away_again = can_serve && node.presence.may_be_outdated();
        if pending.is_empty() || began.elapsed() >= RETRY_TIME_MAX || is_away_again {
            break;
        }
        sleep(if is_late { LATE_RETRY_INTERVAL } else { RETRY_INTERVAL }).await;
    }
    metrics::counter!("triton_reconciled_deletes_total").increment(adopted);
    let (incomplete_nodes, took_ms) = (pending.len(), began.elapsed().as_millis());
    tracing::info!(adopted, incomplete_nodes, took_ms, "reconciliation ended");
}

pub(super) fn other_nodes(node: &Node) -> Vec<LayoutNode> {
    let Some(record) = node.store.layout() else { return Vec::new() };
    // Nodes that are marked down in the layout get no requests.
    let is_asked = |other: &&LayoutNode| other.id != node.store.id() && other.state != NodeState::Down;
    record.nodes().into_iter().filter(is_asked).cloned().collect()
}

/// A returning node may learn only between two attempts that its peer now has TLS.
fn newest_client(node: &Node, peer: &LayoutNode) -> NodeClient {
    node.client(node.store.layout().as_ref().and_then(|record| record.node(peer.id)).unwrap_or(peer))
}

/// Checks the age of this node first, because the other one may have forgotten deletes. Returns the number of adopted ones.
async fn compare_with(node: &Node, peer: &LayoutNode) -> Result<u64, ReconcileError> {
    let client = newest_client(node, peer);
    let uptime_seconds = timeout(ANSWER_TIMEOUT, contacts::ask_uptime(node, peer.id, &client)).await;
    let uptime_seconds = uptime_seconds.map_err(|_| ReconcileError::Timeout)??;
    let adopted = adopt_deletes(node, &client).await?;
    if let Some(uptime_seconds) = uptime_seconds {
        node.store.record_contact(peer.id, uptime_seconds);
    }
    Ok(adopted)
}

/// Adopts the deletes that another node knows. Returns the number of new ones.
async fn adopt_deletes(node: &Node, peer: &NodeClient) -> Result<u64, ReconcileError> {
    let theirs = timeout(ANSWER_TIMEOUT, peer.tombstone_digests()).await.map_err(|_| ReconcileError::Timeout)??;
    let store = node.store.clone();
    let differing = blocking::run(move || store.differing_partitions(&theirs)).await?;
    tracing::debug!(partitions = differing.len(), "received the tombstone digests of a node");
    let adopted = stream::iter(differing).map(|partition| adopt_partition_deletes(node, peer, partition));
    adopted.buffer_unordered(IN_FLIGHT).try_fold(0, |sum, more| std::future::ready(Ok(sum + more))).await
}

fn partition_and_digest(digest: &TombstoneDigest) -> (PartitionId, BlobHash) {
    (digest.partition, digest.digest)
}

async fn adopt_partition_deletes(
    node: &Node,
    peer: &NodeClient,
    partition: PartitionId,
) -> Result<u64, ReconcileError> {
    let (mut cursor, mut adopted) = (None::<String>, 0);
    loop {
        let page = timeout(UNREACHABLE_TIMEOUT, peer.tombstones(partition, cursor.as_deref())).await;
        let page = page.map_err(|_| ReconcileError::Timeout)??;
        let store = node.store.clone();
        adopted += blocking::run(move || store.adopt_missing_deletes(page.items)).await?;
        match page.next_cursor {
            // Pages are sorted by key. A cursor that does not grow would cause an endless loop.
            Some(next) if cursor.as_ref() < Some(&next) => cursor = Some(next),
            _ => return Ok(adopted),
        }
    }
}

impl Store {
    /// The partitions in which another node may know deletes that matter here.
    fn differing_partitions(&self, theirs: &[TombstoneDigest]) -> Result<Vec<PartitionId>, StoreError> {
        let ours: BTreeSet<(PartitionId, BlobHash)> =
            self.tombstone_digests()?.iter().map(partition_and_digest).collect();
        let differing = theirs.iter().map(partition_and_digest).filter(|digest| !ours.contains(digest)).map(|d| d.0);
        // A partition that cannot be counted may have copies.
        let may_have_copies = |partition| self.count_partition(partition).map_or(true, |tally| tally.blobs > 0);
        Ok(differing.filter(|partition| self.is_replica(*partition) || may_have_copies(*partition)).collect())
    }

    /// Returns true if this node is a replica of the partition in any epoch that it knows, or if it knows no layout.
    fn is_replica(&self, partition: PartitionId) -> bool {
        self.layout().is_none_or(|record| {
            let layouts = std::iter::once(&record.current).chain(&record.next);
            layouts.flat_map(|layout| layout.replicas_of(partition)).any(|replica| replica.id == self.id())
        })
    }

    /// Returns true if a delete is unknown here and still matters. If this node does not store the partition, or if the
    /// other node is about to drop the tombstone, it only matters if the blob exists here.
    pub(crate) fn is_missing_delete(&self, deleted: &Tombstone) -> Result<bool, StoreError> {
        if self.is_deleted(&deleted.key)? {
            return Ok(false);
        }
        let is_needed = !exceeds_ttl(deleted.age_ms) && self.is_replica(triton_placement::partition_of(&deleted.key));
        // If the disk cannot tell, the blob may exist.
        Ok(is_needed || self.has_file(&deleted.key).unwrap_or(true))
    }

    /// Returns the number of adopted deletes.
    fn adopt_missing_deletes(&self, deletes: Vec<Tombstone>) -> Result<u64, StoreError> {
        let mut missing = Vec::new();
        for delete in deletes {
            if self.is_missing_delete(&delete)? {
                missing.push(delete);
            }
        }
        self.adopt_deletes(&missing, None)?;
        Ok(missing.len() as u64)
    }
}
