//! Writes a blob to its replicas.

mod widening;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::Arc,
};

use bytes::Bytes;
use futures_util::{StreamExt, future::BoxFuture, stream::FuturesUnordered};
use tokio::{
    sync::OwnedSemaphorePermit,
    time::{Instant, sleep_until, timeout_at},
};
use tracing::Instrument as _;
use triton_api::{
    BlobHash, BlobKey, Epoch, NodeId, PartitionId, ProblemType,
    rest::{layout::LayoutRecord, storage::BlobReceipt},
};
use triton_client::{ClientError, NodeClient};
use triton_placement::partition_of;

use super::{NodeRing, deadline, degraded::DegradedPartition, error::RingError};
use crate::nodes::{
    node_error::NodeError,
    peer::{Peer, View},
    targets::WriteTargets,
};

/// Larger blobs are hashed outside of the async threads. Hashing this many bytes takes about 0.2 ms.
pub(crate) const HASH_INLINE_BYTES_MAX: usize = 512 * 1024;

/// The reason why a round of a write or a delete ended without a quorum.
pub(super) enum RoundError {
    /// A node knows a newer layout: start another round when it has arrived here.
    Stale,
    /// Another round would not help.
    Final(RingError),
}

/// The data that all copies of a write share. The permit is released when the last copy has ended.
struct Blob {
    key: BlobKey,
    hash: BlobHash,
    content: Bytes,
    epoch: Epoch,
    _permit: Arc<OwnedSemaphorePermit>,
}

/// The answer of a node to a copy.
struct CopyResult {
    node: NodeId,
    result: Result<BlobReceipt, ClientError>,
}

/// One attempt to write a blob with the nodes of one layout.
struct WriteRound {
    ring: NodeRing,
    blob: Arc<Blob>,
    record: Arc<LayoutRecord>,
    partition: PartitionId,
    copies: usize,
    quorum: usize,
    pending: FuturesUnordered<BoxFuture<'static, CopyResult>>,
    /// Nodes that have not answered yet, each with the start of its request. The flag is true for a replica, and false
    /// for a fallback replica.
    waiting: BTreeMap<NodeId, (Arc<Peer>, bool, Instant)>,
    /// Nodes that may become fallback replicas.
    fallback_candidates: VecDeque<Arc<Peer>>,
    /// Nodes with an open circuit (see `circuit_breaker`), with the same flag. They are tried only if there is no other
    /// way to a quorum.
    last_resorts: VecDeque<(Arc<Peer>, bool)>,
    /// The nodes with a durable copy.
    durable: Vec<NodeId>,
    /// The number of durable copies that are on replicas.
    durable_on_replicas: usize,
    /// Replicas without a copy.
    missing: BTreeSet<NodeId>,
    /// Fallback replicas with a copy.
    fallback_replicas: BTreeSet<NodeId>,
    node_errors: Vec<String>,
    /// The number of nodes that refused the blob because their disks are full or read-only.
    full_nodes: usize,
}

impl NodeRing {
    /// Writes a blob. Returns when `floor(R / 2) + 1` copies are durable, at least one of them on a replica. They
    /// lie on two machines and in two zones, unless only one can take them.
    ///
    /// First waits for a permit under [`RingLimits::write_bytes_in_flight_max`](super::RingLimits).
    pub(crate) async fn write(&self, key: &BlobKey, content: Bytes) -> Result<BlobReceipt, RingError> {
        let permit = Arc::new(self.acquire_write_permit(key, content.len()).await?);
        let hash = hash_of(key, content.clone()).await?;
        let until = deadline(self.shared.limits.put_timeout);
        loop {
            let view = self.view();
            let epoch = view.record.write_epoch();
            let permit = Arc::clone(&permit);
            let blob = Blob { key: key.clone(), hash, content: content.clone(), epoch, _permit: permit };
            match WriteRound::new(self.clone(), &view, blob).run(until).await {
                Ok(receipt) => return Ok(receipt),
                Err(RoundError::Final(error)) => return Err(error),
                Err(RoundError::Stale) => self.wait_for_other_epoch(epoch, until).await?,
            }
        }
    }

    /// Waits for a permit for a blob of this length. A blob above the limit takes all permits.
    async fn acquire_write_permit(&self, key: &BlobKey, len_bytes: usize) -> Result<OwnedSemaphorePermit, RingError> {
        let limits = &self.shared.limits;
        let counted_bytes = len_bytes.max(limits.write_bytes_min).min(limits.write_bytes_in_flight_max);
        let counted_bytes = u32::try_from(counted_bytes).unwrap_or(u32::MAX);
        let permit = Arc::clone(&self.shared.write_bytes).acquire_many_owned(counted_bytes).await;
        permit.map_err(|_| unavailable(key, "the ring is closed".to_owned()))
    }
}

fn unavailable(key: &BlobKey, detail: String) -> RingError {
    RingError::Unavailable { operation: "write", key: key.clone(), detail }
}

