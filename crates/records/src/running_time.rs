//! The time for which a site has been running. It confirms the date before anything is deleted for good.
//!
//! A clock can be wrong in both directions, so there are two rules:
//!
//! - The date may advance only as fast as the site runs. A jump ahead, or a pause, is believed after three days of running.
//! - A record may have got its own dates from a clock that was behind. So it must have been unchanged for these days.

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use triton_api::UnknownFields;

/// A wrong clock that is corrected within this time of running deletes nothing.
const DOUBT_MS: i64 = 3 * 24 * 3_600_000;
const PERIOD_MS: i64 = 6 * 3_600_000;

/// The leader's count. A site without it has not been running yet, however old its records are.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunningTime {
    running_ms: i64,
    /// The periods of the last three days, the oldest first.
    periods: Vec<Period>,
    /// Fields of newer versions.
    #[serde(flatten)]
    rest: UnknownFields,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Period {
    /// The running time and the revision of the records at its start.
    start_ms: i64,
    revision: u64,
    /// The lowest difference between the clock and the running time in this period.
    origin_ms: i64,
    #[serde(flatten)]
    rest: UnknownFields,
}

/// The facts that hold even if the clock is wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConfirmedTime {
    /// This date has been reached.
    pub date: Timestamp,
    /// Records up to this revision have been unchanged for three days of running.
    pub settled_revision: u64,
}

impl ConfirmedTime {
    /// Confirms nothing.
    pub const NONE: Self = Self { date: Timestamp::UNIX_EPOCH, settled_revision: 0 };
}

impl RunningTime {
    /// Adds time that a monotonic clock has measured. `now` and `revision` are those at its end.
    pub fn advance(&mut self, elapsed: SignedDuration, now: Timestamp, revision: u64) {
        let elapsed_ms = i64::try_from(elapsed.as_millis()).unwrap_or(0);
        self.running_ms = self.running_ms.saturating_add(elapsed_ms);
        let origin_ms = now.as_millisecond().saturating_sub(self.running_ms);
        match self.periods.last_mut() {
            Some(last) if self.running_ms - last.start_ms < PERIOD_MS => last.origin_ms = last.origin_ms.min(origin_ms),
            _ => {
                self.periods.push(Period {
                    start_ms: self.running_ms,
                    revision,
                    origin_ms,
                    rest: UnknownFields::new(),
                });
            }
        }
        let settled = self.periods.iter().take_while(|period| self.is_settled(period)).count();
        self.periods.drain(..settled.saturating_sub(1));
    }

    /// The facts at the end of the counted time. The date is never later than `now`.
    pub fn confirmed(&self, now: Timestamp) -> ConfirmedTime {
        let origin_ms = self.periods.iter().map(|period| period.origin_ms).min();
        let date =
            origin_ms.and_then(|origin| Timestamp::from_millisecond(origin.saturating_add(self.running_ms)).ok());
        let Some(date) = date else { return ConfirmedTime::NONE };
        let settled = self.periods.first().filter(|period| self.is_settled(period));
        ConfirmedTime { date: date.min(now), settled_revision: settled.map_or(0, |period| period.revision) }
    }

    fn is_settled(&self, period: &Period) -> bool {
        self.running_ms - period.start_ms >= DOUBT_MS
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    const HOUR: SignedDuration = SignedDuration::from_hours(1);
    const YEAR: SignedDuration = SignedDuration::from_hours(365 * 24);

    /// A site whose revision is the number of its hours of running.
    struct Site {
        time: RunningTime,
        true_date: Timestamp,
        hours: u64,
    }

    impl Site {
        fn new() -> Self {
            let mut site =
                Self { time: RunningTime::default(), true_date: Timestamp::UNIX_EPOCH + YEAR * 50, hours: 0 };
            site.run(1, SignedDuration::ZERO);
            site
        }

        fn run(&mut self, hours: u64, clock_error: SignedDuration) -> ConfirmedTime {
            for _ in 0..hours {
                self.true_date += HOUR;
                self.hours += 1;
                self.time.advance(HOUR, self.true_date + clock_error, self.hours);
            }
            self.time.confirmed(self.true_date + clock_error)
        }
    }

    #[test]
    fn right_clock_is_confirmed_without_delay() {
        let mut site = Site::new();
        assert_eq!(site.run(1000, SignedDuration::ZERO).date, site.true_date);
        assert!(site.time.periods.len() <= 14);
    }

    #[test]
    fn pause_is_believed_after_three_days_of_running() {
        let mut site = Site::new();
        site.true_date += YEAR;
        assert_eq!(site.run(71, SignedDuration::ZERO).date, site.true_date - YEAR);
        assert_eq!(site.run(7, SignedDuration::ZERO).date, site.true_date);
    }

    #[test]
    fn nothing_is_settled_in_the_first_three_days() {
        assert_eq!(Site::new().run(71, YEAR).settled_revision, 0);
    }

    #[test]
    fn wrong_clocks_of_less_than_three_days_never_confirm_too_much() {
        let mut random = StdRng::seed_from_u64(1);
        let mut site = Site::new();
        for _ in 0..2000 {
            let clock_error = HOUR * random.random_range(-400_000..400_000);
            for (hours, clock_error) in [(random.random_range(1..72), clock_error), (1, SignedDuration::ZERO)] {
                let confirmed = site.run(hours, clock_error);
                assert!(confirmed.date <= site.true_date);
                assert!(confirmed.settled_revision <= site.hours.saturating_sub(72));
            }
        }
    }
}
