//! Ends broadcasts: on request, at a limit, and when their senders stay away.

use std::{collections::HashMap, time::Duration};

use jiff::{SignedDuration, Timestamp};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_api::{ProblemType, VideoId};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect},
    store::{Stored, wait_for_change},
};
use triton_records::{BroadcastEvent, BroadcastRecord, EndReason, RecordKey, StreamRecord, VideoRecord};

use super::{claim, commit, refusal::Refused, report};
use crate::{
    ingest::Ingest,
    library::{live::stored_segments, streams, videos::find},
};

/// The time for which a broadcast waits for its sender.
pub(super) const SILENCE_MAX: Duration = Duration::from_secs(60);
/// The time for which an ended broadcast waits for a silent run.
const CLOSE_WAIT: Duration = Duration::from_secs(8);
/// Further attempts of a stopped sender are committed at most this often.
const ATTEMPT_INTERVAL: SignedDuration = SignedDuration::from_secs(2);

/// Ends a broadcast, and waits a moment until its run has stored the rest.
pub(crate) async fn end_and_wait(app: &Ingest, id: VideoId) -> Result<VideoRecord, ApiError> {
    let (mut changes, key) = (app.store.subscribe(), RecordKey::from(RecordKey::video(id)));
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
pub(super) async fn end(app: &Ingest, id: VideoId, reason: EndReason) -> Result<VideoRecord, ApiError> {
    let video = find(app, id).await?.value;
    // The stream comes first, so that the sender cannot slip in between.
    let would_return =
        |one: &&BroadcastRecord| one.end.is_none() && !one.is_over_http && !one.has_left && reason.stops_sender();
    if let Some(stream) = video.arriving().filter(would_return).and_then(|one| one.stream) {
        let close = |stream: &mut StreamRecord| {
            if stream.video == Some(id) {
                stream.close(app.now());
            }
        };
        streams::rewrite(app, stream, close).await?;
    }
    commit(app, id, BroadcastEvent::Ended(reason)).await
}

/// Refuses the automatic reconnects of a sender that was stopped.
pub(super) async fn check_not_closed(app: &Ingest, stream: &Stored<StreamRecord>) -> Result<(), Refused> {
    let Some(last_attempt) = stream.value.sender_stopped_at else { return Ok(()) };
    let video = if let Some(id) = stream.value.video { app.store.video(id).await? } else { None };
    let video = video.as_ref().map(|video| &video.value);
    let now = app.now();
    if stream.value.closed_until(video, now).is_none() {
        return Ok(());
    }
    let mut after = stream.value.clone();
    if now.duration_since(last_attempt) >= ATTEMPT_INTERVAL {
        after.note_retry(now);
        let change = Change::new().put(RecordKey::stream(after.id), Expect::At(stream.revision), &after)?;
        // A conflict comes from another attempt, or from the owner.
        app.journal.commit(change).await.ok();
    }
    let closed_for = after.closed_until(video, now).map_or(SignedDuration::ZERO, |until| until.duration_since(now));
    let wait = match closed_for.as_secs().unsigned_abs().div_ceil(60) {
        ..=1 => "a minute".to_owned(),
        minutes => format!("{minutes} minutes"),
    };
    let end = video.and_then(|video| video.broadcast.as_ref()?.end);
    let reason = end.map(|(reason, _)| reason).filter(|reason| reason.stops_sender()).unwrap_or(EndReason::Ended);
    let detail =
        format!("{} To send again, reopen the stream on its page, or stop your encoder for {wait}.", reason.message());
    Err(Refused::new(&reason.view().kind, ApiError::new(ProblemType::Conflict, detail)))
}

/// Commits what a dead run has stored.
async fn close_run(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<(), ApiError> {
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
    app: Ingest,
    last: HashMap<VideoId, Progress>,
}

struct Progress {
    run: u32,
    slices: u32,
    /// The wall clock alone could jump, and tests cannot move the other one.
    since: (Instant, Timestamp),
}

impl Silences {
    pub(crate) fn new(app: Ingest) -> Self {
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
            stored_segments::count(&app.ring, &mut slices, |number| Some(broadcast.slice(id, number))).await?;
        }
        let is_storing = report::is_storing(app, id, broadcast).await?;
        let Some(last) = last.filter(|last| last.slices == slices && !is_storing) else {
            return Ok(Progress { run, slices, since: (Instant::now(), self.app.now()) });
        };
        let silence = Duration::try_from(self.app.now().duration_since(last.since.1)).unwrap_or_default();
        let is_silent = |time| silence >= time && last.since.0.elapsed() >= Duration::from_secs(3);
        if broadcast.end.is_none() && video.deleted_at.is_some() {
            end(app, id, EndReason::Ended).await?;
        } else if broadcast.end.is_none() && is_silent(SILENCE_MAX) {
            end(app, id, EndReason::SenderLeft).await?;
        } else if let Some((_, ended_at)) = broadcast.end {
            let has_had_time = self.app.now().duration_since(ended_at).unsigned_abs() >= CLOSE_WAIT;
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
