//! The backlog: videos that are queued without a plan, after a restore, a recovery, a cut or a replacement.
//!
//! The leader begins one whenever no other job waits, so new uploads never queue behind a whole library. A video that
//! somebody opens begins at once.

use std::{
    collections::HashSet,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use futures_util::FutureExt as _;
use serde::de::IgnoredAny;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use triton_api::{
    ProblemType, VideoId, clock,
    rest::video::{FailureCause, VideoState},
};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::RecordKey,
    records::{Event, JobRecord, VideoRecord},
};

use super::{apply_to, generation};
use crate::app::App;

/// The time between two checks while there is a backlog, and while there is none.
const BUSY_INTERVAL: Duration = Duration::from_millis(250);
const IDLE_INTERVAL: Duration = Duration::from_secs(2);
/// The time after which videos that could not begin are tried again.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);
/// The number of videos that one process examines at once.
const BEGINNING_MAX: usize = 16;

/// The videos of the backlog that this process is about to begin.
#[derive(Debug, Clone, Default)]
pub struct Beginning(Arc<Mutex<HashSet<VideoId>>>);

/// Removes a video from [`Beginning`] when it is dropped.
struct Claim(Beginning, VideoId);

impl Beginning {
    fn claim(&self, id: VideoId) -> Option<Claim> {
        let mut ids = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        (ids.len() < BEGINNING_MAX && ids.insert(id)).then(|| Claim(self.clone(), id))
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&self.1);
    }
}

/// Begins a video that somebody wants to watch, if it is in the backlog.
pub(crate) fn hurry(app: &App, video: &VideoRecord) {
    if video.state == VideoState::Queued
        && let Some(claim) = app.beginning.claim(video.id)
    {
        let worker = app.clone();
        app.tasks.spawn(async move { begin(&worker, claim).await }.boxed());
    }
}

/// Begins the videos of the backlog, the newest first. Only the leader runs this.
pub(crate) struct Backlog {
    app: App,
    pause: Duration,
    /// Videos that could not begin. They must not block the others.
    postponed: HashSet<VideoId>,
    last_attempt: Instant,
}

impl Backlog {
    pub(crate) fn new(app: App) -> Self {
        Self { app, pause: Duration::ZERO, postponed: HashSet::new(), last_attempt: Instant::now() }
    }

    async fn begin_next(&mut self) -> Result<(), ApiError> {
        let store = &self.app.store;
        if !store.runnable_jobs(clock::now(), i64::MIN..JobRecord::OPTIONAL_PRIORITY, &[], 1).await?.is_empty() {
            return Ok(());
        }
        let limit = u32::try_from(self.postponed.len() + 1).unwrap_or(u32::MAX);
        let next = store.videos_without_plan(limit).await?.into_iter().find(|id| !self.postponed.contains(id));
        self.pause = if next.is_some() { BUSY_INTERVAL } else { IDLE_INTERVAL };
        if next.is_none() && self.last_attempt.elapsed() > RETRY_INTERVAL {
            self.postponed.clear();
        }
        if let Some(claim) = next.and_then(|id| self.app.beginning.claim(id)) {
            if !begin(&self.app, claim).await {
                self.postponed.extend(next);
            }
            self.last_attempt = Instant::now();
        }
        Ok(())
    }
}

impl BackgroundWork for Backlog {
    const NAME: &'static str = "begin restored videos";

    async fn wait(&mut self) {
        sleep(self.pause.max(BUSY_INTERVAL)).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        if let Err(error) = self.begin_next().await {
            self.pause = IDLE_INTERVAL;
            tracing::warn!(?error, "cannot look for videos that wait for their encoding");
        }
    }
}

/// Returns false if the video has to be tried again.
async fn begin(app: &App, claim: Claim) -> bool {
    let begun = Box::pin(try_begin(app, claim.1)).await;
    begun.inspect_err(|error| tracing::warn!(video.id = %claim.1, ?error, "cannot begin to encode a video yet")).is_ok()
}

async fn try_begin(app: &App, id: VideoId) -> Result<(), ApiError> {
    let video = app.store.video(id).await?.map(|video| video.value);
    let Some(video) = video.filter(|video| video.state == VideoState::Queued) else { return Ok(()) };
    if app.store.get::<IgnoredAny>(&RecordKey::plan(id, video.generation)).await?.is_some() {
        return Ok(());
    }
    let begun: Result<_, ApiError> = match generation::plan(app, &video).await? {
        Ok(plan) => generation::begin(app, &video, &plan, |_| Ok(())).await,
        Err(refusal) => apply_to(app, id, Event::Failed(video.generation, FailureCause::File, refusal.reason)).await,
    };
    // Another process was faster, or somebody has changed the video meanwhile.
    begun.map(drop).or_else(|error| if error.kind() == ProblemType::Conflict { Ok(()) } else { Err(error) })
}
