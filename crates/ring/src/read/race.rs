//! Asks replicas one after the other until one answers. If an answer is late, the next replica is asked early.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    sync::{Arc, PoisonError, atomic::Ordering},
    time::Duration,
};

use futures_util::{StreamExt, future::BoxFuture, stream::FuturesUnordered};
use tokio::time::{Instant, sleep_until, timeout_at};
use triton_api::{
    BlobKey, NodeId, PartitionId, ProblemType,
    rest::layout::{LayoutNode, LayoutRecord},
};
use triton_client::{ClientError, NodeClient};
use triton_placement::{domains::may_hide_writes, partition_of};

use super::{
    absence::Tally,
    read_order::{self, Candidate},
};
use crate::{
    NodeRing, deadline,
    degraded::DegradedPartition,
    error::RingError,
    nodes::{
        node_error::NodeError,
        peer::{Peer, RequestGuard, View},
        targets::{ReadTargets, Role},
    },
};

/// The request that is sent to each node.
pub(crate) type Ask<T> = Arc<dyn Fn(NodeClient) -> BoxFuture<'static, Result<T, ClientError>> + Send + Sync>;

/// The first good answer.
pub(crate) struct Found<T> {
    pub(crate) answer: T,
    pub(crate) peer: Arc<Peer>,
    /// Keep it while the answer's body is read.
    pub(crate) guard: RequestGuard,
}

/// The replica that the reader used before, if any.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PreviousSource {
    None,
    /// It has just failed, so it is asked last.
    Failed(NodeId),
    /// It still sends, but slowly: a hedge asks the other replicas that are healthy.
    Slow(NodeId),
}

/// The reason for asking a replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reason {
    First,
    Failover,
    Hedge,
}

/// Nodes that have not answered yet, and since when.
type Waiting = BTreeMap<NodeId, (Arc<Peer>, Role, Instant)>;

/// The result of asking one replica.
struct Attempt<T> {
    node: NodeId,
    took: Duration,
    guard: RequestGuard,
    result: Result<T, ClientError>,
}

/// A request for which several replicas may be asked. The first good answer wins.
struct Race<'a, T> {
    ring: &'a NodeRing,
    key: &'a BlobKey,
    partition: PartitionId,
    ask: Ask<T>,
    record: Arc<LayoutRecord>,
    marked_down: Vec<NodeId>,
    /// Set if only an acknowledged write counts. It is absent if fewer nodes than this may have it.
    copies_min: Option<usize>,
    queue: VecDeque<(Arc<Peer>, Role)>,
    pending: FuturesUnordered<BoxFuture<'static, Attempt<T>>>,
    waiting: Waiting,
    tally: Tally,
    hedged: bool,
    last_launch: Instant,
    hedge_delay: Duration,
    failover_delay: Duration,
}

