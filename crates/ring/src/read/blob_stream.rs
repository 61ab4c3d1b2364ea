//! The byte stream of a read: detects silence and slowness, resumes from another replica, checks the content.

use std::{
    collections::BTreeSet,
    ops::Range,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use bytes::Bytes;
use futures_util::{StreamExt, stream, stream::BoxStream};
use tokio::time::{Instant, timeout};
use triton_api::{BlobHash, BlobKey, checksum::BlockSums};
use triton_client::{BlobRead, ClientError};
use triton_placement::partition_of;

use super::{
    race::{Found, PreviousSource},
    stream_rate::RateMonitor,
};
use crate::{
    NodeRing,
    degraded::DegradedPartition,
    error::RingError,
    nodes::{
        node_error::NodeError,
        peer::{Peer, RequestGuard},
    },
};

/// The bytes of a [`RingRead`](crate::RingRead). Ends after an error.
pub type RingStream = BoxStream<'static, Result<Bytes, RingError>>;

/// A replica's answer.
struct Source {
    chunks: BoxStream<'static, Result<Bytes, ClientError>>,
    peer: Arc<Peer>,
    _guard: RequestGuard,
}

impl From<Found<BlobRead>> for Source {
    fn from(found: Found<BlobRead>) -> Self {
        Self { chunks: found.answer.into_stream().boxed(), peer: found.peer, _guard: found.guard }
    }
}

/// The way in which the content of a whole blob is checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verification {
    /// For content that is passed on: by the block sums of the node, or by its hash if the node sends none.
    BlockSums,
    /// For content that is kept: by its hash.
    Hash,
}

enum Check {
    /// No check here: the node verifies the checksum of each block that the part touches.
    Part,
    Sums(BlockSums, u32),
    Hash(Box<blake3::Hasher>),
}

impl Check {
    fn of(read: &BlobRead, range: &Range<u64>, verification: Verification) -> Self {
        match read.block_sums {
            _ if *range != (0..read.total_bytes) => Self::Part,
            Some(expected) if verification == Verification::BlockSums => Self::Sums(BlockSums::default(), expected),
            Some(_) | None => Self::Hash(Box::default()),
        }
    }

    fn update(&mut self, chunk: &[u8]) {
        match self {
            Self::Part => {}
            Self::Sums(sums, _) => sums.update(chunk),
            Self::Hash(hasher) => drop(hasher.update(chunk)),
        }
    }

    /// Returns true if the received bytes are the blob's content.
    fn matches(&self, hash: BlobHash) -> bool {
        match self {
            Self::Part => true,
            Self::Sums(sums, expected) => sums.clone().finish() == *expected,
            Self::Hash(hasher) => hash == hasher.finalize().into(),
        }
    }
}

/// The state of a read.
pub(crate) struct Reader {
    ring: NodeRing,
    key: BlobKey,
    hash: BlobHash,
    /// The bytes that are still missing.
    rest: Range<u64>,
    check: Check,
    source: Source,
    monitor: RateMonitor,
    /// Detects streams that are slow enough for a hedge. `None` after the first hedge, and after a failure.
    hedge_monitor: Option<RateMonitor>,
    resumes: u32,
    bytes: metrics::Counter,
}

impl Reader {
    pub(crate) fn new(
        ring: NodeRing,
        key: BlobKey,
        range: Range<u64>,
        verification: Verification,
        found: Found<BlobRead>,
    ) -> Self {
        let check = Check::of(&found.answer, &range, verification);
        let limits = &ring.shared.limits;
        let (monitor, hedge_monitor) = (RateMonitor::new(limits, 0), RateMonitor::for_hedging(limits));
        Self {
            ring,
            key,
            hash: found.answer.hash,
            rest: range,
            check,
            source: found.into(),
            monitor,
            hedge_monitor: Some(hedge_monitor),
            resumes: 0,
            bytes: metrics::counter!("triton_ring_bytes_total", "direction" => "read"),
        }
    }

    pub(crate) fn into_stream(self) -> RingStream {
        stream::try_unfold(self, |mut reader| async move {
            let chunk = reader.next().await?;
            Ok(chunk.map(|chunk| (chunk, reader)))
        })
        .boxed()
    }

