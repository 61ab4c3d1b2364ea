//! The leader frees jobs whose worker has disappeared.
//!
//! A lease expires when its record has not changed for the duration of a lease, measured by the leader's own clock.
//! Clocks of different machines are never compared. If the worker is known to be gone, its jobs are freed at once.

use std::{collections::HashMap, time::Duration};

use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use triton_api::rest::job::JobState;
use triton_http::background::BackgroundWork;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, Revision},
    membership::Membership,
    store::{JobRow, Store},
};
use triton_records::{JobRecord, RecordKey};

use super::{WorkError, lease::LEASE};
use crate::{app::App, library::videos::lifecycle::timelines};

/// The time between two checks.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum number of leases per check.
const LEASES_MAX: u32 = 10_000;

/// The revision of each lease, and the time at which this process first saw it.
type Seen = HashMap<RecordKey, (Revision, Instant)>;

/// Frees jobs at intervals.
pub(crate) struct Reaper {
    app: App,
    seen: Seen,
}

impl Reaper {
    pub(crate) fn new(app: App) -> Self {
        Self { app, seen: Seen::new() }
    }
}

impl BackgroundWork for Reaper {
    const NAME: &'static str = "free jobs";

    async fn wait(&mut self) {
        sleep(CHECK_INTERVAL).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        let app = &self.app;
        if let Err(error) = round(&app.store, &*app.journal, &app.membership, &mut self.seen, Instant::now()).await {
            tracing::warn!(%error, "cannot free the jobs of missing workers yet");
        }
    }
}

async fn round(
    store: &Store,
    journal: &dyn Journal,
    membership: &Membership,
    seen: &mut Seen,
    now: Instant,
) -> Result<(), WorkError> {
    let leased = store.leased_jobs(LEASES_MAX).await?;
    let mut current = Seen::with_capacity(leased.len());
    for row in leased {
        let (key, stored) = &row;
        let since = match seen.get(key) {
            Some((revision, since)) if *revision == stored.revision => *since,
            _ => now,
        };
        let is_gone = stored.value.lease.as_ref().is_none_or(|lease| !membership.is_live(&lease.worker));
        if is_gone || now.duration_since(since) > LEASE {
            free_job(store, journal, row).await?;
        } else {
            current.insert(key.clone(), (stored.revision, since));
        }
    }
    *seen = current;
    Ok(())
}

async fn free_job(store: &Store, journal: &dyn Journal, (key, stored): JobRow) -> Result<(), WorkError> {
    let worker = stored.value.lease.as_ref().map(|lease| lease.worker.clone());
    let lost_leases = stored.value.lost_leases + 1;
    let job = JobRecord { state: JobState::Waiting, lease: None, progress: 0.0, lost_leases, ..stored.value.clone() };
    match journal.commit(Change::new().put(key.clone(), Expect::At(stored.revision), &job)?).await {
        Ok(_) => {
            tracing::info!(job = %key, worker, "freed a job, because its worker is missing");
            metrics::counter!("triton_leases_lost_total").increment(1);
            timelines::note_failure(store, journal, &stored.value, "the worker has disappeared").await;
            Ok(())
        }
        // It was renewed, or it ended.
        Err(JournalError::Conflict { .. }) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use serde_json::json;
    use tempfile::TempDir;
    use triton_api::{Generation, VideoId, rest::cluster::Worker};
    use triton_metadata::{journal::SqliteJournal, store::Durability};

    use super::*;

    /// A leased job, and a leader whose clock the test sets.
    struct LeasedJob {
        key: RecordKey,
        store: Store,
        journal: SqliteJournal,
        membership: Membership,
        seen: Seen,
        start: Instant,
        _dir: TempDir,
    }

    impl LeasedJob {
        /// A job that `worker` has leased until `expires_at`, by its own clock. Only the worker `live` is running.
        async fn new(worker: &str, expires_at: &str) -> Self {
            let dir = tempfile::tempdir().unwrap();
            let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
            let journal = SqliteJournal::new(store.clone());
            let (id, generation, now) = (VideoId::generate(), Generation::new(1), Timestamp::now());
            let lease = json!({"worker": worker, "token": 1, "expires_at": expires_at});
            let job = json!({"v": 1, "video_id": id, "generation": generation, "kind": {"name": "poster"}, "priority": 0,
                "cost_frames": 1, "state": "running", "failures": 0, "leases": 1, "lease": lease, "not_before": now,
                "progress": 0.0, "created_at": now});
            let key = RecordKey::job(id, generation, "poster");
            journal.commit(Change::new().put(key.clone(), Expect::Absent, &job).unwrap()).await.unwrap();
            let live = Worker {
                id: "live".to_owned(),
                slots: 1,
                running: 1,
                started_at: now,
                knows_accounts: true,
                ..Worker::default()
            };
            let (membership, seen, start) = (Membership::alone(live), Seen::new(), Instant::now());
            Self { key, store, journal, membership, seen, start, _dir: dir }
        }

        async fn job(&self) -> JobRecord {
            self.store.get(&self.key).await.unwrap().unwrap().value
        }

        async fn renew(&self) {
            let change = Change::new().put(self.key.clone(), Expect::Anything, &self.job().await).unwrap();
            self.journal.commit(change).await.unwrap();
        }

        /// Returns true if the worker still has the job after the leader has checked it at this time.
        async fn is_leased_after(&mut self, time: Duration) -> bool {
            let now = self.start + time;
            round(&self.store, &self.journal, &self.membership, &mut self.seen, now).await.unwrap();
            self.job().await.state == JobState::Running
        }
    }

    #[tokio::test]
    async fn lease_expires_only_when_its_worker_stops_renewing_it() {
        // The clocks of the workers are wrong.
        for expires_at in ["2000-01-01T00:00:00Z", "2100-01-01T00:00:00Z"] {
            let mut job = LeasedJob::new("live", expires_at).await;
            for renewals in 0..5 {
                job.renew().await;
                assert!(job.is_leased_after(LEASE * renewals).await, "lost after {renewals} renewals");
            }
            assert!(job.is_leased_after(LEASE * 5).await);
            assert!(!job.is_leased_after(LEASE * 5 + CHECK_INTERVAL).await);
        }
    }

    #[tokio::test]
    async fn job_of_a_missing_worker_is_freed_at_once() {
        let mut job = LeasedJob::new("missing", "2100-01-01T00:00:00Z").await;
        assert!(!job.is_leased_after(Duration::ZERO).await);
    }
}
