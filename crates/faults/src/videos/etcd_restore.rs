//! The last fault of a run: etcd goes back to the beginning, and the services start again without any further step.

use std::time::Duration;

use triton_api::rest::video::{VideoPatch, Visibility};

use crate::{
    fleet::Fleet,
    videos::{
        final_check::{FinalState, check_uploads},
        run_records::VideoRun,
    },
};

/// Restores the snapshot, and checks again that every acknowledged upload plays and has all its replicas.
pub(crate) async fn restore_and_check<F: Fleet>(
    fleet: &mut F,
    run: &VideoRun,
    deadline: Duration,
) -> anyhow::Result<FinalState> {
    run.log("restoring etcd from the snapshot of the beginning");
    fleet.restore_etcd().await?;
    let web = run.web(0);
    anyhow::ensure!(web.health().await?.summary.code == "site-closed", "the restored site is open");
    web.open_site().await?;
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
