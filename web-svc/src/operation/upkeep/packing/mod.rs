//! The leader packs the records of finished videos and older watch positions, so that a large library fits into etcd.
//!
//! The same work migrates the records of earlier releases. Those releases cannot read packed records. So it waits until
//! none of their processes has been seen for a while, and exports all records first.

mod generations;

use std::time::Duration;

use jiff::SignedDuration;
use serde_json::json;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use triton_api::{UserId, rest::feature::Feature};
use triton_http::{ApiError, background::BackgroundWork};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::StoreError,
};
use triton_records::RecordKey;

use crate::{
    library::videos::watch_positions,
    operation::{Operations, transfer},
};

/// The longest pause between two rounds.
const INTERVAL_MAX: Duration = Duration::from_secs(60);
const INTERVAL_MIN: Duration = Duration::from_secs(1);
/// Watch positions wait this many times `--pack-after-minutes`: a day by default. So each history is rewritten at most
/// once in this time.
const POSITIONS_WAIT_FACTOR: i32 = 24;
/// The number of changes after which a round logs its progress.
const CHANGES_PER_LOG: u64 = 1_000;

/// Packs records. Only the leader runs this.
pub(crate) struct Packer {
    app: Operations,
    pause: Duration,
    /// The time since which no older process has been seen.
    upgraded_since: Option<Instant>,
    /// The number of changes in this round.
    changes: u64,
}

impl Packer {
    pub(crate) fn new(app: Operations) -> Self {
        Self { app, pause: Duration::ZERO, upgraded_since: None, changes: 0 }
    }

    async fn round(&mut self) -> Result<(), ApiError> {
        if self.must_stop() {
            return Ok(());
        }
        // An older process may only be restarting. A single process has no neighbours.
        let upgraded_for = self.upgraded_since.get_or_insert_with(Instant::now).elapsed();
        let has_waited = self.app.membership.is_alone() || upgraded_for >= self.app.pack_after.unsigned_abs();
        if !self.is_exported(has_waited).await? || !has_waited {
            return Ok(());
        }
        self.changes = 0;
        self.pack_generations().await?;
        self.pack_positions().await?;
        if self.changes >= CHANGES_PER_LOG {
            tracing::info!(changes = self.changes, "packing the metadata has ended");
        }
        Ok(())
    }

    fn must_stop(&mut self) -> bool {
        let has_older_process = self.app.membership.require(Feature::PackedRecords).is_err();
        self.upgraded_since.take_if(|_| has_older_process);
        has_older_process || self.app.shutdown.is_cancelled()
    }

    /// Makes the one export of this installation, if `may_export`. A new installation needs none.
    async fn is_exported(&self, may_export: bool) -> Result<bool, ApiError> {
        let app = &self.app;
        if app.store.get::<serde::de::IgnoredAny>(&RecordKey::packing()).await?.is_some() {
            return Ok(true);
        }
        if !app.store.list::<serde::de::IgnoredAny>("video/", 1).await?.is_empty() {
            if !may_export {
                return Ok(false);
            }
            let name = app.now().strftime("%Y-%m-%dT%H-%M-%SZ-before-packing").to_string();
            transfer::export_to_files(app, &app.exports_dir, &name).await?;
            tracing::info!(export = %app.exports_dir.join(name).display(), "exported the metadata before packing it");
        }
        let record = json!({"v": 1, "since": app.now()});
        app.journal.commit(Change::new().put(RecordKey::packing(), Expect::Anything, &record)?).await?;
        Ok(true)
    }

    async fn pack_generations(&mut self) -> Result<(), ApiError> {
        let mut after = String::new();
        while !self.must_stop()
            && let Some(key) = self.app.store.next_track_to_pack(&after).await?
        {
            after = end_of_siblings(&key);
            if let Some((id, generation)) = key.generation() {
                self.commit(generations::packing(&self.app.store, id, generation).await).await?;
            }
        }
        Ok(())
    }

    async fn pack_positions(&mut self) -> Result<(), ApiError> {
        let wait: SignedDuration = self.app.pack_after * POSITIONS_WAIT_FACTOR;
        let (mut after, before) = (String::new(), self.app.now() - wait);
        while !self.must_stop()
            && let Some(key) = self.app.store.next_position_to_pack(&after, before).await?
        {
            after = end_of_siblings(&key);
            let Some(person) = key.as_str().split('/').nth(1).and_then(|id| id.parse::<UserId>().ok()) else {
                continue;
            };
            while self.commit(watch_positions::packing(&self.app.store, person).await).await? {}
        }
        Ok(())
    }

    /// Returns true if there was a change, and it is committed. Records that cannot be packed must not block the others.
    async fn commit(&mut self, decided: Result<Option<Change>, JournalError>) -> Result<bool, JournalError> {
        let committed = async {
            Ok(match decided? {
                Some(change) => Some(self.app.journal.commit(change).await?),
                None => None,
            })
        };
        match committed.await {
            Ok(Some(_)) => {}
            Ok(None)
            | Err(
                JournalError::Conflict { .. }
                | JournalError::TooLarge { .. }
                | JournalError::Encode { .. }
                | JournalError::Unavailable(StoreError::Decode { .. }),
            ) => return Ok(false),
            Err(error) => return Err(error),
        }
        self.changes += 1;
        if self.changes.is_multiple_of(CHANGES_PER_LOG) {
            tracing::info!(changes = self.changes, "packing the metadata");
        }
        Ok(true)
    }
}

/// A text after all keys that differ from this one only in their last part.
fn end_of_siblings(key: &RecordKey) -> String {
    let parent = key.as_str().rsplit_once('/').map_or(key.as_str(), |(parent, _)| parent);
    // '0' is the character after '/'.
    format!("{parent}0")
}

impl BackgroundWork for Packer {
    const NAME: &'static str = "pack the metadata";

    async fn wait(&mut self) {
        sleep(self.pause).await;
        self.pause = self.app.pack_after.unsigned_abs().clamp(INTERVAL_MIN, INTERVAL_MAX);
    }

    async fn work(&mut self, _: &CancellationToken) {
        if let Err(error) = self.round().await {
            tracing::warn!(?error, "cannot pack the metadata; the next round tries again");
        }
    }
}
