//! Four machines with three nodes each, and no zones. One of them dies.

use futures_util::future::join_all;
use triton_api::rest::layout::NodeState;
use triton_testkit::{StorageNode, clips, eventually};

use super::{
    changing_cluster::{BackgroundViewer, with_video},
    node_replacement::{key_of, wait_until_stable},
};
use crate::{READY_DEADLINE, SETTLE_DEADLINE, support::hls_viewer::Viewer};

const DISKS: usize = 3;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_machine_is_replaced_in_one_change_while_videos_play_and_arrive() {
    let start = |number| {
        StorageNode::start_with(None, move |program| program.args(["--machine", &format!("m{}", number / DISKS)]))
    };
    let nodes = join_all((0..4 * DISKS).map(start)).await;
    let args = ["--replace-after-seconds", "3", "--repair-interval-seconds", "1", "--cache-bytes", "0"];
    let mut fixture = with_video(nodes, &args).await;
    let client = fixture.web.client();
    eventually(SETTLE_DEADLINE, || async {
        client.health().await.unwrap().survival.unwrap().code == "survives-machine"
    })
    .await;
    let viewer = BackgroundViewer::start(&fixture);

    for node in &mut fixture.nodes[..DISKS] {
        node.process.kill();
    }
    let dir = tempfile::tempdir().unwrap();
    let upload = fixture.web.upload(&clips::clip(dir.path(), "upload.mp4", 2, "160x90")).await;
    fixture.web.ready(upload.id, READY_DEADLINE).await;
    let healed = wait_until_stable(&fixture.web, fixture.nodes[0].id, NodeState::Down).await;
    assert_eq!(healed.epoch.get(), 2);
    viewer.wait_rounds(0).await;
    assert_eq!(viewer.end().await, Vec::<String>::new());

    let uploaded = Viewer::new(&fixture.web.origin).paths(upload.id).await;
    for key in fixture.paths.iter().chain(&uploaded).map(|path| key_of(path)) {
        for machine in fixture.nodes.chunks(DISKS).skip(1) {
            let copies = || join_all(machine.iter().map(|node| async { node.client().head(&key).await }));
            eventually(SETTLE_DEADLINE, || async { copies().await.iter().flatten().count() == 1 }).await;
        }
    }
    client.remove_machine(fixture.nodes[0].id, false).await.unwrap();
    assert_eq!(client.rebalance_plan().await.unwrap().changes.len(), DISKS);
}
