//! Nodes that were away, and blobs that were deleted in that time.

use std::time::{Duration, Instant};

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use triton_api::{BlobHash, BlobKey, Epoch, rest::layout::LayoutRecord};
use triton_client::NodeClient;
use triton_testkit::{Cluster, StorageNode, content, eventually};

use super::{DEADLINE, trace::traced};

const BLOBS: u64 = 60;

fn key(number: u64) -> BlobKey {
    format!("v/away/{number}").parse().unwrap()
}

/// Three nodes that all store everything, filled with blobs.
async fn filled() -> Cluster {
    let cluster = Cluster::start(3).await;
    cluster.announce(&LayoutRecord::settled(cluster.first_layout(3))).await;
    for client in cluster.nodes.iter().map(StorageNode::client) {
        for number in 0..BLOBS {
            let body = content(number, 5000);
            client.put(&key(number), BlobHash::of(&body), body, Epoch::new(1)).await.unwrap();
            // From now on the blob is in the memory cache as well.
            client.get(&key(number), None).await.unwrap();
        }
    }
    cluster
}

async fn delete_every_second(nodes: &[&StorageNode]) {
    for client in nodes.iter().map(|node| node.client()) {
        for number in (0..BLOBS).step_by(2) {
            client.delete(&key(number), Epoch::new(1)).await.unwrap();
        }
    }
}

/// Reads every blob until the node knows if it exists. Checks that deleted blobs are never served and that existing
/// ones are never reported as missing. Returns the number of "unknown" answers.
async fn read_until_reconciled(client: &NodeClient) -> usize {
    let (mut unknown, began) = (0, Instant::now());
    for number in 0..BLOBS {
        loop {
            match client.get(&key(number), None).await {
                Ok(_) => assert!(number % 2 == 1, "the deleted blob {number} was served"),
                Err(error) if error.is_not_found() => assert!(number % 2 == 0, "blob {number} is said to be absent"),
                Err(error) => {
                    assert!(error.to_string().contains("This node was away"), "{error}");
                    assert!(began.elapsed() < DEADLINE);
                    unknown += 1;
                    continue;
                }
            }
            break;
        }
    }
    unknown
}

#[tokio::test]
async fn killed_node_never_serves_blobs_deleted_meanwhile() {
    let mut cluster = filled().await;
    cluster.nodes[2].process.kill();
    delete_every_second(&[&cluster.nodes[0], &cluster.nodes[1]]).await;
    cluster.nodes[2].restart().await;
    let client = cluster.nodes[2].client();
    read_until_reconciled(&client).await;
    let info = client.info().await.unwrap();
    assert_eq!((info.blobs, info.reconciling), (BLOBS / 2, false));
    // The node shares the tombstones that it has adopted, and their age is not lower than at their source.
    let ages = |node: usize| {
        let client = cluster.nodes[node].client();
        async move { client.tombstones(triton_placement::partition_of(&key(0)), None).await.unwrap().items[0].age_ms }
    };
    // The source comes first, because the ages grow between the two requests.
    let (there, here) = (ages(0).await, ages(2).await);
    assert!(here + 1 >= there.saturating_sub(1000) && here > 0, "{here} {there}");
}

/// Otherwise a large cluster's recent deletes would keep the node from serving anybody.
#[tokio::test]
async fn node_learns_only_deletes_of_its_partitions_and_copies() {
    let mut cluster = Cluster::start(4).await;
    let layout = cluster.first_layout(3);
    cluster.announce(&LayoutRecord::settled(layout.clone())).await;
    let id = cluster.nodes[3].id;
    let is_own = |number: &u64| {
        let mut replicas = layout.replicas_of(triton_placement::partition_of(&key(*number)));
        replicas.any(|replica| replica.id == id)
    };
    let (own, others): (Vec<u64>, Vec<u64>) = (0..BLOBS).partition(is_own);
    // The node has taken this copy as a fallback replica.
    let body = content(others[0], 5000);
    cluster.nodes[3].client().put(&key(others[0]), BlobHash::of(&body), body, Epoch::new(1)).await.unwrap();
    cluster.nodes[3].process.kill();
    for client in cluster.nodes[..3].iter().map(StorageNode::client) {
        for number in 0..BLOBS {
            client.delete(&key(number), Epoch::new(1)).await.unwrap();
        }
    }
    cluster.nodes[3].restart().await;
    let client = cluster.nodes[3].client();
    eventually(DEADLINE, || async { client.info().await.is_ok_and(|info| !info.reconciling) }).await;
    let learned = client.tombstone_digests().await.unwrap();
    assert_eq!(learned.iter().map(|digest| digest.tombstones).sum::<u64>(), own.len() as u64 + 1);
    assert_eq!(client.info().await.unwrap().blobs, 0, "the copy must be deleted, too");
}

#[tokio::test]
async fn suspended_node_never_serves_blobs_deleted_meanwhile() {
    let cluster = filled().await;
    cluster.nodes[2].process.suspend();
    delete_every_second(&[&cluster.nodes[0], &cluster.nodes[1]]).await;
    // Longer than a process may be suspended without missing a delete.
    tokio::time::sleep(Duration::from_millis(2500)).await;
    // These requests are in the node's buffers when it continues.
    let client = cluster.nodes[2].client();
    let reads = tokio::spawn(async move { read_until_reconciled(&client).await });
    tokio::task::yield_now().await;
    cluster.nodes[2].process.resume();
    reads.await.unwrap();
    assert!(cluster.nodes[2].process.log().contains("its process was suspended"));
}

