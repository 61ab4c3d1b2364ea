//! Updates an upload's record regularly, which shows the janitor that a process is working on it.

use std::{future::Future, time::Duration};

use tokio::time::sleep;
use triton_api::VideoId;
use triton_metadata::{
    journal::{Change, Expect},
    store::Stored,
};
use triton_records::{RecordKey, UploadRecord, UploadState};

use super::{TusError, claim::is_conflict};
use crate::ingest::Ingest;

/// The longest time between two updates while a process works on an upload. The janitor waits several times longer, so
/// a single failed commit does no harm.
pub const TOUCH_EVERY: Duration = Duration::from_secs(15);

/// Works on an upload without a claim, and updates its record meanwhile.
pub(super) async fn with_touches<T>(app: &Ingest, id: VideoId, work: impl Future<Output = T>) -> T {
    let touch = || async move {
        if let Err(error) = touch(app, id).await {
            tracing::warn!(upload.id = %id, %error, "cannot touch an upload yet");
        }
    };
    repeat_during(TOUCH_EVERY, touch, work).await
}

/// Runs `act` once every `period` until `work` is done.
pub async fn repeat_during<T, F: Future<Output = ()>>(
    period: Duration,
    act: impl Fn() -> F,
    work: impl Future<Output = T>,
) -> T {
    let acting = async {
        loop {
            sleep(period).await;
            act().await;
        }
    };
    // A dropped update may or may not be committed. Both are fine.
    tokio::select! {
        done = work => done,
        never = acting => never,
    }
}

pub async fn touch(app: &Ingest, id: VideoId) -> Result<(), TusError> {
    let key = RecordKey::upload(id);
    let Some(Stored { value: record, revision }) = app.store.get::<UploadRecord>(&key).await? else { return Ok(()) };
    if record.state != UploadState::Open {
        return Ok(());
    }
    let record = UploadRecord { touched_at: app.now(), ..record };
    match app.journal.commit(Change::new().put(key, Expect::At(revision), &record)?).await {
        Ok(_) => Ok(()),
        // Another change has updated the record, which serves the same purpose.
        Err(error) if is_conflict(&error) => Ok(()),
        Err(error) => Err(error.into()),
    }
}
