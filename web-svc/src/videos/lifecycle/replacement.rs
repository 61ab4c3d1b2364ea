//! Replaces the file of a video, and keeps the former one for a while.
//!
//! The new file arrives like any upload, with an id and a private record of its own. Its parts keep this id in their keys.
//!
//! One commit ends the upload and names the file in the record of the replaced video. Publishing its generation moves
//! the present file to the former files, with its generations, cuts, captions and chapters.

use triton_accounts::Identity;
use triton_api::{
    ProblemType, VideoId, clock,
    rest::{editing::FORMER_FILES_MAX, feature::Feature, video::VideoState},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Expect, JournalError, RecordKey, decide},
    records::{Original, UploadRecord, UploadState, VideoRecord},
    store::{StoreError, Stored},
};

use super::{change_of, continue_work, deletion::RESTORABLE_FOR, edit_files, follow_up};
use crate::{
    access::{Manage, Own, Permit},
    app::App,
    uploads::{UploadError, tus::FINISHED_RECORD_TTL},
};

/// Returns the record of the video if the caller may replace its file now.
pub(crate) async fn check(app: &App, caller: &Identity, id: VideoId) -> Result<Stored<VideoRecord>, UploadError> {
    app.membership.require(Feature::EditedVideos)?;
    let Some(video) = Permit::managed_video(app, caller, id).await? else {
        return Err(UploadError::Refused(
            ProblemType::NotFound,
            format!("There is no video {id} that you may change."),
        ));
    };
    let detail = if video.value.state == VideoState::Uploading {
        "The video is still being uploaded. Replace its file when it has arrived.".to_owned()
    } else if is_busy(&video.value) {
        "The video is still being processed. Replace its file when it is ready.".to_owned()
    } else if video.value.former_files.len() >= FORMER_FILES_MAX {
        format!("The video already has {FORMER_FILES_MAX} former files. Delete one of them first.")
    } else {
        return Ok(video);
    };
    Err(UploadError::Refused(ProblemType::Conflict, detail))
}

/// Turns a complete upload into the replacement for the video `id`, and returns that video. The same commit ends the upload, so
/// nothing takes its parts for those of an abandoned one.
pub(crate) async fn take_upload(
    app: &App,
    upload: &VideoRecord,
    len_bytes: u64,
    id: VideoId,
) -> Result<VideoRecord, UploadError> {
    let (before, after) = decide(&*app.journal, || async {
        let key = RecordKey::video(upload.id);
        let placeholder =
            app.store.video(upload.id).await?.ok_or_else(|| JournalError::Conflict { key: key.clone() })?;
        // The sender may have lost the right during the upload.
        let before = check(app, &sender(app, upload).await?, id).await?;
        let replacement = Some(Original { len_bytes, upload: Some(upload.id), ..upload.original.clone() });
        let mut after = VideoRecord { replacement, ..before.value.clone() };
        continue_work(&mut after);
        let mut change = change_of(app, &before, &mut after).await?.delete(key, Expect::At(placeholder.revision));
        if let Some(Stored { value, revision }) = app.store.get::<UploadRecord>(&RecordKey::upload(upload.id)).await? {
            let expires_at = clock::now() + FINISHED_RECORD_TTL;
            let finished = UploadRecord { state: UploadState::Finished, expires_at, ..value };
            change = change.put(RecordKey::upload(upload.id), Expect::At(revision), &finished)?;
        }
        Ok::<_, UploadError>(((before.value, after), Some(change)))
    })
    .await?;
    follow_up(app, &before, &after).await;
    Ok(after)
}

/// Drops a replacement that does not play yet.
pub(crate) async fn cancel(app: &App, permit: &Permit<Manage>) -> Result<Stored<VideoRecord>, ApiError> {
    edit_files(app, permit.id(), async |mut video| {
        if video.replacement.take().is_some() {
            continue_work(&mut video);
        }
        Ok(video)
    })
    .await
}

/// Swaps the current file with a former one. A pending replacement is dropped.
pub(crate) async fn bring_back(
    app: &App,
    permit: &Permit<Manage>,
    file: VideoId,
) -> Result<Stored<VideoRecord>, ApiError> {
    app.membership.require(Feature::EditedVideos)?;
    edit_files(app, permit.id(), async |mut video| {
        let former = video.take_former_file(file).ok_or_else(no_former_file)?;
        video.bring_back(former);
        continue_work(&mut video);
        Ok(video)
    })
    .await
}

/// Deletes a former file for good.
pub(crate) async fn delete_former(
    app: &App,
    permit: &Permit<Own>,
    file: VideoId,
) -> Result<Stored<VideoRecord>, ApiError> {
    edit_files(app, permit.id(), async |mut video| {
        video.take_former_file(file).ok_or_else(no_former_file)?;
        Ok(video)
    })
    .await
}

/// Deletes the former files that can no longer be brought back. This is slow in a large library.
pub(crate) async fn delete_expired(app: &App) -> Result<(), StoreError> {
    let before = clock::now() - RESTORABLE_FOR;
    for id in app.store.replaced_videos().await? {
        let without_expired = async |mut video: VideoRecord| {
            video.former_files.retain(|former| former.replaced_at >= before);
            Ok(video)
        };
        if let Err(error) = edit_files(app, id, without_expired).await {
            tracing::warn!(video.id = %id, ?error, "cannot delete a former file; a later round tries again");
        }
    }
    Ok(())
}

/// Returns true if a replacement would stop work that viewers depend on: a video that plays while it grows, or pending cuts.
fn is_busy(video: &VideoRecord) -> bool {
    let is_growing = video.published.as_ref().is_some_and(|published| published.growing_since.is_some());
    let is_being_cut = video.replacement.is_none() && video.cuts.as_ref().is_some_and(|cuts| cuts.is_pending);
    video.state != VideoState::Failed && (is_growing || is_being_cut)
}

/// Only administrators upload without an account.
async fn sender(app: &App, upload: &VideoRecord) -> Result<Identity, StoreError> {
    let Some(person) = upload.access.owner else { return Ok(Identity::Operator { is_signed: true }) };
    Ok(app.accounts.identity_of(person).await?.unwrap_or(Identity::ANYBODY))
}

fn no_former_file() -> ApiError {
    ApiError::not_found("The video has no such former file. They are kept for 30 days.")
}
