//! Merges the old days of videos that nobody watches any more, and deletes statistics and attendance that have lost their owner.
//!
//! Deletions normally take these records with them. Older processes do not know them, and a crash can come in between.

use std::time::Duration;

use serde::de::IgnoredAny;
use serde_json::Value;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::RecordKind;
use triton_http::background::BackgroundWork;
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::{StoreError, Stored},
};
use triton_records::{Deflated, RecordKey};

use super::{Counters, attendance::AttendanceRecord, today};
use crate::teaching::Teaching;

/// The time from the election of a leader to its first round.
const FIRST_PAUSE: Duration = Duration::from_secs(60);
const INTERVAL: Duration = Duration::from_secs(12 * 60 * 60);
/// The number of records per change. Each needs up to two operations, and an attendance record has up to 21 KiB.
const RECORDS_PER_CHANGE: u32 = 40;
/// The pause after a change. At the turn of a month, most records change.
const CHANGE_PAUSE: Duration = Duration::from_secs(2);

/// Only the leader runs this.
pub(crate) struct Sweeper {
    app: Teaching,
    pause: Duration,
}

/// The fate of a record.
enum Verdict {
    Keep,
    Rewrite(Value),
    /// Delete it, unless this record has appeared meanwhile.
    DeleteWithout(RecordKey),
    Delete,
}

impl BackgroundWork for Sweeper {
    const NAME: &'static str = "sweep statistics";

    async fn wait(&mut self) {
        sleep(self.pause).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        self.pause = INTERVAL;
        for kind in [RecordKind::Attendance, RecordKind::Statistics] {
            if let Some(Err(error)) = stop.run_until_cancelled(self.sweep(kind)).await {
                tracing::warn!(%error, "cannot tidy up the statistics; the next round tries again");
            }
        }
    }
}

impl Sweeper {
    pub(crate) fn new(app: Teaching) -> Self {
        Self { app, pause: FIRST_PAUSE }
    }

    async fn sweep(&self, kind: RecordKind) -> Result<(), JournalError> {
        let (prefix, mut first) = (format!("{}/", kind.name()), String::new());
        loop {
            let records = self.app.store.list_from::<Value>(&prefix, &first, RECORDS_PER_CHANGE).await;
            let records = records.map_err(JournalError::Unavailable)?;
            let Some((last, _)) = records.last() else { return Ok(()) };
            // The exclamation mark is the lowest character in keys.
            first = format!("{}!", last.as_str().strip_prefix(&prefix).unwrap_or_default());
            if self.app.store.is_receiving_records().await.map_err(JournalError::Unavailable)? {
                return Ok(());
            }
            let Some(change) = self.change_of(records).await? else { continue };
            match self.app.journal.commit(change).await {
                Ok(_) | Err(JournalError::Conflict { .. }) => sleep(CHANGE_PAUSE).await,
                Err(error) => return Err(error),
            }
        }
    }

    async fn change_of(&self, records: Vec<(RecordKey, Stored<Value>)>) -> Result<Option<Change>, JournalError> {
        let (mut change, mut absent) = (None::<Change>, Vec::new());
        for (key, Stored { value, revision }) in records {
            let verdict = match key.kind() {
                RecordKind::Attendance => self.judge_attendance(&key, value).await,
                _ => self.judge_counters(&key, value).await,
            };
            let expect = Expect::At(revision);
            change = Some(match verdict {
                Ok(Verdict::Keep) | Err(StoreError::Decode { .. }) => continue,
                Err(error) => return Err(JournalError::Unavailable(error)),
                Ok(Verdict::Rewrite(value)) => change.unwrap_or_default().put(key, expect, &value)?,
                Ok(Verdict::Delete) => change.unwrap_or_default().delete(key, expect),
                Ok(Verdict::DeleteWithout(owner)) => {
                    absent.push(owner);
                    change.unwrap_or_default().delete(key, expect)
                }
            });
        }
        absent.sort();
        absent.dedup();
        Ok(change.map(|change| absent.into_iter().fold(change, |change, owner| change.require(owner, Expect::Absent))))
    }

    async fn judge_counters(&self, key: &RecordKey, value: Value) -> Result<Verdict, StoreError> {
        let Some(id) = key.video_id() else { return Ok(Verdict::Keep) };
        let Some(video) = self.app.store.video(id).await? else {
            return Ok(Verdict::DeleteWithout(RecordKey::video(id).into()));
        };
        let Ok(Deflated::<Counters>(before)) = serde_json::from_value(value) else { return Ok(Verdict::Keep) };
        let confirmed = self.app.confirmed_time().await?.date;
        let after = before.clone().up_to_date(video.value.file_id(), today(confirmed));
        Ok(if after == before { Verdict::Keep } else { rewrite(&Deflated(after)) })
    }

    async fn judge_attendance(&self, key: &RecordKey, value: Value) -> Result<Verdict, StoreError> {
        let Some((id, person)) = key.attendee() else { return Ok(Verdict::Keep) };
        let Some(collection) = self.app.store.collection(id).await? else {
            return Ok(Verdict::DeleteWithout(RecordKey::collection(id).into()));
        };
        if !self.exists(&RecordKey::user(person)).await? {
            return Ok(Verdict::DeleteWithout(RecordKey::user(person)));
        }
        let Ok(mut record) = serde_json::from_value::<AttendanceRecord>(value) else { return Ok(Verdict::Keep) };
        let videos = record.videos();
        let existing = self.app.store.existing_videos(&videos).await?;
        if !record.belongs_to(&collection.value) || existing.is_empty() {
            return Ok(Verdict::Delete);
        }
        record.keep_videos(&existing);
        Ok(if existing.len() == videos.len() { Verdict::Keep } else { rewrite(&record) })
    }

    async fn exists(&self, key: &RecordKey) -> Result<bool, StoreError> {
        Ok(self.app.store.get::<IgnoredAny>(key).await?.is_some())
    }
}

fn rewrite(record: &impl serde::Serialize) -> Verdict {
    serde_json::to_value(record).map_or(Verdict::Keep, Verdict::Rewrite)
}
