//! Asks the storage for the newest segment of a broadcast while it has viewers. They get the last answer at once, or wait
//! for a later segment.

use std::{
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::{
    sync::{Notify, watch},
    time::{Instant, timeout_at},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};

use crate::base::lock;

const INTERVAL: Duration = Duration::from_millis(100);
/// If this many looks in a row find a segment, they may be slower than the broadcast.
const FINDS_IN_A_ROW_MAX: u32 = 12;
/// The task ends after this time without a viewer. It is longer than any wait of a request.
pub const IDLE_MAX: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Newest {
    pub segments: u32,
    /// False if many further segments may exist, as after a time without viewers.
    pub is_recent: bool,
    /// True if no further segment will come.
    pub is_final: bool,
}

#[derive(Default)]
pub struct EdgeFollower(pub Arc<Shared>);

#[derive(Default)]
pub struct Shared {
    pub state: Mutex<State>,
    hurry: Notify,
}

#[derive(Default)]
pub struct State {
    pub newest: Newest,
    asked_at: Option<Instant>,
    /// The answers of the latest task. It closes when that ends.
    answers: Option<watch::Receiver<Option<Newest>>>,
}

impl EdgeFollower {
    /// Waits until the broadcast has `wanted` segments, or has ended. With 0, it waits only if there is no task yet.
    ///
    /// `new_look` makes the function of a new task, which gets the last result and returns the next.
    pub async fn newest<L, F>(
        &self,
        wanted: u32,
        tasks: &TaskTracker,
        stop: &CancellationToken,
        new_look: impl FnOnce() -> L,
    ) -> Newest
    where
        L: Fn(Newest) -> F + Send + 'static,
        F: Future<Output = Newest> + Send + 'static,
    {
        let mut answers = {
            let mut state = lock(&self.0.state);
            state.asked_at = Some(Instant::now());
            state.answers.take_if(|receiver| receiver.has_changed().is_err());
            let start = || {
                let (sender, receiver) = watch::channel(None);
                tasks.spawn(stop.clone().run_until_cancelled_owned(follow(Arc::clone(&self.0), sender, new_look())));
                receiver
            };
            state.answers.get_or_insert_with(start).clone()
        };
        answers.wait_for(|answer| answer.is_some_and(|newest| newest.segments >= wanted || newest.is_final)).await.ok();
        lock(&self.0.state).newest
    }

    /// Lets the next look begin at once.
    pub fn hurry(&self) {
        self.0.hurry.notify_one();
    }
}

async fn follow<F: Future<Output = Newest>>(
    shared: Arc<Shared>,
    answers: watch::Sender<Option<Newest>>,
    look: impl Fn(Newest) -> F,
) {
    let mut last = Newest { is_recent: false, ..lock(&shared.state).newest };
    let mut finds_in_a_row = 0;
    while lock(&shared.state).asked_at.is_some_and(|at| at.elapsed() < IDLE_MAX) {
        let began = Instant::now();
        let newest = Box::pin(look(last)).await;
        lock(&shared.state).newest = newest;
        // Each message wakes all waiting requests.
        answers.send_if_modified(|answer| answer.replace(newest) != Some(newest));
        finds_in_a_row = if newest.segments > last.segments && last.is_recent { finds_in_a_row + 1 } else { 0 };
        if newest.segments == last.segments {
            timeout_at(began + INTERVAL, shared.hurry.notified()).await.ok();
        }
        last = Newest { is_recent: newest.is_recent && finds_in_a_row < FINDS_IN_A_ROW_MAX, ..newest };
    }
}
