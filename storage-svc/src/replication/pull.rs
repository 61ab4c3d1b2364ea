//! Copies the blobs of a partition that this node lacks from another replica, one bounded step at a time. Migrations
//! and repairs both use this.

use std::{
    future::ready,
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures_util::{
    Stream, StreamExt as _, TryFutureExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use thiserror::Error;
use tokio::time::timeout;
use triton_api::{
    BlobKey, Epoch, NodeId, NodeUrl, Page, PartitionId,
    rest::{
        layout::LayoutNode,
        storage::{InventoryEntry, PullReport, PullRequest, Tombstone, batch::BatchRead},
    },
};
use triton_client::{ClientError, NodeClient};
use triton_http::MigrationStep;

use super::{
    batch_format::{self, Part, TransferError},
    batch_receiver::receive,
};
use crate::{
    blocking,
    node::Node,
    store::{Entry, PartitionDir, Pass, Store, StoreError, check_partition, exceeds_ttl},
};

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
    deleted: Vec<Tombstone>,
    report: PullReport,
}

/// Entries per page. Without an index, a hard disk needs some seconds to compare them.
const PAGE_ENTRIES: u16 = 512;
/// Time limit for getting such a page, and again for comparing it.
const PAGE_TIMEOUT: Duration = Duration::from_secs(10);

/// A step copies at most the bytes that the pull rate allows in this time.
const STEP_SECONDS_MAX: u64 = 10;

/// Copies at most one page of blobs of `partition`, and about `bytes_max` bytes, from another node.
///
/// The report lists keys that the source could not deliver. The step fails if the disk refuses writes or if the epoch
/// becomes outdated. Blobs that were already copied stay and are skipped the next time.
pub(crate) async fn pull(node: &Node, partition: PartitionId, request: PullRequest) -> Result<PullReport, PullError> {
    // With a low rate, a full step would exceed the caller's deadline.
    let bytes_max = request.bytes_max.min(node.pull_rate_limit.step_bytes(u64::MAX).saturating_mul(STEP_SECONDS_MAX));
    let request = PullRequest { bytes_max, ..request };
    let task_node = node.clone();
    node.background.run(async move { step(&task_node, partition, request).await }).await
}

async fn step(node: &Node, partition: PartitionId, request: PullRequest) -> Result<PullReport, PullError> {
    check_partition(partition)?;
    let from = source(node, &request)?;
    let source = node.client(&from);
    let page = timeout(PAGE_TIMEOUT, source.inventory_page(partition, request.cursor.as_deref(), PAGE_ENTRIES)).await;
    let page = page.map_err(|_| PullError::Timeout)?;
    let found = match &page {
        Ok((_, Some(id))) => *id,
        // Older nodes do not name themselves, and neither does a refusal.
        Ok((_, None)) | Err(ClientError::Problem(_)) => source.info().await.map_err(PullError::Source)?.id,
        Err(_) => from.id,
    };
    // If an empty node answers at this address, the pull would otherwise succeed without copying anything.
    if found != from.id {
        return Err(PullError::WrongSource { url: from.url, expected: from.id, found });
    }
    let (page, answered_by) = page.map_err(PullError::Source)?;
    MigrationStep::PageListed.reached();
    let epoch = request.epoch;
    let store = node.store.clone();
    let PageWork { mut missing, mut report, .. } = blocking::run(move || {
        let work = page_work(&store, partition, page, &request)?;
        store.throttle.run(|| store.adopt_deletes(&work.deleted, Some(epoch))).map(|()| work)
    })
    .await?;
    if answered_by.is_some() && !missing.is_empty() {
        let parts = fetch_together(node.clone(), source.clone(), partition, &missing);
        missing = receive(node, epoch, missing, parts, &mut report).await?;
    }
    if !missing.is_empty() {
        let parts = fetch_each(node.clone(), source, &missing);
        missing = receive(node, epoch, missing, parts, &mut report).await?;
    }
    report.failed.extend(missing.into_iter().map(|entry| entry.key));
    report.failed.sort();
    // The caller treats blobs that were already here as copied, so make their names durable, too.
    let store = node.store.clone();
    blocking::run(move || store.sync_partition(partition)).await?;
    MigrationStep::PagePulled.reached();
    Ok(report)
}

fn source(node: &Node, request: &PullRequest) -> Result<LayoutNode, PullError> {
    let record = node.store.layout();
    let known = record.as_ref().map(|record| record.write_epoch());
    if known != Some(request.epoch) {
        return Err(PullError::Epoch { given: request.epoch, known });
    }
    let from = record.as_ref().and_then(|record| record.node(request.from));
    from.filter(|from| from.id != node.store.id()).cloned().ok_or(PullError::UnknownSource(request.from))
}

/// Compares a page with the local blobs, up to the request's limit on the bytes of missing ones.
fn page_work(
    store: &Store,
    partition: PartitionId,
    page: Page<InventoryEntry>,
    request: &PullRequest,
) -> Result<PageWork, StoreError> {
    let dir = PartitionDir::blobs(partition);
    let local = store.entries(dir, Pass::at(request.cursor.as_ref()), page.items.iter().map(|entry| &entry.key))?;
    let began = Instant::now();
    let mut work = PageWork::default();
    let mut bytes = 0;
    work.report.next_cursor = page.next_cursor;
    let last = page.items.len();
    let mut compared = 0;
    for (position, (entry, local)) in page.items.into_iter().zip(local).enumerate() {
        let key = entry.key.clone();
        compared += 1;
        match store.throttle.run(|| store.compare(dir, &entry, local))? {
            Comparison::UpToDate => work.report.blobs_present += u64::from(!entry.deleted),
            Comparison::Conflict => {
                tracing::error!(%key, "two nodes have different content for the same key");
                work.report.failed.push(entry.key);
            }
            Comparison::Missing if entry.deleted => {
                work.report.tombstones += 1;
                work.deleted.push(Tombstone { key: entry.key, hash: entry.hash, age_ms: entry.age_ms });
            }
            Comparison::Missing => {
                bytes += entry.len_bytes;
                work.missing.push(entry);
            }
        }
        if (bytes >= request.bytes_max || began.elapsed() > PAGE_TIMEOUT) && position + 1 < last {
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
    fn compare(
        &self,
        dir: PartitionDir,
        entry: &InventoryEntry,
        local: Option<Entry>,
    ) -> Result<Comparison, StoreError> {
        let indexed = local.and_then(|local| local.summary);
        let is_equal = !entry.deleted && indexed.is_some_and(|indexed| indexed.hash == entry.hash);
        if is_equal || self.is_deleted(&entry.key)? {
            return Ok(Comparison::UpToDate);
        }
        if entry.deleted {
            // If the other node is about to drop this tombstone, it matters only if the blob still exists here.
            let is_expired = exceeds_ttl(entry.age_ms) && local.is_none();
            return Ok(if is_expired { Comparison::UpToDate } else { Comparison::Missing });
        }
        let Some(local) = local else { return Ok(Comparison::Missing) };
        Ok(match self.read_summary(dir, &entry.key, local)? {
            Some(local) if local.hash == entry.hash => Comparison::UpToDate,
            Some(_) => Comparison::Conflict,
            None => Comparison::Missing,
        })
    }
}

type Parts = BoxStream<'static, Result<Part, TransferError>>;

fn fetch_together(node: Node, source: NodeClient, partition: PartitionId, blobs: &[InventoryEntry]) -> Parts {
    let keys = blobs.iter().map(|blob| blob.key.clone()).collect();
    let response = async move { source.read_batch(partition, &BatchRead { keys }).await };
    batch_format::decode(limited(node, response.try_flatten_stream())).boxed()
}

/// Nodes before 0.5.0 need a request for each blob. So does a disk that hangs at one blob, which ends the whole batch.
fn fetch_each(node: Node, source: NodeClient, blobs: &[InventoryEntry]) -> Parts {
    let keys: Vec<_> = blobs.iter().map(|blob| blob.key.clone()).collect();
    let fetch = move |(position, key): (usize, BlobKey)| {
        let source = source.clone();
        let response = async move {
            let frames = source.get(&key, None).await?.into_stream();
            // An empty blob needs a part, too.
            Ok(frames.chain(stream::once(ready(Ok(Bytes::new())))))
        };
        limited(node.clone(), response.try_flatten_stream()).map_ok(move |frame| Part { position, frames: vec![frame] })
    };
    stream::iter(keys).enumerate().flat_map(fetch).boxed()
}

/// Applies the time limit and the pull rate to the frames of a response.
fn limited(
    node: Node,
    frames: impl Stream<Item = Result<Bytes, ClientError>>,
) -> impl Stream<Item = Result<Bytes, TransferError>> {
    batch_format::with_timeout(frames).and_then(move |frame| {
        let node = node.clone();
        async move {
            node.pull_rate_limit.spend(frame.len() as u64).await;
            Ok(frame)
        }
    })
}
