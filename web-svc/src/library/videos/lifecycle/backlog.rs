//! The backlog: videos that are queued without a plan, after a restore, a recovery, a cut or a replacement.
//!
//! The leader begins one whenever no job of a restore or an import waits, and one a minute in any case. A video that
//! somebody opens begins at once.

use std::{
    collections::HashSet,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use futures_util::FutureExt as _;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use tracing::Instrument as _;
use triton_api::{
    ProblemType, VideoId,
    rest::video::{FailureCause, VideoState},
};
use triton_http::{ApiError, background::BackgroundWork, monitoring::trace::Operation};
use triton_records::{Event, Line, VideoRecord};

use super::{apply_to, generation, timelines};
use crate::library::Library;

/// The time between two checks while there is a backlog, and while there is none.
const BUSY_INTERVAL: Duration = Duration::from_millis(250);
const IDLE_INTERVAL: Duration = Duration::from_secs(2);
/// The time after which videos that could not begin are tried again.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);
/// The number of videos that one process examines at once.
const BEGINNING_MAX: usize = 16;

/// The videos of the backlog that this process is about to begin.
#[derive(Debug, Clone, Default)]
pub(crate) struct Beginning(Arc<Mutex<HashSet<VideoId>>>);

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

/// The reason why a video begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Cause {
    Viewer,
    /// It has got other work, or it is the next of the backlog.
    Work,
}

/// Lets a waiting video play soon, because somebody wants to watch it.
pub(crate) fn hurry(app: &Library, video: &VideoRecord) {
    begin_soon(app, video, Cause::Viewer);
}

/// Begins a video whose work has changed, if it is in the backlog.
pub(super) fn begin_changed(app: &Library, video: &VideoRecord) {
    begin_soon(app, video, Cause::Work);
}

fn waits(video: &VideoRecord) -> bool {
    video.state == VideoState::Queued || (video.state == VideoState::Processing && video.published.is_none())
}

fn begin_soon(app: &Library, video: &VideoRecord, cause: Cause) {
    if waits(video)
        && let Some(claim) = app.beginning.claim(video.id)
    {
        let worker = app.clone();
        app.tasks.spawn(async move { begin(&worker, claim, cause).await }.boxed());
    }
}

/// Begins the videos of the backlog, the newest first. Only the leader runs this.
pub(crate) struct Backlog {
    app: Library,
    pause: Duration,
    /// Videos that could not begin. They must not block the others.
    postponed: HashSet<VideoId>,
    last_attempt: Instant,
}

impl Backlog {
    pub(crate) fn new(app: Library) -> Self {
        Self { app, pause: Duration::ZERO, postponed: HashSet::new(), last_attempt: Instant::now() }
    }

    async fn begin_next(&mut self) -> Result<(), ApiError> {
        let store = &self.app.store;
        let is_busy = !store.runnable_jobs(store.now(), Line::Bulk.priorities(), &[], 1).await?.is_empty();
        if is_busy && self.last_attempt.elapsed() < RETRY_INTERVAL {
            return Ok(());
        }
        let limit = u32::try_from(self.postponed.len() + 1).unwrap_or(u32::MAX);
        let next = store.videos_without_plan(limit).await?.into_iter().find(|id| !self.postponed.contains(id));
        self.pause = if next.is_some() { BUSY_INTERVAL } else { IDLE_INTERVAL };
        if next.is_none() && self.last_attempt.elapsed() > RETRY_INTERVAL {
            self.postponed.clear();
        }
        if let Some(claim) = next.and_then(|id| self.app.beginning.claim(id)) {
            if !begin(&self.app, claim, Cause::Work).await {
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
async fn begin(app: &Library, claim: Claim, cause: Cause) -> bool {
    let begun = Box::pin(try_begin(app, claim.1, cause)).await;
    begun.inspect_err(|error| tracing::warn!(video.id = %claim.1, ?error, "cannot begin to encode a video yet")).is_ok()
}

async fn try_begin(app: &Library, id: VideoId, cause: Cause) -> Result<(), ApiError> {
    let video = app.store.video(id).await?.map(|video| video.value);
    let Some(video) = video.filter(waits) else { return Ok(()) };
    let begun = match app.store.plan(id, video.generation).await? {
        Some(plan) if cause == Cause::Viewer && video.may_grow(video.generation) => {
            generation::bring_forward(app, &video, &plan).await
        }
        None if video.state == VideoState::Queued => {
            queue_traced(app, &video, cause == Cause::Work && video.is_being_restored()).await.map(drop)
        }
        _ => Ok(()),
    };
    // Another process was faster, or somebody has changed the video meanwhile.
    begun.or_else(|error| if error.kind() == ProblemType::Conflict { Ok(()) } else { Err(error) })
}

async fn queue_traced(app: &Library, video: &VideoRecord, is_bulk: bool) -> Result<VideoRecord, ApiError> {
    let stored = timelines::trace_of(&app.store, video.id, video.next_generation()).await;
    let mut operation = Operation::step("plan", video.id, stored.as_deref());
    let queued = queue(app, video, is_bulk).instrument(operation.span()).await;
    queued.inspect_err(|_| operation.fail())
}

async fn queue(app: &Library, video: &VideoRecord, is_bulk: bool) -> Result<VideoRecord, ApiError> {
    let since = app.now();
    match generation::plan(app, video).await? {
        Ok(plan) => generation::begin(app, video, &plan, since, is_bulk, |_| Ok(())).await,
        Err(refusal) => {
            apply_to(app, video.id, Event::Failed(video.generation, FailureCause::File, refusal.reason)).await
        }
    }
}
