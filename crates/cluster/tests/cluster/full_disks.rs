//! Tests that healing and rebalancing leave room for uploads, on small file systems that really fill up.

use std::time::Duration;

use tempfile::TempDir;
use triton_api::rest::{
    cluster::NewNode,
    rebalance::{ApplyRequest, RebalancePhase},
};
use triton_cluster::{ClusterSettings, nodes::replacement::Obstacle, planning::survival::Survival};
use triton_placement::partition_of;
use triton_testkit::{SmallDisk, StorageNode, content, eventually};

use crate::test_cluster::{Content, DEADLINE, WebService, quick_settings};

const REPLACE_AFTER: Duration = Duration::from_millis(500);

/// Four machines that are about 80% full, and an empty fifth one that has not joined.
struct FullCluster {
    web: WebService,
    nodes: Vec<StorageNode>,
    content: Content,
    _disks: Vec<SmallDisk>,
    _dir: TempDir,
}

impl FullCluster {
    async fn start() -> Option<Self> {
        let disks: Vec<SmallDisk> = (0..5).map(|_| SmallDisk::mount(32)).collect::<Option<_>>()?;
        let mut nodes = Vec::new();
        for (number, disk) in disks.iter().enumerate() {
            let machine = format!("m{number}");
            nodes.push(
                StorageNode::start_with(Some(&disk.data()), |program| program.args(["--machine", &machine])).await,
            );
        }
        let dir = tempfile::tempdir().unwrap();
        let urls: Vec<_> = nodes[..4].iter().map(|node| node.url.clone()).collect();
        let web =
            WebService::start(&dir, ClusterSettings { replace_after: Some(REPLACE_AFTER), ..quick_settings() }, &urls)
                .await;
        // One blob lies on each set of three nodes in turn, so all nodes are equally full.
        let layout = web.cluster.layout().borrow().current.clone();
        let mut keys = (0..).map(|n| format!("v/test/1/{n}").parse().unwrap());
        let avoiding = |node: &StorageNode| {
            keys.find(|key| layout.replicas_of(partition_of(key)).all(|replica| replica.id != node.id)).unwrap()
        };
        let content = web.write_keys(nodes[..4].iter().cycle().take(100).map(avoiding).collect(), 350_000).await;
        Some(Self { web, nodes, content, _disks: disks, _dir: dir })
    }

    async fn assert_room_for_uploads(&self) {
        for node in &self.nodes[..3] {
            let info = node.client().info().await.unwrap();
            assert!(info.free_bytes > info.kept_bytes.unwrap(), "{info:?}");
        }
        self.web.ring.put(&"v/late/1/0".parse().unwrap(), content(0, 30_000)).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn loss_in_a_full_cluster_fills_no_disk_and_a_new_node_mends_it() {
    let Some(mut full) = FullCluster::start().await else { return };
    let cluster = full.web.cluster.clone();
    let outlook = async || cluster.survey().await.unwrap().outlook;
    eventually(DEADLINE, || async { matches!(outlook().await.survival, Some(Survival::NoRoom(..))) }).await;

    full.nodes[3].process.kill();
    eventually(DEADLINE, || async { matches!(outlook().await.obstacle, Some(Obstacle::NoRoom(_))) }).await;
    tokio::time::sleep(3 * REPLACE_AFTER).await;
    assert_eq!(full.web.status().await.phase, RebalancePhase::Stable, "no replacement starts");

    cluster.remove_node(full.nodes[3].id, true).await.unwrap();
    assert_eq!(cluster.plan().await.unwrap().warnings.len(), 3);
    cluster.apply(ApplyRequest::default()).await.unwrap();
    full.web.until(|status| status.phase == RebalancePhase::Paused && status.full_nodes.len() == 3).await;
    full.assert_room_for_uploads().await;

    cluster.add_node(NewNode { url: full.nodes[4].url.clone(), zone: None, weight: None, tls: None }).await.unwrap();
    assert_eq!(cluster.plan().await.unwrap().warnings, Vec::<String>::new());
    cluster.apply(ApplyRequest::default()).await.unwrap();
    full.web.until_stable().await;
    assert_eq!(full.content.missing_copies(&full.web).await, Vec::<String>::new());
    assert!(cluster.layout().borrow().node(full.nodes[3].id).is_none());
}
