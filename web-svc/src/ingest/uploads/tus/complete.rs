//! Turns an upload that has all its bytes into a queued video. Any process may try this, any number of times.
//!
//! A conditional commit prevents a second generation if several web services do this at once.

use futures_util::stream;
use jiff::SignedDuration;
use triton_api::{VideoId, rest::video::VideoState};
use triton_http::ClientAddress;
use triton_media::SourceFault;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{RecordKey, UploadKind, UploadRecord, UploadState, VideoRecord};

use super::{
    CONFLICTS_MAX, TusError,
    append::append,
    claim::{Claim, delete_tails, find},
    detached, end_if_refused,
    touch::with_touches,
};
use crate::ingest::{
    Ingest,
    uploads::{UploadError, finish::queue},
};

/// The time for which the record of a finished upload is kept, so that clients can still ask for its offset.
pub(crate) const FINISHED_RECORD_TTL: SignedDuration = SignedDuration::from_hours(1);

/// Examines an upload that has all its bytes and queues its video. Does nothing for other uploads. The work
/// continues if the caller is dropped. If another request to this process is doing the same, waits for its result.
///
/// # Errors
/// [`TusError::Upload`] if the file is not a video, or does not fit into the quota any more. The upload is deleted
/// then.
pub async fn queue_if_complete(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    // Wait outside the detached work, so that clients that disconnect meanwhile start no further check.
    let lock = app.uploads.lock_check(id).await;
    // Boxed because the future is large.
    let work = Box::pin(queue_if_complete_now(app.clone(), id));
    let locked = async move {
        let _lock = lock;
        work.await
    };
    detached(app, "check", id, locked).await
}

async fn queue_if_complete_now(app: Ingest, id: VideoId) -> Result<(), TusError> {
    let Stored { value: upload, .. } = find(&app, id).await?;
    if upload.state == UploadState::Open && upload.is_complete() && upload.tail.is_some() {
        // The client declared the length only at the end, and the process that received it was killed. So the last
        // bytes are still a tail and have to become the last part.
        let claim = Claim::take(&app, id, Some(upload.offset_bytes), None).await?;
        end_if_refused(&app, id, append(claim, ClientAddress::UNKNOWN, stream::empty()).await).await?;
    }
    Box::pin(with_touches(&app, id, try_queue(&app, id))).await
}

async fn try_queue(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    for _ in 0..CONFLICTS_MAX {
        let Stored { value: upload, .. } = find(app, id).await?;
        if upload.kind == UploadKind::Partial || upload.state != UploadState::Open || !upload.is_complete() {
            return Ok(());
        }
        let video = app.store.video(id).await?.ok_or(TusError::Gone)?.value;
        if video.state != VideoState::Uploading {
            return mark_finished(app, id).await;
        }
        match examine(app, &upload, &video).await {
            Ok(_) => return mark_finished(app, id).await,
            // Another web service was faster. Read its result.
            Err(TusError::Superseded) => {}
            Err(error) => return end_if_refused(app, id, Err(error)).await,
        }
    }
    Err(TusError::Superseded)
}

async fn examine(app: &Ingest, upload: &UploadRecord, video: &VideoRecord) -> Result<VideoRecord, TusError> {
    if upload.len_bytes == 0 {
        return Err(SourceFault::Empty.into());
    }
    let queued = queue(app, video, upload.len_bytes, None).await;
    queued.map_err(|error| match error {
        // The probe failed because this process is shutting down.
        UploadError::Probe(_) if app.shutdown.is_cancelled() => TusError::Stopping,
        other => other.into(),
    })
}

/// Marks the upload as finished and deletes its tails.
async fn mark_finished(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    decide(&*app.journal, || async {
        let upload = app.store.get::<UploadRecord>(&RecordKey::upload(id)).await?;
        let Some(Stored { value: mut record, revision }) =
            upload.filter(|upload| upload.value.state == UploadState::Open)
        else {
            return Ok(((), None));
        };
        let deleted = delete_tails(app, id, &record.tails).await;
        record.tails.retain(|token| !deleted.contains(token));
        record.state = UploadState::Finished;
        record.expires_at = app.now() + FINISHED_RECORD_TTL;
        Ok(((), Some(Change::new().put(RecordKey::upload(id), Expect::At(revision), &record)?)))
    })
    .await
}
