//! Receives a broadcast whose sender puts numbered pieces of one file to any web service, as the page does.
//!
//! The request itself stores its slice. The run only follows the storage, so its death loses nothing.

use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt as _;
use jiff::Timestamp;
use tokio::time::{Instant, sleep, timeout};
use triton_accounts::Identity;
use triton_api::{
    ProblemType, Refusal, VideoId,
    rest::{live::NewBroadcast, video::Visibility},
};
use triton_http::ApiError;
use triton_records::{BroadcastRecord, Title, VideoRecord};
use triton_ring::RingError;

use super::{
    Slot, claim,
    run::{Run, SLICES_MAX, Stop},
};
use crate::{
    base::lock,
    ingest::Ingest,
    library::{
        access::{Manage, Permit},
        collections::entries,
        streams,
        videos::find,
    },
};

/// The time between two looks for slices that other web services have stored.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The time without a new segment after which another web service takes over.
const STALL: Duration = Duration::from_secs(6);
/// The number of slices that a sender may put per second, and at once.
const SLICES_PER_SECOND: u64 = 3;
const SLICES_AT_ONCE: u64 = 30;

/// Begins a broadcast of a caller who may upload.
pub(crate) async fn begin(app: &Ingest, caller: &Identity, new: NewBroadcast) -> Result<VideoRecord, ApiError> {
    if let Identity::Person(person) = caller
        && let Some(course) = person.learning.only
        && (new.stream.is_some() || new.collection != Some(course))
    {
        return Err(ApiError::new(
            ProblemType::Forbidden,
            "A launch from a learning platform goes live only in its course.",
        ));
    }
    let mut video = VideoRecord::uploading(VideoId::generate(), caller.user_id(), "", app.now());
    let stream = if let Some(id) = new.stream { Some(streams::find_managed(app, caller, id).await?) } else { None };
    if let Some(stream) = &stream {
        stream.value.describe(&mut video);
        if let Some(open) = claim::open_broadcast(app, &stream.value).await? {
            claim::wait_for_turn(app, open.id).await?;
        }
    } else {
        let title = new.title.as_deref().filter(|title| !title.trim().is_empty()).unwrap_or("Live");
        video.title = Title::parse(title).map_err(Refusal::invalid)?.into_string();
        (video.visibility, video.collection) = (new.visibility.unwrap_or(Visibility::Private), new.collection);
        if let Some(id) = new.collection {
            streams::check_collection(app, caller, None, id).await?;
        }
        if let Some(home) = app.store.home_of(&video).await? {
            entries::check_room(app, &home, 1).await??;
        }
    }
    claim::check(app, (video.access.owner, video.collection), None).await?;
    let (video, slot) = claim::begin(app, video, stream.as_ref(), true, new.live_captions).await?;
    app.tasks.spawn(follow(app.clone(), video.clone(), slot).boxed());
    Ok(video)
}

/// Stores the next slice, or one that is already there.
pub(crate) async fn put_slice(
    app: &Ingest,
    permit: &Permit<Manage>,
    number: u32,
    slice: Bytes,
) -> Result<(), ApiError> {
    let (id, conflict) = (permit.id(), |detail: &str| ApiError::new(ProblemType::Conflict, detail));
    let video = find(app, id).await?.value;
    let broadcast = video.broadcast.as_ref().filter(|broadcast| broadcast.is_over_http);
    let broadcast = broadcast.ok_or_else(|| conflict("The video is not a broadcast that is sent over HTTP."))?;
    if let Some((reason, _)) = broadcast.end {
        return Err(conflict(reason.message()));
    }
    if slice.is_empty() || number >= SLICES_MAX {
        return Err(ApiError::new(ProblemType::Unprocessable, "The slice is empty, or its number is too high."));
    }
    if let Some(before) = number.checked_sub(1)
        && app.ring.written_bytes(&broadcast.slice(id, before)).await?.is_none()
    {
        return Err(ApiError::new(ProblemType::Unprocessable, format!("Slice {before} is missing. Send it first.")));
    }
    if u64::from(number) > age(broadcast, app.now()).as_secs() * SLICES_PER_SECOND + SLICES_AT_ONCE {
        let detail = format!("A broadcast has at most {SLICES_PER_SECOND} slices per second. Send larger ones.");
        return Err(ApiError::new(ProblemType::TooManyRequests, detail).with_retry_after_seconds(1));
    }
    // Only a run watches the limits.
    if !app.membership.is_live(&broadcast.process) {
        app.live.check_room(Some(id))?;
    }
    match app.ring.put(&broadcast.slice(id, number), slice).await {
        Err(RingError::Exists { .. }) => {
            return Err(ApiError::new(
                ProblemType::Unprocessable,
                "This slice has arrived before, with other content.",
            ));
        }
        stored => stored?,
    };
    app.live.0.new_slices.notify_waiters();
    if app.live.run_report(id).is_none() && lock(&app.live.0.adopting).insert(id) {
        app.tasks.spawn(adopt(app.clone(), id, broadcast.clone()).boxed());
    }
    Ok(())
}

/// Takes over a broadcast whose run is dead, or makes no progress although slices arrive.
async fn adopt(app: Ingest, id: VideoId, former: BroadcastRecord) {
    let claimed = async {
        if app.membership.is_live(&former.process) {
            let before = claim::measure(&app, id, &former).await?;
            sleep(STALL).await;
            let after = claim::measure(&app, id, &former).await?;
            if after.segments > before.segments || after.slices < before.slices + 4 {
                return Ok(None);
            }
        }
        claim::take_over(&app, id, &former).await.map(Some)
    };
    let claimed = app.shutdown.run_until_cancelled(claimed).await;
    lock(&app.live.0.adopting).remove(&id);
    match claimed {
        Some(Ok(Some((video, slot)))) => follow(app, video, slot).await,
        Some(Err(error)) => tracing::debug!(video.id = %id, ?error, "another web service has to encode a broadcast"),
        Some(Ok(None)) | None => {}
    }
}

async fn follow(app: Ingest, video: VideoRecord, slot: Slot) {
    let Some(run) = Run::new(&app, &video, None, slot) else { return };
    let follow = async {
        let mut last = Instant::now();
        loop {
            let (stop, notified) = (run.reason_to_stop(), app.live.0.new_slices.notified());
            match (app.ring.written_bytes(&run.broadcast.slice(run.id, run.tape.stored())).await, stop) {
                // The next run continues the same file, so the encoder must not fill up its last segment.
                (_, Some(Stop::Disconnect(_))) => return run.abandon(),
                (Ok(Some(len_bytes)), _) => {
                    run.tape.advance();
                    run.count_slice(
                        len_bytes,
                        std::mem::replace(&mut last, Instant::now()).elapsed(),
                        age(&run.broadcast, app.now()),
                    );
                }
                (Ok(None), Some(Stop::End(_))) => return,
                (Ok(None) | Err(_), _) => drop(timeout(POLL_INTERVAL, notified).await),
            }
        }
    };
    Box::pin(run.drive(async {
        follow.await;
        false
    }))
    .await;
}

fn age(broadcast: &BroadcastRecord, now: Timestamp) -> Duration {
    now.duration_since(broadcast.started_at).try_into().unwrap_or_default()
}
