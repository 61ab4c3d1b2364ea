//! Claims on uploads: only the request that claimed an upload last may append to it.
//!
//! Each claim has a greater token, and each commit requires the revision of the previous one. If two requests send
//! bytes, the last claim wins, and the other request stops at its next commit. The record lists every tail until it is
//! deleted.

use std::{future::Future, pin::pin, time::Duration};

use futures_util::{StreamExt, stream};
use jiff::Timestamp;
use tokio::time::{Instant, timeout_at};
use triton_api::{ProblemCode, ProblemType, Refusal, VideoId};
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, Revision},
    store::{Store, Stored},
};
use triton_records::{PART_BYTES, RecordKey, UploadKind, UploadRecord, UploadState, VideoRecord};

use super::{CONFLICTS_MAX, TusError, touch::TOUCH_EVERY};
use crate::ingest::Ingest;

/// The number of attempts to read an upload's record, which another web service may have written a moment ago. So the
/// answer for an unknown id takes 0.4 seconds.
const ATTEMPTS_MAX: u32 = 8;
/// The time between two attempts.
const ATTEMPT_PAUSE: Duration = Duration::from_millis(50);
/// The maximum number of tails that still have to be deleted. Beyond it, the upload waits until the storage nodes
/// accept deletes.
const TAILS_MAX: usize = 32;
/// The number of concurrent deletes.
const DELETES_IN_FLIGHT: usize = 4;

/// Returns the record of an upload that is open or finished.
///
/// # Errors
/// [`TusError::NotFound`], [`TusError::Gone`], or [`TusError::Refused`] if the file was refused.
pub async fn find(app: &Ingest, id: VideoId) -> Result<Stored<UploadRecord>, TusError> {
    check_state(find_any(app, id).await?, app.now())
}

/// Returns the record of an upload in any state, or [`TusError::NotFound`].
pub async fn find_any(app: &Ingest, id: VideoId) -> Result<Stored<UploadRecord>, TusError> {
    for _ in 0..ATTEMPTS_MAX {
        if let Some(stored) = app.store.get::<UploadRecord>(&RecordKey::upload(id)).await? {
            return Ok(stored);
        }
        tokio::time::sleep(ATTEMPT_PAUSE).await;
    }
    Err(TusError::NotFound)
}

/// Like [`find`], but waits a moment for a record that `is_current` accepts, because another web service may have just
/// changed it. If none arrives, returns the record that this process knows.
pub(super) async fn find_current(
    app: &Ingest,
    id: VideoId,
    is_current: impl Fn(&UploadRecord) -> bool,
) -> Result<Stored<UploadRecord>, TusError> {
    for _ in 0..ATTEMPTS_MAX {
        let stored = find(app, id).await?;
        if is_current(&stored.value) {
            return Ok(stored);
        }
        tokio::time::sleep(ATTEMPT_PAUSE).await;
    }
    find(app, id).await
}

fn check_state(stored: Stored<UploadRecord>, now: Timestamp) -> Result<Stored<UploadRecord>, TusError> {
    let record = &stored.value;
    match (record.state, &record.reason) {
        (UploadState::Ended, Some(reason)) => {
            let kind = record.refusal.unwrap_or(ProblemType::NotAVideo);
            let code = record.refusal_code.as_deref().and_then(ProblemCode::named);
            Err(TusError::Refused(Refusal { kind, reason: reason.clone(), code }))
        }
        (UploadState::Ended, None) => Err(TusError::Gone),
        (UploadState::Open, _) if record.has_expired(now) => Err(TusError::Gone),
        (UploadState::Open | UploadState::Finished, _) => Ok(stored),
    }
}

/// Checks that bytes can be appended at `offset`.
pub(super) fn check_offset(record: &UploadRecord, offset: u64) -> Result<(), TusError> {
    if record.kind == UploadKind::Final {
        return Err(TusError::Final);
    }
    if record.offset_bytes != offset {
        return Err(TusError::Offset { ours: record.offset_bytes, theirs: offset });
    }
    Ok(())
}

