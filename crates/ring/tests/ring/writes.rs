use std::{collections::BTreeSet, time::Duration};

use futures_util::{StreamExt, stream::FuturesUnordered};
use tokio::time::{Instant, timeout};
use triton_placement::partition_of;
use triton_ring::{Circuit, DegradedMark, RingError, RingLimits};
use triton_testkit::Fault;

use crate::{
    UNDELAYED_MAX,
    ring_fixture::{Cluster, MIB, PATIENCE, content, eventually, impatient_limits, key, limits},
};

#[tokio::test]
async fn write_is_safe_and_read_back_with_one_of_three_nodes_dead() {
    let mut cluster = Cluster::start(3, 3).await;
    cluster.nodes[1].proxy.kill().await;
    for n in 0..8 {
        let (key, content) = (key(&format!("a/{n}")), content(n, 100_000));
        let receipt = cluster.ring.put(&key, content.clone()).await.unwrap();
        assert_eq!(receipt.len_bytes, 100_000);
        assert_eq!(cluster.ring.read_all(&key, 100_000).await.unwrap(), content);
        assert_eq!(cluster.copies(&key).await, [cluster.nodes[0].id, cluster.nodes[2].id]);
    }
    timeout(PATIENCE, cluster.ring.wait_degraded(DegradedMark::default())).await.unwrap();
    let health = cluster.ring.health();
    let dead = health.iter().find(|peer| peer.node == cluster.nodes[1].id).unwrap();
    assert_eq!(dead.circuit, Circuit::Open);
    assert!(dead.last_error.is_some());
    // The degraded partitions include all eight writes.
    let partitions: BTreeSet<_> = (0..8).map(|n| partition_of(&key(&format!("a/{n}")))).collect();
    let mut seen = BTreeSet::new();
    eventually("all partitions are degraded", || {
        seen.extend(
            cluster
                .ring
                .degraded()
                .partitions
                .into_iter()
                .filter(|d| d.missing.contains(&dead.node))
                .map(|d| d.partition),
        );
        seen == partitions
    })
    .await;
}

#[tokio::test]
async fn missing_copy_is_known_after_a_crash() {
    let dir = tempfile::tempdir().unwrap();
    let limits = RingLimits { degraded_file: Some(dir.path().join("degraded.json")), ..limits() };
    let mut cluster = Cluster::start_with(3, 3, limits).await;
    let (dead, key) = (cluster.nodes[1].id, key("z/last"));
    cluster.nodes[1].proxy.kill().await;
    // The first writes detect that the node is dead, perhaps only after their acknowledgement. Then its circuit is
    // open.
    for n in 0..20 {
        cluster.ring.put(&self::key(&format!("first/{n}")), content(n, 1000)).await.unwrap();
    }
    let health = cluster.ring.health();
    assert!(health.iter().any(|peer| peer.node == dead && peer.circuit == Circuit::Open), "{health:?}");
    cluster.ring.put(&key, content(1, 1000)).await.unwrap();
    // Simulates a crash: another process starts with the current file.
    let restarted = cluster.another_ring(&dir.path().join("degraded.json"));
    let lacking = restarted.degraded().partitions;
    assert!(lacking.iter().any(|d| d.partition == partition_of(&key) && d.missing.contains(&dead)), "{lacking:?}");
}

/// A file that blocks in `open` until this is dropped, like on a disk that hangs.
struct HangingFile(std::path::PathBuf);

impl HangingFile {
    fn new(path: std::path::PathBuf) -> Self {
        // Opening a named pipe for writing blocks until there is a reader.
        let status = std::process::Command::new("mkfifo").arg(&path).status().unwrap();
        assert!(status.success());
        Self(path)
    }
}

impl Drop for HangingFile {
    fn drop(&mut self) {
        let reader = std::fs::OpenOptions::new().read(true).write(true).open(&self.0).unwrap();
        std::fs::remove_file(&self.0).unwrap();
        // The blocked writer continues now, and notices that this is not a regular file.
        drop(reader);
    }
}

#[tokio::test]
async fn hanging_local_disk_delays_writes_only_briefly() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("degraded.json");
    let (degraded_file, degraded_save_timeout) = (Some(file.clone()), Duration::from_millis(100));
    let limits = RingLimits { degraded_file, degraded_save_timeout, ..limits() };
    let mut cluster = Cluster::start_with(3, 3, limits).await;
    cluster.nodes[1].proxy.kill().await;
    let hanging_file = HangingFile::new(dir.path().join("degraded.new"));
    let keys: Vec<_> = (0..8).map(|n| key(&format!("a/{n}"))).collect();
    for (n, key) in (0..).zip(&keys) {
        timeout(Duration::from_secs(5), cluster.ring.put(key, content(n, 1000))).await.unwrap().unwrap();
    }
    timeout(Duration::from_secs(5), cluster.ring.delete(&keys[0])).await.unwrap().unwrap();
    assert!(!file.exists());
    drop(hanging_file);
    // After the disk recovers, the file contains everything that was reported meanwhile.
    let partitions: BTreeSet<_> = keys.iter().map(partition_of).collect();
    let until = Instant::now() + Duration::from_secs(30);
    loop {
        cluster.ring.remove_repaired(&BTreeSet::new(), DegradedMark::default()).await;
        let known = cluster.another_ring(&file).degraded().partitions;
        if known.iter().map(|degraded| degraded.partition).collect::<BTreeSet<_>>() == partitions {
            break;
        }
        assert!(Instant::now() < until, "{known:?}");
    }
}

