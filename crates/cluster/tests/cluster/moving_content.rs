//! Tests that content can be read and written while it moves, and that nothing is lost.

use std::sync::{
    Arc,
    atomic::{AtomicBool, AtomicU64, Ordering},
};

use bytes::Bytes;
use triton_api::{
    BlobHash, BlobKey, ProblemType,
    rest::{
        cluster::{NewNode, NodeHealth},
        rebalance::{ApplyRequest, RebalancePhase},
    },
};
use triton_cluster::changes::node_request::Removal;
use triton_placement::partition_of;
use triton_testkit::eventually;

use crate::test_cluster::{Content, DEADLINE, Node, WebService, quick_settings, start_nodes, throttled_settings, urls};

fn new(node: &Node) -> NewNode {
    NewNode { url: node.url(), zone: None, weight: None, tls: None }
}

#[tokio::test(flavor = "multi_thread")]
async fn fifth_node_receives_exactly_the_planned_bytes() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes[..4])).await;
    let content = web.write_blobs(120, 4000).await;
    web.cluster.add_node(new(&nodes[4])).await.unwrap();
    let plan = web.cluster.plan().await.unwrap();
    assert_eq!(plan.replicas_to_move, plan.replicas_to_move_min);
    let copied = AtomicU64::new(0);
    web.cluster.apply(ApplyRequest { epoch: Some(plan.epoch), ..ApplyRequest::default() }).await.unwrap();
    eventually(DEADLINE, || async {
        let status = web.status().await;
        copied.fetch_max(status.bytes_done, Ordering::Relaxed);
        status.phase == RebalancePhase::Stable
    })
    .await;
    let used_bytes = nodes[4].client().info().await.unwrap().used_bytes;
    assert_eq!((used_bytes, copied.into_inner()), (plan.bytes_to_move, plan.bytes_to_move));
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(Content::surplus_copies(&web, &nodes).await, []);
    assert_eq!(web.cluster.layout().borrow().current.epoch, plan.epoch.next());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_drained_node_ends_empty_and_leaves() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let content = web.write_blobs(60, 2000).await;
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    assert_eq!(nodes[0].blobs().await, 0);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    assert_eq!(web.cluster.remove_node(nodes[0].id, false).await.unwrap(), Removal::Done);
    assert_eq!(web.cluster.layout().borrow().current.node(nodes[0].id), None);

    // Drain and removal in one step, with content on the node.
    assert_eq!(web.cluster.remove_node(nodes[1].id, false).await.unwrap(), Removal::Staged);
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    assert_eq!(nodes[1].blobs().await, 0);
    assert_eq!(web.cluster.nodes().await.unwrap().len(), 3);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}

