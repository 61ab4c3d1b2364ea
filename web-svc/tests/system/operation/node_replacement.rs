//! Four storage nodes with three replicas. A failed node is replaced automatically. A hanging node delays no viewer.

use std::{
    sync::Mutex,
    time::{Duration, Instant},
};

use triton_api::{
    BlobKey, NodeId,
    rest::{
        cluster::{Cluster, Node, NodeHealth},
        layout::NodeState,
        rebalance::RebalancePhase,
    },
};
use triton_testkit::{WebService, Work, clips, eventually};

use super::changing_cluster::{BackgroundViewer, four_nodes};
use crate::{READY_DEADLINE, SETTLE_DEADLINE, support::hls_viewer::Viewer};

/// Time limit for a segment while a node hangs.
const SEGMENT_TIME_MAX: Duration = Duration::from_secs(2);

fn node(cluster: &Cluster, id: NodeId) -> &Node {
    cluster.nodes.iter().find(|node| node.id == id).unwrap()
}

/// Waits until a node has this state, no migration is running, and every partition has all replicas.
pub(super) async fn wait_until_stable(web: &WebService, id: NodeId, state: NodeState) -> Cluster {
    let client = web.client();
    let is_stable = |cluster: &Cluster| {
        let is_complete = cluster.phase == RebalancePhase::Stable && cluster.partitions_degraded == 0;
        is_complete && node(cluster, id).state == state
    };
    // Keeps this state, because the next change may begin at any time.
    let seen = Mutex::new(None);
    eventually(SETTLE_DEADLINE, || async {
        let cluster = client.cluster().await.unwrap();
        let stable = is_stable(&cluster);
        *seen.lock().unwrap() = stable.then_some(cluster);
        stable
    })
    .await;
    seen.into_inner().unwrap().unwrap()
}

/// The key of the blob for a media path.
pub(super) fn key_of(path: &str) -> BlobKey {
    path.replacen("/media/", "v/", 1).parse().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_node_is_replaced_and_reinstated_without_failed_reads_or_resurrected_blobs() {
    let mut fixture = four_nodes(&["--replace-after-seconds", "3"]).await;
    let dir = tempfile::tempdir().unwrap();
    let deleted = fixture.web.upload(&clips::clip(dir.path(), "deleted.mp4", 2, "160x90")).await;
    fixture.web.ready(deleted.id, READY_DEADLINE).await;
    let deleted_paths = Viewer::new(&fixture.web.origin).paths(deleted.id).await;
    let viewer = BackgroundViewer::start(&fixture);
    let failed_id = fixture.nodes[1].id;
    let blobs = fixture.nodes[1].client().info().await.unwrap().blobs;
    assert!(blobs > 0);

    fixture.nodes[1].process.kill();
    let replaced = wait_until_stable(&fixture.web, failed_id, NodeState::Down).await;
    assert_eq!((node(&replaced, failed_id).partitions, node(&replaced, failed_id).health), (0, NodeHealth::Down));
    assert!(node(&replaced, failed_id).health_since.is_some());
    assert!(replaced.replacements[0].contains(&failed_id.to_string()), "{:?}", replaced.replacements);
    fixture.web.client().delete_permanently(deleted.id).await.unwrap();
    // A node changes its state at most once a minute.
    fixture.web.pass(Duration::from_secs(60)).await;
    fixture.web.round(Work::Janitor).await;

    fixture.nodes[1].restart().await;
    let reinstated = wait_until_stable(&fixture.web, failed_id, NodeState::Active).await;
    assert!(node(&reinstated, failed_id).partitions > 700, "{reinstated:?}");
    assert!(reinstated.replacements[0].contains("taken back"), "{:?}", reinstated.replacements);
    viewer.wait_rounds(1).await;
    assert_eq!(viewer.end().await, Vec::<String>::new());
    for key in deleted_paths.iter().map(|path| key_of(path)) {
        for node in &fixture.nodes {
            eventually(SETTLE_DEADLINE, || async { node.client().head(&key).await.is_err() }).await;
        }
    }
    for path in &fixture.paths {
        let answers = fixture.nodes.iter().map(|node| async { node.client().head(&key_of(path)).await });
        let copies = futures_util::future::join_all(answers).await;
        assert_eq!(copies.iter().filter(|copy| copy.is_ok()).count(), 3, "{path}: {copies:?}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hanging_node_delays_no_viewer_and_is_detected() {
    let fixture = four_nodes(&[]).await;
    let client = fixture.web.client();
    let hanging = &fixture.nodes[2];
    let viewer = Viewer::new(&fixture.web.origin);
    hanging.process.suspend();
    let mut slowest = Duration::ZERO;
    let mut rounds = 0;
    loop {
        for path in &fixture.paths {
            let began = Instant::now();
            let segment = viewer.watch(std::slice::from_ref(path)).await.unwrap();
            slowest = slowest.max(began.elapsed());
            assert_eq!(segment[path], fixture.before[path]);
        }
        rounds += 1;
        tokio::time::sleep(Duration::from_millis(200)).await;
        let cluster = client.cluster().await.unwrap();
        let seen = node(&cluster, hanging.id);
        if seen.health == NodeHealth::Down {
            assert!(seen.health_since.is_some() && seen.state == NodeState::Active, "{seen:?}");
            break;
        }
        assert!(rounds < 600, "the hanging node was never detected");
    }
    assert!(slowest < SEGMENT_TIME_MAX, "a segment took {slowest:?}");
    hanging.process.resume();
    let is_up = || async { node(&client.cluster().await.unwrap(), hanging.id).health == NodeHealth::Up };
    eventually(SETTLE_DEADLINE, is_up).await;
    assert_eq!(node(&client.cluster().await.unwrap(), hanging.id).health_since, None);
}
