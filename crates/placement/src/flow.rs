//! Minimum-cost flow.
//!
//! Uses the primal-dual method. Dijkstra's algorithm over reduced costs computes vertex prices. Then Dinic's blocking
//! flows fill all shortest paths at once, until no path is left. See Ahuja, Magnanti and Orlin, "Network Flows" (1993),
//! section 9.8, and Dinitz, "Algorithm for solution of a problem of maximum flow" (1970). Existing crates either wrap a
//! C++ library (mcmf) or are under the GPL (rs-graph).

use std::{cmp::Reverse, collections::BinaryHeap, collections::VecDeque};

/// A vertex, numbered by [`Network::add_vertex`].
pub(crate) type Vertex = usize;
/// An arc, numbered by [`Network::add_arc`]. Flipping the last bit gives its reverse.
pub(crate) type ArcIndex = usize;

#[derive(Debug)]
struct Arc {
    head: Vertex,
    residual: usize,
    cost: i64,
}

/// A network of arcs with non-negative integer capacities and costs.
#[derive(Debug, Default)]
pub(crate) struct Network {
    arcs: Vec<Arc>,
    outgoing: Vec<Vec<ArcIndex>>,
}

impl Network {
    pub(crate) fn add_vertex(&mut self) -> Vertex {
        self.outgoing.push(Vec::new());
        self.outgoing.len() - 1
    }

    /// Adds an arc. Among equally cheap paths, those with earlier arcs are used first.
    pub(crate) fn add_arc(&mut self, tail: Vertex, head: Vertex, capacity: usize, cost: i64) -> ArcIndex {
        let arc = self.arcs.len();
        self.arcs.push(Arc { head, residual: capacity, cost });
        self.arcs.push(Arc { head: tail, residual: 0, cost: -cost });
        self.outgoing[tail].push(arc);
        self.outgoing[head].push(arc ^ 1);
        arc
    }

    /// The flow over an arc.
    pub(crate) fn flow(&self, arc: ArcIndex) -> usize {
        self.arcs[arc ^ 1].residual
    }

    /// Sends the maximum flow from `source` to `sink` at minimum cost. Returns its amount.
    pub(crate) fn send(&mut self, source: Vertex, sink: Vertex) -> usize {
        let mut prices = vec![0; self.outgoing.len()];
        let mut sent = 0;
        while self.reprice(&mut prices, source, sink) {
            sent += self.fill_shortest(&prices, source, sink);
        }
        sent
    }

    /// The arc's cost minus the price difference of its ends. Never negative while the arc has capacity left.
    fn reduced_cost(&self, prices: &[i64], tail: Vertex, arc: ArcIndex) -> i64 {
        self.arcs[arc].cost + prices[tail] - prices[self.arcs[arc].head]
    }

    /// Raises the prices until all arcs on shortest paths have a reduced cost of 0. Returns false if no path is left.
    fn reprice(&self, prices: &mut [i64], source: Vertex, sink: Vertex) -> bool {
        let mut distances = vec![i64::MAX; self.outgoing.len()];
        let mut queue = BinaryHeap::from([Reverse((0, source))]);
        distances[source] = 0;
        while let Some(Reverse((distance, vertex))) = queue.pop() {
            if distance > distances[vertex] {
                continue;
            }
            if vertex == sink {
                break;
            }
            for &arc in &self.outgoing[vertex] {
                let head = self.arcs[arc].head;
                if self.arcs[arc].residual == 0 {
                    continue;
                }
                let through = distance + self.reduced_cost(prices, vertex, arc);
                if through < distances[head] {
                    distances[head] = through;
                    queue.push(Reverse((through, head)));
                }
            }
        }
        if distances[sink] == i64::MAX {
            return false;
        }
        // Vertices beyond the sink have a tentative distance or none. Limiting it to the sink's distance keeps all
        // reduced costs non-negative.
        for (price, distance) in prices.iter_mut().zip(&distances) {
            *price += distance.min(&distances[sink]);
        }
        true
    }

    /// Sends as much as possible over arcs with a reduced cost of 0.
    fn fill_shortest(&mut self, prices: &[i64], source: Vertex, sink: Vertex) -> usize {
        let mut sent = 0;
        while let Some(levels) = self.levels(prices, source, sink) {
            let mut next = vec![0; self.outgoing.len()];
            while let Some(path) = self.path(prices, &levels, &mut next, source, sink) {
                sent += self.send_along(&path);
            }
        }
        sent
    }

    /// The distance of each vertex from the source in arcs with a reduced cost of 0, or `None` if the sink cannot be
    /// reached.
    fn levels(&self, prices: &[i64], source: Vertex, sink: Vertex) -> Option<Vec<usize>> {
        let mut levels = vec![usize::MAX; self.outgoing.len()];
        let mut queue = VecDeque::from([source]);
        levels[source] = 0;
        while let Some(vertex) = queue.pop_front() {
            if vertex == sink {
                return Some(levels);
            }
            for &arc in &self.outgoing[vertex] {
                let Arc { head, residual, .. } = self.arcs[arc];
                if residual > 0 && levels[head] == usize::MAX && self.reduced_cost(prices, vertex, arc) == 0 {
                    levels[head] = levels[vertex] + 1;
                    queue.push_back(head);
                }
            }
        }
        None
    }

