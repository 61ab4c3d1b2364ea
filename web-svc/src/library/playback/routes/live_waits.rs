//! Lets a request for a live manifest wait for the segment that it names. The usual route answers it afterwards.

use http::Uri;
use triton_accounts::grant;
use triton_api::{VideoId, rest::video::route};
use triton_http::server::service::Wait;
use triton_media::live::LiveFormat;
use triton_records::BroadcastRecord;

use super::{media::PLAYLIST_FILE, media_file::MediaFile};
use crate::library::{Library, access::Playable};

/// Returns `None` if the request does not ask to wait. A number that cannot be read is ignored.
pub(crate) fn wait_of(app: &Library, uri: &Uri) -> Option<Wait> {
    let query = uri.query()?;
    let (grant, path) = match grant::split(uri.path()) {
        Some((grant, path)) => (Some(grant), path),
        None => (None, uri.path()),
    };
    let (id, number) = wanted_segment(path, query)?;
    let app = app.clone();
    let grant = grant.map(str::to_owned);
    Some(Box::pin(async move {
        // A wait would tell strangers that the video is live.
        let playable = Playable::with_grant(&app, id, grant).await;
        if playable
            .is_ok_and(|playable| playable.broadcast(BroadcastRecord::GENERATION).is_some_and(|one| !one.is_over()))
        {
            app.audiences.of(id).await.wait_for(&app, number).await;
        }
    }))
}

/// Returns true for the query with which a player reloads the manifest of a broadcast.
pub(super) fn is_reload(uri: &Uri) -> bool {
    uri.query().is_some_and(|query| query.split('&').next() == Some(LiveFormat::DASH_QUERY))
}

fn wanted_segment(path: &str, query: &str) -> Option<(VideoId, u32)> {
    let number = |prefix: &str| query.split('&').find_map(|pair| pair.strip_prefix(prefix))?.parse::<u32>().ok();
    if let Some(id) = path.strip_prefix(route::MEDIA_PREFIX)?.strip_suffix("/manifest.mpd") {
        return Some((id.parse().ok()?, number("wait_for=")?));
    }
    // Media sequence numbers count from 0.
    let number = number("_HLS_msn=")?.saturating_add(1);
    let MediaFile { id, generation, file, .. } = MediaFile::parse(path)?;
    (generation == BroadcastRecord::GENERATION && file == PLAYLIST_FILE).then_some((id, number))
}
