//! Pulls and releases between nodes.

mod batches;

use std::{
    collections::BTreeSet,
    num::NonZeroU64,
    time::{Duration, Instant},
};

use triton_api::{
    NodeId, ProblemType,
    rest::{
        layout::{Layout, LayoutRecord, PARTITIONS},
        storage::{PullReport, PullRequest, ReleaseReport, ReleaseRequest},
    },
};
use triton_client::ClientError;
use triton_testkit::content;

use super::*;

const BLOBS: u64 = 60;
const LEN: usize = 3000;

/// Three nodes and two layouts: the first has two of the nodes, the second has all three. The nodes know the first
/// layout, and both of its nodes have the blobs.
struct MigrationSetup {
    nodes: Vec<Node>,
    first: Layout,
    second: Layout,
}

impl MigrationSetup {
    async fn start(last: impl FnOnce(Config) -> Config) -> Self {
        let nodes = vec![Node::start().await, Node::start().await, Node::start_with(last).await];
        let members: Vec<_> = nodes.iter().map(Node::member).collect();
        let first = triton_placement::build::first(members[..2].to_vec(), 2).unwrap();
        let second = triton_placement::build::change(&first, members, 2).unwrap();
        let setup = Self { nodes, first, second };
        setup.announce(&LayoutRecord::settled(setup.first.clone())).await;
        for number in 0..BLOBS {
            for node in &setup.nodes[..2] {
                put(node, &name(number), &content(number, LEN), setup.first.epoch).await;
            }
        }
        setup
    }

    async fn announce(&self, record: &LayoutRecord) {
        for node in &self.nodes {
            node.client.put_layout(record).await.unwrap();
        }
    }

    async fn begin(&self) {
        self.announce(&LayoutRecord::migrating(self.first.clone(), self.second.clone())).await;
    }

    async fn commit(&self) {
        self.announce(&LayoutRecord::settled(self.second.clone())).await;
    }

    /// Writes this many blobs of one partition to the first node, and returns their keys.
    async fn fill_partition_5(&self, count: usize) -> Vec<String> {
        let names = (0..).map(|number| format!("same/{number}"));
        let keys: Vec<_> = names.filter(|text| partition(text).get() == 5).take(count).collect();
        for text in &keys {
            put(&self.nodes[0], text, &content(9, LEN), self.first.epoch).await;
        }
        keys
    }

    fn pull_request(&self, bytes_max: u64) -> PullRequest {
        PullRequest { from: self.nodes[0].running.id(), epoch: self.second.epoch, cursor: None, bytes_max }
    }

    /// Pulls a partition from the first to the third node, step by step. Returns the reports of all steps.
    async fn pull(&self, partition: PartitionId, bytes_max: u64) -> Result<Vec<PullReport>, ClientError> {
        let (mut reports, mut request) = (Vec::new(), self.pull_request(bytes_max));
        loop {
            let report = self.nodes[2].client.pull(partition, &request).await?;
            request.cursor.clone_from(&report.next_cursor);
            reports.push(report);
            if request.cursor.is_none() {
                return Ok(reports);
            }
        }
    }

    async fn pull_all(&self) {
        let used = used_partitions();
        for partition in self.partitions_of(2).into_iter().filter(|partition| used.contains(partition)) {
            self.pull(partition, 1_000_000).await.unwrap();
        }
    }

    /// The partitions that a node stores in the second layout.
    fn partitions_of(&self, node: usize) -> Vec<PartitionId> {
        let id = self.nodes[node].running.id();
        let is_stored = |partition: &PartitionId| self.second.replicas_of(*partition).any(|replica| replica.id == id);
        (0..PARTITIONS).map(PartitionId::new).filter(is_stored).collect()
    }

    /// A blob that moves to the third node in the second layout, and the index of the node that loses it.
    fn moved(&self) -> (String, usize) {
        let third = self.partitions_of(2);
        let text = (0..BLOBS).map(name).find(|text| third.contains(&partition(text))).unwrap();
        let former_replica = (0..2).find(|node| !self.partitions_of(*node).contains(&partition(&text))).unwrap();
        (text, former_replica)
    }

    async fn release(&self, node: usize, partition: PartitionId) -> Result<ReleaseReport, ClientError> {
        self.nodes[node].client.release(partition, &ReleaseRequest { epoch: self.second.epoch }).await
    }
}

