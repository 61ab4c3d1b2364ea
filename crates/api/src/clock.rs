//! The wall clock for the times in records: sessions, links, uploads, the trash. Tests move it.
//!
//! Signatures and storage nodes use the clock of the system, because other processes and files compare with it.

use std::sync::atomic::{AtomicI64, Ordering};

use jiff::{SignedDuration, Timestamp};

static AHEAD_SECONDS: AtomicI64 = AtomicI64::new(0);

/// The current time.
pub fn now() -> Timestamp {
    Timestamp::now() + SignedDuration::from_secs(AHEAD_SECONDS.load(Ordering::Relaxed))
}

/// Moves the clock of this whole process, in full seconds. Only for tests. Running timers keep their length.
pub fn advance(time: SignedDuration) {
    AHEAD_SECONDS.fetch_add(time.as_secs(), Ordering::Relaxed);
}