/// Sets the length of the whole upload if the request declares it. A known length cannot change.
pub(super) fn declare(record: &mut UploadRecord, len_bytes: Option<u64>) -> Result<(), TusError> {
    let Some(len_bytes) = len_bytes else { return Ok(()) };
    if !record.is_length_deferred {
        let ours = record.len_bytes;
        return if ours == len_bytes { Ok(()) } else { Err(TusError::Length { ours, theirs: len_bytes }) };
    }
    if len_bytes > record.len_bytes {
        return Err(TusError::too_long(record));
    }
    if len_bytes < record.offset_bytes {
        return Err(TusError::Length { ours: record.offset_bytes, theirs: len_bytes });
    }
    record.len_bytes = len_bytes;
    record.is_length_deferred = false;
    Ok(())
}

/// The right to append to an upload. After another request claims the upload, the next commit fails.
pub(super) struct Claim {
    pub(super) app: Ingest,
    pub(super) record: UploadRecord,
    /// The maximum length, if the length was unknown before this request.
    pub(super) deferred_bytes_max: Option<u64>,
    revision: Revision,
    committed_at: Instant,
}

impl Claim {
    /// Claims an upload whose offset is `offset`. Without an offset, the caller joins partial uploads. `len_bytes` is
    /// the length of the whole upload, if the request declares it.
    pub(super) async fn take(
        app: &Ingest,
        id: VideoId,
        offset: Option<u64>,
        len_bytes: Option<u64>,
    ) -> Result<Self, TusError> {
        let mut tries = 0;
        loop {
            let Stored { value: record, revision } = find(app, id).await?;
            let deferred_bytes_max = record.is_length_deferred.then_some(record.len_bytes);
            let mut claim =
                Self { app: app.clone(), record, deferred_bytes_max, revision, committed_at: Instant::now() };
            let taken = claim.try_take(offset, len_bytes).await;
            // This process may not know the latest commit of another web service yet.
            let may_be_outdated = matches!(taken, Err(TusError::Superseded));
            if !may_be_outdated || tries >= CONFLICTS_MAX {
                return taken.map(|()| claim);
            }
            tries += 1;
            tokio::time::sleep(ATTEMPT_PAUSE).await;
        }
    }

    async fn try_take(&mut self, offset: Option<u64>, len_bytes: Option<u64>) -> Result<(), TusError> {
        if let Some(offset) = offset {
            check_offset(&self.record, offset)?;
        }
        declare(&mut self.record, len_bytes)?;
        self.record.token += 1;
        self.record.tails.push(self.record.token);
        self.touch();
        // Not `put_claimed`, because another request may be taking the same token now.
        self.revision = put(&*self.app.journal, &self.record, self.revision).await?;
        Ok(())
    }

    /// The key under which this claim stores its tail.
    fn tail_key(&self) -> triton_api::BlobKey {
        VideoRecord::original_tail(self.record.id, self.record.token)
    }

    /// Deletes unused tails of earlier claims. This is safe only after this claim has been committed. Before that, an
    /// earlier claim could still commit one of them as the upload's tail.
    pub(super) async fn delete_stray_tails(&mut self) -> Result<(), TusError> {
        let mut strays = self.record.stray_tails();
        strays.retain(|token| *token != self.record.token);
        let (app, id) = (self.app.clone(), self.record.id);
        let deleted =
            self.keep_alive_during(async { Ok::<_, TusError>(delete_tails(&app, id, &strays).await) }).await?;
        self.record.tails.retain(|token| !deleted.contains(token));
        if self.record.tails.len() > TAILS_MAX {
            self.release().await?;
            return Err(TusError::DeletesPending);
        }
        Ok(())
    }

    /// Reads the bytes after the last complete part.
    pub(super) async fn read_tail(&self) -> Result<bytes::Bytes, TusError> {
        let Some(token) = self.record.tail else { return Ok(bytes::Bytes::new()) };
        let key = VideoRecord::original_tail(self.record.id, token);
        Ok(self.app.ring.read_all(&key, PART_BYTES).await?)
    }

    /// Commits the number of durable parts if it has changed.
    pub(super) async fn advance(&mut self, durable_parts: u64) -> Result<(), TusError> {
        if self.record_durable_parts(durable_parts) { self.commit().await } else { Ok(()) }
    }

    /// Records the number of durable parts, which include the bytes of the former tail. Returns true if that changed
    /// the record.
    pub(super) fn record_durable_parts(&mut self, durable_parts: u64) -> bool {
        let durable_bytes = (durable_parts * PART_BYTES).min(self.record.len_bytes);
        // The sender declared the length only after the last bytes, so the tail has become the last part.
        let is_last = self.record.tail.is_some() && durable_bytes == self.record.offset_bytes;
        let has_changed = durable_bytes > self.record.offset_bytes || is_last;
        if has_changed {
            self.record.offset_bytes = durable_bytes;
            self.record.tail = None;
        }
        has_changed
    }

