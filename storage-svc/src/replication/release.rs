//! Deletes this node's copies of a partition that it no longer stores.
//!
//! A copy goes only after all replicas have confirmed the same content, or one of them has reported its deletion.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

use futures_util::{StreamExt, TryStreamExt, future, stream};
use thiserror::Error;
use triton_api::{
    BlobHash, BlobKey, Epoch, NodeId, PartitionId,
    rest::{
        layout::LayoutRecord,
        storage::{InventoryEntry, ReleaseReport, ReleaseRequest, batch::ConfirmRequest},
    },
};
use triton_client::{ClientError, NodeClient};
use triton_http::MigrationStep;

use crate::{
    blocking,
    node::Node,
    store::{StoreError, check_partition},
};

/// Number of blobs that are confirmed together, and the time limit for that. A busy hard disk has to read their footers.
const PAGE_ENTRIES: usize = 200;
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(30);
/// Number of single blobs that are confirmed in parallel.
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
        let page = blocking::run(move || store.inventory(partition, from.as_ref(), PAGE_ENTRIES)).await?;
        // An empty page can still have a cursor.
        after = page.next_cursor.and_then(|cursor| cursor.parse().ok());
        let blobs: Vec<_> = page.items.into_iter().filter(|entry| !entry.deleted).collect();
        let confirmed = confirm_together(partition, replicas, &blobs).await;
        let (confirmed, doubtful): (Vec<_>, Vec<_>) =
            blobs.into_iter().map(|entry| (entry.key, entry.hash)).partition(|(key, _)| confirmed.contains(key));
        remove_copies(node, partition, epoch, confirmed, &mut report).await?;
        let steps = doubtful.into_iter().map(|(key, _)| confirm_alone(node, replicas, key));
        let mut steps = std::pin::pin!(
            stream::iter(steps)
                .buffer_unordered(IN_FLIGHT)
                .take_while(|_| future::ready(began.elapsed() < STEP_TIMEOUT))
        );
        while let Some(confirmed) = steps.try_next().await? {
            remove_copies(node, partition, epoch, Vec::from_iter(confirmed), &mut report).await?;
        }
        if after.is_none() {
            break;
        }
    }
    Ok(report)
}

/// The blobs that all replicas confirm, with one request to each. One replica reads its files, so that no copy goes on
/// the word of indexes alone. Empty if a replica fails or is older than 0.5.0.
async fn confirm_together(
    partition: PartitionId,
    replicas: &[NodeClient],
    blobs: &[InventoryEntry],
) -> BTreeSet<BlobKey> {
    if blobs.is_empty() {
        return BTreeSet::new();
    }
    let reader = usize::from(partition.get()) % replicas.len();
    let requests = replicas.iter().enumerate().map(|(position, replica)| async move {
        let keys = blobs.iter().map(|blob| blob.key.clone()).collect();
        let report = replica.confirm(partition, &ConfirmRequest { keys, from_files: position == reader }).await?;
        let contents = report.blobs.into_iter().map(|blob| (blob.key, (blob.hash, blob.len_bytes)));
        Ok::<BTreeMap<_, _>, ClientError>(contents.collect())
    });
    let Ok(Ok(answers)) = tokio::time::timeout(CONFIRM_TIMEOUT, future::try_join_all(requests)).await else {
        return BTreeSet::new();
    };
    let is_confirmed = |blob: &&InventoryEntry| {
        answers.iter().all(|answer| answer.get(&blob.key) == Some(&(blob.hash, blob.len_bytes)))
    };
    blobs.iter().filter(is_confirmed).map(|blob| blob.key.clone()).collect()
}

/// Compares the file of one blob with those of all replicas. Returns its key and hash if this node's copy may go.
async fn confirm_alone(
    node: &Node,
    replicas: &[NodeClient],
    key: BlobKey,
) -> Result<Option<(BlobKey, BlobHash)>, StoreError> {
    let store = node.store.clone();
    let own = match blocking::run(move || store.throttle.run(|| store.describe(&key))).await {
        Err(StoreError::NotFound(_) | StoreError::Corrupt { .. }) => return Ok(None),
        own => own?,
    };
    let key = own.key;
    let answers = future::join_all(replicas.iter().map(|replica| replica.head(&key))).await;
    let confirms = |answer| matches!(answer, &Ok(found) if found == (own.hash, own.len_bytes));
    // The blob was deleted. A delete is final, and this node no longer gets delete requests for the partition.
    let is_deleted = answers.iter().any(|answer| answer.as_ref().is_err_and(ClientError::is_deleted));
    if !is_deleted && !answers.iter().all(confirms) {
        tracing::warn!(%key, ?answers, "keeping a copy, because not every replica has confirmed that it has the blob");
        return Ok(None);
    }
    Ok(Some((key, own.hash)))
}

async fn remove_copies(
    node: &Node,
    partition: PartitionId,
    epoch: Epoch,
    blobs: Vec<(BlobKey, BlobHash)>,
    report: &mut ReleaseReport,
) -> Result<(), StoreError> {
    let store = node.store.clone();
    let lengths = blocking::run(move || {
        // Checked again under the lock that blocks newer layouts, because this node may have become a replica again.
        let is_allowed = |known: Option<&LayoutRecord>| may_release(known, epoch, partition, store.id());
        let mut lengths = Vec::new();
        for (key, hash) in blobs {
            MigrationStep::BlobConfirmed.reached();
            if let Some(len_bytes) = store.throttle.run(|| store.release(&key, Some(hash), is_allowed))? {
                MigrationStep::BlobReleased.reached();
                lengths.push(len_bytes);
            }
        }
        Ok::<_, StoreError>(lengths)
    })
    .await?;
    report.blobs_released += lengths.len() as u64;
    report.bytes_released += lengths.iter().sum::<u64>();
    Ok(())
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
