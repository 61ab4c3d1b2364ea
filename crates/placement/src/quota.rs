//! Computes the share of each node: by weight, within the limits for distinct copies, zones and machines.
//!
//! All calculations use exact integer arithmetic. A float that rounds the wrong way would move data.

use std::collections::{BTreeMap, BTreeSet};

/// The properties of a node that determine its share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Capacity {
    pub(crate) zone: usize,
    /// A machine lies in only one zone.
    pub(crate) machine: usize,
    pub(crate) weight: u32,
}

/// The number of copies of each partition in a zone or on a machine: from `low` to `high`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Spread {
    pub(crate) low: usize,
    pub(crate) high: usize,
}

/// A number of partitions as an exact fraction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Share {
    numerator: u128,
    denominator: u128,
}

impl Share {
    /// Rounds down.
    pub(crate) fn floor(self) -> usize {
        to_count(self.numerator / self.denominator)
    }

    /// Rounds up.
    pub(crate) fn ceil(self) -> usize {
        to_count(self.numerator.div_ceil(self.denominator))
    }

    /// The nearest float.
    #[expect(clippy::cast_precision_loss, reason = "the result is a figure for people")]
    pub(crate) fn as_f64(self) -> f64 {
        self.numerator as f64 / self.denominator as f64
    }
}

fn to_count(partitions: u128) -> usize {
    usize::try_from(partitions).expect("a share is at most the number of partitions")
}

/// The most even distribution of the copies over zones with these numbers of nodes, given that copies are on distinct
/// nodes.
///
/// `level` is the smallest number of copies per zone that has space for all of them. Each zone gets `level` or
/// `level - 1` copies, or one per node if it has fewer nodes. No other distribution uses more zones or puts fewer
/// copies into the fullest one. `replicas` is at most the number of nodes.
pub(crate) fn spread(zone_sizes: &[usize], replicas: usize) -> Vec<Spread> {
    let copies_at = |level: usize| zone_sizes.iter().map(|size| level.min(*size)).sum::<usize>();
    let level = (1..replicas).find(|level| copies_at(*level) >= replicas).unwrap_or(replicas);
    zone_sizes.iter().map(|size| Spread { low: level.saturating_sub(1).min(*size), high: level.min(*size) }).collect()
}

/// The most even distribution over the machines that the limits of their zones allow.
pub(crate) fn machine_spread(nodes: &[Capacity], zones: &[Spread], replicas: usize) -> Vec<Spread> {
    let count = nodes.iter().map(|node| node.machine + 1).max().unwrap_or(0);
    let mut sizes = vec![0; count];
    let mut machines_of = vec![BTreeSet::new(); zones.len()];
    for node in nodes {
        sizes[node.machine] += 1;
        machines_of[node.zone].insert(node.machine);
    }
    let copies_in = |zone: usize, level: usize| {
        let copies: usize = machines_of[zone].iter().map(|machine| level.min(sizes[*machine])).sum();
        copies.min(zones[zone].high)
    };
    let lowest_level = |suffices: &dyn Fn(usize) -> bool| (1..replicas).find(|n| suffices(*n)).unwrap_or(replicas);
    let mut limits = vec![Spread { low: 0, high: 0 }; count];
    // A zone gets its lower limit even if it has too few machines for that.
    let with_lows = |level: usize| (0..zones.len()).map(|z| copies_in(z, level).max(zones[z].low)).sum::<usize>();
    let common_level = lowest_level(&|level| with_lows(level) >= replicas);
    let all_highs: usize = zones.iter().map(|zone| zone.high).sum();
    for (zone, machines) in machines_of.iter().enumerate() {
        let copies_min = zones[zone].low.max(replicas.saturating_sub(all_highs - zones[zone].high));
        let level = lowest_level(&|level| copies_in(zone, level) >= copies_min);
        for &machine in machines {
            let low = if machines.len() == 1 { 0 } else { level - 1 };
            limits[machine] =
                Spread { low: low.min(sizes[machine]), high: level.max(common_level).min(sizes[machine]) };
        }
    }
    limits
}

/// One way to group the nodes, with the limits of each group.
#[derive(Clone, Copy)]
struct Tier<'a> {
    group_of: fn(&Capacity) -> usize,
    spread: &'a [Spread],
}

