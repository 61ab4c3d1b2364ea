//! Tests that a write is acknowledged on two machines, as long as two can take it.

use std::time::Duration;

use triton_api::{BlobKey, NodeId};
use triton_ring::RingLimits;
use triton_testkit::Fault;

use crate::ring_fixture::{Cluster, PATIENCE, content, impatient_limits, key, limits};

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
    let quick = RingLimits { open_timeout: Duration::from_millis(500), ..impatient_limits() };
    let cluster = Cluster::start_with(6, 3, quick).await;
    let mut record = cluster.record();
    for (position, node) in record.current.nodes.iter_mut().enumerate() {
        node.machine = Some(format!("machine-{}", position / 2));
    }
    let ids: Vec<NodeId> = record.current.nodes.iter().map(|node| node.id).collect();
    cluster.send_layout_to_ring(record);
    let written = crate::ring_fixture::key("a/c");
    cluster.ring.put(&written, content(1, 1000)).await.unwrap();
    for id in &ids[..2] {
        cluster.node(*id).proxy.fault(Fault::Stall);
    }
    assert_eq!(cluster.ring.written_bytes(&key).await.unwrap(), None);
    assert_eq!(cluster.ring.written_bytes(&written).await.unwrap(), Some(1000));
    cluster.node(ids[2]).proxy.fault(Fault::Stall);
    assert!(cluster.ring.written_bytes(&key).await.is_err());
}
