//! Unit tests of `ingest::jobs::reaper`.

use std::time::Duration;

use jiff::Timestamp;
use serde_json::json;
use tempfile::TempDir;
use tokio::time::Instant;
use triton_api::{
    Generation, VideoId,
    rest::{cluster::Worker, job::JobState},
};
use triton_metadata::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    membership::Membership,
    store::{Durability, Store},
};
use triton_records::{JobRecord, RecordKey};
use web_svc::ingest::jobs::{
    lease::LEASE,
    reaper::{CHECK_INTERVAL, Seen, round},
};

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