fn name(number: u64) -> String {
    format!("v/{number}/seg")
}

/// The partitions that contain blobs. A request for each of the others would take most of the time of a test.
fn used_partitions() -> BTreeSet<PartitionId> {
    (0..BLOBS).map(|number| partition(&name(number))).collect()
}

#[tokio::test]
async fn blobs_move_to_the_replicas_of_the_next_layout() {
    let setup = MigrationSetup::start(|config| config).await;
    setup.begin().await;
    setup.pull_all().await;
    setup.commit().await;
    for node in 0..3 {
        let stored = setup.partitions_of(node);
        for partition in used_partitions().into_iter().filter(|partition| !stored.contains(partition)) {
            assert_eq!(setup.release(node, partition).await.unwrap().blobs_kept, 0);
        }
    }
    for number in 0..BLOBS {
        let (text, expected) = (name(number), (BlobHash::of(&content(number, LEN)), LEN as u64));
        let replicas: Vec<_> = setup.second.replicas_of(partition(&text)).map(|replica| replica.id).collect();
        for node in &setup.nodes {
            let found = node.client.head(&key(&text)).await.map_err(|error| error.problem_type());
            let is_replica = replicas.contains(&node.running.id());
            assert_eq!(found, if is_replica { Ok(expected) } else { Err(Some(ProblemType::NotFound)) }, "{text}");
        }
    }
}

#[tokio::test]
async fn pull_continues_at_its_cursor_and_skips_existing_blobs() {
    let setup = MigrationSetup::start(|config| config).await;
    let keys = setup.fill_partition_5(5).await;
    setup.begin().await;
    put(&setup.nodes[2], &keys[0], &content(9, LEN), setup.second.epoch).await;
    let reports = setup.pull(PartitionId::new(5), 1).await.unwrap();
    assert!(reports.len() >= 4 && reports.iter().all(|report| report.blobs_copied <= 1), "{reports:?}");
    assert_eq!(reports.iter().map(|report| report.blobs_copied).sum::<u64>(), 4);
    assert_eq!(reports.iter().map(|report| report.blobs_present).sum::<u64>(), 1);
    let again = setup.pull(PartitionId::new(5), u64::MAX).await.unwrap();
    assert_eq!((again.len(), again[0].blobs_present, again[0].blobs_copied), (1, 5, 0));
}

#[tokio::test]
async fn pull_adopts_deletes_and_lists_undeliverable_blobs() {
    let setup = MigrationSetup::start(|config| config).await;
    let keys = setup.fill_partition_5(3).await;
    put(&setup.nodes[2], &keys[0], &content(9, LEN), setup.first.epoch).await;
    setup.nodes[0].client.delete(&key(&keys[0]), setup.first.epoch).await.unwrap();
    // The source notices the damage when it reads the payload, not when it lists the blob.
    setup.nodes[0].damage(&keys[1], 100);
    setup.begin().await;
    let report = setup.pull(PartitionId::new(5), u64::MAX).await.unwrap().remove(0);
    assert_eq!((report.tombstones, report.blobs_copied, report.failed), (1, 1, vec![key(&keys[1])]));
    let third = &setup.nodes[2];
    assert!(third.client.head(&key(&keys[0])).await.unwrap_err().is_deleted());
    assert_eq!(problem(third.put(&keys[0], "x").await).await.0, 410);
    assert!(third.client.head(&key(&keys[2])).await.is_ok());
}

#[tokio::test]
async fn pull_is_refused_from_unknown_nodes_and_in_other_epochs() {
    let setup = MigrationSetup::start(|config| config).await;
    let third = &setup.nodes[2].client;
    let kind = |request: PullRequest| async move {
        third.pull(PartitionId::new(0), &request).await.unwrap_err().problem_type().unwrap()
    };
    assert_eq!(kind(setup.pull_request(1)).await, ProblemType::StaleEpoch);
    setup.begin().await;
    for from in [NodeId::from_u128(1), setup.nodes[2].running.id()] {
        assert_eq!(kind(PullRequest { from, ..setup.pull_request(1) }).await, ProblemType::Unprocessable);
    }
    assert_eq!(kind(PullRequest { epoch: setup.first.epoch, ..setup.pull_request(1) }).await, ProblemType::StaleEpoch);
    let unknown_partition = third.pull(PartitionId::new(1024), &setup.pull_request(1)).await.unwrap_err();
    assert_eq!(unknown_partition.problem_type(), Some(ProblemType::NotFound));
}

