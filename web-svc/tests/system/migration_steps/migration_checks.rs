//! Checks all guarantees after a migration.

use std::collections::BTreeMap;

use triton_api::{
    BlobHash, BlobKey, NodeId, PartitionId,
    rest::layout::{LayoutRecord, PARTITIONS},
};
use triton_client::NodeClient;
use triton_placement::{partition_of, verify};
use triton_testkit::{caller, eventually};

use super::step_cluster::{DEADLINE, StepCluster};

/// The copies of each partition: the digests by node.
type Copies = BTreeMap<PartitionId, BTreeMap<NodeId, BlobHash>>;

impl StepCluster {
    /// Panics if a blob was lost, has reappeared after its deletion, or is on the wrong nodes.
    pub(crate) async fn check_blobs(&self, when: &str) {
        let record = self.nodes[1].client().layout().await.unwrap().unwrap();
        assert!(record.next.is_none(), "{when}: a migration is still running");
        verify(&record.current).unwrap();
        self.users.pause_writes(true);
        // The last writes may still be in progress, and repair needs time.
        let found = std::sync::Mutex::new(Vec::new());
        let is_correct = || async {
            let wrong = self.find_errors(&record).await;
            let is_correct = wrong.is_empty();
            *found.lock().unwrap() = wrong;
            is_correct
        };
        let settled = tokio::time::timeout(DEADLINE, eventually(DEADLINE * 2, is_correct)).await;
        assert!(settled.is_ok(), "{when}: {:?}", found.into_inner().unwrap());
        self.users.pause_writes(false);
        assert_eq!(self.users.expected().failures, Vec::<String>::new(), "{when}");
    }

    async fn find_errors(&self, record: &LayoutRecord) -> Vec<String> {
        // Reads the guarantees before the nodes, so that later operations are not checked.
        let (existing, deleted) = {
            let expected = self.users.expected();
            (expected.existing.clone(), expected.deleted.clone())
        };
        let blobs_by_node = self.blobs_by_node().await;
        let mut wrong = partitions_with_wrong_copies(record, &self.copies().await);
        let hash_on = |node: &NodeId, key: &BlobKey| blobs_by_node.get(key).and_then(|nodes| nodes.get(node)).copied();
        for (key, hash) in &existing {
            for replica in record.current.replicas_of(partition_of(key)) {
                if hash_on(&replica.id, key) != Some(*hash) && self.users.expected().existing.contains_key(key) {
                    wrong.push(format!("{key} is missing on replica {}", replica.id));
                }
            }
        }
        let resurrected = deleted.iter().filter(|key| blobs_by_node.contains_key(key));
        wrong.extend(resurrected.map(|key| format!("{key} exists after its deletion")));
        wrong
    }

    /// Every blob on every node.
    async fn blobs_by_node(&self) -> BTreeMap<BlobKey, BTreeMap<NodeId, BlobHash>> {
        let mut blobs_by_node: BTreeMap<BlobKey, BTreeMap<NodeId, BlobHash>> = BTreeMap::new();
        for node in &self.nodes {
            let client = NodeClient::new(caller(), node.url.clone());
            for digest in client.partitions().await.unwrap_or_default() {
                let page = client.inventory(digest.partition, None).await.unwrap();
                for entry in page.items.into_iter().filter(|entry| !entry.deleted) {
                    blobs_by_node.entry(entry.key).or_default().insert(node.id, entry.hash);
                }
            }
        }
        blobs_by_node
    }

    async fn copies(&self) -> Copies {
        let mut copies = Copies::new();
        for node in &self.nodes {
            for digest in node.client().partitions().await.unwrap_or_default() {
                // A node without any blobs of the partition may still have tombstones.
                if digest.blobs > 0 {
                    copies.entry(digest.partition).or_default().insert(node.id, digest.digest);
                }
            }
        }
        copies
    }
}

/// The partitions whose replicas differ, or that have copies on other nodes.
fn partitions_with_wrong_copies(record: &LayoutRecord, copies: &Copies) -> Vec<String> {
    let mut wrong = Vec::new();
    for partition in (0..PARTITIONS).map(PartitionId::new) {
        let Some(found) = copies.get(&partition) else { continue };
        let replicas: Vec<NodeId> = record.current.replicas_of(partition).map(|node| node.id).collect();
        let is_equal = found.values().all(|digest| Some(digest) == found.values().next());
        if found.len() != replicas.len() || !is_equal || found.keys().any(|id| !replicas.contains(id)) {
            let nodes = found.keys();
            wrong.push(format!("partition {partition} has copies on {nodes:?}, but its replicas are {replicas:?}"));
        }
    }
    wrong
}