/// The share of each node in `partitions * replicas` copies.
///
/// Shares are proportional to the weights. A node gets each partition at most once, and a zone or a machine gets
/// between `low` and `high` copies of each. If such a limit applies, the other nodes divide the rest by weight. So the
/// largest share per weight is as small as possible (water-filling).
pub(crate) fn shares(
    nodes: &[Capacity],
    zones: &[Spread],
    machines: &[Spread],
    partitions: usize,
    replicas: usize,
) -> Vec<Share> {
    let tiers =
        [Tier { group_of: |node| node.zone, spread: zones }, Tier { group_of: |node| node.machine, spread: machines }];
    let mut shares = vec![Share { numerator: 0, denominator: 1 }; nodes.len()];
    fill(nodes, &tiers, (0..nodes.len()).collect(), partitions * replicas, partitions, &mut shares);
    shares
}

/// The result of a division, as fractions with one denominator.
struct Parts {
    /// A numerator for each node. A group at its limit appears once, under one of its nodes.
    numerators: Vec<(usize, u128)>,
    denominator: u128,
}

/// Divides `left` copies among the `open` nodes, within the limits of all tiers.
fn fill(
    nodes: &[Capacity],
    tiers: &[Tier<'_>],
    mut open: Vec<usize>,
    mut left: usize,
    partitions: usize,
    shares: &mut [Share],
) -> Parts {
    let Some((Tier { group_of, spread }, inner)) = tiers.split_first() else {
        let denominator = divide_by_weight(nodes, &open, left, partitions, shares);
        return Parts { numerators: open.iter().map(|node| (*node, shares[*node].numerator)).collect(), denominator };
    };
    let mut fixed: Vec<(usize, usize)> = Vec::new();
    loop {
        let Parts { mut numerators, denominator } = fill(nodes, inner, open.clone(), left, partitions, shares);
        let mut sums: BTreeMap<usize, u128> = BTreeMap::new();
        for (node, numerator) in &numerators {
            *sums.entry(group_of(&nodes[*node])).or_default() += numerator;
        }
        let bound = |copies: usize| (partitions * copies) as u128 * denominator;
        let excess = |group: &usize| sums[group].saturating_sub(bound(spread[*group].high));
        let deficit = |group: &usize| bound(spread[*group].low).saturating_sub(sums[group]);
        let total_excess: u128 = sums.keys().map(excess).sum();
        let total_deficit: u128 = sums.keys().map(deficit).sum();
        if total_excess == 0 && total_deficit == 0 {
            numerators.extend(fixed.iter().map(|(node, copies)| (*node, bound(*copies))));
            return Parts { numerators, denominator };
        }
        // The greater side decides. Fixing its groups at their limits shifts the level for the rest in one direction, so
        // these groups stay at their limits. For the groups of the other side, this is not known yet.
        let at_high = total_excess >= total_deficit;
        for &group in sums.keys().filter(|group| if at_high { excess(group) > 0 } else { deficit(group) > 0 }) {
            let copies = if at_high { spread[group].high } else { spread[group].low };
            let members: Vec<usize> = open.extract_if(.., |node| group_of(&nodes[*node]) == group).collect();
            fixed.push((members[0], copies));
            fill(nodes, inner, members, partitions * copies, partitions, shares);
            left -= partitions * copies;
        }
    }
}

/// Divides `total` among the `chosen` nodes by weight, with at most `partitions` for each. Returns their common
/// denominator.
fn divide_by_weight(
    nodes: &[Capacity],
    chosen: &[usize],
    total: usize,
    partitions: usize,
    shares: &mut [Share],
) -> u128 {
    let (mut below, mut left) = (chosen.to_vec(), total as u128);
    let limit = partitions as u128;
    let denominator = loop {
        let weight: u128 = below.iter().map(|node| u128::from(nodes[*node].weight)).sum();
        let (full, rest): (Vec<_>, Vec<_>) =
            below.iter().copied().partition(|node| u128::from(nodes[*node].weight) * left >= limit * weight);
        if full.is_empty() || weight == 0 {
            break weight.max(1);
        }
        left -= limit * full.len() as u128;
        below = rest;
    };
    for node in chosen {
        shares[*node] = Share { numerator: limit * denominator, denominator };
    }
    for node in below {
        shares[node] = Share { numerator: u128::from(nodes[node].weight) * left, denominator };
    }
    denominator
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The shares with one machine in each zone.
    fn shares(nodes: &[Capacity], zones: &[Spread], partitions: usize, replicas: usize) -> Vec<Share> {
        super::shares(nodes, zones, &machine_spread(nodes, zones, replicas), partitions, replicas)
    }

    fn shares_of(weights: &[u32], partitions: usize, replicas: usize) -> Vec<f64> {
        let nodes: Vec<_> = weights.iter().map(|weight| Capacity { zone: 0, machine: 0, weight: *weight }).collect();
        let spread = spread(&[weights.len()], replicas);
        shares(&nodes, &spread, partitions, replicas).into_iter().map(Share::as_f64).collect()
    }

    #[test]
    fn shares_follow_the_weights() {
        assert_eq!(shares_of(&[100, 100, 200, 400], 8, 1), [1.0, 1.0, 2.0, 4.0]);
    }

    #[test]
    fn an_oversized_node_stores_everything_once_and_the_others_share_the_rest() {
        assert_eq!(shares_of(&[1_000_000, 100, 300], 8, 2), [8.0, 2.0, 6.0]);
        // The first node is full, and then the second one is too large for the rest.
        assert_eq!(shares_of(&[1_000_000, 1000, 100, 300], 8, 3), [8.0, 8.0, 2.0, 6.0]);
    }

    #[test]
    fn the_largest_weights_do_not_overflow() {
        let weights = [u32::MAX; 1000];
        assert!(shares_of(&weights, 1024, 255).iter().all(|share| (share - 261.12).abs() < 1e-9));
    }

    #[test]
    fn a_zone_stores_at_most_one_copy_if_there_are_enough_zones() {
        let zones = [0, 0, 0, 1, 2];
        let nodes = zones.map(|zone| Capacity { zone, machine: zone, weight: 100 });
        let shares = shares(&nodes, &spread(&[3, 1, 1], 3), 9, 3);
        assert_eq!(shares.into_iter().map(Share::as_f64).collect::<Vec<_>>(), [3.0, 3.0, 3.0, 9.0, 9.0]);
    }

    #[test]
    fn a_share_is_rounded_both_ways() {
        let share = Share { numerator: 7, denominator: 2 };
        assert_eq!((share.floor(), share.ceil()), (3, 4));
        let whole = Share { numerator: 8, denominator: 2 };
        assert_eq!((whole.floor(), whole.ceil()), (4, 4));
    }

    /// The same water-filling by bisection: finds the share per weight that distributes all copies.
    fn shares_by_bisection(nodes: &[Capacity], spread: &[Spread], partitions: f64, copies: f64) -> Vec<f64> {
        let bisect = |total: f64, amount_at: &dyn Fn(f64) -> f64| {
            let (mut low, mut high) = (0.0, 1e9);
            for _ in 0..200 {
                let middle = f64::midpoint(low, high);
                if amount_at(middle) < total { low = middle } else { high = middle }
            }
            high
        };
        let natural = |zone: usize, level: f64| -> f64 {
            let of_zone = nodes.iter().filter(|node| node.zone == zone);
            of_zone.map(|node| (level * f64::from(node.weight)).min(partitions)).sum()
        };
        let bounds = |zone: usize| {
            let to_float = |copies: usize| f64::from(u32::try_from(copies).unwrap()) * partitions;
            (to_float(spread[zone].low), to_float(spread[zone].high))
        };
        let bounded = |zone: usize, level: f64| natural(zone, level).clamp(bounds(zone).0, bounds(zone).1);
        let level = bisect(copies, &|level| (0..spread.len()).map(|zone| bounded(zone, level)).sum());
        let share = |node: &Capacity| {
            let within = bisect(bounded(node.zone, level), &|level| natural(node.zone, level));
            (within * f64::from(node.weight)).min(partitions)
        };
        nodes.iter().map(share).collect()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2000))]

        #[test]
        fn shares_are_the_water_level(
            nodes in prop::collection::vec((0..4_usize, prop_oneof![Just(100), 1..4_u32, 1..3000_u32]), 1..12),
            replicas in 1..6_usize,
            partitions in 1..20_u32,
        ) {
            let mut names: Vec<usize> = nodes.iter().map(|(zone, _)| *zone).collect();
            names.sort_unstable();
            names.dedup();
            let number = |zone: usize| names.iter().position(|name| *name == zone).unwrap();
            let nodes: Vec<_> =
                nodes.iter().map(|&(zone, weight)| Capacity { zone: number(zone), machine: number(zone), weight }).collect();
            let size = |zone: usize| nodes.iter().filter(|node| node.zone == zone).count();
            let replicas = replicas.min(nodes.len());
            let spread = spread(&(0..names.len()).map(size).collect::<Vec<_>>(), replicas);
            let exact = shares(&nodes, &spread, partitions as usize, replicas);
            let copies = f64::from(partitions) * f64::from(u32::try_from(replicas).unwrap());
            let expected = shares_by_bisection(&nodes, &spread, f64::from(partitions), copies);
            for (exact, expected) in exact.iter().zip(&expected) {
                prop_assert!((exact.as_f64() - expected).abs() < 1e-6, "{nodes:?} {spread:?} {exact:?} {expected}");
            }
        }
    }
}