#[tokio::test]
async fn node_answers_unknown_instead_of_missing_while_it_reconciles() {
    let mut cluster = filled().await;
    cluster.nodes[2].process.kill();
    delete_every_second(&[&cluster.nodes[0], &cluster.nodes[1]]).await;
    cluster.nodes[0].process.suspend();
    cluster.nodes[1].process.suspend();
    cluster.nodes[2].restart().await;
    let client = cluster.nodes[2].client();
    for number in [0, 1] {
        let error = client.get(&key(number), None).await.unwrap_err();
        assert!(error.to_string().contains("This node was away"), "{error}");
    }
    assert!(
        client.head(&key(1)).await.is_err() && client.partitions().await.is_err(),
        "its copies are not reliable yet"
    );
    assert!(
        client.inventory(triton_placement::partition_of(&key(1)), None).await.is_err(),
        "its copies must not be listed either"
    );
    cluster.nodes[0].process.resume();
    cluster.nodes[1].process.resume();
    read_until_reconciled(&client).await;
}

#[tokio::test]
async fn node_serves_alone_after_a_timeout_and_learns_deletes_later() {
    let mut cluster = filled().await;
    cluster.nodes[2].process.kill();
    delete_every_second(&[&cluster.nodes[0], &cluster.nodes[1]]).await;
    cluster.nodes[0].process.kill();
    cluster.nodes[1].process.kill();
    cluster.nodes[2].restart().await;
    let client = cluster.nodes[2].client();
    eventually(DEADLINE, || async { client.get(&key(1), None).await.is_ok() }).await;
    cluster.nodes[0].restart().await;
    eventually(DEADLINE, || async { client.info().await.is_ok_and(|info| info.blobs == BLOBS / 2) }).await;
    read_until_reconciled(&client).await;
}

#[tokio::test]
async fn node_whose_disk_refuses_deletes_neither_serves_nor_reports_success() {
    let mut cluster = filled().await;
    cluster.nodes[2].process.kill();
    delete_every_second(&[&cluster.nodes[0], &cluster.nodes[1]]).await;
    // The first sync fails, so the disk stays read-only.
    let options = ["-o", "/dev/null", "-e", "trace=syncfs", "-e", "inject=syncfs:error=EIO"];
    let failing = StorageNode::start_with(Some(cluster.nodes[2].dir()), |program| traced(program, &options)).await;
    // Longer than a node waits for unreachable ones.
    tokio::time::sleep(Duration::from_secs(6)).await;
    let error = failing.client().get(&key(1), None).await.unwrap_err();
    assert!(error.to_string().contains("This node was away"), "{error}");
    assert!(!failing.process.log().contains("reconciliation ended"), "it must continue to retry");
}

#[tokio::test]
async fn cluster_that_starts_as_a_whole_does_not_wait_for_itself() {
    let mut cluster = filled().await;
    delete_every_second(&[&cluster.nodes[0], &cluster.nodes[1]]).await;
    cluster.nodes.iter_mut().for_each(|node| node.process.kill());
    let mut starting = tokio::task::JoinSet::new();
    for mut node in cluster.nodes {
        starting.spawn(async move {
            node.restart().await;
            node
        });
    }
    for node in starting.join_all().await {
        read_until_reconciled(&node.client()).await;
    }
}

#[tokio::test]
async fn node_that_is_alone_answers_at_once() {
    let mut cluster = Cluster::start(1).await;
    cluster.announce(&LayoutRecord::settled(cluster.first_layout(1))).await;
    let body = content(1, 5000);
    cluster.nodes[0].client().put(&key(1), BlobHash::of(&body), body, Epoch::new(1)).await.unwrap();
    cluster.nodes[0].restart().await;
    assert!(cluster.nodes[0].client().get(&key(1), None).await.is_ok());
}

/// A server that reports tombstones and then hangs.
async fn serve_digests_then_hang(listener: tokio::net::TcpListener) {
    let hash = BlobHash::of(b"some deletes");
    let body =
        format!(r#"{{"items": [{{"partition": 0, "tombstones": 1, "digest": "{hash}"}}], "next_cursor": null}}"#);
    let mut kept_open = Vec::new();
    while let Ok((mut stream, _)) = listener.accept().await {
        let mut head = [0; 4096];
        let read = stream.read(&mut head).await.unwrap_or(0);
        if head[..read].starts_with(b"GET /v1/tombstones HTTP") {
            let len = body.len();
            let head = format!("HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: {len}\r\n");
            let answer = format!("{head}connection: close\r\n\r\n{body}");
            stream.write_all(answer.as_bytes()).await.unwrap();
        } else {
            kept_open.push(stream);
        }
    }
}

#[tokio::test]
async fn node_does_not_wait_long_for_a_node_that_hangs_during_reconciliation() {
    let mut cluster = Cluster::start(2).await;
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut members = cluster.members();
    members[1].url = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
    let layout = triton_placement::build::first(members, 2).unwrap();
    cluster.nodes[0].client().put_layout(&LayoutRecord::settled(layout)).await.unwrap();
    let body = content(1, 5000);
    cluster.nodes[0].client().put(&key(1), BlobHash::of(&body), body, Epoch::new(1)).await.unwrap();
    let silent = tokio::spawn(serve_digests_then_hang(listener));
    cluster.nodes[0].restart().await;
    let client = cluster.nodes[0].client();
    assert!(client.get(&key(1), None).await.is_err(), "the node must wait for the other one first");
    eventually(DEADLINE, || async { client.get(&key(1), None).await.is_ok() }).await;
    silent.abort();
}
