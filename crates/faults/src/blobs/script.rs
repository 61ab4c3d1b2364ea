//! Decides all faults and their times from the seed alone. Pure.

use std::{ops::Range, time::Duration};

use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use triton_http::{MigrationStep, migration_step::Side};
use triton_testkit::{Cut, Fault as LinkFault};

use super::scenario::{FaultKind, Scenario};
use crate::fleet::{Effect, Fault, Part};

/// The pause between two faults, in milliseconds.
const PAUSE_MS: Range<u64> = 300..1_500;
/// The duration of a fault, in milliseconds.
const DURATION_MS: Range<u64> = 700..3_500;
/// The same values for the leader. They are shorter, because it must be able to continue its work.
const LEADER_PAUSE_MS: Range<u64> = 200..1_200;
const LEADER_DURATION_MS: Range<u64> = 50..700;
/// The time for which a migration step stays armed, in milliseconds.
const ARMED_MS: Range<u64> = 2_500..6_000;
/// The rate of a slow link. It is low enough that readers switch to another node after their first time limit.
const THROTTLE_BYTES_PER_SECOND: Range<u64> = 1_024..16 * 1_024;
/// The probability of an overlapping run, in which two nodes can be affected at once. Only applies to combined faults.
const OVERLAP_PROBABILITY: f64 = 0.3;

/// The only web service, which leads the storage nodes.
const LEADER: Part = Part::Web(0);

/// The faults of a seed, sorted by time.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Script {
    pub(super) faults: Vec<TimedFault>,
    /// True if more than one node may be affected at a time.
    pub(super) overlapping: bool,
}

/// A fault with its time.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct TimedFault {
    /// The start, relative to the beginning of the faults.
    pub(super) at: Duration,
    pub(super) duration: Duration,
    pub(super) fault: Fault,
}

impl Script {
    /// Creates the script of a seed for this many nodes.
    pub(super) fn of(seed: u64, scenario: &Scenario, nodes: usize, duration: Duration) -> Self {
        let mut rng = StdRng::seed_from_u64(seed);
        // Parallel sequences have their own nodes, but would share machines.
        let may_overlap = scenario.kinds().len() > 1 && !scenario.has(FaultKind::Machine);
        let overlapping = may_overlap && rng.random_bool(OVERLAP_PROBABILITY);
        let (damaged_node, loses_disk) = (rng.random_range(0..nodes), rng.random_bool(0.25));
        let mut generator = FaultGenerator { damaged_node, loses_disk, has_damage: false, nodes };
        let kinds: Vec<FaultKind> =
            scenario.kinds().iter().copied().filter(|kind| *kind != FaultKind::Reconfigure).collect();
        let mut faults = Vec::new();
        for sequence in 0..=usize::from(overlapping) {
            let mut sequence_rng = StdRng::seed_from_u64(rng.random());
            // With two parallel sequences, each one has its own nodes.
            let allowed: Vec<usize> = (0..nodes).filter(|node| !overlapping || node % 2 == sequence).collect();
            let next_fault =
                |rng: &mut StdRng| kinds.choose(rng).copied().map(|kind| generator.generate(kind, &allowed, rng));
            faults.extend(fault_sequence(&mut sequence_rng, duration, PAUSE_MS, |_| DURATION_MS, next_fault));
        }
        if scenario.has(FaultKind::Reconfigure) {
            let mut sequence_rng = StdRng::seed_from_u64(rng.random());
            let duration_ms = |fault: &Fault| match fault.effect {
                Effect::Aborted(..) => ARMED_MS,
                _ => LEADER_DURATION_MS,
            };
            let next_fault = |rng: &mut StdRng| {
                Some(match rng.random_range(0..10) {
                    0 => Fault::new(LEADER, Effect::Killed),
                    1 => Fault::new(LEADER, Effect::Suspended),
                    _ => abort(rng)?,
                })
            };
            faults.extend(fault_sequence(&mut sequence_rng, duration, LEADER_PAUSE_MS, duration_ms, next_fault));
        }
        faults.sort_by_key(|scheduled| scheduled.at);
        Self { faults, overlapping }
    }
}

/// One fault after the other until `end`.
fn fault_sequence(
    rng: &mut StdRng,
    end: Duration,
    pause_ms: Range<u64>,
    duration_ms: impl Fn(&Fault) -> Range<u64>,
    mut next_fault: impl FnMut(&mut StdRng) -> Option<Fault>,
) -> Vec<TimedFault> {
    let (mut faults, mut at) = (Vec::new(), Duration::ZERO);
    loop {
        at += Duration::from_millis(rng.random_range(pause_ms.clone()));
        let Some(fault) = next_fault(rng).filter(|_| at < end) else { return faults };
        let duration = Duration::from_millis(rng.random_range(duration_ms(&fault)));
        faults.push(TimedFault { at, duration, fault });
        at += duration;
    }
}

struct FaultGenerator {
    /// The only node whose content is damaged permanently. Two such nodes could lose a blob that has only two copies.
    damaged_node: usize,
    loses_disk: bool,
    has_damage: bool,
    nodes: usize,
}

