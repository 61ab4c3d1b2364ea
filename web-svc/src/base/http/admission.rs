//! Lets new viewers wait while the service is overloaded, and puts media first, so that the others can keep watching.
//!
//! The load is the time that a task waits for a processor. Unlike a number of viewers, it fits every machine and every video.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use axum::{
    Extension,
    extract::{Request, State},
    middleware::Next,
    response::Response,
};
use jiff::{SignedDuration, Timestamp};
use tokio::{
    runtime::Handle,
    sync::Semaphore,
    task::{spawn_blocking, yield_now},
    time::{Instant, sleep, sleep_until, timeout},
};
use triton_api::rest::{statistics::route::is_player_report, video::route::MEDIA_PREFIX};
use triton_http::{
    ApiError, Clock,
    server::{
        health_routes::is_for_monitoring,
        open_connections::{FewConnectionsLeft, OpenConnections},
    },
};
use triton_metadata::membership::Membership;

const TICK: Duration = Duration::from_millis(100);
/// With fewer connections, viewers are not the cause of a delay, so refusing them would help nobody.
const CROWD_MIN: usize = 100;
/// The load of a viewer shows only after a while. So after an overload, the admissions rise slowly for this many ticks.
const RECOVERY_TICKS: u32 = 150;
/// The load also falls while a broadcast stalls.
const CLOSED_TICKS: u32 = 10;
const TICKS_PER_FURTHER_ADMISSION: u32 = 4;
/// A slow tick takes back so much of a recovery. Live viewers all ask at the same moment, about once a second. The mean
/// delay hides these bursts, although the last viewers of each get their segment too late.
const SETBACK_TICKS: u32 = 15;
/// Media come first from this delay on. Storing a live segment takes dozens of steps, and each of them waits so long.
const BUSY_DELAY: Duration = Duration::from_millis(4);
/// Android's players give up on an answer after eight seconds.
const QUEUE_WAIT_MAX: Duration = Duration::from_millis(7500);
/// If the first viewer in the queue has waited this long, newcomers are told at once that the service is full.
const LONG_QUEUE: Duration = Duration::from_secs(6);
const RETRY_AFTER_SECONDS: u32 = 5;
/// Each report of refusals is a log line, and a write to etcd.
const REPORT_PAUSE: SignedDuration = SignedDuration::from_mins(1);

/// Extracts the mark of a request whose client is short of connections.
pub type Shortage = Option<Extension<FewConnectionsLeft>>;

/// Cloning is cheap.
#[derive(Debug, Clone)]
pub struct Admission {
    gate: Arc<Mutex<Gate>>,
    /// The first of the waiting viewers holds it. Tokio passes it on in the order of arrival.
    queue: Arc<tokio::sync::Mutex<()>>,
    /// On a busy service, each thread begins one other request in a round of the scheduler. Media need no permit.
    others: Arc<Semaphore>,
}

#[derive(Debug, Default)]
pub struct Gate {
    pub delay_max: Option<Duration>,
    pub mean_delay: Duration,
    pub is_busy: bool,
    /// The ticks since the last overload. `None` while everybody is admitted.
    pub calm_ticks: Option<u32>,
    pub admitted_in_tick: u32,
    pub refused_at: Option<Timestamp>,
    /// The arrival of the viewer who is first in the queue, or was that last.
    pub first_arrived: Option<Instant>,
}

impl Admission {
    pub fn new(delay_max: Option<Duration>) -> Self {
        let gate = Gate { delay_max, ..Gate::default() };
        Self {
            gate: Arc::new(Mutex::new(gate)),
            queue: Arc::default(),
            others: Arc::new(Semaphore::new(Handle::current().metrics().num_workers())),
        }
    }

    /// Call it for the first request of a player. After an overload, viewers are admitted in the order of their arrival.
    pub async fn admit_viewer(&self, shortage: Shortage) -> Result<(), ApiError> {
        if shortage.is_none() && self.wait_for_admission().await {
            return Ok(());
        }
        let mut gate = self.lock();
        gate.refused_at = Some(Timestamp::now());
        metrics::counter!("triton_viewers_refused_total").increment(1);
        Err(busy())
    }

