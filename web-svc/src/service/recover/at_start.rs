//! Recovers metadata that is older than the storage, before the service answers anybody.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};
use triton_api::{NodeUrl, rest::layout::LayoutRecord};
use triton_client::Caller;
use triton_cluster::{Cluster, in_s3::StorageRecord};
use triton_metadata::store::{Store, wait_for_change};
use triton_ring::bucket::Bucket;

use super::{RecoverError, found_files::Inventory, mend, report::Origin};
use crate::{
    base::watermark::{self, Gate},
    operation::closing,
    service::{StartError, open_metadata::Metadata},
};

/// The pause between two looks at the recovery of another process, and that after a failure.
const WAIT_PAUSE: Duration = Duration::from_millis(250);
const RETRY_PAUSE: Duration = Duration::from_secs(2);
/// The time for which a recovery waits for storage nodes that may still be starting.
const NODES_WAIT_MAX: Duration = Duration::from_secs(10);

/// The storage whose content a recovery lists.
pub(in crate::service) enum Source<'a> {
    Nodes(&'a Caller, &'a [NodeUrl]),
    Bucket(&'a Bucket),
}

/// Returns when the metadata needs no recovery. The leader recovers it, and all other processes wait.
///
/// It also returns if the operator has to remove dead nodes or finish a restore first. The gate lets nobody else in then.
pub(in crate::service) async fn recover_if_needed(metadata: &Metadata, source: Source<'_>) -> Result<(), StartError> {
    if !watermark::needs_recovery(&metadata.store).await? {
        return Ok(());
    }
    tracing::warn!("the metadata is older than the storage; the service starts when it has been recovered");
    if let Some(copies) = &metadata.copies {
        copies.copy_now().await?;
    }
    let until = Instant::now() + NODES_WAIT_MAX;
    while watermark::needs_recovery(&metadata.store).await? {
        if metadata.membership.term().borrow().is_none() {
            sleep(WAIT_PAUSE).await;
            continue;
        }
        match Box::pin(recover_now(metadata, &source)).await {
            Ok(()) => {}
            Err(error @ (RecoverError::Node { .. } | RecoverError::Restoring)) if Instant::now() >= until => {
                tracing::error!(%error, "cannot recover the metadata. Until then, requests need the cluster secret");
                break;
            }
            Err(error) => {
                tracing::warn!(%error, "cannot recover the metadata yet, and will try again");
                sleep(RETRY_PAUSE).await;
            }
        }
    }
    Ok(())
}

async fn recover_now(metadata: &Metadata, source: &Source<'_>) -> Result<(), RecoverError> {
    let inventory = match *source {
        Source::Nodes(caller, urls) => {
            // Other nodes may have replaced those of the flag.
            let layout = StorageRecord::read(&metadata.store).await?.map(|stored| stored.value.into_layout());
            let mut all: Vec<NodeUrl> =
                layout.iter().flat_map(LayoutRecord::nodes).map(|node| node.url.clone()).collect();
            all.retain(|url| !urls.contains(url));
            Inventory::read(caller, &[urls, &all].concat()).await?
        }
        Source::Bucket(bucket) => Inventory::read_bucket(bucket.clone()).await?,
    };
    let report = mend(&metadata.store, &*metadata.journal, inventory, Origin::Current).await?;
    report.to_string().lines().for_each(|line| tracing::warn!("{line}"));
    Ok(())
}

/// Returns true if the storage has proved that the metadata needs a recovery.
pub(in crate::service) async fn is_older(
    metadata: &Metadata,
    cluster: &Cluster,
    gate: &Gate,
) -> Result<bool, StartError> {
    let (store, journal) = (&metadata.store, &*metadata.journal);
    let places = cluster.watermarks().await;
    let found = closing::watermarks_of(&places);
    if closing::is_replaced(store, &found).await? {
        // A service starts on a prefix only after the operator has taken it back.
        if cluster.bucket_readiness().is_some() {
            return Ok(closing::close_if_older(store, journal, &found, true).await?);
        }
        tracing::error!(
            "another installation has taken over the storage nodes, so this one serves nobody. To take them back, stop \
             both, and run `web-svc recover`"
        );
    }
    Ok(closing::check(store, journal, gate, &places).await?)
}

/// Returns when a running service has to start again, so that its metadata is recovered. If that has failed at its start,
/// this waits until nodes have returned or were removed.
pub(in crate::service) async fn recovery_needed(store: Store, cluster: Cluster, has_failed: bool) {
    let (mut changes, failed_in) = (store.subscribe(), cluster.storage_condition());
    loop {
        let may_succeed = !has_failed || cluster.storage_condition().is_some_and(|now| Some(now) != failed_in);
        if may_succeed && watermark::needs_recovery(&store).await.unwrap_or(false) {
            return;
        }
        timeout(RETRY_PAUSE, wait_for_change(&mut changes, |key| *key == *watermark::KEY)).await.ok();
    }
}
