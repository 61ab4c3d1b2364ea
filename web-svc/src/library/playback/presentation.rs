//! Reads which renditions of a video play, and their segments.

use std::{ops::Range, time::Duration};

use bytes::Bytes;
use tokio::time::{Instant, sleep};
use triton_api::{Generation, VideoId};
use triton_http::ApiError;
use triton_media::{Growth, INIT_FILE, Presentation, segment_file, speech::segments_of};
use triton_metadata::store::{Store, StoreError};
use triton_records::{Published, StoredRendition, VideoRecord};
use triton_ring::RingError;

use super::early_segments::WAIT_MAX;
use crate::library::{Library, videos::find};

/// The largest segment of audio that is read.
const AUDIO_SEGMENT_BYTES_MAX: u64 = 8 << 20;
/// The pause between two looks at a rendition that has not begun.
const BEGINNING_INTERVAL: Duration = Duration::from_millis(250);

/// The renditions to describe while a video has early ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WhileEarly {
    /// The part of the final renditions that exists.
    Ladder,
    /// Only the early ones. Other players would change to the ladder, and stop where it ends.
    Early,
    /// The early ones and the planned ladder, for the page.
    Both,
}

/// The presentation of the published generation, without captions. `None` if the generation was deleted just now.
pub(crate) async fn read(
    app: &Library,
    id: VideoId,
    published: &Published,
    choice: WhileEarly,
) -> Result<Option<Presentation>, ApiError> {
    // The page changes to the ladder as soon as viewers have ordered it.
    let since = (published.is_on_request() && choice == WhileEarly::Both).then(|| app.now());
    let Some(since) = published.growing_since.or(since) else {
        return Ok(Some(complete(&app.store, id, published.generation).await?));
    };
    let growing = app.growing.describe(app, id, published.generation, since).await;
    let Some(growing) = growing.map_err(StoreError::into_api_error)? else { return Ok(None) };
    let presentation = match (&growing.early, choice) {
        (None, _) if published.is_on_request() => {
            return Ok(Some(complete(&app.store, id, published.generation).await?));
        }
        (None, _) | (_, WhileEarly::Ladder) => &growing.ladder,
        (Some(early), WhileEarly::Early) => &early.alone,
        (Some(early), WhileEarly::Both) => &early.with_ladder,
    };
    Ok(Some(presentation.clone()))
}

/// Waits until a final rendition of a video with early ones has begun, for programs that ask for it as soon as the video is
/// playable. Returns false if there was nothing to wait for.
pub(crate) async fn wait_for_beginning(app: &Library, id: VideoId, rendition: &str) -> Result<bool, ApiError> {
    let is_missing = async || {
        let published = find(app, id).await?.value.published.clone();
        let is_listed = |one: &Published| one.renditions.iter().any(|listed| listed.name == rendition);
        let Some(published) = published.filter(|one| one.is_early && is_listed(one)) else { return Ok(false) };
        let ladder = read(app, id, &published, WhileEarly::Ladder).await?;
        Ok::<_, ApiError>(ladder.is_some_and(|ladder| ladder.renditions().iter().all(|one| one.name != rendition)))
    };
    let deadline = Instant::now() + WAIT_MAX;
    let mut has_waited = false;
    while Instant::now() < deadline && !app.shutdown.is_cancelled() && is_missing().await? {
        sleep(BEGINNING_INTERVAL).await;
        has_waited = true;
    }
    Ok(has_waited)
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
    app: &Library,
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
