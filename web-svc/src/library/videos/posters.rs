//! Posters that somebody chose: the picture is on the ring, its name is in the record of the video.
//!
//! ffmpeg makes the poster from an uploaded picture or a stored segment, so viewers never receive the uploaded bytes.
//! Its address contains its name, because browsers and chats keep pictures by their address.

use std::time::Duration;

use bytes::Bytes;
use tokio::time::timeout;
use triton_api::{BlobKey, Generation, ProblemType, VideoId};
use triton_http::ApiError;
use triton_media::{EarlyTrack, FramePlace, INIT_FILE, PipelineError, poster_size, segment_file};
use triton_metadata::store::Stored;
use triton_records::{BlobSet, Event, Published, Version, VideoRecord};

use super::{find, lifecycle, store_blob};
use crate::library::{
    Library,
    access::{Manage, Permit},
    playback::{
        early_segments::{Wanted, rendition_with},
        presentation::{self, WhileEarly},
    },
};

/// The longest time for making one poster, including the wait for others.
const TIME_MAX: Duration = Duration::from_secs(45);
/// The maximum length of the segment that contains the frame.
const SEGMENT_BYTES_MAX: u64 = 64 << 20;

/// The picture that somebody chose.
pub(crate) enum Choice {
    /// An uploaded file.
    File(Bytes),
    /// The frame at this time, in milliseconds.
    Frame(u64),
}

/// Checks that a part of the video plays. Before that, its size is unknown.
pub(crate) fn check_playable(video: &VideoRecord) -> Result<&Published, ApiError> {
    video.published.as_ref().ok_or_else(not_ready)
}

/// Replaces the poster of a video.
pub(crate) async fn choose(
    app: &Library,
    permit: &Permit<Manage>,
    choice: Choice,
    generation: Option<Generation>,
) -> Result<Stored<VideoRecord>, ApiError> {
    let id = permit.id();
    let video = find(app, id).await?.value;
    let (choice, frame_ms) = match choice {
        Choice::File(_) => (choice, None),
        Choice::Frame(time_ms) => {
            let version = video.version(generation)?;
            (Choice::Frame(playing_ms(version, time_ms)?), Some(version.original_ms(time_ms)))
        }
    };
    let poster = timeout(TIME_MAX, make(app, id, check_playable(&video)?, choice)).await.map_err(|_| busy())??;
    lifecycle::edit(app, id, async |Stored { mut value, .. }| {
        permit.check(&value)?;
        let name = VideoRecord::new_poster_name(frame_ms);
        value.apply(Event::PosterChosen(video.file_id(), name.clone()), app.now())?;
        store_blob(app, id, BlobSet::Poster(name), poster.clone()).await?;
        Ok::<_, ApiError>(value)
    })
    .await?;
    find(app, id).await
}

fn playing_ms(version: Version<'_>, time_ms: u64) -> Result<u64, ApiError> {
    let duration_ms = version.duration_ms().ok_or_else(not_ready)?;
    if time_ms > duration_ms {
        let detail = format!("The video ends after {duration_ms} milliseconds.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let detail = "This frame has been cut out of the video. Choose another one.";
    version.playing_ms(time_ms).ok_or_else(|| ApiError::new(ProblemType::Conflict, detail))
}

async fn make(app: &Library, id: VideoId, published: &Published, choice: Choice) -> Result<Bytes, ApiError> {
    // Link previews name this size.
    let size = poster_size(published.width, published.height);
    let poster = match choice {
        Choice::File(file) => app.pipeline.poster_of_picture(&file, size, &app.work_dir, &app.requests_ended).await,
        Choice::Frame(time_ms) => {
            let place = find_frame(app, id, published, time_ms, size.0).await?;
            let key = |file: &str| VideoRecord::media_file(id, published.generation, place.rendition.as_str(), file);
            let segment = segment_file(place.segment);
            let segments = [read(app, key(INIT_FILE)).await?, read(app, key(&segment)).await?];
            app.pipeline.poster_of_frame(&place, segments, size, &app.work_dir, &app.requests_ended).await
        }
    };
    poster.map_err(|error| match error {
        PipelineError::Source(_) => {
            let detail = "The service cannot read this picture. Send a JPEG, PNG or WebP file with at most 35 million \
                          pixels.";
            ApiError::new(ProblemType::Unprocessable, detail)
        }
        cause => busy().with_cause(cause),
    })
}

/// Prefers the ladder, which has the better picture. Beyond its end, this waits for the early segment like a player.
async fn find_frame(
    app: &Library,
    id: VideoId,
    published: &Published,
    time_ms: u64,
    width: u32,
) -> Result<FramePlace, ApiError> {
    for choice in [WhileEarly::Ladder, WhileEarly::Early] {
        let presentation = presentation::read(app, id, published, choice).await?.ok_or_else(not_ready)?;
        let Some(place) = presentation.frame_at(time_ms, width) else { continue };
        if let Some(track) = EarlyTrack::of(place.rendition.as_str()) {
            let wanted = Wanted { id, generation: published.generation, track, number: place.segment };
            Box::pin(rendition_with(app, wanted)).await?;
        }
        return Ok(place);
    }
    Err(not_ready())
}

async fn read(app: &Library, key: Option<BlobKey>) -> Result<Bytes, ApiError> {
    Ok(app.ring.read_media(&key.ok_or_else(not_ready)?, SEGMENT_BYTES_MAX).await?)
}

fn not_ready() -> ApiError {
    let detail = "This part of the video cannot be played yet. Choose the picture when it plays.";
    ApiError::new(ProblemType::Conflict, detail)
}

fn busy() -> ApiError {
    ApiError::new(ProblemType::Unavailable, "The picture cannot be made right now. Try again in a while.")
}
