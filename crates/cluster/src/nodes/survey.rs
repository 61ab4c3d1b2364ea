//! Finds out which nodes really have each partition now. The layout only says which ones should have it.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use tokio::time::sleep;
use triton_api::{
    NodeId, PartitionId,
    rest::{
        cluster::Node,
        layout::{Layout, LayoutRecord, PARTITIONS},
    },
};

use crate::{
    Cluster,
    error::ClusterError,
    planning::outlook::Outlook,
    repair::{digest_comparison::DigestComparison, partition_tasks::repair_tasks},
};

/// The time after which a write in progress has usually reached all of its replicas.
pub(crate) const WRITE_TIME: Duration = Duration::from_millis(300);
/// The longest wait for a node. People wait for a survey, especially when a disk hangs.
const DIGESTS_TIMEOUT: Duration = Duration::from_secs(4);

/// The nodes and their content at about one moment.
#[derive(Debug, Clone)]
pub struct Survey {
    /// The layout record.
    pub layout: Arc<LayoutRecord>,
    /// The nodes of the layout, without those that are only staged to join.
    pub nodes: Vec<Node>,
    /// The copies of each partition, in the order of the layout's table.
    pub partitions: Vec<PartitionCopies>,
    /// The time after which other nodes may replace a node that is down; `None` if they never do.
    pub replace_after: Option<Duration>,
    /// The failure that the cluster would survive, and the faults that it cannot mend by itself.
    pub outlook: Outlook,
}

/// The copies of one partition on the nodes that answer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PartitionCopies {
    /// The nodes that can read the partition, even if they have nothing of it.
    pub readable_on: BTreeSet<NodeId>,
    /// The nodes that have blobs of the partition. The nodes of one group have equal content.
    pub groups: Vec<BTreeSet<NodeId>>,
    /// The payload bytes of the largest copy.
    pub bytes: u64,
    /// True if a replica that answers lacks something, or if another node has copies to hand over.
    pub needs_repair: bool,
}

impl Cluster {
    /// Asks all nodes for the digests of their content.
    pub async fn survey(&self) -> Result<Survey, ClusterError> {
        let layout = self.layout_record();
        if self.inner.bucket.is_some() {
            return Ok(Survey {
                layout,
                nodes: Vec::new(),
                partitions: Vec::new(),
                replace_after: None,
                outlook: Outlook::default(),
            });
        }
        let compare = || self.inner.announcer.compare_digests_within(&layout, &self.inner.health, DIGESTS_TIMEOUT);
        let comparison = compare().await;
        let mut partitions = copies(&layout.current, &comparison);
        let mut in_flux = BTreeSet::new();
        if layout.next.is_none() && partitions.iter().any(|partition| partition.needs_repair) {
            // A difference that is seen only once is a write in progress.
            sleep(WRITE_TIME).await;
            let later = copies(&layout.current, &compare().await);
            let both = layout.current.partitions().zip(partitions.iter_mut().zip(later));
            for (id, (partition, later)) in both.filter(|(_, (first, _))| first.needs_repair) {
                if !later.needs_repair {
                    in_flux.insert(id);
                }
                *partition = later;
            }
        }
        let mut nodes = self.nodes().await?;
        nodes.retain(|node| layout.node(node.id).is_some());
        let outlook = self.outlook(comparison, in_flux).await?;
        Ok(Survey { layout, nodes, partitions, outlook, replace_after: self.inner.settings.replace_after })
    }
}

fn copies(layout: &Layout, comparison: &DigestComparison) -> Vec<PartitionCopies> {
    let unequal: BTreeSet<_> = repair_tasks(layout, comparison).into_iter().map(|task| task.partition).collect();
    let copies_of = |partition| PartitionCopies {
        readable_on: comparison.nodes_listing(partition).collect(),
        groups: comparison.equal_nodes(partition),
        bytes: comparison.nodes().map(|id| comparison.bytes(id, partition)).max().unwrap_or(0),
        needs_repair: unequal.contains(&partition),
    };
    (0..PARTITIONS).map(PartitionId::new).map(copies_of).collect()
}
