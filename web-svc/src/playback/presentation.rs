//! Reads which renditions of a video play, and their segments.

use std::ops::Range;

use bytes::Bytes;
use triton_api::{Generation, VideoId};
use triton_http::ApiError;
use triton_media::{Growth, INIT_FILE, Presentation, segment_file, speech::segments_of};
use triton_metadata::{
    records::{Published, StoredRendition, VideoRecord},
    store::{Store, StoreError},
};
use triton_ring::RingError;

use crate::app::App;

/// The largest segment of audio that is read.
const AUDIO_SEGMENT_BYTES_MAX: u64 = 8 << 20;

/// The presentation of the published generation, without captions. `None` if the generation was deleted just now.
pub(crate) async fn read(app: &App, id: VideoId, published: &Published) -> Result<Option<Presentation>, ApiError> {
    if let Some(since) = published.growing_since {
        let grown = app.growing.presentation(app, id, published.generation, since).await;
        let grown = grown.map_err(StoreError::into_api_error)?;
        return Ok(grown.map(|presentation| Presentation::clone(&presentation)));
    }
    Ok(Some(complete(&app.store, id, published.generation).await?))
}

/// The presentation of a generation that has been published completely.
pub(crate) async fn complete(store: &Store, id: VideoId, generation: Generation) -> Result<Presentation, StoreError> {
    let (mut video, mut audio) = (Vec::new(), Vec::new());
    for track in store.tracks(id, generation).await? {
        match track.into_rendition() {
            StoredRendition::Video(rendition) => video.push(rendition),
            StoredRendition::Audio(rendition) => audio.push(rendition),
        }
    }
    Ok(Presentation::new(generation, Growth::Complete, video, audio))
}

/// The init segment and the segments that contain a part of the main audio, and the place of that part in them. `None` if the
/// audio has ended before it.
pub(crate) async fn read_audio(
    app: &App,
    id: VideoId,
    generation: Generation,
    presentation: &Presentation,
    track: usize,
    part_ms: Range<u64>,
) -> Result<Option<(Vec<Bytes>, Range<u64>)>, RingError> {
    // An audio description is not what the video says.
    let Some(rendition) =
        presentation.audio().iter().filter(|audio| !audio.describes_video).nth(track).or(presentation.audio().first())
    else {
        return Ok(None);
    };
    let (numbers, first_ms) = segments_of(&rendition.track, &part_ms);
    if numbers.is_empty() {
        return Ok(None);
    }
    let mut segments = Vec::new();
    for file in std::iter::once(INIT_FILE.to_owned()).chain(numbers.into_iter().map(segment_file)) {
        let Some(key) = VideoRecord::media_file(id, generation, rendition.track.name.as_str(), &file) else {
            return Ok(None);
        };
        segments.push(app.ring.read_all(&key, AUDIO_SEGMENT_BYTES_MAX).await?);
    }
    Ok(Some((segments, part_ms.start - first_ms..part_ms.end - first_ms)))
}
