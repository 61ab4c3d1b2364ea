//! The end of a run: all faults end, the ring must become stable, and then every key is checked on every node.

use std::{collections::BTreeMap, time::Duration};

use futures_util::{StreamExt as _, stream};
use triton_api::{BlobHash, NodeId, rest::layout::LayoutRecord};
use triton_client::{ClientError, NodeClient};
use triton_placement::partition_of;
use triton_ring::Ring;

use super::{
    blob_reader::fetch,
    expected_blobs::{BlobRun, BlobStatus, Entry},
};
use crate::{
    guarantee::Violation,
    replicas::{Replicas, settle},
};

/// Number of keys checked in parallel.
const KEYS_IN_FLIGHT: usize = 8;
const READ_TIMEOUT: Duration = Duration::from_secs(20);

/// Waits until the ring is stable, and checks every key.
pub(super) async fn wait_and_check(run: &BlobRun, ring: &Ring, deadline: Duration) -> Replicas {
    let mut wrong = Vec::new();
    let replicas = settle(run, deadline, async |is_stable| {
        // Reading a damaged copy moves it to quarantine, so it is missing until the repair has replaced it.
        if is_stable {
            wrong = check_nodes(run).await;
        }
        wrong.is_empty()
    })
    .await;
    for (violation, text) in wrong {
        run.violation(violation, &text);
    }
    check_through_ring(run, ring).await;
    replicas
}

/// Checks every key on every node of the layout, bypassing the ring.
async fn check_nodes(run: &BlobRun) -> Vec<(Violation, String)> {
    let (mut nodes, mut layouts) = (BTreeMap::new(), Vec::<LayoutRecord>::new());
    for client in run.nodes() {
        let (Ok(info), Ok(layout)) = (client.info().await, client.layout().await) else {
            return vec![(Violation::NotStable, "a node does not answer".to_owned())];
        };
        layouts.extend(layout);
        nodes.insert(info.id, client);
    }
    let Some(record) = layouts.into_iter().max_by_key(LayoutRecord::rank) else {
        return vec![(Violation::NotStable, "no node has received a layout".to_owned())];
    };
    let entries = run.records().entries.clone();
    let checks = entries.iter().map(|entry| check_key(entry, &record, &nodes));
    stream::iter(checks).buffer_unordered(KEYS_IN_FLIGHT).filter_map(async |wrong| wrong).collect().await
}

async fn check_key(
    entry: &Entry,
    record: &LayoutRecord,
    nodes: &BTreeMap<NodeId, NodeClient>,
) -> Option<(Violation, String)> {
    let key = &entry.key;
    let replicas: Vec<NodeId> = record.current.replicas_of(partition_of(key)).map(|replica| replica.id).collect();
    for (id, client) in nodes.iter().filter(|(id, _)| record.node(**id).is_some()) {
        let found = hash_on_node(client, entry).await;
        let wrong = match (entry.status, found) {
            (_, Err(error)) => Some((Violation::LostBlob, format!("cannot be read: {error}"))),
            (BlobStatus::Acknowledged, Ok(None)) if replicas.contains(id) => {
                Some((Violation::LostBlob, "is missing, although its write was acknowledged".to_owned()))
            }
            (BlobStatus::Deleted { .. }, Ok(Some(_))) => {
                Some((Violation::Resurrected, "is served, although its delete was acknowledged".to_owned()))
            }
            (_, Ok(Some(hash))) if hash != entry.hash => {
                Some((Violation::WrongBytes, format!("has the content {hash} instead of {}", entry.hash)))
            }
            _ => None,
        };
        if let Some((violation, text)) = wrong {
            let role = if replicas.contains(id) { "a replica" } else { "not a replica" };
            return Some((violation, format!("{key} on node {id}, {role} of partition {}: {text}", partition_of(key))));
        }
    }
    None
}

/// The hash of the bytes that the node actually sends. `None` if it reports that it has no copy.
async fn hash_on_node(client: &NodeClient, entry: &Entry) -> Result<Option<BlobHash>, ClientError> {
    let read = match client.get(&entry.key, None).await {
        Ok(read) => read,
        Err(error) if error.is_not_found() => return Ok(None),
        Err(error) => return Err(error),
    };
    let mut hasher = blake3::Hasher::new();
    let mut chunks = std::pin::pin!(read.into_stream());
    while let Some(chunk) = chunks.next().await {
        hasher.update(&chunk?);
    }
    Ok(Some(hasher.finalize().into()))
}

async fn check_through_ring(run: &BlobRun, ring: &Ring) {
    let entries = run.records().entries.clone();
    let reads = entries.iter().map(async |entry| {
        let read = tokio::time::timeout(READ_TIMEOUT, fetch(ring, &entry.key, None)).await;
        let wrong = match (entry.status, read) {
            (BlobStatus::Acknowledged, Ok(Ok(None))) => {
                Some((Violation::LostBlob, "is reported as missing".to_owned()))
            }
            (BlobStatus::Acknowledged, Ok(Err(error))) => Some((Violation::LostBlob, error.to_string())),
            (BlobStatus::Acknowledged, Err(_)) => Some((Violation::LostBlob, "got no answer".to_owned())),
            (BlobStatus::Deleted { .. }, Ok(Ok(Some(_)))) => {
                Some((Violation::Resurrected, "is served again".to_owned()))
            }
            (_, Ok(Ok(Some(bytes)))) if bytes != entry.content => {
                Some((Violation::WrongBytes, format!("{} B that differ from the written content", bytes.len())))
            }
            _ => None,
        };
        if let Some((violation, text)) = wrong {
            run.violation(violation, &format!("after the run, through the ring: {}: {text}", entry.key));
        }
    });
    stream::iter(reads).buffer_unordered(KEYS_IN_FLIGHT).collect::<()>().await;
}
