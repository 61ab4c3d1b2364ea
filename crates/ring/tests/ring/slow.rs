//! Tests replicas that are slow, but not silent.

use std::time::Duration;

use bytes::Bytes;
use futures_util::TryStreamExt;
use tokio::time::Instant;
use triton_api::BlobKey;
use triton_ring::RingLimits;
use triton_testkit::Fault;

use crate::ring_fixture::{Cluster, MIB, PATIENCE, TestNode, content, impatient_limits, key, limits};

const KIB: usize = 1024;
/// Delays the good nodes, because the ring would otherwise prefer them to the slow one.
const GOOD_NODE_DELAY: Duration = Duration::from_millis(10);

/// Limits with which a slow node is replaced sooner.
fn short_silence_limit() -> RingLimits {
    RingLimits { silence_max: Duration::from_millis(300), ..limits() }
}

/// Reads a blob and checks that only a small part comes from `slow`.
async fn read_avoiding(slow: &TestNode, cluster: &Cluster, key: &BlobKey) -> Bytes {
    let mut read = cluster.ring.open(key, None).await.unwrap();
    let mut content = Vec::new();
    while let Some(chunk) = read.stream.try_next().await.unwrap() {
        content.extend_from_slice(&chunk);
        assert!(slow.proxy.answer_bytes() < 32 * KIB as u64, "the slow node was not replaced");
    }
    content.into()
}

#[tokio::test]
async fn slow_stream_resumes_from_another_replica_and_its_node_is_avoided_afterwards() {
    // If a hedge overtook the slow node's first answer, the ring would avoid the node before it has ever streamed.
    let no_hedges = RingLimits { hedge_below_bytes_per_second: 0, ..long_answer_timeouts() };
    let cluster = Cluster::start_with(4, 3, no_hedges).await;
    let (key, content) = (key("a/b"), content(1, MIB));
    cluster.put_everywhere(&key, &content).await;
    let replicas = cluster.replicas_of(&key);
    let slow = cluster.node(replicas[0]);
    replicas[1..].iter().for_each(|id| cluster.node(*id).proxy.fault(Fault::Delay(GOOD_NODE_DELAY)));
    slow.proxy.fault(Fault::Throttle(2 * KIB as u64));
    let until = Instant::now() + Duration::from_secs(60);
    while cluster.ring.counters().resumes == 0 {
        assert!(Instant::now() < until, "the slow node was never asked first");
        assert!(read_avoiding(slow, &cluster, &key).await == content);
    }
    assert!(slow.proxy.answer_bytes() > 0);
    let health = cluster.ring.health();
    let (_, error) = health.iter().find(|peer| peer.node == slow.id).unwrap().last_error.as_ref().unwrap();
    assert!(error.starts_with("too slow in mid-stream: "), "{error}");

    let reads = slow.proxy.reads();
    for _ in 0..4 {
        assert!(read_avoiding(slow, &cluster, &key).await == content);
    }
    assert_eq!(slow.proxy.reads(), reads, "the node is avoided although it answers quickly");
}

/// Limits with which streams may hedge, but opens may not.
fn hedging_limits() -> RingLimits {
    RingLimits { hedge_below_bytes_per_second: MIB as u64, hedge_delay_min: PATIENCE, ..impatient_limits() }
}

/// The same limits for a busy machine: every hedge is answered in time.
fn long_answer_timeouts() -> RingLimits {
    let timeout = PATIENCE;
    RingLimits { answer_timeout_min: timeout, answer_timeout_max: timeout, ..hedging_limits() }
}

/// Reads a blob whose node sends 250 KiB/s after its first bytes, while the others have the fault `others`. Returns the
/// numbers of hedges and resumes.
async fn read_from_slow_replica(limits: RingLimits, others: Fault) -> [u64; 2] {
    let cluster = Cluster::start_with(4, 3, limits).await;
    let (key, content) = (key("a/b"), content(1, 4 * MIB));
    cluster.put_everywhere(&key, &content).await;
    let mut read = cluster.ring.open(&key, None).await.unwrap();
    let mut found = read.stream.try_next().await.unwrap().unwrap().to_vec();
    for node in &cluster.nodes {
        let is_source = node.proxy.reads() > 0;
        node.proxy.fault(if is_source { Fault::Delay(Duration::from_millis(64)) } else { others });
    }
    let heal = async {
        // The hedge has happened by then, so the rest of the read may be fast.
        tokio::time::sleep(Duration::from_secs(3)).await;
        cluster.nodes.iter().for_each(|node| node.proxy.fault(Fault::None));
    };
    let rest = async {
        while let Some(chunk) = read.stream.try_next().await.unwrap() {
            found.extend_from_slice(&chunk);
        }
    };
    tokio::join!(heal, rest);
    assert!(content == found);
    let counters = cluster.ring.counters();
    [counters.hedges, counters.resumes]
}

#[tokio::test]
async fn playable_but_slow_stream_hedges_within_the_budget() {
    assert_eq!(read_from_slow_replica(long_answer_timeouts(), Fault::None).await, [1, 1]);
    let no_hedges = RingLimits { hedge_percent: 0, hedge_burst: 0, ..long_answer_timeouts() };
    assert_eq!(read_from_slow_replica(no_hedges, Fault::None).await, [0, 0]);
}

#[tokio::test]
async fn playable_stream_continues_if_no_other_replica_answers_soon() {
    assert_eq!(read_from_slow_replica(hedging_limits(), Fault::Stall).await, [1, 0]);
}

#[tokio::test]
async fn stream_hedges_only_once() {
    let slow = Fault::Delay(Duration::from_millis(64));
    assert_eq!(read_from_slow_replica(long_answer_timeouts(), slow).await, [1, 1]);
}

#[tokio::test]
async fn read_completes_in_a_cluster_that_is_slow_as_a_whole() {
    let cluster = Cluster::start_with(3, 3, short_silence_limit()).await;
    let (key, content) = (key("a/b"), content(1, 200 * KIB));
    cluster.put_everywhere(&key, &content).await;
    cluster.nodes.iter().for_each(|node| node.proxy.fault(Fault::Throttle(40 * KIB as u64)));
    assert!(cluster.ring.read_all(&key, MIB as u64).await.unwrap() == content);
    // The required rate falls with each resume, so a later source is accepted at the same speed.
    let counters = cluster.ring.counters();
    assert!((1..=3).contains(&counters.resumes), "{counters:?}");
}

#[tokio::test]
async fn slow_replica_is_used_if_there_is_no_other() {
    let cluster = Cluster::start_with(1, 1, short_silence_limit()).await;
    let (key, content) = (key("a/b"), content(1, 48 * KIB));
    cluster.put_everywhere(&key, &content).await;
    let node = &cluster.nodes[0];
    node.proxy.fault(Fault::Throttle(16 * KIB as u64));
    let read = cluster.ring.open(&key, None).await.unwrap();
    // The blob is deleted, so only the open stream can still deliver it.
    node.direct.delete(&key, cluster.record().write_epoch()).await.unwrap();
    let chunks: Vec<_> = read.stream.try_collect().await.unwrap();
    assert!(chunks.concat() == content);
    assert!(cluster.ring.counters().resumes > 0);
}
