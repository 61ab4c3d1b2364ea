//! Collects the nodes' inventories for the search for orphans.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use tokio_util::sync::CancellationToken;
use triton_api::{
    BlobKey, NodeId, PartitionId, VideoId,
    rest::{layout::LayoutRecord, storage::DiskState},
};
use triton_client::{ClientError, NodeClient};

use super::{CANDIDATES_MAX, Copies, OrphanError, millis, references::References};
use crate::{Cluster, migration::fence::is_marked_down};

/// The pause between two partitions, because this work is not urgent.
const PAUSE: Duration = Duration::from_millis(2);

/// The number of times that a failed request is repeated, and the pause before each.
const RETRIES_MAX: u32 = 2;
const RETRY_PAUSE: Duration = Duration::from_millis(500);
/// If more partitions fail one after the other, a node is gone, and the run ends.
const FAILURES_IN_A_ROW_MAX: u32 = 16;

/// A younger original may belong to an upload that began after the earlier snapshot, and that is being discarded.
pub(super) const LOST_AGE_MS_MIN: u64 = 10 * 60 * 1000;

/// The content of all nodes.
#[derive(Debug, Default)]
pub(crate) struct Inventories {
    pub(crate) blobs: usize,
    /// Blobs that all their replicas have, with all copies older than the minimum age. Limited to [`CANDIDATES_MAX`].
    pub(crate) old: Copies,
    /// Blobs that were moved aside before.
    pub(crate) aside: Copies,
    /// Videos with an original, but without a record in the earlier snapshot. Limited to [`CANDIDATES_MAX`].
    pub(crate) lost: BTreeSet<VideoId>,
    /// The first reason for which a partition was left out.
    pub(crate) failure: Option<OrphanError>,
}

/// The blobs of one partition: the age of the youngest copy in milliseconds, and the nodes with a copy.
type PartitionBlobs = BTreeMap<BlobKey, (u64, Vec<NodeId>)>;

impl Inventories {
    /// Adds a partition. Blobs that metadata referred to in the earlier snapshot are only counted, to save memory. So
    /// are blobs that a replica lacks: repair is about to copy them there, and that copy would be young.
    fn add(&mut self, found: PartitionBlobs, replicas: &[NodeId], age_ms_min: u64, earlier: &References) {
        self.blobs += found.len();
        for (key, (age_ms, on)) in found {
            if !replicas.iter().all(|replica| on.contains(replica)) {
                continue;
            }
            if age_ms >= age_ms_min.min(LOST_AGE_MS_MIN) && self.lost.len() < CANDIDATES_MAX {
                self.lost.extend(earlier.lost_original(&key));
            }
            if age_ms >= age_ms_min && earlier.is_orphan(&key) && self.old.len() < CANDIDATES_MAX {
                self.old.insert(key, on);
            }
        }
    }
}

impl Cluster {
    /// Reads the inventories of all nodes, one partition after the other. Leaves out partitions that a node cannot list.
    pub(crate) async fn read_inventories(
        &self,
        record: &LayoutRecord,
        earlier: &References,
        stop: &CancellationToken,
    ) -> Result<Inventories, OrphanError> {
        let nodes: Vec<(NodeId, NodeClient)> = record
            .nodes()
            .into_iter()
            .filter(|node| !is_marked_down(record, node.id))
            .map(|node| (node.id, NodeClient::of(&self.inner.caller, node)))
            .collect();
        let mut inventories = Inventories::default();
        for (id, client) in &nodes {
            // A read-only node cannot move orphans, and repair would copy them back to the other nodes.
            let info = retried(|| client.info()).await.map_err(|error| OrphanError::NodeFailed(*id, error))?;
            if info.disk == DiskState::ReadOnly {
                return Err(OrphanError::ReadOnly(*id));
            }
            let aside = keys_moved_aside(client).await.map_err(|error| OrphanError::NodeFailed(*id, error))?;
            for key in aside {
                inventories.aside.entry(key).or_default().push(*id);
            }
        }
        let mut nodes_with_blobs: Vec<(NodeId, &NodeClient, BTreeSet<PartitionId>)> = Vec::new();
        for (id, client) in &nodes {
            let digests = retried(|| client.partitions()).await.map_err(|error| OrphanError::NodeFailed(*id, error))?;
            // Partitions with an unreadable digest are included, because their inventory returns the reason.
            let partitions = digests.into_iter().filter(|d| d.blobs > 0 || d.unreadable).map(|digest| digest.partition);
            nodes_with_blobs.push((*id, client, partitions.collect()));
        }
        let age_ms_min = millis(self.inner.settings.orphan_age);
        let partitions: BTreeSet<PartitionId> =
            nodes_with_blobs.iter().flat_map(|(.., found)| found).copied().collect();
        let mut failures_in_a_row = 0;
        for partition in partitions {
            let asked = nodes_with_blobs.iter().filter(|(.., partitions)| partitions.contains(&partition));
            let asked: Vec<_> = asked.map(|(id, client, _)| (*id, *client)).collect();
            match stop.run_until_cancelled(partition_blobs(&asked, partition)).await.ok_or(OrphanError::Stopped)? {
                Ok(found) => {
                    let replicas = record.current.replicas_of(partition).map(|node| node.id);
                    let replicas = replicas.filter(|id| !is_marked_down(record, *id));
                    inventories.add(found, &replicas.collect::<Vec<_>>(), age_ms_min, earlier);
                    failures_in_a_row = 0;
                }
                Err(error) if failures_in_a_row == FAILURES_IN_A_ROW_MAX => return Err(error),
                Err(error) => {
                    inventories.failure.get_or_insert(error);
                    failures_in_a_row += 1;
                }
            }
            tokio::select! {
                () = stop.cancelled() => return Err(OrphanError::Stopped),
                () = tokio::time::sleep(PAUSE) => {}
            }
        }
        Ok(inventories)
    }
}

