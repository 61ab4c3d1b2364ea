//! Tests nodes and web services that die at critical moments.

use triton_api::rest::{
    cluster::{NewNode, NodeHealth},
    rebalance::{ApplyRequest, RebalancePhase},
};
use triton_cluster::changes::node_request::Removal;
use triton_testkit::eventually;

use crate::test_cluster::{Content, DEADLINE, Node, WebService, quick_settings, start_nodes, throttled_settings, urls};

fn new(node: &Node) -> NewNode {
    NewNode { url: node.url(), zone: None, weight: None, tls: None }
}

async fn health_of(web: &WebService, node: &Node) -> NodeHealth {
    web.cluster.nodes().await.unwrap().into_iter().find(|shown| shown.id == node.id).unwrap().health
}

#[tokio::test(flavor = "multi_thread")]
async fn new_replica_that_dies_only_delays_the_migration() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, throttled_settings(60_000), &urls(&nodes[..4])).await;
    let content = web.write_blobs(60, 4000).await;
    web.cluster.add_node(new(&nodes[4])).await.unwrap();
    let plan = web.cluster.plan().await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    nodes[4].kill();
    web.until(|status| !status.errors.is_empty()).await;
    content.read_all(&web.ring).await;
    nodes[4].restart().await;
    web.until_stable().await;
    assert_eq!(nodes[4].client().info().await.unwrap().used_bytes, plan.bytes_to_move);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(Content::surplus_copies(&web, &nodes).await, []);
}

#[tokio::test(flavor = "multi_thread")]
async fn former_replica_that_is_away_does_not_block_and_is_emptied_when_it_returns() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..4])).await;
    let content = web.write_blobs(60, 2000).await;
    nodes[0].kill();
    eventually(DEADLINE, || async { health_of(&web, &nodes[0]).await == NodeHealth::Down }).await;
    web.cluster.add_node(new(&nodes[4])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    assert_eq!(web.cluster.layout().borrow().current.epoch.get(), 2);
    nodes[0].restart().await;
    eventually(DEADLINE, || async { Content::surplus_copies(&web, &nodes).await.is_empty() }).await;
    eventually(DEADLINE, || async { content.missing_copies(&web).await.is_empty() }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn pause_while_the_last_check_waits_for_a_node_adds_no_false_errors() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(2).await);
    // The rate limit holds the only copy back for five seconds after it has arrived. The old node dies in this time.
    let mut web = WebService::start(&dir, throttled_settings(20_000), &urls(&nodes[..1])).await;
    web.write_blobs(1, 100_000).await;
    web.cluster.add_node(new(&nodes[1])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    nodes[0].kill();
    web.until(|status| status.errors.iter().any(|error| error.contains("to learn the new layout"))).await;
    let before = web.status().await.errors;
    web.cluster.set_paused(true).await.unwrap();
    web.end_work().await;
    assert_eq!(web.status().await.errors, before);
}

#[tokio::test(flavor = "multi_thread")]
async fn restarted_web_service_continues_the_migration() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, throttled_settings(60_000), &urls(&nodes[..4])).await;
    let content = web.write_blobs(60, 4000).await;
    web.cluster.add_node(new(&nodes[4])).await.unwrap();
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    let plan = web.cluster.plan().await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    web.crash().await;

    let web = WebService::start(&dir, throttled_settings(200_000), &[]).await;
    let resumed = web.status().await;
    assert_eq!((resumed.phase, resumed.bytes_total), (RebalancePhase::Migrating, plan.bytes_to_move));
    assert!(resumed.bytes_done > 0);
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(nodes[0].blobs().await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn restarted_web_service_releases_former_copies() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let mut settings = quick_settings();
    settings.release_grace = DEADLINE;
    let web = WebService::start(&dir, settings, &urls(&nodes)).await;
    let content = web.write_blobs(40, 2000).await;
    assert_eq!(web.cluster.remove_node(nodes[0].id, false).await.unwrap(), Removal::Staged);
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.epoch.get() == 2).await;
    web.crash().await;
    assert!(nodes[0].blobs().await > 0);

    let web = WebService::start(&dir, quick_settings(), &[]).await;
    web.until_stable().await;
    assert_eq!(nodes[0].blobs().await, 0);
    assert_eq!(web.cluster.layout().borrow().current.node(nodes[0].id), None);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn content_of_a_dead_node_is_copied_to_others_after_its_forced_removal() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let content = web.write_blobs(60, 2000).await;
    nodes[3].kill();
    eventually(DEADLINE, || async { health_of(&web, &nodes[3]).await == NodeHealth::Down }).await;
    assert!(web.cluster.overview().await.unwrap().partitions_degraded > 0);
    assert_eq!(web.cluster.remove_node(nodes[3].id, true).await.unwrap(), Removal::Staged);
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let overview = web.cluster.overview().await.unwrap();
    assert_eq!((overview.nodes.len(), overview.partitions_degraded), (3, 0));
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wiped_node_is_refilled() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let content = web.write_blobs(40, 2000).await;
    nodes[1].wipe().await;
    assert_eq!(nodes[1].blobs().await, 0);
    eventually(DEADLINE, || async { nodes[1].blobs().await == 40 }).await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn node_with_a_new_disk_takes_the_place_of_the_old_one() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let content = web.write_blobs(40, 3000).await;
    nodes[1].replace_disk().await;
    web.cluster.add_node(new(&nodes[1])).await.unwrap();
    assert_eq!(web.cluster.plan().await.unwrap().partitions_lost, 0);
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    let layout = web.cluster.layout().borrow().current.clone();
    assert_eq!((layout.nodes.len(), layout.partitions_of(nodes[1].id)), (3, 1024));
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn draining_node_is_not_replaced_because_it_may_have_the_only_copies() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    nodes[0].replace_disk().await;
    let refused = web.cluster.add_node(new(&nodes[0])).await.unwrap_err().to_string();
    assert!(refused.contains("remove it with force"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn returning_node_catches_up_and_the_fallback_copies_are_removed() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    nodes[2].kill();
    let mut content = Content { blobs: std::collections::BTreeMap::new() };
    for n in 0..30 {
        let key: triton_api::BlobKey = format!("away/{n}").parse().unwrap();
        let bytes = triton_testkit::content(n, 1500);
        web.ring.put(&key, bytes.clone()).await.unwrap();
        content.blobs.insert(key, triton_api::BlobHash::of(&bytes));
    }
    nodes[2].restart().await;
    eventually(DEADLINE, || async { content.missing_copies(&web).await.is_empty() }).await;
    eventually(DEADLINE, || async { Content::surplus_copies(&web, &nodes).await.is_empty() }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_that_cannot_store_the_layout_does_not_block_the_migration() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..4])).await;
    let content = web.write_blobs(60, 2000).await;
    // A file can never replace a directory, not even for root.
    let file = nodes[0].data().join("layout.json");
    std::fs::remove_file(&file).unwrap();
    std::fs::create_dir(&file).unwrap();
    web.cluster.add_node(new(&nodes[4])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    eventually(DEADLINE, || async { web.cluster.layout().borrow().current.epoch.get() == 2 }).await;
    content.read_all(&web.ring).await;
    std::fs::remove_dir(&file).unwrap();
    web.until_stable().await;
    eventually(DEADLINE, || async { content.missing_copies(&web).await.is_empty() }).await;
    eventually(DEADLINE, || async { Content::surplus_copies(&web, &nodes).await.is_empty() }).await;
}
