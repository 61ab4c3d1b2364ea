//! Lets nodes pull and release partitions in bounded steps.

use std::{
    collections::BTreeSet,
    sync::atomic::{AtomicU64, Ordering},
};

use thiserror::Error;
use tokio_util::sync::CancellationToken;
use triton_api::{
    BlobKey, Epoch, NodeId, PartitionId,
    rest::{
        cluster::NodeHealth,
        layout::LayoutRecord,
        storage::{PullRequest, ReleaseReport, ReleaseRequest},
    },
};
use triton_client::{Caller, ClientError, NodeClient};
use triton_http::{MigrationStep, rate_limit::RateLimit};

use super::{
    cursor::{CURSORS_MAX, Route},
    migration_progress::MigrationProgress,
};
use crate::{
    nodes::node_health::HealthBoard,
    repair::{partition_tasks::Pull, task_queue::TASKS_PER_NODE_MAX},
};

/// The payload bytes of one step. This limits the work that is repeated after a node fails. A disk with a few hundred
/// kilobytes per second still finishes a step before its deadline.
const STEP_BYTES_MAX: u64 = 16 * 1024 * 1024;

/// The number of partitions that the whole cluster works on at once. The rate limit counts a step only at its end, so
/// many steps at once would exceed a low limit for a long time.
pub(crate) fn partitions_in_flight_max(copy_rate_limit: &RateLimit) -> usize {
    let steps_per_second = copy_rate_limit.step_bytes(u64::MAX) / STEP_BYTES_MAX;
    usize::try_from(steps_per_second).unwrap_or(usize::MAX).clamp(TASKS_PER_NODE_MAX, CURSORS_MAX)
}

/// Records the progress of a pull, and provides the cursor at which it starts.
pub(crate) enum PullProgress<'a> {
    /// A migration: progress is saved and survives a restart.
    Migration(&'a MigrationProgress),
    /// A repair: only the bytes are counted.
    Repair(&'a AtomicU64),
}

impl PullProgress<'_> {
    fn cursor(&self, route: Route) -> Option<String> {
        match self {
            Self::Migration(progress) => progress.cursor(route),
            Self::Repair(_) => None,
        }
    }

    fn set_cursor(&self, route: Route, cursor: Option<String>) {
        match self {
            Self::Migration(progress) => progress.set_cursor(route, cursor),
            Self::Repair(_) => {}
        }
    }

    fn add_copied(&self, bytes: u64) {
        match self {
            Self::Migration(progress) => progress.add_copied(bytes),
            Self::Repair(copied) => {
                copied.fetch_add(bytes, Ordering::Relaxed);
                metrics::counter!("triton_repair_bytes_total").increment(bytes);
            }
        }
    }
}

/// The reasons why a node did not pull or release a partition.
#[derive(Debug, Error)]
pub(crate) enum PartitionError {
    /// The work was told to stop.
    #[error("stopped on request")]
    Stopped,
    /// A node is not in the layout.
    #[error("node {0} is not in the layout")]
    UnknownNode(NodeId),
    /// A node does not answer any more.
    #[error("node {0} is down")]
    Down(NodeId),
    /// A pull failed.
    #[error("node {to} cannot pull partition {partition} from node {from}: {source}")]
    Pull {
        to: NodeId,
        from: NodeId,
        partition: PartitionId,
        #[source]
        source: Box<ClientError>,
    },
    /// No source could deliver some of the blobs.
    #[error("node {to} could not copy {keys} blobs of partition {partition}, for example {first}")]
    Undelivered { to: NodeId, partition: PartitionId, keys: usize, first: BlobKey },
    /// A release failed.
    #[error("node {node} cannot release partition {partition}: {source}")]
    Release {
        node: NodeId,
        partition: PartitionId,
        #[source]
        source: Box<ClientError>,
    },
}

/// Lets the nodes of one layout record pull and release partitions.
#[derive(Clone)]
pub(crate) struct PartitionClient<'a> {
    pub(crate) caller: &'a Caller,
    pub(crate) copy_rate_limit: &'a RateLimit,
    pub(crate) health: &'a HealthBoard,
    pub(crate) record: &'a LayoutRecord,
    /// Stops the work between two steps.
    pub(crate) stop: &'a CancellationToken,
}

