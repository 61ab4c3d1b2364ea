//! Counts the viewers of a broadcast. A cache hides their requests, and other players than ours send no reports, so it uses both.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use tokio::time::Instant;

/// The segments whose requests count as viewers.
const RECENT_SEGMENTS: usize = 8;
const RECENT_TIME: Duration = Duration::from_secs(10);
/// The page reports every 20 s. Reports name nobody, so a further one replaces any that is about so old.
const REPORT_AGE_MIN: Duration = Duration::from_secs(18);
const REPORT_AGE_MAX: Duration = Duration::from_secs(22);
const REPORTS_MAX: usize = 200_000;

#[derive(Default)]
pub struct ViewerCount {
    /// The requests for the newest audio segments, and the time of the first one.
    requests: BTreeMap<u32, (u32, Instant)>,
    /// The latest report of each viewer, oldest first.
    reports: VecDeque<Instant>,
}

impl ViewerCount {
    /// Notes the request for an audio segment that exists. Every player fetches each one once.
    pub fn add_request(&mut self, number: u32) {
        self.requests.entry(number).or_insert_with(|| (0, Instant::now())).0 += 1;
        if self.requests.len() > RECENT_SEGMENTS {
            self.requests.pop_first();
        }
    }

    pub fn add_report(&mut self, begins_view: bool) {
        self.forget_old_reports();
        if !begins_view {
            self.reports.pop_front_if(|at| at.elapsed() >= REPORT_AGE_MIN);
        }
        if self.reports.len() < REPORTS_MAX {
            self.reports.push_back(Instant::now());
        }
    }

    pub fn total(&mut self) -> u32 {
        self.forget_old_reports();
        let recent = self.requests.values().filter(|(_, since)| since.elapsed() < RECENT_TIME);
        recent.map(|(count, _)| *count).fold(u32::try_from(self.reports.len()).unwrap_or(u32::MAX), u32::max)
    }

    fn forget_old_reports(&mut self) {
        while self.reports.pop_front_if(|at| at.elapsed() > REPORT_AGE_MAX).is_some() {}
    }
}