    async fn next(&mut self) -> Result<Option<Bytes>, RingError> {
        if self.rest.is_empty() {
            return Ok(None);
        }
        // Two limits run at once. When the hedge limit ends first, another replica may take over. When the hard limit
        // ends, the stream must resume elsewhere.
        loop {
            // Time counts only while the consumer waits, so a slow consumer does not make the replica look slow.
            let started = Instant::now();
            let time_left = self.monitor.time_left();
            let time_left = self.hedge_monitor.as_ref().map_or(time_left, |hedge| hedge.time_left().min(time_left));
            let received = timeout(time_left, self.source.chunks.next()).await;
            let (waited, bytes) =
                (started.elapsed(), if let Ok(Some(Ok(chunk))) = &received { chunk.len() as u64 } else { 0 });
            let monitors = self.hedge_monitor.iter_mut().chain([&mut self.monitor]);
            monitors.for_each(|monitor| monitor.record(waited, bytes));
            let is_slow = received.is_err() && self.monitor.is_slow();
            let reason = match received {
                Ok(Some(Ok(chunk))) if chunk.is_empty() => continue,
                Ok(Some(Ok(chunk))) if chunk.len() as u64 <= self.rest.end - self.rest.start => {
                    return self.take(chunk).map(Some);
                }
                Ok(Some(Ok(_))) => "more bytes than announced".to_owned(),
                Ok(Some(Err(error))) => error.to_string(),
                Ok(None) => "the answer ended early".to_owned(),
                Err(_) if self.hedge_monitor.is_some() && !self.monitor.time_left().is_zero() => {
                    self.hedge().await;
                    continue;
                }
                Err(_) => self.monitor.failure_reason(),
            };
            match self.resume(&reason).await {
                // No other replica can send it, so a slow stream is better than none.
                Err(_) if is_slow => {}
                resumed => resumed?,
            }
        }
    }

    fn take(&mut self, chunk: Bytes) -> Result<Bytes, RingError> {
        self.rest.start += chunk.len() as u64;
        self.check.update(&chunk);
        if self.rest.is_empty() && !self.check.matches(self.hash) {
            metrics::counter!("triton_ring_corrupt_reads_total").increment(1);
            tracing::error!(
                node.id = %self.source.peer.node, blob.key = %self.key,
                "the node sent bytes that do not match the blob"
            );
            self.source.peer.record_failure("sent bytes that do not match the blob", Duration::ZERO);
            self.ring.check_copy(&self.key, &self.source.peer);
            return Err(RingError::Corrupt { key: self.key.clone() });
        }
        self.bytes.increment(chunk.len() as u64);
        Ok(chunk)
    }

    /// Continues from another replica if one answers soon, otherwise from the same one.
    async fn hedge(&mut self) {
        self.hedge_monitor = None;
        let (limits, peer, started) = (&self.ring.shared.limits, &self.source.peer, Instant::now());
        let previous = PreviousSource::Slow(peer.node);
        let found = self.ring.find(&self.key, Some(self.rest.clone()), Some(self.hash), previous);
        let Ok(Ok(found)) = timeout(limits.answer_timeout_min, found).await else {
            self.monitor.record(started.elapsed(), 0);
            return;
        };
        tracing::debug!(
            node.id = %peer.node, blob.key = %self.key, offset = self.rest.start,
            "stream is slow: continues from another replica"
        );
        peer.record_slower(self.monitor.window());
        self.monitor = RateMonitor::new(limits, self.resumes);
        self.source = found.into();
        self.count_resume();
    }

    fn count_resume(&self) {
        self.ring.shared.counters.resumes.fetch_add(1, Ordering::Relaxed);
        metrics::counter!("triton_ring_resumes_total").increment(1);
    }

    async fn resume(&mut self, reason: &str) -> Result<(), RingError> {
        let node = self.source.peer.node;
        self.source.peer.record_failure(reason, self.monitor.window());
        (self.hedge_monitor, self.monitor) = (None, RateMonitor::new(&self.ring.shared.limits, self.resumes + 1));
        if self.resumes >= self.ring.shared.limits.resumes_max {
            let detail = format!("{} resumes, the last after node {node}: {reason}", self.resumes);
            return Err(RingError::Unavailable { operation: "read", key: self.key.clone(), detail });
        }
        self.resumes += 1;
        self.count_resume();
        tracing::debug!(
            node.id = %node, blob.key = %self.key, offset = self.rest.start, reason,
            "stream failed: resumes from another replica"
        );
        self.ring.check_copy(&self.key, &self.source.peer);
        let previous = PreviousSource::Failed(node);
        self.source = self.ring.find(&self.key, Some(self.rest.clone()), Some(self.hash), previous).await?.into();
        Ok(())
    }
}

impl NodeRing {
    /// After an answer broke off, asks the node if it still has the copy. A node moves a damaged copy to quarantine
    /// while it reads it, and then answers 404.
    fn check_copy(&self, key: &BlobKey, peer: &Arc<Peer>) {
        let Ok(permit) = Arc::clone(&self.shared.background_checks).try_acquire_owned() else { return };
        let (ring, key, peer) = (self.clone(), key.clone(), Arc::clone(peer));
        self.shared.tasks.spawn(async move {
            let answer = timeout(ring.shared.limits.answer_timeout_max, peer.client.head(&key)).await;
            if matches!(answer, Ok(Err(error)) if NodeError::of(&error) == NodeError::Absent) {
                let missing = BTreeSet::from([peer.node]);
                ring.shared.degraded.add(DegradedPartition::missing(partition_of(&key), missing));
            }
            drop(permit);
        });
    }
}
