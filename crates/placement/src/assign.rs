//! Computes the table as a minimum-cost flow from partitions through zones and machines to nodes.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use triton_api::{
    NodeId,
    rest::layout::{LayoutNode, NodeState},
};

use crate::{
    build::Hints,
    flow::{ArcIndex, Network, Vertex},
    partition::first_number,
    quota::{self, Capacity, Share, Spread},
    verify::effective_replicas,
};

/// The cost of a new copy. A node that has the content already costs 1 as a new replica.
const COPY_COST: i64 = 16;
/// Closed nodes can make the limits impossible. Breaking one then costs this many times `optional_cost`, so shares give
/// way first, and closed nodes last.
const LOWER_LIMIT_PENALTY: i64 = 100;
const MACHINE_PENALTY: i64 = 1_000;
const ZONE_PENALTY: i64 = 10_000;
const CLOSED_PENALTY: i64 = 10_000_000;
/// A node exceeds its share in steps of this fraction. Each step costs more, so all nodes exceed theirs evenly.
const EXCESS_STEPS: usize = 16;

/// The input for a table. Members are the active nodes, sorted by id, so that the order of the node list does not
/// affect the result.
#[derive(Debug)]
pub(crate) struct Assignment {
    partitions: usize,
    replicas: usize,
    members: Vec<Member>,
    capacities: Vec<Capacity>,
    spread: Vec<Spread>,
    machine_spread: Vec<Spread>,
    /// The members that already store each partition, in the order of the old table.
    current_members: Vec<Vec<usize>>,
    has_closed_members: bool,
}

#[derive(Debug)]
struct Member {
    id: NodeId,
    /// The node's index in the list of all nodes.
    position: usize,
    /// Combined with a partition, this gives each partition its own order of members.
    salt: u64,
    is_closed: bool,
    /// The partitions whose content it has, whether it is their replica or not.
    copies: BTreeSet<usize>,
}

/// The capacities and costs of the arcs that lead into one zone or machine.
type Gate = Vec<(usize, i64)>;

/// The gates of the zones and machines whose limits could be exceeded.
#[derive(Default)]
struct Gates {
    zones: BTreeMap<usize, Gate>,
    machines: BTreeMap<usize, Gate>,
}

impl Assignment {
    /// Prepares to place `partitions` partitions on the active nodes. `current_replicas` has the nodes that store each
    /// partition now.
    pub(crate) fn new(partitions: usize, nodes: &[LayoutNode], replicas: u8, current_replicas: &[Vec<NodeId>]) -> Self {
        let mut active: Vec<_> = nodes.iter().enumerate().filter(|(_, n)| n.state == NodeState::Active).collect();
        active.sort_by_key(|(_, node)| node.id);
        let mut zone_sizes: BTreeMap<&str, usize> = BTreeMap::new();
        for (_, node) in &active {
            *zone_sizes.entry(&node.zone).or_default() += 1;
        }
        let zones: BTreeMap<&str, usize> = zone_sizes.keys().enumerate().map(|(zone, name)| (*name, zone)).collect();
        let replicas = effective_replicas(nodes, replicas);
        let sizes: Vec<usize> = zone_sizes.into_values().collect();
        let indices: BTreeMap<NodeId, usize> = active.iter().enumerate().map(|(i, (_, node))| (node.id, i)).collect();
        let to_members = |row: &Vec<NodeId>| row.iter().filter_map(|id| indices.get(id).copied()).collect();
        let mut machines = BTreeMap::new();
        let mut capacities = Vec::with_capacity(active.len());
        for (_, node) in &active {
            let zone = zones[node.zone.as_str()];
            let unused = machines.len();
            // A node without a machine counts as one of its own.
            let machine = *machines.entry((zone, node.machine.as_deref().ok_or(node.id))).or_insert(unused);
            capacities.push(Capacity { zone, machine, weight: node.weight });
        }
        let spread = quota::spread(&sizes, replicas);
        Self {
            partitions,
            replicas,
            machine_spread: quota::machine_spread(&capacities, &spread, replicas),
            capacities,
            members: active.iter().map(|&(position, node)| Member::new(position, node.id)).collect(),
            spread,
            has_closed_members: false,
            current_members: (0..partitions)
                .map(|partition| current_replicas.get(partition).map_or_default(to_members))
                .collect(),
        }
    }

