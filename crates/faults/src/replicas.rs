//! The end of a run: waits until the cluster is stable, and checks that every blob has R equal copies, based on the
//! inventories of the nodes.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    time::{Duration, Instant},
};

use triton_api::{
    BlobHash, BlobKey, NodeId, PartitionId,
    rest::{
        layout::{Layout, LayoutRecord, NodeState},
        rebalance::RebalancePhase,
        storage::PartitionDigest,
    },
};
use triton_client::{ClientError, NodeClient, WebClient};

use crate::{guarantee::Violation, test_run::Run};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The cluster at the end.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(crate) struct Replicas {
    /// The time from the end of the last fault until everything was stable.
    pub(crate) settled_after: Duration,
    pub(crate) epoch: u64,
    pub(crate) nodes: usize,
    pub(crate) expected: usize,
    pub(crate) partitions: usize,
    pub(crate) blobs: u64,
    /// Copies on nodes that are not replicas in the layout.
    pub(crate) surplus: u64,
    /// Descriptions of missing or different copies.
    missing: Vec<String>,
}

type Inventory = BTreeMap<BlobKey, BlobHash>;

/// Waits until no migration is running, all replicas are equal, and the workload's own check succeeds. The check learns
/// if the first two conditions are met. Gives up at the deadline, and records what is missing.
pub(crate) async fn settle<R>(run: &Run<R>, deadline: Duration, mut check: impl AsyncFnMut(bool) -> bool) -> Replicas {
    run.log("all faults have ended; waiting until the cluster is stable");
    let began = Instant::now();
    loop {
        let has_migrated = end_migration(&run.web(0)).await;
        let mut replicas = compare_replicas(run).await.unwrap_or_else(|error| Replicas {
            missing: vec![format!("the nodes did not answer: {error}")],
            ..Replicas::default()
        });
        let is_stable = has_migrated && replicas.missing.is_empty();
        let is_complete = check(is_stable).await && is_stable;
        replicas.settled_after = began.elapsed();
        if is_complete || began.elapsed() > deadline {
            if !has_migrated {
                run.violation(Violation::NotStable, "the migration has not finished");
            }
            replicas.missing.iter().for_each(|missing| run.violation(Violation::MissingReplica, missing));
            return replicas;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Resumes a paused migration and drops staged changes. Returns true if no migration is running.
async fn end_migration(web: &WebClient) -> bool {
    match web.rebalance().await {
        Ok(rebalance) if rebalance.phase == RebalancePhase::Paused => {
            web.rebalance_resume().await.is_ok_and(|rebalance| rebalance.phase == RebalancePhase::Stable)
        }
        Ok(rebalance) if rebalance.phase == RebalancePhase::Stable && !rebalance.staged.is_empty() => {
            web.rebalance_abort().await.is_ok()
        }
        Ok(rebalance) => rebalance.phase == RebalancePhase::Stable,
        Err(_) => false,
    }
}

/// Compares the inventories of all nodes with the newest layout.
async fn compare_replicas<R>(run: &Run<R>) -> Result<Replicas, ClientError> {
    let mut found = Replicas::default();
    let mut nodes = HashMap::new();
    let mut layouts: Vec<LayoutRecord> = Vec::new();
    for client in run.nodes() {
        let id = client.info().await?.id;
        layouts.extend(client.layout().await?);
        let digests = client.partitions().await?.into_iter().map(|digest| (digest.partition, digest)).collect();
        nodes.insert(id, Node { client, digests });
    }
    // A removed node keeps the last layout that it received.
    let Some(record) = layouts.into_iter().max_by_key(LayoutRecord::write_epoch) else { return Ok(found) };
    if record.next.is_some() {
        found.missing.push("a migration is still running".to_owned());
    }
    compare(&record.current, &nodes, &mut found).await?;
    Ok(found)
}

struct Node {
    client: NodeClient,
    digests: HashMap<PartitionId, PartitionDigest>,
}

async fn compare(layout: &Layout, nodes: &HashMap<NodeId, Node>, found: &mut Replicas) -> Result<(), ClientError> {
    let active = layout.nodes.iter().filter(|node| node.state == NodeState::Active).count();
    (found.epoch, found.nodes) = (layout.epoch.get(), active);
    found.expected = usize::from(layout.replicas).min(active);
    let partitions: BTreeSet<_> = nodes.values().flat_map(|node| node.digests.keys().copied()).collect();
    for partition in partitions {
        let replicas: Vec<_> = layout.replicas_of(partition).map(|node| node.id).collect();
        if replicas.len() != found.expected {
            found.missing.push(format!("partition {partition} has {} replicas in the layout", replicas.len()));
        }
        let other_nodes = nodes.iter().filter(|(id, _)| !replicas.contains(id));
        let others: Vec<_> = other_nodes.filter_map(|(_, node)| node.digests.get(&partition)).collect();
        found.surplus += others.iter().map(|digest| digest.blobs).sum::<u64>();
        let digests: Vec<_> = replicas.iter().map(|id| nodes.get(id)?.digests.get(&partition)).collect();
        if are_equal(&digests, &others) {
            let first_blobs = digests.first().copied().flatten().map_or(0, |digest| digest.blobs);
            found.partitions += usize::from(first_blobs > 0);
            found.blobs += first_blobs;
            continue;
        }
        compare_blobs(partition, &replicas, nodes, found).await?;
    }
    Ok(())
}

/// Returns true if the digests prove that all replicas of a partition are equal and that no other node has its blobs.
/// The digest of a node that is still reading its disk proves nothing.
fn are_equal(replicas: &[Option<&PartitionDigest>], others: &[&PartitionDigest]) -> bool {
    let is_read = replicas.iter().flatten().chain(others).all(|digest| !digest.unreadable);
    let have_same_digest =
        replicas.windows(2).all(|pair| pair[0].map(|one| one.digest) == pair[1].map(|one| one.digest));
    is_read && have_same_digest && others.iter().all(|digest| digest.blobs == 0)
}

/// Compares the blobs one by one. Blobs on other nodes must exist on the replicas, too.
async fn compare_blobs(
    partition: PartitionId,
    replicas: &[NodeId],
    nodes: &HashMap<NodeId, Node>,
    found: &mut Replicas,
) -> Result<(), ClientError> {
    let (mut all, mut deleted, mut inventories) = (Inventory::new(), BTreeSet::new(), Vec::new());
    for (id, node) in nodes {
        let (inventory, tombstones) = inventory(&node.client, partition).await?;
        all.extend(inventory.iter().map(|(key, hash)| (key.clone(), *hash)));
        deleted.extend(tombstones);
        if replicas.contains(id) {
            inventories.push((id, inventory));
        }
    }
    all.retain(|key, _| !deleted.contains(key));
    found.partitions += usize::from(!all.is_empty());
    found.blobs += all.len() as u64;
    for (key, hash) in &all {
        let copies = inventories.iter().filter(|(_, inventory)| inventory.get(key) == Some(hash)).count();
        if copies < found.expected {
            found.missing.push(format!("{key} of partition {partition} has {copies} of {} copies", found.expected));
        }
    }
    Ok(())
}

async fn inventory(client: &NodeClient, partition: PartitionId) -> Result<(Inventory, Vec<BlobKey>), ClientError> {
    let (mut inventory, mut deleted, mut cursor) = (Inventory::new(), Vec::new(), None);
    loop {
        let page = client.inventory(partition, cursor.as_deref()).await?;
        for entry in page.items {
            if entry.deleted {
                deleted.push(entry.key);
            } else {
                inventory.insert(entry.key, entry.hash);
            }
        }
        match page.next_cursor {
            Some(next) => cursor = Some(next),
            None => return Ok((inventory, deleted)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_that_still_read_their_disks_do_not_count_as_equal() {
        let digest = |unreadable| {
            let (partition, digest) = (PartitionId::new(0), BlobHash::from([0; 32]));
            PartitionDigest { partition, blobs: 0, bytes: 0, tombstones: 0, digest, unreadable }
        };
        let (read, unread) = (digest(false), digest(true));
        assert!(are_equal(&[Some(&read); 3], &[&read]));
        assert!(!are_equal(&[Some(&unread); 3], &[]));
        assert!(!are_equal(&[Some(&read); 3], &[&unread]));
    }
}
