//! Videos that were cut after the time to which their metadata is put back.

use triton_testkit::{Etcd, StorageNode, WebService};

use super::edited_video::EditedVideo;
use crate::{
    READY_DEADLINE,
    support::callers::Caller,
    system::backup::lost_catalog::{files_named, run},
};

/// A video that lost its last third after the snapshot from which etcd was restored. The service is stopped.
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
        let video = EditedVideo::of(&Caller::anonymous(&web.origin)).await;
        etcd.save_snapshot();
        video.cut(&[0..8000]).await;
        web.process.terminate(READY_DEADLINE);
        for file in files_named(&web, "/replica.db") {
            std::fs::remove_file(file).unwrap();
        }
        etcd.restore_snapshot().await;
        Self { video, web, etcd, node }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_brings_back_the_cut_by_itself_and_a_new_cut_has_its_own_segments() {
    let mut site = Restored::start().await;
    site.web.restart().await;
    site.video.owner.ready(&site.video.id).await;
    site.video.assert_shows(&[0..200]).await;
    site.video.cut(&[4000..12_000]).await;
    site.video.assert_shows(&[100..300]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recovery_brings_back_the_cut_that_a_restore_of_etcd_has_undone() {
    let mut site = Restored::start().await;
    let recover = ["recover", "--metadata", &site.etcd.url(), "--storage", site.node.url.as_str()];
    let report = run(&site.web, &recover, 0);
    assert!(report.contains("The metadata is older than the storage"), "{report}");
    assert!(run(&site.web, &recover, 0).contains("stays in use"));
    site.web.restart().await;
    site.video.owner.ready(&site.video.id).await;
    site.video.assert_shows(&[0..200]).await;
}