async fn hash_of(key: &BlobKey, content: Bytes) -> Result<BlobHash, RingError> {
    if content.len() <= HASH_INLINE_BYTES_MAX {
        return Ok(BlobHash::of(&content));
    }
    let hashed = tokio::task::spawn_blocking(move || BlobHash::of(&content)).await;
    hashed.map_err(|error| unavailable(key, format!("hashing failed: {error}")))
}

/// Stores a copy on one node. Repeats an undelivered request once, because a restarted node may have closed a pooled
/// connection. An existing copy with the same hash counts as success.
async fn send(client: NodeClient, blob: Arc<Blob>) -> Result<BlobReceipt, ClientError> {
    let put = || client.put(&blob.key, blob.hash, blob.content.clone(), blob.epoch);
    let mut result = put().await;
    if matches!(result, Err(ClientError::Unreachable { .. })) {
        result = put().await;
    }
    match result {
        Err(error) if NodeError::of(&error) == NodeError::Exists => match client.head(&blob.key).await {
            Ok((hash, len_bytes)) if hash == blob.hash => Ok(BlobReceipt { key: blob.key.clone(), hash, len_bytes }),
            Ok(_) => Err(error),
            Err(head_error) => Err(head_error),
        },
        Ok(receipt) if receipt.hash != blob.hash => {
            Err(ClientError::Unexpected { url: receipt.key.to_string(), status: http::StatusCode::CREATED })
        }
        other => other,
    }
}

impl WriteRound {
    fn new(ring: NodeRing, view: &View, blob: Blob) -> Self {
        let partition = partition_of(&blob.key);
        let targets = WriteTargets::of(&view.record, partition);
        let peers = |nodes: &[NodeId]| nodes.iter().filter_map(|id| view.peer(*id).cloned()).collect::<Vec<_>>();
        let (suspended_replicas, replicas): (Vec<_>, Vec<_>) =
            peers(&targets.replicas).into_iter().partition(|peer| peer.has_open_circuit());
        let (suspended_candidates, fallback_candidates): (Vec<_>, Vec<_>) =
            peers(&targets.fallback_candidates).into_iter().partition(|peer| peer.has_open_circuit());
        // Replicas that are marked down are absent from this list: the next layout replaces them, not repair.
        let missing = suspended_replicas.iter().map(|peer| peer.node).collect();
        let suspended_replicas = suspended_replicas.into_iter().map(|peer| (peer, true));
        let last_resorts = suspended_replicas.chain(suspended_candidates.into_iter().map(|peer| (peer, false)));
        let mut round = Self {
            ring,
            blob: Arc::new(blob),
            record: Arc::clone(&view.record),
            partition,
            copies: targets.copies,
            quorum: targets.quorum(),
            pending: FuturesUnordered::new(),
            waiting: BTreeMap::new(),
            fallback_candidates: fallback_candidates.into(),
            last_resorts: last_resorts.collect(),
            durable: Vec::new(),
            durable_on_replicas: 0,
            missing,
            fallback_replicas: BTreeSet::new(),
            node_errors: Vec::new(),
            full_nodes: 0,
        };
        for replica in replicas {
            round.launch(replica, true);
        }
        round.launch_fallbacks();
        round
    }

    /// Runs until the write is safe, and continues the remaining copies in the background.
    async fn run(mut self, until: Instant) -> Result<BlobReceipt, RoundError> {
        let mut fallback_at = Some(deadline(self.ring.shared.limits.fallback_delay));
        while !self.is_safe() {
            while !self.can_be_safe() {
                if !self.launch_another() {
                    return Err(RoundError::Final(self.failure("too few nodes accepted the blob")));
                }
            }
            // Cancel safe: `FuturesUnordered::next` loses nothing, and the other branches are timers.
            tokio::select! {
                Some(result) = self.pending.next() => self.handle_result(result)?,
                () = sleep_until(fallback_at.unwrap_or(until)), if fallback_at.is_some() => {
                    fallback_at = None;
                    for _ in 0..self.waiting.len() {
                        self.launch_fallback();
                    }
                }
                () = sleep_until(until) => {
                    let silent = self.waiting.iter().map(|(node, (peer, ..))| format!("node {node}: {} did not answer", peer.url));
                    self.node_errors.extend(silent);
                    return Err(RoundError::Final(self.failure("no quorum in time")));
                }
            }
        }
        self.widen(until).await?;
        let Blob { key, hash, content, .. } = &*self.blob;
        let receipt = BlobReceipt { key: key.clone(), hash: *hash, len_bytes: content.len() as u64 };
        // Known gaps are recorded durably for repair before anybody relies on the write.
        self.report().await;
        if !self.pending.is_empty() {
            let tasks = self.ring.shared.tasks.clone();
            tasks.spawn(self.finish().in_current_span());
        }
        Ok(receipt)
    }