#[tokio::test]
async fn pull_fails_if_another_node_answers_at_the_address_of_the_source() {
    let mut setup = MigrationSetup::start(|config| config).await;
    let (source, other) = (setup.nodes[0].running.id(), Node::start().await);
    setup.second.nodes.iter_mut().find(|node| node.id == source).unwrap().url = other.url.clone();
    setup.second.digest = triton_placement::digest(&setup.second);
    setup.begin().await;
    let refused = setup.pull(PartitionId::new(5), u64::MAX).await.unwrap_err();
    assert_eq!(refused.problem_type(), Some(ProblemType::Unavailable));
    assert!(refused.to_string().contains(&other.running.id().to_string()), "{refused}");
}

#[tokio::test]
async fn pull_respects_its_rate_limit() {
    let limit = NonZeroU64::new(20_000);
    let setup = MigrationSetup::start(|config| Config { pull_bytes_per_second: limit, ..config }).await;
    setup.fill_partition_5(5).await;
    setup.begin().await;
    let began = Instant::now();
    setup.pull(PartitionId::new(5), u64::MAX).await.unwrap();
    // The five blobs have 15,000 bytes.
    assert!(began.elapsed() >= Duration::from_millis(750), "{:?}", began.elapsed());
}

#[tokio::test]
async fn release_keeps_blobs_that_a_replica_lacks() {
    let setup = MigrationSetup::start(|config| config).await;
    setup.begin().await;
    let (text, former_replica) = setup.moved();
    setup.commit().await;
    // Nothing was pulled, so the third node cannot confirm the blob.
    let report = setup.release(former_replica, partition(&text)).await.unwrap();
    assert_eq!((report.blobs_released, report.blobs_kept > 0), (0, true));
    assert!(setup.nodes[former_replica].client.head(&key(&text)).await.is_ok());
}

#[tokio::test]
async fn release_keeps_blobs_that_a_replica_has_with_other_content() {
    let setup = MigrationSetup::start(|config| config).await;
    setup.begin().await;
    let (text, former_replica) = setup.moved();
    setup.nodes[2].put(&text, "not this").await;
    setup.commit().await;
    assert_eq!(setup.release(former_replica, partition(&text)).await.unwrap().blobs_released, 0);
    assert!(setup.nodes[former_replica].client.head(&key(&text)).await.is_ok());
}

#[tokio::test]
async fn release_deletes_blobs_that_a_replica_has_deleted() {
    let setup = MigrationSetup::start(|config| config).await;
    setup.begin().await;
    setup.pull_all().await;
    let (text, former_replica) = setup.moved();
    setup.commit().await;
    // After the commit, the former replica gets no delete requests any more.
    setup.nodes[2].client.delete(&key(&text), setup.second.epoch).await.unwrap();
    assert_eq!(setup.release(former_replica, partition(&text)).await.unwrap().blobs_kept, 0);
    let error = setup.nodes[former_replica].client.head(&key(&text)).await.unwrap_err();
    assert_eq!(error.problem_type(), Some(ProblemType::NotFound));
}

#[tokio::test]
async fn release_is_refused_for_replicas_and_during_a_migration() {
    let setup = MigrationSetup::start(|config| config).await;
    setup.begin().await;
    let (text, former_replica) = setup.moved();
    setup.pull_all().await;
    let early = setup.release(former_replica, partition(&text)).await.unwrap_err();
    assert_eq!(early.problem_type(), Some(ProblemType::StaleEpoch));
    setup.commit().await;
    let replica = setup.release(2, partition(&text)).await.unwrap_err();
    assert_eq!(replica.problem_type(), Some(ProblemType::Conflict));
    let old = ReleaseRequest { epoch: setup.first.epoch };
    let stale = setup.nodes[former_replica].client.release(partition(&text), &old).await.unwrap_err();
    assert_eq!(stale.problem_type(), Some(ProblemType::StaleEpoch));
    assert!(setup.release(former_replica, partition(&text)).await.unwrap().blobs_released > 0);
}
