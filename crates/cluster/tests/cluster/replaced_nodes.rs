//! Tests the automatic replacement of nodes that stay away, and their return.

use std::{num::NonZeroU64, time::Duration};

use triton_api::{
    NodeId,
    rest::{
        cluster::{NewNode, NodeChange},
        layout::NodeState,
        rebalance::{ApplyRequest, RebalancePhase},
    },
};
use triton_cluster::ClusterSettings;
use triton_testkit::eventually;

use crate::test_cluster::{Content, DEADLINE, Node, WebService, quick_settings, start_nodes, urls};

fn quick_replacement() -> ClusterSettings {
    let (replace_after, replace_interval_min) = (Some(Duration::from_millis(600)), Duration::from_millis(600));
    ClusterSettings { replace_after, replace_interval_min, ..quick_settings() }
}

async fn wait_for_state(web: &WebService, id: NodeId, state: NodeState) {
    eventually(DEADLINE, || async {
        let has_state = web.cluster.layout().borrow().current.node(id).is_some_and(|node| node.state == state);
        has_state && web.status().await.phase == RebalancePhase::Stable
    })
    .await;
}

async fn has(node: &Node, key: &triton_api::BlobKey) -> bool {
    node.client().head(key).await.is_ok()
}

#[tokio::test(flavor = "multi_thread")]
async fn replaced_node_returns_without_blobs_deleted_meanwhile() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_replacement(), &urls(&nodes)).await;
    let mut content = web.write_blobs(60, 2000).await;
    let down_id = nodes[3].id;
    nodes[3].kill();
    wait_for_state(&web, down_id, NodeState::Down).await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(web.cluster.overview().await.unwrap().partitions_degraded, 0);

    let deleted: Vec<_> = content.blobs.keys().take(30).cloned().collect();
    for key in &deleted {
        web.ring.delete(key).await.unwrap();
        content.blobs.remove(key);
    }
    nodes[3].restart().await;
    assert!(nodes[3].blobs().await > 0, "the node still has its old blobs");
    wait_for_state(&web, down_id, NodeState::Active).await;
    assert!(web.cluster.layout().borrow().current.partitions_of(down_id) > 700);
    eventually(DEADLINE, || async { content.missing_copies(&web).await.is_empty() }).await;
    eventually(DEADLINE, || async { Content::surplus_copies(&web, &nodes).await.is_empty() }).await;
    for key in &deleted {
        for node in &nodes {
            assert!(!has(node, key).await, "{key} is back on {}", node.id);
        }
    }
    content.read_all(&web.ring).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dead_node_is_replaced_although_changes_are_staged_and_its_removal_is_kept() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_replacement(), &urls(&nodes)).await;
    web.cluster.change_node(nodes[0].id, NodeChange { weight: Some(200), zone: None, tls: None }).await.unwrap();
    web.cluster.remove_node(nodes[3].id, false).await.unwrap();
    nodes[3].kill();
    wait_for_state(&web, nodes[3].id, NodeState::Down).await;
    assert_eq!(web.status().await.staged.len(), 2);
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    assert_eq!(web.cluster.layout().borrow().node(nodes[3].id), None);
}

