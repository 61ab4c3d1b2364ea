//! Serves the playlists and segments of a live generation.

use axum::response::Response;
use http::{HeaderMap, HeaderValue, Uri, header};
use triton_http::ApiError;
use triton_media::live::LiveFormat;
use triton_metadata::records::BroadcastRecord;

use crate::{
    app::App,
    base::http::immutable_content::{self, Content, ContentMeta},
    ingest::live::PlaylistForm,
    library::{
        access::{Freshness, Playable},
        playback::routes::media::{segment_meta, serve_cached},
    },
};

pub(crate) async fn file(
    app: &App,
    playable: &Playable,
    broadcast: &BroadcastRecord,
    (rendition, file): (&str, &str),
    uri: &Uri,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let missing = || ApiError::not_found("The broadcast has no such file.");
    if !broadcast.format.iter().flat_map(LiveFormat::names).any(|name| name.as_str() == rendition) {
        return Err(missing());
    }
    if file == "index.m3u8" {
        return playlist(app, playable, broadcast, uri, headers).await;
    }
    let number = BroadcastRecord::segment_number(file).ok_or_else(missing)?;
    let key = broadcast.segment(playable.id(), rendition, number).ok_or_else(missing)?;
    let answer = serve_cached(app, playable, &key, segment_meta(playable, rendition), headers).await?;
    if number > 0 && rendition == LiveFormat::audio().as_str() {
        app.live.audience(playable.id()).await.count_request(number);
    }
    Ok(answer)
}

/// The playlist contains no secret, so its compressed length reveals none.
async fn playlist(
    app: &App,
    playable: &Playable,
    broadcast: &BroadcastRecord,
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
    let (edge, playlist) = app.live.audience(playable.id()).await.playlist(app, broadcast, form).await;
    let etag = immutable_content::etag(format_args!("{form:?}-{}-{}", edge.segments, edge.since.is_some()))?;
    let cache_control = playable.cache_control(Freshness::Revalidate);
    let meta = ContentMeta { media_type: "application/vnd.apple.mpegurl", cache_control };
    let mut answer = Content { etag: &etag, len_bytes: playlist.len() as u64, meta }.answer_from(&playlist, headers)?;
    answer.headers_mut().append(header::VARY, HeaderValue::from_static("accept-encoding"));
    if form == PlaylistForm::Gzip {
        answer.headers_mut().insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    }
    Ok(answer)
}
