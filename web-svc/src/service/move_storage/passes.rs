//! The passes of a move over all blobs: copy, verify, delete.

use std::time::Duration;

use futures_util::{StreamExt as _, TryStreamExt as _, future::ready, stream, stream::BoxStream};
use tokio::time::sleep;
use triton_api::{BlobHash, BlobKey, rest::storage::BLOB_BYTES_MAX};
use triton_ring::{
    Ring, RingError,
    bucket::{Bucket, Folder},
};

use super::{
    MoveError,
    move_report::{Amount, MoveReport, Progress},
    node_side::NodeSide,
};

/// The number of blobs in memory at once.
const BLOBS_AT_ONCE: usize = 16;
/// The pauses before the retries of a request, in seconds.
const RETRY_PAUSES: [u64; 3] = [1, 2, 4];
/// With more unreadable blobs, a storage has failed as a whole.
const FAULTS_MAX: usize = 1000;

/// A blob or a tombstone in a listing.
pub(super) struct Entry {
    pub(super) key: BlobKey,
    pub(super) len_bytes: u64,
    pub(super) is_deleted: bool,
    /// False if an interrupted write has left too few copies.
    pub(super) is_durable: bool,
}

/// The source or the target.
pub(super) struct Side<'a> {
    ring: Ring,
    place: Place<'a>,
}

enum Place<'a> {
    Bucket(&'a Bucket),
    Nodes(&'a NodeSide),
}

pub(super) struct Passes<'a> {
    pub(super) source: Side<'a>,
    pub(super) target: Side<'a>,
    pub(super) skips_damaged: bool,
}

/// The keys of the durable blobs of a side, in 16 bytes each. The two sides list in different orders.
struct KeySet(Vec<u128>);

enum Outcome {
    Done,
    /// The blob was deleted meanwhile, or nothing needs it.
    Gone,
    Failed(BlobKey),
}

impl Passes<'_> {
    /// Copies the blobs that the target lacks, and deletes those there that were deleted since an earlier pass.
    pub(super) async fn copy(&self, report: &mut MoveReport) -> Result<(), MoveError> {
        tracing::info!("comparing the two storages");
        let present = KeySet::of(&self.target).await?;
        let differences = || self.source.entries().try_filter(|e| ready(e.is_deleted == present.contains(&e.key)));
        let total = total(differences()).await?;
        if total.blobs == 0 {
            return Ok(());
        }
        let copy = |entry: Entry| async move {
            if entry.is_deleted {
                return retried(|| self.target.ring.delete(&entry.key)).await.map(|()| Outcome::Gone);
            }
            self.copy_blob(entry.key).await
        };
        (report.copied, report.damaged) = run(Progress::begin("copying", total), differences().boxed(), copy).await?;
        if report.damaged.is_empty() || self.skips_damaged && report.damaged.len() < FAULTS_MAX {
            return Ok(());
        }
        Err(MoveError::Damaged(std::mem::take(&mut report.damaged)))
    }

    /// Reads every blob of the source from the target, and compares the hashes.
    pub(super) async fn verify(
        &self,
        is_needed: &(impl Fn(&BlobKey) -> bool + Sync),
        report: &mut MoveReport,
    ) -> Result<(), MoveError> {
        let present = &KeySet::of(&self.target).await?;
        let verify = |Entry { key, .. }| async move {
            match retried(|| self.target.hash(&key)).await {
                Ok(hash) if present.contains(&key) => match retried(|| self.source.ring.head(&key)).await {
                    Ok(head) if head.hash != hash => Ok(Outcome::Failed(key)),
                    Err(error @ RingError::Unavailable { .. }) => Err(error),
                    _ => Ok(Outcome::Done),
                },
                // The service may have run since the move. Its tombstones expire, and orphans leave none.
                Err(RingError::Deleted { .. }) => Ok(Outcome::Gone),
                Err(RingError::NotFound { .. }) if !is_needed(&key) => Ok(Outcome::Gone),
                Err(RingError::NotFound { .. }) if self.skips_damaged && self.source.is_damaged(&key).await => {
                    Ok(Outcome::Gone)
                }
                Ok(_) | Err(RingError::NotFound { .. } | RingError::Corrupt { .. }) => Ok(Outcome::Failed(key)),
                Err(error) => Err(error),
            }
        };
        let progress = Progress::begin("verifying", total(self.source.blobs()).await?);
        let (verified, faults) = run(progress, self.source.blobs(), verify).await?;
        report.verified = verified;
        if faults.is_empty() { Ok(()) } else { Err(MoveError::Unverified(faults)) }
    }

    pub(super) async fn delete_source(&self, report: &MoveReport) -> Result<(), MoveError> {
        let mut progress = Progress::begin("deleting", report.verified);
        let mut deleted = match self.source.place {
            Place::Nodes(_) => {
                let delete = |Entry { key, len_bytes, .. }| async move {
                    Ok(retried(|| self.source.ring.delete(&key)).await.map(|()| len_bytes)?)
                };
                self.source.blobs().map_ok(delete).try_buffer_unordered(BLOBS_AT_ONCE).boxed()
            }
            Place::Bucket(bucket) => {
                let objects = stream::iter(Folder::ALL).flat_map(|folder| bucket.list(folder));
                let purges =
                    objects.map_ok(move |object| async move { bucket.purge(&object).await.map(|()| object.len_bytes) });
                purges.try_buffer_unordered(BLOBS_AT_ONCE).map_err(MoveError::from).boxed()
            }
        };
        while let Some(len_bytes) = deleted.try_next().await? {
            progress.add(len_bytes);
        }
        Ok(())
    }

    /// Both backends check the hash of what they deliver, and S3 and the nodes check what they receive.
    async fn copy_blob(&self, key: BlobKey) -> Result<Outcome, RingError> {
        let content = match retried(|| self.source.ring.read_all(&key, BLOB_BYTES_MAX)).await {
            Ok(content) => content,
            Err(RingError::Deleted { .. }) => return Ok(Outcome::Gone),
            Err(RingError::Corrupt { .. } | RingError::NotFound { .. }) => return Ok(Outcome::Failed(key)),
            Err(error) => return Err(error),
        };
        match retried(|| self.target.ring.put(&key, content.clone())).await {
            Err(RingError::Deleted { .. }) => Ok(Outcome::Gone),
            written => written.map(|_| Outcome::Done),
        }
    }
}