impl NodeRing {
    /// Asks the replicas of `key` until one gives a good answer.
    ///
    /// # Cancel safety
    /// Dropping it drops the requests; nothing changes on any node.
    pub(crate) async fn ask<T: Send + 'static>(
        &self,
        key: &BlobKey,
        previous: PreviousSource,
        ask: Ask<T>,
    ) -> Result<Found<T>, RingError> {
        self.race(key, previous, ask, false).await
    }

    /// Like [`Self::ask`], but the blob counts as absent as soon as the remaining nodes cannot have acknowledged its write.
    pub(crate) async fn ask_for_acknowledged<T: Send + 'static>(
        &self,
        key: &BlobKey,
        ask: Ask<T>,
    ) -> Result<Found<T>, RingError> {
        self.race(key, PreviousSource::None, ask, true).await
    }

    async fn race<T: Send + 'static>(
        &self,
        key: &BlobKey,
        previous: PreviousSource,
        ask: Ask<T>,
        needs_quorum: bool,
    ) -> Result<Found<T>, RingError> {
        let partition = partition_of(key);
        let view = self.view();
        let targets = ReadTargets::of(&view.record, partition, self.shared.limits.fallbacks_max);
        let (hedge_delay, failover_delay) = self.delays();
        let mut queue = self.queue(&view, &targets, previous);
        if needs_quorum {
            // The answers of all other nodes may be enough, so none of them waits for a dead one.
            queue.make_contiguous().sort_by_key(|(peer, _)| peer.has_open_circuit());
        }
        if matches!(previous, PreviousSource::Slow(_)) && (queue.is_empty() || !self.spend_hedge()) {
            let detail = "no other replica may be asked".to_owned();
            return Err(RingError::Unavailable { operation: "hedge", key: key.clone(), detail });
        }
        self.shared.counters.requests.fetch_add(1, Ordering::Relaxed);
        self.shared.budget.lock().unwrap_or_else(PoisonError::into_inner).earn();
        let race = Race {
            ring: self,
            key,
            partition,
            ask,
            record: Arc::clone(&view.record),
            copies_min: needs_quorum.then(|| targets.quorum()),
            marked_down: targets.marked_down,
            queue,
            pending: FuturesUnordered::new(),
            waiting: BTreeMap::new(),
            tally: Tally::default(),
            hedged: false,
            last_launch: Instant::now(),
            hedge_delay,
            failover_delay,
        };
        race.run(deadline(self.shared.limits.open_timeout)).await
    }

    /// Takes one hedge from the budget; returns false if the budget is empty.
    fn spend_hedge(&self) -> bool {
        let spent = self.shared.budget.lock().unwrap_or_else(PoisonError::into_inner).spend();
        if spent {
            self.shared.counters.hedges.fetch_add(1, Ordering::Relaxed);
            metrics::counter!("triton_ring_hedges_total").increment(1);
        }
        spent
    }

    /// The delay before a hedge, and the delay before the failover from a silent replica.
    fn delays(&self) -> (Duration, Duration) {
        let limits = &self.shared.limits;
        let p95 = self.shared.head_latency.lock().unwrap_or_else(PoisonError::into_inner).p95().unwrap_or_default();
        let hedge_delay = p95.max(limits.hedge_delay_min).min(limits.answer_timeout_max);
        (hedge_delay, (p95 * 4).max(limits.answer_timeout_min).min(limits.answer_timeout_max))
    }

    fn queue(&self, view: &View, targets: &ReadTargets, previous: PreviousSource) -> VecDeque<(Arc<Peer>, Role)> {
        let now = Instant::now();
        let zone = self.shared.limits.zone.as_deref();
        let candidate = |(node, role): &(NodeId, Role)| {
            let peer = view.peer(*node)?;
            let (latency_us, in_flight) = peer.load(now);
            Some(Candidate {
                node: *node,
                role: *role,
                circuit_open: peer.has_open_circuit(),
                remote: zone.is_some_and(|zone| zone != peer.zone),
                avoid: previous == PreviousSource::Failed(*node),
                latency_us,
                in_flight,
                random: self.shared.peers.random(),
            })
        };
        let is_useful = |r: &Candidate| match previous {
            PreviousSource::None | PreviousSource::Failed(_) => true,
            PreviousSource::Slow(node) => r.node != node && !r.circuit_open && r.role != Role::Fallback,
        };
        let mut candidates: Vec<Candidate> = targets.nodes.iter().filter_map(candidate).filter(is_useful).collect();
        read_order::sort(&mut candidates);
        candidates.into_iter().filter_map(|r| view.peer(r.node).map(|peer| (Arc::clone(peer), r.role))).collect()
    }
}

impl<T: Send + 'static> Race<'_, T> {
    async fn run(mut self, until: Instant) -> Result<Found<T>, RingError> {
        self.launch(Reason::First);
        while !self.pending.is_empty() {
            let wake = self.next_launch();
            // Cancel safe: `FuturesUnordered::next` loses nothing, and the other branches are timers.
            tokio::select! {
                Some(attempt) = self.pending.next() => {
                    if let Some(found) = self.handle_attempt(attempt)? {
                        self.finish();
                        return Ok(found);
                    }
                    if self.rules_out_acknowledged_write() {
                        return Err(RingError::NotFound { key: self.key.clone() });
                    }
                    // Ruling out a write takes the answers of all other nodes, so they do not wait for a silent one.
                    if self.pending.is_empty() || self.next_is_replica() || self.copies_min.is_some() {
                        self.launch(Reason::Failover);
                    }
                }
                () = sleep_until(wake.unwrap_or(until)), if wake.is_some() => self.handle_late_answer(),
                () = sleep_until(until) => break,
            }
        }
        for (node, (peer, role, _)) in std::mem::take(&mut self.waiting) {
            peer.record_failure("no answer in time", self.ring.shared.limits.open_timeout);
            self.tally.unknown(node, role, "no answer in time");
        }
        if self.rules_out_acknowledged_write() {
            return Err(RingError::NotFound { key: self.key.clone() });
        }
        // The replicas may lack an acknowledged blob.
        let needs_fallbacks = self.record.replanned || !self.marked_down.is_empty();
        Err(self.tally.conclude(self.key, needs_fallbacks))
    }

    /// Returns true if the nodes without a clear answer are too few for a write, or are the silent nodes of one machine.
    /// One machine takes a write alone only while no other one can. Such a write is left out.
    fn rules_out_acknowledged_write(&self) -> bool {
        let Some(copies_min) = self.copies_min else { return false };
        let unasked = self.queue.iter().map(|(peer, _)| peer);
        let unanswered: Vec<&Arc<Peer>> = unasked.chain(self.waiting.values().map(|(peer, ..)| peer)).collect();
        let ids = unanswered.iter().map(|peer| &peer.node).chain(&self.marked_down).chain(&self.tally.unknown);
        let unknown: Vec<&LayoutNode> = ids.filter_map(|id| self.record.node(*id)).collect();
        if unknown.len() < copies_min {
            return true;
        }
        let layouts = [&self.record.current, self.record.write_layout()];
        !self.tally.lacks_answers()
            && unanswered.iter().all(|peer| peer.has_open_circuit())
            && layouts.iter().all(|layout| !may_hide_writes(layout, &unknown))
    }

