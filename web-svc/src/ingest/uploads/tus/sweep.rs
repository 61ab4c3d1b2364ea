//! The janitor's work on uploads: ends expired ones, finishes abandoned recordings and complete uploads that no
//! request is working on, and deletes the records of ended ones once nothing else is left of them.

use std::{collections::HashMap, time::Duration};

use futures_util::FutureExt as _;
use jiff::Timestamp;
use tokio::time::Instant;
use triton_api::VideoId;
use triton_metadata::{
    journal::{Change, Expect, Revision},
    store::{StoreError, Stored},
};
use triton_records::{RecordKey, UploadKind, UploadRecord, UploadState};

use super::{
    TusError,
    claim::{delete_tails, is_conflict},
    complete::queue_if_complete,
    concat::join,
    end::end,
    recording,
};
use crate::ingest::{
    Ingest,
    uploads::interrupted::{forget_upload, has_part, was_processed},
};

/// The maximum number of uploads read in one round.
const UPLOADS_PER_ROUND_MAX: u32 = 10_000;
/// The maximum number of uploads processed in one round.
const STEPS_MAX: usize = 32;
/// An upload is unattended if its record has not changed for this time. Requests that work on an upload update it more
/// often.
pub const UNATTENDED_AFTER: Duration = Duration::from_secs(60);

/// The revision of each upload and the time at which this process first saw it. Clocks of different
/// machines are never compared.
#[derive(Debug, Default)]
pub struct LastChanges(HashMap<VideoId, (Revision, Instant)>);

impl LastChanges {
    /// Records the current revisions, and returns for how long each upload has been unchanged.
    pub fn update(&mut self, uploads: &[Stored<UploadRecord>], now: Instant) -> Vec<Duration> {
        let mut current = HashMap::with_capacity(uploads.len());
        let unchanged = uploads.iter().map(|Stored { value, revision }| {
            let since = match self.0.get(&value.id) {
                Some((seen, since)) if seen == revision => *since,
                _ => now,
            };
            current.insert(value.id, (*revision, since));
            now.duration_since(since)
        });
        let unchanged = unchanged.collect();
        self.0 = current;
        unchanged
    }
}

/// The next step for an upload.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// End it, because it has expired.
    End,
    /// Finish it, because all its bytes are available and no request is working on it.
    Finish,
    /// Finish it with the bytes that have arrived, because it is a recording whose sender is gone.
    FinishRecording,
    /// Delete its remaining tails, and its record once that has expired.
    CleanUp,
}

/// Decides on the next step for an upload, if one is due.
pub fn step(record: &UploadRecord, unchanged_for: Duration, now: Timestamp) -> Option<Step> {
    let is_unattended = unchanged_for >= UNATTENDED_AFTER;
    let can_finish = match record.kind {
        UploadKind::Single => record.is_complete(),
        UploadKind::Partial => false,
        UploadKind::Final => true,
    };
    match record.state {
        // A recording does not expire, even if no web service has run for days.
        UploadState::Open if recording::is_running(record) => {
            (unchanged_for >= recording::ABANDONED_AFTER).then_some(Step::FinishRecording)
        }
        UploadState::Open if record.has_expired(now) => Some(Step::End),
        UploadState::Open if is_unattended && can_finish => Some(Step::Finish),
        UploadState::Open => None,
        UploadState::Finished | UploadState::Ended => {
            (record.expires_at <= now || !record.tails.is_empty()).then_some(Step::CleanUp)
        }
    }
}

/// Runs the steps that are due on this confirmed date.
pub async fn sweep(app: &Ingest, last_changes: &mut LastChanges, confirmed: Timestamp) -> Result<(), StoreError> {
    let uploads = app.store.list::<UploadRecord>("upload/", UPLOADS_PER_ROUND_MAX).await?;
    let uploads: Vec<_> = uploads.into_iter().map(|(_, upload)| upload).collect();
    let unchanged = last_changes.update(&uploads, app.clock().instant());
    let due = uploads.into_iter().zip(unchanged).filter_map(|(upload, unchanged_for)| {
        // Only an open upload has bytes to lose.
        let date = if upload.value.state == UploadState::Open { confirmed } else { app.now() };
        let step = step(&upload.value, unchanged_for, date)?;
        Some((step, upload))
    });
    for (step, upload) in due.take(STEPS_MAX) {
        let id = upload.value.id;
        let done = match step {
            _ if app.shutdown.is_cancelled() => return Ok(()),
            Step::End => end_expired(app, &upload.value).await,
            Step::Finish => finish_unattended(app, upload).await,
            Step::FinishRecording => finish_recording(app, upload).await,
            Step::CleanUp => clean_up(app, id).await,
        };
        match done {
            Ok(()) | Err(TusError::Superseded) => {}
            Err(error) => tracing::warn!(upload.id = %id, %error, "cannot clean up after an upload yet"),
        }
    }
    Ok(())
}

