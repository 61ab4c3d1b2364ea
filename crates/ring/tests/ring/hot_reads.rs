//! Tests the hot cache with real storage nodes.

use std::time::Duration;

use futures_util::future::join_all;
use tokio_util::task::TaskTracker;
use triton_api::BlobHash;
use triton_ring::{
    RingError, RingLimits,
    hot_cache::{HotBlob, HotCache},
};
use triton_testkit::Fault;

use crate::ring_fixture::{Cluster, MIB, content, eventually, impatient_limits, key, limits};

const CACHE_BYTES: u64 = 64 * MIB as u64;

fn cache(cluster: &Cluster) -> HotCache {
    HotCache::new(cluster.ring.clone(), CACHE_BYTES, TaskTracker::new())
}

fn reads(cluster: &Cluster) -> u64 {
    cluster.nodes.iter().map(|node| node.proxy.reads()).sum()
}

#[tokio::test]
async fn simultaneous_misses_share_one_read() {
    let cluster = Cluster::start(1, 1).await;
    let (key, content) = (key("v/a/1/720p/seg"), content(1, MIB));
    cluster.put_everywhere(&key, &content).await;
    cluster.nodes[0].proxy.fault(Fault::Delay(Duration::from_millis(5)));
    let cache = cache(&cluster);
    let before = reads(&cluster);
    for blob in join_all((0..100).map(|_| cache.get(&key))).await {
        let HotBlob { etag, content: got } = blob.unwrap().unwrap();
        assert_eq!(etag, format!("\"{}\"", BlobHash::of(&content)));
        assert!(got == content);
    }
    cache.get(&key).await.unwrap().unwrap();
    assert_eq!(reads(&cluster) - before, 1);
}

#[tokio::test]
async fn load_continues_for_the_others_when_the_first_viewer_leaves() {
    let cluster = Cluster::start(1, 1).await;
    let (key, content) = (key("v/a/1/720p/seg"), content(1, MIB));
    cluster.put_everywhere(&key, &content).await;
    cluster.nodes[0].proxy.fault(Fault::Stall);
    let cache = cache(&cluster);
    let before = reads(&cluster);
    let get = |cache: HotCache| {
        let key = key.clone();
        tokio::spawn(async move { cache.get(&key).await })
    };
    let first = get(cache.clone());
    eventually("the first has asked", || reads(&cluster) > before).await;
    let second = get(cache.clone());
    first.abort();
    assert!(first.await.unwrap_err().is_cancelled());
    cluster.nodes[0].proxy.fault(Fault::None);
    assert!(second.await.unwrap().unwrap().unwrap().content == content);
    assert_eq!(reads(&cluster) - before, 1, "the load of the first went on");
}

#[tokio::test]
async fn errors_are_not_cached() {
    let mut cluster = Cluster::start(1, 1).await;
    let (blob, bytes) = (key("v/a/1/720p/seg"), content(1, 1000));
    let cache = cache(&cluster);
    assert_eq!(cache.get(&blob).await.unwrap_err(), RingError::NotFound { key: blob.clone() });
    cluster.put_everywhere(&blob, &bytes).await;
    cluster.nodes[0].proxy.kill().await;
    let error = cache.get(&blob).await.unwrap_err();
    assert!(matches!(error, RingError::Unavailable { .. }), "{error}");
    cluster.nodes[0].proxy.revive().await;
    assert!(cache.get(&blob).await.unwrap().unwrap().content == bytes);
    cluster.nodes[0].proxy.kill().await;
    assert!(cache.get(&blob).await.unwrap().unwrap().content == bytes, "a cached blob needs no node");
}

#[tokio::test]
async fn only_content_with_the_right_hash_is_cached() {
    let cluster = Cluster::start(1, 1).await;
    let (blob, bytes) = (key("v/a/1/720p/seg"), content(1, 2 * MIB));
    cluster.put_everywhere(&blob, &bytes).await;
    let cache = cache(&cluster);
    cluster.nodes[0].proxy.fault(Fault::FlipAt(1_000_000));
    assert_eq!(cache.get(&blob).await.unwrap_err(), RingError::Corrupt { key: blob.clone() });
    cluster.nodes[0].proxy.fault(Fault::None);
    assert!(cache.get(&blob).await.unwrap().unwrap().content == bytes);
}