    fn next_is_replica(&self) -> bool {
        self.queue.front().is_some_and(|(_, role)| *role != Role::Fallback)
    }

    /// The time at which another replica is asked although none has failed.
    fn next_launch(&self) -> Option<Instant> {
        self.queue.front()?;
        let may_hedge = !self.hedged && self.next_is_replica();
        Some(self.last_launch + if may_hedge { self.hedge_delay } else { self.failover_delay })
    }

    fn handle_late_answer(&mut self) {
        if self.hedged || !self.next_is_replica() {
            // Beyond this delay the node probably hangs, so asking the next one does not use the hedge budget.
            self.launch(Reason::Failover);
            return;
        }
        self.hedged = true;
        if self.ring.spend_hedge() {
            self.launch(Reason::Hedge);
        }
    }

    fn launch(&mut self, reason: Reason) {
        let Some((peer, role)) = self.queue.pop_front() else { return };
        if reason == Reason::Failover {
            self.ring.shared.counters.failovers.fetch_add(1, Ordering::Relaxed);
            metrics::counter!("triton_ring_failovers_total").increment(1);
        }
        tracing::trace!(node.id = %peer.node, blob.key = %self.key, ?reason, "ask");
        let (node, guard, started) = (peer.node, peer.begin_request(), Instant::now());
        let answer = (self.ask)(peer.client.clone());
        self.waiting.insert(node, (peer, role, started));
        self.last_launch = started;
        self.pending.push(Box::pin(async move {
            let result = answer.await;
            Attempt { node, took: started.elapsed(), guard, result }
        }));
    }

    /// Evaluates an answer. `Ok(None)` means that this replica did not have it.
    fn handle_attempt(&mut self, attempt: Attempt<T>) -> Result<Option<Found<T>>, RingError> {
        let Attempt { node, took, guard, result } = attempt;
        let Some((peer, role, _)) = self.waiting.remove(&node) else { return Ok(None) };
        let error = match result {
            Ok(answer) => {
                peer.record_answer(Some(took));
                let mut head_latency = self.ring.shared.head_latency.lock().unwrap_or_else(PoisonError::into_inner);
                head_latency.record(took, Instant::now());
                return Ok(Some(Found { answer, peer, guard }));
            }
            Err(error) => error,
        };
        record_error(&peer, &error, took);
        match NodeError::of(&error) {
            NodeError::Absent => self.tally.absent(node, role),
            NodeError::Deleted => return Err(RingError::Deleted { key: self.key.clone() }),
            NodeError::Range => return Err(RingError::Range { key: self.key.clone() }),
            NodeError::Declined if error.problem_type() == Some(ProblemType::Corrupt) => {
                self.tally.damaged(node, role, &error.to_string());
            }
            NodeError::Failed | NodeError::Declined | NodeError::Exists | NodeError::Stale => {
                self.tally.unknown(node, role, &error.to_string());
            }
        }
        Ok(None)
    }

    /// Reports replicas that lack the blob to repair, and continues to measure the slower replicas.
    fn finish(self) {
        let Self { ring, partition, tally, pending, waiting, .. } = self;
        let missing: BTreeSet<NodeId> = tally.lacking.into_iter().collect();
        ring.shared.degraded.add(DegradedPartition::missing(partition, missing));
        if waiting.is_empty() {
            return;
        }
        // Recorded immediately, so that the next reader asks another node first. The background measurement refines it.
        for (peer, _, since) in waiting.values() {
            peer.record_slower(since.elapsed());
        }
        // Hedges hide a node that hangs. Without this measurement every reader would wait for it again.
        if let Ok(permit) = Arc::clone(&ring.shared.background_checks).try_acquire_owned() {
            let limit = ring.shared.limits.answer_timeout_max;
            ring.shared.tasks.spawn(async move {
                measure(pending, waiting, limit).await;
                drop(permit);
            });
        }
    }
}

async fn measure<T>(
    mut pending: FuturesUnordered<BoxFuture<'static, Attempt<T>>>,
    mut waiting: Waiting,
    limit: Duration,
) {
    let until = deadline(limit);
    while let Ok(Some(attempt)) = timeout_at(until, pending.next()).await {
        let Some((peer, ..)) = waiting.remove(&attempt.node) else { continue };
        match &attempt.result {
            Ok(_) => peer.record_answer(Some(attempt.took)),
            Err(error) => record_error(&peer, error, attempt.took),
        }
    }
    for (peer, ..) in waiting.into_values() {
        peer.record_failure("no answer in time", limit);
    }
}

/// Updates the node's statistics from an error that it caused.
fn record_error(peer: &Arc<Peer>, error: &ClientError, took: Duration) {
    match NodeError::of(error) {
        NodeError::Failed => peer.record_failure(&error.to_string(), took),
        NodeError::Absent | NodeError::Deleted | NodeError::Range => peer.record_answer(Some(took)),
        NodeError::Declined | NodeError::Exists | NodeError::Stale => peer.record_answer(None),
    }
}
