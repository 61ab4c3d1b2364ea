//! Staged changes of the node list. Pure.

use serde::{Deserialize, Serialize};
use triton_api::{
    NodeId, UnknownFields,
    rest::layout::{Layout, LayoutNode, NodeState},
};

/// The default zone of a node.
pub const ZONE_DEFAULT: &str = "default";
/// The default weight of a node.
pub const WEIGHT_DEFAULT: u32 = 100;
/// The largest weight.
pub const WEIGHT_MAX: u32 = 1_000_000;
/// The longest name of a zone, in bytes.
pub const ZONE_BYTES_MAX: usize = 64;

/// The staged change of one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StagedNode {
    /// The wanted state of the node.
    pub node: LayoutNode,
    /// The node leaves the cluster as soon as it is empty or marked down.
    #[serde(default)]
    pub remove: bool,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl StagedNode {
    /// Creates the change to this wanted state.
    pub fn new(node: LayoutNode, remove: bool) -> Self {
        Self { node, remove, rest: UnknownFields::new() }
    }
}

/// The record of staged changes: at most one entry per node, in the order of the requests.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StagedLayout {
    pub nodes: Vec<StagedNode>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl StagedLayout {
    /// The entry of a node.
    pub fn entry(&self, id: NodeId) -> Option<&StagedNode> {
        self.nodes.iter().find(|staged| staged.node.id == id)
    }

    /// The wanted state of the node: the staged one, or else the current one.
    pub fn wanted(&self, layout: &Layout, id: NodeId) -> Option<LayoutNode> {
        self.entry(id).map(|staged| staged.node.clone()).or_else(|| layout.node(id).cloned())
    }

    /// Replaces the entry of the node; drops it if it would change nothing.
    #[must_use]
    pub fn with(mut self, layout: &Layout, entry: StagedNode) -> Self {
        self.nodes.retain(|staged| staged.node.id != entry.node.id);
        if entry.remove || layout.node(entry.node.id) != Some(&entry.node) {
            self.nodes.push(entry);
        }
        self
    }

    /// Removes the entry of the node.
    #[must_use]
    pub fn without(mut self, id: NodeId) -> Self {
        self.nodes.retain(|staged| staged.node.id != id);
        self
    }

    /// The changes that stay staged after an automatic change of the node: those of other nodes, and its removal. As
    /// nothing can be read from a node that is marked down, the removal becomes a forced one.
    #[must_use]
    pub fn after_automatic_change(mut self, id: NodeId) -> Self {
        self.nodes.retain(|staged| staged.node.id != id || staged.remove);
        for removal in self.nodes.iter_mut().filter(|staged| staged.node.id == id) {
            removal.node.state = NodeState::Down;
        }
        self
    }

    /// Takes back the addition of a node, together with the removal of the one that it was to replace.
    #[must_use]
    pub fn without_addition(mut self, added: &LayoutNode) -> Self {
        let is_replaced =
            |staged: &StagedNode| staged.remove && staged.node.state == NodeState::Down && staged.node.url == added.url;
        self.nodes.retain(|staged| staged.node.id != added.id && !is_replaced(staged));
        self
    }

    /// The wanted node list: the nodes of the layout with every staged change.
    pub fn node_list(&self, layout: &Layout) -> Vec<LayoutNode> {
        let current = layout.nodes.iter().map(|node| match self.entry(node.id) {
            // The address and the machine are not part of a staged change, and may have been corrected since.
            Some(staged) => LayoutNode { url: node.url.clone(), machine: node.machine.clone(), ..staged.node.clone() },
            None => node.clone(),
        });
        // An entry may be older than the removal of its node. It must not bring the node back as a draining one.
        let is_new = |staged: &&StagedNode| layout.node(staged.node.id).is_none() && is_active(&staged.node);
        let added = self.nodes.iter().filter(is_new).map(|staged| staged.node.clone());
        current.chain(added).collect()
    }

    /// The nodes that leave the cluster after the change.
    pub fn removals(&self) -> Vec<NodeId> {
        self.nodes.iter().filter(|staged| staged.remove).map(|staged| staged.node.id).collect()
    }

    /// Describes every change.
    pub fn describe(&self, layout: &Layout) -> Vec<String> {
        self.nodes.iter().flat_map(|staged| descriptions(layout, staged)).collect()
    }
}

fn is_active(node: &LayoutNode) -> bool {
    node.state == NodeState::Active
}

fn descriptions(layout: &Layout, StagedNode { node, remove, .. }: &StagedNode) -> Vec<String> {
    let name = format!("node {} ({})", node.id, node.url);
    let Some(current) = layout.node(node.id) else {
        let tls = if node.tls { ", with TLS" } else { "" };
        let description = format!("add {name} with weight {} in zone {}{tls}", node.weight, node.zone);
        return if is_active(node) { vec![description] } else { Vec::new() };
    };
    let mut descriptions = Vec::new();
    match (node.state, remove) {
        (NodeState::Down, false) => descriptions.push(format!("mark {name} as down")),
        (NodeState::Down, true) => descriptions.push(format!("mark {name} as down and remove it")),
        (_, true) => descriptions.push(format!("empty and remove {name}")),
        (NodeState::Draining, false) if current.state != NodeState::Draining => {
            descriptions.push(format!("drain {name}"));
        }
        (NodeState::Active, false) if !is_active(current) => descriptions.push(format!("use {name} again")),
        _ => {}
    }
    if node.weight != current.weight {
        descriptions.push(format!("change the weight of {name} from {} to {}", current.weight, node.weight));
    }
    if node.zone != current.zone {
        descriptions.push(format!("move {name} from zone {} to {}", current.zone, node.zone));
    }
    if node.tls != current.tls {
        descriptions.push(format!("turn TLS {} for {name}", if node.tls { "on" } else { "off" }));
    }
    descriptions
}

