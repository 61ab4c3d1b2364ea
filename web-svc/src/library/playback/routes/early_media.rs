//! Serves the files of early renditions. A request for a segment waits while that is made.

use std::time::{Duration, Instant};

use axum::{
    body::Body,
    response::{IntoResponse as _, Response},
};
use futures_util::TryFutureExt as _;
use http::{HeaderMap, HeaderValue};
use tokio::time::timeout;
use triton_api::{Generation, ProblemType};
use triton_http::ApiError;
use triton_media::{EarlyTrack, INIT_FILE, Presentation, segment_number};
use triton_metadata::store::Publication;
use triton_records::VideoRecord;

use super::media::{HLS_TYPE, PLAYLIST_FILE, segment_type, serve_cached, text};
use crate::{
    base::http::immutable_content::{Content, ContentMeta, etag, is_conditional, range_of},
    library::{
        Library,
        access::{Freshness, Playable},
        playback::early_segments::{Wanted, rendition_with, unstored},
        videos::find,
    },
};

/// A shorter time was spent on looking a segment up, not on waiting for it.
const WAIT_MIN: Duration = Duration::from_millis(100);
/// Apple's player gives up a request after 3.5 s without a head, and our own proxy after 5 s.
const HEAD_WAIT_MAX: Duration = Duration::from_secs(2);
const UNSTORED: &str = "private, no-store";

pub(super) async fn file(
    app: &Library,
    playable: &Playable,
    (generation, track, file): (Generation, EarlyTrack, &str),
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    check_playing(playable, generation)?;
    if file == PLAYLIST_FILE {
        return playlist(app, playable, generation, track, headers).await;
    }
    // Every job stores the init segment before its first segment.
    let number = if file == INIT_FILE { 1 } else { segment_number(file).ok_or_else(not_a_file)? };
    let wanted = Wanted { id: playable.id(), generation, track, number };
    let mut answer = Box::pin(segment(app.clone(), playable.clone(), wanted, file.to_owned(), headers.clone()));
    // The status of other requests depends on the segment.
    let wants_all = !is_conditional(headers) && range_of(headers).is_none_or(|range| range == "bytes=0-");
    if !wants_all {
        return answer.await;
    }
    timeout(HEAD_WAIT_MAX, &mut answer).await.unwrap_or_else(|_| Ok(head_first(track, answer)))
}

fn check_playing(playable: &Playable, generation: Generation) -> Result<(), ApiError> {
    // Another web service may have published the video a moment ago.
    let may_be_new = playable.publication() == Publication::Unpublished && !playable.hides_other_generations();
    if playable.publication() != Publication::Playing(generation) && !may_be_new {
        return Err(ApiError::not_found("The video has changed. Load it again."));
    }
    Ok(())
}

async fn segment(
    app: Library,
    playable: Playable,
    wanted: Wanted,
    file: String,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let began = Instant::now();
    let Some(rendition) = rendition_with(&app, wanted).await? else {
        return unstored_segment(&app, &playable, wanted, &file, &headers).await;
    };
    let waited = began.elapsed();
    let renewed = playable.renewed(&app).await?;
    check_playing(&renewed, wanted.generation)?;

    let key =
        VideoRecord::media_file(wanted.id, wanted.generation, rendition.as_str(), &file).ok_or_else(not_a_file)?;
    // A job that is still running may give this address other bytes for the same audio.
    let freshness = if rendition == wanted.track.rendition() { Freshness::Immutable } else { Freshness::Revalidate };
    let meta = ContentMeta {
        media_type: segment_type(rendition.as_str()),
        cache_control: renewed.cache_control(freshness, app.now()),
    };
    let mut response = match serve_cached(&app, &renewed, &key, meta, &headers).await {
        // The storage has lost the segment, whose job does not run again.
        Err(error) if error.kind() == ProblemType::NotFound => {
            unstored_segment(&app, &playable, wanted, &file, &headers).await?
        }
        answer => answer?,
    };
    // The page tells a slow server from a slow line by this.
    let timing = HeaderValue::try_from(format!("encode;dur={}", waited.as_millis())).ok();
    if let Some(timing) = timing.filter(|_| waited >= WAIT_MIN) {
        response.headers_mut().insert("server-timing", timing);
    }
    Ok(response)
}

async fn unstored_segment(
    app: &Library,
    playable: &Playable,
    wanted: Wanted,
    file: &str,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let content = Box::pin(unstored::file(app, wanted, file)).await?;
    check_playing(&playable.renewed(app).await?, wanted.generation)?;
    let meta = ContentMeta { media_type: segment_type(wanted.track.rendition().as_str()), cache_control: UNSTORED };
    let etag = etag(blake3::hash(&content).to_hex())?;
    Content { etag: &etag, len_bytes: content.len() as u64, meta }.answer_from(&content, headers)
}

/// Sends a head at once, and the body of `answer` when it exists. A failure cuts the connection.
fn head_first(
    track: EarlyTrack,
    answer: impl Future<Output = Result<Response, ApiError>> + Send + 'static,
) -> Response {
    let body = answer.map_ok(|response| response.into_body().into_data_stream()).map_err(|error| {
        tracing::warn!(?error, "cannot send an early segment after its head");
        axum::Error::new(error.detail().to_owned())
    });
    let headers = [
        ("content-type", segment_type(track.rendition().as_str())),
        ("cache-control", UNSTORED),
        // The page then takes the time until the first byte as the encoder's.
        ("server-timing", "encode;desc=pending"),
        // By default, nginx would keep the head until the body begins.
        ("x-accel-buffering", "no"),
    ];
    (headers, Body::from_stream(body.try_flatten_stream())).into_response()
}

fn not_a_file() -> ApiError {
    ApiError::not_found("This is not the name of a video file.")
}

async fn playlist(
    app: &Library,
    playable: &Playable,
    generation: Generation,
    track: EarlyTrack,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let is_open = find(app, playable.id()).await?.value.early_generation() == Some(generation);
    let plan = app.store.plan(playable.id(), generation).await?.filter(|_| is_open);
    // Media playlists name no codecs.
    let early = plan.and_then(|plan| Presentation::early(generation, &plan, ""));
    let playlist = early.and_then(|early| early.hls_media(&track.rendition()));
    let playlist =
        playlist.ok_or_else(|| ApiError::not_found("The video has no such rendition, or it was replaced."))?;
    text(playable, headers, HLS_TYPE, playlist, app.now())
}