#[tokio::test]
async fn write_fails_clearly_with_two_of_three_nodes_dead() {
    let mut cluster = Cluster::start(3, 3).await;
    cluster.nodes[0].proxy.kill().await;
    cluster.nodes[2].proxy.kill().await;
    let started = Instant::now();
    let error = cluster.ring.put(&key("a/b"), content(1, 1_000)).await.unwrap_err();
    assert!(matches!(&error, RingError::Unavailable { operation: "write", .. }), "{error}");
    assert!(error.to_string().contains("2 needed") && error.to_string().contains("refused"), "{error}");
    assert!(started.elapsed() < UNDELAYED_MAX, "{:?}", started.elapsed());
    assert_eq!(cluster.ring.write_bytes_in_flight(), 0);
}

#[tokio::test]
async fn full_disks_are_named_as_the_cause() {
    let cluster = Cluster::start_reserving(Some(u64::MAX), 3, 3, limits()).await;
    let error = cluster.ring.put(&key("a/b"), content(1, 1_000)).await.unwrap_err();
    assert!(matches!(&error, RingError::Full { .. }) && error.to_string().contains("disk is full"), "{error}");
}

#[tokio::test]
async fn outage_is_not_reported_as_a_full_disk() {
    let mut cluster = Cluster::start_reserving(Some(u64::MAX), 3, 3, limits()).await;
    cluster.nodes[0].proxy.kill().await;
    cluster.nodes[1].proxy.kill().await;
    let error = cluster.ring.put(&key("a/b"), content(1, 1_000)).await.unwrap_err();
    assert!(matches!(error, RingError::Unavailable { .. }), "{error}");
}

#[tokio::test]
async fn writes_and_deletes_need_a_majority_of_any_number_of_replicas() {
    for (replicas, majority) in [(1_u8, 1), (2, 2), (3, 2), (4, 3), (5, 3)] {
        let mut cluster = Cluster::start(replicas.into(), replicas).await;
        for node in &mut cluster.nodes[majority..] {
            node.proxy.kill().await;
        }
        cluster.ring.put(&key("a/b"), content(1, 1_000)).await.unwrap();
        cluster.ring.delete(&key("a/b")).await.unwrap();
        cluster.nodes[0].proxy.kill().await;
        let written = cluster.ring.put(&key("a/c"), content(1, 1_000)).await;
        assert!(matches!(written, Err(RingError::Unavailable { .. })), "{replicas} replicas: {written:?}");
        let deleted = cluster.ring.delete(&key("a/c")).await;
        assert!(matches!(deleted, Err(RingError::Unavailable { .. })), "{replicas} replicas: {deleted:?}");
    }
}

#[tokio::test]
async fn dead_replica_gets_a_fallback_whose_copy_is_found_later() {
    let mut cluster = Cluster::start(4, 3).await;
    let (key, content) = (key("v/x/1/seg"), content(1, 300_000));
    let replicas = cluster.replicas_of(&key);
    cluster.node_mut(replicas[0]).proxy.kill().await;
    cluster.ring.put(&key, content.clone()).await.unwrap();
    let fallback = cluster.nodes.iter().map(|n| n.id).find(|id| !replicas.contains(id)).unwrap();
    // The dead replica is reported before the acknowledgement, and the fallback replica when its copy is durable.
    let (mut missing, mut fallback_replicas) = (BTreeSet::new(), BTreeSet::new());
    eventually("repair knows the dead replica and the fallback replica", || {
        for degraded in cluster.ring.degraded().partitions {
            assert_eq!(degraded.partition, partition_of(&key));
            missing.extend(degraded.missing);
            fallback_replicas.extend(degraded.fallback_replicas);
        }
        missing == BTreeSet::from([replicas[0]]) && fallback_replicas == BTreeSet::from([fallback])
    })
    .await;
    assert_eq!(cluster.copies(&key).await.len(), 3);

    cluster.node_mut(replicas[0]).proxy.revive().await;
    cluster.node_mut(replicas[1]).proxy.kill().await;
    cluster.node_mut(replicas[2]).proxy.kill().await;
    assert_eq!(cluster.ring.read_all(&key, 300_000).await.unwrap(), content);
}

