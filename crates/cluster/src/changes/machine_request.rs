//! Requests of an admin that concern all nodes of a machine.

use triton_api::{
    NodeId,
    rest::layout::{LayoutNode, NodeState},
};

use super::staged::{StagedLayout, StagedNode};
use crate::{Cluster, cluster_records::State, error::ClusterError};

impl Cluster {
    /// The staged changes, together with the draining of the machine on which a node runs.
    pub(super) fn with_machine_drained(&self, state: &State, id: NodeId) -> Result<StagedLayout, ClusterError> {
        let mut staged = state.staged();
        for node in self.machine_nodes(state, id)?.into_iter().filter(|node| node.state == NodeState::Active) {
            let entry = StagedNode::new(LayoutNode { state: NodeState::Draining, ..node }, false);
            staged = with_leaving(staged, state, entry);
        }
        Ok(staged)
    }

    /// The staged changes, together with the removal of the machine on which a node runs.
    pub(super) async fn with_machine_removed(
        &self,
        state: &State,
        id: NodeId,
        force: bool,
    ) -> Result<StagedLayout, ClusterError> {
        let nodes = self.machine_nodes(state, id)?;
        let answers = self.inner.announcer.probe_each(nodes.iter().collect()).await;
        let mut staged = state.staged();
        for node in nodes {
            let is_silent = answers.iter().any(|(id, answer)| *id == node.id && answer.is_err());
            if is_silent && !force && node.state != NodeState::Down {
                return Err(ClusterError::Refused(format!(
                    "{} does not answer, so it cannot be emptied: start it, or remove the machine with force.",
                    node.url
                )));
            }
            let wanted = if is_silent || node.state == NodeState::Down { NodeState::Down } else { NodeState::Draining };
            staged = with_leaving(staged, state, StagedNode::new(LayoutNode { state: wanted, ..node }, true));
        }
        Ok(staged)
    }

    /// The nodes on the machine of a node, with their staged changes.
    fn machine_nodes(&self, state: &State, id: NodeId) -> Result<Vec<LayoutNode>, ClusterError> {
        let mut nodes = state.staged().node_list(state.layout.value.write_layout());
        let machines = self.inner.health.machines(&nodes.iter().collect::<Vec<_>>());
        let machine = machines.get(&id).ok_or(ClusterError::UnknownNode(id))?;
        nodes.retain(|node| machines.get(&node.id) == Some(machine));
        Ok(nodes)
    }
}

/// Stages the entry. A node that has not joined yet only loses its staged addition.
fn with_leaving(staged: StagedLayout, state: &State, entry: StagedNode) -> StagedLayout {
    let layout = state.layout.value.write_layout();
    if layout.node(entry.node.id).is_some() { staged.with(layout, entry) } else { staged.without(entry.node.id) }
}
