//! Requests of an admin to add, drain, change or remove a node. Each is staged as a pending change, or only planned.

use futures_util::FutureExt as _;
use triton_api::{
    Epoch, NodeId,
    rest::{
        cluster::{NewNode, NodeChange},
        layout::{LayoutNode, LayoutRecord, NodeState},
        rebalance::RebalancePlan,
    },
};
use triton_metadata::journal::Change;
use triton_placement::PlacementError;
use triton_records::RecordKey;

use super::staged::{StagedLayout, StagedNode, WEIGHT_DEFAULT, ZONE_DEFAULT, check_weight, check_zone};
use crate::{
    Cluster,
    cluster_records::State,
    error::ClusterError,
    migration::control::remove_nodes,
    nodes::{machines, reachability::check_reachable},
};

/// A change of one node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PendingChange {
    /// Use the node at a URL; this also reactivates a drained node. It replaces a node that had the URL before.
    Add(NewNode),
    /// Move all content away from the node; it stays in the cluster.
    Drain(NodeId),
    /// Change the weight, zone or TLS setting.
    Update(NodeId, NodeChange),
    /// Remove the node; with `force` nothing is read from it.
    Remove {
        id: NodeId,
        /// Mark the node as down instead of emptying it first.
        force: bool,
    },
    /// Drain all nodes on the machine of this node.
    DrainMachine(NodeId),
    /// Remove all nodes on the machine of this node; with `force` nothing is read from those that do not answer.
    RemoveMachine { id: NodeId, force: bool },
}

/// The result of a request to remove a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Removal {
    /// The node was empty and has left.
    Done,
    /// The node leaves after the staged changes have been applied.
    Staged,
}

/// The effect of a request in the current state.
#[derive(Debug)]
enum Outcome {
    /// The staged changes, including this request.
    Staged(NodeId, StagedLayout),
    /// The node was only staged; its entry is removed.
    Unstaged(NodeId, StagedLayout),
    /// The node is empty, so it leaves immediately.
    Leaves(LayoutNode),
}

impl Cluster {
    /// Stages the node at a URL; this also reactivates a drained node.
    pub async fn add_node(&self, new: NewNode) -> Result<NodeId, ClusterError> {
        self.execute(PendingChange::Add(new)).await.map(|(id, _)| id)
    }

    /// Stages that all content moves away from a node, which stays in the cluster.
    pub async fn drain_node(&self, id: NodeId) -> Result<(), ClusterError> {
        self.execute(PendingChange::Drain(id)).await.map(drop)
    }

    /// Stages a new weight, zone or TLS setting of a node.
    pub async fn change_node(&self, id: NodeId, change: NodeChange) -> Result<(), ClusterError> {
        self.execute(PendingChange::Update(id, change)).await.map(drop)
    }

    /// Removes a node if it is empty, or stages its removal. With `force` nothing is read from it.
    pub async fn remove_node(&self, id: NodeId, force: bool) -> Result<Removal, ClusterError> {
        self.execute(PendingChange::Remove { id, force }).await.map(|(_, removal)| removal)
    }

    /// Plans the request together with the staged changes. Changes nothing.
    ///
    /// # Errors
    /// The reason why the request would be refused.
    pub async fn plan_change(&self, pending: PendingChange) -> Result<RebalancePlan, ClusterError> {
        let state = self.records.state().await?;
        match self.evaluate(&state, pending).await? {
            Outcome::Staged(_, staged) | Outcome::Unstaged(_, staged) => self.plan_of(&state, &staged).await,
            Outcome::Leaves(node) => {
                let mut plan = self.plan_of(&state, &StagedLayout::default()).await?;
                plan.changes = vec![format!("remove node {} ({}) immediately, because it is empty", node.id, node.url)];
                Ok(plan)
            }
        }
    }

    pub(crate) async fn execute(&self, pending: PendingChange) -> Result<(NodeId, Removal), ClusterError> {
        let state = self.records.state().await?;
        match self.evaluate(&state, pending).await? {
            Outcome::Staged(id, staged) => {
                self.stage(&state, staged).await?;
                Ok((id, Removal::Staged))
            }
            Outcome::Unstaged(id, staged) => {
                self.stage(&state, staged).await?;
                Ok((id, Removal::Done))
            }
            Outcome::Leaves(node) => {
                let change = Change::new().require(RecordKey::migration(), state.expect_migration());
                self.records.commit(remove_nodes(&state, &[], &[node.id], change)?).await?;
                self.refresh().await?;
                Ok((node.id, Removal::Done))
            }
        }
    }