async fn partition_blobs(
    nodes: &[(NodeId, &NodeClient)],
    partition: PartitionId,
) -> Result<PartitionBlobs, OrphanError> {
    let mut found = PartitionBlobs::new();
    for (id, client) in nodes {
        for (key, age_ms) in blobs(client, partition).await.map_err(|error| OrphanError::NodeFailed(*id, error))? {
            let entry = found.entry(key).or_insert((u64::MAX, Vec::new()));
            entry.0 = entry.0.min(age_ms);
            entry.1.push(*id);
        }
    }
    Ok(found)
}

/// Repeats a failed request, unless it has already used up its time limit.
async fn retried<T, F: Future<Output = Result<T, ClientError>>>(request: impl Fn() -> F) -> Result<T, ClientError> {
    for _ in 0..RETRIES_MAX {
        match request().await {
            outcome @ (Ok(_) | Err(ClientError::Timeout { .. })) => return outcome,
            Err(error) => tracing::debug!(%error, "the search for orphans repeats a request"),
        }
        tokio::time::sleep(RETRY_PAUSE).await;
    }
    request().await
}

async fn keys_moved_aside(client: &NodeClient) -> Result<Vec<BlobKey>, ClientError> {
    let (mut keys, mut cursor) = (Vec::new(), None::<String>);
    loop {
        let page = retried(|| client.orphans(cursor.as_deref())).await?;
        keys.extend(page.items.into_iter().map(|orphan| orphan.key));
        match page.next_cursor {
            // A cursor that does not grow would cause an endless loop.
            Some(next) if cursor.as_ref() < Some(&next) => cursor = Some(next),
            _ => return Ok(keys),
        }
    }
}

/// The blobs of a partition, with their ages in milliseconds.
async fn blobs(client: &NodeClient, partition: PartitionId) -> Result<Vec<(BlobKey, u64)>, ClientError> {
    let (mut found, mut cursor) = (Vec::new(), None::<String>);
    loop {
        let page = retried(|| client.inventory(partition, cursor.as_deref())).await?;
        let blobs = page.items.into_iter().filter(|entry| !entry.deleted);
        found.extend(blobs.map(|entry| (entry.key, entry.age_ms)));
        match page.next_cursor {
            Some(next) if cursor.as_ref() < Some(&next) => cursor = Some(next),
            _ => return Ok(found),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::str::FromStr as _;

    use super::*;

    #[test]
    fn blob_is_old_when_every_replica_has_it_and_no_copy_is_young() {
        let node = NodeId::from_u128;
        let replicas = [node(1), node(2), node(3)];
        let referenced = VideoId::generate();
        let key = |id: VideoId| BlobKey::from_str(&format!("v/{id}/1/a")).unwrap();
        let cases = [
            (VideoId::generate(), 10, vec![node(1), node(2), node(3)], true),
            (VideoId::generate(), 10, vec![node(3), node(9), node(2), node(1)], true),
            (VideoId::generate(), 9, vec![node(1), node(2), node(3)], false),
            (VideoId::generate(), 10, vec![node(1), node(3), node(9)], false),
            (referenced, 10, vec![node(1), node(2), node(3)], false),
        ];
        let found = cases.iter().map(|(id, age_ms, on, _)| (key(*id), (*age_ms, on.clone())));
        let mut inventories = Inventories::default();
        inventories.add(found.collect(), &replicas, 10, &References::all_of(referenced));
        assert_eq!(inventories.blobs, cases.len());
        for (id, age_ms, on, expected) in cases {
            assert_eq!(inventories.old.contains_key(&key(id)), expected, "{age_ms} ms on {on:?}");
        }
    }
}
