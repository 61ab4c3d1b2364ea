//! A node returns with content whose deletes the other nodes have forgotten.

use std::{fs, process::Command, time::Duration};

use tempfile::TempDir;
use triton_api::{
    BlobKey,
    rest::{cluster::NewNode, rebalance::ApplyRequest},
};
use triton_testkit::{Program, StorageNode, eventually};

use crate::test_cluster::{DEADLINE, WebService, quick_settings};

/// Three nodes with one blob, which know each other's uptimes.
async fn cluster(dir: &TempDir) -> (Vec<StorageNode>, WebService, BlobKey) {
    let mut nodes = Vec::new();
    for _ in 0..3 {
        nodes.push(StorageNode::start(None).await);
    }
    let urls: Vec<_> = nodes.iter().map(|node| node.url.clone()).collect();
    let web = WebService::start(dir, quick_settings(), &urls).await;
    let (key, _) = web.write_blobs(1, 2000).await.blobs.pop_first().unwrap();
    eventually(DEADLINE, || async { nodes.iter().all(|node| node.dir().join("peers.json").exists()) }).await;
    (nodes, web, key)
}

/// Gives a stopped node the state that it has after running for these days.
fn add_uptime(node: &StorageNode, days: i64) {
    fs::write(node.dir().join("uptime.json"), format!(r#"{{"v":1,"seconds":{}}}"#, days * 86_400)).unwrap();
    if days > 7 {
        fs::remove_dir_all(node.dir().join("tombstones")).unwrap();
    }
}

/// Deletes the blob, stops all nodes, and restores the first one from an earlier snapshot. The others have run for `days`.
async fn restore_snapshot(nodes: &mut [StorageNode], web: &WebService, key: &BlobKey, days: i64) {
    let snapshot = nodes[0].dir().with_extension("snapshot");
    nodes[0].process.terminate(DEADLINE);
    assert!(Command::new("cp").arg("-al").arg(nodes[0].dir()).arg(&snapshot).status().unwrap().success());
    nodes[0].restart().await;
    eventually(DEADLINE, || async { web.ring.delete(key).await.is_ok() }).await;
    for node in &mut *nodes {
        eventually(DEADLINE, || async { node.client().info().await.unwrap().is_empty() }).await;
    }
    for node in &mut *nodes {
        node.process.kill();
    }
    fs::remove_dir_all(nodes[0].dir()).unwrap();
    fs::rename(snapshot, nodes[0].dir()).unwrap();
    for node in &nodes[1..] {
        add_uptime(node, days);
    }
}

async fn is_reported(web: &WebService, node: &StorageNode) -> bool {
    web.cluster.nodes().await.unwrap().iter().any(|shown| shown.id == node.id && shown.outdated)
}

#[tokio::test(flavor = "multi_thread")]
async fn snapshot_of_last_week_serves_nothing_even_if_it_starts_first() {
    let dir = tempfile::tempdir().unwrap();
    let (mut nodes, web, key) = cluster(&dir).await;
    restore_snapshot(&mut nodes, &web, &key, 8).await;
    for node in &mut nodes {
        node.restart().await;
    }
    eventually(DEADLINE, || is_reported(&web, &nodes[0])).await;
    let again = NewNode { url: nodes[0].url.clone(), zone: None, weight: None, tls: None };
    assert!(web.cluster.add_node(again).await.unwrap_err().to_string().contains("away for too long"));
    eventually(DEADLINE, || async { web.ring.put(&"v/new".parse().unwrap(), "x".into()).await.is_ok() }).await;

    // The verdict outlasts the nodes that have caused it.
    for node in &mut nodes {
        node.process.kill();
    }
    nodes[0].restart().await;
    let refusal = nodes[0].client().get(&key, None).await.unwrap_err();
    assert!(refusal.to_string().contains("away for too long"), "{refusal}");
}

#[tokio::test(flavor = "multi_thread")]
async fn snapshot_without_contacts_serves_nothing_until_its_content_is_accepted() {
    let dir = tempfile::tempdir().unwrap();
    let (mut nodes, web, key) = cluster(&dir).await;
    restore_snapshot(&mut nodes, &web, &key, 8).await;
    let contacts = nodes[0].dir().join("peers.json");
    fs::remove_file(&contacts).unwrap();
    for node in nodes.iter_mut().rev() {
        node.restart().await;
    }
    eventually(DEADLINE, || is_reported(&web, &nodes[0])).await;

    // The others meet the outdated node after their starts. That must not let it pass a second time.
    for node in &mut nodes[1..] {
        node.process.kill();
        node.restart().await;
        eventually(DEADLINE, || async { !node.client().info().await.unwrap().reconciling }).await;
    }
    nodes[0].process.kill();
    fs::remove_file(&contacts).unwrap();
    nodes[0].restart().await;
    eventually(DEADLINE, || async { nodes[0].client().info().await.unwrap().outdated }).await;

    nodes[0].process.kill();
    let accept = Program::ours("storage-svc", dir.path().join("log")).args(["--accept-old-content"]);
    assert!(accept.arg(nodes[0].dir()).start().wait(DEADLINE).success());
    nodes[0].restart().await;
    eventually(DEADLINE, || async { nodes[0].client().head(&key).await.is_ok() }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn snapshot_of_five_days_ago_learns_the_delete() {
    let dir = tempfile::tempdir().unwrap();
    let (mut nodes, web, key) = cluster(&dir).await;
    restore_snapshot(&mut nodes, &web, &key, 5).await;
    for node in nodes.iter_mut().rev() {
        node.restart().await;
    }
    eventually(DEADLINE, || async { nodes[0].client().head(&key).await.is_err_and(|error| error.is_deleted()) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_checks_its_age_before_another_one_may_copy_from_it() {
    let dir = tempfile::tempdir().unwrap();
    let (nodes, _web, key) = cluster(&dir).await;
    let week_seconds = Duration::from_hours(7 * 24).as_secs().cast_signed();
    let client = nodes[0].client().sent_by(nodes[1].id, week_seconds);
    let refusal = client.inventory(triton_placement::partition_of(&key), None).await.unwrap_err();
    assert!(refusal.to_string().contains("away for too long"), "{refusal}");
}

#[tokio::test(flavor = "multi_thread")]
async fn snapshot_that_was_started_by_mistake_does_not_make_the_others_outdated() {
    let dir = tempfile::tempdir().unwrap();
    let (mut nodes, _web, key) = cluster(&dir).await;
    // All nodes run for ten days, which they cannot know of each other yet.
    for node in &mut nodes {
        node.process.kill();
        add_uptime(node, 10);
        fs::remove_file(node.dir().join("peers.json")).unwrap();
    }
    for node in &mut nodes {
        node.restart().await;
    }
    for days in [10, 0, 10] {
        nodes[0].process.kill();
        fs::write(nodes[0].dir().join("uptime.json"), format!(r#"{{"v":1,"seconds":{}}}"#, days * 86_400)).unwrap();
        nodes[0].restart().await;
        // A start renews its contacts.
        nodes[1].process.kill();
        nodes[1].restart().await;
        eventually(DEADLINE, || async { nodes[1].client().head(&key).await.is_ok() }).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn node_that_has_left_makes_no_other_one_outdated() {
    let dir = tempfile::tempdir().unwrap();
    let (nodes, web, key) = cluster(&dir).await;
    let spare = StorageNode::start(None).await;
    web.cluster.add_node(NewNode { url: spare.url.clone(), zone: None, weight: None, tls: None }).await.unwrap();
    web.cluster.remove_node(nodes[1].id, false).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    eventually(DEADLINE, || async { nodes[0].client().layout().await.unwrap().unwrap().node(nodes[1].id).is_none() })
        .await;
    let week_seconds = Duration::from_hours(7 * 24).as_secs().cast_signed();
    nodes[0].client().sent_by(nodes[1].id, week_seconds).head(&key).await.unwrap();
}
