//! Ends an upload that has not become a video: it was cancelled, refused or has expired.

use jiff::SignedDuration;
use triton_api::{Generation, Refusal, VideoId, rest::video::VideoState};
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{PART_BYTES, RecordKey, TrashRecord, UploadKind, UploadRecord, UploadState};

use super::{TusError, sweep::clean_up};
use crate::{
    ingest::{
        Ingest,
        uploads::{expected_files, receive_body::PARTS_IN_FLIGHT},
    },
    library::videos::lifecycle::generation::delete_jobs,
};

/// The time for which clients can ask why an upload was refused.
const REASON_TTL: SignedDuration = SignedDuration::from_mins(10);

/// Ends an upload and deletes everything that belongs to it. Succeeds if it is already gone. Later requests for the
/// upload get the same refusal.
///
/// # Errors
/// [`TusError::Finished`] if the upload has become a video.
pub async fn end(app: &Ingest, id: VideoId, refusal: Option<Refusal>) -> Result<(), TusError> {
    let ended = decide(&*app.journal, || async {
        let upload = app.store.get::<UploadRecord>(&RecordKey::upload(id)).await?;
        let Some(upload) = upload.filter(|upload| upload.value.state != UploadState::Ended) else {
            return Ok((None, None));
        };
        let (change, generation) = build_change(app, upload, refusal.clone()).await?;
        Ok::<_, TusError>((Some(generation), Some(change)))
    })
    .await?;
    let Some(generation) = ended else { return Ok(()) };
    expected_files::forget_ended(app).await;
    // Delete the jobs of an attempt to queue the video that a crash interrupted.
    for generation in 1..=generation.get() {
        delete_jobs(app, id, Generation::new(generation)).await?;
    }
    clean_up(app, id).await
}

/// The change that ends an upload, and the last generation for which its video may have jobs.
async fn build_change(
    app: &Ingest,
    upload: Stored<UploadRecord>,
    refusal: Option<Refusal>,
) -> Result<(Change, Generation), TusError> {
    let Stored { value: mut record, revision } = upload;
    let (id, now) = (record.id, app.now());
    let mut change = Change::new();
    let mut generation = Generation::new(0);
    if record.kind != UploadKind::Partial
        && let Some(video) = app.store.video(id).await?
    {
        if video.value.state != VideoState::Uploading {
            return Err(TusError::Finished);
        }
        generation = video.value.next_generation();
        change = change.delete(RecordKey::video(id), Expect::At(video.revision));
        for former in 1..=generation.get() {
            change = change.delete(RecordKey::plan(id, Generation::new(former)), Expect::Anything);
        }
    }
    let parts = parts_max(&record);
    if record.state == UploadState::Open && parts > 0 {
        let trash = TrashRecord::of_original(id, parts, now);
        change = change.put(RecordKey::trash(id, trash.generation), Expect::Anything, &trash)?;
    }
    record.expires_at = if refusal.is_some() { now + REASON_TTL } else { now };
    record.state = UploadState::Ended;
    record.refusal_code = refusal.as_ref().and_then(|refusal| refusal.code).map(|code| code.name().to_owned());
    (record.refusal, record.reason) = refusal.map(|refusal| (refusal.kind, refusal.reason)).unzip();
    record.tail = None;
    Ok((change.put(RecordKey::upload(id), Expect::At(revision), &record)?, generation))
}

/// The maximum number of parts that exist or may still be written. A request that does not know of the end yet can
/// write a few parts beyond its last commit, but it cannot commit any more.
fn parts_max(record: &UploadRecord) -> u64 {
    if record.token == 0 {
        return 0;
    }
    let ahead = PARTS_IN_FLIGHT as u64 + 1;
    (record.offset_bytes.div_ceil(PART_BYTES) + ahead).min(record.parts())
}
