//! Decides all faults and their times from the seed alone. Pure.

use std::{ops::Range, time::Duration};

use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};
use triton_testkit::Cut;

use crate::fleet::{Effect, Fault, Part, Parts};

/// The pause before a fault, in milliseconds.
const PAUSE_MS: Range<u64> = 500..2_500;
/// The duration of a fault, in milliseconds.
const DURATION_MS: Range<u64> = 2_000..8_000;
/// The duration of an outage of all of etcd, in a long and in a short run.
const ETCD_OUTAGES: [Duration; 2] = [Duration::from_secs(15), Duration::from_secs(9)];

const HOUR_SECONDS: i64 = 60 * 60;

type FaultOf = fn(Any) -> Fault;

/// The number of faults of each kind in one cycle of a long and of a short run. The leader of etcd is killed most
/// often, because its median needs ten kills.
const FAULTS: [([usize; 2], FaultOf); 17] = [
    ([4, 1], |any| Fault::new(any.storage, Effect::Killed)),
    ([3, 1], |any| Fault::new(any.storage, Effect::Suspended)),
    ([2, 1], |any| Fault::new(any.storage, Effect::Isolated(any.cut))),
    ([1, 1], |any| Fault::new(any.storage, Effect::ClockJump(24 * HOUR_SECONDS))),
    ([1, 1], |any| Fault::new(any.web, Effect::ClockJump(-HOUR_SECONDS))),
    ([3, 1], |any| Fault::new(any.web, Effect::Killed)),
    ([1, 0], |any| Fault::new(any.web, Effect::Terminated)),
    ([2, 1], |any| Fault::new(any.web, Effect::Suspended)),
    ([2, 1], |any| Fault::new(any.web, Effect::CutFrom(any.storage, any.cut))),
    ([2, 1], |any| Fault::new(any.web, Effect::CutFrom(Part::AllEtcd, any.cut))),
    ([2, 1], |any| Fault::new(any.worker, Effect::Killed)),
    ([1, 0], |any| Fault::new(any.worker, Effect::Suspended)),
    ([1, 0], |any| Fault::new(any.etcd, Effect::Killed)),
    ([1, 0], |any| Fault::new(any.etcd, Effect::Suspended)),
    ([2, 1], |any| Fault::new(any.etcd, Effect::Isolated(any.cut))),
    ([10, 1], |_| Fault::new(Part::EtcdLeader(0), Effect::Killed)),
    ([1, 1], |_| Fault::new(Part::AllEtcd, Effect::Killed)),
];

/// A random part of each kind, and a random kind of cut.
#[derive(Debug, Clone, Copy)]
struct Any {
    storage: Part,
    web: Part,
    worker: Part,
    etcd: Part,
    cut: Cut,
}

impl Any {
    fn choose(parts: Parts, rng: &mut StdRng) -> Self {
        let mut number = |count: usize| rng.random_range(0..count.max(1));
        Self {
            storage: Part::Storage(number(parts.storage)),
            web: Part::Web(number(parts.webs)),
            worker: Part::Worker(number(parts.workers)),
            etcd: Part::Etcd(number(parts.etcd)),
            cut: if rng.random_bool(0.5) { Cut::Reject } else { Cut::Swallow },
        }
    }
}

/// A fault in a schedule.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct ScheduledFault {
    pub(crate) fault: Fault,
    /// The pause before it.
    pub(crate) pause: Duration,
    pub(crate) duration: Duration,
}

/// An endless schedule. Each cycle contains all faults that are possible with these parts, in random order. Short runs
/// have shorter faults.
pub(crate) fn schedule(seed: u64, is_short: bool, parts: Parts) -> impl Iterator<Item = ScheduledFault> {
    let mut rng = StdRng::seed_from_u64(seed);
    let any = Any::choose(parts, &mut StdRng::seed_from_u64(seed));
    let is_possible = |fault: Fault| match fault.effect {
        Effect::CutFrom(peer, _) => parts.include(fault.part) && parts.include(peer),
        Effect::ClockJump(_) => parts.include(fault.part) && parts.has_clocks,
        _ => parts.include(fault.part),
    };
    let length = usize::from(is_short);
    let cycle: Vec<FaultOf> = FAULTS
        .iter()
        .filter(|(_, fault_of)| is_possible(fault_of(any)))
        .flat_map(|(counts, fault_of)| std::iter::repeat_n(*fault_of, counts[length]))
        .collect();
    let mut remaining = Vec::new();
    std::iter::from_fn(move || {
        if remaining.is_empty() {
            remaining.clone_from(&cycle);
            remaining.shuffle(&mut rng);
        }
        let fault_of = remaining.pop()?;
        let mut random_time =
            |range_ms: Range<u64>| Duration::from_millis(rng.random_range(range_ms)) / if is_short { 2 } else { 1 };
        let (pause, duration) = (random_time(PAUSE_MS), random_time(DURATION_MS));
        let fault = fault_of(Any::choose(parts, &mut rng));
        let duration = if fault.part == Part::AllEtcd { ETCD_OUTAGES[length] } else { duration };
        Some(ScheduledFault { fault, pause, duration })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: Parts = Parts { storage: 5, webs: 2, workers: 1, etcd: 3, has_clocks: true };

    fn first(seed: u64, count: usize, parts: Parts) -> Vec<ScheduledFault> {
        schedule(seed, false, parts).take(count).collect()
    }

    #[test]
    fn the_seed_decides_everything() {
        assert_eq!(first(7, 100, ALL), first(7, 100, ALL));
        assert_ne!(first(7, 100, ALL), first(8, 100, ALL));
    }

    #[test]
    fn one_cycle_has_ten_kills_of_the_leader_and_one_stop_of_all_etcd() {
        let size = FAULTS.iter().map(|(counts, _)| counts[0]).sum();
        let faults = first(1, size, ALL);
        let count = |part| faults.iter().filter(|scheduled| scheduled.fault.part == part).count();
        assert_eq!((count(Part::EtcdLeader(0)), count(Part::AllEtcd)), (10, 1));
    }

    #[test]
    fn only_existing_parts_are_affected() {
        let parts = Parts { storage: 4, webs: 1, workers: 0, etcd: 0, has_clocks: false };
        for ScheduledFault { fault, .. } in first(3, 200, parts) {
            assert!(parts.include(fault.part) && !matches!(fault.effect, Effect::CutFrom(Part::AllEtcd, _)), "{fault}");
        }
        let nothing = Parts { storage: 0, webs: 0, workers: 0, etcd: 0, has_clocks: false };
        assert_eq!(first(3, 10, nothing), []);
    }
}
