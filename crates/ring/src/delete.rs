//! Deletes a blob on its replicas.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use futures_util::{StreamExt, future::BoxFuture, stream::FuturesUnordered};
use tokio::time::{Instant, sleep_until, timeout_at};
use triton_api::{BlobKey, NodeId, PartitionId};
use triton_client::ClientError;
use triton_placement::partition_of;

use super::{NodeRing, deadline, degraded::DegradedPartition, error::RingError, write::RoundError};
use crate::nodes::{
    node_error::NodeError,
    peer::{Peer, View},
    targets::{ReadTargets, Role, WriteTargets},
};

struct Answer {
    node: NodeId,
    result: Result<(), ClientError>,
}

/// One round of a delete.
struct DeleteRound {
    ring: NodeRing,
    key: BlobKey,
    partition: PartitionId,
    quorum: usize,
    /// The nodes whose tombstones count towards the quorum.
    replicas: BTreeSet<NodeId>,
    pending: FuturesUnordered<BoxFuture<'static, Answer>>,
    waiting: BTreeMap<NodeId, Arc<Peer>>,
    /// Nodes whose answer is not awaited: their circuit is open, or they are only fallback replicas.
    optional: BTreeSet<NodeId>,
    tombstones: usize,
    missing: BTreeSet<NodeId>,
    node_errors: Vec<String>,
}

impl NodeRing {
    /// Returns when every replica that answers has a tombstone, and at least a majority has. Repair brings it to the
    /// others.
    pub(crate) async fn delete(&self, key: &BlobKey) -> Result<(), RingError> {
        let until = deadline(self.shared.limits.delete_timeout);
        loop {
            let view = self.view();
            match DeleteRound::new(self.clone(), &view, key).run(until).await {
                Ok(()) => return Ok(()),
                Err(RoundError::Final(error)) => return Err(error),
                Err(RoundError::Stale) => self.wait_for_other_epoch(view.record.write_epoch(), until).await?,
            }
        }
    }
}

impl DeleteRound {
    fn new(ring: NodeRing, view: &View, key: &BlobKey) -> Self {
        let (partition, epoch) = (partition_of(key), view.record.write_epoch());
        let write = WriteTargets::of(&view.record, partition);
        let read = ReadTargets::of(&view.record, partition, 0);
        // Without its own tombstone, a fallback replica's copy would reappear after all replicas have dropped theirs.
        let fallback_replicas = ring.shared.degraded.fallback_replicas(partition);
        let fallback_replicas = fallback_replicas.into_iter().map(|node| (node, Role::Fallback));
        let mut round = Self {
            key: key.clone(),
            partition,
            quorum: write.quorum(),
            replicas: write.replicas.iter().copied().collect(),
            pending: FuturesUnordered::new(),
            waiting: BTreeMap::new(),
            optional: BTreeSet::new(),
            tombstones: 0,
            missing: BTreeSet::new(),
            node_errors: Vec::new(),
            ring,
        };
        for (node, role) in read.nodes.into_iter().chain(fallback_replicas) {
            let Some(peer) = view.peer(node) else { continue };
            if role == Role::Fallback || peer.has_open_circuit() {
                round.optional.insert(node);
            }
            round.waiting.insert(node, Arc::clone(peer));
            let (client, key) = (peer.client.clone(), key.clone());
            round.pending.push(Box::pin(async move { Answer { node, result: client.delete(&key, epoch).await } }));
        }
        round
    }

    async fn run(mut self, until: Instant) -> Result<(), RoundError> {
        let mut grace = None;
        while self.waiting.keys().any(|node| !self.optional.contains(node)) || !self.is_safe() {
            if self.is_safe() && grace.is_none() {
                grace = Some(deadline(self.ring.shared.limits.delete_grace));
            }
            if !self.can_be_safe() {
                return Err(RoundError::Final(self.failure("too few replicas answered")));
            }
            // Cancel safe: `FuturesUnordered::next` loses nothing, and the other branches are timers.
            tokio::select! {
                Some(answer) = self.pending.next() => self.handle_answer(answer)?,
                () = sleep_until(grace.unwrap_or(until)), if grace.is_some() => break,
                () = sleep_until(until) => return Err(RoundError::Final(self.failure("no majority in time"))),
            }
        }
        self.report().await;
        if !self.pending.is_empty() {
            let tasks = self.ring.shared.tasks.clone();
            tasks.spawn(self.finish());
        }
        Ok(())
    }

    fn is_safe(&self) -> bool {
        self.tombstones >= self.quorum
    }

    fn can_be_safe(&self) -> bool {
        self.tombstones + self.waiting.keys().filter(|node| self.replicas.contains(node)).count() >= self.quorum
    }

    fn handle_answer(&mut self, answer: Answer) -> Result<(), RoundError> {
        let Some(peer) = self.waiting.remove(&answer.node) else { return Ok(()) };
        let Err(error) = answer.result else {
            peer.record_answer(None);
            self.tombstones += usize::from(self.replicas.contains(&answer.node));
            return Ok(());
        };
        match NodeError::of(&error) {
            NodeError::Absent | NodeError::Deleted => {
                peer.record_answer(None);
                self.tombstones += usize::from(self.replicas.contains(&answer.node));
                return Ok(());
            }
            NodeError::Failed => peer.record_failure(&error.to_string(), self.ring.shared.limits.delete_grace),
            NodeError::Stale | NodeError::Exists | NodeError::Range | NodeError::Declined => peer.record_answer(None),
        }
        self.missing.insert(answer.node);
        if NodeError::of(&error) == NodeError::Stale {
            return Err(RoundError::Stale);
        }
        self.node_errors.push(format!("node {}: {error}", answer.node));
        Ok(())
    }

    async fn finish(mut self) {
        let limit = self.ring.shared.limits.after_quorum_timeout;
        let until = deadline(limit);
        while let Ok(Some(answer)) = timeout_at(until, self.pending.next()).await {
            // An error means a newer layout. The node is already in `missing`, and repair works on the newest layout.
            drop(self.handle_answer(answer));
        }
        for (node, peer) in std::mem::take(&mut self.waiting) {
            peer.record_failure("a delete was not answered in time", limit);
            self.missing.insert(node);
        }
        self.report().await;
    }

    fn report(&self) -> impl Future<Output = ()> + Send + use<> {
        self.ring.report(DegradedPartition::missing(self.partition, self.missing.clone()))
    }

    fn failure(&self, what: &str) -> RingError {
        let (tombstones, quorum, node_errors) = (self.tombstones, self.quorum, self.node_errors.join("; "));
        let detail = format!("{what} ({tombstones} tombstones, {quorum} needed) {node_errors}");
        RingError::Unavailable { operation: "delete", key: self.key.clone(), detail }
    }
}