    /// A path that climbs one level per arc. `next` records for each vertex which arcs are exhausted.
    fn path(
        &self,
        prices: &[i64],
        levels: &[usize],
        next: &mut [usize],
        source: Vertex,
        sink: Vertex,
    ) -> Option<Vec<ArcIndex>> {
        let mut path: Vec<ArcIndex> = Vec::new();
        let mut vertex = source;
        while vertex != sink {
            if let Some(&arc) = self.outgoing[vertex].get(next[vertex]) {
                let Arc { head, residual, .. } = self.arcs[arc];
                let climbs = levels[head] != usize::MAX && levels[head] == levels[vertex] + 1;
                if residual > 0 && climbs && self.reduced_cost(prices, vertex, arc) == 0 {
                    path.push(arc);
                    vertex = head;
                } else {
                    next[vertex] += 1;
                }
            } else {
                vertex = self.arcs[path.pop()? ^ 1].head;
                next[vertex] += 1;
            }
        }
        Some(path)
    }

    fn send_along(&mut self, path: &[ArcIndex]) -> usize {
        let amount = path.iter().map(|arc| self.arcs[*arc].residual).min().unwrap_or(0);
        for &arc in path {
            self.arcs[arc].residual -= amount;
            self.arcs[arc ^ 1].residual += amount;
        }
        amount
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const VERTICES: usize = 6;

    /// The minimum cost of sending each amount from vertex 0 to vertex 1, unit by unit over the cheapest path
    /// (Bellman-Ford).
    fn costs_by_single_units(arcs: &[(usize, usize, usize, u32)]) -> Vec<i64> {
        let mut residual: Vec<(usize, usize, usize, i64)> = Vec::new();
        for &(tail, head, capacity, cost) in arcs {
            residual.push((tail, head, capacity, i64::from(cost)));
            residual.push((head, tail, 0, -i64::from(cost)));
        }
        let mut costs = vec![0];
        loop {
            let mut best: Vec<Option<(i64, usize)>> = vec![None; VERTICES];
            best[0] = Some((0, usize::MAX));
            for _ in 0..VERTICES {
                for (index, &(tail, head, capacity, cost)) in residual.iter().enumerate() {
                    let Some((distance, _)) = best[tail].filter(|_| capacity > 0) else { continue };
                    if head != 0 && best[head].is_none_or(|(known, _)| distance + cost < known) {
                        best[head] = Some((distance + cost, index));
                    }
                }
            }
            let Some((cost, _)) = best[1] else { return costs };
            costs.push(costs.last().unwrap() + cost);
            let mut vertex = 1;
            while vertex != 0 {
                let index = best[vertex].unwrap().1;
                residual[index].2 -= 1;
                residual[index ^ 1].2 += 1;
                vertex = residual[index].0;
            }
        }
    }

    #[test]
    fn a_cheap_path_is_given_up_if_the_total_gets_cheaper() {
        let mut network = Network::default();
        let [source, sink, a, b] = std::array::from_fn(|_| network.add_vertex());
        let arcs = [(source, a, 0), (source, b, 5), (a, b, 0), (a, sink, 3), (b, sink, 0)]
            .map(|(tail, head, cost)| network.add_arc(tail, head, 1, cost));
        assert_eq!(network.send(source, sink), 2);
        assert_eq!(arcs.map(|arc| network.flow(arc)), [1, 1, 0, 1, 1]);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2000))]

        #[test]
        fn the_maximum_flow_has_the_minimum_cost(
            arcs in prop::collection::vec((0..VERTICES, 0..VERTICES, 0..4_usize, 0..4_u32), 0..24),
        ) {
            let arcs: Vec<_> = arcs.into_iter().filter(|(tail, head, _, _)| tail != head).collect();
            let mut network = Network { outgoing: vec![vec![]; VERTICES], ..Network::default() };
            let added: Vec<_> = arcs
                .iter()
                .map(|&(tail, head, capacity, cost)| network.add_arc(tail, head, capacity, cost.into()))
                .collect();
            let sent = network.send(0, 1);
            let costs = costs_by_single_units(&arcs);
            prop_assert_eq!(sent + 1, costs.len());
            let mut balances = [0_i64; VERTICES];
            let mut cost = 0;
            for (&(tail, head, capacity, arc_cost), arc) in arcs.iter().zip(added) {
                let flow = network.flow(arc);
                prop_assert!(flow <= capacity);
                let flow = i64::try_from(flow).unwrap();
                cost += flow * i64::from(arc_cost);
                balances[tail] -= flow;
                balances[head] += flow;
            }
            prop_assert_eq!(cost, costs[sent]);
            prop_assert!(balances[2..].iter().all(|balance| *balance == 0));
        }
    }
}