impl<'a> Side<'a> {
    pub(super) fn bucket(bucket: &'a Bucket) -> Self {
        Self { ring: Ring::in_bucket(bucket.clone()), place: Place::Bucket(bucket) }
    }

    pub(super) fn nodes(nodes: &'a NodeSide) -> Result<Self, MoveError> {
        Ok(Self { ring: nodes.ring()?, place: Place::Nodes(nodes) })
    }

    fn entries(&self) -> BoxStream<'a, Result<Entry, MoveError>> {
        match self.place {
            Place::Nodes(nodes) => nodes.entries(),
            Place::Bucket(bucket) => {
                let entries = bucket.list(Folder::Blobs).map_ok(|object| Entry {
                    is_deleted: object.is_tombstone(),
                    is_durable: true,
                    len_bytes: object.len_bytes,
                    key: object.key,
                });
                entries.map_err(MoveError::from).boxed()
            }
        }
    }

    fn blobs(&self) -> BoxStream<'a, Result<Entry, MoveError>> {
        self.entries().try_filter(|entry| ready(!entry.is_deleted)).boxed()
    }

    /// Reads the whole blob. The stream fails unless the content has this hash.
    async fn hash(&self, key: &BlobKey) -> Result<BlobHash, RingError> {
        let read = self.ring.open_verified(key).await?;
        read.stream.try_for_each(|_| ready(Ok(()))).await.map(|()| read.hash)
    }

    async fn is_damaged(&self, key: &BlobKey) -> bool {
        matches!(self.hash(key).await, Err(RingError::Corrupt { .. } | RingError::NotFound { .. }))
    }
}

impl KeySet {
    async fn of(side: &Side<'_>) -> Result<Self, MoveError> {
        let durable = side.blobs().try_filter(|entry| ready(entry.is_durable));
        let mut keys: Vec<u128> = durable.map_ok(|entry| Self::digest(&entry.key)).try_collect().await?;
        keys.sort_unstable();
        Ok(Self(keys))
    }

    fn contains(&self, key: &BlobKey) -> bool {
        self.0.binary_search(&Self::digest(key)).is_ok()
    }

    fn digest(key: &BlobKey) -> u128 {
        let mut digest = [0; 16];
        blake3::Hasher::new().update(key.as_str().as_bytes()).finalize_xof().fill(&mut digest);
        u128::from_le_bytes(digest)
    }
}

/// Applies `step` to all entries. Returns the amount that was done, and the keys that failed.
async fn run<F: Future<Output = Result<Outcome, RingError>>>(
    mut progress: Progress,
    entries: BoxStream<'_, Result<Entry, MoveError>>,
    step: impl Fn(Entry) -> F,
) -> Result<(Amount, Vec<BlobKey>), MoveError> {
    let steps = entries.map_ok(|entry| {
        let (len_bytes, outcome) = (entry.len_bytes, step(entry));
        async move { Ok((len_bytes, outcome.await?)) }
    });
    let mut outcomes = Box::pin(steps.try_buffer_unordered(BLOBS_AT_ONCE));
    let (mut done, mut faults) = (Amount::default(), Vec::new());
    while faults.len() < FAULTS_MAX
        && let Some((len_bytes, outcome)) = outcomes.try_next().await?
    {
        progress.add(len_bytes);
        match outcome {
            Outcome::Done => done.add(len_bytes),
            Outcome::Gone => {}
            Outcome::Failed(key) => faults.push(key),
        }
    }
    Ok((done, faults))
}

async fn total(entries: impl futures_util::Stream<Item = Result<Entry, MoveError>>) -> Result<Amount, MoveError> {
    let add = |mut total: Amount, entry: Entry| {
        total.add(entry.len_bytes);
        ready(Ok(total))
    };
    entries.try_fold(Amount::default(), add).await
}

async fn retried<T, F: Future<Output = Result<T, RingError>>>(request: impl Fn() -> F) -> Result<T, RingError> {
    for seconds in RETRY_PAUSES {
        match request().await {
            Err(RingError::Unavailable { .. }) => sleep(Duration::from_secs(seconds)).await,
            answer => return answer,
        }
    }
    request().await
}