    async fn evaluate(&self, state: &State, pending: PendingChange) -> Result<Outcome, ClusterError> {
        let layout = state.layout.value.write_layout();
        let outcome = match pending {
            PendingChange::Remove { id, force } => self.evaluate_removal(state, id, force).await?,
            PendingChange::Add(new) => {
                let node = self.identify_node(state, new).await?;
                let (id, staged) = (node.id, without_former_nodes(state, &node)?);
                let staged = staged.with(layout, StagedNode::new(node.clone(), false));
                let wanted = staged.node_list(layout);
                check_reachable(&wanted)?;
                self.check_tls(&node, &wanted).await?;
                Outcome::Staged(id, staged)
            }
            PendingChange::Drain(id) => Outcome::Staged(id, drained(state, id)?),
            PendingChange::DrainMachine(id) => Outcome::Staged(id, self.with_machine_drained(state, id)?),
            PendingChange::RemoveMachine { id, force } => {
                Outcome::Staged(id, self.with_machine_removed(state, id, force).await?)
            }
            PendingChange::Update(id, change) => {
                let (names_tls, staged) = (change.tls.is_some(), changed(state, id, change)?);
                let wanted = staged.node_list(layout);
                if names_tls && let Some(node) = wanted.iter().find(|node| node.id == id) {
                    self.check_tls(node, &wanted).await?;
                }
                Outcome::Staged(id, staged)
            }
        };
        if let Outcome::Staged(_, staged) | Outcome::Unstaged(_, staged) = &outcome {
            self.check_staged(layout, staged)?;
        }
        Ok(outcome)
    }

    /// Asks a new node for its id. A known node keeps its settings, and a new disk gets those of the former one.
    pub(super) async fn identify_node(&self, state: &State, new: NewNode) -> Result<LayoutNode, ClusterError> {
        let layout = state.layout.value.write_layout();
        let at_same_address = layout.nodes.iter().rfind(|node| node.url == new.url).cloned();
        // Otherwise, a new node would get its share of an encrypted cluster in plain text.
        let have_all_tls = layout.nodes.iter().all(|node| node.tls || node.state == NodeState::Down);
        let is_encrypted_cluster = have_all_tls && state.layout.value.has_tls();
        let by_default = is_encrypted_cluster || self.inner.caller.encrypts_new_node(&new.url);
        let tls = new.tls.unwrap_or(at_same_address.as_ref().map_or(by_default, |former| former.tls));
        let (info, is_encrypted) = self.greet(&new.url, tls).await?;
        if info.outdated {
            return Err(ClusterError::Refused(format!(
                "The node at {} was away for too long, and may have deleted videos: start it with an empty directory.",
                new.url
            )));
        }
        let known = state.staged().wanted(layout, info.id).or(at_same_address);
        let tls = new.tls.unwrap_or(is_encrypted || known.as_ref().is_some_and(|known| known.tls));
        let (zone, weight) =
            known.map_or_else(|| (ZONE_DEFAULT.to_owned(), WEIGHT_DEFAULT), |known| (known.zone, known.weight));
        let (zone, weight) = (new.zone.unwrap_or(zone), new.weight.unwrap_or(weight));
        check_weight(weight).and_then(|()| check_zone(&zone)).map_err(ClusterError::Invalid)?;
        let mut node = LayoutNode { tls, ..LayoutNode::active(info.id, new.url, zone, weight) };
        check_is_new(state, &node, info.epoch)?;
        node.machine = match layout.node(node.id) {
            Some(member) => member.machine.clone(),
            None => machines::locate(&[&node], &[(node.id, info)].into()).remove(&node.id),
        };
        Ok(node)
    }

    async fn evaluate_removal(&self, state: &State, id: NodeId, force: bool) -> Result<Outcome, ClusterError> {
        let record = &state.layout.value;
        let layout = record.write_layout();
        let Some(node) = layout.node(id) else {
            let staged = state.staged();
            let added = staged.entry(id).ok_or(ClusterError::UnknownNode(id))?.node.clone();
            return Ok(Outcome::Unstaged(id, staged.without_addition(&added)));
        };
        let is_unused = record.next.is_none() && state.migration.is_none() && layout.partitions_of(id) == 0;
        if is_unused && self.may_leave_at_once(record, node, force).await? {
            return Ok(Outcome::Leaves(node.clone()));
        }
        let staged = |wanted| {
            let node = LayoutNode { state: wanted, ..node.clone() };
            state.staged().with(layout, StagedNode::new(node, true))
        };
        if !force {
            return Ok(Outcome::Staged(id, staged(NodeState::Draining)));
        }
        // Fewer nodes than replicas may remain only after the loss of a node, and only outside of a rebalance.
        if let Err(refusal @ ClusterError::Infeasible(PlacementError::TooFewNodes { .. })) =
            self.check_staged(layout, &staged(NodeState::Draining))
            && (state.migration.is_some() || self.inner.announcer.probe(node).await.is_some())
        {
            return Err(refusal);
        }
        Ok(Outcome::Staged(id, staged(NodeState::Down)))
    }

