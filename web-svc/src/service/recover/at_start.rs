//! Recovers metadata that is older than the storage, before the service answers anybody.

use std::time::Duration;

use tokio::time::sleep;
use triton_api::{NodeUrl, rest::storage::Watermark};
use triton_client::Caller;
use triton_cluster::Cluster;
use triton_metadata::{
    journal::JournalError,
    store::{Store, wait_for_change},
};
use triton_ring::bucket::Bucket;

use super::{RecoverError, found_files::Inventory, mend, report::Origin};
use crate::{
    base::watermark::{self, Gate},
    operation::closing::{close_if_older, newest},
    service::{StartError, open_metadata::Metadata},
};

/// The pause between two looks at the recovery of another process, and that after a failure.
const WAIT_PAUSE: Duration = Duration::from_millis(250);
const RETRY_PAUSE: Duration = Duration::from_secs(5);

/// The storage whose content a recovery lists.
pub(in crate::service) enum Source<'a> {
    Nodes(&'a Caller, &'a [NodeUrl]),
    Bucket(&'a Bucket),
}

/// Returns when the metadata needs no recovery. The leader recovers it, and all other processes wait.
pub(in crate::service) async fn recover_if_needed(metadata: &Metadata, source: Source<'_>) -> Result<(), StartError> {
    if !watermark::needs_recovery(&metadata.store).await? {
        return Ok(());
    }
    tracing::warn!("the metadata is older than the storage; the service starts when it has been recovered");
    if let Some(copies) = &metadata.copies {
        copies.copy_now().await?;
    }
    while watermark::needs_recovery(&metadata.store).await? {
        if metadata.membership.term().borrow().is_none() {
            sleep(WAIT_PAUSE).await;
        } else if let Err(error) = Box::pin(recover_now(metadata, &source)).await {
            tracing::error!(%error, "cannot recover the metadata yet, and will try again");
            sleep(RETRY_PAUSE).await;
        }
    }
    Ok(())
}

async fn recover_now(metadata: &Metadata, source: &Source<'_>) -> Result<(), RecoverError> {
    let inventory = match *source {
        Source::Nodes(caller, urls) => Inventory::read(caller, urls).await?,
        Source::Bucket(bucket) => Inventory::read_bucket(bucket.clone()).await?,
    };
    let report = mend(&metadata.store, &*metadata.journal, inventory, Origin::Current).await?;
    report.to_string().lines().for_each(|line| tracing::warn!("{line}"));
    Ok(())
}

/// Returns true if the storage has proved that the metadata needs a recovery. Without etcd's answer, a local copy that is
/// behind the storage cannot be told from a restore. The gate then keeps people out until the copy has caught up.
pub(in crate::service) async fn is_older(
    metadata: &Metadata,
    cluster: &Cluster,
    gate: &Gate,
) -> Result<bool, StartError> {
    let found: Vec<Watermark> = cluster.watermarks().await.iter().filter_map(|stored| stored.watermark).collect();
    match close_if_older(&metadata.store, &*metadata.journal, &found, false).await {
        Err(JournalError::Unreachable(_) | JournalError::Lagging { .. } | JournalError::Conflict { .. }) => {
            let record = watermark::read(&metadata.store).await?;
            gate.expect(newest(record.as_ref(), &found).map_or(0, |newest| newest.serial));
            Ok(false)
        }
        closed => Ok(closed?),
    }
}

/// Returns when a running service has to start again, so that its metadata is recovered.
pub(in crate::service) async fn recovery_needed(store: Store) {
    let mut changes = store.subscribe();
    while !watermark::needs_recovery(&store).await.unwrap_or(false) {
        wait_for_change(&mut changes, |key| *key == *watermark::KEY).await;
    }
}