    /// Applies the closed nodes and the existing copies.
    pub(crate) fn with_hints(mut self, hints: &Hints<'_>) -> Self {
        for member in &mut self.members {
            member.is_closed = hints.closed.contains(&member.id);
            let copies = hints.copies.get(&member.id).into_iter().flatten();
            member.copies = copies.map(|partition| usize::from(partition.get())).collect();
            self.has_closed_members |= member.is_closed;
        }
        self
    }

    /// The number of partitions that have more copies in one zone or on one machine than the limits allow.
    pub(crate) fn crowded_partitions(&self) -> usize {
        let is_crowded = |row: &&Vec<usize>| {
            let places = || row.iter().map(|member| self.capacities[*member]);
            places().any(|Capacity { zone, machine, .. }| {
                places().filter(|other| other.zone == zone).count() > self.spread[zone].high
                    || places().filter(|other| other.machine == machine).count() > self.machine_spread[machine].high
            })
        };
        self.current_members.iter().filter(is_crowded).count()
    }

    /// The exact share of each active node.
    pub(crate) fn shares(&self) -> BTreeMap<NodeId, Share> {
        self.members.iter().map(|member| member.id).zip(self.exact_shares()).collect()
    }

    fn exact_shares(&self) -> Vec<Share> {
        quota::shares(&self.capacities, &self.spread, &self.machine_spread, self.partitions, self.replicas)
    }

    /// The table: for each partition, the indices of its nodes in the node list. Nodes that already store it come
    /// first.
    pub(crate) fn table(&self) -> Vec<Vec<usize>> {
        let rows = self.solve(&self.gates()).into_iter().zip(&self.current_members).map(|(chosen, current)| {
            let staying = current.iter().filter(|member| chosen.contains(member));
            let arriving = chosen.iter().filter(|member| !current.contains(member));
            staying.chain(arriving).map(|member| self.members[*member].position).collect()
        });
        rows.collect()
    }

    /// The minimum number of copies that any table with the same quotas requires if zones and machines are ignored.
    pub(crate) fn fewest_moves(&self) -> usize {
        let rows = self.solve(&Gates::default());
        let arriving = |(row, current): (&Vec<usize>, &Vec<usize>)| row.iter().filter(|m| !current.contains(m)).count();
        rows.iter().zip(&self.current_members).map(arriving).sum()
    }

    /// Chooses the members for each partition.
    ///
    /// One unit of flow is one copy. A partition sends `replicas` units. They pass through the gates of zones and
    /// machines, and over one arc of capacity 1 per node, so that copies are distinct. A node forwards its share,
    /// rounded down or up. A unit has a cost if the node does not store the partition yet.
    ///
    /// Units between a lower and an upper limit cost more than all moves together. A table within all limits always
    /// exists: dividing each partition like the shares is a valid flow, and then there is also one in whole numbers. So
    /// the cheapest flow stays within all limits and, among those tables, moves the least.
    fn solve(&self, gates: &Gates) -> Vec<Vec<usize>> {
        let mut network = Network::default();
        let (source, sink) = (network.add_vertex(), network.add_vertex());
        let partitions: Vec<Vertex> = (0..self.partitions).map(|_| network.add_vertex()).collect();
        // Send the first copy of every partition before any second copy. This spreads the moving copies over the
        // partitions.
        for _ in 0..self.replicas {
            for partition in &partitions {
                network.add_arc(source, *partition, 1, 0);
            }
        }
        let nodes: Vec<Vertex> = self.members.iter().map(|_| network.add_vertex()).collect();
        let choices: Vec<_> = (0..self.partitions)
            .map(|partition| self.add_choices(&mut network, gates, partition, partitions[partition], &nodes))
            .collect();
        for (node, share) in nodes.iter().zip(self.exact_shares()) {
            network.add_arc(*node, sink, share.floor(), 0);
            network.add_arc(*node, sink, share.ceil() - share.floor(), self.optional_cost());
            if self.has_closed_members {
                let steps = std::iter::repeat_n(share.ceil().div_ceil(EXCESS_STEPS), 2 * EXCESS_STEPS);
                for (factor, capacity) in (2..).zip(steps.chain([self.partitions])) {
                    network.add_arc(*node, sink, capacity, factor * self.optional_cost());
                }
            }
        }
        network.send(source, sink);
        let chosen = |row: Vec<(usize, ArcIndex)>| {
            row.into_iter().filter(|(_, arc)| network.flow(*arc) > 0).map(|(member, _)| member).collect()
        };
        choices.into_iter().map(chosen).collect()
    }