#[tokio::test]
async fn viewers_do_not_notice_a_node_that_dies_during_a_load() {
    let cluster = Cluster::start(3, 3).await;
    let bytes = content(1, 4 * MIB);
    for n in 0..10 {
        let blob = key(&format!("v/a/1/720p/seg-{n}"));
        cluster.put_everywhere(&blob, &bytes).await;
        let cache = cache(&cluster);
        for node in &cluster.nodes[..2] {
            node.proxy.fault(Fault::CutAfter(700_000));
        }
        for got in join_all((0..8).map(|_| cache.get(&blob))).await {
            assert!(got.unwrap().unwrap().content == bytes);
        }
        cluster.nodes.iter().for_each(|node| node.proxy.fault(Fault::None));
        if cluster.ring.counters().resumes > 0 {
            return;
        }
    }
    panic!("no node died during a load: {:?}", cluster.ring.counters());
}

#[tokio::test]
async fn very_slow_load_is_stopped_and_a_slow_one_is_completed() {
    let limits = RingLimits { silence_max: Duration::from_millis(300), ..limits() };
    let cluster = Cluster::start_with(1, 1, limits).await;
    let (blob, bytes) = (key("v/a/1/720p/seg"), content(1, MIB));
    cluster.put_everywhere(&blob, &bytes).await;
    let cache = cache(&cluster);
    // No other node has the blob, and this one would need a minute.
    cluster.nodes[0].proxy.fault(Fault::Throttle(16 * 1024));
    let viewers = join_all((0..8).map(|_| cache.get(&blob))).await;
    assert!(viewers.into_iter().all(|got| got.unwrap().is_none()), "viewers must bypass the cache");
    assert!(cache.get_if_cached(&blob).is_none());
    // This takes six seconds, and one read serves all viewers.
    cluster.nodes[0].proxy.fault(Fault::Throttle(180 * 1024));
    let before = reads(&cluster);
    for got in join_all((0..8).map(|_| cache.get(&blob))).await {
        assert!(got.unwrap().unwrap().content == bytes);
    }
    assert_eq!(reads(&cluster) - before, 1);
}

#[tokio::test]
async fn fast_beginning_gives_a_slow_load_no_extra_time() {
    let cluster = Cluster::start_with(1, 1, impatient_limits()).await;
    let (blob, bytes) = (key("v/a/1/720p/seg"), content(1, 4 * MIB));
    cluster.put_everywhere(&blob, &bytes).await;
    let (cache, proxy) = (cache(&cluster), &cluster.nodes[0].proxy);
    proxy.fault(Fault::Throttle(2 * MIB as u64));
    let slow_down = async {
        eventually("half of it is here", || proxy.answer_bytes() > 2 * MIB as u64).await;
        proxy.fault(Fault::Throttle(4 * 1024));
    };
    // If only the average rate counted, the load would continue for half a minute.
    let viewer = tokio::time::timeout(Duration::from_secs(20), cache.get(&blob));
    let (got, ()) = tokio::join!(viewer, slow_down);
    assert!(got.expect("the load is stopped before the timeout").unwrap().is_none());
}

#[tokio::test]
async fn long_blobs_are_not_cached() {
    let cluster = Cluster::start(1, 1).await;
    let (short, long) = (key("v/a/1/720p/short"), key("v/a/1/720p/long"));
    cluster.put_everywhere(&short, &content(1, MIB / 8)).await;
    cluster.put_everywhere(&long, &content(2, MIB / 8 + 1)).await;
    let cache = HotCache::new(cluster.ring.clone(), MIB as u64, TaskTracker::new());
    assert!(cache.get(&short).await.unwrap().is_some());
    assert!(cache.get(&long).await.unwrap().is_none());
    let disabled = HotCache::new(cluster.ring.clone(), 0, TaskTracker::new());
    assert!(disabled.get(&short).await.unwrap().is_none());
}

#[tokio::test]
async fn evicted_content_counts_as_used_memory_while_a_viewer_holds_it() {
    let cluster = Cluster::start(1, 1).await;
    let cache = HotCache::new(cluster.ring.clone(), MIB as u64, TaskTracker::new());
    let mut held = Vec::new();
    for n in 0..20 {
        let blob = key(&format!("v/a/1/720p/seg-{n}"));
        cluster.put_everywhere(&blob, &content(n, MIB / 8)).await;
        held.extend(cache.get(&blob).await.unwrap());
    }
    // The limit is a quarter more than the cache size; each entry also needs some memory besides its content.
    assert!((8..=9).contains(&held.len()), "{} contents in memory", held.len());
    drop(held);
    let blob = key("v/a/1/720p/seg-19");
    assert!(cache.get(&blob).await.unwrap().is_some(), "memory is free again");
}
