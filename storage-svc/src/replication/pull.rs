//! Copies the blobs of a partition that this node lacks from another replica, one bounded step at a time. Migrations
//! and repairs both use this.

use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::{Stream, StreamExt, stream};
use thiserror::Error;
use tokio::time::timeout;
use triton_api::{
    BlobKey, Epoch, NodeId, NodeUrl, Page, PartitionId,
    client::{ClientError, NodeClient},
    rest::storage::{InventoryEntry, PullReport, PullRequest, Tombstone},
};
use triton_http::MigrationStep;

use crate::{
    blocking,
    http::receive_blob::{ReceiveError, receive},
    node::Node,
    store::{Store, StoreError, WriteConditions, check_partition, exceeds_ttl},
};

/// Number of bytes after which a pull pauses if viewers are affected.
const PORTION_BYTES: usize = 128 * 1024;
/// Number of blobs copied in parallel.
const IN_FLIGHT: usize = 4;

/// The reason why a step was refused or failed.
#[derive(Debug, Error)]
pub(crate) enum PullError {
    #[error("the pull uses layout epoch {given}, but this node is at epoch {}", epoch_text(*known))]
    Epoch { given: Epoch, known: Option<Epoch> },
    #[error("node {0} is not another node in the layout that this node knows")]
    UnknownSource(NodeId),
    #[error(
        "{url} is the address of node {expected}, but node {found} answers there: start node {expected} with its own \
         address in the network. For the embedded node of web-svc, this is `--node-listen IP:PORT`"
    )]
    WrongSource { url: NodeUrl, expected: NodeId, found: NodeId },
    #[error("the source node did not list its blobs: {0}")]
    Source(ClientError),
    #[error("the source node did not list its blobs within {} s", PAGE_TIMEOUT.as_secs())]
    Timeout,
    #[error(transparent)]
    Store(#[from] StoreError),
}

fn epoch_text(epoch: Option<Epoch>) -> String {
    epoch.map_or_else(|| "unknown".to_owned(), |epoch| epoch.to_string())
}

/// The work for one page of the source's inventory.
#[derive(Debug, Default)]
struct PageWork {
    missing: Vec<InventoryEntry>,
    deleted: Vec<InventoryEntry>,
    report: PullReport,
}

/// Entries per page. The source opens each of them, so a page should have about as many entries as a step copies.
const PAGE_ENTRIES: u16 = 128;
/// Time limit for such a page.
const PAGE_TIMEOUT: Duration = Duration::from_secs(10);

/// Copies at most one page of blobs of `partition`, and about `bytes_max` bytes, from another node.
///
/// The report lists keys that the source could not deliver. The step fails if the disk refuses writes or if the epoch
/// becomes outdated. Blobs that were already copied stay and are skipped the next time.
pub(crate) async fn pull(node: &Node, partition: PartitionId, request: PullRequest) -> Result<PullReport, PullError> {
    let task_node = node.clone();
    node.background.run(async move { step(&task_node, partition, request).await }).await
}

async fn step(node: &Node, partition: PartitionId, request: PullRequest) -> Result<PullReport, PullError> {
    check_partition(partition)?;
    let source = source(node, &request).await?;
    let page = timeout(PAGE_TIMEOUT, source.inventory_page(partition, request.cursor.as_deref(), PAGE_ENTRIES)).await;
    let page = page.map_err(|_| PullError::Timeout)?.map_err(PullError::Source)?;
    MigrationStep::PageListed.reached();
    let (store, bytes_max) = (node.store.clone(), request.bytes_max);
    let PageWork { missing, deleted, mut report } = blocking::run(move || page_work(&store, page, bytes_max)).await?;
    for entry in deleted {
        let (store, epoch) = (node.store.clone(), request.epoch);
        let deleted = Tombstone { key: entry.key, hash: entry.hash, age_ms: entry.age_ms };
        blocking::run(move || store.adopt_delete(&deleted, Some(epoch))).await?;
        report.tombstones += 1;
    }
    let fetches = missing.into_iter().map(|entry| fetch(node, &source, entry, request.epoch));
    let mut fetches = stream::iter(fetches).buffer_unordered(IN_FLIGHT);
    while let Some(fetched) = fetches.next().await {
        match fetched? {
            Fetched::Copied(bytes) => {
                MigrationStep::BlobPulled.reached();
                report.blobs_copied += 1;
                report.bytes_copied += bytes;
                // Counted for each blob and not at the end, because the step may fail before that.
                metrics::counter!("triton_pulled_bytes_total").increment(bytes);
                metrics::counter!("triton_pulled_blobs_total").increment(1);
            }
            Fetched::Failed(key) => report.failed.push(key),
        }
    }
    report.failed.sort();
    // The caller treats blobs that were already here as copied, so make their names durable, too.
    let store = node.store.clone();
    blocking::run(move || store.sync_partition(partition)).await?;
    MigrationStep::PagePulled.reached();
    Ok(report)
}

/// The client of the source node. Fails if another node answers at its address. If that one is empty, the pull would
/// otherwise succeed without copying anything.
async fn source(node: &Node, request: &PullRequest) -> Result<NodeClient, PullError> {
    let record = node.store.layout();
    let known = record.as_ref().map(|record| record.write_epoch());
    if known != Some(request.epoch) {
        return Err(PullError::Epoch { given: request.epoch, known });
    }
    let from = record.as_ref().and_then(|record| record.node(request.from));
    let from = from.filter(|from| from.id != node.store.id()).ok_or(PullError::UnknownSource(request.from))?;
    let client = node.client(from);
    let found = client.info().await.map_err(PullError::Source)?.id;
    if found != from.id {
        return Err(PullError::WrongSource { url: from.url.clone(), expected: from.id, found });
    }
    Ok(client)
}

