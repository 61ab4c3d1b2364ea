//! The clock of a service, which tests move: the times in records, and the long waits.
//!
//! Signatures and storage nodes use the clock of the system, because other processes and files compare with it.

use std::{
    sync::{
        Arc,
        atomic::{AtomicI64, AtomicU64, Ordering},
    },
    time::Duration,
};

use jiff::{SignedDuration, Timestamp};
use tokio::{
    sync::Notify,
    time::{Instant, timeout},
};

/// Follows the clock of the system until a test moves it. Clones move together.
#[derive(Debug, Clone, Default)]
pub struct Clock(Arc<Lead>);

#[derive(Debug, Default)]
struct Lead {
    seconds: AtomicU64,
    /// The error of the date alone.
    error_seconds: AtomicI64,
    advanced: Notify,
}

impl Clock {
    pub fn now(&self) -> Timestamp {
        Timestamp::now() + self.lead() + SignedDuration::from_secs(self.0.error_seconds.load(Ordering::Relaxed))
    }

    /// The current time on a clock that never goes back. Compare it only with other results of this function.
    pub fn instant(&self) -> Instant {
        Instant::now() + self.lead()
    }

    /// Waits until this time has passed, or a test has skipped it.
    pub async fn sleep(&self, time: Duration) {
        let end = self.instant() + time;
        loop {
            // This comes first, so that no advance is missed.
            let advanced = self.0.advanced.notified();
            if timeout(end.duration_since(self.instant()), advanced).await.is_err() {
                return;
            }
        }
    }

    /// Moves the clock, in full seconds. Only for tests. The timers of tokio keep their length.
    pub fn advance(&self, time: Duration) {
        self.0.seconds.fetch_add(time.as_secs(), Ordering::Relaxed);
        self.0.advanced.notify_waiters();
    }

    /// Makes the date wrong by this much, although no time passes. Only for tests.
    pub fn set_error(&self, error: SignedDuration) {
        self.0.error_seconds.store(error.as_secs(), Ordering::Relaxed);
    }

    fn lead(&self) -> Duration {
        Duration::from_secs(self.0.seconds.load(Ordering::Relaxed))
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures_util::poll;

    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[tokio::test]
    async fn sleep_ends_when_a_test_has_skipped_all_of_its_time() {
        let clock = Clock::default();
        let mut sleeping = pin!(clock.sleep(2 * HOUR));
        assert!(poll!(&mut sleeping).is_pending());
        clock.advance(HOUR);
        assert!(timeout(Duration::from_millis(10), &mut sleeping).await.is_err());
        clock.advance(HOUR);
        assert!(timeout(Duration::from_secs(60), sleeping).await.is_ok());
    }

    #[test]
    fn clones_move_together_and_other_clocks_stay() {
        let moved = Clock::default();
        let other = Clock::default();
        moved.clone().advance(2 * HOUR);
        assert!(moved.now() > other.now() + HOUR);
    }
}
