//! Deletes this node's copies of a partition that it no longer stores.
//!
//! A copy goes only after all replicas have confirmed the same content, or one of them has reported its deletion.

use std::time::{Duration, Instant};

use futures_util::{StreamExt, TryStreamExt, future, stream};
use thiserror::Error;
use triton_api::{
    BlobKey, Epoch, NodeId, PartitionId,
    client::{ClientError, NodeClient},
    rest::{
        layout::LayoutRecord,
        storage::{InventoryEntry, ReleaseReport, ReleaseRequest},
    },
};
use triton_http::MigrationStep;

use crate::{
    blocking,
    node::Node,
    store::{PAGE_ENTRIES_MAX, StoreError, check_partition},
};

/// Number of blobs that are confirmed with the replicas in parallel.
const IN_FLIGHT: usize = 8;
/// Time limit of a step. Remaining blobs count as kept, and the caller asks again.
const STEP_TIMEOUT: Duration = Duration::from_secs(60);

/// The reason why nothing was released.
#[derive(Debug, Error)]
pub(crate) enum ReleaseError {
    #[error("epoch {0} is not the committed epoch that this node knows, or a migration is running")]
    Epoch(Epoch),
    #[error("this node is a replica of partition {0}, or the partition has no replicas")]
    NotFormerReplica(PartitionId),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Deletes each blob of `partition` that all replicas have, or that one of them knows as deleted. If none is left, also
/// removes the tombstones, so the replicas must have pulled from this node before.
pub(crate) async fn release(
    node: &Node,
    partition: PartitionId,
    request: ReleaseRequest,
) -> Result<ReleaseReport, ReleaseError> {
    let task_node = node.clone();
    node.background.run(async move { step(&task_node, partition, request).await }).await
}

async fn step(node: &Node, partition: PartitionId, request: ReleaseRequest) -> Result<ReleaseReport, ReleaseError> {
    check_partition(partition)?;
    let record = node.store.layout().filter(|record| is_committed(record, request.epoch));
    let record = record.ok_or(ReleaseError::Epoch(request.epoch))?;
    if !is_former_replica(&record, partition, node.store.id()) {
        return Err(ReleaseError::NotFormerReplica(partition));
    }
    let replicas: Vec<_> = record.current.replicas_of(partition).map(|replica| node.client(replica)).collect();
    let store = node.store.clone();
    // The replicas have adopted these tombstones. They may lack later ones.
    let tombstone_files = blocking::run(move || store.tombstone_files(partition)).await?;
    let mut report = release_blobs(node, partition, request.epoch, &replicas).await?;
    let (store, id) = (node.store.clone(), node.store.id());
    report.blobs_kept = blocking::run(move || {
        let kept = store.finish_release(partition)?;
        // Without blobs, this node needs no tombstones for the partition, unless it becomes a replica again.
        if kept == 0 {
            let is_allowed = |known: Option<&LayoutRecord>| may_release(known, request.epoch, partition, id);
            match store.release_tombstones(partition, &tombstone_files, is_allowed) {
                Ok(()) | Err(StoreError::ReadOnly) => {}
                Err(error) => return Err(error),
            }
        }
        Ok::<_, StoreError>(kept)
    })
    .await?;
    MigrationStep::PageReleased.reached();
    Ok(report)
}

async fn release_blobs(
    node: &Node,
    partition: PartitionId,
    epoch: Epoch,
    replicas: &[NodeClient],
) -> Result<ReleaseReport, ReleaseError> {
    let began = Instant::now();
    let mut report = ReleaseReport::default();
    let mut after: Option<BlobKey> = None;
    while began.elapsed() < STEP_TIMEOUT {
        let (store, from) = (node.store.clone(), after);
        let page = blocking::run(move || store.inventory(partition, from.as_ref(), PAGE_ENTRIES_MAX)).await?;
        // An empty page can still have a cursor.
        after = page.next_cursor.and_then(|cursor| cursor.parse().ok());
        let blobs = page.items.into_iter().filter(|entry| !entry.deleted);
        let steps = blobs.map(|entry| release_blob(node, partition, epoch, replicas, entry));
        let mut steps = std::pin::pin!(
            stream::iter(steps)
                .buffer_unordered(IN_FLIGHT)
                .take_while(|_| future::ready(began.elapsed() < STEP_TIMEOUT))
        );
        while let Some(bytes) = steps.try_next().await? {
            report.blobs_released += u64::from(bytes.is_some());
            report.bytes_released += bytes.unwrap_or(0);
        }
        if after.is_none() {
            break;
        }
    }
    Ok(report)
}

async fn release_blob(
    node: &Node,
    partition: PartitionId,
    epoch: Epoch,
    replicas: &[NodeClient],
    entry: InventoryEntry,
) -> Result<Option<u64>, StoreError> {
    let InventoryEntry { key, hash, len_bytes, .. } = entry;
    let answers = future::join_all(replicas.iter().map(|replica| replica.head(&key))).await;
    let confirms = |answer| matches!(answer, &Ok(found) if found == (hash, len_bytes));
    // The blob was deleted. A delete is final, and this node no longer gets delete requests for the partition.
    let is_deleted = answers.iter().any(|answer| answer.as_ref().is_err_and(ClientError::is_deleted));
    if !is_deleted && !answers.iter().all(confirms) {
        tracing::warn!(%key, ?answers, "keeping a copy, because not every replica has confirmed that it has the blob");
        return Ok(None);
    }
    MigrationStep::BlobConfirmed.reached();
    let (store, id) = (node.store.clone(), node.store.id());
    let released = blocking::run(move || {
        // Checked again under the lock that blocks newer layouts, because this node may have become a replica again.
        store.release(&key, |known| may_release(known, epoch, partition, id))
    })
    .await?;
    if released.is_some() {
        MigrationStep::BlobReleased.reached();
    }
    Ok(released)
}

fn may_release(known: Option<&LayoutRecord>, epoch: Epoch, partition: PartitionId, id: NodeId) -> bool {
    known.is_some_and(|record| is_committed(record, epoch) && is_former_replica(record, partition, id))
}

fn is_committed(record: &LayoutRecord, epoch: Epoch) -> bool {
    record.next.is_none() && record.current.epoch == epoch
}

/// Returns true if the partition has replicas and this node is not one of them.
fn is_former_replica(record: &LayoutRecord, partition: PartitionId, id: NodeId) -> bool {
    let mut replicas = record.current.replicas_of(partition).peekable();
    replicas.peek().is_some() && replicas.all(|replica| replica.id != id)
}