/// Compares a page with the local blobs, up to `bytes_max` bytes of missing ones.
fn page_work(store: &Store, page: Page<InventoryEntry>, bytes_max: u64) -> Result<PageWork, StoreError> {
    let mut work = PageWork::default();
    let mut bytes = 0;
    work.report.next_cursor = page.next_cursor;
    let last = page.items.len();
    let mut compared = 0;
    for (position, entry) in page.items.into_iter().enumerate() {
        let key = entry.key.clone();
        compared += 1;
        match store.compare(&entry)? {
            Comparison::UpToDate => work.report.blobs_present += u64::from(!entry.deleted),
            Comparison::Conflict => {
                tracing::error!(%key, "two nodes have different content for the same key");
                work.report.failed.push(entry.key);
            }
            Comparison::Missing if entry.deleted => work.deleted.push(entry),
            Comparison::Missing => {
                bytes += entry.len_bytes;
                work.missing.push(entry);
            }
        }
        if bytes >= bytes_max && position + 1 < last {
            work.report.next_cursor = Some(key.to_string());
            break;
        }
    }
    metrics::counter!("triton_pull_entries_total").increment(compared);
    Ok(work)
}

/// The result of comparing an entry of another node's inventory with this node.
enum Comparison {
    /// The blob exists here, or was deleted here.
    UpToDate,
    /// The blob, or its deletion, is missing here.
    Missing,
    /// This node has other content for the key.
    Conflict,
}

impl Store {
    fn compare(&self, entry: &InventoryEntry) -> Result<Comparison, StoreError> {
        if self.is_deleted(&entry.key)? {
            return Ok(Comparison::UpToDate);
        }
        let local = self.describe(&entry.key);
        if entry.deleted {
            // If the other node is about to drop this tombstone, it matters only if the blob still exists here.
            let is_expired = exceeds_ttl(entry.age_ms) && matches!(local, Err(StoreError::NotFound(_)));
            return Ok(if is_expired { Comparison::UpToDate } else { Comparison::Missing });
        }
        match local {
            Ok(local) if local.hash == entry.hash => Ok(Comparison::UpToDate),
            Ok(_) => Ok(Comparison::Conflict),
            Err(StoreError::NotFound(_) | StoreError::Corrupt { .. }) => Ok(Comparison::Missing),
            Err(error) => Err(error),
        }
    }
}

/// Passes `frames` on, limited to the pull rate and with a pause for viewers after each portion.
fn throttled<E>(
    node: &Node,
    frames: impl Stream<Item = Result<Bytes, E>> + Send + 'static,
) -> impl Stream<Item = Result<Bytes, E>> {
    let state = (Box::pin(frames), node.clone(), Instant::now(), 0);
    stream::unfold(state, |(mut frames, node, began, portion)| async move {
        let Some(frame) = frames.next().await else {
            if portion > 0 {
                tokio::time::sleep(node.throttle.pause_after(began.elapsed(), portion)).await;
            }
            return None;
        };
        let bytes = frame.as_ref().map_or(0, Bytes::len);
        node.pull_rate_limit.spend(bytes as u64).await;
        if portion + bytes < PORTION_BYTES {
            return Some((frame, (frames, node, began, portion + bytes)));
        }
        tokio::time::sleep(node.throttle.pause_after(began.elapsed(), portion + bytes)).await;
        Some((frame, (frames, node, Instant::now(), 0)))
    })
}

enum Fetched {
    Copied(u64),
    Failed(BlobKey),
}

async fn fetch(node: &Node, source: &NodeClient, entry: InventoryEntry, epoch: Epoch) -> Result<Fetched, StoreError> {
    let InventoryEntry { key, hash, len_bytes, .. } = entry;
    let read = match source.get(&key, None).await {
        Ok(read) => read,
        Err(error) => {
            tracing::warn!(%key, %error, "the source node did not deliver a blob that it lists: a later pull retries");
            return Ok(Fetched::Failed(key));
        }
    };
    let content = throttled(node, read.into_stream());
    // Copies of uploads may use the space for renditions, because a missing replica is worse.
    let conditions =
        WriteConditions { hash: Some(hash), len_bytes: Some(len_bytes), epoch: Some(epoch), is_upload: false };
    match receive(&node.store, &key, conditions, content).await {
        Ok(_) => Ok(Fetched::Copied(len_bytes)),
        // Deleted while it was being copied, so it is not missing any more.
        Err(ReceiveError::Store(StoreError::KeyWasDeleted(_))) => Ok(Fetched::Copied(0)),
        Err(ReceiveError::Store(error @ (StoreError::Mismatch { .. } | StoreError::Length { .. }))) => {
            tracing::error!(%key, %error, "the source node delivered other content than it lists");
            Ok(Fetched::Failed(key))
        }
        Err(ReceiveError::Store(error)) => Err(error),
        Err(error @ (ReceiveError::Broken(_) | ReceiveError::Timeout)) => {
            tracing::warn!(%key, %error, "the source node stopped in the middle of a blob: a later pull retries");
            Ok(Fetched::Failed(key))
        }
    }
}
