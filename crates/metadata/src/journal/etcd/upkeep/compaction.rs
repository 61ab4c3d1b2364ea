//! Decides when to compact etcd's history, and up to which revision. Pure.
//!
//! The history lets a process that was away continue without loading all records. So it is kept for a set time, unless
//! it grows so fast that it would fill etcd's quota or memory before then.

use std::{collections::VecDeque, time::Duration};

use super::EtcdSpace;
use crate::journal::Revision;

/// The history may take a quarter of the free space, and at most this much.
const HISTORY_BYTES_MAX: u64 = 256 * 1024 * 1024;
/// A compaction reads all keys, so the history grows by this fraction of its time before the next one.
const COMPACTIONS_PER_HISTORY: u32 = 12;
/// The number of the latest samples whose changes always stay, for watches that are being opened again.
const SAMPLES_KEPT: usize = 2;
/// The limit for a process that does not lead, and so never compacts. It is enough for a history of a week.
const SAMPLES_MAX: usize = 70_000;

/// The state of etcd at one time.
#[derive(Debug, Clone, Copy)]
struct Sample {
    uptime: Duration,
    revision: Revision,
    used_bytes: u64,
    /// The sum of all increases of `used_bytes`. It estimates the bytes that were written.
    written_bytes: u64,
}

/// The recent states of etcd, the oldest first.
#[derive(Debug, Default)]
pub(super) struct History {
    samples: VecDeque<Sample>,
    compacted: Revision,
}

impl History {
    pub(super) fn record(&mut self, uptime: Duration, revision: Revision, used_bytes: u64) {
        if self.samples.back().is_some_and(|last| last.revision > revision) {
            // etcd was restored from a backup.
            *self = Self::default();
        }
        let written = |last: &Sample| last.written_bytes + used_bytes.saturating_sub(last.used_bytes);
        let written_bytes = self.samples.back().map_or(0, written);
        if self.samples.len() == SAMPLES_MAX {
            self.samples.pop_front();
        }
        self.samples.push_back(Sample { uptime, revision, used_bytes, written_bytes });
    }

    /// The revision at which etcd should be compacted now, if any.
    pub(super) fn due(&self, keep: Duration, space: EtcdSpace, is_full: bool) -> Option<Revision> {
        let (oldest, newest) = (self.samples.front()?, self.samples.back()?);
        let age = |sample: &Sample| newest.uptime.saturating_sub(sample.uptime);
        let budget = (space.quota_bytes.saturating_sub(space.used_bytes) / 4).min(HISTORY_BYTES_MAX);
        let needs_space = is_full || newest.written_bytes - oldest.written_bytes > budget;
        // After a long time without compactions, dropping the old history may be enough.
        let target = if needs_space && age(oldest) < 2 * keep {
            self.samples.iter().nth_back(SAMPLES_KEPT)
        } else if age(oldest) >= keep + keep / COMPACTIONS_PER_HISTORY {
            self.samples.iter().rfind(|sample| age(sample) >= keep)
        } else {
            None
        };
        target.map(|sample| sample.revision)
    }

    /// The newest revision that had been replaced `age` ago, if the samples reach back that far.
    pub(super) fn replaced_before(&self, age: Duration) -> Option<Revision> {
        let until = self.samples.back()?.uptime.checked_sub(age)?;
        let sample = self.samples.iter().rfind(|sample| sample.uptime <= until)?;
        (sample.revision.get() > 1).then(|| Revision::new(sample.revision.get() - 1))
    }

    /// Returns true if a compaction at this revision would change nothing.
    pub(super) fn is_compacted(&self, revision: Revision) -> bool {
        revision <= self.compacted
    }

    pub(super) fn record_compaction(&mut self, revision: Revision) {
        self.compacted = revision;
        while self.samples.get(1).is_some_and(|next| next.revision <= revision) {
            self.samples.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_hours(1);
    const MIB: u64 = 1024 * 1024;

    /// Simulates three hours with 1,000 MiB of records and one revision per check. Returns the largest use of space,
    /// and the number of checks whose history stayed at each compaction.
    fn simulate(bytes_per_check: u64) -> (u64, Vec<u64>) {
        let (mut history, mut compacted, mut largest, mut kept) = (History::default(), 0, 0, Vec::new());
        for check in 1..=1080 {
            let used_bytes = 1000 * MIB + (check - compacted) * bytes_per_check;
            largest = largest.max(used_bytes);
            history.record(Duration::from_secs(10 * check), Revision::new(check), used_bytes);
            let space = EtcdSpace { file_bytes: largest, used_bytes, quota_bytes: 2048 * MIB };
            if let Some(revision) = history.due(HOUR, space, false) {
                history.record_compaction(revision);
                compacted = revision.get();
                kept.push(check - compacted);
            }
        }
        (largest, kept)
    }

    #[test]
    fn an_hour_stays_and_compactions_are_five_minutes_apart() {
        assert_eq!(simulate(100_000).1, [360; 23]);
    }

    #[test]
    fn heavy_writing_shortens_the_history_before_the_warning_is_due() {
        for mib_per_check in [1, 5, 20, 100] {
            let (largest, kept) = simulate(mib_per_check * MIB);
            assert!(largest < 1600 * MIB, "{} MiB with {mib_per_check} MiB per check", largest / MIB);
            assert!(kept.iter().all(|checks| *checks >= 2));
        }
    }

    #[test]
    fn long_history_is_noticed_and_loses_its_old_part_first() {
        let mut history = History::default();
        for step in 1..=5_u32 {
            history.record(step * HOUR / 2, Revision::new(u64::from(10 * step)), u64::from(step) * 300 * MIB);
        }
        assert_eq!(history.replaced_before(2 * HOUR), Some(Revision::new(9)));
        assert_eq!(history.replaced_before(3 * HOUR), None);
        history.record(5 * HOUR / 2 + HOUR / 10, Revision::new(60), 1500 * MIB);
        let space = EtcdSpace { file_bytes: 1500 * MIB, used_bytes: 1500 * MIB, quota_bytes: 2048 * MIB };
        assert_eq!(history.due(HOUR, space, false), Some(Revision::new(30)));
    }

    #[test]
    fn revisions_from_before_a_restore_are_forgotten() {
        let mut history = History::default();
        history.record(Duration::ZERO, Revision::new(900), 0);
        history.record(2 * HOUR, Revision::new(5), 0);
        assert_eq!(history.due(HOUR, EtcdSpace { file_bytes: 0, used_bytes: 0, quota_bytes: MIB }, false), None);
    }
}
