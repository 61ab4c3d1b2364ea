//! Decides who may send, and commits the runs of broadcasts.

use std::time::Duration;

use tokio::time::{Instant, sleep};
use triton_accounts::may_upload_into;
use triton_api::{CollectionId, ProblemCode, ProblemType, UserId, VideoId, rest::feature::Feature};
use triton_http::ApiError;
use triton_metadata::{
    journal::Change,
    store::{StoreError, Stored},
};
use triton_records::{BroadcastEvent, BroadcastRecord, EndReason, Event, Mark, StreamRecord, VideoRecord};

use super::{Slot, commit, ending, report};
use crate::{
    base::events,
    base::watermark::Standing,
    ingest::Ingest,
    library::{
        live::stored_segments::{count, count_segments},
        streams,
    },
};

/// The time without a new slice after which another sender takes over.
const SILENCE: Duration = Duration::from_secs(3);
/// A sender that has just left may store slices for this long.
const LAST_WRITES: Duration = Duration::from_millis(1500);

/// Returns true if the owner may upload a video with this home.
pub(super) async fn may_send(
    app: &Ingest,
    owner: Option<UserId>,
    home: Option<CollectionId>,
) -> Result<bool, StoreError> {
    let Some(owner) = owner.filter(|owner| *owner != UserId::LOCAL) else { return Ok(true) };
    let Some(owner) = app.accounts.identity_of(owner).await? else { return Ok(false) };
    let home = if let Some(id) = home { app.store.collection(id).await? } else { None };
    Ok(owner.require_upload().is_ok() && home.is_none_or(|home| may_upload_into(&owner, &home.value)))
}

/// The bytes that a broadcast may have within the quota, if there is one. The owner's other broadcasts count, but unfinished
/// uploads do not, because they can be repeated.
pub(super) async fn space_left(
    app: &Ingest,
    owner: Option<UserId>,
    own: Option<VideoId>,
) -> Result<Option<u64>, StoreError> {
    let Some(person) = owner else { return Ok(None) };
    let Some(left) = app.accounts.quota_left(person).await? else { return Ok(None) };
    Ok(Some(left.saturating_sub(report::arriving_bytes_of(app, person, own).await?)))
}

/// Checks everything that a run needs, before its sender begins. `own` is the video that it continues.
pub(super) async fn check(
    app: &Ingest,
    (owner, home): (Option<UserId>, Option<CollectionId>),
    own: Option<VideoId>,
) -> Result<(), ApiError> {
    app.membership.require(Feature::Live)?;
    let standing = app.gate.standing(&app.store).await?;
    if standing != Standing::Open {
        return Err(standing.refusal());
    }
    if !may_send(app, owner, home).await? {
        let detail = "The owner of this stream may no longer upload there. Ask an administrator.";
        return Err(ApiError::new(ProblemType::Forbidden, detail));
    }
    if space_left(app, owner, own).await? == Some(0) {
        let detail = "The owner's space is full. Delete videos permanently, or ask an administrator for more.";
        return Err(ApiError::new(ProblemType::InsufficientStorage, detail).with_code(ProblemCode::OverQuota));
    }
    Ok(())
}

/// The broadcast of a stream that has not ended.
pub(super) async fn open_broadcast(app: &Ingest, stream: &StreamRecord) -> Result<Option<VideoRecord>, StoreError> {
    let Some(id) = stream.video else { return Ok(None) };
    let video = app.store.video(id).await?.map(|video| video.value);
    Ok(video.filter(|video| video.deleted_at.is_none() && video.arriving().is_some_and(|one| one.end.is_none())))
}

