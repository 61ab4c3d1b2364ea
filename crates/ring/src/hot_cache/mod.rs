//! The hot cache keeps popular segments and images in memory.
//!
//! Blobs are immutable, so an entry is never out of date. The metadata decides whether a viewer may have a blob at all,
//! and routes read it first. Every entry was checked against its hash. Viewers that miss the same blob at the same time
//! share one read, which completes even if they all disconnect.

mod default_size;
mod memory_budget;

use std::{
    sync::{Arc, atomic::AtomicU64, atomic::Ordering},
    time::Duration,
};

use bytes::{Bytes, BytesMut};
use futures_util::{FutureExt as _, TryStreamExt as _};
use http::HeaderValue;
use moka::{future::Cache, notification::RemovalCause};
use tokio::time::{Instant, timeout_at};
use tokio_util::task::TaskTracker;
use tracing::Instrument as _;
use triton_api::BlobKey;

pub use self::default_size::default_bytes;
use self::memory_budget::MemoryBudget;
use crate::{Ring, RingError};

/// Longer blobs are not cached.
const BLOB_BYTES_MAX: u64 = 16 * 1024 * 1024;
/// Blobs that take more than this fraction of the cache are not cached either.
const BLOB_SHARE: u64 = 8;
/// The memory that an entry needs besides its key and content, in bytes: its validator and the cache's bookkeeping.
const ENTRY_BYTES: usize = 512;
/// The longest wait for free memory before a blob is loaded.
const MEMORY_TIMEOUT: Duration = Duration::from_millis(250);
/// The longest delay of a load, compared with the minimum rate below. The ring replaces a slower replica. But if no
/// replica is faster, viewers stop waiting for the shared load, and each receives the bytes as they arrive.
const LOAD_DELAY_MAX: Duration = Duration::from_secs(5);
const LOAD_BYTES_PER_SECOND_MIN: u32 = 64 * 1024;

/// A cache in front of the ring. Cloning is cheap.
#[derive(Clone)]
pub struct HotCache {
    ring: Ring,
    /// `None` if the cache is disabled.
    cache: Option<BlobCache>,
    tasks: TaskTracker,
}

#[derive(Clone)]
struct BlobCache {
    blobs: Cache<BlobKey, HotBlob>,
    blob_bytes_max: u64,
    /// Bytes in the cache, for the metric.
    total_bytes: Arc<AtomicU64>,
    memory: MemoryBudget,
    hits: metrics::Counter,
}

/// A blob in memory. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct HotBlob {
    /// The blob's hash in quotes: a strong validator.
    pub etag: HeaderValue,
    /// The complete content.
    pub content: Bytes,
}

/// The reason why a blob was not loaded.
#[derive(Debug, Clone)]
enum NotLoaded {
    /// It is too long, no memory is free, or it arrives too slowly. The caller reads it directly from the ring.
    Uncacheable,
    Failed(RingError),
}

impl HotCache {
    /// Creates a cache of about `bytes_max` bytes in front of `ring`; 0 disables it. Loads are spawned on `tasks`.
    ///
    /// Total memory is limited to `bytes_max` and a quarter more. This includes blobs that are being loaded, and
    /// evicted blobs that are still being sent.
    pub fn new(ring: Ring, bytes_max: u64, tasks: TaskTracker) -> Self {
        let cache = (bytes_max > 0).then(|| BlobCache::new(bytes_max));
        Self { ring, cache, tasks }
    }

    /// Returns a blob only if it is in memory; never loads it.
    pub fn get_if_cached(&self, key: &BlobKey) -> Option<HotBlob> {
        let cache = self.cache.as_ref().filter(|cache| cache.blobs.contains_key(key))?;
        let blob = cache.blobs.get(key).now_or_never().flatten()?;
        cache.hits.increment(1);
        Some(blob)
    }

    /// Returns a blob from memory, or loads it. `None` means that the cache cannot supply it: it is disabled or full,
    /// or the blob is too long or too slow. The caller must read it from the ring then.
    ///
    /// # Errors
    /// The same as [`Ring::open`]. Errors are not cached.
    ///
    /// # Cancel safety
    /// Dropping it does not end the load, because other viewers may wait for it.
    pub async fn get(&self, key: &BlobKey) -> Result<Option<HotBlob>, RingError> {
        let Some(cache) = &self.cache else { return Ok(None) };
        if let Some(blob) = cache.blobs.get(key).await {
            cache.hits.increment(1);
            return Ok(Some(blob));
        }
        metrics::counter!("triton_hot_misses_total").increment(1);
        let (ring, cache, key) = (self.ring.clone(), cache.clone(), key.clone());
        let load = async move { cache.load(&ring, &key).await }.in_current_span();
        match self.tasks.spawn(load).await {
            Ok(Ok(blob)) => Ok(Some(blob)),
            Ok(Err(NotLoaded::Uncacheable)) => Ok(None),
            Ok(Err(NotLoaded::Failed(error))) => Err(error),
            Err(error) => {
                tracing::error!(%error, "loading a blob panicked");
                Ok(None)
            }
        }
    }
}

