//! Tells an operator what the cluster would survive, and what it cannot mend by itself.

use triton_api::{NodeId, PartitionId, rest::layout::NodeState};
use triton_placement::crowded_partitions;

use super::{
    disks::{Margin, partition_counts, usable_bytes},
    planner::{self, Purpose},
    situation::Situation,
    survival::{self, Survival},
    weights,
};
use crate::{
    changes::{change_plan::bytes_in, staged::StagedLayout},
    nodes::{
        machines::named,
        replacement::{self, Decision, Obstacle},
    },
};

/// The facts for the findings about placement and healing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Outlook {
    /// `None` if there are no nodes.
    pub survival: Option<Survival>,
    /// The effect of `rebalance spread`, if the layout needs it.
    pub mend: Option<Mend>,
    /// The reason why the silent nodes will not be replaced.
    pub obstacle: Option<Obstacle>,
    pub blocked_return: Option<BlockedReturn>,
}

/// Replaced nodes that answer again, but cannot be taken back for lack of room.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BlockedReturn {
    pub nodes: Vec<NodeId>,
    /// The nodes whose disks are too small. Only a machine in their zone helps.
    pub full_nodes: Vec<NodeId>,
    pub missing_bytes: u64,
}

/// The change that makes a layout suit its machines and disks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Mend {
    /// The partitions whose copies share a machine or a zone without need. With 0, only the shares are wrong.
    pub crowded_partitions: usize,
    pub bytes_to_move: u64,
    /// The content that the cluster can hold now, counted once.
    pub usable_bytes_before: u64,
    pub usable_bytes_after: u64,
    /// The space that the disks lack for the change.
    pub missing_bytes: u64,
}

impl Outlook {
    pub(crate) fn of(situation: &Situation, is_in_flux: &dyn Fn(PartitionId) -> bool) -> Self {
        let active = situation.record.write_layout().active_nodes().map(|node| node.id);
        let silent: Vec<NodeId> = active.filter(|id| !situation.answers(*id)).collect();
        let mut outlook = Self {
            survival: Some(survival::of(situation, is_in_flux)),
            blocked_return: blocked_return(situation),
            ..Self::default()
        };
        if !silent.is_empty() {
            let allowed = replacement::check_replaceable(situation, &silent);
            outlook.obstacle = allowed.and_then(|()| Decision::Replace(silent).plan(situation)).err();
        } else if situation.migration.is_none() && situation.knows_sizes() {
            outlook.mend = mend(situation);
        }
        outlook
    }
}

fn blocked_return(situation: &Situation) -> Option<BlockedReturn> {
    let marked_down = situation.record.write_layout().nodes.iter().filter(|node| node.state == NodeState::Down);
    let back: Vec<NodeId> =
        marked_down.map(|node| node.id).filter(|id| situation.answers(*id) && situation.past.is_away(*id)).collect();
    let decision = Decision::TakeBack(back.clone());
    let Err(Obstacle::NoRoom(missing_bytes)) = decision.plan(situation) else { return None };
    Some(BlockedReturn { nodes: back, full_nodes: decision.full_nodes(situation), missing_bytes })
}

fn mend(situation: &Situation) -> Option<Mend> {
    let layout = &situation.record.current;
    let nodes = named(&layout.nodes, &situation.machines);
    let crowded_partitions = crowded_partitions(layout, &nodes);
    let usable_bytes_before = usable_bytes(situation, &partition_counts(layout))?;
    let is_needed = |after_bytes| crowded_partitions > 0 || weights::is_gain(usable_bytes_before, after_bytes);
    // The shares cost much less time than a table.
    let fitted = weights::fitted(situation, nodes, layout.replicas);
    if !is_needed(weights::usable_with(situation, &fitted, layout.replicas)) {
        return None;
    }
    let proposal = match planner::propose(situation, &StagedLayout::default(), Purpose::Spread(layout.replicas)) {
        Ok(proposal) => proposal?,
        Err(error) => {
            tracing::debug!(?error, "the planner finds no better spread of the copies");
            return None;
        }
    };
    let usable_bytes_after = usable_bytes(situation, &partition_counts(&proposal.next))?;
    is_needed(usable_bytes_after).then(|| Mend {
        crowded_partitions,
        bytes_to_move: bytes_in(layout, &proposal.next, &situation.comparison).values().sum(),
        usable_bytes_before,
        usable_bytes_after,
        missing_bytes: planner::missing_bytes(situation, &proposal, Margin::PAUSE),
    })
}
