//! Sets and undoes the cuts of a video.

use triton_api::{
    ProblemType, VideoId,
    rest::{editing::TimeRange, feature::Feature},
};
use triton_http::ApiError;
use triton_media::{CutError, Plan};
use triton_metadata::{
    records::{Published, VideoRecord},
    store::{StoreError, Stored},
};

use super::{complete_captions::move_captions, continue_work, edit_files};
use crate::{
    access::{Manage, Permit},
    app::App,
    playback::presentation,
};

/// Queues a generation with only these parts. Viewers get the present one until it is complete.
pub(crate) async fn set(
    app: &App,
    permit: &Permit<Manage>,
    keep: &[TimeRange],
) -> Result<Stored<VideoRecord>, ApiError> {
    app.membership.require(Feature::EditedVideos)?;
    edit_files(app, permit.id(), async |mut video| {
        check_no_replacement(&video)?;
        let uncut = uncut_of(&video)?;
        let plan = plan(app, video.id, uncut, keep).await?.ok_or_else(not_encoded)?;
        let plan = plan.map_err(|error| ApiError::new(ProblemType::Unprocessable, error.to_string()))?;
        let frames = presentation::complete(&app.store, video.id, uncut.generation).await?.frame_boundaries().pop();
        if frames == Some(plan.grid.frames()) {
            return without_cuts(app, video).await;
        }
        let has_failed = video.reason.is_some();
        let cuts = video.cuts.get_or_insert_default();
        if cuts.keep != keep || has_failed {
            (cuts.keep, cuts.is_pending) = (keep.to_vec(), true);
            continue_work(&mut video);
        }
        Ok(video)
    })
    .await
}

/// Publishes the generation without cuts again, and drops pending cuts.
pub(crate) async fn undo(app: &App, permit: &Permit<Manage>) -> Result<Stored<VideoRecord>, ApiError> {
    edit_files(app, permit.id(), |video| without_cuts(app, video)).await
}

/// The complete generation without cuts.
pub(crate) fn uncut_of(video: &VideoRecord) -> Result<&Published, ApiError> {
    video.uncut().ok_or_else(not_encoded)
}

/// The plan that cuts a generation; `None` if that was deleted just now.
pub(crate) async fn plan(
    app: &App,
    id: VideoId,
    uncut: &Published,
    keep: &[TimeRange],
) -> Result<Option<Result<Plan, CutError>>, StoreError> {
    let presentation = presentation::complete(&app.store, id, uncut.generation).await?;
    Ok(app.store.plan(id, uncut.generation).await?.map(|plan| plan.with_cuts(&presentation, keep)))
}

async fn without_cuts(app: &App, mut video: VideoRecord) -> Result<VideoRecord, ApiError> {
    if video.cuts.is_some() {
        check_no_replacement(&video)?;
        move_captions(app, &mut video, &[]).await?;
        video.apply_cuts(Vec::new());
        video.published = video.uncut().cloned();
        video.cuts = None;
        continue_work(&mut video);
    }
    Ok(video)
}

fn check_no_replacement(video: &VideoRecord) -> Result<(), ApiError> {
    let detail = "The file of the video is being replaced. Wait until the new one plays, or cancel the replacement.";
    if video.replacement.is_some() { Err(ApiError::new(ProblemType::Conflict, detail)) } else { Ok(()) }
}

fn not_encoded() -> ApiError {
    ApiError::new(ProblemType::Conflict, "The video is not completely processed yet. Cut it when it is ready.")
}
