//! Looks for the next segment of a broadcast in the storage.
//!
//! A segment costs one call before viewers learn of it. So slow storage makes all segments later, but keeps their rhythm.

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use futures_util::future::join_all;
use tokio::time::timeout;
use triton_api::VideoId;
use triton_records::BroadcastRecord;

use super::{
    edge_follower::Newest,
    stored_segments::{count_next_segment, count_segments, read_place},
};
use crate::library::Library;

const STORAGE_WAIT_MAX: Duration = Duration::from_secs(2);
const PREFETCH_WAIT_MAX: Duration = Duration::from_millis(150);
/// Fewer viewers may not want every rendition.
const PREFETCH_VIEWERS_MIN: u32 = 20;

/// Without the storage, viewers get the segments that are known.
pub(super) async fn look(app: Library, id: VideoId, last: Newest) -> Newest {
    let Ok(state) = app.store.media_state(id).await else { return last };
    let Some(broadcast) = state.broadcast.filter(|broadcast| !broadcast.is_over()) else {
        return Newest { is_final: true, ..last };
    };
    let mut segments = last.segments.max(broadcast.reached().segments);
    let count = async {
        match broadcast.stop {
            Some(_) => Ok(()),
            None if last.is_recent => count_next_segment(&app.ring, id, &broadcast, &mut segments).await,
            None => count_segments(&app.ring, id, &broadcast, &mut segments).await,
        }
    };
    let is_recent = matches!(timeout(STORAGE_WAIT_MAX, count).await, Ok(Ok(())));
    if segments > last.segments {
        // The reads go on after the wait, and the requests of viewers join them.
        let reading = app.tasks.spawn(timeout(STORAGE_WAIT_MAX, prefetch(app.clone(), id, broadcast, segments)));
        timeout(PREFETCH_WAIT_MAX, reading).await.ok();
    }
    Newest { segments, is_recent, is_final: false }
}

/// Reads the audio, which tells if the segment is a filler. For a crowd, it also reads the video. Otherwise, each of the
/// crowd's requests would pass the router.
async fn prefetch(app: Library, id: VideoId, broadcast: Arc<BroadcastRecord>, number: u32) {
    let audience = app.audiences.of(id).await;
    let is_crowd = audience.viewers().total() >= PREFETCH_VIEWERS_MIN;
    let rungs = broadcast.format.iter().filter(|_| is_crowd).flat_map(|format| &format.rungs);
    let keys: Vec<_> = rungs.filter_map(|rung| broadcast.segment(id, rung.name.as_str(), number)).collect();
    // The requests of viewers report a failure.
    let read_video = join_all(keys.iter().map(|key| app.hot_cache.get(key)).collect::<Vec<_>>());
    let read_audio = async {
        let place = read_place(&app, id, &broadcast, number).await;
        audience.is_in_gap.store(place.is_ok_and(|place| place.is_filler), Ordering::Relaxed);
    };
    tokio::join!(read_audio, read_video);
}
