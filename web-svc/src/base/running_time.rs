//! Counts the site's [`RunningTime`] while this process leads.

use std::{sync::Arc, time::Duration};

use jiff::SignedDuration;
use tokio::{sync::Mutex, time::Instant};
use triton_http::Clock;
use triton_metadata::{
    journal::{Change, Expect, Journal, Revision},
    store::{Store, StoreError},
};
use triton_records::{ConfirmedTime, RecordKey, RunningTime};

/// A stop loses at most this much of the count, which only delays deletions.
const SAVE_INTERVAL: Duration = Duration::from_secs(10 * 60);

/// Cloning is cheap.
#[derive(Debug, Clone)]
pub(crate) struct RunningTimeCounter(Arc<Mutex<Count>>);

#[derive(Debug)]
struct Count {
    time: RunningTime,
    counted_at: Instant,
    /// The revision of the record that this count continues.
    revision: Option<Revision>,
    saved_at: Instant,
}

impl RunningTimeCounter {
    pub(crate) fn new(clock: &Clock) -> Self {
        let mut time = RunningTime::default();
        time.advance(SignedDuration::ZERO, clock.now(), 0);
        let now = clock.instant();
        Self(Arc::new(Mutex::new(Count { time, counted_at: now, revision: None, saved_at: now })))
    }

    /// Counts up to now. Only the leader calls this.
    pub(crate) async fn confirm(&self, store: &Store, journal: &dyn Journal) -> Result<ConfirmedTime, StoreError> {
        let mut count = self.0.lock().await;
        let stored = store.get::<RunningTime>(&RecordKey::running_time()).await?;
        let revision = store.revision().await?;
        let now = store.clock().instant();
        let date = store.now();
        let stored_revision = stored.as_ref().map(|stored| stored.revision);
        if stored_revision != count.revision {
            // Another leader has counted meanwhile, or the records were restored.
            let time = stored.map_or_default(|stored| stored.value);
            *count = Count { time, counted_at: now, revision: stored_revision, saved_at: now };
        }
        let elapsed = SignedDuration::try_from(now.duration_since(count.counted_at)).unwrap_or_default();
        count.time.advance(elapsed, date, revision.get());
        count.counted_at = now;
        if now.duration_since(count.saved_at) >= SAVE_INTERVAL {
            count.saved_at = now;
            let expect = count.revision.map_or(Expect::Absent, Expect::At);
            let change = Change::new().put(RecordKey::running_time(), expect, &count.time);
            match async { journal.commit(change?).await }.await {
                Ok(revision) => count.revision = Some(revision),
                Err(error) => tracing::warn!(%error, "cannot save the running time; a later round tries again"),
            }
        }
        Ok(count.time.confirmed(date))
    }
}
