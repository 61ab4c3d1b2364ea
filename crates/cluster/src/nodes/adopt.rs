//! Storage nodes of another installation join this one together with their content.
//!
//! They join without any partition. Readers still find their content, because they ask other nodes if no replica has a
//! blob. Repair moves it to the replicas and then empties these nodes.

use triton_api::{
    Epoch, NodeUrl,
    rest::{
        layout::{Layout, LayoutNode, LayoutRecord, NodeState},
        storage::NodeInfo,
    },
};
use triton_metadata::journal::Change;
use triton_records::RecordKey;

use super::reachability::check_reachable;
use crate::{Cluster, cluster_records::State, error::ClusterError, migration::transitions};

/// A node that has reported its id.
#[derive(Debug, Clone)]
struct IdentifiedNode {
    node: LayoutNode,
    /// The newest epoch that the node knows.
    epoch: Option<Epoch>,
}

impl Cluster {
    /// Adds the unknown nodes of another installation's layout, and returns their number.
    ///
    /// Asks each node for its id, at the addresses in `urls` or at those in the other layout.
    ///
    /// # Errors
    /// Fails if a node does not answer, if another node answers at its address, or while a migration is running.
    pub async fn adopt_nodes(&self, other: &LayoutRecord, urls: &[NodeUrl]) -> Result<u64, ClusterError> {
        match (self.inner.bucket.is_some(), other.nodes().is_empty()) {
            (true, true) => return Ok(0),
            (false, false) => {}
            _ => {
                return Err(ClusterError::Refused(
                    "One of the two installations keeps its videos in S3, and the other one on storage nodes. Move one \
                     with `web-svc move-storage` first, or use a backup."
                        .to_owned(),
                ));
            }
        }
        let state = self.records.state().await?;
        let wanted = unknown_nodes(&state.layout.value, other);
        let found = self.identify_nodes(other, wanted, urls).await?;
        if found.is_empty() {
            return Ok(0);
        }
        let joining = found.iter().map(|found| &found.node);
        let all: Vec<_> = state.layout.value.current.nodes.iter().chain(joining.clone()).cloned().collect();
        for node in joining {
            self.check_tls(node, &all).await?;
        }
        let added = self
            .records
            .decide(|state| {
                let Some(record) = with_nodes(&state.layout.value, other.write_epoch(), &found) else {
                    return Ok((0, None));
                };
                check(state, &record.current)?;
                let change = Change::new()
                    .put(RecordKey::layout(), state.expect_layout(), &record)?
                    .require(RecordKey::migration(), state.expect_migration());
                Ok((record.current.nodes.len() - state.layout.value.current.nodes.len(), Some(change)))
            })
            .await?;
        self.refresh().await?;
        let record = self.layout_record();
        // The leader does this too when it sees the record, but the import needs the content to be readable
        // immediately.
        self.inner.announcer.announce(&record).await;
        self.probe().await;
        tracing::info!(added, epoch = %record.write_epoch(), "nodes of another installation have joined");
        Ok(u64::try_from(added).unwrap_or(u64::MAX))
    }

    async fn identify_nodes(
        &self,
        other: &LayoutRecord,
        wanted: Vec<LayoutNode>,
        urls: &[NodeUrl],
    ) -> Result<Vec<IdentifiedNode>, ClusterError> {
        let mut identified: Vec<(NodeUrl, NodeInfo)> = Vec::with_capacity(urls.len());
        for url in urls {
            let (info, _) = self.greet(url, other.has_tls()).await?;
            if other.node(info.id).is_none() {
                return Err(ClusterError::Invalid(format!(
                    "Node {} answers at {url}, but it does not belong to the exported installation.",
                    info.id
                )));
            }
            identified.push((url.clone(), info));
        }
        let mut found = Vec::with_capacity(wanted.len());
        for node in wanted {
            let (url, info) = match identified.iter().find(|(_, info)| info.id == node.id) {
                Some((url, info)) => (url.clone(), info.clone()),
                None => (node.url.clone(), self.expect_node(&node).await?),
            };
            let node = LayoutNode { url, state: NodeState::Draining, ..node };
            found.push(IdentifiedNode { node, epoch: info.epoch });
        }
        Ok(found)
    }

