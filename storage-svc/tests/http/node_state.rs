//! The node's state, its layouts and its API document.

use std::time::Duration;

use triton_api::rest::layout::{LayoutRecord, NodeState};
use triton_testkit::eventually;

use super::*;

#[tokio::test]
async fn node_learns_layouts_and_fences_older_writers() {
    let node = Node::start().await;
    assert_eq!(node.client.layout().await.unwrap(), None);
    let first = triton_placement::build::first(vec![node.member()], 1).unwrap();
    let second = triton_placement::build::change(&first, vec![node.member()], 3).unwrap();
    let begun = LayoutRecord::migrating(first.clone(), second.clone());
    node.client.put_layout(&LayoutRecord::settled(first.clone())).await.unwrap();
    put(&node, "a", &Bytes::from("x"), first.epoch).await;
    for _ in 0..2 {
        node.client.put_layout(&begun).await.unwrap();
    }
    assert_eq!(node.client.layout().await.unwrap(), Some(begun));
    assert_eq!(node.client.info().await.unwrap().epoch, Some(second.epoch));
    let stale = node.client.put(&key("b"), BlobHash::of(b"x"), Bytes::from("x"), first.epoch).await.unwrap_err();
    assert_eq!(stale.problem_type(), Some(triton_api::ProblemType::StaleEpoch));
    let stale = node.client.delete(&key("a"), first.epoch).await.unwrap_err();
    assert_eq!(stale.problem_type(), Some(triton_api::ProblemType::StaleEpoch));
    let replayed = node.client.put_layout(&LayoutRecord::settled(first)).await.unwrap_err();
    assert_eq!(replayed.problem_type(), Some(triton_api::ProblemType::StaleEpoch));
    put(&node, "b", &Bytes::from("x"), second.epoch).await;
}

#[tokio::test]
async fn node_describes_itself() {
    let node = Node::start().await;
    node.put("a", "x").await;
    let document = node.http.get(node.url.join("/openapi.json")).send().await.unwrap().text().await.unwrap();
    let served: serde_json::Value = serde_json::from_str(&document).unwrap();
    let mut expected = serde_json::to_value(storage_svc::openapi()).unwrap();
    expected["servers"] = serde_json::json!([{"url": "/", "description": "This service."}]);
    assert_eq!(served, expected);
    assert!(served["paths"]["/v1/blobs/{key}"]["head"].is_object());
    assert_eq!(node.http.get(node.url.join("/docs/")).send().await.unwrap().status(), 200);
    let partitions = node.client.partitions().await.unwrap();
    assert_eq!((partitions.len(), partitions[0].partition, partitions[0].bytes), (1, partition("a"), 1));
}

#[tokio::test]
async fn stopped_node_finishes_its_responses_and_unlocks_its_directory() {
    let dir = tempfile::tempdir().unwrap();
    let stop = CancellationToken::new();
    let config = Config::new(dir.path(), SocketAddr::from(([127, 0, 0, 1], 0)));
    let running = serve(config.clone(), stop.clone()).await.unwrap();
    let (id, address) = (running.id(), running.address());
    assert!(serve(config.clone(), CancellationToken::new()).await.is_err(), "two nodes on one directory");
    stop.cancel();
    assert_eq!(running.stopped().await.cut, 0);
    assert!(tokio::net::TcpStream::connect(address).await.is_err());
    assert_eq!(serve(config, CancellationToken::new()).await.unwrap().id(), id);
}

/// Its blobs may have been deleted meanwhile, because deletes are not sent to a node that is marked down.
#[tokio::test]
async fn a_node_marked_down_serves_no_reads_until_it_is_active_again() {
    let (node, other) = (Node::start().await, Node::start().await);
    let sent = triton_testkit::content(1, 200_000);
    let read = async || {
        let answer = node.get("a").send().await.unwrap();
        (answer.status().as_u16(), answer.bytes().await.unwrap() == sent)
    };
    let first = triton_placement::build::first(vec![node.member(), other.member()], 1).unwrap();
    let down = LayoutNode { state: NodeState::Down, ..node.member() };
    let without = triton_placement::build::change(&first, vec![down, other.member()], 1).unwrap();
    let again = triton_placement::build::change(&without, vec![node.member(), other.member()], 1).unwrap();
    node.client.put_layout(&LayoutRecord::settled(first)).await.unwrap();
    assert_eq!(node.put("a", sent.clone()).await.status(), 201);
    for _ in 0..2 {
        assert_eq!(read().await, (200, true));
    }
    node.client.put_layout(&LayoutRecord::settled(without.clone())).await.unwrap();
    assert_eq!(read().await.0, 503);
    // The delete reaches only the other node.
    other.client.put_layout(&LayoutRecord::settled(without)).await.unwrap();
    assert_eq!(other.http.delete(other.blob_url("a")).send().await.unwrap().status(), 204);
    assert_eq!(read().await.0, 503);
    node.client.put_layout(&LayoutRecord::settled(again)).await.unwrap();
    eventually(Duration::from_secs(20), || async { read().await.0 != 503 }).await;
    assert_eq!(read().await.0, 404);
}

/// A node whose disk is not mounted starts as a new one at the same address.
#[tokio::test]
async fn node_only_describes_itself_to_requests_for_another_one() {
    let node = Node::start().await;
    node.put("a", "x").await;
    // This brings the blob into the cache, which answers without the router.
    node.client.get(&key("a"), None).await.unwrap();
    let former = LayoutNode { id: triton_api::NodeId::generate(), ..node.member() };
    let client = NodeClient::of(&triton_testkit::caller(), &former);
    let refusals = [
        client.put(&key("b"), BlobHash::of(b"x"), Bytes::from("x"), Epoch::new(1)).await.unwrap_err(),
        client.get(&key("a"), None).await.unwrap_err(),
        client.get(&key("missing"), None).await.unwrap_err(),
        client.delete(&key("a"), Epoch::new(1)).await.unwrap_err(),
    ];
    for refusal in refusals {
        assert_eq!(refusal.problem_type(), Some(triton_api::ProblemType::Unavailable), "{refusal}");
    }
    let info = client.info().await.unwrap();
    assert_eq!((info.id, info.blobs), (node.running.id(), 1));
}
