//! Four machines with three nodes each, and no zones. One of them dies.

use futures_util::future::join_all;
use triton_api::rest::{
    cluster::{NewNode, NodeHealth},
    health::VideoName,
    layout::NodeState,
    rebalance::ApplyRequest,
    video::VideoState,
};
use triton_testkit::{StorageNode, WebService, clips, eventually};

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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_nodes_with_the_only_copies_of_a_video_are_not_removed() {
    let start =
        |number| StorageNode::start_with(None, move |program| program.args(["--machine", &format!("m{number}")]));
    let mut nodes = join_all((0..3).map(start)).await;
    let web = WebService::start_on(&nodes.iter().map(|node| node.url.clone()).collect::<Vec<_>>(), &[]).await;
    nodes[0].process.kill();
    let dir = tempfile::tempdir().unwrap();
    let id = web.upload(&clips::clip(dir.path(), "lesson.mp4", 1, "160x90")).await.id;
    let title = web.ready(id, READY_DEADLINE).await.title;
    nodes[1].process.kill();
    nodes[2].process.kill();
    nodes[0].restart().await;

    let client = web.client();
    eventually(READY_DEADLINE, || async {
        let health = client.health().await.unwrap();
        let is_first_up =
            health.machines.iter().flat_map(|machine| &machine.nodes).any(|node| node.health == NodeHealth::Up);
        is_first_up && health.summary.code == "videos-unavailable"
    })
    .await;
    assert_eq!(client.video(id).await.unwrap().state, VideoState::Ready, "silent machines prove no loss");
    let spares = join_all((3..5).map(start)).await;
    for spare in &spares {
        client.add_node(&NewNode { url: spare.url.clone(), zone: None, weight: None, tls: None }).await.unwrap();
    }
    assert_eq!(client.plan_remove_node(nodes[1].id, true).await.unwrap().videos_lost, [VideoName { id, title }]);
    client.remove_node(nodes[1].id, true).await.unwrap();
    client.remove_node(nodes[2].id, true).await.unwrap();
    let refusal = client.rebalance_apply(ApplyRequest::default()).await.unwrap_err().to_string();
    assert!(refusal.contains("of 1024 partitions"), "{refusal}");
}
