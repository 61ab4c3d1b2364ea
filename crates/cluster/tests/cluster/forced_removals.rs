//! Removes nodes with force, although they answer.

use triton_api::rest::rebalance::ApplyRequest;
use triton_placement::partition_of;

use crate::test_cluster::{WebService, default_settings, quick_settings, start_nodes, urls};

#[tokio::test(flavor = "multi_thread")]
async fn node_with_the_only_file_of_a_blob_is_given_up_only_with_accept_loss() {
    let dir = tempfile::tempdir().unwrap();
    let nodes = start_nodes(4).await;
    let mut web = WebService::start(&dir, default_settings(), &urls(&nodes)).await;
    let content = web.write_blobs(8, 2000).await;
    // Otherwise the repair could make the copies again.
    web.end_work().await;
    let key = content.blobs.keys().next().unwrap();
    let file = format!("blobs/{:04}/{}", partition_of(key).get(), key.as_str().replace('/', ","));
    let replicas: Vec<_> = nodes.iter().filter(|node| node.data().join(&file).exists()).collect();
    for node in &replicas[1..] {
        std::fs::remove_file(node.data().join(&file)).unwrap();
    }

    web.cluster.remove_node(replicas[0].id, true).await.unwrap();
    assert_eq!(web.cluster.plan().await.unwrap().partitions_lost, 1);
    let refusal = web.cluster.apply(ApplyRequest::default()).await.unwrap_err().to_string();
    assert!(refusal.starts_with("1 of 1024 partitions"), "{refusal}");
    web.cluster.apply(ApplyRequest { accept_loss: true, ..ApplyRequest::default() }).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn node_whose_blobs_are_elsewhere_is_given_up() {
    let dir = tempfile::tempdir().unwrap();
    let nodes = start_nodes(4).await;
    let web = WebService::start(&dir, quick_settings(), &urls(&nodes)).await;
    let content = web.write_blobs(8, 2000).await;
    web.cluster.remove_node(nodes[0].id, true).await.unwrap();
    web.cluster.apply(ApplyRequest::default()).await.unwrap();
    web.until_stable().await;
    content.read_all(&web.ring).await;
}
