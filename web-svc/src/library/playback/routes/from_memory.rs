//! Answers the most frequent requests of players without the router: cached segments, and the reloads of a live manifest.

use axum::response::Response;
use futures_util::FutureExt as _;
use http::{HeaderMap, Uri, header};
use triton_accounts::grant;
use triton_api::rest::video::route;
use triton_metadata::store::Publication;
use triton_records::BroadcastRecord;

use super::{live_media, live_waits, media::segment_meta, media_file::MediaFile};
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
    let (route, mut answer) = if live_waits::is_reload(uri) {
        let id = path.strip_prefix(route::MEDIA_PREFIX)?.strip_suffix("/manifest.mpd")?;
        let playable = Playable::from_memory(app, id.parse().ok()?, grant)?;
        let broadcast = playable.broadcast(BroadcastRecord::GENERATION)?;
        (route::DASH, live_media::dash(app, &playable, broadcast, headers).now_or_never()?.ok()?)
    } else {
        let path = MediaFile::parse(path)?;
        (route::MEDIA_FILE, segment(app, &Playable::from_memory(app, path.id, grant)?, &path, headers)?)
    };
    cross_origin::allow(answer.headers_mut());
    Some((route, answer))
}

fn segment(app: &Library, playable: &Playable, path: &MediaFile<'_>, headers: &HeaderMap) -> Option<Response> {
    let MediaFile { id, generation, rendition, file } = path;
    if playable.publication() != Publication::Playing(*generation) || playable.awaits_viewers() {
        return None;
    }
    let blob = if let Some(broadcast) = playable.broadcast(*generation) {
        let number = BroadcastRecord::segment_number(file)?;
        let blob = app.hot_cache.get_if_cached(&broadcast.segment(*id, rendition, number)?)?;
        live_media::count_viewer(app, playable, rendition, number).now_or_never()?;
        blob
    } else {
        app.hot_cache.get_if_cached(&path.key()?)?
    };
    let meta = segment_meta(playable, rendition, app.now());
    Content { etag: &blob.etag, len_bytes: blob.content.len() as u64, meta }.answer_from(&blob.content, headers).ok()
}