    /// A node without partitions may still have the only copies of some blobs, for example after an import.
    async fn may_leave_at_once(
        &self,
        record: &LayoutRecord,
        node: &LayoutNode,
        force: bool,
    ) -> Result<bool, ClusterError> {
        if node.state == NodeState::Down {
            return Ok(true);
        }
        if !force {
            return self.is_empty(node).await;
        }
        let comparison = self.compare_digests(record).await;
        Ok(self.partitions_with_sole_copies(record, &[node.id].into(), &comparison).boxed().await.is_empty())
    }

    async fn is_empty(&self, node: &LayoutNode) -> Result<bool, ClusterError> {
        match self.inner.announcer.probe(node).await {
            Some(info) if info.counting || info.reconciling => Err(ClusterError::Refused(format!(
                "Node {} has just started and is still counting its content: try again in a minute.",
                node.id
            ))),
            Some(info) => Ok(info.is_empty()),
            None => Err(ClusterError::Refused(format!(
                "Node {} does not answer, so it may still have content: start it, or remove it with force.",
                node.id
            ))),
        }
    }
}

fn drained(state: &State, id: NodeId) -> Result<StagedLayout, ClusterError> {
    let layout = state.layout.value.write_layout();
    let wanted = state.staged().wanted(layout, id).ok_or(ClusterError::UnknownNode(id))?;
    if layout.node(id).is_none() {
        return Err(ClusterError::Refused(format!(
            "Node {id} is not part of the cluster yet: remove it instead of draining it."
        )));
    }
    if wanted.state == NodeState::Down {
        return Err(ClusterError::Refused(format!(
            "Node {id} is marked down, so nothing can be read from it: remove it instead."
        )));
    }
    let node = LayoutNode { state: NodeState::Draining, ..wanted };
    Ok(state.staged().with(layout, StagedNode::new(node, false)))
}

fn changed(state: &State, id: NodeId, change: NodeChange) -> Result<StagedLayout, ClusterError> {
    change.weight.map_or(Ok(()), check_weight).map_err(ClusterError::Invalid)?;
    change.zone.as_deref().map_or(Ok(()), check_zone).map_err(ClusterError::Invalid)?;
    let layout = state.layout.value.write_layout();
    let wanted = state.staged().wanted(layout, id).ok_or(ClusterError::UnknownNode(id))?;
    let remove = state.staged().entry(id).is_some_and(|staged| staged.remove);
    let node = LayoutNode {
        zone: change.zone.unwrap_or_else(|| wanted.zone.clone()),
        weight: change.weight.unwrap_or(wanted.weight),
        tls: change.tls.unwrap_or(wanted.tls),
        ..wanted
    };
    Ok(state.staged().with(layout, StagedNode::new(node, remove)))
}

fn check_is_new(state: &State, node: &LayoutNode, epoch: Option<Epoch>) -> Result<(), ClusterError> {
    let record = &state.layout.value;
    let refused = |text: String| Err(ClusterError::Refused(text));
    // Adding a node takes back its staged drain or removal.
    let is_leaving = state.staged().entry(node.id).is_some_and(|staged| staged.node.state != NodeState::Active);
    if !is_leaving && record.nodes().iter().any(|other| other.id == node.id && other.state == NodeState::Active) {
        return refused(format!("The node at {} is already part of the cluster: it is node {}.", node.url, node.id));
    }
    match epoch {
        Some(epoch) if epoch > record.write_epoch() => refused(format!(
            "The node at {} knows layout epoch {epoch}, which is unknown here: it belongs to another cluster. If you \
             have just restored the metadata, try again in a minute.",
            node.url
        )),
        _ => Ok(()),
    }
}

/// The staged changes without the nodes that had the address of the new node before. Nobody can reach them any more,
/// usually because their disk was replaced.
fn without_former_nodes(state: &State, new: &LayoutNode) -> Result<StagedLayout, ClusterError> {
    let (record, staged) = (&state.layout.value, state.staged());
    let layout = record.write_layout();
    let others = record.nodes().into_iter().chain(staged.nodes.iter().map(|staged| &staged.node));
    let mut former = others.filter(|other| other.id != new.id && other.url == new.url);
    former.try_fold(staged.clone(), |staged, other| match layout.node(other.id) {
        // It may have content that is not in the layout, for example after an import. So the check for losses, which
        // protects the content of active nodes, would miss it.
        Some(node) if node.state == NodeState::Draining => Err(ClusterError::Refused(format!(
            "{} is the address of node {}, but node {} answers there. If node {} is lost, first remove it with force, \
             and apply the removal if it is staged.",
            new.url, node.id, new.id, node.id
        ))),
        Some(node) => {
            let node = LayoutNode { state: NodeState::Down, ..node.clone() };
            Ok(staged.with(layout, StagedNode::new(node, true)))
        }
        None => Ok(staged.without(other.id)),
    })
}