impl BlobCache {
    fn new(bytes_max: u64) -> Self {
        let total_bytes = Arc::new(AtomicU64::new(0));
        let remaining_bytes = Arc::clone(&total_bytes);
        let blobs = Cache::builder()
            .max_capacity(bytes_max)
            .weigher(|key: &BlobKey, blob: &HotBlob| u32::try_from(weight(key, blob)).unwrap_or(u32::MAX))
            .eviction_listener(move |key: Arc<BlobKey>, blob: HotBlob, cause| {
                if cause == RemovalCause::Size {
                    metrics::counter!("triton_hot_evictions_total").increment(1);
                }
                let weight = weight(&key, &blob) as u64;
                set_bytes_gauge(remaining_bytes.fetch_sub(weight, Ordering::Relaxed).saturating_sub(weight));
            })
            .build();
        let blob_bytes_max = BLOB_BYTES_MAX.min(bytes_max / BLOB_SHARE);
        Self {
            blobs,
            blob_bytes_max,
            total_bytes,
            memory: MemoryBudget::new(bytes_max),
            hits: metrics::counter!("triton_hot_hits_total"),
        }
    }

    /// Loads a blob, or waits until another viewer's load is complete.
    async fn load(&self, ring: &Ring, key: &BlobKey) -> Result<HotBlob, NotLoaded> {
        let loaded = self.blobs.try_get_with_by_ref(key, self.read(ring, key)).await;
        // Without this call the cache delays evictions and exceeds its limit for a while.
        self.blobs.run_pending_tasks().await;
        loaded.map_err(|error| NotLoaded::clone(&error))
    }

    async fn read(&self, ring: &Ring, key: &BlobKey) -> Result<HotBlob, NotLoaded> {
        let mut read = ring.open_verified_media(key).await.map_err(NotLoaded::Failed)?;
        let len_bytes = usize::try_from(read.total_bytes).map_err(|_| NotLoaded::Uncacheable)?;
        if read.total_bytes > self.blob_bytes_max {
            return Err(NotLoaded::Uncacheable);
        }
        let Some(permit) = self.memory.acquire(len_bytes + ENTRY_BYTES, MEMORY_TIMEOUT).await else {
            metrics::counter!("triton_hot_crowded_total").increment(1);
            return Err(NotLoaded::Uncacheable);
        };
        let mut content = BytesMut::with_capacity(len_bytes);
        let mut until = Instant::now() + LOAD_DELAY_MAX;
        // The stream ends with an error if the content does not match the blob's hash.
        loop {
            let Ok(arrived) = timeout_at(until, read.stream.try_next()).await else {
                metrics::counter!("triton_hot_slow_total").increment(1);
                tracing::warn!(
                    blob.key = %key, so_far_bytes = content.len(), len_bytes,
                    "the blob loads too slowly for the hot cache; viewers read it directly"
                );
                return Err(NotLoaded::Uncacheable);
            };
            let Some(chunk) = arrived.map_err(NotLoaded::Failed)? else { break };
            let chunk_bytes = u32::try_from(chunk.len()).unwrap_or(u32::MAX);
            // Earlier fast bytes do not give a slow stream more time.
            until = (until + Duration::from_secs(1) * chunk_bytes / LOAD_BYTES_PER_SECOND_MIN)
                .min(Instant::now() + LOAD_DELAY_MAX);
            content.extend_from_slice(&chunk);
        }
        let etag = HeaderValue::from_str(&format!("\"{}\"", read.hash)).map_err(|_| NotLoaded::Uncacheable)?;
        let blob = HotBlob { etag, content: permit.attach_to(content) };
        let weight = weight(key, &blob) as u64;
        set_bytes_gauge(self.total_bytes.fetch_add(weight, Ordering::Relaxed) + weight);
        Ok(blob)
    }
}

fn weight(key: &BlobKey, blob: &HotBlob) -> usize {
    blob.content.len() + key.as_str().len() + ENTRY_BYTES
}

fn set_bytes_gauge(bytes: u64) {
    #[expect(clippy::cast_precision_loss, reason = "gauges are floating point numbers")]
    metrics::gauge!("triton_hot_bytes").set(bytes as f64);
}
