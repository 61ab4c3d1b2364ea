//! Deletes interrupted uploads. Each process deletes those that it has received itself, and the leader deletes those of
//! processes that are gone.

use std::{collections::HashMap, time::Duration};

use futures_util::FutureExt as _;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use triton_api::{Generation, VideoId, rest::video::VideoState};
use triton_http::background::BackgroundWork;
use triton_metadata::{
    journal::{Change, Expect},
    store::StoreError,
};
use triton_records::{RecordKey, VideoRecord};
use triton_ring::RingError;

use super::finish::discard;
use crate::ingest::Ingest;

/// The pause after which uploads that could not be deleted are tried again.
const ROUND_INTERVAL: Duration = Duration::from_secs(5);
/// The number of uploads that one round examines.
const UPLOADS_MAX: u32 = 10_000;
/// The time after which the upload of a missing process is deleted. A process that only seems to be missing for a
/// moment must not lose an upload that it still receives.
const PROCESS_GONE_AFTER: Duration = Duration::from_secs(30);

/// Deletes the interrupted uploads that this process received. Every process runs this.
pub(crate) struct UploadCleaner(pub(crate) Ingest);

impl BackgroundWork for UploadCleaner {
    const NAME: &'static str = "delete interrupted uploads";

    async fn wait(&mut self) {
        // Both are cancel safe: a notification and a timer.
        tokio::select! {
            () = self.0.uploads.ended() => {}
            () = sleep(ROUND_INTERVAL) => {}
        }
    }

    async fn work(&mut self, _: &CancellationToken) {
        if let Err(error) = delete_own_interrupted_uploads(&self.0).await {
            tracing::warn!(%error, "cannot list interrupted uploads; the next round tries again");
        }
    }
}

async fn delete_own_interrupted_uploads(app: &Ingest) -> Result<(), StoreError> {
    for video in app.store.videos_in_state(VideoState::Uploading, UPLOADS_MAX).await? {
        let is_own = video.value.receiving_process.as_deref() == Some(&*app.process_id);
        if is_own && !app.uploads.is_active(video.value.id) {
            delete_interrupted_upload(app, video.value.id, video.value.original.parts()).await;
        }
    }
    Ok(())
}

/// Uploads whose process is missing, with the time at which that was first seen.
#[derive(Debug, Default)]
pub(crate) struct AbandonedUploads(HashMap<VideoId, Instant>);

impl AbandonedUploads {
    /// Deletes the uploads whose process is gone, because the rest will never arrive. Only the leader calls this.
    pub(crate) async fn delete(&mut self, app: &Ingest) -> Result<(), StoreError> {
        let now = app.clock().instant();
        let mut remaining = HashMap::new();
        for video in app.store.videos_in_state(VideoState::Uploading, UPLOADS_MAX).await? {
            let Some(process) = &video.value.receiving_process else { continue };
            if app.membership.is_live(process) {
                continue;
            }
            let since = self.0.get(&video.value.id).copied().unwrap_or(now);
            // A single process need not wait: only its previous run can have received the upload.
            let is_due = app.membership.is_alone() || now.duration_since(since) > PROCESS_GONE_AFTER;
            let id = video.value.id;
            match if is_due { was_processed(app, id).await } else { None } {
                Some(true) => forget_upload(app, id).await,
                Some(false) => delete_interrupted_upload(app, id, video.value.original.parts()).await,
                None => drop(remaining.insert(id, since)),
            }
        }
        self.0 = remaining;
        Ok(())
    }
}

/// Deletes the parts of a cancelled form upload in the background. The upload's own request does the same, unless the
/// client disconnects or the process dies.
pub(crate) fn delete_cancelled_form(app: &Ingest, id: VideoId) {
    let worker = app.clone();
    app.tasks.spawn(async move { delete_interrupted_upload(&worker, id, 0).await }.boxed());
}

/// Deletes an upload that will not be completed. The number of its parts is not recorded, so this looks for them on the
/// ring.
async fn delete_interrupted_upload(app: &Ingest, id: VideoId, parts_min: u64) {
    let mut parts = parts_min;
    // Two parts are written at a time and may arrive in either order. So a single gap is not the end.
    loop {
        match (has_part(app, id, parts).await, has_part(app, id, parts + 1).await) {
            (Some(false), Some(false)) => break,
            (Some(_), Some(_)) => parts += 1,
            // If the nodes cannot answer, a later round tries again, so that no part is forgotten. After a
            // cancellation, the search for orphans reports the parts.
            (None, _) | (_, None) => return,
        }
    }
    tracing::info!(video.id = %id, parts, "deleting an interrupted upload");
    discard(app, id, parts + 2).await;
}

/// Returns true if workers have processed the upload. The metadata then comes from a backup that was made while the
/// upload was running.
pub(super) async fn was_processed(app: &Ingest, id: VideoId) -> Option<bool> {
    match app.ring.head(&VideoRecord::still_file(id, Generation::new(1), "poster.jpg")).await {
        // The poster is deleted if a second generation has replaced the first.
        Ok(_) | Err(RingError::Deleted { .. }) => Some(true),
        Err(error) => error.is_absent().then_some(false),
    }
}

/// Deletes the records of an upload, but not its parts. The search for orphans then reports a lost original.
pub(super) async fn forget_upload(app: &Ingest, id: VideoId) {
    let video = match app.store.video(id).await {
        Ok(Some(video)) => video,
        Ok(None) => return,
        Err(error) => return tracing::warn!(video.id = %id, %error, "cannot read the record of an upload yet"),
    };
    if video.value.state != VideoState::Uploading {
        return;
    }
    let change = Change::new().delete(RecordKey::video(id), Expect::At(video.revision));
    match app.journal.commit(change.delete(RecordKey::upload(id), Expect::Anything)).await {
        Ok(_) => tracing::warn!(video.id = %id, "an upload got further than the metadata knows: its file is kept"),
        Err(error) => tracing::warn!(video.id = %id, %error, "cannot remove the record of an upload yet"),
    }
}

/// Returns true if the part exists; `None` if too few nodes answer.
pub(super) async fn has_part(app: &Ingest, id: VideoId, part: u64) -> Option<bool> {
    match app.ring.head(&VideoRecord::original_part(id, part)).await {
        Ok(_) => Some(true),
        Err(error) if error.is_absent() => Some(false),
        Err(_) => None,
    }
}
