//! Tests that a write is acknowledged on two machines, as long as two can take it.

use std::time::Duration;

use triton_api::{BlobKey, NodeId};
use triton_ring::RingLimits;
use triton_testkit::Fault;

use crate::ring_fixture::{Cluster, PATIENCE, content, key, limits};

/// A cluster in which the third replica of a key and one fallback replica are on a second machine. Returns these two.
async fn start(key: &BlobKey, spread_timeout: Duration) -> (Cluster, [NodeId; 2]) {
    let cluster = Cluster::start_with(7, 3, RingLimits { spread_timeout, ..limits() }).await;
    let replicas = cluster.replicas_of(key);
    let fallback = cluster.nodes.iter().map(|node| node.id).find(|id| !replicas.contains(id)).unwrap();
    let remote = [replicas[2], fallback];
    let mut record = cluster.record();
    for node in record.current.nodes.iter_mut().filter(|node| remote.contains(&node.id)) {
        node.machine = Some("second".to_owned());
    }
    cluster.send_layout_to_ring(record);
    (cluster, remote)
}

#[tokio::test]
async fn quorum_on_one_machine_waits_for_a_copy_on_the_other() {
    let key = key("a/b");
    let (cluster, [replica, fallback]) = start(&key, PATIENCE).await;
    cluster.node(replica).proxy.fault(Fault::Stall);
    cluster.ring.put(&key, content(1, 1000)).await.unwrap();
    assert!(cluster.copies(&key).await.contains(&fallback));
}

#[tokio::test]
async fn write_succeeds_on_one_machine_if_the_other_hangs() {
    let key = key("a/b");
    let (cluster, remote) = start(&key, Duration::from_millis(200)).await;
    for id in remote {
        cluster.node(id).proxy.fault(Fault::Stall);
    }
    tokio::time::timeout(PATIENCE, cluster.ring.put(&key, content(1, 1000))).await.unwrap().unwrap();
    assert!(cluster.copies(&key).await.len() >= 2);
}

#[tokio::test]
async fn unwritten_blob_is_absent_while_one_machine_is_silent_but_not_while_two_are() {
    let key = key("a/b");
    let cluster = Cluster::start(6, 3).await;
    // The first machine has two replicas of the key. Each other node has a machine of its own.
    let replicas = cluster.replicas_of(&key);
    let mut record = cluster.record();
    for node in &mut record.current.nodes {
        let machine = if replicas[..2].contains(&node.id) { "first".to_owned() } else { node.id.to_string() };
        node.machine = Some(machine);
    }
    cluster.send_layout_to_ring(record);
    let written = crate::ring_fixture::key("a/c");
    cluster.ring.put(&written, content(1, 1000)).await.unwrap();
    for id in &replicas[..2] {
        cluster.node(*id).proxy.fault(Fault::CutAfter(0));
    }
    assert_eq!(cluster.ring.written_bytes(&key).await.unwrap(), None);
    assert_eq!(cluster.ring.written_bytes(&written).await.unwrap(), Some(1000));
    cluster.node(replicas[2]).proxy.fault(Fault::CutAfter(0));
    assert!(cluster.ring.written_bytes(&key).await.is_err());
}

#[tokio::test]
async fn search_for_an_unwritten_blob_waits_only_once_for_a_hanging_replica() {
    let key = key("a/b");
    let delay = Duration::from_secs(2);
    // Four fallback replicas have to answer. If each waited for the delay, the time would run out.
    let slow = RingLimits { answer_timeout_min: delay, answer_timeout_max: delay, open_timeout: 3 * delay, ..limits() };
    let cluster = Cluster::start_with(7, 3, slow).await;
    cluster.node(cluster.replicas_of(&key)[0]).proxy.fault(Fault::Stall);
    assert_eq!(cluster.ring.written_bytes(&key).await.unwrap(), None);
}
