//! Stops a process in two steps: it leaves the load balancer, and then finishes its requests.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use futures_util::future::LocalBoxFuture;
use tokio::{
    signal::unix::{Signal, SignalKind, signal},
    time::{sleep, timeout},
};
use tokio_util::sync::CancellationToken;

use super::listener::Drained;

/// The default time for running requests. They also get it after a second signal, because one Ctrl-C in a script often
/// causes two signals.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

/// The flags for the two steps.
#[derive(Debug, Clone, Copy, clap::Args)]
pub struct StopArgs {
    /// After SIGTERM, keep serving for this long while /trafficz answers 503, so that load balancers notice the stop; at
    /// most 3600
    #[arg(long, global = true, env = "TRITON_STOP_DELAY_SECONDS", value_name = "SECONDS", default_value_t = 0,
          value_parser = clap::value_parser!(u64).range(..=3600))]
    stop_delay_seconds: u64,
    /// The time for running requests, such as uploads, after a stop has closed the port; at most 86400
    #[arg(long, global = true, env = "TRITON_STOP_TIMEOUT_SECONDS", value_name = "SECONDS",
          default_value_t = DRAIN_TIMEOUT.as_secs(), value_parser = clap::value_parser!(u64).range(..=24 * 3600))]
    stop_timeout_seconds: u64,
}

impl StopArgs {
    /// The time between the signal and the closing of the ports.
    pub fn delay(self) -> Duration {
        Duration::from_secs(self.stop_delay_seconds)
    }

    /// The time for running requests after that.
    pub fn drain_timeout(self) -> Duration {
        Duration::from_secs(self.stop_timeout_seconds)
    }
}

/// Tells the listeners of a service which signals have arrived. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct StopState {
    /// Every request reads this, and a token would take a lock.
    has_begun: Arc<AtomicBool>,
    second_signal: CancellationToken,
}

impl StopState {
    pub(super) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    /// Completes when running requests have to be cut.
    pub(super) async fn drain_deadline(&self, drain_timeout: Duration) {
        let shortened = async {
            self.second_signal.cancelled().await;
            sleep(DRAIN_TIMEOUT).await;
        };
        timeout(drain_timeout, shortened).await.ok();
    }
}

/// Receives SIGINT and SIGTERM.
#[derive(Debug)]
pub struct Signals {
    interrupt: Signal,
    terminate: Signal,
}

impl Signals {
    /// Installs the handlers. Do this before a slow start: without them, the first process of a container ignores signals.
    pub fn listen() -> io::Result<Self> {
        Ok(Self { interrupt: signal(SignalKind::interrupt())?, terminate: signal(SignalKind::terminate())? })
    }

    /// Waits for a signal and returns its name. Cancel safe.
    pub async fn receive(&mut self) -> &'static str {
        tokio::select! {
            _ = self.interrupt.recv() => "SIGINT",
            _ = self.terminate.recv() => "SIGTERM",
        }
    }

    /// Turns load balancers away for `delay`, and then runs `drain`. A further signal shortens both steps.
    pub async fn stop(mut self, state: StopState, delay: Duration, drain: LocalBoxFuture<'_, Drained>) -> Drained {
        state.has_begun.store(true, Ordering::Relaxed);
        let mut steps = std::pin::pin!(async {
            state.second_signal.run_until_cancelled(sleep(delay)).await;
            drain.await
        });
        // Cancel safe: the steps are polled further.
        tokio::select! {
            drained = &mut steps => return drained,
            signal = self.receive() => tracing::info!(signal, "a second signal shortens the stop"),
        }
        state.second_signal.cancel();
        steps.await
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn second_signal_limits_the_drain_to_the_default() {
        let state = StopState::default();
        let waited_seconds = async |seconds| {
            let began = Instant::now();
            state.drain_deadline(Duration::from_secs(seconds)).await;
            began.elapsed().as_secs()
        };
        assert_eq!(waited_seconds(600).await, 600);
        state.second_signal.cancel();
        assert_eq!([waited_seconds(600).await, waited_seconds(3).await], [10, 3]);
    }
}
