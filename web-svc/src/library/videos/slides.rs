//! Starts the reading of a video's slides, and gives them to viewers.

use bytes::Bytes;
use triton_api::{
    ProblemType, Refusal,
    rest::{
        feature::Feature,
        slides::{Slide, SlideSupport, Slides, SlidesState, route},
        video::{self, Video, VideoState},
    },
};
use triton_http::ApiError;
use triton_media::{
    Plan,
    slides::{DECK_BYTES_MAX, StoredSlide, stored_slides},
};
use triton_metadata::store::Stored;
use triton_records::{BlobSet, Event, JobKind, SlidesRecord, VideoRecord};

use super::{find, lifecycle};
use crate::library::{
    Library,
    access::{Manage, Permit, Playable, Watching},
};

/// Queues the first reading of a video that has just been encoded.
pub(crate) fn queue(app: &Library, video: &mut VideoRecord, plan: &Plan) -> Result<(), Refusal> {
    if video.slides.is_none() && !plan.info.video.is_waveform && check_possible(app).is_ok() {
        video.apply(Event::SlidesQueued { is_requested: false }, app.now())?;
    }
    Ok(())
}

/// Drops the slides, and reads them again. If the video is not ready, this begins when it is.
pub(crate) async fn start(app: &Library, permit: &Permit<Manage>) -> Result<(), ApiError> {
    check_possible(app)?;
    let edited = lifecycle::edit(app, permit.id(), async |Stored { mut value, .. }| {
        value.apply(Event::SlidesQueued { is_requested: true }, app.now())?;
        if value.state == VideoState::Failed {
            let detail = "The video could not be processed. Process it again first.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        Ok(value)
    });
    edited.await.map(drop)
}

fn check_possible(app: &Library) -> Result<(), ApiError> {
    app.membership.require(Feature::Slides)?;
    let detail = match app.membership.slide_support() {
        SlideSupport::On => return Ok(()),
        SlideSupport::Off => "Reading slides is turned off. An administrator can turn it on with --slides on.",
        SlideSupport::Missing => "Reading slides needs the program tesseract. An administrator can install it.",
    };
    Err(ApiError::new(ProblemType::Conflict, detail))
}

/// The slides that viewers get.
pub(crate) async fn list(app: &Library, Watching { video, media_prefix }: &Watching) -> Result<Slides, ApiError> {
    let read_ms = read_ms(app, video).await?;
    // The last job may have ended just now.
    let video = find(app, video.id).await?.value;
    let duration_ms = video.published.as_ref().map_or(0, |published| published.duration_ms);
    let is_outdated = |slides: &SlidesRecord| {
        video.published.as_ref().is_some_and(|one| one.generation != slides.generation)
            || slides.deck.is_some() && !slides.is_complete
    };
    #[expect(clippy::cast_precision_loss, reason = "a ratio for people")]
    let (state, progress) = match (&video.slides, read_ms) {
        (None, _) => (SlidesState::Unread, 0.0),
        (_, Some(_)) if video.state == VideoState::Failed => (SlidesState::Failed, 0.0),
        (_, Some(_)) if app.membership.slide_support() != SlideSupport::On => (SlidesState::Unread, 0.0),
        // An earlier release has cut the video, or dropped the job.
        (Some(slides), None) if is_outdated(slides) => (SlidesState::Unread, 0.0),
        (_, Some(read_ms)) => (SlidesState::Reading, (read_ms as f32 / duration_ms.max(1) as f32).min(1.0)),
        (Some(slides), None) => (if slides.has_gap { SlidesState::Failed } else { SlidesState::Done }, 1.0),
    };
    let items = shown(app, &video).await?.into_iter().map(|StoredSlide { start_ms, end_ms, text, .. }| Slide {
        start_ms,
        end_ms,
        text,
        picture: address(&video, media_prefix, start_ms),
    });
    Ok(Slides { items: items.collect(), state, progress })
}

/// The time up to which the video has been read. `None` if the reading has ended.
async fn read_ms(app: &Library, video: &VideoRecord) -> Result<Option<u64>, ApiError> {
    match &video.slides {
        Some(slides) if slides.is_complete => Ok(None),
        Some(_) if video.state == VideoState::Ready => {
            let jobs = app.store.jobs_of(video.id, video.generation).await?;
            Ok(jobs.iter().find_map(|(_, job)| match job.value.kind {
                JobKind::Slides(piece) => Some(piece.start_ms),
                _ => None,
            }))
        }
        _ => Ok(Some(0)),
    }
}

/// The JPEG with this name, if viewers get it.
pub(crate) async fn picture(app: &Library, playable: &Playable, file: &str) -> Result<Bytes, ApiError> {
    let video = find(app, playable.id()).await?.value;
    let slide = shown(app, &video).await?.into_iter().find(|slide| file_name(&video, slide.start_ms) == file);
    let (slide, deck) = slide.zip(video.shown_slides()).ok_or_else(no_slide)?;
    let pictures = read(app, &video, &deck.pictures()).await?;
    pictures.get(slide.picture_bytes).map(Bytes::copy_from_slice).ok_or_else(no_slide)
}

/// The address of the picture of the slide that begins at this time, with the same grant as the media in `view`.
pub(crate) fn picture_url(record: &VideoRecord, view: &Video, start_ms: u64) -> Option<String> {
    let (prefix, _) = view.playback.as_ref()?.hls.split_once(video::route::MEDIA_PREFIX)?;
    record.shown_slides().map(|_| address(record, prefix, start_ms))
}

fn address(video: &VideoRecord, prefix: &str, start_ms: u64) -> String {
    let path = route::PICTURE.replace("{id}", &video.id.to_string()).replace("{file}", &file_name(video, start_ms));
    format!("{prefix}{path}")
}

/// After a cut, another slide may begin at the same time.
fn file_name(video: &VideoRecord, start_ms: u64) -> String {
    format!("{}-{start_ms}.jpg", video.slides.as_ref().map_or(video.generation, |slides| slides.generation))
}

async fn shown(app: &Library, video: &VideoRecord) -> Result<Vec<StoredSlide>, ApiError> {
    let Some(deck) = video.shown_slides().filter(|_| video.deleted_at.is_none()) else { return Ok(Vec::new()) };
    Ok(stored_slides(&read(app, video, &deck.text()).await?))
}

async fn read(app: &Library, video: &VideoRecord, set: &BlobSet) -> Result<Bytes, ApiError> {
    let key = set.key(video.id).ok_or_else(no_slide)?;
    match app.hot_cache.get(&key).await? {
        Some(blob) => Ok(blob.content),
        None => Ok(app.ring.read_all(&key, DECK_BYTES_MAX).await?),
    }
}

fn no_slide() -> ApiError {
    ApiError::not_found("The video has no such slide.")
}
