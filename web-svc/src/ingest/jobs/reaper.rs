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
use crate::{ingest::Ingest, library::videos::lifecycle::timelines};

/// The time between two checks.
pub const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum number of leases per check.
const LEASES_MAX: u32 = 10_000;

/// The revision of each lease, and the time at which this process first saw it.
pub type Seen = HashMap<RecordKey, (Revision, Instant)>;

/// Frees jobs at intervals.
pub(crate) struct Reaper {
    app: Ingest,
    seen: Seen,
}

impl Reaper {
    pub(crate) fn new(app: Ingest) -> Self {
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

pub async fn round(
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
