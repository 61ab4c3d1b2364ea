//! Deletes the records of expired sessions, API tokens and invitations, and other records that are kept only for a
//! while.

use std::{sync::Arc, time::Duration};

use jiff::Timestamp;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::RecordKind;
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, Journal},
    store::Store,
};
use triton_records::ConfirmedTime;

/// The time between two rounds. Expired records are never used, they only need space.
const INTERVAL: Duration = Duration::from_secs(10 * 60);
/// The number of records that one change deletes.
const CHANGE_RECORDS_MAX: u32 = 100;

/// Only the leader runs this.
pub struct ExpiredRecords {
    store: Store,
    journal: Arc<dyn Journal>,
}

impl ExpiredRecords {
    /// Deletes the records in this metadata.
    pub fn new(store: Store, journal: Arc<dyn Journal>) -> Self {
        Self { store, journal }
    }

    async fn delete(&self, now: Timestamp, stop: &CancellationToken) -> Result<(), ApiError> {
        let confirmed = self.store.confirmed_time().await?;
        for kind in RecordKind::KNOWN.iter().filter(|kind| kind.expires()) {
            // The records that are worth a backup must survive a wrong clock. The others are many, and short-lived.
            let time =
                if kind.is_backed_up() { confirmed } else { ConfirmedTime { date: now, settled_revision: u64::MAX } };
            loop {
                let expired = self.store.expired_records(kind.name(), time, CHANGE_RECORDS_MAX).await?;
                if expired.is_empty() || stop.is_cancelled() {
                    break;
                }
                let delete = |change: Change, key| change.delete(key, Expect::Anything);
                self.journal.commit(expired.into_iter().fold(Change::new(), delete)).await?;
            }
        }
        Ok(())
    }
}

impl BackgroundWork for ExpiredRecords {
    const NAME: &'static str = "delete expired sessions";

    async fn wait(&mut self) {
        sleep(INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Err(error) = self.delete(self.store.now(), stop).await {
            tracing::warn!(?error, "cannot delete expired sessions; the next round tries again");
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;
    use serde_json::json;
    use triton_api::{TokenId, UserId};
    use triton_metadata::{journal::SqliteJournal, store::Durability};
    use triton_records::{RecordKey, RunningTime};

    use super::*;

    #[tokio::test]
    async fn only_expired_records_are_deleted_and_lasting_ones_only_after_days_of_running() {
        let dir = tempfile::tempdir().unwrap();
        let store = Store::open(&dir.path().join("catalog.db"), Durability::Full).await.unwrap();
        let journal: Arc<dyn Journal> = Arc::new(SqliteJournal::new(store.clone()));
        let (user, now) = (UserId::generate(), Timestamp::now());
        let [past, future] = [-1, 1].map(|hours| json!({"expires_at": now + SignedDuration::from_hours(hours)}));
        let token = |value: &serde_json::Value| (RecordKey::token(user, TokenId::generate()), value.clone());
        let live = [
            (RecordKey::session(user, "b"), future.clone()),
            token(&future),
            token(&json!({"expires_at": null})),
            (RecordKey::activity("b"), future),
        ];
        let expired = [
            (RecordKey::session(user, "a"), past.clone()),
            token(&past),
            (RecordKey::signature(7), past.clone()),
            (RecordKey::activity("a"), past),
        ];
        let put =
            |change: Change, (key, value): &(RecordKey, _)| change.put(key.clone(), Expect::Absent, value).unwrap();
        let revision = journal.commit(live.iter().chain(&expired).fold(Change::new(), put)).await.unwrap();

        let work = ExpiredRecords::new(store.clone(), Arc::clone(&journal));
        work.delete(now, &CancellationToken::new()).await.unwrap();
        for (key, _) in &expired {
            let exists = store.get::<serde_json::Value>(key).await.unwrap().is_some();
            assert_eq!(exists, matches!(key.kind(), RecordKind::Token | RecordKind::Activity), "{key}");
        }

        let mut running = RunningTime::default();
        let days = SignedDuration::from_hours(72);
        running.advance(SignedDuration::ZERO, now - days, revision.get());
        running.advance(days, now, revision.get());
        journal.commit(Change::new().put(RecordKey::running_time(), Expect::Absent, &running).unwrap()).await.unwrap();
        work.delete(now, &CancellationToken::new()).await.unwrap();
        for (records, exists) in [(live, true), (expired, false)] {
            for (key, _) in records {
                assert_eq!(store.get::<serde_json::Value>(&key).await.unwrap().is_some(), exists, "{key}");
            }
        }
    }
}
