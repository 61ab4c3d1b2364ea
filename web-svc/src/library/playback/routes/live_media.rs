//! Serves the playlists and segments of a live generation.

use axum::response::Response;
use http::{HeaderMap, HeaderValue, Uri, header};
use triton_api::ProblemType;
use triton_captions::RollingCaptions;
use triton_http::ApiError;
use triton_media::live::LiveFormat;
use triton_records::BroadcastRecord;

use super::media::{PLAYLIST_FILE, segment_meta, serve_cached, text};
use crate::{
    base::http::immutable_content::{self, Content, ContentMeta},
    library::{
        Library,
        access::{Freshness, Playable},
        live::audience::{PlaylistForm, TrackKind},
    },
};

const WEBVTT_TYPE: &str = "text/vtt; charset=utf-8";

pub(super) async fn dash(
    app: &Library,
    playable: &Playable,
    broadcast: &BroadcastRecord,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let (manifest, hash) = app.audiences.of(playable.id()).await.dash_manifest(app, broadcast).await;
    let etag = immutable_content::etag(hash)?;
    let meta = ContentMeta {
        media_type: "application/dash+xml",
        cache_control: playable.cache_control(Freshness::Revalidate, app.now()),
    };
    Content { etag: &etag, len_bytes: manifest.len() as u64, meta }.answer_from(&manifest, headers)
}

pub(super) async fn file(
    app: &Library,
    playable: &Playable,
    broadcast: &BroadcastRecord,
    (rendition, file): (&str, &str),
    uri: &Uri,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    if rendition == LiveFormat::CAPTIONS && broadcast.live_captions.is_some() {
        if file == PLAYLIST_FILE {
            return playlist(app, playable, broadcast, TrackKind::Captions, uri, headers).await;
        }
        return Box::pin(captions(app, playable, broadcast, file, headers)).await;
    }
    if !broadcast.format.iter().flat_map(LiveFormat::names).any(|name| name.as_str() == rendition) {
        return Err(missing());
    }
    if file == PLAYLIST_FILE {
        return playlist(app, playable, broadcast, TrackKind::Media, uri, headers).await;
    }
    let number = BroadcastRecord::segment_number(file).ok_or_else(missing)?;
    let key = broadcast.segment(playable.id(), rendition, number).ok_or_else(missing)?;
    let answer = serve_cached(app, playable, &key, segment_meta(playable, rendition, app.now()), headers).await?;
    count_viewer(app, playable, rendition, number).await;
    Ok(answer)
}

/// Call it for each served segment.
pub(super) async fn count_viewer(app: &Library, playable: &Playable, rendition: &str, number: u32) {
    if number > 0 && rendition == LiveFormat::audio().as_str() {
        app.audiences.of(playable.id()).await.viewers().add_request(number);
    }
}

/// Players give up on a missing segment, so a time without captions gets empty ones.
async fn captions(
    app: &Library,
    playable: &Playable,
    broadcast: &BroadcastRecord,
    file: &str,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let number = file.strip_prefix("seg-").and_then(|rest| rest.strip_suffix(".vtt")?.parse().ok());
    let number: u32 = number.filter(|number| *number > 0).ok_or_else(missing)?;
    // Captions are stored first. So those of a segment that exists before they are read can no longer appear.
    let is_listed = number <= app.audiences.of(playable.id()).await.segments(app, broadcast).await;
    let playable = &playable.renewed(app).await?;
    if broadcast.has_captions() {
        let meta = ContentMeta {
            media_type: WEBVTT_TYPE,
            cache_control: playable.cache_control(Freshness::Immutable, app.now()),
        };
        match serve_cached(app, playable, &broadcast.captions(playable.id(), number), meta, headers).await {
            Err(error) if error.kind() == ProblemType::NotFound => {}
            answer => return answer,
        }
    }
    if is_listed {
        text(playable, headers, WEBVTT_TYPE, RollingCaptions::EMPTY.to_owned(), app.now())
    } else {
        Err(missing())
    }
}

fn missing() -> ApiError {
    ApiError::not_found("The broadcast has no such file.")
}

/// The playlist contains no secret, so its compressed length reveals none.
async fn playlist(
    app: &Library,
    playable: &Playable,
    broadcast: &BroadcastRecord,
    kind: TrackKind,
    uri: &Uri,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let encodings = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let form = if uri.query().is_some_and(|query| query.split('&').any(|pair| pair == "_HLS_skip=YES")) {
        PlaylistForm::Delta
    } else if encodings.split(',').any(|encoding| encoding.trim() == "gzip") && !headers.contains_key(header::RANGE) {
        PlaylistForm::Gzip
    } else {
        PlaylistForm::Whole
    };
    let (edge, playlist) = app.audiences.of(playable.id()).await.playlist(app, broadcast, kind, form).await;
    let etag = immutable_content::etag(format_args!("{form:?}-{}-{}", edge.segments, !edge.is_over))?;
    let cache_control = playable.cache_control(Freshness::Revalidate, app.now());
    let meta = ContentMeta { media_type: "application/vnd.apple.mpegurl", cache_control };
    let mut answer = Content { etag: &etag, len_bytes: playlist.len() as u64, meta }.answer_from(&playlist, headers)?;
    answer.headers_mut().append(header::VARY, HeaderValue::from_static("accept-encoding"));
    if form == PlaylistForm::Gzip {
        answer.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    Ok(answer)
}
