//! Renumbers a layout that was restored from a backup of the metadata.
//!
//! The nodes may know newer layouts than the backup, and refuse all changes of older epochs. The leader therefore gives
//! the restored layout newer epochs than the nodes know.

use std::collections::BTreeMap;

use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use triton_api::{
    Epoch, NodeId,
    rest::{
        cluster::NodeHealth,
        layout::{LayoutNode, LayoutRecord, NodeState},
    },
};
use triton_client::NodeClient;
use triton_http::background::BackgroundWork;
use triton_metadata::journal::Change;
use triton_records::RecordKey;

use super::node_health::NodeStatus;
use crate::{Cluster, error::ClusterError, migration::transitions};

/// Compares the epochs after each round of probes while this process leads.
pub(crate) struct RestoredLayout {
    cluster: Cluster,
    health: watch::Receiver<BTreeMap<NodeId, NodeStatus>>,
    /// True once a restored layout was renumbered while all nodes answered. If they know a newer layout after that, it
    /// comes from another installation, and the two must not take the nodes from each other for ever.
    is_finished: bool,
}

impl RestoredLayout {
    pub(crate) fn new(cluster: Cluster) -> Self {
        let mut health = cluster.inner.health.subscribe();
        // The first round uses the probes of the start.
        health.mark_changed();
        Self { cluster, health, is_finished: false }
    }
}

impl BackgroundWork for RestoredLayout {
    const NAME: &'static str = "renumber a restored layout";

    async fn wait(&mut self) {
        self.health.changed().await.ok();
    }

    async fn work(&mut self, _: &CancellationToken) {
        if self.is_finished {
            return;
        }
        match self.cluster.renumber_restored_layout().await {
            Ok(is_finished) => self.is_finished = is_finished,
            Err(error) => {
                tracing::error!(%error, "the restored layout cannot get a newer epoch now, and this will be retried");
            }
        }
    }
}

impl Cluster {
    /// Commits the layout with newer epochs if a node is ahead of it. Returns true only if it did so, all nodes
    /// answered, and none of them is still ahead.
    async fn renumber_restored_layout(&self) -> Result<bool, ClusterError> {
        // The copy in memory never goes back, so it would hide a restore that happens while this process runs.
        let stored = self.records.layout().await?.ok_or(ClusterError::NoLayout)?.value;
        // A node that does not answer may know an even newer layout.
        let answers = |node: &LayoutNode| self.inner.health.health(node) == NodeHealth::Up;
        let all_answer = stored.nodes().into_iter().all(|node| node.state == NodeState::Down || answers(node));
        let probed_epoch = |node: &LayoutNode| self.inner.health.status(node).observation().epoch;
        let newest_probed = stored.nodes().into_iter().filter_map(probed_epoch).max();
        let Some(newest) = self.newer_rank(&stored).await else { return Ok(false) };
        let (newest_write_epoch, _) = newest;
        let deciding = self.records.decide(|state| {
            let restored = &state.layout.value;
            // Another process has committed the newer layout, and its record has arrived here meanwhile.
            if restored.rank() >= newest {
                return Ok((None, None));
            }
            let record = transitions::with_epochs_after(restored.clone(), newest_write_epoch);
            let mut change = Change::new().put(RecordKey::layout(), state.expect_layout(), &record)?;
            if let Some(migration) = state.migration() {
                let migration = migration.clone().with_epochs_of(&record);
                change = change.put(RecordKey::migration(), state.expect_migration(), &migration)?;
            }
            Ok((Some(record.write_epoch()), Some(change)))
        });
        let new_epoch = deciding.await?;
        if let Some(epoch) = new_epoch {
            tracing::warn!(
                known = %newest_write_epoch, %epoch,
                "the metadata was restored from a backup, but the nodes know a newer layout: the restored one gets a \
                 newer epoch. Run `tritonctl node add` for each node that has joined since the backup"
            );
        }
        self.refresh().await?;
        // If the layout of a node could not be read, its epoch may still be newer.
        Ok(all_answer && new_epoch.is_some_and(|new| newest_probed.is_none_or(|probed| new > probed)))
    }

    /// The rank of the newest layout of this cluster that its nodes know, if the record is older.
    async fn newer_rank(&self, record: &LayoutRecord) -> Option<(Epoch, Epoch)> {
        let mut newest = None;
        for node in record.nodes() {
            // Compare with the current epoch, not the write epoch: a node may know that the migration has ended.
            if self.inner.health.status(node).observation().epoch <= Some(record.current.epoch) {
                continue;
            }
            let client = NodeClient::of(&self.inner.caller, node);
            if let Ok(Some(known)) = client.layout().await
                && known.rank() > record.rank()
                && is_same_cluster(record, &known)
            {
                newest = newest.max(Some(known.rank()));
            }
        }
        newest
    }
}

/// Returns true if a newer layout comes from the same cluster as the record.
///
/// After an import, the nodes belong to another installation. If the former one starts again by mistake, it must not
/// take them back: it would remove new content as orphans. New nodes are always added at the end, so the layout of the
/// other installation begins with a node that is unknown here.
fn is_same_cluster(record: &LayoutRecord, newer: &LayoutRecord) -> bool {
    newer.current.nodes.first().is_some_and(|first| record.node(first.id).is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::node;

    #[test]
    fn nodes_of_another_installation_are_not_taken_back() {
        let record = |nodes: &[u16]| {
            let nodes = nodes.iter().map(|n| node(*n)).collect();
            LayoutRecord::settled(triton_placement::build::first(nodes, 3).unwrap())
        };
        let restored = record(&[1, 2, 3]);
        assert!(is_same_cluster(&restored, &record(&[2, 3, 4])));
        assert!(!is_same_cluster(&restored, &record(&[8, 1, 2, 3])));
    }
}
