//! Leases: one worker's claim on one job. The worker renews it regularly, and the record's revision guards it.
//!
//! Every write to a leased job requires the revision of the worker's own last write. A worker that was away for longer
//! than its lease can therefore commit nothing after another worker has leased the job.

use std::{
    ops::Range,
    sync::Arc,
    time::{Duration, Instant},
};

use jiff::{SignedDuration, Timestamp};
use tokio::sync::{Mutex, watch};
use tokio_util::sync::CancellationToken;
use triton_api::{
    UnknownFields,
    rest::{job::JobState, video::VideoState},
};
use triton_metadata::journal::{Change, Expect, JournalError, Revision};
use triton_records::{Ability, Attempt, Event, JobRecord, JobResult, Lease, RecordKey};

use super::WorkError;
use crate::ingest::Ingest;

/// The duration of a lease without renewal.
pub const LEASE: Duration = Duration::from_secs(20);
/// The time between two renewals.
const RENEW_EVERY: Duration = Duration::from_secs(4);
/// Candidates read when a slot is free. Other workers may lease some of them first.
const CANDIDATES: u32 = 8;

/// A job with this process's lease on it.
pub(super) struct Leased {
    pub(super) key: RecordKey,
    /// The record as this process last wrote it, with its revision. The lock is held during each commit, so that the
    /// writes of one lease happen one after the other.
    current: Mutex<(JobRecord, Revision)>,
    /// The record as it was when the lease began.
    pub(super) job: JobRecord,
    began: Instant,
    pub(super) progress: watch::Sender<f32>,
    /// Cancelled when the lease is lost, the service stops, or the job has to yield.
    pub(super) cancel: CancellationToken,
    /// Cancelled when an early job should end with the segments that it has.
    pub(super) cut_short: CancellationToken,
}

/// Leases the most urgent job that is due, has one of these priority numbers and needs no other ability.
pub(super) async fn lease_next(
    app: &Ingest,
    priorities: Range<i64>,
    abilities: &[Ability],
) -> Result<Option<Arc<Leased>>, WorkError> {
    let (now, worker) = (app.now(), &*app.process_id);
    for (key, stored) in app.store.runnable_jobs(now, priorities, abilities, CANDIDATES).await? {
        let mut job = stored.value;
        job.leases += 1;
        job.state = JobState::Running;
        job.progress = 0.0;
        let rest = UnknownFields::new();
        job.lease = Some(Lease { worker: worker.to_owned(), token: job.leases, expires_at: expiry(now), rest });
        job.attempt = Some(Attempt { token: job.leases, machine: app.membership.own_machine(), began_at: app.now() });
        let mut change = Change::new().put(key.clone(), Expect::At(stored.revision), &job)?;
        let Some(video) = app.store.video(job.video_id).await? else { continue };
        if video.value.state == VideoState::Queued {
            let mut record = video.value.clone();
            record.apply(Event::Leased(job.generation), app.now())?;
            change = change.put_video(&app.store, &video, &mut record).await?;
        }
        match app.journal.commit(change).await {
            Ok(revision) => return Ok(Some(Arc::new(Leased::new(app, key, job, revision)))),
            Err(JournalError::Conflict { .. }) => {}
            Err(error) => return Err(error.into()),
        }
    }
    Ok(None)
}

impl Leased {
    fn new(app: &Ingest, key: RecordKey, job: JobRecord, revision: Revision) -> Self {
        Self {
            key,
            current: Mutex::new((job.clone(), revision)),
            job,
            began: Instant::now(),
            progress: watch::Sender::new(0.0),
            cancel: app.shutdown.child_token(),
            cut_short: CancellationToken::new(),
        }
    }

    /// Renews the lease until the future is dropped. Cancels the work if the lease is lost.
    pub(super) async fn keep_renewed(&self, app: &Ingest) {
        let mut pause = tokio::time::interval(RENEW_EVERY);
        pause.tick().await;
        loop {
            pause.tick().await;
            let progress = *self.progress.borrow();
            let renewed = self
                .write(app, Change::new(), |job| {
                    job.progress = progress;
                    if let Some(lease) = &mut job.lease {
                        lease.expires_at = expiry(app.now());
                    }
                })
                .await;
            match renewed {
                Ok(()) => {}
                Err(WorkError::Journal(JournalError::Conflict { .. })) => {
                    tracing::info!(job = %self.key, "the lease is lost: the job was deleted or leased by another worker");
                    self.cancel.cancel();
                    return;
                }
                // The lease is long enough for several more attempts.
                Err(error) => tracing::warn!(job = %self.key, %error, "cannot renew a lease"),
            }
        }
    }

    /// Edits the job's record and commits it together with `change`, if the lease still holds.
    pub(super) async fn write(
        &self,
        app: &Ingest,
        change: Change,
        edit: impl FnOnce(&mut JobRecord),
    ) -> Result<(), WorkError> {
        let mut current = self.current.lock().await;
        self.adopt_own_write(app, &mut current).await?;
        let mut job = current.0.clone();
        edit(&mut job);
        let change = change.put(self.key.clone(), Expect::At(current.1), &job)?;
        let revision = app.journal.commit(change).await?;
        *current = (job, revision);
        Ok(())
    }

    /// Marks the job as done, stores its result and commits both together with `change`.
    pub(super) async fn finish(
        &self,
        app: &Ingest,
        change: Change,
        result: Option<JobResult>,
    ) -> Result<(), WorkError> {
        self.write(app, change, |job| {
            job.state = JobState::Done;
            job.lease = None;
            job.progress = 1.0;
            job.last_error = None;
            job.took_ms = self.elapsed_ms();
            job.result = result;
        })
        .await
    }

    /// Deletes the job together with `change`, if the lease still holds. For jobs whose result no other job needs.
    pub(super) async fn delete(&self, app: &Ingest, change: Change) -> Result<(), WorkError> {
        let mut current = self.current.lock().await;
        self.adopt_own_write(app, &mut current).await?;
        app.journal.commit(change.delete(self.key.clone(), Expect::At(current.1))).await?;
        Ok(())
    }

    /// Adopts the stored revision if this lease wrote it. When the work ends during a renewal, the renewal may be
    /// committed although its answer was dropped.
    async fn adopt_own_write(&self, app: &Ingest, current: &mut (JobRecord, Revision)) -> Result<(), WorkError> {
        if let Some(stored) = app.store.get::<JobRecord>(&self.key).await?
            && stored.revision > current.1
            && stored.value.lease.as_ref().is_some_and(|lease| Some(lease.token) == self.token())
        {
            *current = (stored.value, stored.revision);
        }
        Ok(())
    }

    pub(super) fn elapsed_ms(&self) -> Option<u64> {
        self.began.elapsed().as_millis().try_into().ok()
    }

    fn token(&self) -> Option<u64> {
        self.job.lease.as_ref().map(|lease| lease.token)
    }

    /// Returns the job without counting a failure, so that another worker, or this one after a restart, can lease it.
    pub(super) async fn release(&self, app: &Ingest) -> Result<(), WorkError> {
        self.write(app, Change::new(), |job| {
            job.state = JobState::Waiting;
            job.lease = None;
            job.progress = 0.0;
        })
        .await
    }
}

/// The time at which a lease taken or renewed now expires. For people who read the record: no service compares it,
/// because clocks differ between machines.
fn expiry(now: Timestamp) -> Timestamp {
    now + SignedDuration::try_from(LEASE).unwrap_or(SignedDuration::MAX)
}
