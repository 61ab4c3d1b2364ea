//! The janitor deletes blobs that nothing refers to any more, and uploads that will not be completed.

use std::time::Duration;

use futures_util::{StreamExt, stream};
use jiff::{SignedDuration, Timestamp};
use tokio::{
    sync::broadcast,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;
use triton_api::{Generation, RecordKind, VideoId};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::{Changed, LoanScope, Store, StoreError, Stored, wait_for_change},
};
use triton_records::{RENDITIONS_MAX, RecordKey, TrashRecord};

use crate::{
    ingest::uploads::{AbandonedUploads, expected_files, tus},
    library::videos::lifecycle::{deletion, generation::delete_jobs},
    operation::Operations,
};

/// The longest pause between two rounds. A timer is needed because trash becomes due as time passes.
const ROUND_INTERVAL: Duration = Duration::from_secs(5);
/// The pause between two searches for expired former files.
const FORMER_FILES_INTERVAL: Duration = Duration::from_secs(3600);
/// The pause between two searches for loans that a crash has left behind.
const LOANS_INTERVAL: Duration = Duration::from_secs(300);
/// Trash waits for seconds. A longer wait comes from a clock that was ahead, and would block the trash behind it.
const TRASH_WAIT_MAX: SignedDuration = SignedDuration::from_hours(24);
/// The number of trash records per round.
const ROUND_MAX: u32 = 32;
/// The number of jobs that one change deletes.
const IDLE_JOBS_PER_CHANGE: u32 = 100;
/// The number of such changes in one round.
const IDLE_JOB_CHANGES_MAX: u32 = 20;
/// The number of blobs that are deleted at once.
const DELETES_IN_FLIGHT: usize = 8;

/// Deletes trash and interrupted or expired uploads, and finishes complete ones. Only the leader runs this.
pub(crate) struct Janitor {
    app: Operations,
    changes: broadcast::Receiver<Changed>,
    abandoned: AbandonedUploads,
    last_changes: tus::LastChanges,
    former_files_due: Instant,
    loans_due: Instant,
}

impl Janitor {
    pub(crate) fn new(app: Operations) -> Self {
        let changes = app.store.subscribe();
        let now = app.clock().instant();
        Self {
            app,
            changes,
            abandoned: AbandonedUploads::default(),
            last_changes: tus::LastChanges::default(),
            former_files_due: now,
            loans_due: now,
        }
    }
}

impl BackgroundWork for Janitor {
    const NAME: &'static str = "empty the trash";

    async fn wait(&mut self) {
        // Both are cancel safe: a broadcast receiver and a timer.
        tokio::select! {
            () = wait_for_change(&mut self.changes, |key| key.kind() == RecordKind::Trash) => {}
            () = sleep(ROUND_INTERVAL) => {}
        }
    }

    async fn work(&mut self, _: &CancellationToken) {
        if let Err(error) = round(&self.app, &mut self.abandoned, &mut self.last_changes).await {
            tracing::warn!(%error, "the janitor could not finish its round and will try again");
        }
        expected_files::forget_ended(&self.app).await;
        if self.former_files_due <= self.app.clock().instant() {
            self.former_files_due = self.app.clock().instant() + FORMER_FILES_INTERVAL;
            if let Err(error) = deletion::tidy_edited_videos(&self.app).await {
                tracing::warn!(%error, "cannot look for expired former files; a later round tries again");
            }
        }
        if self.loans_due <= self.app.clock().instant() {
            self.loans_due = self.app.clock().instant() + LOANS_INTERVAL;
            if let Err(error) = end_lapsed_loans(&self.app).await {
                tracing::warn!(?error, "cannot check the rights of lenders; a later round tries again");
            }
        }
    }
}

async fn end_lapsed_loans(app: &Operations) -> Result<(), ApiError> {
    if app.store.is_receiving_records().await? {
        Ok(())
    } else {
        app.accounts.end_unentitled_loans(LoanScope::All).await
    }
}