    fn is_safe(&self) -> bool {
        self.durable.len() >= self.quorum && self.durable_on_replicas > 0
    }

    fn can_be_safe(&self) -> bool {
        let replica_pending = self.waiting.values().any(|(_, is_replica, _)| *is_replica);
        self.durable.len() + self.pending.len() >= self.quorum && (self.durable_on_replicas > 0 || replica_pending)
    }

    /// Sends a copy to one more node, because the nodes so far cannot make the write safe. Nodes with an open circuit
    /// come last. Returns false if no node is left that could help.
    fn launch_another(&mut self) -> bool {
        let too_few = self.durable.len() + self.pending.len() < self.quorum;
        if too_few && self.launch_fallback() {
            return true;
        }
        let last_resort = self.last_resorts.pop_front_if(|(_, is_replica)| *is_replica || too_few);
        let found = last_resort.is_some();
        if let Some((peer, is_replica)) = last_resort {
            self.launch(peer, is_replica);
        }
        found
    }

    /// Sends copies to fallback replicas until the number of copies, durable or on their way, is complete.
    fn launch_fallbacks(&mut self) {
        while self.durable.len() + self.pending.len() < self.copies {
            if !self.launch_fallback() {
                return;
            }
        }
    }

    fn launch(&mut self, peer: Arc<Peer>, is_replica: bool) {
        let (node, client, blob) = (peer.node, peer.client.clone(), Arc::clone(&self.blob));
        let guard = peer.begin_request();
        self.waiting.insert(node, (peer, is_replica, Instant::now()));
        self.pending.push(Box::pin(async move {
            let result = send(client, blob).await;
            drop(guard);
            CopyResult { node, result }
        }));
    }

    fn handle_result(&mut self, copy: CopyResult) -> Result<(), RoundError> {
        let node = copy.node;
        let Some((peer, is_replica, since)) = self.waiting.remove(&node) else { return Ok(()) };
        let Err(error) = copy.result else {
            peer.record_answer(None);
            self.durable.push(node);
            self.durable_on_replicas += usize::from(is_replica);
            if is_replica {
                self.missing.remove(&node)
            } else {
                self.fallback_replicas.insert(node)
            };
            return Ok(());
        };
        if is_replica {
            self.missing.insert(node);
        }
        let node_error = NodeError::of(&error);
        if node_error == NodeError::Failed {
            peer.record_failure(&error.to_string(), since.elapsed());
        } else {
            peer.record_answer(None);
        }
        match node_error {
            NodeError::Deleted => Err(RoundError::Final(RingError::Deleted { key: self.blob.key.clone() })),
            NodeError::Exists => Err(RoundError::Final(RingError::Exists { key: self.blob.key.clone() })),
            NodeError::Stale => Err(RoundError::Stale),
            NodeError::Absent | NodeError::Range | NodeError::Declined | NodeError::Failed => {
                self.node_errors.push(format!("node {node}: {error}"));
                self.full_nodes += usize::from(error.problem_type() == Some(ProblemType::InsufficientStorage));
                self.launch_fallbacks();
                Ok(())
            }
        }
    }

    /// Waits for the copies beyond the quorum, up to a limit.
    async fn finish(mut self) {
        let limit = self.ring.shared.limits.after_quorum_timeout;
        let until = deadline(limit);
        while let Ok(Some(result)) = timeout_at(until, self.pending.next()).await {
            let node = result.node;
            match self.handle_result(result) {
                // After a newer layout, the migration takes care of this copy. After a delete, the tombstone wins.
                Ok(()) | Err(RoundError::Stale) => {}
                Err(RoundError::Final(RingError::Deleted { .. })) => return,
                Err(RoundError::Final(error)) => {
                    tracing::error!(
                        node.id = %node, blob.key = %self.blob.key, %error,
                        "replica contradicts the others"
                    );
                }
            }
        }
        for (node, (peer, is_replica, _)) in std::mem::take(&mut self.waiting) {
            peer.record_failure("a copy was not durable in time", limit);
            if is_replica {
                self.missing.insert(node);
            }
        }
        self.report().await;
    }

    /// Reports missing copies and fallback replicas to repair.
    fn report(&self) -> impl Future<Output = ()> + Send + use<> {
        let (partition, missing, fallback_replicas) =
            (self.partition, self.missing.clone(), self.fallback_replicas.clone());
        self.ring.report(DegradedPartition { partition, missing, fallback_replicas })
    }

    fn failure(&self, what: &str) -> RingError {
        let (durable, quorum, node_errors) = (self.durable.len(), self.quorum, self.node_errors.join("; "));
        let detail = format!("{what} ({durable} durable copies, {quorum} needed) {node_errors}");
        // Nodes that failed in another way may have space.
        if self.full_nodes > 0 && self.full_nodes == self.node_errors.len() {
            RingError::Full { key: self.blob.key.clone(), detail }
        } else {
            unavailable(&self.blob.key, detail)
        }
    }
}
