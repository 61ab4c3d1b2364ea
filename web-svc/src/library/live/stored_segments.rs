//! Reads and counts what a broadcast has stored.

use bytes::Bytes;
use triton_api::{BlobKey, VideoId};
use triton_http::ApiError;
use triton_media::{
    RenditionName,
    live::{LiveFormat, Place},
};
use triton_records::{BroadcastRecord, Version};
use triton_ring::{Ring, RingError};

use crate::library::Library;

/// No sender can make a larger slice.
pub(crate) const SLICE_BYTES_MAX: u64 = 8 << 20;

/// Like [`Version::original_ms`], but also for a running broadcast. Only the storage knows its fillers.
pub(crate) async fn original_ms(app: &Library, id: VideoId, version: Version<'_>, time_ms: u64) -> u64 {
    if let Some(broadcast @ BroadcastRecord { format: Some(format), .. }) = version.unmeasured_broadcast()
        && let Ok(place) = read_place(app, id, broadcast, format.segment_at(time_ms)).await
    {
        return BroadcastRecord::original_ms(format, place, time_ms);
    }
    version.original_ms(time_ms)
}

pub(crate) async fn read_place(
    app: &Library,
    id: VideoId,
    broadcast: &BroadcastRecord,
    number: u32,
) -> Result<Place, ApiError> {
    Ok(Place::of(number, &read_segment(app, id, broadcast, &LiveFormat::audio(), number).await?))
}

/// Reads through the cache, because viewers want the same segments.
pub(crate) async fn read_segment(
    app: &Library,
    id: VideoId,
    broadcast: &BroadcastRecord,
    rendition: &RenditionName,
    number: u32,
) -> Result<Bytes, ApiError> {
    let key = broadcast.segment(id, rendition.as_str(), number);
    let key = key.ok_or_else(|| ApiError::not_found("The broadcast has no such rendition."))?;
    match app.hot_cache.get(&key).await? {
        Some(blob) => Ok(blob.content.clone()),
        None => Ok(app.ring.read_all(&key, SLICE_BYTES_MAX).await?),
    }
}

pub(crate) async fn count_segments(
    ring: &Ring,
    id: VideoId,
    broadcast: &BroadcastRecord,
    known: &mut u32,
) -> Result<(), RingError> {
    let audio = LiveFormat::audio();
    count(ring, known, |before| broadcast.segment(id, audio.as_str(), before + 1)).await
}

/// Like [`count_segments`], but with one call, which finds at most one segment.
pub(crate) async fn count_next_segment(
    ring: &Ring,
    id: VideoId,
    broadcast: &BroadcastRecord,
    known: &mut u32,
) -> Result<(), RingError> {
    if let Some(key) = broadcast.segment(id, LiveFormat::audio().as_str(), *known + 1) {
        *known += u32::from(ring.written_bytes(&key).await?.is_some());
    }
    Ok(())
}

/// Raises `known` to the number of blobs in a series that is stored in order. `key` counts from 0.
///
/// # Cancel safety
/// `known` is correct at any time, but may be too small.
pub(crate) async fn count(ring: &Ring, known: &mut u32, key: impl Fn(u32) -> Option<BlobKey>) -> Result<(), RingError> {
    let (mut step, mut is_growing) = (1, true);
    while let Some(key) = key(*known + step - 1) {
        if ring.written_bytes(&key).await?.is_some() {
            *known += step;
            step *= if is_growing { 2 } else { 1 };
        } else if step > 1 {
            (step, is_growing) = (step / 2, false);
        } else {
            break;
        }
    }
    Ok(())
}