async fn round(
    app: &Operations,
    abandoned: &mut AbandonedUploads,
    last_changes: &mut tus::LastChanges,
) -> Result<(), StoreError> {
    let time = app.confirmed_time().await?;
    tus::sweep(app, last_changes, time.date).await?;
    abandoned.delete(app).await?;
    deletion::delete_expired(app, time).await?;
    deletion::end_early_renditions(app).await?;
    let now = app.now();
    for (key, trash) in app.store.list::<TrashRecord>("trash/", ROUND_MAX).await? {
        let wait = trash.value.not_before.duration_since(now);
        if (!wait.is_positive() || wait > TRASH_WAIT_MAX) && !app.shutdown.is_cancelled() {
            delete_trash(app, key, trash).await;
        }
    }
    delete_idle_jobs(app, now).await?;
    count_jobs(&app.store).await
}

/// Deletes the jobs of deleted videos, and the finished jobs of videos that have been ready for a while. An hour of
/// video has hundreds of them.
async fn delete_idle_jobs(app: &Operations, now: Timestamp) -> Result<(), StoreError> {
    for _ in 0..IDLE_JOB_CHANGES_MAX {
        let jobs = app.store.idle_jobs(now - app.keep_jobs_for, IDLE_JOBS_PER_CHANGE).await?;
        if jobs.is_empty() {
            break;
        }
        let change = jobs.into_iter().fold(Change::new(), |change, key| change.delete(key, Expect::Anything));
        if let Err(error) = app.journal.commit(change).await {
            tracing::warn!(%error, "cannot delete finished jobs; the next round tries again");
            break;
        }
    }
    Ok(())
}

async fn count_jobs(store: &Store) -> Result<(), StoreError> {
    for (state, jobs) in store.job_counts().await? {
        #[expect(clippy::cast_precision_loss, reason = "gauges are floating point numbers")]
        metrics::gauge!("triton_jobs", "state" => state).set(jobs as f64);
    }
    Ok(())
}

/// Deletes the blobs of a trash record, then the record itself.
async fn delete_trash(app: &Operations, key: RecordKey, trash: Stored<TrashRecord>) {
    // Hours of video have some hundred thousand blobs, so a stop must not wait for all of them.
    let blobs = trash.value.keys().take_while(|_| !app.shutdown.is_cancelled());
    let deletes = stream::iter(blobs).map(|blob| async move {
        let deleted = app.ring.delete(&blob).await;
        deleted
            .inspect_err(|error| tracing::warn!(%blob, %error, "cannot delete a blob; the next round tries again"))
            .is_ok()
    });
    let all = deletes.buffer_unordered(DELETES_IN_FLIGHT).all(std::future::ready).await;
    if !all || app.shutdown.is_cancelled() {
        return;
    }
    match delete_trash_record(app, key, &trash).await {
        Ok(()) | Err(JournalError::Conflict { .. }) => {}
        Err(error) => tracing::warn!(%error, "cannot delete the record of emptied trash; the next round tries again"),
    }
}

/// Deletes the trash record and the metadata of its generation.
async fn delete_trash_record(
    app: &Operations,
    key: RecordKey,
    trash: &Stored<TrashRecord>,
) -> Result<(), JournalError> {
    let (id, generation) = (trash.value.video_id, trash.value.generation);
    let mut change = Change::new().delete(key, Expect::At(trash.revision));
    if generation != Generation::new(0) {
        delete_jobs(app, id, generation).await?;
        change = change.delete(RecordKey::plan(id, generation), Expect::Anything);
        change = change.delete(RecordKey::renditions(id, generation), Expect::Anything);
        for track in track_keys(&app.store, id, generation).await.map_err(JournalError::Unavailable)? {
            change = change.delete(track, Expect::Anything);
        }
    }
    app.journal.commit(change).await.map(drop)
}

async fn track_keys(store: &Store, id: VideoId, generation: Generation) -> Result<Vec<RecordKey>, StoreError> {
    let tracks = store.list::<serde_json::Value>(&RecordKey::tracks_prefix(id, generation), RENDITIONS_MAX).await?;
    Ok(tracks.into_iter().map(|(key, _)| key).collect())
}
