//! This process's knowledge of each node: its client, circuit, latency and last error.

use std::{
    collections::HashMap,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError, Weak,
        atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering},
    },
    time::Duration,
};

use jiff::Timestamp;
use tokio::{
    sync::watch,
    time::{Instant, sleep_until, timeout},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{NodeId, NodeUrl, rest::layout::LayoutRecord};
use triton_client::{Caller, NodeClient};

use super::{
    circuit_breaker::{Breaker, Circuit},
    latency::Latency,
};
use crate::limits::BreakerLimits;

/// The state of a node, as this process sees it.
#[derive(Debug, Clone)]
pub struct PeerHealth {
    pub node: NodeId,
    /// Tells whether requests go there.
    pub circuit: Circuit,
    /// The 95th percentile of the recent times to the head of an answer.
    pub p95: Option<Duration>,
    /// Requests that are not answered yet.
    pub in_flight: u32,
    /// The last failure, which may be long ago.
    pub last_error: Option<(Timestamp, String)>,
}

/// One node.
#[derive(Debug)]
pub(crate) struct Peer {
    pub(crate) node: NodeId,
    pub(crate) zone: String,
    pub(crate) client: NodeClient,
    pub(crate) url: NodeUrl,
    tls: bool,
    state: Mutex<PeerState>,
    in_flight: AtomicU32,
    /// True while a task probes this node. One task is enough, however often the circuit closes and opens meanwhile.
    is_probed: AtomicBool,
    limits: BreakerLimits,
    tasks: TaskTracker,
    shutdown: CancellationToken,
}

#[derive(Debug)]
struct PeerState {
    breaker: Breaker,
    latency: Latency,
    last_error: Option<(Timestamp, String)>,
}

/// Counts a request as unanswered until this is dropped.
#[derive(Debug)]
pub(crate) struct RequestGuard(Arc<Peer>);

impl Drop for RequestGuard {
    fn drop(&mut self) {
        self.0.in_flight.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Peer {
    pub(crate) fn begin_request(self: &Arc<Self>) -> RequestGuard {
        self.in_flight.fetch_add(1, Ordering::Relaxed);
        RequestGuard(Arc::clone(self))
    }

    pub(crate) fn has_open_circuit(&self) -> bool {
        self.lock().breaker.circuit() != Circuit::Closed
    }

    /// The recent latency in microseconds, and the requests on their way.
    pub(crate) fn load(&self, now: Instant) -> (f64, u32) {
        (self.lock().latency.average_us(now), self.in_flight.load(Ordering::Relaxed))
    }

    /// Records that the node answered after `took`. The content of the answer does not matter here.
    pub(crate) fn record_answer(&self, took: Option<Duration>) {
        let mut state = self.lock();
        state.breaker.succeed();
        if let Some(took) = took {
            state.latency.record(took, Instant::now());
        }
    }

    /// Records that another node was faster, after this one had been waited for.
    pub(crate) fn record_slower(&self, waited: Duration) {
        self.lock().latency.record(waited, Instant::now());
    }

    /// Records that the node did not answer, was too slow or reported an internal failure. For a while, other nodes are
    /// asked before it. If this opens its circuit, a task starts to probe it.
    pub(crate) fn record_failure(self: &Arc<Self>, reason: &str, took: Duration) {
        let now = Instant::now();
        let mut state = self.lock();
        state.last_error = Some((Timestamp::now(), reason.to_owned()));
        // A refused connection fails quickly; it must not make the node look fast.
        state.latency.record(took.max(Duration::from_millis(100)), now);
        let opened = state.breaker.fail(now);
        let starts_probing = opened && !self.is_probed.swap(true, Ordering::AcqRel);
        drop(state);
        if opened {
            tracing::warn!(
                node.id = %self.node, error = reason,
                "node keeps failing: requests avoid it until it answers a probe"
            );
            metrics::counter!("triton_ring_circuit_openings_total", "node" => self.node.to_string()).increment(1);
            if starts_probing {
                self.tasks.spawn(probe_until_closed(Arc::downgrade(self), self.shutdown.clone()));
            }
        }
    }

    /// The time of the next probe; `None` ends the probing.
    fn next_probe(&self) -> Option<Instant> {
        let state = self.lock();
        let due = state.breaker.probe_at();
        if due.is_none() {
            // Cleared under the lock, so that a later opening sees the flag and starts a new task.
            self.is_probed.store(false, Ordering::Release);
        }
        due
    }

    fn health(&self) -> PeerHealth {
        let state = self.lock();
        PeerHealth {
            node: self.node,
            circuit: state.breaker.circuit(),
            p95: state.latency.p95(),
            in_flight: self.in_flight.load(Ordering::Relaxed),
            last_error: state.last_error.clone(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, PeerState> {
        // These are only statistics, so a value left behind by a panic is good enough.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Probes a node until it answers, so that no reader has to find out. Ends when the node leaves the layout.
async fn probe_until_closed(peer: Weak<Peer>, shutdown: CancellationToken) {
    while let Some(due) = peer.upgrade().and_then(|peer| peer.next_probe()) {
        tokio::select! {
            () = sleep_until(due) => {}
            () = shutdown.cancelled() => return,
        }
        let Some(peer) = peer.upgrade() else { return };
        if !peer.lock().breaker.begin_probe(Instant::now()) {
            continue;
        }
        let answer = timeout(peer.limits.probe_timeout, peer.client.info()).await;
        let succeeded = matches!(&answer, Ok(Ok(info)) if info.id == peer.node);
        peer.lock().breaker.end_probe(succeeded, Instant::now());
        if succeeded {
            tracing::info!(node.id = %peer.node, "node answers again: requests go to it as before");
        }
    }
}

/// The nodes of one layout record.
#[derive(Debug)]
pub(crate) struct View {
    pub(crate) record: Arc<LayoutRecord>,
    peers: HashMap<NodeId, Arc<Peer>>,
}

impl View {
    pub(crate) fn peer(&self, node: NodeId) -> Option<&Arc<Peer>> {
        self.peers.get(&node)
    }

    pub(crate) fn health(&self) -> Vec<PeerHealth> {
        let mut health: Vec<_> = self.peers.values().map(|peer| peer.health()).collect();
        health.sort_by_key(|peer| peer.node);
        health
    }
}

/// All nodes of the layout; follows its changes.
#[derive(Debug)]
pub(crate) struct Peers {
    caller: Caller,
    layout: watch::Receiver<Arc<LayoutRecord>>,
    limits: BreakerLimits,
    tasks: TaskTracker,
    shutdown: CancellationToken,
    view: Mutex<Arc<View>>,
    /// The state of the random number generator.
    random: AtomicU64,
}

impl Peers {
    pub(crate) fn new(
        caller: Caller,
        layout: watch::Receiver<Arc<LayoutRecord>>,
        limits: BreakerLimits,
        tasks: TaskTracker,
        shutdown: CancellationToken,
    ) -> Self {
        let empty = View { record: layout.borrow().clone(), peers: HashMap::new() };
        let random = AtomicU64::new(uuid::Uuid::new_v4().as_u64_pair().0);
        let peers = Self { caller, layout, limits, tasks, shutdown, view: Mutex::new(Arc::new(empty)), random };
        let first = Arc::new(peers.view_of(peers.layout.borrow().clone(), &HashMap::new()));
        *peers.lock() = first;
        peers
    }

    /// The nodes of the newest layout. The statistics of a node survive as long as its address, zone and TLS setting do.
    pub(crate) fn view(&self) -> Arc<View> {
        let record = self.layout.borrow().clone();
        let mut view = self.lock();
        if !Arc::ptr_eq(&view.record, &record) {
            *view = Arc::new(self.view_of(record, &view.peers));
        }
        Arc::clone(&view)
    }

    /// A number from 0 to 1 (splitmix64), random enough to spread load.
    pub(crate) fn random(&self) -> f64 {
        let mut bits = self.random.fetch_add(0x9e37_79b9_7f4a_7c15, Ordering::Relaxed);
        bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        f64::from(u32::try_from(bits >> 32).unwrap_or(0)) / f64::from(u32::MAX)
    }

    fn view_of(&self, record: Arc<LayoutRecord>, known: &HashMap<NodeId, Arc<Peer>>) -> View {
        let peer = |node: &triton_api::rest::layout::LayoutNode| match known.get(&node.id) {
            Some(peer) if peer.url == node.url && peer.zone == node.zone && peer.tls == node.tls => {
                (node.id, Arc::clone(peer))
            }
            _ => (node.id, Arc::new(self.peer_of(node))),
        };
        let peers = record.nodes().into_iter().map(peer).collect();
        View { record, peers }
    }

    fn peer_of(&self, node: &triton_api::rest::layout::LayoutNode) -> Peer {
        Peer {
            node: node.id,
            zone: node.zone.clone(),
            client: NodeClient::of(&self.caller, node),
            url: node.url.clone(),
            tls: node.tls,
            state: Mutex::new(PeerState {
                breaker: Breaker::new(self.limits),
                latency: Latency::default(),
                last_error: None,
            }),
            in_flight: AtomicU32::new(0),
            is_probed: AtomicBool::new(false),
            limits: self.limits,
            tasks: self.tasks.clone(),
            shutdown: self.shutdown.clone(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, Arc<View>> {
        self.view.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