/// Waits until the sender of a broadcast has left or is silent. Refuses if it sends on.
pub(super) async fn wait_for_turn(app: &Ingest, id: VideoId) -> Result<(), ApiError> {
    let (started, mut last) = (Instant::now(), None::<(u32, Instant)>);
    loop {
        let video = app.store.video(id).await?.map(|video| video.value);
        let broadcast = video.as_ref().and_then(|video| video.arriving());
        let is_running = |one: &&BroadcastRecord| one.is_over_http || app.membership.is_live(&one.process);
        let Some(broadcast) = broadcast.filter(|one| one.stop.is_none()).filter(is_running) else { return Ok(()) };
        let mut slices = last.map_or(broadcast.reached().slices, |(slices, _)| slices);
        count(&app.ring, &mut slices, |number| Some(broadcast.slice(id, number))).await?;
        match last {
            Some((before, since)) if before == slices && since.elapsed() >= SILENCE => {
                let detail = "The server is still storing what was sent before. Try again in a moment.";
                let is_storing = report::is_storing(app, id, broadcast).await?;
                return if is_storing { Err(ApiError::new(ProblemType::Unavailable, detail)) } else { Ok(()) };
            }
            Some((before, _)) if before == slices => {}
            Some(_) if started.elapsed() > LAST_WRITES => {
                let detail =
                    "Somebody is already sending to this stream. Stop the other sender, or use another stream.";
                return Err(ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::StreamInUse));
            }
            _ => last = Some((slices, Instant::now())),
        }
        sleep(Duration::from_millis(100)).await;
    }
}

/// Commits a new broadcast with its first run. With a stream, this ends its former broadcast.
pub(super) async fn begin(
    app: &Ingest,
    mut video: VideoRecord,
    stream: Option<&Stored<StreamRecord>>,
    is_over_http: bool,
    live_captions: Option<bool>,
) -> Result<(VideoRecord, Slot), ApiError> {
    let former = stream.and_then(|stream| stream.value.video);
    let slot = app.live.reserve(video.id, former)?;
    let change = match stream {
        Some(stream) => streams::begin_broadcast(app, stream, &mut video, is_over_http).await?,
        None => Change::new(),
    };
    let (stream_id, process) = (stream.map(|stream| stream.value.id), app.process_id.to_string());
    // While an older process runs, the broadcast gets the usual segments.
    let low_latency =
        stream.is_some_and(|stream| stream.value.low_latency) && app.membership.require(Feature::LowLatency).is_ok();
    let began = BroadcastEvent::Began { stream: stream_id, is_over_http, low_latency, process };
    video.apply(Event::Broadcast(began), app.now())?;
    let has_captions = live_captions.unwrap_or(stream.is_some_and(|stream| stream.value.live_captions));
    // During an upgrade, a broadcast without captions is better than none.
    let has_captions = has_captions && app.membership.require(Feature::LiveCaptions).is_ok();
    video.apply(Event::Broadcast(BroadcastEvent::Captioned(has_captions)), app.now())?;
    video.recorded_at = Some(video.created_at);
    let change = Box::pin(events::announce(app, change, None, Some(&video))).await?;
    app.journal.commit(change.create_video(&video)?).await?;
    if let Some(stream) = stream
        && let Some(former) = open_broadcast(app, &stream.value).await?
        && let Err(error) = ending::end(app, former.id, EndReason::Changed).await
    {
        tracing::warn!(video.id = %former.id, ?error, "the former broadcast of a stream ends only after a minute");
    }
    Ok((video, slot))
}

/// Commits the next run of a broadcast. It begins after everything that the former one has stored.
pub(super) async fn take_over(
    app: &Ingest,
    id: VideoId,
    former: &BroadcastRecord,
) -> Result<(VideoRecord, Slot), ApiError> {
    let (slot, start) = (app.live.reserve(id, Some(id))?, measure(app, id, former).await?);
    let event = BroadcastEvent::Continued { run: former.run() + 1, start, process: app.process_id.to_string() };
    Ok((commit(app, id, event).await?, slot))
}

/// Asks the storage how far the last run has come.
pub(super) async fn measure(app: &Ingest, id: VideoId, broadcast: &BroadcastRecord) -> Result<Mark, ApiError> {
    let mut mark = Mark { bytes: report::received_bytes(app, id, broadcast).await?, ..broadcast.reached() };
    if broadcast.stop.is_none() {
        count_segments(&app.ring, id, broadcast, &mut mark.segments).await?;
        count(&app.ring, &mut mark.slices, |number| Some(broadcast.slice(id, number))).await?;
    }
    Ok(mark)
}