impl PartitionClient<'_> {
    /// Returns an error for a node that went down after the work was planned. Otherwise each partition would wait for
    /// its timeout; the next round tries again.
    fn client(&self, id: NodeId) -> Result<NodeClient, PartitionError> {
        let node = self.record.node(id).ok_or(PartitionError::UnknownNode(id))?;
        if self.health.health(node) == NodeHealth::Down {
            return Err(PartitionError::Down(id));
        }
        Ok(NodeClient::of(self.caller, node))
    }

    /// Runs all pulls of a partition, and returns the first error. A failing node does not keep the others from their
    /// copies.
    pub(crate) async fn pull_all(
        &self,
        partition: PartitionId,
        pulls: &[Pull],
        progress: &PullProgress<'_>,
    ) -> Result<(), PartitionError> {
        let mut outcome = Ok(());
        for pull in pulls {
            let pulled = self.pull(partition, pull, progress).await;
            outcome = outcome.and(pulled);
        }
        outcome
    }

    /// Copies everything that the sources have and the node lacks, step by step. Reports each step to `progress`.
    ///
    /// It pulls from one node of each group. The other nodes of the group deliver the blobs that this one cannot.
    async fn pull(
        &self,
        partition: PartitionId,
        Pull { to, sources }: &Pull,
        progress: &PullProgress<'_>,
    ) -> Result<(), PartitionError> {
        let mut undelivered = BTreeSet::new();
        for group in sources {
            let mut outcome = Ok(BTreeSet::new());
            for from in group {
                outcome = self.pull_from(Route { partition, to: *to, from: *from }, progress).await;
                match &outcome {
                    Ok(failed) if failed.is_empty() => break,
                    Err(PartitionError::Stopped) => return Err(PartitionError::Stopped),
                    _ => {}
                }
            }
            undelivered.extend(outcome?);
        }
        self.check_delivered(partition, *to, undelivered).await
    }

    /// Pulls from one source to the end of its inventory. Returns the keys that the source listed but could not
    /// deliver.
    async fn pull_from(&self, route: Route, progress: &PullProgress<'_>) -> Result<BTreeSet<BlobKey>, PartitionError> {
        let Route { partition, to, from } = route;
        self.client(from)?;
        let client = self.client(to)?;
        let bytes_max = self.copy_rate_limit.step_bytes(STEP_BYTES_MAX);
        let cursor = progress.cursor(route);
        let mut step = PullRequest { from, epoch: self.record.write_epoch(), cursor, bytes_max };
        let mut failed = BTreeSet::new();
        MigrationStep::PullBegun.reached();
        loop {
            if self.stop.is_cancelled() {
                return Err(PartitionError::Stopped);
            }
            let report = client.pull(partition, &step).await;
            let report =
                report.map_err(|source| PartitionError::Pull { to, from, partition, source: Box::new(source) })?;
            MigrationStep::PullPageDone.reached();
            progress.add_copied(report.bytes_copied);
            failed.extend(report.failed);
            // Later pulls start after the cursor, so it must not move past blobs that are still missing.
            if failed.is_empty() {
                progress.set_cursor(route, report.next_cursor.clone());
            }
            // The limit counts the bytes even if this wait is cancelled.
            tokio::select! {
                () = self.copy_rate_limit.spend(report.bytes_copied) => {}
                () = self.stop.cancelled() => {}
            }
            // Pages are sorted by key, so a cursor that does not grow would cause an endless loop.
            match report.next_cursor {
                Some(next) if step.cursor.as_ref() < Some(&next) => step.cursor = Some(next),
                _ => return Ok(failed),
            }
        }
    }

    /// Fails if the node lacks a key that one source could not deliver. Another source may have delivered it.
    async fn check_delivered(
        &self,
        partition: PartitionId,
        to: NodeId,
        undelivered: BTreeSet<BlobKey>,
    ) -> Result<(), PartitionError> {
        let client = self.client(to)?;
        let mut missing = Vec::new();
        for key in undelivered {
            if client.head(&key).await.is_err_and(|error| !error.is_deleted()) {
                missing.push(key);
            }
        }
        match missing.first() {
            None => Ok(()),
            Some(first) => {
                Err(PartitionError::Undelivered { to, partition, keys: missing.len(), first: first.clone() })
            }
        }
    }

    /// Removes the copies that all replicas have from a node that is not a replica.
    pub(crate) async fn release(
        &self,
        partition: PartitionId,
        node: NodeId,
        epoch: Epoch,
    ) -> Result<ReleaseReport, PartitionError> {
        let client = self.client(node)?;
        let failed = |source| PartitionError::Release { node, partition, source: Box::new(source) };
        let report = client.release(partition, &ReleaseRequest { epoch }).await.map_err(failed)?;
        MigrationStep::ReleasePageDone.reached();
        metrics::counter!("triton_reclaimed_bytes_total").increment(report.bytes_released);
        if report.blobs_kept > 0 {
            self.delete_tombstoned(partition, node, epoch).await?;
        }
        Ok(report)
    }

    /// Deletes blobs from a node that is not a replica if the replicas have tombstones for them. A deletion just before
    /// the release reaches the replicas only, and no replica would ever confirm such a blob.
    async fn delete_tombstoned(
        &self,
        partition: PartitionId,
        node: NodeId,
        epoch: Epoch,
    ) -> Result<(), PartitionError> {
        let failed = |source| PartitionError::Release { node, partition, source: Box::new(source) };
        let kept = self.inventory(partition, node).await.map_err(failed)?;
        let mut deleted = BTreeSet::new();
        for replica in self.record.current.replicas_of(partition) {
            deleted.extend(self.inventory(partition, replica.id).await.map_err(failed)?.1);
        }
        let client = self.client(node)?;
        for key in kept.0.intersection(&deleted) {
            client.delete(key, epoch).await.map_err(failed)?;
        }
        Ok(())
    }

    /// The blobs and the tombstones of a partition on a node.
    async fn inventory(
        &self,
        partition: PartitionId,
        node: NodeId,
    ) -> Result<(BTreeSet<BlobKey>, BTreeSet<BlobKey>), ClientError> {
        let (mut blobs, mut deleted) = (BTreeSet::new(), BTreeSet::new());
        let Some(node) = self.record.node(node) else { return Ok((blobs, deleted)) };
        let client = NodeClient::of(self.caller, node);
        let mut cursor: Option<String> = None;
        loop {
            let page = client.inventory(partition, cursor.as_deref()).await?;
            for entry in page.items {
                let set = if entry.deleted { &mut deleted } else { &mut blobs };
                set.insert(entry.key);
            }
            match page.next_cursor {
                Some(next) if cursor.as_ref() < Some(&next) => cursor = Some(next),
                _ => return Ok((blobs, deleted)),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{layout_of, node};

    #[test]
    fn low_rate_limit_allows_only_a_few_partitions_at_once() {
        let limits = [1_000_000, 0].map(|rate| RateLimit::new(std::num::NonZeroU64::new(rate)));
        assert_eq!(limits.each_ref().map(partitions_in_flight_max), [4, 64]);
    }

    #[tokio::test]
    async fn pulls_and_releases_fail_immediately_for_a_node_that_went_down() {
        let record = LayoutRecord::settled(layout_of(4, 3));
        let (caller, copy_rate_limit, stop) =
            (Caller::untraced(None).unwrap(), RateLimit::new(None), CancellationToken::new());
        let (to, from, partition) = (node(1).id, node(2).id, PartitionId::new(0));
        for down in [to, from] {
            let health = HealthBoard::new();
            let partitions = PartitionClient {
                caller: &caller,
                copy_rate_limit: &copy_rate_limit,
                health: &health,
                record: &record,
                stop: &stop,
            };
            for _ in 0..3 {
                health.record_probes(&record, vec![(down, Err(crate::nodes::node_health::Miss::Silence))]);
            }
            let copied = AtomicU64::new(0);
            let pull = Pull { to, sources: vec![vec![from]] };
            let outcome = partitions.pull(partition, &pull, &PullProgress::Repair(&copied)).await;
            assert!(matches!(outcome, Err(PartitionError::Down(id)) if id == down), "{outcome:?}");
            let outcome = partitions.release(partition, down, record.current.epoch).await;
            assert!(matches!(outcome, Err(PartitionError::Down(id)) if id == down));
        }
    }
}
