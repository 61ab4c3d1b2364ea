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
pub const WINDOW_ROUNDS: u32 = 15;
/// Further networks do not count until the next window.
pub const NETWORKS_MAX: usize = 50_000;
/// One customer can get a whole /48.
const IPV6_CUSTOMER_BITS: u32 = 80;
const START_MS_MAX: u32 = 60_000;

/// The reports of the current round. Cloning is cheap.
#[derive(Clone, Default)]
pub struct Samples(Arc<Mutex<Window>>);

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
    pub fn add(&self, client: IpAddr, report: ExperienceReport) {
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
    pub fn end_round(&self) -> Vec<ExperienceReport> {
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
