//! Uploads that replace the file of a video.
//!
//! The new file arrives like any upload, with an id and a private record of its own. Its parts keep this id in their keys.
//!
//! One commit ends the upload and names the file in the record of the replaced video. Publishing its generation moves
//! the present file to the former files, with its generations, cuts, captions and chapters.

use futures_util::TryFutureExt as _;
use triton_accounts::Identity;
use triton_api::{
    ProblemType, Refusal, VideoId,
    rest::{feature::Feature, video::VideoState},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Expect, JournalError, decide},
    store::{StoreError, Stored},
};
use triton_records::{Event, Original, RecordKey, UploadRecord, UploadState, VideoRecord};

use super::{
    UploadError, delete_cancelled_form,
    finish::try_discard,
    tus::{self, FINISHED_RECORD_TTL},
};
use crate::{
    ingest::Ingest,
    library::{
        access::{Manage, Permit},
        videos::{
            find,
            lifecycle::{self, Commit},
        },
    },
};

/// Returns the record of the video if the caller may replace its file now.
pub(crate) async fn check(app: &Ingest, caller: &Identity, id: VideoId) -> Result<Stored<VideoRecord>, UploadError> {
    app.membership.require(Feature::EditedVideos)?;
    let Some(video) = Permit::managed_video(app, caller, id).await? else {
        return Err(Refusal::new(ProblemType::NotFound, format!("There is no video {id} that you may change.")).into());
    };
    video.value.check_replaceable()?;
    Ok(video)
}

/// Turns a complete upload into the replacement for the video `id`, and returns that video. The same commit ends the upload, so
/// nothing takes its parts for those of an abandoned one.
pub(crate) async fn take_upload(
    app: &Ingest,
    upload: &VideoRecord,
    len_bytes: u64,
    id: VideoId,
    watch_again: bool,
) -> Result<VideoRecord, UploadError> {
    let commit = decide(&*app.journal, || async {
        let key = RecordKey::from(RecordKey::video(upload.id));
        let placeholder =
            app.store.video(upload.id).await?.ok_or_else(|| JournalError::Conflict { key: key.clone() })?;
        // The sender may have lost the right during the upload.
        let before = check(app, &sender(app, upload).await?, id).await?;
        let mut after = before.value.clone();
        let file = Original { len_bytes, upload: Some(upload.id), watch_again, ..upload.original.clone() };
        after.apply(Event::Replaced(file), app.now())?;
        let timeline = lifecycle::timelines::of_upload(app, upload, after.next_generation(), app.now());
        let (commit, change) = Commit::prepare::<UploadError>(app, before, after).await?;
        let change = change.put(RecordKey::timeline(id), Expect::Anything, &timeline)?;
        let mut change = change.delete(key, Expect::At(placeholder.revision));
        if let Some(Stored { value, revision }) = app.store.get::<UploadRecord>(&RecordKey::upload(upload.id)).await? {
            let expires_at = app.now() + FINISHED_RECORD_TTL;
            let finished = UploadRecord { state: UploadState::Finished, expires_at, ..value };
            change = change.put(RecordKey::upload(upload.id), Expect::At(revision), &finished)?;
        }
        Ok::<_, UploadError>((commit, Some(change)))
    })
    .await?;
    Ok(commit.follow_up().await)
}

/// Commits an event that drops the replacement. The uploads of new files end first, because each of them could become one.
pub(crate) async fn cancel(
    app: &Ingest,
    permit: &Permit<Manage>,
    event: Event<'_>,
) -> Result<Stored<VideoRecord>, ApiError> {
    // A refused event must not end them.
    let mut video = find(app, permit.id()).await?.value;
    permit.check(&video)?;
    video.apply(event.clone(), app.now())?;
    let mut uploads = app.store.videos_in_state(VideoState::Uploading, u32::MAX).await?;
    uploads.retain(|upload| upload.value.replaces == Some(permit.id()));
    for Stored { value: upload, .. } in uploads {
        if upload.receiving_process.is_none() {
            let refusal = Refusal::new(ProblemType::Gone, "Somebody has cancelled the replacement of the file.");
            tus::end(app, upload.id, Some(refusal)).await?;
        } else {
            // After a conflict, the second attempt sees that the file has just arrived.
            try_discard(app, upload.id, 0).or_else(|_| try_discard(app, upload.id, 0)).await?;
            delete_cancelled_form(app, upload.id);
        }
    }
    lifecycle::apply(app, permit, event).await
}

/// Only administrators upload without an account.
async fn sender(app: &Ingest, upload: &VideoRecord) -> Result<Identity, StoreError> {
    let Some(person) = upload.access.owner else { return Ok(Identity::Operator { is_signed: true }) };
    Ok(app.accounts.identity_of(person).await?.unwrap_or(Identity::ANYBODY))
}