/// The node can be reached, but gets no deletes while it is marked down. So it must not serve its blobs.
#[tokio::test(flavor = "multi_thread")]
async fn returning_node_learns_that_it_is_marked_down() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(
        &dir,
        ClusterSettings { replace_interval_min: Duration::from_hours(1), ..quick_replacement() },
        &urls(&nodes),
    )
    .await;
    let content = web.write_blobs(20, 2000).await;
    let down_id = nodes[3].id;
    nodes[3].kill();
    wait_for_state(&web, down_id, NodeState::Down).await;
    nodes[3].restart().await;
    let serves = async |key| nodes[3].client().head(key).await.is_ok();
    // Every fourth blob was never on this node, so one answer is not enough.
    eventually(DEADLINE, || async {
        for key in content.blobs.keys() {
            if serves(key).await {
                return false;
            }
        }
        true
    })
    .await;
    content.read_all(&web.ring).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restarted_web_service_uses_a_replaced_node_again() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_replacement(), &urls(&nodes)).await;
    let content = web.write_blobs(20, 2000).await;
    let down_id = nodes[0].id;
    nodes[0].kill();
    wait_for_state(&web, down_id, NodeState::Down).await;
    web.crash().await;
    let web = WebService::start(&dir, quick_replacement(), &[]).await;
    let replacements = web.cluster.overview().await.unwrap().replacements;
    assert!(replacements.len() == 1 && replacements[0].contains("taken back when it answers"), "{replacements:?}");
    nodes[0].restart().await;
    wait_for_state(&web, down_id, NodeState::Active).await;
    eventually(DEADLINE, || async { content.missing_copies(&web).await.is_empty() }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_with_a_new_disk_takes_the_place_of_a_replaced_one() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_replacement(), &urls(&nodes)).await;
    let content = web.write_blobs(20, 2000).await;
    let replaced = nodes[3].id;
    nodes[3].kill();
    wait_for_state(&web, replaced, NodeState::Down).await;
    nodes[3].replace_disk().await;
    web.cluster.add_node(NewNode { url: nodes[3].url(), zone: None, weight: None, tls: None }).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let layout = web.cluster.layout().borrow().current.clone();
    assert_eq!((layout.nodes.len(), layout.node(replaced)), (4, None));
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn node_removed_by_an_admin_stays_removed() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_replacement(), &urls(&nodes)).await;
    let content = web.write_blobs(20, 2000).await;
    let removed = nodes[1].id;
    nodes[1].kill();
    wait_for_state(&web, removed, NodeState::Down).await;
    web.cluster.remove_node(removed, true).await.unwrap();
    nodes[1].restart().await;
    // Another node leaves and returns meanwhile. In that time the first one would have returned, too.
    let other = nodes[2].id;
    nodes[2].kill();
    wait_for_state(&web, other, NodeState::Down).await;
    nodes[2].restart().await;
    wait_for_state(&web, other, NodeState::Active).await;
    assert_eq!(web.cluster.layout().borrow().node(removed), None);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn returning_node_ends_its_unfinished_replacement() {
    let dir = tempfile::tempdir().unwrap();
    let mut nodes = start_nodes(5).await;
    let settings = ClusterSettings {
        replace_interval_min: Duration::from_hours(1),
        copy_bytes_per_second: NonZeroU64::new(20_000),
        ..quick_replacement()
    };
    let web = WebService::start(&dir, settings, &urls(&nodes)).await;
    let content = web.write_blobs(200, 10_000).await;
    let before = web.cluster.layout().borrow().current.clone();
    nodes[0].kill();
    web.until(|status| status.bytes_done > 0).await;
    let keys: Vec<_> = (0..10).map(|n| format!("v/recent/1/{n}").parse().unwrap()).collect();
    for key in &keys {
        web.ring.put(key, triton_testkit::content(0, 10)).await.unwrap();
    }
    nodes[0].restart().await;
    wait_for_state(&web, nodes[0].id, NodeState::Active).await;
    assert_eq!(web.cluster.layout().borrow().current.table, before.table);
    assert_eq!(web.status().await.last.unwrap().from, before.epoch);
    content.read_all(&web.ring).await;
    for key in &keys {
        web.ring.read_all(key, 10).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn empty_node_rejoins_only_while_the_others_have_everything() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let settings = ClusterSettings { rejoin_after: Some(Duration::from_millis(1)), ..quick_settings() };
    let web = WebService::start(&dir, settings, &urls(&nodes)).await;
    let content = web.write_blobs(10, 2000).await;
    let stays_outside = async |node: &Node| {
        eventually(DEADLINE, || async {
            web.cluster.nodes().await.unwrap().iter().any(|known| known.found_instead == Some(node.id))
        })
        .await;
        tokio::time::sleep(Duration::from_millis(200)).await;
        assert!(triton_http::background::run_round("let empty nodes rejoin").await);
        assert_eq!(web.cluster.layout().borrow().node(node.id), None);
    };
    nodes[1].kill();
    let first_disk = nodes[0].mount(tempfile::tempdir().unwrap()).await;
    let second_disk = nodes[1].mount(tempfile::tempdir().unwrap()).await;
    stays_outside(&nodes[0]).await;

    nodes[1].mount(second_disk).await;
    wait_for_state(&web, nodes[0].id, NodeState::Active).await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(web.cluster.nodes().await.unwrap().len(), 3);

    // The disk that had only failed to mount has missed a delete.
    let deleted = content.blobs.keys().next().unwrap();
    web.ring.delete(deleted).await.unwrap();
    nodes[0].mount(first_disk).await;
    stays_outside(&nodes[0]).await;
    assert!(web.ring.read_all(deleted, 1 << 20).await.is_err());
    assert!(nodes[0].blobs().await >= 9);
}
