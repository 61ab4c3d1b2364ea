//! The ring: how the web service writes, reads and deletes blobs. [`Ring`] has two backends: the replicated storage
//! nodes, which this page describes, and S3 ([`bucket`]).
//!
//! Blobs are immutable, so any copy with the right hash is correct and reads need no quorum. A *replica* is a node that
//! the layout assigns to the blob's partition. A *fallback replica* is another node that took a copy because a replica
//! did not.
//!
//! - **Write.** The blob goes to all replicas at once. The write is acknowledged when `floor(R / 2) + 1` copies are
//!   durable, at least one of them on a replica. So a blob is absent if every replica answers 404. If a copy failed by
//!   then, or lies on a fallback replica, the partition is recorded as *degraded* on disk before the acknowledgement;
//!   see [`Ring::degraded`]. The remaining copies continue in a tracked task with a deadline, which reports its
//!   failures the same way. If this process's own disk fails or hangs, the write is still acknowledged after a moment:
//!   the copies are durable on their nodes, and digest comparison finds the missing one.
//! - **Read.** Replicas are ordered by circuit, epoch, zone and recent latency. Reads fail over, hedge and resume in
//!   mid-stream. A node with a tombstone ends the search, because a former replica may still have a copy: deletes no
//!   longer reach it.
//! - **Delete.** A tombstone goes to the replicas of both epochs. Repair spreads the tombstones that did not arrive.
//!
//! Every retry has a limit. A node that could not be asked never counts as a node without the blob.

mod backend;
pub mod bucket;
mod degraded;
mod degraded_file;
mod delete;
mod error;
mod excerpt;
pub mod hot_cache;
mod limits;
mod nodes;
mod read;
mod write;

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use tokio::{
    sync::{Semaphore, watch},
    time::{Instant, timeout_at},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{Epoch, rest::layout::LayoutRecord};
use triton_client::Caller;

use self::degraded::DegradedSet;
pub use self::{
    backend::Ring,
    degraded::{DegradedMark, DegradedPartition, DegradedSnapshot},
    error::RingError,
    excerpt::Excerpt,
    limits::{BreakerLimits, RingLimits},
    read::{BlobHead, RingRead},
};
pub use crate::{
    nodes::{circuit_breaker::Circuit, peer::PeerHealth},
    read::blob_stream::RingStream,
};
use crate::{
    nodes::{
        latency::Latency,
        peer::{Peers, View},
    },
    read::hedge_budget::HedgeBudget,
};

/// The client of the storage nodes. Cloning it is cheap; all clones share circuits, latencies, budgets and limits.
#[derive(Debug, Clone)]
struct NodeRing {
    shared: Arc<Shared>,
}

/// Events on the ring since this process started.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RingCounters {
    /// Requests for a blob (opens, heads, resumes and hedges in mid-stream); one may ask several replicas.
    pub requests: u64,
    /// Further replicas asked because one failed, lacked the blob or stayed silent.
    pub failovers: u64,
    /// Further replicas asked because one took longer than usual.
    pub hedges: u64,
    /// Streams that continued from another replica.
    pub resumes: u64,
}

#[derive(Debug, Default)]
struct Counters {
    requests: AtomicU64,
    failovers: AtomicU64,
    hedges: AtomicU64,
    resumes: AtomicU64,
}

#[derive(Debug)]
struct Shared {
    layout: watch::Receiver<Arc<LayoutRecord>>,
    peers: Peers,
    limits: RingLimits,
    write_bytes: Arc<Semaphore>,
    /// Permits for [`RingLimits::background_checks_max`].
    background_checks: Arc<Semaphore>,
    degraded: DegradedSet,
    budget: std::sync::Mutex<HedgeBudget>,
    /// Times to the head of an answer, over all nodes. They determine the delay before a hedge.
    head_latency: std::sync::Mutex<Latency>,
    counters: Counters,
    tasks: TaskTracker,
}

impl NodeRing {
    fn new(
        caller: Caller,
        layout: watch::Receiver<Arc<LayoutRecord>>,
        limits: RingLimits,
        tasks: TaskTracker,
        shutdown: CancellationToken,
    ) -> Self {
        let shared = Shared {
            peers: Peers::new(caller, layout.clone(), limits.breaker, tasks.clone(), shutdown),
            layout,
            write_bytes: Arc::new(Semaphore::new(limits.write_bytes_in_flight_max)),
            background_checks: Arc::new(Semaphore::new(limits.background_checks_max)),
            degraded: DegradedSet::open(limits.degraded_file.clone(), limits.degraded_save_timeout, tasks.clone()),
            budget: std::sync::Mutex::new(HedgeBudget::new(limits.hedge_percent, limits.hedge_burst)),
            head_latency: std::sync::Mutex::new(Latency::default()),
            counters: Counters::default(),
            limits,
            tasks,
        };
        Self { shared: Arc::new(shared) }
    }

    fn counters(&self) -> RingCounters {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        let counters = &self.shared.counters;
        RingCounters {
            requests: read(&counters.requests),
            failovers: read(&counters.failovers),
            hedges: read(&counters.hedges),
            resumes: read(&counters.resumes),
        }
    }

    fn write_bytes_in_flight(&self) -> usize {
        self.shared.limits.write_bytes_in_flight_max - self.shared.write_bytes.available_permits()
    }

    /// Queues a partition for repair. It is in the file when this returns, unless the disk fails or hangs.
    fn report(&self, degraded: DegradedPartition) -> impl Future<Output = ()> + Send + use<> {
        let shared = Arc::clone(&self.shared);
        async move {
            shared.degraded.add(degraded);
            shared.degraded.save().await;
        }
    }

    fn view(&self) -> Arc<View> {
        self.shared.peers.view()
    }

    /// Waits until the write epoch of the layout differs from `used`, or fails after [`RingLimits::stale_layout_wait`].
    async fn wait_for_other_epoch(&self, used: Epoch, until: Instant) -> Result<(), RingError> {
        let mut layout = self.shared.layout.clone();
        let until = until.min(Instant::now() + self.shared.limits.stale_layout_wait);
        let newer = timeout_at(until, layout.wait_for(|record| record.write_epoch() != used)).await;
        match newer {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(RingError::StaleLayout { epoch: used }),
        }
    }
}

fn deadline(wait: Duration) -> Instant {
    Instant::now() + wait
}
