//! Sets and undoes the cuts of a video.

use triton_api::{
    Generation, Refusal, VideoId,
    rest::{editing::TimeRange, feature::Feature},
};
use triton_http::ApiError;
use triton_media::{CutError, Plan};
use triton_metadata::{
    journal::JournalError,
    store::{StoreError, Stored},
};
use triton_records::{Event, Published, RecordKey, VideoRecord};

use super::{complete_captions::move_captions, edit};
use crate::library::{
    Library,
    access::{Manage, Permit},
    playback::presentation,
    videos::find,
};

/// Queues a generation with only these parts. Viewers get the present one until it is complete.
pub(crate) async fn set(
    app: &Library,
    permit: &Permit<Manage>,
    keep: &[TimeRange],
    generation: Option<Generation>,
) -> Result<Stored<VideoRecord>, ApiError> {
    app.membership.require(Feature::EditedVideos)?;
    edit(app, permit.id(), async |Stored { value: before, .. }| {
        permit.check(&before)?;
        // The parts have the time of the original, so only the file has to be the same.
        before.version(generation)?;
        let mut video = before.clone();
        video.apply(Event::Cut(keep.to_vec()), app.now())?;
        let uncut = before.uncut()?;
        let changed = || JournalError::Conflict { key: RecordKey::video(video.id).into() };
        let plan = plan(app, video.id, uncut, keep).await?.ok_or_else(changed)?.map_err(Refusal::invalid)?;
        let frames = presentation::complete(&app.store, video.id, uncut.generation).await?.frame_boundaries().pop();
        if frames == Some(plan.grid.frames()) { without_cuts(app, before).await } else { Ok(video) }
    })
    .await?;
    find(app, permit.id()).await
}

/// Publishes the generation without cuts again, and drops pending cuts.
pub(crate) async fn undo(app: &Library, permit: &Permit<Manage>) -> Result<Stored<VideoRecord>, ApiError> {
    edit(app, permit.id(), async |Stored { value, .. }| {
        permit.check(&value)?;
        without_cuts(app, value).await
    })
    .await?;
    find(app, permit.id()).await
}

/// The plan that cuts a generation; `None` if that was deleted just now.
pub(crate) async fn plan(
    app: &Library,
    id: VideoId,
    uncut: &Published,
    keep: &[TimeRange],
) -> Result<Option<Result<Plan, CutError>>, StoreError> {
    let presentation = presentation::complete(&app.store, id, uncut.generation).await?;
    Ok(app.store.plan(id, uncut.generation).await?.map(|plan| plan.with_cuts(&presentation, keep)))
}

async fn without_cuts(app: &Library, mut video: VideoRecord) -> Result<VideoRecord, ApiError> {
    if video.cuts.is_none() {
        return Ok(video.check_received().map(|()| video)?);
    }
    // A refusal must come before any captions are stored.
    video.clone().apply(Event::CutsUndone(Vec::new()), app.now())?;
    let captions = move_captions(app, &video, &[]).await?;
    video.apply(Event::CutsUndone(captions), app.now())?;
    Ok(video)
}
