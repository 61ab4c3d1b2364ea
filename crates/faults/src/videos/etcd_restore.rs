//! The last fault of a run: etcd goes back to the beginning, and an operator follows `docs/run/etcd.md`.

use std::time::Duration;

use anyhow::Context as _;
use tokio::time::{sleep, timeout};
use triton_api::rest::{
    cluster::NewNode,
    rebalance::ApplyRequest,
    video::{VideoPatch, Visibility},
};

use crate::{
    fleet::Fleet,
    replicas::settle,
    videos::{
        final_check::{FinalState, check_uploads},
        run_records::VideoRun,
    },
};

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Restores the snapshot, and checks again that every acknowledged upload plays and has all its replicas.
pub(crate) async fn restore_and_check<F: Fleet>(
    fleet: &mut F,
    run: &VideoRun,
    deadline: Duration,
) -> anyhow::Result<FinalState> {
    run.log("restoring etcd from the snapshot of the beginning");
    fleet.restore_etcd().await?;
    timeout(deadline, wait_for_new_epoch(run)).await.context("the restored layout got no new epoch")??;
    if add_later_nodes(run).await? {
        settle(run, deadline, async |_| true).await;
        fleet.recover().await?;
    }
    publish_again(run).await;
    // Recovered videos get a new generation. Only these two addresses lack its number, so all others must keep their bytes.
    run.records().contents.retain(|path, _| !path.ends_with("/manifest.mpd") && !path.ends_with("/master.m3u8"));
    Ok(check_uploads(run, deadline).await.0)
}

/// Recovered videos are private. The check reports those that are missing.
async fn publish_again(run: &VideoRun) {
    let patch = VideoPatch { visibility: Some(Visibility::Public), ..VideoPatch::default() };
    let uploads = run.records().uploads.clone();
    for upload in uploads {
        if let Err(error) = run.web(0).edit(upload.id, &patch, None).await {
            run.log(&format!("cannot publish {} again: {error}", upload.id));
        }
    }
}

/// Waits until the leader has given the restored layout an epoch that is not behind that of any node.
async fn wait_for_new_epoch(run: &VideoRun) -> anyhow::Result<()> {
    for node in run.nodes() {
        let Some(known) = node.layout().await? else { continue };
        while run.web(0).rebalance().await?.epoch < known.write_epoch() {
            sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}

/// Adds the nodes that the snapshot does not know. Returns false if there are none.
async fn add_later_nodes(run: &VideoRun) -> anyhow::Result<bool> {
    let web = run.web(0);
    let known = web.nodes().await?.items;
    let mut has_added = false;
    for node in run.fleet.storage.iter().filter(|node| known.iter().all(|known| known.url != node.cluster_url)) {
        let new = NewNode { url: node.cluster_url.clone(), zone: Some(node.zone.clone()), weight: None, tls: None };
        web.add_node(&new).await?;
        has_added = true;
    }
    if has_added {
        web.rebalance_apply(ApplyRequest::default()).await?;
    }
    Ok(has_added)
}