    /// Stores the bytes after the last complete part and records them. The caller has to commit the record.
    pub(super) async fn store_tail(&mut self, rest: bytes::Bytes) -> Result<(), TusError> {
        let whole_bytes = self.record.offset_bytes / PART_BYTES * PART_BYTES;
        let tail_bytes = rest.len() as u64;
        let (ring, key) = (self.app.ring.clone(), self.tail_key());
        self.keep_alive_during(async { ring.put(&key, rest).await }).await?;
        self.record.offset_bytes = whole_bytes + tail_bytes;
        self.record.tail = Some(self.record.token);
        Ok(())
    }

    /// Commits the final state of this claim's work.
    pub(super) async fn release(&mut self) -> Result<(), TusError> {
        let token = self.record.token;
        if self.record.tail != Some(token) {
            self.record.tails.retain(|other| *other != token);
        }
        self.commit().await
    }

    /// Runs `work`, and renews the claim regularly if that takes long.
    ///
    /// # Errors
    /// [`TusError::Superseded`] as soon as another request has claimed the upload. The work is dropped then.
    pub(super) async fn keep_alive_during<T, E>(
        &mut self,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, TusError>
    where
        TusError: From<E>,
    {
        let mut work = pin!(work);
        loop {
            if let Ok(done) = timeout_at(self.committed_at + TOUCH_EVERY, &mut work).await {
                return Ok(done?);
            }
            match self.commit().await {
                Err(TusError::Superseded) => return Err(TusError::Superseded),
                // The work does not need the journal until it is done, so it continues.
                Err(error) => tracing::warn!(upload.id = %self.record.id, %error, "cannot touch an upload yet"),
                Ok(()) => {}
            }
        }
    }

    async fn commit(&mut self) -> Result<(), TusError> {
        self.touch();
        self.revision = put_claimed(&self.app.store, &*self.app.journal, &self.record, self.revision).await?;
        Ok(())
    }

    fn touch(&mut self) {
        self.committed_at = Instant::now();
        self.record.touched_at = self.app.now();
        self.record.expires_at = self.record.touched_at + self.app.uploads.expiry;
    }
}

/// Commits the record of a claimed upload. An earlier commit may have succeeded although the journal reported an error.
/// So the stored record may be newer than `revision`. It has the claim's token until another request claims the upload.
pub async fn put_claimed(
    store: &Store,
    journal: &dyn Journal,
    record: &UploadRecord,
    revision: Revision,
) -> Result<Revision, TusError> {
    match put(journal, record, revision).await {
        Err(conflict) if is_conflict(&conflict) => {
            let stored = store.get::<UploadRecord>(&RecordKey::upload(record.id)).await?;
            let is_ours = |stored: &UploadRecord| stored.token == record.token && stored.state == UploadState::Open;
            let stored = stored.filter(|stored| is_ours(&stored.value)).ok_or(conflict)?;
            Ok(put(journal, record, stored.revision).await?)
        }
        committed => Ok(committed?),
    }
}

pub async fn put(journal: &dyn Journal, record: &UploadRecord, revision: Revision) -> Result<Revision, JournalError> {
    journal.commit(Change::new().put(RecordKey::upload(record.id), Expect::At(revision), record)?).await
}

/// Deletes tails and returns the tokens of the deleted ones.
pub(super) async fn delete_tails(app: &Ingest, id: VideoId, tokens: &[u64]) -> Vec<u64> {
    let deletes = stream::iter(tokens.iter().copied()).map(|token| async move {
        let deleted = app.ring.delete(&VideoRecord::original_tail(id, token)).await;
        deleted
            .inspect_err(|error| tracing::warn!(upload.id = %id, %error, "cannot delete a tail yet"))
            .is_ok()
            .then_some(token)
    });
    deletes.buffer_unordered(DELETES_IN_FLIGHT).filter_map(std::future::ready).collect().await
}

/// Returns true if a commit failed because the record was changed in the meantime.
pub(super) fn is_conflict(error: &JournalError) -> bool {
    matches!(error, JournalError::Conflict { .. })
}
