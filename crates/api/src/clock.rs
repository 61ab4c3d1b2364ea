//! The clock of this process, which tests move: the times in records, and the long waits of the services.
//!
//! Signatures and storage nodes use the clock of the system, because other processes and files compare with it.

use std::{
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use jiff::Timestamp;
use tokio::{
    sync::Notify,
    time::{Instant, timeout},
};

static AHEAD_SECONDS: AtomicU64 = AtomicU64::new(0);
static ADVANCED: Notify = Notify::const_new();

/// The current time.
pub fn now() -> Timestamp {
    Timestamp::now() + ahead()
}

/// The current time on a clock that never goes back. Compare it only with other results of this function.
pub fn instant() -> Instant {
    Instant::now() + ahead()
}

/// Waits until this time has passed, or a test has skipped it.
pub async fn sleep(time: Duration) {
    let end = instant() + time;
    loop {
        // This comes first, so that no advance is missed.
        let advanced = ADVANCED.notified();
        if timeout(end.duration_since(instant()), advanced).await.is_err() {
            return;
        }
    }
}

/// Moves the clock of this whole process, in full seconds. Only for tests. The timers of tokio keep their length.
pub fn advance(time: Duration) {
    AHEAD_SECONDS.fetch_add(time.as_secs(), Ordering::Relaxed);
    ADVANCED.notify_waiters();
}

fn ahead() -> Duration {
    Duration::from_secs(AHEAD_SECONDS.load(Ordering::Relaxed))
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures_util::poll;

    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[tokio::test]
    async fn sleep_ends_when_a_test_has_skipped_all_of_its_time() {
        let mut sleeping = pin!(sleep(2 * HOUR));
        assert!(poll!(&mut sleeping).is_pending());
        advance(HOUR);
        assert!(timeout(Duration::from_millis(10), &mut sleeping).await.is_err());
        advance(HOUR);
        assert!(timeout(Duration::from_secs(60), sleeping).await.is_ok());
    }
}