    /// A refused player returns only after seconds, and then competes with newcomers again. So a short wait is better.
    async fn wait_for_admission(&self) -> bool {
        if self.lock().calm_ticks.is_none() {
            return true;
        }
        let arrived = Instant::now();
        let is_queue_long = self.lock().first_arrived.is_some_and(|first| arrived - first > LONG_QUEUE);
        if is_queue_long && self.queue.try_lock().is_err() {
            return false;
        }
        let wait = async {
            let _first = self.queue.lock().await;
            self.lock().first_arrived = Some(arrived);
            while !self.lock().admit() {
                self.lock().refused_at = Some(Timestamp::now());
                sleep(TICK / 2).await;
            }
        };
        timeout(QUEUE_WAIT_MAX, wait).await.is_ok()
    }

    /// Measures the load for ever, and tells operators about refusals.
    pub(crate) async fn watch(self, connections: OpenConnections, membership: Membership, clock: Clock) {
        // An alert sees an increase only if the counter has existed before.
        metrics::counter!("triton_viewers_refused_total").increment(0);
        metrics::counter!("http_connections_refused_total").increment(0);
        let mut reported_at = Timestamp::UNIX_EPOCH;
        loop {
            let delay = self.next_delay().await;
            let count = connections.count();
            metrics::histogram!("triton_scheduling_delay_seconds").record(delay);
            metrics::gauge!("triton_open_connections").set(u32::try_from(count).unwrap_or(u32::MAX));
            let mut gate = self.lock();
            gate.tick(delay, count);
            let refused_at = gate.refused_at.max(connections.refused_at());
            if let Some(at) = refused_at.filter(|at| at.duration_since(reported_at) >= REPORT_PAUSE) {
                tracing::warn!(connections = count, delay = ?gate.mean_delay, "the service is full, and newcomers have to wait");
                membership.set_overloaded_at(clock.now());
                reported_at = at;
            }
        }
    }

    async fn next_delay(&self) -> Duration {
        let due = Instant::now() + TICK;
        sleep_until(due).await;
        // A timer puts its task into the short queue of one thread. Under load, most tasks wait in the shared queue, which this passes.
        spawn_blocking(|| ()).await.ok();
        let delay_max = self.lock().delay_max.unwrap_or_default();
        timeout(delay_max * 2, self.yield_to_media()).await.ok();
        due.elapsed()
    }

    /// Tokio has no priorities. But tasks that wait for a permit are not in its queues, which therefore stay short.
    pub(crate) async fn yield_to_media(&self) {
        if self.lock().is_busy {
            let _permit = self.others.acquire().await;
            yield_now().await;
        }
    }

    pub fn lock(&self) -> MutexGuard<'_, Gate> {
        self.gate.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(crate) fn busy() -> ApiError {
    ApiError::busy("Many people are watching right now. Try again in a moment.")
        .with_retry_after_seconds(RETRY_AFTER_SECONDS)
}

/// A layer. On a busy service, pages, comments and the rest of the API get the time that media leave.
pub(crate) async fn media_first(State(admission): State<Admission>, request: Request, next: Next) -> Response {
    let path = request.uri().path();
    // Viewers also wait for the slices that a browser sends of its broadcast.
    let is_media = (path.starts_with(MEDIA_PREFIX) && !is_player_report(path)) || path.contains("/slices/");
    if !is_media && !is_for_monitoring(path) {
        admission.yield_to_media().await;
    }
    next.run(request).await
}

impl Gate {
    pub fn tick(&mut self, delay: Duration, connections: usize) {
        let Some(delay_max) = self.delay_max else { return };
        // With this cap, it takes three bad ticks to refuse anybody.
        self.mean_delay = (self.mean_delay * 3 + delay.min(delay_max * 2)) / 4;
        self.admitted_in_tick = 0;
        let is_crowded = connections >= CROWD_MIN;
        self.calm_ticks = if is_crowded && self.mean_delay > delay_max {
            Some(0)
        } else if is_crowded && delay > delay_max {
            self.calm_ticks.map(|ticks| ticks.saturating_sub(SETBACK_TICKS))
        } else {
            self.calm_ticks.map(|ticks| ticks + 1).filter(|ticks| *ticks < RECOVERY_TICKS)
        };
        self.is_busy = self.calm_ticks.is_some() || (is_crowded && self.mean_delay > BUSY_DELAY);
    }

    pub fn admit(&mut self) -> bool {
        let Some(calm_ticks) = self.calm_ticks else { return true };
        let is_admitted = self.admitted_in_tick < calm_ticks.saturating_sub(CLOSED_TICKS) / TICKS_PER_FURTHER_ADMISSION;
        self.admitted_in_tick += u32::from(is_admitted);
        is_admitted
    }
}
