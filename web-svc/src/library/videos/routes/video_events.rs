//! Server-sent events of one video.

use std::{convert::Infallible, sync::Arc, time::Duration};

use axum::{
    extract::State,
    response::{
        IntoResponse,
        sse::{Event, KeepAlive, Sse},
    },
};
use futures_util::stream;
use triton_api::{
    CollectionId, VideoId,
    rest::video::{ShowQuery, VideoEvent, route},
};
use triton_http::{ApiError, request::extract::Query};
use triton_records::VideoRecord;

use crate::{
    base::http::admission::{self, Shortage},
    library::{
        Library,
        access::{Authorized, Watch, view_through, visible_video},
        videos::followers::Interest,
    },
};

/// The minimum time between two events of a stream.
const EVENT_INTERVAL_MIN: Duration = Duration::from_millis(250);
/// The maximum time between two checks of the caller's permission. A session may expire while nothing changes.
const CHECK_INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Follow the progress of a video.
///
/// The answer is a stream of server-sent events. The service sends an event `video` immediately, and another one after
/// each change. If the video is deleted, or the caller may not watch it any more, the last event is `deleted`. The stream
/// also ends when the caller signs out or the API token is revoked.
#[utoipa::path(
    get, path = route::EVENTS, tag = "videos", operation_id = "followVideo", params(("id" = VideoId, Path, description = "The id of the video."), ShowQuery),
    responses(
        (status = 200, description = "The event stream. The data of each event `video` is a `VideoEvent`.",
         body = VideoEvent, content_type = "text/event-stream"),
        (status = 404, description = "The video does not exist."),
        (status = 503, description = "The service has few connections left. Poll the video instead."),
    )
)]
pub(super) async fn events(
    State(app): State<Library>,
    Authorized { permit, caller, video, .. }: Authorized<Watch>,
    query: Result<Query<ShowQuery>, ApiError>,
    shortage: Shortage,
) -> Result<impl IntoResponse, ApiError> {
    if shortage.is_some() {
        return Err(admission::busy());
    }
    // The first event is read after this, so no change in between is missed.
    let interest = app.followers.add(permit.id(), collections_of(&video.value), caller);
    let through = query.ok().and_then(|query| query.0.collection);
    let follower =
        Follower { app, id: permit.id(), through, interest, last: None, pause: EVENT_INTERVAL_MIN, ended: false };
    let events = stream::unfold(follower, |mut follower| async move {
        let event = follower.next().await?;
        Some((Ok::<_, Infallible>(event), follower))
    });
    let events = Sse::new(events).keep_alive(KeepAlive::new().interval(Duration::from_secs(15)));
    // By default, nginx collects several events before it sends them.
    Ok(([("x-accel-buffering", "no")], events))
}

fn collections_of(video: &VideoRecord) -> Vec<CollectionId> {
    video.loans.iter().map(|loan| loan.collection).chain(video.collection).collect()
}

struct Follower {
    app: Library,
    id: VideoId,
    through: Option<CollectionId>,
    interest: Arc<Interest>,
    /// The last event that was sent.
    last: Option<VideoEvent>,
    /// The time between a change and its event. After it, the summary of the jobs contains the change.
    pause: Duration,
    ended: bool,
}

/// The state of a video for its follower.
enum Current {
    Video(Box<VideoEvent>),
    /// The video does not exist, or not any more for this caller.
    Deleted,
    /// The caller is not signed in any more.
    SignedOut,
}

impl Follower {
    /// The next event, or `None` at the end of the stream.
    async fn next(&mut self) -> Option<Event> {
        while !self.ended {
            if self.last.is_some() {
                self.changed().await?;
                self.app.admission.yield_to_media().await;
            }
            match self.current().await {
                Ok(Current::Video(event)) if self.last.as_ref() == Some(&*event) => {}
                Ok(Current::Video(event)) => {
                    return Event::default().event("video").json_data(self.last.insert(*event)).ok();
                }
                Ok(Current::Deleted) => {
                    self.ended = true;
                    return Some(Event::default().event("deleted").data("{}"));
                }
                Ok(Current::SignedOut) => return None,
                // End the stream. The client reconnects automatically.
                Err(error) => {
                    tracing::warn!(?error, "cannot read a video for its events");
                    return None;
                }
            }
        }
        None
    }

    async fn current(&mut self) -> Result<Current, ApiError> {
        // The caller may have signed out or lost access since the last event.
        let Some(caller) = self.app.accounts.current(&self.interest.caller).await? else {
            return Ok(Current::SignedOut);
        };
        let Some(video) = visible_video(&self.app, &caller, self.id).await? else { return Ok(Current::Deleted) };
        self.interest.set_collections(collections_of(&video));
        let jobs = self.app.jobs_of(&video).await?;
        self.pause = jobs.age_max.max(EVENT_INTERVAL_MIN);
        let collections = self.app.store.collections_of(&video).await?;
        let video = view_through(&self.app, &caller, &video, &collections, self.through).await?;
        Ok(Current::Video(Box::new(VideoEvent { video, waiting_for: jobs.waiting_for })))
    }

    /// Waits for a change of this video, its jobs, its collections or the caller's permissions, but not forever. Returns `None` when the
    /// service stops.
    async fn changed(&self) -> Option<()> {
        // All are cancel safe: a token, a timer and a notification.
        tokio::select! {
            () = self.app.shutdown.cancelled() => return None,
            () = tokio::time::sleep(CHECK_INTERVAL_MAX) => return Some(()),
            () = self.interest.changed.notified() => {}
        }
        // The next event covers the changes so far. The summary may lack those during the pause, so they cause another.
        tokio::time::sleep(self.pause).await;
        Some(())
    }
}
