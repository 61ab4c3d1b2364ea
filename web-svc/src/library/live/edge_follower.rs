//! Asks the storage for the newest segment of a broadcast while it has viewers. They get the last answer at once.

use std::{
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::{
    sync::watch,
    time::{Instant, MissedTickBehavior, interval},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};

use crate::base::lock;

const INTERVAL: Duration = Duration::from_millis(100);
/// The task ends after this time without a viewer. Players ask at least every two seconds.
pub const IDLE_MAX: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Newest {
    pub segments: u32,
    pub is_filler: bool,
}

#[derive(Default)]
pub struct EdgeFollower(pub Arc<Mutex<State>>);

#[derive(Default)]
pub struct State {
    pub newest: Newest,
    asked_at: Option<Instant>,
    /// Becomes true with the first answer of the latest task, and closes when that ends.
    has_answer: Option<watch::Receiver<bool>>,
}

impl EdgeFollower {
    /// Waits only if there is no task yet. `new_look` then makes its function, which gets the last result and returns the next.
    pub async fn newest<L, F>(
        &self,
        tasks: &TaskTracker,
        stop: &CancellationToken,
        new_look: impl FnOnce() -> L,
    ) -> Newest
    where
        L: Fn(Newest) -> F + Send + 'static,
        F: Future<Output = Newest> + Send + 'static,
    {
        let mut has_answer = {
            let mut state = lock(&self.0);
            state.asked_at = Some(Instant::now());
            state.has_answer.take_if(|receiver| receiver.has_changed().is_err());
            let start = || {
                let (sender, receiver) = watch::channel(false);
                tasks.spawn(stop.clone().run_until_cancelled_owned(follow(Arc::clone(&self.0), sender, new_look())));
                receiver
            };
            state.has_answer.get_or_insert_with(start).clone()
        };
        has_answer.wait_for(|has_answer| *has_answer).await.ok();
        lock(&self.0).newest
    }
}

async fn follow<F: Future<Output = Newest>>(
    state: Arc<Mutex<State>>,
    has_answer: watch::Sender<bool>,
    look: impl Fn(Newest) -> F,
) {
    let mut ticks = interval(INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut newest = lock(&state).newest;
    while lock(&state).asked_at.is_some_and(|at| at.elapsed() < IDLE_MAX) {
        ticks.tick().await;
        newest = Box::pin(look(newest)).await;
        lock(&state).newest = newest;
        has_answer.send_replace(true);
    }
}