    async fn expect_node(&self, node: &LayoutNode) -> Result<NodeInfo, ClusterError> {
        let advice = "Start it (`storage-svc --listen ADDR DIR`) and give its address with `--node URL`, or leave out \
                      the content of the exported installation with `--without-nodes`.";
        match self.greet(&node.url, node.tls).await.map(|(info, _)| info) {
            Ok(info) if info.id == node.id => Ok(info),
            Ok(info) => Err(ClusterError::Invalid(format!(
                "Node {} of the exported installation is no longer at {}: node {} answers there. {advice}",
                node.id, node.url, info.id
            ))),
            Err(ClusterError::NoAnswer { source, .. }) => Err(ClusterError::Invalid(format!(
                "Node {} of the exported installation does not answer at {} ({source}). {advice}",
                node.id, node.url
            ))),
            Err(error) => Err(error),
        }
    }
}

/// The unknown nodes of another installation, without those that it has marked down.
fn unknown_nodes(record: &LayoutRecord, other: &LayoutRecord) -> Vec<LayoutNode> {
    let not_down = other.nodes().into_iter().filter(|node| node.state != NodeState::Down);
    not_down.filter(|node| record.node(node.id).is_none()).cloned().collect()
}

/// The layout with the found nodes, or `None` if all of them are part of it already. Its epoch is newer than any that
/// this installation, the other one or its nodes know, so every node accepts it.
fn with_nodes(record: &LayoutRecord, other: Epoch, found: &[IdentifiedNode]) -> Option<LayoutRecord> {
    let mut layout = record.current.clone();
    layout.nodes.extend(found.iter().map(|found| &found.node).filter(|node| record.node(node.id).is_none()).cloned());
    if layout.nodes.len() == record.current.nodes.len() {
        return None;
    }
    let known = found.iter().filter_map(|found| found.epoch);
    let newest = known.fold(other.max(record.write_epoch()), Epoch::max);
    Some(LayoutRecord::settled(transitions::with_epoch(layout, newest.next())))
}

fn check(state: &State, layout: &Layout) -> Result<(), ClusterError> {
    if state.migration.is_some() || state.layout.value.next.is_some() {
        return Err(ClusterError::Refused("A migration is running: wait until it ends, or abort it.".to_owned()));
    }
    check_reachable(&layout.nodes)?;
    Ok(triton_placement::verify(layout)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{layout_of, node};

    fn record(nodes: u16) -> LayoutRecord {
        LayoutRecord::settled(layout_of(nodes, 3))
    }

    fn found(n: u16, epoch: u64) -> IdentifiedNode {
        let node = LayoutNode { state: NodeState::Draining, ..node(n) };
        IdentifiedNode { node, epoch: Some(Epoch::new(epoch)) }
    }

    #[test]
    fn nodes_join_without_a_partition_at_a_new_epoch() {
        let existing = record(3);
        for (others_epoch, nodes_epoch, expected) in [(1, 1, 2), (7, 1, 8), (1, 9, 10)] {
            let found_nodes = [found(8, nodes_epoch), found(9, 1)];
            let joined = with_nodes(&existing, Epoch::new(others_epoch), &found_nodes).unwrap();
            assert_eq!((joined.current.epoch.get(), joined.current.nodes.len()), (expected, 5));
            assert_eq!((joined.current.partitions_of(node(8).id), &joined.current.table), (0, &existing.current.table));
            triton_placement::verify(&joined.current).unwrap();
            assert_eq!(with_nodes(&joined, Epoch::new(1), &[found(8, 1), found(9, 1)]), None);
        }
    }

    #[test]
    fn only_unknown_nodes_that_are_not_down_are_added() {
        let mut other = record(5);
        other.current.nodes[4].state = NodeState::Down;
        let wanted: Vec<_> = unknown_nodes(&record(3), &other).into_iter().map(|node| node.id).collect();
        assert_eq!(wanted, [node(4).id]);
    }
}
