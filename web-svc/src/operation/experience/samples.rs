//! Limits the weight of one client: a network counts as at most five viewers, whatever it sends.
//!
//! The reports that count are a random sample. So a class behind one address keeps its true shares.
//! Networks are known only in memory, under hashes whose key changes every five minutes.

use std::{
    collections::HashMap,
    hash::{BuildHasher as _, RandomState},
    net::IpAddr,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use triton_api::rest::experience::ExperienceReport;

use super::ROUND_MS;

/// The reports of a network that count in a round, and its starts and its errors that count in a window.
const VIEWERS_MAX: usize = 5;
/// Five minutes. Real viewers start videos far less often than they report.
const WINDOW_ROUNDS: u32 = 15;
/// Further networks do not count until the next window.
const NETWORKS_MAX: usize = 50_000;
/// One customer can get a whole /48.
const IPV6_CUSTOMER_BITS: u32 = 80;
const START_MS_MAX: u32 = 60_000;

/// The reports of the current round. Cloning is cheap.
#[derive(Clone, Default)]
pub(crate) struct Samples(Arc<Mutex<Window>>);

#[derive(Default)]
struct Window {
    key: RandomState,
    rounds: u32,
    networks: HashMap<u64, Network>,
}

#[derive(Default)]
struct Network {
    /// The number of reports in this round.
    received: u64,
    sample: Vec<ExperienceReport>,
    starts: usize,
    errors: usize,
}

impl Samples {
    pub(super) fn add(&self, client: IpAddr, report: ExperienceReport) {
        let Window { key, rounds, networks } = &mut *self.lock();
        let id = match client {
            IpAddr::V4(address) => key.hash_one(address),
            IpAddr::V6(address) => key.hash_one(address.to_bits() >> IPV6_CUSTOMER_BITS),
        };
        if networks.len() >= NETWORKS_MAX && !networks.contains_key(&id) {
            return;
        }
        let network = networks.entry(id).or_default();
        network.received += 1;
        if network.sample.len() < VIEWERS_MAX {
            network.sample.push(report);
            return;
        }
        // Reservoir sampling: every report of the round has the same chance.
        let place = key.hash_one((id, *rounds, network.received)) % network.received;
        if let Some(replaced) = network.sample.get_mut(usize::try_from(place).unwrap_or(usize::MAX)) {
            *replaced = report;
        }
    }

    /// Returns the reports that count.
    pub(super) fn end_round(&self) -> Vec<ExperienceReport> {
        let mut window = self.lock();
        let mut reports = Vec::new();
        for network in window.networks.values_mut() {
            network.received = 0;
            for report in std::mem::take(&mut network.sample) {
                reports.push(network.limit(report));
            }
        }
        window.rounds += 1;
        if window.rounds == WINDOW_ROUNDS {
            *window = Window::default();
        }
        reports
    }

    fn lock(&self) -> MutexGuard<'_, Window> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Network {
    fn limit(&mut self, report: ExperienceReport) -> ExperienceReport {
        self.starts += usize::from(report.start.is_some());
        self.errors += usize::from(report.error.is_some());
        // A late report counts as one round, with the same share of waiting.
        let round_ms = u64::from(ROUND_MS);
        let total_ms = round_ms.max(u64::from(report.played_ms) + u64::from(report.waited_ms));
        let scaled = |part_ms| u32::try_from(u64::from(part_ms) * round_ms / total_ms).unwrap_or(ROUND_MS);
        ExperienceReport {
            played_ms: scaled(report.played_ms),
            waited_ms: scaled(report.waited_ms),
            start: if self.starts <= VIEWERS_MAX { report.start } else { None },
            start_ms: report.start_ms.min(START_MS_MAX),
            error: if self.errors <= VIEWERS_MAX { report.error } else { None },
            ..report
        }
    }
}

#[cfg(test)]
mod tests {
    use triton_api::rest::experience::{PlayerError, StartOutcome};

    use super::*;

    #[test]
    fn class_behind_one_address_keeps_its_share_of_waiting() {
        let samples = Samples::default();
        let mut counted = Vec::new();
        for _ in 0..1000 {
            // The reports of the six pupils who wait arrive last.
            for pupil in 0..30 {
                let report = ExperienceReport { waited_ms: u32::from(pupil >= 24), ..ExperienceReport::default() };
                samples.add([192, 0, 2, 1].into(), report);
            }
            counted.extend(samples.end_round());
        }
        let waiting = counted.iter().filter(|report| report.waited_ms > 0).count();
        assert_eq!(counted.len(), 5000);
        // The standard deviation is 26.
        assert!((800..1200).contains(&waiting), "{waiting}");
    }

    #[test]
    fn ipv6_customer_adds_five_starts_and_errors_in_each_window() {
        let samples = Samples::default();
        let report = ExperienceReport {
            start: Some(StartOutcome::Failed),
            error: Some(PlayerError::Network),
            ..ExperienceReport::default()
        };
        let mut counted = Vec::new();
        for _ in 0..2 * WINDOW_ROUNDS {
            for subnet in 0..100 {
                samples.add([0x2001, 0xdb8, 1, subnet, 0, 0, 0, 1].into(), report);
            }
            counted.extend(samples.end_round());
        }
        assert_eq!(counted.iter().filter_map(|report| report.start).count(), 10);
        assert_eq!(counted.iter().filter_map(|report| report.error).count(), 10);
    }

    #[test]
    fn number_of_networks_is_limited() {
        let samples = Samples::default();
        for address in (0_u32..).take(NETWORKS_MAX + 1) {
            samples.add(address.to_be_bytes().into(), ExperienceReport::default());
        }
        assert_eq!(samples.end_round().len(), NETWORKS_MAX);
    }
}