    /// Adds the arcs of one partition. Returns the arc to each member.
    fn add_choices(
        &self,
        network: &mut Network,
        gates: &Gates,
        partition: usize,
        from: Vertex,
        nodes: &[Vertex],
    ) -> Vec<(usize, ArcIndex)> {
        let mut order: Vec<usize> = (0..self.members.len()).collect();
        order.sort_by_cached_key(|member| (mix(self.members[*member].salt ^ mix(partition as u64)), *member));
        let mut zones = vec![None; self.spread.len()];
        let mut machines = vec![None; self.machine_spread.len()];
        let mut choices = Vec::with_capacity(order.len());
        for member in order {
            let Capacity { zone, machine, .. } = self.capacities[member];
            let tail = *zones[zone].get_or_insert_with(|| add_gate(network, from, gates.zones.get(&zone)));
            let tail = *machines[machine].get_or_insert_with(|| add_gate(network, tail, gates.machines.get(&machine)));
            choices.push((member, network.add_arc(tail, nodes[member], 1, self.cost(partition, member))));
        }
        choices
    }

    fn cost(&self, partition: usize, member: usize) -> i64 {
        if self.current_members[partition].contains(&member) {
            0
        } else if self.members[member].copies.contains(&partition) {
            1
        } else if self.members[member].is_closed {
            CLOSED_PENALTY * self.optional_cost()
        } else {
            COPY_COST
        }
    }

    fn gates(&self) -> Gates {
        Gates {
            zones: self.gates_of(&self.spread, |capacity| capacity.zone, ZONE_PENALTY),
            machines: self.gates_of(&self.machine_spread, |capacity| capacity.machine, MACHINE_PENALTY),
        }
    }

    fn gates_of(&self, spread: &[Spread], group_of: fn(&Capacity) -> usize, penalty: i64) -> BTreeMap<usize, Gate> {
        // If one group has a lower limit, all units beyond such limits must cost the same.
        let has_lower_limits = spread.iter().any(|limits| limits.low > 0);
        let factor = if self.has_closed_members { LOWER_LIMIT_PENALTY } else { 1 };
        let optional_cost = if has_lower_limits { factor * self.optional_cost() } else { 0 };
        let mut gates = BTreeMap::new();
        for (group, &Spread { low, high }) in spread.iter().enumerate() {
            let size = self.capacities.iter().filter(|capacity| group_of(capacity) == group).count();
            if spread.len() == 1 || (!has_lower_limits && high >= size) {
                continue;
            }
            let mut gate = vec![(low, 0), (high - low, optional_cost)];
            if self.has_closed_members {
                let beyond = (1..).take(self.replicas - high);
                gate.extend(beyond.map(|copies: i64| (1, copies * penalty * self.optional_cost())));
            }
            gate.retain(|(capacity, _)| *capacity > 0);
            gates.insert(group, gate);
        }
        gates
    }

    /// More than the cost of all moves together.
    fn optional_cost(&self) -> i64 {
        COPY_COST
            * i64::try_from(self.partitions * self.replicas + 1).expect("a u16 of partitions by a u8 of replicas fits")
    }
}

/// The vertex for the copies of one partition in one zone or on one machine. Without a gate, it is `from`.
fn add_gate(network: &mut Network, from: Vertex, gate: Option<&Gate>) -> Vertex {
    let Some(gate) = gate else { return from };
    let vertex = network.add_vertex();
    for &(capacity, cost) in gate {
        network.add_arc(from, vertex, capacity, cost);
    }
    vertex
}

impl Member {
    fn new(position: usize, id: NodeId) -> Self {
        let salt = first_number(&blake3::hash(id.to_string().as_bytes()));
        Self { id, position, salt, is_closed: false, copies: BTreeSet::new() }
    }
}

/// The finalizer of `SplitMix64` (Steele, Lea and Flood, "Fast splittable pseudorandom number generators", 2014).
fn mix(seed: u64) -> u64 {
    let mut z = seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}
