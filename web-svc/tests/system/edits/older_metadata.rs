//! Videos that were cut after the time to which their metadata is put back.

use triton_testkit::{Etcd, StorageNode, WebService};

use super::edited_video::EditedVideo;
use crate::{
    READY_DEADLINE,
    support::callers::People,
    system::backup::lost_catalog::{files_named, run},
};

/// A video that lost its last third after the snapshot from which etcd was restored.
struct Restored {
    video: EditedVideo,
    web: WebService,
    etcd: Etcd,
    node: StorageNode,
}

impl Restored {
    async fn start() -> Self {
        let mut etcd = Etcd::start(1).await;
        let node = StorageNode::start(None).await;
        let mut web = WebService::start_on(std::slice::from_ref(&node.url), &["--metadata", &etcd.url()]).await;
        let video = EditedVideo::of(&People::set_up(&web).await.owner).await;
        etcd.save_snapshot();
        video.cut(&[0..8000]).await;
        web.process.terminate(READY_DEADLINE);
        for file in files_named(&web, "/replica.db") {
            std::fs::remove_file(file).unwrap();
        }
        etcd.restore_snapshot().await;
        web.restart().await;
        Self { video, web, etcd, node }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_cut_after_a_restore_of_etcd_has_its_own_segments() {
    let site = Restored::start().await;
    site.video.cut(&[4000..12_000]).await;
    site.video.assert_shows(&[100..300]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_brings_back_the_cut_that_a_restore_of_etcd_has_undone() {
    let mut site = Restored::start().await;
    site.web.process.terminate(READY_DEADLINE);
    let recover = ["recover", "--metadata", &site.etcd.url(), "--storage", site.node.url.as_str()];
    let report = run(&site.web, &recover, 0);
    assert!(report.contains("got back a later cut, file or deletion: 1."), "{report}");
    assert!(!run(&site.web, &recover, 0).contains("got back"));
    site.web.restart().await;
    site.video.owner.ready(&site.video.id).await;
    site.video.assert_shows(&[0..200]).await;
}