#[tokio::test]
async fn quorum_of_fallback_replicas_is_not_enough() {
    // Otherwise the blob might exist although every replica answers 404 after its return.
    let limits = RingLimits { put_timeout: Duration::from_secs(2), ..limits() };
    let mut cluster = Cluster::start_with(6, 3, limits).await;
    let key = key("v/x/1/seg");
    let replicas = cluster.replicas_of(&key);
    for replica in &replicas {
        cluster.node(*replica).proxy.fault(Fault::Stall);
    }
    let error = cluster.ring.put(&key, content(1, 1_000)).await.unwrap_err();
    assert!(
        error.to_string().contains("2 durable copies") || error.to_string().contains("3 durable copies"),
        "{error}"
    );
    for replica in replicas {
        cluster.node_mut(replica).proxy.kill().await;
    }
    let error = cluster.ring.put(&key, content(1, 1_000)).await.unwrap_err();
    assert!(matches!(error, RingError::Unavailable { .. }), "{error}");
}

#[tokio::test]
async fn stopped_replica_delays_no_write() {
    let cluster = Cluster::start_with(3, 3, impatient_limits()).await;
    cluster.nodes[0].proxy.fault(Fault::Stall);
    for n in 0..3 {
        let started = Instant::now();
        cluster.ring.put(&key(&format!("a/{n}")), content(n, 500_000)).await.unwrap();
        assert!(started.elapsed() < UNDELAYED_MAX, "{:?}", started.elapsed());
    }
    timeout(PATIENCE, cluster.ring.wait_degraded(DegradedMark::default())).await.unwrap();
    eventually("its circuit opens", || cluster.ring.health().iter().any(|peer| peer.circuit == Circuit::Open)).await;
    eventually("late copies release their permits", || cluster.ring.write_bytes_in_flight() == 0).await;
}

#[tokio::test]
async fn two_stopped_replicas_are_replaced_by_fallbacks() {
    let cluster = Cluster::start_with(5, 3, impatient_limits()).await;
    let key = key("v/x/1/seg");
    let replicas = cluster.replicas_of(&key);
    cluster.node(replicas[0]).proxy.fault(Fault::Stall);
    cluster.node(replicas[1]).proxy.fault(Fault::Stall);
    let started = Instant::now();
    cluster.ring.put(&key, content(1, 1_000)).await.unwrap();
    assert!(started.elapsed() < UNDELAYED_MAX, "{:?}", started.elapsed());
    assert!(cluster.copies(&key).await.len() >= 2);
}

#[tokio::test]
async fn keys_are_used_once() {
    let cluster = Cluster::start(3, 3).await;
    let key = key("a/b");
    cluster.ring.put(&key, content(1, 1_000)).await.unwrap();
    cluster.ring.put(&key, content(1, 1_000)).await.unwrap();
    let error = cluster.ring.put(&key, content(2, 1_000)).await.unwrap_err();
    assert_eq!(error, RingError::Exists { key: key.clone() });
    cluster.ring.delete(&key).await.unwrap();
    let error = cluster.ring.put(&key, content(1, 1_000)).await.unwrap_err();
    assert_eq!(error, RingError::Deleted { key });
}

#[tokio::test]
async fn bytes_in_flight_are_limited_and_writers_wait() {
    let bytes_max = 4 * MIB;
    let limits = RingLimits { write_bytes_in_flight_max: bytes_max, put_timeout: Duration::from_secs(60), ..limits() };
    let cluster = Cluster::start_with(3, 3, limits).await;
    cluster.nodes.iter().for_each(|node| node.proxy.fault(Fault::Stall));
    let keys: Vec<_> = (0..12).map(|n| key(&format!("a/{n}"))).collect();
    let mut writes: FuturesUnordered<_> = keys.iter().map(|key| cluster.ring.put(key, content(1, MIB))).collect();
    // No write can finish, so this polls all of them for a while.
    assert!(timeout(Duration::from_millis(300), writes.next()).await.is_err());
    assert_eq!(cluster.ring.write_bytes_in_flight(), bytes_max);
    cluster.nodes.iter().for_each(|node| node.proxy.fault(Fault::None));
    while let Some(written) = timeout(Duration::from_secs(20), writes.next()).await.unwrap() {
        written.unwrap();
        assert!(cluster.ring.write_bytes_in_flight() <= bytes_max);
    }
}

#[tokio::test]
async fn blob_above_the_memory_limit_is_written_alone() {
    let limits = RingLimits { write_bytes_in_flight_max: MIB, ..limits() };
    let cluster = Cluster::start_with(1, 3, limits).await;
    let content = content(1, 3 * MIB);
    cluster.ring.put(&key("a/b"), content.clone()).await.unwrap();
    assert_eq!(cluster.ring.read_all(&key("a/b"), 4 * MIB as u64).await.unwrap(), content);
}
