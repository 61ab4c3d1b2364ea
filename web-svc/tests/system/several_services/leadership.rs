//! Tests leaders that die or hang.

use triton_api::rest::{
    cluster::NewNode,
    rebalance::{ApplyRequest, RebalancePhase},
};
use triton_testkit::{StorageNode, eventually};

use super::installation::Installation;
use crate::{READY_DEADLINE, SETTLE_DEADLINE};

/// A rate limit that leaves time to kill a leader during a migration.
const SLOW: &[&str] =
    &["--transcode-slots", "1", "--rebalance-bytes-per-second", "150000", "--reclaim-grace-seconds", "1"];

async fn begin_migration(installation: &Installation, web: usize) -> StorageNode {
    let fourth = StorageNode::start(None).await;
    let client = installation.webs[web].client();
    client.add_node(&NewNode { url: fourth.url.clone(), zone: None, weight: None, tls: None }).await.unwrap();
    client.rebalance_apply(ApplyRequest::default()).await.unwrap();
    eventually(SETTLE_DEADLINE, || async { client.rebalance().await.unwrap().bytes_done > 0 }).await;
    fourth
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn next_leader_finishes_the_migration_of_a_killed_one() {
    let mut installation = Installation::start(1, SLOW).await;
    let video = installation.webs[0].upload(&installation.clip(8)).await;
    installation.webs[1].ready(video.id, READY_DEADLINE).await;
    let (leader, other) = installation.leader().await;
    let fourth = begin_migration(&installation, other).await;
    installation.webs[leader].process.kill();
    let client = installation.webs[other].client();
    eventually(SETTLE_DEADLINE, || async { client.rebalance().await.unwrap().phase == RebalancePhase::Stable }).await;
    assert!(fourth.client().info().await.unwrap().blobs > 0);
    assert_eq!(client.rebalance().await.unwrap().epoch.get(), 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hanging_leader_is_replaced_and_changes_nothing_after_it_resumes() {
    let installation = Installation::start(1, SLOW).await;
    let video = installation.webs[0].upload(&installation.clip(8)).await;
    installation.webs[1].ready(video.id, READY_DEADLINE).await;
    let (leader, other) = installation.leader().await;
    let fourth = begin_migration(&installation, other).await;
    installation.webs[leader].process.suspend();
    let client = installation.webs[other].client();
    eventually(SETTLE_DEADLINE, || async { client.rebalance().await.unwrap().phase == RebalancePhase::Stable }).await;
    let epoch = client.rebalance().await.unwrap().epoch;
    installation.webs[leader].process.resume();
    let resumed = installation.webs[leader].client();
    eventually(SETTLE_DEADLINE, || async { resumed.rebalance().await.is_ok_and(|now| now.epoch == epoch) }).await;
    assert_eq!(client.rebalance().await.unwrap().epoch, epoch);
    assert_eq!(client.rebalance().await.unwrap().phase, RebalancePhase::Stable);
    assert!(fourth.client().info().await.unwrap().blobs > 0);
    let leader_now = client.cluster().await.unwrap().leader;
    eventually(SETTLE_DEADLINE, || async { resumed.cluster().await.unwrap().leader == leader_now }).await;

    // It does not even try to change something when there is new work for a leader.
    let log_start = installation.webs[leader].process.log().len();
    let fifth = begin_migration(&installation, other).await;
    eventually(SETTLE_DEADLINE, || async { client.rebalance().await.unwrap().phase == RebalancePhase::Stable }).await;
    let log = installation.webs[leader].process.log();
    let attempts: Vec<_> = log[log_start..].lines().filter(|line| line.contains("is no longer the leader")).collect();
    assert_eq!(attempts, Vec::<&str>::new());
    drop(fifth);
}