impl FaultGenerator {
    fn generate(&mut self, kind: FaultKind, allowed: &[usize], rng: &mut StdRng) -> Fault {
        let number = allowed.choose(rng).copied().unwrap_or(0);
        let cut = if rng.random_bool(0.5) { Cut::Reject } else { Cut::Swallow };
        let effect = match kind {
            FaultKind::Crash | FaultKind::Reconfigure if rng.random_bool(0.6) => Effect::Killed,
            FaultKind::Crash | FaultKind::Reconfigure => Effect::Suspended,
            FaultKind::Machine => {
                let effect = if rng.random_bool(0.7) { Effect::Killed } else { Effect::Suspended };
                return Fault::new(Part::machine_of(number), effect);
            }
            FaultKind::Partition => match rng.random_range(0..7) {
                0 => Effect::Isolated(cut),
                1 => Effect::CutFrom(Part::Clients, cut),
                2 => Effect::CutFrom(LEADER, cut),
                3 => {
                    let other = (number + rng.random_range(1..self.nodes.max(2))) % self.nodes.max(1);
                    Effect::CutFrom(Part::Storage(other), cut)
                }
                4 => Effect::BadLink(LinkFault::Delay(Duration::from_millis(rng.random_range(20..400)))),
                5 => Effect::BadLink(LinkFault::Throttle(rng.random_range(THROTTLE_BYTES_PER_SECOND))),
                _ => Effect::BadLink(LinkFault::CutAfter(rng.random_range(0..400_000))),
            },
            FaultKind::Clock => {
                let jump = Effect::ClockJump(jump_seconds(rng));
                let part = if rng.random_bool(0.6) { Part::Storage(number) } else { LEADER };
                return Fault::new(part, jump);
            }
            FaultKind::Disk => match rng.random_range(0..6) {
                0 | 1 => Effect::FullDisk(rng.random_range(0..512 * 1024)),
                2 => Effect::FailingSyncs,
                3 => Effect::FailingReads,
                _ if !allowed.contains(&self.damaged_node) || (self.loses_disk && self.has_damage) => {
                    Effect::FullDisk(0)
                }
                _ => return self.damage(rng),
            },
        };
        Fault::new(Part::Storage(number), effect)
    }

    fn damage(&mut self, rng: &mut StdRng) -> Fault {
        self.has_damage = true;
        let damage = match rng.random_range(0..3) {
            _ if self.loses_disk => Effect::LostDisk,
            0 => Effect::FlippedBits(rng.random_range(1..30)),
            1 => Effect::LostFiles(rng.random_range(1..30)),
            _ => Effect::OldSnapshot,
        };
        Fault::new(Part::Storage(self.damaged_node), damage)
    }
}

/// Chooses a migration step for an abort. Usually at its first occurrence, because many steps occur only once per
/// migration.
fn abort(rng: &mut StdRng) -> Option<Fault> {
    let skips = if rng.random_bool(0.75) { 0 } else { rng.random_range(1..4) };
    let step = *MigrationStep::ALL.choose(rng)?;
    let part = if step.side() == Side::Leader { LEADER } else { Part::AnyStorage };
    Some(Fault::new(part, Effect::Aborted(step, skips)))
}

/// Between a second and three days in either direction. This is less than the lifetime of tombstones.
fn jump_seconds(rng: &mut StdRng) -> i64 {
    let seconds = *[1, 30, 600, 3_600, 86_400, 3 * 86_400].choose(rng).unwrap_or(&1);
    if rng.random_bool(0.5) { seconds } else { -seconds }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FAULT_DURATION: Duration = Duration::from_secs(12);

    fn script(seed: u64, scenario: &str) -> Script {
        Script::of(seed, &scenario.parse().unwrap(), 5, FAULT_DURATION)
    }

    #[test]
    fn the_seed_decides_everything() {
        for scenario in ["c", "r", "cdpr", "all"] {
            assert_eq!(script(7, scenario), script(7, scenario));
            assert_ne!(script(7, scenario).faults, script(8, scenario).faults);
        }
    }

    #[test]
    fn only_overlapping_scripts_affect_several_nodes_at_once() {
        for seed in 0..200 {
            let script = script(seed, "all");
            let affects_node = |scheduled: &&TimedFault| {
                scheduled.fault.affects_clients() && matches!(scheduled.fault.part, Part::Storage(_))
            };
            let affecting: Vec<_> = script.faults.iter().filter(affects_node).collect();
            assert!(!script.faults.is_empty());
            let overlaps = affecting.windows(2).any(|pair| pair[0].at + pair[0].duration > pair[1].at);
            assert!(script.overlapping || !overlaps, "seed {seed}");
        }
        assert!((0..200).all(|seed| !self::script(seed, "c").overlapping));
    }

    #[test]
    fn only_one_node_ever_loses_content() {
        for seed in 0..200 {
            let script = script(seed, "f");
            let permanent: Vec<_> = script.faults.iter().filter(|scheduled| scheduled.fault.is_permanent()).collect();
            let mut nodes: Vec<_> = permanent.iter().map(|scheduled| scheduled.fault.part).collect();
            nodes.dedup();
            assert!(nodes.len() <= 1);
            let lost = permanent.iter().filter(|scheduled| scheduled.fault.effect == Effect::LostDisk).count();
            assert!(lost == 0 || permanent.len() == 1, "seed {seed}: a lost disk must be the only permanent damage");
        }
    }
}
