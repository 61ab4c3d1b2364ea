//! Orders the ladder of a video that waits for viewers, when people really watch it.
//!
//! The page reports what it has played. Other players send no reports, so their segments count. Each process adds up by itself.

use std::{
    sync::{Arc, Mutex},
    time::Duration,
};

use futures_util::FutureExt as _;
use http::{HeaderMap, header};
use moka::future::Cache;
use triton_api::{
    Generation, VideoId,
    rest::{statistics::PlayReport, video::EncodeTime},
};
use triton_http::ApiError;
use triton_records::{Event, VideoRecord};

use super::lifecycle;
use crate::{
    base::lock,
    library::{Library, playback::presentation},
};

/// This much watching orders the ladder, and so does half of a shorter video.
const WATCHED_MS_MIN: u64 = 60_000;
/// Programs that only look at a video load fewer segments.
const SEGMENTS_MIN: usize = 4;
const VIDEOS_MAX: u64 = 1_000;
const KEPT_FOR: Duration = Duration::from_hours(24);
/// Parts of the names of search engines and of the programs that make previews of links, in lower case.
const CRAWLERS: [&str; 7] = ["bot/", "bot-", "bot ", "crawler", "spider", "externalhit", "preview"];

/// The recent watching of each video. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct Demand(Cache<VideoId, Arc<Mutex<Watched>>>);

#[derive(Default)]
struct Watched {
    reported_ms: u64,
    /// The numbers of the requested segments. They are few, because the order ends the counting.
    segments: Vec<u32>,
}

impl Default for Demand {
    fn default() -> Self {
        Self(Cache::builder().max_capacity(VIDEOS_MAX).time_to_idle(KEPT_FOR).build())
    }
}

impl Demand {
    async fn of(&self, id: VideoId) -> Arc<Mutex<Watched>> {
        self.0.entry(id).or_default().await.into_value()
    }
}

pub(crate) fn is_crawler(headers: &HeaderMap) -> bool {
    let agent =
        headers.get(header::USER_AGENT).and_then(|agent| agent.to_str().ok()).unwrap_or_default().to_lowercase();
    CRAWLERS.iter().any(|name| agent.contains(name))
}

/// The page also loads segments that nobody watches. Without TLS, browsers send only the referrer.
fn is_own_page(headers: &HeaderMap) -> bool {
    let text = |name: &str| headers.get(name).and_then(|value| value.to_str().ok());
    let referring_host = text("referer").and_then(|address| address.split('/').nth(2));
    text("sec-fetch-site") == Some("same-origin") || (referring_host.is_some() && referring_host == text("host"))
}

pub(crate) async fn count_report(app: &Library, video: &VideoRecord, report: &PlayReport) {
    let Some(published) = video.published.as_ref().filter(|_| video.awaits_viewers()) else { return };
    let duration_ms = published.duration_ms;
    let played_ms = report.played.iter().map(|range| range.end_ms.min(duration_ms).saturating_sub(range.start_ms));
    let watched = app.demand.of(video.id).await;
    let reported_ms = {
        let mut watched = lock(&watched);
        watched.reported_ms += played_ms.sum::<u64>();
        watched.reported_ms
    };
    if reported_ms >= WATCHED_MS_MIN.min(duration_ms / 2) {
        order_for_viewers(app, video.id);
    }
}

/// Counts a segment of the only video rendition.
pub(crate) async fn count_segment(
    app: &Library,
    id: VideoId,
    generation: Generation,
    number: u32,
    headers: &HeaderMap,
) {
    if is_crawler(headers) || is_own_page(headers) {
        return;
    }
    // The request for the segment reports a failure of the store.
    let Ok(presentation) = presentation::complete(&app.store, id, generation).await else { return };
    let all_segments = presentation.smallest().map_or(0, |video| video.track.segments.len());
    if !(1..=all_segments).contains(&(number as usize)) {
        return;
    }
    let watched = app.demand.of(id).await;
    let segments = {
        let mut watched = lock(&watched);
        if !watched.segments.contains(&number) {
            watched.segments.push(number);
        }
        watched.segments.len()
    };
    let duration_ms = presentation.duration_ms();
    let watched_ms = duration_ms * segments as u64 / all_segments as u64;
    if segments >= SEGMENTS_MIN && watched_ms >= WATCHED_MS_MIN.min(duration_ms / 2) {
        order_for_viewers(app, id);
    }
}

/// A viewer does not wait for the commit.
pub(crate) fn order_for_viewers(app: &Library, id: VideoId) {
    let worker = app.clone();
    let order = async move {
        worker.demand.0.invalidate(&id).await;
        if let Err(error) =
            lifecycle::apply_to::<ApiError>(&worker, id, Event::EncodeTimeChosen(EncodeTime::Always)).await
        {
            tracing::warn!(video.id = %id, ?error, "cannot order the qualities of a video; further watching tries again");
        }
    };
    app.tasks.spawn(order.boxed());
}
