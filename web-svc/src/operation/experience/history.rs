//! The last 24 hours, for the Machines page.
//!
//! Each process overwrites its own record of a period, and readers add them up. So web services never conflict, and a
//! repeated commit counts nothing twice.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::rest::experience::{ExperienceHistory, ExperiencePeriod, ExperienceReport, StartOutcome};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::{Store, StoreError},
};
use triton_records::RecordKey;

use crate::operation::Operations;

const PERIOD: SignedDuration = SignedDuration::from_mins(15);
const PERIODS: i32 = 96;
/// Enough for 200 web services.
const RECORDS_MAX: u32 = 20_000;
const SLOW_START_MS: u32 = 2_500;
const HD_HEIGHT: u32 = 720;

#[derive(Serialize, Deserialize)]
struct PeriodRecord {
    /// The version of this shape.
    v: u32,
    sums: ExperiencePeriod,
    expires_at: Timestamp,
}

/// The current period of this process, and the earlier ones that it could not save yet.
#[derive(Default)]
pub(super) struct OwnHistory {
    periods: Vec<ExperiencePeriod>,
    has_changed: bool,
}

impl OwnHistory {
    pub(super) fn add(&mut self, report: &ExperienceReport, now: Timestamp) {
        let is_slow = |outcome| outcome == StartOutcome::Failed || report.start_ms > SLOW_START_MS;
        let addition = ExperiencePeriod {
            at: period_start(now),
            played_ms: report.played_ms.into(),
            hd_ms: if report.height >= HD_HEIGHT { report.played_ms.into() } else { 0 },
            waited_ms: report.waited_ms.into(),
            starts: report.start.is_some().into(),
            slow_starts: report.start.is_some_and(is_slow).into(),
            errors: report.error.is_some().into(),
        };
        match self.periods.last_mut() {
            // If the clock goes back, a second record for a period would overwrite the first.
            Some(current) if current.at >= addition.at => add_up(current, &addition),
            _ => {
                self.periods.retain(|period| period.at + PERIOD * PERIODS > now);
                self.periods.push(addition);
            }
        }
        self.has_changed = true;
    }

    pub(super) async fn save(&mut self, app: &Operations) -> Result<(), JournalError> {
        if !self.has_changed {
            return Ok(());
        }
        let mut change = Change::new();
        for &sums in &self.periods {
            let record = PeriodRecord { v: 1, sums, expires_at: sums.at + PERIOD * PERIODS };
            change =
                change.put(RecordKey::experience(sums.at.as_second(), &app.process_id), Expect::Anything, &record)?;
        }
        app.journal.commit(change).await?;
        self.periods.drain(..self.periods.len() - 1);
        self.has_changed = false;
        Ok(())
    }
}

/// The sums of all processes, including those that have ended.
pub(super) async fn read(store: &Store) -> Result<ExperienceHistory, StoreError> {
    let current = period_start(store.now());
    let empty = |age: i32| ExperiencePeriod { at: current - PERIOD * age, ..ExperiencePeriod::default() };
    let mut periods: Vec<_> = (0..PERIODS).rev().map(empty).collect();
    for (_, record) in store.list::<PeriodRecord>(RecordKey::EXPERIENCE_PREFIX, RECORDS_MAX).await? {
        if let Some(period) = periods.iter_mut().find(|period| period.at == record.value.sums.at) {
            add_up(period, &record.value.sums);
        }
    }
    Ok(ExperienceHistory { periods })
}

fn period_start(time: Timestamp) -> Timestamp {
    Timestamp::from_second(time.as_second() / PERIOD.as_secs() * PERIOD.as_secs()).unwrap_or(time)
}

fn add_up(sums: &mut ExperiencePeriod, addition: &ExperiencePeriod) {
    sums.played_ms += addition.played_ms;
    sums.hd_ms += addition.hd_ms;
    sums.waited_ms += addition.waited_ms;
    sums.starts += addition.starts;
    sums.slow_starts += addition.slow_starts;
    sums.errors += addition.errors;
}
