//! Finishes an upload: probes the file and queues its transcode. Also removes failed uploads.

use tokio_util::sync::CancellationToken;
use triton_api::{Generation, VideoId, rest::video::VideoState};
use triton_media::recording_time;
use triton_metadata::journal::{Change, Expect};
use triton_records::{Event, RecordKey, TrashRecord, VideoRecord};

use super::{UploadError, details::Details, expected_files, replacement};
use crate::{
    ingest::Ingest,
    library::videos::lifecycle::generation::{self, delete_jobs},
};

/// The number of attempts to remove a failed upload. After that, `UploadCleaner` removes it.
const DISCARD_TRIES: u32 = 3;

/// Probes a received original and queues its transcode. A form applies its details only now, because they may follow
/// the file. For a replacement, the result is the video that gets the file.
pub(super) async fn queue(
    app: &Ingest,
    video: &VideoRecord,
    len_bytes: u64,
    details: Option<&Details>,
) -> Result<VideoRecord, UploadError> {
    let received_at = app.now();
    let source = app.sources.open(video.id, len_bytes);
    let cancel = CancellationToken::new();
    let _cancel_on_drop = cancel.clone().drop_guard();
    let planner = Box::new(app.planner());
    // Boxed because these futures are large and would be part of every request that may end an upload.
    let info = Box::pin(planner.probe(source.source(), &cancel)).await?;
    if let Some(id) = details.map_or(video.replaces, |details| details.replaces) {
        let watch_again = details.map_or(video.original.watch_again, |details| details.watch_again);
        return Box::pin(replacement::take_upload(app, video, len_bytes, id, watch_again)).await;
    }
    let recorded_at = recording_time(info.recorded_at, &video.original.file_name);
    let plan = Box::pin(planner.plan(info, source.source(), &cancel)).await?;
    let complete = |record: &mut VideoRecord| {
        record.apply(Event::Received(len_bytes), app.now())?;
        record.receiving_process = None;
        if let Some(details) = details {
            details.apply(record, app.now())?;
        }
        record.is_bulk = false;
        record.recorded_at = record.recorded_at.or(recorded_at);
        crate::library::videos::transcription::queue_for_upload(app, record, !plan.audio.is_empty())
    };
    let is_bulk = details.map_or(video.is_bulk, |details| details.is_bulk);
    Box::pin(generation::begin(app, video, &plan, received_at, is_bulk, complete)).await
}

/// Removes a video whose upload failed or was cancelled, and everything it left behind. If this fails, `UploadCleaner`
/// tries again.
pub(super) async fn discard(app: &Ingest, id: VideoId, parts: u64) {
    for _ in 0..DISCARD_TRIES {
        match try_discard(app, id, parts).await {
            Ok(()) => return,
            Err(error) => tracing::warn!(video.id = %id, %error, "cannot remove a failed upload yet"),
        }
    }
}

pub(super) async fn try_discard(app: &Ingest, id: VideoId, mut parts: u64) -> Result<(), UploadError> {
    let mut change = Change::new().delete(RecordKey::plan(id, Generation::new(1)), Expect::Anything);
    let mut expected_trash = Expect::Anything;
    match app.store.video(id).await? {
        Some(video) if video.value.state != VideoState::Uploading => return Ok(()),
        Some(video) => {
            parts = parts.max(video.value.original.parts());
            change = change.delete(RecordKey::video(id), Expect::At(video.revision));
        }
        None if parts == 0 || app.store.keeps_replacement(id).await? => return Ok(()),
        // The upload was cancelled, but its parts are still there. Its own request and `delete_cancelled_form` both
        // come here, and one of them may know more parts. So the larger number counts.
        None => {
            let trash = app.store.get::<TrashRecord>(&RecordKey::trash(id, Generation::new(0))).await?;
            expected_trash = trash.as_ref().map_or(Expect::Absent, |trash| Expect::At(trash.revision));
            parts = parts.max(trash.map_or(0, |trash| trash.value.parts));
        }
    }
    if parts > 0 {
        let trash = TrashRecord::of_original(id, parts, app.now());
        change = change.put(RecordKey::trash(id, trash.generation), expected_trash, &trash)?;
    }
    app.journal.commit(change).await?;
    expected_files::forget_ended(app).await;
    Ok(delete_jobs(app, id, Generation::new(1)).await?)
}