/// Ends an expired upload. If the metadata comes from a backup, the upload may have been completed after it. Then its
/// file stays.
async fn end_expired(app: &Ingest, upload: &UploadRecord) -> Result<(), TusError> {
    let is_complete_on_nodes = match upload.kind {
        UploadKind::Partial => Some(false),
        UploadKind::Single if !upload.is_complete() && !upload.is_length_deferred => {
            has_part(app, upload.id, upload.parts().saturating_sub(1)).await
        }
        UploadKind::Single | UploadKind::Final => was_processed(app, upload.id).await,
    };
    match is_complete_on_nodes {
        Some(true) => forget_upload(app, upload.id).await,
        Some(false) => end(app, upload.id, None).await?,
        // A later round asks the nodes again.
        None => {}
    }
    Ok(())
}

/// Gives an abandoned recording the length that it has reached, and finishes it. If the metadata comes from a backup, the
/// recording may have become a video after it. Then its file stays.
async fn finish_recording(app: &Ingest, upload: Stored<UploadRecord>) -> Result<(), TusError> {
    let Stored { value: record, revision } = upload;
    match was_processed(app, record.id).await {
        Some(true) => forget_upload(app, record.id).await,
        Some(false) => {
            let record = recording::with_stored_length(&app.ring, record).await?;
            tracing::info!(upload.id = %record.id, len_bytes = record.len_bytes, "ending an abandoned recording");
            let value = UploadRecord { expires_at: app.now() + app.uploads.expiry, ..record };
            finish_unattended(app, Stored { value, revision }).await?;
        }
        // A later round asks the nodes again.
        None => {}
    }
    Ok(())
}

/// Updates the upload's record, which only one web service can do, and then finishes the upload in the background.
async fn finish_unattended(app: &Ingest, upload: Stored<UploadRecord>) -> Result<(), TusError> {
    let Stored { value: record, revision } = upload;
    let record = UploadRecord { touched_at: app.now(), ..record };
    let (id, kind) = (record.id, record.kind);
    app.journal.commit(Change::new().put(RecordKey::upload(id), Expect::At(revision), &record)?).await?;
    tracing::info!(upload.id = %id, "finishing a complete upload that no request is working on");
    let worker = app.clone();
    app.tasks.spawn(
        async move {
            let finished = match kind {
                UploadKind::Final => join(&worker, id).await,
                UploadKind::Single | UploadKind::Partial => queue_if_complete(&worker, id).await,
            };
            if let Err(error) = finished {
                tracing::warn!(upload.id = %id, %error, "cannot finish a complete upload yet");
            }
        }
        .boxed(),
    );
    Ok(())
}

/// Deletes the remaining tails of a finished or ended upload, and its record once that has expired.
pub(super) async fn clean_up(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    let key = RecordKey::upload(id);
    let Some(Stored { value: mut record, revision }) = app.store.get::<UploadRecord>(&key).await? else {
        return Ok(());
    };
    if record.state == UploadState::Open {
        return Ok(());
    }
    let deleted = delete_tails(app, id, &record.tails).await;
    if deleted.is_empty() && !record.tails.is_empty() {
        return Ok(());
    }
    record.tails.retain(|token| !deleted.contains(token));
    let is_over = record.tails.is_empty() && record.expires_at <= app.now();
    let change = match is_over {
        true => Change::new().delete(key, Expect::At(revision)),
        false if deleted.is_empty() => return Ok(()),
        false => Change::new().put(key, Expect::At(revision), &record)?,
    };
    match app.journal.commit(change).await {
        Ok(_) => Ok(()),
        // Another process is doing the same.
        Err(error) if is_conflict(&error) => Ok(()),
        Err(error) => Err(error.into()),
    }
}
