//! Tests that a killed process continues a migration from its last position.

use triton_api::{
    BlobHash, BlobKey, PartitionId,
    rest::{cluster::NewNode, rebalance::ApplyRequest},
};
use triton_placement::partition_of;
use triton_testkit::{StorageNode, content};

use crate::test_cluster::{Content, WebService, quick_settings, throttled_settings};

const BLOBS: usize = 120;
const BLOB_BYTES: usize = 20_000;
/// The blobs of one step, which may be in progress when a process dies.
const IN_FLIGHT: u64 = 4;

/// Keys of one partition.
fn keys_of(partition: PartitionId) -> impl Iterator<Item = BlobKey> {
    (0..).map(|n| format!("v/many/1/{n}").parse().unwrap()).filter(move |key| partition_of(key) == partition)
}

/// A counter of the node since its start.
async fn count(node: &StorageNode, name: &str) -> u64 {
    let text = reqwest::get(node.url.join("/metrics")).await.unwrap().text().await.unwrap();
    let line = text.lines().find(|line| line.starts_with(name) && !line.starts_with('#'));
    line.and_then(|line| line.rsplit(' ').next()).map_or(0, |value| value.parse().unwrap())
}

/// Moves one partition with many blobs to a second node, so that a process can be killed in the middle of it.
async fn begin(dir: &tempfile::TempDir) -> (WebService, StorageNode, StorageNode, Content) {
    let (old, new) = (StorageNode::start(None).await, StorageNode::start(None).await);
    let web = WebService::start(dir, throttled_settings(250_000), std::slice::from_ref(&old.url)).await;
    let mut content_written = Content { blobs: std::collections::BTreeMap::new() };
    for (seed, key) in (1..).zip(keys_of(PartitionId::new(7)).take(BLOBS)) {
        let bytes = content(seed, BLOB_BYTES);
        content_written.blobs.insert(key.clone(), BlobHash::of(&bytes));
        web.ring.put(&key, bytes).await.unwrap();
    }
    web.cluster.add_node(NewNode { url: new.url.clone(), zone: None, weight: None, tls: None }).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until(|status| status.bytes_done > 500_000).await;
    (web, old, new, content_written)
}

#[tokio::test(flavor = "multi_thread")]
async fn killed_leader_continues_in_the_middle_of_a_partition() {
    let dir = tempfile::tempdir().unwrap();
    let (web, _old, new, content) = begin(&dir).await;
    // Waits until the record contains the progress of the pull.
    let before = web.status().await.bytes_done;
    web.until(|status| status.bytes_done > before).await;
    web.crash().await;
    let entries_before = count(&new, "triton_pull_entries_total").await;
    assert!(entries_before > 10, "{entries_before}");

    let web = WebService::start(&dir, quick_settings(), &[]).await;
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    let total = (BLOBS * BLOB_BYTES) as u64;
    let pulled = count(&new, "triton_pulled_bytes_total").await;
    assert!((total..=total + IN_FLIGHT * BLOB_BYTES as u64).contains(&pulled), "{pulled} of {total} bytes");
    // The record is at most half a second old, which is 13 blobs at this rate. The final check finds equal digests.
    let entries = count(&new, "triton_pull_entries_total").await;
    let entries_max = (BLOBS as u64) + entries_before / 2 + 2 * IN_FLIGHT;
    assert!(entries < entries_max, "{entries} entries, {entries_before} before the crash");
}

#[tokio::test(flavor = "multi_thread")]
async fn killed_node_pulls_hardly_any_blob_twice() {
    let dir = tempfile::tempdir().unwrap();
    let (web, _old, mut new, content) = begin(&dir).await;
    new.process.kill();
    web.until(|status| !status.errors.is_empty()).await;
    let done = web.status().await.bytes_done;
    new.restart().await;
    web.until_stable().await;
    assert_eq!(content.missing_copies(&web).await, Vec::<String>::new());
    // Blobs that were pulled but not reported are already on its disk. The counters start again with the process.
    let total = (BLOBS * BLOB_BYTES) as u64;
    let after = count(&new, "triton_pulled_bytes_total").await;
    assert!(after <= total - done, "{after} bytes after the restart, {done} of {total} before");
    let entries = count(&new, "triton_pull_entries_total").await;
    assert!(entries <= (total - done) / BLOB_BYTES as u64, "{entries} entries for {} bytes", total - done);
}
