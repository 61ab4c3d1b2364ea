//! Answers the most frequent requests of players without the router: cached segments, and the polls of a live manifest.

use axum::response::Response;
use futures_util::FutureExt as _;
use http::{HeaderMap, Uri, header};
use triton_accounts::grant;
use triton_api::rest::video::route;
use triton_media::live::LiveFormat;
use triton_metadata::store::Publication;
use triton_records::{BroadcastRecord, VideoRecord};

use super::{live_media, media::segment_meta};
use crate::{
    base::http::{cross_origin, immutable_content::Content},
    library::{Library, access::Playable},
};

/// Returns the route and its answer, or `None` if the request would have to wait or would fail.
pub(crate) fn answer(app: &Library, uri: &Uri, headers: &HeaderMap) -> Option<(&'static str, Response)> {
    if headers.contains_key(header::RANGE) {
        return None;
    }
    let (grant, path) = match grant::split(uri.path()) {
        Some((grant, path)) => (Some(grant), path),
        None => (None, uri.path()),
    };
    let (id, rest) = path.strip_prefix(route::MEDIA_PREFIX)?.split_once('/')?;
    let playable = Playable::from_memory(app, id.parse().ok()?, grant)?;
    let (route, mut answer) = if rest == "manifest.mpd" && uri.query() == Some(LiveFormat::DASH_QUERY) {
        let broadcast = playable.broadcast(BroadcastRecord::GENERATION)?;
        (route::DASH, live_media::dash(app, &playable, broadcast, headers).now_or_never()?.ok()?)
    } else {
        (route::MEDIA_FILE, segment(app, &playable, rest, headers)?)
    };
    cross_origin::allow(answer.headers_mut());
    Some((route, answer))
}

/// `path` begins with the generation, which has to be the current one.
fn segment(app: &Library, playable: &Playable, path: &str, headers: &HeaderMap) -> Option<Response> {
    let mut names = path.split('/');
    let generation = names.next()?.parse().ok()?;
    let rendition = names.next()?;
    let file = names.next()?;
    if names.next().is_some() || playable.publication() != Publication::Playing(generation) {
        return None;
    }
    let id = playable.id();
    let blob = if let Some(broadcast) = playable.broadcast(generation) {
        let number = BroadcastRecord::segment_number(file)?;
        let blob = app.hot_cache.get_if_cached(&broadcast.segment(id, rendition, number)?)?;
        live_media::count_viewer(app, playable, rendition, number).now_or_never()?;
        blob
    } else {
        app.hot_cache.get_if_cached(&VideoRecord::media_file(id, generation, rendition, file)?)?
    };
    let meta = segment_meta(playable, rendition, app.now());
    Content { etag: &blob.etag, len_bytes: blob.content.len() as u64, meta }.answer_from(&blob.content, headers).ok()
}