/// Checks the weight of a node.
///
/// # Errors
/// A sentence that says what is wrong.
pub fn check_weight(weight: u32) -> Result<(), String> {
    if (1..=WEIGHT_MAX).contains(&weight) {
        return Ok(());
    }
    Err(format!("A weight is a number from 1 to {WEIGHT_MAX}, not {weight}."))
}

/// Checks the name of a zone.
///
/// # Errors
/// A sentence that says what is wrong.
pub fn check_zone(zone: &str) -> Result<(), String> {
    let is_good = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
    if (1..=ZONE_BYTES_MAX).contains(&zone.len()) && zone.chars().all(is_good) {
        return Ok(());
    }
    Err(format!("The name of a zone has 1 to {ZONE_BYTES_MAX} characters of A-Z, a-z, 0-9, '.', '_' and '-'."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::{layout_of, node};

    fn staged(node: LayoutNode, remove: bool) -> StagedNode {
        StagedNode::new(node, remove)
    }

    #[test]
    fn changes_of_one_node_replace_each_other_and_cancel_out() {
        let layout = layout_of(3, 3);
        let draining = LayoutNode { state: NodeState::Draining, ..node(1) };
        let one = StagedLayout::default().with(&layout, staged(draining.clone(), false));
        assert_eq!(one.describe(&layout).len(), 1);
        let removing = one.clone().with(&layout, staged(draining, true));
        assert_eq!((removing.nodes.len(), removing.removals()), (1, vec![node(1).id]));
        assert_eq!(removing.with(&layout, staged(node(1), false)), StagedLayout::default());
    }

    #[test]
    fn the_node_list_has_additions_last_and_keeps_corrected_addresses() {
        let layout = layout_of(3, 3);
        let heavy = LayoutNode { weight: 300, url: "http://old:1".parse().unwrap(), ..node(2) };
        let wanted = StagedLayout::default().with(&layout, staged(node(9), false)).with(&layout, staged(heavy, false));
        let list = wanted.node_list(&layout);
        assert_eq!(list.iter().map(|n| n.id).collect::<Vec<_>>(), [1, 2, 3, 9].map(|n| node(n).id));
        assert_eq!((list[1].weight, &list[1].url), (300, &node(2).url));
    }

    #[test]
    fn a_node_that_has_left_does_not_come_back_to_be_drained() {
        let layout = layout_of(3, 3);
        let left = LayoutNode { state: NodeState::Draining, ..node(7) };
        let wanted = StagedLayout::default().with(&layout, staged(left, true));
        assert_eq!(wanted.node_list(&layout), layout.nodes);
        assert!(wanted.describe(&layout).is_empty());
    }

    #[test]
    fn node_stays_if_its_replacement_is_taken_back() {
        let layout = layout_of(3, 3);
        let replaced = LayoutNode { state: NodeState::Down, ..node(2) };
        let replacement = LayoutNode { url: node(2).url, ..node(9) };
        let wanted = StagedLayout::default().with(&layout, staged(replaced, true));
        let wanted = wanted.with(&layout, staged(replacement.clone(), false));
        assert_eq!(wanted.without_addition(&replacement), StagedLayout::default());
    }

    #[test]
    fn removal_of_a_replaced_node_stays_staged_as_a_forced_one() {
        let layout = layout_of(5, 3);
        let leaving = |n| LayoutNode { state: NodeState::Draining, ..node(n) };
        let wanted = StagedLayout::default().with(&layout, staged(leaving(1), true));
        let wanted = wanted.with(&layout, staged(leaving(2), false));
        let kept = wanted.after_automatic_change(node(1).id).after_automatic_change(node(2).id);
        assert_eq!(kept.nodes, [staged(LayoutNode { state: NodeState::Down, ..node(1) }, true)]);
    }

    #[test]
    fn node_tls_moves_nothing_and_stays_out_of_the_digest() {
        let layout = layout_of(5, 3);
        let wanted = StagedLayout::default().with(&layout, staged(LayoutNode { tls: true, ..node(2) }, false));
        let mut next = crate::sample::proposal(&layout, &wanted).next;
        assert!(next.nodes[1].tls);
        assert_eq!(triton_placement::movement(&layout, &next).replicas, 0);
        // An older node verifies the layout without this field.
        next.nodes[1].tls = false;
        triton_placement::verify(&next).unwrap();
    }

    #[test]
    fn weights_and_zones_are_checked() {
        assert!(check_weight(0).is_err() && check_weight(WEIGHT_MAX + 1).is_err() && check_weight(1).is_ok());
        assert!(check_zone("").is_err() && check_zone("a b").is_err() && check_zone("rack-1.a").is_ok());
    }
}
