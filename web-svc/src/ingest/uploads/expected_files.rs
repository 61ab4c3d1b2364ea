//! Lets a video know of the uploads that replace its file, so that new viewers wait from the first byte.
//!
//! The commit that creates the upload also tells the video. If an upload ends without a file, a second commit follows.
//! The janitor makes up for that one after a crash.

use triton_api::VideoId;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, decide},
    store::Stored,
};
use triton_records::VideoRecord;

use super::UploadError;
use crate::{ingest::Ingest, library::videos::lifecycle};

/// Commits the change that creates an upload, which may replace the file of a video.
pub(super) async fn commit_upload(
    app: &Ingest,
    change: Change,
    upload: VideoId,
    replaces: Option<VideoId>,
) -> Result<(), UploadError> {
    let Some(id) = replaces else { return Ok(app.journal.commit(change).await.map(drop)?) };
    let decision = || async {
        // The end of the upload tells the client that the video is gone.
        let Some(before) = app.store.video(id).await? else { return Ok(((), Some(change.clone()))) };
        let mut after = before.value.clone();
        after.expect_file(upload);
        Ok(((), Some(change.clone().put_video(&app.store, &before, &mut after).await?)))
    };
    Box::pin(decide(&*app.journal, decision)).await
}

/// Tells the videos about their uploads that have ended.
pub(crate) async fn forget_ended(app: &Ingest) {
    if let Err(error) = Box::pin(try_forget_ended(app)).await {
        tracing::warn!(?error, "a video still expects an upload that has ended; the janitor tries again");
    }
}

/// Ends the wait for a file whose sender has cancelled it on purpose.
pub(crate) async fn give_up(app: &Ingest, id: VideoId) -> Result<(), ApiError> {
    Box::pin(try_forget_ended(app)).await?;
    if app.store.video(id).await?.is_none() {
        return Ok(());
    }
    let forget = |Stored { value: mut video, .. }: Stored<VideoRecord>| {
        video.expected_files.take_if(|uploads| uploads.is_empty());
        std::future::ready(Ok(video))
    };
    lifecycle::edit(app, id, forget).await.map(drop)
}

async fn try_forget_ended(app: &Ingest) -> Result<(), ApiError> {
    let videos = app.store.videos_expecting_file().await?;
    if videos.is_empty() || app.store.is_receiving_records().await? {
        return Ok(());
    }
    for id in videos {
        lifecycle::edit(app, id, |video| without_ended(app, video.value)).await?;
    }
    Ok(())
}

async fn without_ended(app: &Ingest, mut video: VideoRecord) -> Result<VideoRecord, ApiError> {
    for upload in video.expected_files.clone().unwrap_or_default() {
        // A recovery turns an unfinished upload into a video of its own.
        if app.store.video(upload).await?.is_none_or(|placeholder| placeholder.value.replaces.is_none()) {
            let collections = app.store.collections_of(&video).await?;
            video.stop_expecting(upload, (&collections).into(), app.now());
        }
    }
    Ok(video)
}
