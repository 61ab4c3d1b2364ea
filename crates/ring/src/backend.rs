//! `Ring`, the one type through which the service stores blobs, and the choice between its two backends.

use std::{collections::BTreeSet, ops::Range, sync::Arc};

use bytes::{Bytes, BytesMut};
use futures_util::{StreamExt as _, TryStreamExt as _};
use tokio::{
    sync::{broadcast, watch},
    time::Instant,
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::{
    BlobKey, PartitionId,
    rest::{
        layout::LayoutRecord,
        storage::{BLOB_BYTES_MAX, BlobReceipt},
    },
};
use triton_client::Caller;

use crate::{
    BlobHead, DegradedMark, DegradedSnapshot, NodeRing, PeerHealth, RingCounters, RingError, RingLimits, RingRead,
    bucket::Bucket, read::blob_stream::Verification,
};

/// The number of failed reads that wait for their receiver.
const FAILED_READS_MAX: usize = 256;

/// The store of immutable blobs: on storage nodes, or in S3. Cloning it is cheap; all clones share their limits.
///
/// Both backends keep the same contract (`crates/ring/tests/ring/blob_contract.rs`). A backend that cannot be asked
/// never counts as one without the blob.
#[derive(Debug, Clone)]
pub struct Ring {
    backend: Backend,
    failed_reads: broadcast::Sender<BlobKey>,
}

#[derive(Debug, Clone)]
enum Backend {
    Nodes(NodeRing),
    Bucket(Bucket),
}

impl Ring {
    /// Creates a client of the nodes in `layout`. Background work is spawned on `tasks` only: wait for it before the
    /// process ends. `shutdown` ends the probes of nodes whose circuit is open; unfinished copies still get their
    /// deadline.
    pub fn new(
        caller: Caller,
        layout: watch::Receiver<Arc<LayoutRecord>>,
        limits: RingLimits,
        tasks: TaskTracker,
        shutdown: CancellationToken,
    ) -> Self {
        Self::with(Backend::Nodes(NodeRing::new(caller, layout, limits, tasks, shutdown)))
    }

    /// Creates a client of the blobs in S3.
    pub fn in_bucket(bucket: Bucket) -> Self {
        Self::with(Backend::Bucket(bucket))
    }

    fn with(backend: Backend) -> Self {
        Self { backend, failed_reads: broadcast::Sender::new(FAILED_READS_MAX) }
    }

    /// The keys of the blobs that a read has found absent or damaged. A slow receiver misses some.
    pub fn failed_reads(&self) -> broadcast::Receiver<BlobKey> {
        self.failed_reads.subscribe()
    }

    /// A client for blobs that will soon be deleted. In S3, they never get the storage class of originals.
    #[must_use]
    pub fn for_temporary_blobs(self) -> Self {
        match self.backend {
            Backend::Bucket(bucket) => Self { backend: Backend::Bucket(bucket.without_originals_class()), ..self },
            Backend::Nodes(_) => self,
        }
    }

    /// Returns true if new originals get their own storage class in S3. Cheap classes charge for every read.
    pub fn has_class_for_originals(&self) -> bool {
        matches!(&self.backend, Backend::Bucket(bucket) if bucket.has_originals_class())
    }

    /// Writes a blob, and returns when it is durable. Writing the same content again is not an error.
    ///
    /// First waits until few enough bytes are being written.
    ///
    /// # Errors
    /// [`RingError::Exists`] if the key has different content, [`RingError::Deleted`] if the key was deleted, and
    /// [`RingError::TooLarge`] for more than [`BLOB_BYTES_MAX`]. A later retry may succeed after
    /// [`RingError::Unavailable`], [`RingError::Full`] and [`RingError::StaleLayout`].
    ///
    /// # Cancel safety
    /// If it is dropped before it returns, the blob may exist or not. Writing it again is safe.
    #[tracing::instrument(level = "debug", skip_all, fields(blob.key = %key, blob.bytes = content.len()))]
    pub async fn put(&self, key: &BlobKey, content: Bytes) -> Result<BlobReceipt, RingError> {
        let (started, len_bytes) = (Instant::now(), content.len() as u64);
        let written = match &self.backend {
            _ if len_bytes > BLOB_BYTES_MAX => {
                Err(RingError::TooLarge { key: key.clone(), len_bytes, bytes_max: BLOB_BYTES_MAX })
            }
            Backend::Nodes(nodes) => nodes.write(key, content).await,
            Backend::Bucket(bucket) => Box::pin(bucket.put_blob(key, content)).await,
        };
        metrics::counter!("triton_ring_writes_total", "outcome" => outcome(&written)).increment(1);
        metrics::histogram!("triton_ring_write_seconds").record(started.elapsed().as_secs_f64());
        if written.is_ok() {
            metrics::counter!("triton_ring_bytes_total", "direction" => "written").increment(len_bytes);
        }
        written
    }

    /// Opens a blob, whole or in part. A part that reaches beyond the end is cut there.
    ///
    /// Returns as soon as the head of an answer has arrived. A reader uses as much memory as its connection buffers,
    /// and one block; the caller must limit the number of readers.
    ///
    /// # Errors
    /// [`RingError::NotFound`] if the blob is known to be absent, [`RingError::Deleted`] if it has a tombstone, and
    /// [`RingError::Unavailable`] if a replica or the S3 server could not be asked.
    ///
    /// # Cancel safety
    /// Dropping it, or the stream, drops the requests.
    pub async fn open(&self, key: &BlobKey, part: Option<Range<u64>>) -> Result<RingRead, RingError> {
        self.open_with(key, part, Verification::BlockSums).await
    }

    /// Like [`Self::open`], for a whole blob that the caller keeps: always checks the content with BLAKE3.
    ///
    /// # Cancel safety
    /// Dropping it, or the stream, drops the requests.
    pub async fn open_verified(&self, key: &BlobKey) -> Result<RingRead, RingError> {
        self.open_with(key, None, Verification::Hash).await
    }

    #[tracing::instrument(level = "debug", skip_all, fields(blob.key = %key))]
    async fn open_with(
        &self,
        key: &BlobKey,
        part: Option<Range<u64>>,
        verification: Verification,
    ) -> Result<RingRead, RingError> {
        let started = Instant::now();
        let opened = match &self.backend {
            Backend::Nodes(nodes) => nodes.open(key, part, verification).await,
            Backend::Bucket(bucket) => Box::pin(bucket.open_blob(key, part)).await,
        };
        metrics::counter!("triton_ring_reads_total", "outcome" => outcome(&opened)).increment(1);
        metrics::histogram!("triton_ring_read_head_seconds").record(started.elapsed().as_secs_f64());
        let (failed_reads, key) = (self.failed_reads.clone(), key.clone());
        let report = move |_: &RingError| drop(failed_reads.send(key.clone()));
        match opened {
            Ok(read) => Ok(RingRead { stream: read.stream.inspect_err(report).boxed(), ..read }),
            Err(error @ (RingError::NotFound { .. } | RingError::Corrupt { .. })) => Err(error).inspect_err(report),
            Err(error) => Err(error),
        }
    }

    /// Reads a whole blob of at most `bytes_max` bytes into memory and checks its hash.
    ///
    /// # Cancel safety
    /// Dropping it drops the requests.
    pub async fn read_all(&self, key: &BlobKey, bytes_max: u64) -> Result<Bytes, RingError> {
        collect(key, self.open_verified(key).await?, bytes_max).await
    }

    /// The hash and length of a blob.
    ///
    /// # Errors
    /// As [`Self::open`].
    ///
    /// # Cancel safety
    /// Dropping it drops the requests.
    #[tracing::instrument(level = "debug", skip_all, fields(blob.key = %key))]
    pub async fn head(&self, key: &BlobKey) -> Result<BlobHead, RingError> {
        match &self.backend {
            Backend::Nodes(nodes) => nodes.head(key).await,
            Backend::Bucket(bucket) => Box::pin(bucket.head_blob(key)).await,
        }
    }

    /// The length of a blob that was written recently. `None` if no write of it can have been acknowledged. Unlike
    /// [`Self::head`], this also answers while a minority of the replicas, or one machine, is away.
    pub async fn written_bytes(&self, key: &BlobKey) -> Result<Option<u64>, RingError> {
        let head = self.head_of_acknowledged(key).await;
        head.map(|head| Some(head.total_bytes)).or_else(|error| if error.is_absent() { Ok(None) } else { Err(error) })
    }

    /// Returns true if the key has a blob or a tombstone. It answers whenever [`Self::written_bytes`] does.
    pub async fn is_taken(&self, key: &BlobKey) -> Result<bool, RingError> {
        match self.head_of_acknowledged(key).await {
            Ok(_) | Err(RingError::Deleted { .. }) => Ok(true),
            Err(RingError::NotFound { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }

    async fn head_of_acknowledged(&self, key: &BlobKey) -> Result<BlobHead, RingError> {
        match &self.backend {
            Backend::Nodes(nodes) => nodes.head_of_acknowledged(key).await,
            Backend::Bucket(bucket) => Box::pin(bucket.head_blob(key)).await,
        }
    }

    /// Deletes a blob permanently: its key is never used again. Deleting an absent blob is not an error.
    ///
    /// # Errors
    /// [`RingError::Unavailable`] or [`RingError::StaleLayout`]. Delete again later.
    ///
    /// # Cancel safety
    /// If it is dropped before it returns, the blob may be deleted or not. Deleting again is safe.
    #[tracing::instrument(level = "debug", skip_all, fields(blob.key = %key))]
    pub async fn delete(&self, key: &BlobKey) -> Result<(), RingError> {
        let deleted = match &self.backend {
            Backend::Nodes(nodes) => nodes.delete(key).await,
            Backend::Bucket(bucket) => Box::pin(bucket.delete_blob(key)).await,
        };
        metrics::counter!("triton_ring_deletes_total", "outcome" => outcome(&deleted)).increment(1);
        deleted
    }

    /// Bytes of the blobs that are being written now.
    pub fn write_bytes_in_flight(&self) -> usize {
        match &self.backend {
            Backend::Nodes(nodes) => nodes.write_bytes_in_flight(),
            Backend::Bucket(bucket) => bucket.write_bytes_in_flight(),
        }
    }

    /// The state of each node of the layout, as this process sees it. S3 has no nodes.
    pub fn health(&self) -> Vec<PeerHealth> {
        self.nodes().map_or_default(|nodes| nodes.view().health())
    }

    /// Events on the nodes since the start of this process.
    pub fn counters(&self) -> RingCounters {
        self.nodes().map_or_default(NodeRing::counters)
    }

    /// The partitions that lack a copy, or have one on a fallback replica, as far as this process knows.
    ///
    /// They are remembered until [`Self::remove_repaired`]. [`RingLimits::degraded_file`] keeps them over a crash.
    /// Digest comparison finds the copies that were on their way at that moment.
    pub fn degraded(&self) -> DegradedSnapshot {
        self.nodes().map_or_default(|nodes| nodes.shared.degraded.snapshot())
    }

    /// Forgets the partitions in `complete`: a caller checked their nodes after [`Self::degraded`] returned `seen` and
    /// found them complete. Partitions that were reported again since then stay.
    pub async fn remove_repaired(&self, complete: &BTreeSet<PartitionId>, seen: DegradedMark) {
        if let Some(nodes) = self.nodes() {
            nodes.shared.degraded.remove(complete, seen);
            nodes.shared.degraded.save().await;
        }
    }

    /// Waits until a degraded partition is reported after `seen`.
    ///
    /// # Cancel safety
    /// Cancel safe: it consumes nothing.
    pub async fn wait_degraded(&self, seen: DegradedMark) {
        match self.nodes() {
            Some(nodes) => nodes.shared.degraded.wait(seen).await,
            None => std::future::pending().await,
        }
    }

    fn nodes(&self) -> Option<&NodeRing> {
        match &self.backend {
            Backend::Nodes(nodes) => Some(nodes),
            Backend::Bucket(_) => None,
        }
    }
}

/// Reads a whole blob into memory.
pub(crate) async fn collect(key: &BlobKey, mut read: RingRead, bytes_max: u64) -> Result<Bytes, RingError> {
    let too_large = || RingError::TooLarge { key: key.clone(), len_bytes: read.total_bytes, bytes_max };
    if read.total_bytes > bytes_max {
        return Err(too_large());
    }
    let len_bytes = usize::try_from(read.total_bytes).map_err(|_| too_large())?;
    let mut content = BytesMut::with_capacity(len_bytes);
    while let Some(chunk) = read.stream.try_next().await? {
        content.extend_from_slice(&chunk);
    }
    Ok(content.freeze())
}

fn outcome<T>(result: &Result<T, RingError>) -> &'static str {
    result.as_ref().map_or_else(RingError::outcome, |_| "ok")
}
