//! Ends broadcasts: on request, at a limit, and when their senders stay away.

use std::{collections::HashMap, time::Duration};

use jiff::{SignedDuration, Timestamp};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_api::{ProblemType, VideoId, clock};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, RecordKey, decide},
    records::{BroadcastEvent, BroadcastRecord, EndReason, StreamRecord, VideoRecord},
    store::{Stored, wait_for_change},
};

use super::{claim, commit, report};
use crate::{app::App, library::videos::find};

/// The time for which a broadcast waits for its sender. A stopped sender has to stay away just as long.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(60);
/// The time for which an ended broadcast waits for a silent run.
const CLOSE_WAIT: Duration = Duration::from_secs(8);
/// Further attempts of a stopped sender are committed at most this often.
const ATTEMPT_INTERVAL: SignedDuration = SignedDuration::from_secs(2);

/// Ends a broadcast, and waits a moment until its run has stored the rest.
pub(crate) async fn end_and_wait(app: &App, id: VideoId) -> Result<VideoRecord, ApiError> {
    let (mut changes, key) = (app.store.subscribe(), RecordKey::video(id));
    let video = end(app, id, EndReason::Ended).await?;
    if let Some(broadcast) = video.arriving().filter(|one| !app.membership.is_live(&one.process)) {
        close_run(app, id, broadcast).await?;
    }
    let closed = async {
        while find(app, id).await.is_ok_and(|video| video.value.is_on_air()) {
            wait_for_change(&mut changes, |changed| *changed == key).await;
        }
    };
    timeout(CLOSE_WAIT, closed).await.ok();
    Ok(app.store.video(id).await?.map_or(video, |video| video.value))
}

/// Commits the end of a broadcast. Its run then stops by itself. The first reason counts.
pub(super) async fn end(app: &App, id: VideoId, reason: EndReason) -> Result<VideoRecord, ApiError> {
    let video = find(app, id).await?.value;
    // The stream comes first, so that the sender cannot slip in between.
    let would_return = |one: &&BroadcastRecord| one.end.is_none() && !one.is_over_http && reason.stops_sender();
    if let Some(stream) = video.arriving().filter(would_return).and_then(|one| one.stream) {
        decide(&*app.journal, || async {
            let stream = app.store.stream(stream).await?.filter(|stream| stream.value.video == Some(id));
            Ok::<_, ApiError>(((), stream.as_ref().map(stop_sender).transpose()?))
        })
        .await?;
    }
    commit(app, id, BroadcastEvent::Ended(reason)).await
}

/// Refuses the automatic reconnects of a sender that was stopped. A sender that had said goodbye makes none.
pub(super) async fn check_not_stopped(app: &App, stream: &Stored<StreamRecord>) -> Result<(), ApiError> {
    let Some(away) = stream.value.sender_stopped_at.map(|at| clock::now().duration_since(at)) else { return Ok(()) };
    let video = if let Some(id) = stream.value.video { app.store.video(id).await? } else { None };
    let broadcast = video.as_ref().and_then(|video| video.value.broadcast.as_ref());
    if away.unsigned_abs() >= SILENCE_MAX || broadcast.is_some_and(|broadcast| broadcast.has_left) {
        return Ok(());
    }
    if away >= ATTEMPT_INTERVAL {
        // A conflict comes from another attempt, or from a new key.
        app.journal.commit(stop_sender(stream)?).await.ok();
    }
    let reason = broadcast.and_then(|broadcast| broadcast.end).map_or(EndReason::Ended, |(reason, _)| reason);
    let detail = format!("{} To begin a new broadcast, stop your encoder for a minute.", reason.message());
    Err(ApiError::new(ProblemType::Conflict, detail))
}

fn stop_sender(Stored { value, revision }: &Stored<StreamRecord>) -> Result<Change, ApiError> {
    let stream = StreamRecord { sender_stopped_at: Some(clock::now()), ..value.clone() };
    Ok(Change::new().put(RecordKey::stream(stream.id), Expect::At(*revision), &stream)?)
}

/// Commits what a dead run has stored.
async fn close_run(app: &App, id: VideoId, broadcast: &BroadcastRecord) -> Result<(), ApiError> {
    if broadcast.stop.is_none() {
        let (run, stop) = (broadcast.run(), claim::measure(app, id, broadcast).await?);
        match commit(app, id, BroadcastEvent::Stopped { run, stop, has_left: false }).await {
            Err(error) if error.kind() != ProblemType::Conflict => return Err(error),
            _ => {}
        }
    }
    Ok(())
}

/// Ends the broadcasts that get no slices. Only the leader runs this, and a new leader waits anew.
pub(crate) struct Silences {
    app: App,
    last: HashMap<VideoId, Progress>,
}

struct Progress {
    run: u32,
    slices: u32,
    /// The wall clock alone could jump, and tests cannot move the other one.
    since: (Instant, Timestamp),
}

impl Silences {
    pub(crate) fn new(app: App) -> Self {
        Self { app, last: HashMap::new() }
    }

    async fn check(
        &self,
        video: &VideoRecord,
        broadcast: &BroadcastRecord,
        last: Option<Progress>,
    ) -> Result<Progress, ApiError> {
        let (app, id, run) = (&self.app, video.id, broadcast.run());
        let last = last.filter(|last| last.run == run);
        let mut slices = last.as_ref().map_or(0, |last| last.slices).max(broadcast.reached().slices);
        if broadcast.stop.is_none() {
            claim::count(&app.ring, &mut slices, |number| Some(broadcast.slice(id, number))).await?;
        }
        let is_storing = report::is_storing(app, id, broadcast).await?;
        let Some(last) = last.filter(|last| last.slices == slices && !is_storing) else {
            return Ok(Progress { run, slices, since: (Instant::now(), clock::now()) });
        };
        let silence = Duration::try_from(clock::now().duration_since(last.since.1)).unwrap_or_default();
        let is_silent = |time| silence >= time && last.since.0.elapsed() >= Duration::from_secs(3);
        if broadcast.end.is_none() && video.deleted_at.is_some() {
            end(app, id, EndReason::Ended).await?;
        } else if broadcast.end.is_none() && is_silent(SILENCE_MAX) {
            end(app, id, EndReason::SenderLeft).await?;
        } else if let Some((_, ended_at)) = broadcast.end {
            let has_had_time = clock::now().duration_since(ended_at).unsigned_abs() >= CLOSE_WAIT;
            if !app.membership.is_live(&broadcast.process) || (has_had_time && is_silent(CLOSE_WAIT)) {
                close_run(app, id, broadcast).await?;
            }
        }
        Ok(last)
    }
}

impl BackgroundWork for Silences {
    const NAME: &'static str = "end silent broadcasts";

    async fn wait(&mut self) {
        sleep(Duration::from_secs(1)).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        let mut before = std::mem::take(&mut self.last);
        let videos = self.app.store.arriving_broadcasts().await;
        for video in videos.inspect_err(|error| tracing::warn!(%error, "cannot list the broadcasts")).iter().flatten() {
            let Some(broadcast) = video.arriving().filter(|broadcast| !broadcast.is_over()) else { continue };
            // The time without storage is no silence of the sender, so an error begins the wait anew.
            match self.check(video, broadcast, before.remove(&video.id)).await {
                Ok(progress) => drop(self.last.insert(video.id, progress)),
                Err(error) => tracing::warn!(video.id = %video.id, ?error, "cannot check a broadcast"),
            }
        }
    }
}
