//! Views and time watched per day. Old days become months, and old months become years.

use std::collections::BTreeMap;

use jiff::{ToSpan as _, civil::Date};
use serde::{Deserialize, Serialize};
use triton_api::rest::statistics::Period;

/// A month keeps its days until all of them are older than this.
const DAYS_KEPT: i64 = 90;
/// The number of past years that keep their months.
const YEARS_KEPT: i64 = 2;
const MONTH_CHARS: usize = "2026-12".len();
const YEAR_CHARS: usize = "2026".len();

/// The views and the milliseconds watched, by names such as `2026-12-27`, `2026-12` and `2026`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Periods(BTreeMap<String, (u64, u64)>);

impl Periods {
    pub fn of_day(day: Date, views: u64, watched_ms: u64) -> Self {
        Self([(day.to_string(), (views, watched_ms))].into())
    }

    pub fn add(&mut self, other: &Self) {
        for (name, figures) in &other.0 {
            self.add_one(name, *figures);
        }
    }

    /// Merges old days and months. The sums stay the same.
    pub fn merge_old(&mut self, today: Date) {
        let first_day = today.saturating_sub(DAYS_KEPT.days()).first_of_month().to_string();
        let first_year = today.saturating_sub(YEARS_KEPT.years()).strftime("%Y").to_string();
        for (name, figures) in std::mem::take(&mut self.0) {
            let chars = match &name {
                name if *name < first_year => YEAR_CHARS,
                name if *name < first_day => MONTH_CHARS,
                name => name.len(),
            };
            self.add_one(name.get(..chars).unwrap_or(&name), figures);
        }
    }

    /// The views and the milliseconds watched of all times.
    pub fn sums(&self) -> (u64, u64) {
        self.0.values().copied().fold((0, 0), sum)
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    /// The periods for the API, the earliest first.
    pub fn view(&self) -> Vec<Period> {
        let period = |(name, &(views, watched_ms)): (&String, _)| {
            let (date, last_date) = first_and_last_day(name)?;
            Some(Period { date, last_date, views, watched_ms })
        };
        self.0.iter().filter_map(period).collect()
    }

    fn add_one(&mut self, name: &str, figures: (u64, u64)) {
        let entry = self.0.entry(name.to_owned()).or_default();
        *entry = sum(*entry, figures);
    }
}

fn sum(a: (u64, u64), b: (u64, u64)) -> (u64, u64) {
    (a.0.saturating_add(b.0), a.1.saturating_add(b.1))
}

fn first_and_last_day(name: &str) -> Option<(Date, Date)> {
    match name.len() {
        YEAR_CHARS => format!("{name}-01-01").parse().ok().map(|first: Date| (first, first.last_of_year())),
        MONTH_CHARS => format!("{name}-01").parse().ok().map(|first: Date| (first, first.last_of_month())),
        _ => name.parse().ok().map(|day| (day, day)),
    }
}
