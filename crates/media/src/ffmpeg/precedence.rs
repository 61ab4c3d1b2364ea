//! Suspends background runs while runs for viewers need all processors.
//!
//! A low priority is not enough. The threads of a decoder wait for each other, and each time that one wakes up, it queues behind
//! a background thread. On two processors, that costs it a quarter of its speed.

use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::{
    sync::watch,
    time::{Instant, sleep_until, timeout_at},
};

/// One urgent run keeps this many processors busy.
const PROCESSORS_PER_RUN: usize = 4;
/// A suspended run continues for a moment after this time, so that it ends however many viewers there are.
const SUSPENSION_MAX: Duration = Duration::from_secs(4);
const CONTINUATION_MIN: Duration = Duration::from_millis(400);

/// Counts the urgent runs of a process. Cheap to clone.
#[derive(Debug, Clone)]
pub(crate) struct Precedence {
    urgent_runs: watch::Sender<usize>,
    /// The number of urgent runs that need all processors.
    filling_runs: usize,
}

/// Marks a run as urgent until it is dropped.
pub(crate) struct Urgency<'a>(&'a Precedence);

/// Suspends and continues one background run.
pub(super) struct Yielding {
    precedence: Precedence,
    group: Pid,
    is_suspended: bool,
    /// The latest end of the suspension, or the earliest start of the next one.
    until: Instant,
}

impl Precedence {
    pub(crate) fn new(processors: usize) -> Self {
        Self { urgent_runs: watch::Sender::new(0), filling_runs: processors.div_ceil(PROCESSORS_PER_RUN).max(1) }
    }

    pub(crate) fn claim(&self) -> Urgency<'_> {
        self.urgent_runs.send_modify(|runs| *runs += 1);
        Urgency(self)
    }

    async fn wait_until_filled(&self, is_filled: bool) {
        let mut runs = self.urgent_runs.subscribe();
        // This fails only without a sender.
        runs.wait_for(|runs| (*runs >= self.filling_runs) == is_filled).await.ok();
    }
}

impl Drop for Urgency<'_> {
    fn drop(&mut self) {
        self.0.urgent_runs.send_modify(|runs| *runs -= 1);
    }
}

impl Yielding {
    /// The leader of `group` must not be reaped while this exists, because another process could get its id.
    pub(super) fn new(precedence: Precedence, group: Pid) -> Self {
        Self { precedence, group, is_suspended: false, until: Instant::now() }
    }

    pub(super) fn is_suspended(&self) -> bool {
        self.is_suspended
    }

    /// Waits until the run has to be suspended or continued, and does that.
    ///
    /// # Cancel safety
    /// Nothing changes before the wait is over.
    pub(super) async fn follow(&mut self) {
        let (signal, time) = if self.is_suspended {
            let has_waited_enough = timeout_at(self.until, self.precedence.wait_until_filled(false)).await.is_err();
            (Signal::CONT, if has_waited_enough { CONTINUATION_MIN } else { Duration::ZERO })
        } else {
            sleep_until(self.until).await;
            self.precedence.wait_until_filled(true).await;
            (Signal::STOP, SUSPENSION_MAX)
        };
        // An error means that the run has ended.
        kill_process_group(self.group, signal).ok();
        self.is_suspended = !self.is_suspended;
        self.until = Instant::now() + time;
    }
}
