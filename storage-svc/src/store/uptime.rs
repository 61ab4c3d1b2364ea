//! The total time that this node has been running, over all its starts. Changing the wall clock does not affect it.
//!
//! Tombstones and orphans are kept for a week, and for at least half a week of uptime. So a wrong clock cannot remove
//! them at once.

use std::{
    path::Path,
    sync::atomic::{AtomicI64, Ordering},
};

use rustix::time::{ClockId, clock_gettime};
use serde::{Deserialize, Serialize};
use triton_api::rest::storage::TOMBSTONE_UPTIME_MIN;

use super::{
    Store, StoreError,
    disk::{
        Disk, DiskError,
        data_dir::{self, UPTIME},
    },
};

const VERSION: u32 = 1;
/// Data that is kept for a week is never removed earlier, whatever the wall clock says.
const WEEK_UPTIME_SECONDS_MIN: i64 = TOMBSTONE_UPTIME_MIN.as_secs();
/// A time further in the future comes from an uptime that was lost. A crash loses at most an hour.
pub(super) const LOST_UPTIME_SECONDS_MAX: i64 = 2 * 3600;

#[derive(Debug, Serialize, Deserialize)]
struct UptimeFile {
    v: u32,
    seconds: i64,
}

/// A clock that stops while the node is off.
#[derive(Debug)]
pub(crate) struct Uptime {
    /// The uptime minus the value of [`awake_seconds`].
    offset: AtomicI64,
}

/// Seconds on a clock that nobody can set. It stops while the machine sleeps, because the node misses deletes then.
fn awake_seconds() -> i64 {
    clock_gettime(ClockId::Monotonic).tv_sec
}

impl Uptime {
    /// Continues from the saved uptime. After a crash it may be a little behind, which only means that data is kept
    /// longer.
    pub(crate) fn open(disk: &Disk) -> Result<Self, DiskError> {
        let content = disk.read_small(Path::new(UPTIME))?;
        let known = content.as_deref().map(serde_json::from_slice::<UptimeFile>);
        let seconds = match known {
            None => 0,
            Some(Ok(UptimeFile { v: VERSION, seconds })) => seconds,
            Some(_) => {
                tracing::warn!(
                    "{UPTIME} is damaged: tombstones and orphans are now kept for at least another half week"
                );
                0
            }
        };
        Ok(Self { offset: AtomicI64::new(seconds.saturating_sub(awake_seconds())) })
    }

    /// The uptime in seconds.
    pub(crate) fn seconds(&self) -> i64 {
        self.offset.load(Ordering::Relaxed).saturating_add(awake_seconds())
    }

    /// Returns true if the uptime since `since` supports the wall clock's claim that a week has passed.
    pub(crate) fn confirms_week_since(&self, since: i64) -> bool {
        self.elapsed_seconds(since) >= WEEK_UPTIME_SECONDS_MIN
    }

    /// The highest credible age of an event at uptime `since`: the uptime since then, plus the time for which the node
    /// may have been off.
    pub(crate) fn age_max_ms(&self, since: i64) -> u64 {
        let seconds_max = self.elapsed_seconds(since).saturating_add(WEEK_UPTIME_SECONDS_MIN);
        u64::try_from(seconds_max).unwrap_or(0).saturating_mul(1000)
    }

    fn elapsed_seconds(&self, since: i64) -> i64 {
        let seconds = self.seconds();
        let since = if since > seconds.saturating_add(LOST_UPTIME_SECONDS_MAX) { 0 } else { since };
        seconds.saturating_sub(since).max(0)
    }

    #[cfg(test)]
    pub(crate) fn advance(&self, time: jiff::SignedDuration) {
        self.offset.fetch_add(time.as_secs(), Ordering::Relaxed);
    }
}

impl Store {
    pub(crate) fn uptime_seconds(&self) -> i64 {
        self.uptime.seconds()
    }

    /// Saves the uptime.
    pub(crate) fn save_uptime(&self) -> Result<(), StoreError> {
        if self.disk.is_read_only() {
            return Ok(());
        }
        let file = UptimeFile { v: VERSION, seconds: self.uptime.seconds() };
        let json = serde_json::to_vec(&file).expect("a number is plain JSON");
        Ok(data_dir::write_durably(&self.disk, Path::new(UPTIME), json)?)
    }
}
