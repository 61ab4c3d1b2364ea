//! Background work that a service repeats until it stops.

use std::{
    panic::AssertUnwindSafe,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use futures_util::{
    FutureExt as _,
    future::{BoxFuture, join_all},
};
use metrics::Counter;
use tokio::{
    sync::{mpsc, oneshot},
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;

/// The pause after a panic, so that a task that always panics does not keep a processor busy.
const PANIC_PAUSE: Duration = Duration::from_secs(1);
/// The time for which [`run_round`] waits for its work to begin. The work of the leader begins after an election.
const START_WAIT: Duration = Duration::from_secs(60);

/// A request for a round. It is answered at the end of that round.
type RoundRequest = oneshot::Sender<()>;
type RunningWork = Vec<(&'static str, mpsc::Sender<RoundRequest>)>;

static RUNNING: Mutex<RunningWork> = Mutex::new(Vec::new());

/// Work that is repeated until the service stops.
pub trait BackgroundWork: Send {
    /// Identifies the work in the log and in the metric.
    const NAME: &'static str;

    /// Waits until there is something to do.
    ///
    /// # Cancel safety
    /// Must be cancel safe: a stop drops this future.
    fn wait(&mut self) -> impl Future<Output = ()> + Send;

    /// Does what there is to do, and logs its own errors. After `stop`, it should return soon.
    fn work(&mut self, stop: &CancellationToken) -> impl Future<Output = ()> + Send;
}

/// Repeats the work until `stop`. After a panic, it continues with the next round.
pub fn run<'a>(task: impl BackgroundWork + 'a, stop: CancellationToken) -> BoxFuture<'a, ()> {
    run_counted(task, stop, Counter::noop())
}

/// Like [`run`], but also counts the panics in the metric of a group of tasks.
pub fn run_counted<'a, W: BackgroundWork + 'a>(task: W, stop: CancellationToken, panics: Counter) -> BoxFuture<'a, ()> {
    Box::pin(repeat(W::NAME, Box::new(task), stop, panics))
}

/// Runs a round of all work with this name now, and waits for its end. Only for tests. Returns false if no such work
/// runs in this process, or if the round has panicked.
pub async fn run_round(name: &str) -> bool {
    let began = Instant::now();
    while began.elapsed() < START_WAIT {
        let tasks: Vec<_> = running().iter().filter(|(own, _)| *own == name).map(|(_, task)| task.clone()).collect();
        if !tasks.is_empty() {
            return join_all(tasks.iter().map(request_round)).await.iter().all(Option::is_some);
        }
        sleep(Duration::from_millis(10)).await;
    }
    false
}

/// Work without its type, so that the loop is compiled only once.
trait AnyWork: Send {
    fn wait(&mut self) -> BoxFuture<'_, ()>;
    fn work<'a>(&'a mut self, stop: &'a CancellationToken) -> BoxFuture<'a, ()>;
}

impl<W: BackgroundWork> AnyWork for W {
    fn wait(&mut self) -> BoxFuture<'_, ()> {
        Box::pin(BackgroundWork::wait(self))
    }

    fn work<'a>(&'a mut self, stop: &'a CancellationToken) -> BoxFuture<'a, ()> {
        Box::pin(BackgroundWork::work(self, stop))
    }
}

async fn repeat(name: &'static str, mut task: Box<dyn AnyWork + '_>, stop: CancellationToken, panics: Counter) {
    let mut requests = register(name);
    loop {
        // All are cancel safe: a token, a channel, and the wait by its contract.
        let request = tokio::select! {
            biased;
            () = stop.cancelled() => return,
            request = requests.recv() => request,
            () = task.wait() => None,
        };
        if AssertUnwindSafe(task.work(&stop)).catch_unwind().await.is_err() {
            // The panic itself is in the log already.
            tracing::error!(work = name, "a round of background work panicked; the next round runs as usual");
            metrics::counter!("triton_background_panics_total", "work" => name).increment(1);
            panics.increment(1);
            stop.run_until_cancelled(sleep(PANIC_PAUSE)).await;
        } else if let Some(request) = request {
            request.send(()).ok();
        }
    }
}

async fn request_round(task: &mpsc::Sender<RoundRequest>) -> Option<()> {
    let (request, end) = oneshot::channel();
    task.send(request).await.ok()?;
    end.await.ok()
}

fn register(name: &'static str) -> mpsc::Receiver<RoundRequest> {
    let (task, requests) = mpsc::channel(1);
    running().push((name, task));
    requests
}

fn running() -> MutexGuard<'static, RunningWork> {
    // The list is consistent between any two statements.
    let mut running = RUNNING.lock().unwrap_or_else(PoisonError::into_inner);
    running.retain(|(_, task)| !task.is_closed());
    running
}

/// Shortens a pause by a random amount, at most half of it, so that work that failed together is not retried together.
pub fn jittered(pause: Duration) -> Duration {
    // A version 4 UUID is random, which saves a dependency.
    let random = u32::from(uuid::Uuid::new_v4().as_bytes()[0]);
    pause.saturating_sub(pause / 2 * random / 255)
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Fragile<'a>(&'a std::sync::atomic::AtomicU32);

    impl BackgroundWork for Fragile<'_> {
        const NAME: &'static str = "fragile";

        async fn wait(&mut self) {}

        async fn work(&mut self, stop: &CancellationToken) {
            match self.0.fetch_add(1, std::sync::atomic::Ordering::Relaxed) {
                0 => panic!("the first round"),
                1 => {}
                _ => stop.cancel(),
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn task_continues_after_a_panic_and_ends_with_the_service() {
        let rounds = std::sync::atomic::AtomicU32::new(0);
        run(Fragile(&rounds), CancellationToken::new()).await;
        assert_eq!(rounds.into_inner(), 3);
    }

    struct NeverDue<'a>(&'a std::sync::atomic::AtomicU32);

    impl BackgroundWork for NeverDue<'_> {
        const NAME: &'static str = "never due";

        async fn wait(&mut self) {
            std::future::pending::<()>().await;
        }

        async fn work(&mut self, _: &CancellationToken) {
            sleep(Duration::from_secs(1)).await;
            self.0.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn requested_round_waits_for_the_work_to_begin_and_for_its_own_end() {
        let (rounds, stop) = (std::sync::atomic::AtomicU32::new(0), CancellationToken::new());
        let late_work = async {
            sleep(Duration::from_secs(5)).await;
            run(NeverDue(&rounds), stop.clone()).await;
        };
        let test = async {
            assert!(run_round("never due").await);
            assert_eq!(rounds.load(std::sync::atomic::Ordering::Relaxed), 1);
            stop.cancel();
        };
        tokio::join!(late_work, test);
        assert!(!run_round("never due").await, "the work has stopped");
    }

    #[tokio::test(start_paused = true)]
    async fn panics_are_counted_for_the_group() {
        let (rounds, panics) = (0.into(), std::sync::Arc::new(std::sync::atomic::AtomicU64::new(0)));
        run_counted(Fragile(&rounds), CancellationToken::new(), std::sync::Arc::clone(&panics).into()).await;
        assert_eq!(panics.load(std::sync::atomic::Ordering::Relaxed), 1);
    }
}