#[tokio::test(flavor = "multi_thread")]
async fn reads_and_writes_succeed_during_an_addition_and_a_drain() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(5).await);
    let web = WebService::start(&dir, throttled_settings(400_000), &urls(&nodes[..4])).await;
    let content = web.write_blobs(60, 4000).await;
    let stop = Arc::new(AtomicBool::new(false));
    let reader = {
        let (ring, content, stop) = (web.ring.clone(), content.clone(), Arc::clone(&stop));
        tokio::spawn(async move {
            let mut rounds = 0;
            while !stop.load(Ordering::Relaxed) {
                content.read_all(&ring).await;
                rounds += 1;
            }
            rounds
        })
    };
    let writer = {
        let (ring, stop) = (web.ring.clone(), Arc::clone(&stop));
        tokio::spawn(async move {
            let mut written = Content { blobs: std::collections::BTreeMap::new() };
            while !stop.load(Ordering::Relaxed) {
                let key: BlobKey = format!("v/late/1/{}", written.blobs.len()).parse().unwrap();
                let bytes = Bytes::from(key.to_string());
                ring.put(&key, bytes.clone()).await.unwrap();
                written.blobs.insert(key, BlobHash::of(&bytes));
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }
            written
        })
    };
    web.cluster.add_node(new(&nodes[4])).await.unwrap();
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    stop.store(true, Ordering::Relaxed);
    assert!(reader.await.unwrap() > 0);
    let written = writer.await.unwrap();
    written.read_all(&web.ring).await;
    eventually(DEADLINE, || async { written.missing_copies(&web).await.is_empty() }).await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    eventually(DEADLINE, || async { nodes[0].blobs().await == 0 }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_writer_of_the_former_epoch_is_refused_once_a_migration_runs() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, throttled_settings(20_000), &urls(&nodes[..3])).await;
    web.write_blobs(40, 4000).await;
    let before = web.cluster.layout().borrow().write_epoch();
    web.cluster.add_node(new(&nodes[3])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    let (key, bytes): (BlobKey, _) = ("late".parse().unwrap(), Bytes::from_static(b"late"));
    for node in &nodes {
        let refused = node.client().put(&key, BlobHash::of(&bytes), bytes.clone(), before).await.unwrap_err();
        assert_eq!(refused.problem_type(), Some(ProblemType::StaleEpoch), "{refused}");
    }
    // A writer that follows the layout can continue.
    web.ring.put(&key, bytes.clone()).await.unwrap();
    web.until_stable().await;
    assert_eq!(web.ring.read_all(&key, 100).await.unwrap(), bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn paused_migration_stops_and_resumes() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, throttled_settings(60_000), &urls(&nodes[..3])).await;
    let content = web.write_blobs(60, 4000).await;
    web.cluster.add_node(new(&nodes[3])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    web.cluster.set_paused(true).await.unwrap();
    web.until(|status| status.phase == RebalancePhase::Paused && status.bytes_per_second == 0).await;
    web.crash().await;

    // The pause survives a restart.
    let web = WebService::start(&dir, quick_settings(), &[]).await;
    let paused = web.status().await;
    assert_eq!((paused.phase, paused.bytes_done < paused.bytes_total), (RebalancePhase::Paused, true));
    content.read_all(&web.ring).await;
    web.cluster.set_paused(false).await.unwrap();
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    let health = |node: &triton_api::rest::cluster::Node| node.health == NodeHealth::Up;
    assert!(web.cluster.nodes().await.unwrap().iter().all(health));
}

#[tokio::test(flavor = "multi_thread")]
async fn blob_deleted_during_a_migration_stays_deleted() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let web = WebService::start(&dir, throttled_settings(60_000), &urls(&nodes[..3])).await;
    let mut content = web.write_blobs(60, 4000).await;
    web.cluster.add_node(new(&nodes[3])).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 0).await;
    let deleted: Vec<BlobKey> = content.blobs.keys().step_by(2).cloned().collect();
    for key in &deleted {
        web.ring.delete(key).await.unwrap();
        content.blobs.remove(key);
    }
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    for key in &deleted {
        let partition = partition_of(key);
        for node in &nodes {
            let page = node.client().inventory(partition, None).await.unwrap();
            assert!(page.items.iter().all(|entry| entry.key != *key || entry.deleted), "{key} on {}", node.id);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn former_replicas_are_emptied_of_blobs_deleted_before_the_release() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(4).await);
    let mut settings = quick_settings();
    settings.release_grace = std::time::Duration::from_secs(2);
    let web = WebService::start(&dir, settings, &urls(&nodes)).await;
    let mut content = web.write_blobs(40, 2000).await;
    web.cluster.drain_node(nodes[0].id).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.epoch.get() == 2).await;
    assert!(nodes[0].blobs().await > 0);
    let deleted: Vec<BlobKey> = content.blobs.keys().step_by(2).cloned().collect();
    for key in &deleted {
        web.ring.delete(key).await.unwrap();
        content.blobs.remove(key);
    }
    web.until_stable().await;
    assert_eq!(nodes[0].blobs().await, 0);
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
}
