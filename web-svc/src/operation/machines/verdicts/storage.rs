//! Groups the nodes into machines, and works out which reads and writes a set of nodes can serve.

use std::collections::BTreeSet;

use triton_api::{
    NodeId,
    rest::{
        cluster::{Node, NodeHealth},
        layout::{Layout, NodeState},
        storage::DiskState,
    },
};
use triton_cluster::nodes::survey::{PartitionCopies, Survey};

use super::{Facts, space::upload_bytes};

/// The storage nodes, by machine.
pub(super) struct Storage<'a> {
    pub(super) survey: &'a Survey,
    pub(super) machines: Vec<NodeGroup<'a>>,
    pub(super) partitions: Vec<Partition<'a>>,
    answering: BTreeSet<NodeId>,
}

/// The nodes of one machine.
pub(super) struct NodeGroup<'a> {
    pub(super) name: String,
    pub(super) runs_website: bool,
    pub(super) nodes: Vec<&'a Node>,
}

/// The replicas of a partition in the committed epoch, and the copies that exist.
pub(super) struct Partition<'a> {
    pub(super) replicas: Vec<NodeId>,
    pub(super) copies: &'a PartitionCopies,
}

impl<'a> Storage<'a> {
    pub(super) fn of(facts: &'a Facts) -> Self {
        let survey = &facts.survey;
        let layout = &survey.layout.current;
        let partitions = layout.table.iter().zip(&survey.partitions);
        let partitions = partitions.map(|(row, copies)| Partition { replicas: replicas(layout, row), copies });
        let reads_all = |node: &&Node| survey.partitions.iter().all(|copies| copies.readable_on.contains(&node.id));
        let answering = survey.nodes.iter().filter(|node| !node.reconciling).filter(reads_all).map(|node| node.id);
        Self { survey, machines: machines(facts), partitions: partitions.collect(), answering: answering.collect() }
    }

    /// The number of machines with a replica of the partition for which `counts` is true.
    pub(super) fn machines_with(&self, partition: &Partition<'_>, counts: impl Fn(NodeId) -> bool) -> usize {
        let has_replica =
            |machine: &&NodeGroup<'_>| partition.replicas.iter().any(|id| machine.has(*id) && counts(*id));
        self.machines.iter().filter(has_replica).count()
    }

    /// Returns true if the node serves its copy of the partition to readers.
    pub(super) fn serves(&self, partition: &Partition<'_>, id: NodeId) -> bool {
        partition.copies.readable_on.contains(&id) && self.node(id).is_some_and(|node| !node.reconciling)
    }

    /// Returns true if the node has just answered, and can read all of its content.
    pub(super) fn answers(&self, id: NodeId) -> bool {
        self.answering.contains(&id)
    }

    /// Returns true if the selected nodes can acknowledge a write to every partition. This is the rule of
    /// `Ring::put`: a majority of the copies, on replicas or fallback replicas, and at least one on a replica.
    pub(super) fn accepts_uploads(&self, is_writable: impl Fn(&Node) -> bool) -> bool {
        let layout = self.survey.layout.write_layout();
        let writable = self.survey.nodes.iter().filter(|node| is_writable(node));
        let writable: BTreeSet<NodeId> = writable.map(|node| node.id).collect();
        let active = layout.nodes.iter().filter(|node| node.state == NodeState::Active && writable.contains(&node.id));
        let active: BTreeSet<NodeId> = active.map(|node| node.id).collect();
        layout.table.iter().all(|row| {
            active.len() > row.len() / 2 && replicas(layout, row).iter().any(|replica| active.contains(replica))
        })
    }

    /// The names of the machines that have a node for which `matches` is true.
    pub(super) fn names(&self, matches: impl Fn(&Node) -> bool) -> Vec<String> {
        let machines = self.machines.iter().filter(|machine| machine.nodes.iter().any(|node| matches(node)));
        machines.map(|machine| machine.name.clone()).collect()
    }

    pub(super) fn node(&self, id: NodeId) -> Option<&'a Node> {
        self.survey.nodes.iter().find(|node| node.id == id)
    }
}

impl NodeGroup<'_> {
    pub(super) fn has(&self, id: NodeId) -> bool {
        self.nodes.iter().any(|node| node.id == id)
    }
}

pub(super) fn is_down(node: &Node) -> bool {
    node.health == NodeHealth::Down
}

/// Returns true if the node's disk is known to refuse uploads.
pub(super) fn refuses_uploads(node: &Node) -> bool {
    node.disk == Some(DiskState::ReadOnly) || upload_bytes(node) == Some(0)
}

fn replicas(layout: &Layout, row: &[u16]) -> Vec<NodeId> {
    row.iter().filter_map(|position| layout.nodes.get(usize::from(*position))).map(|node| node.id).collect()
}

fn machines(facts: &Facts) -> Vec<NodeGroup<'_>> {
    let mut groups: Vec<(&super::Host, Vec<&Node>)> = Vec::new();
    for node in &facts.survey.nodes {
        let Some(host) = facts.hosts.get(&node.id) else { continue };
        match groups.iter_mut().find(|(known, _)| known.machine == host.machine) {
            Some((_, nodes)) => nodes.push(node),
            None => groups.push((host, vec![node])),
        }
    }
    let machines = groups.into_iter().map(|(host, nodes)| NodeGroup {
        name: nodes.iter().find_map(|node| facts.names.get(&node.id)).unwrap_or(&host.name).clone(),
        runs_website: host.is_own,
        nodes,
    });
    machines.collect()
}
