//! Commits the sums of the reports in batches, each exactly once.
//!
//! A commit without an answer may have succeeded. So each batch also writes the number of additions that this process has
//! committed so far, and the next attempt reads there which additions remain.

use std::{collections::VecDeque, time::Duration};

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::{CollectionId, UserId, VideoId};
use triton_http::background::{self, BackgroundWork, jittered};
use triton_metadata::{
    journal::{CHANGE_BYTES_MAX, CHANGE_OPS_MAX, Change, Expect, JournalError},
    store::{Store, StoreError},
};
use triton_records::{Deflated, LikeRecord, OutboxRecord, RecordKey};

use super::{
    Counters,
    attendance::{AttendanceRecord, settled},
    grades::GradeRecord,
    pending::Addition,
    today,
};
use crate::teaching::{Teaching, lti::scores};

/// The shortest pause between two rounds.
const PAUSE_MIN: Duration = Duration::from_secs(10);
/// The pause for each commit of the last round. It bounds the rate of commits, however many videos people watch.
const PAUSE_PER_COMMIT: Duration = Duration::from_secs(3);
/// The number of conflicts after which the rest waits for the next round.
const CONFLICTS_MAX: u32 = 8;
/// Only an imported record can be larger. It gets no additions.
const RECORD_BYTES_MAX: usize = CHANGE_BYTES_MAX / 4;
/// The operations of one addition: its record, and up to two others: a message, or records that it depends on.
const ADDITION_OPS_MAX: usize = 3;
/// The progress of a process is deleted this long after its last batch.
const PROGRESS_KEPT: SignedDuration = SignedDuration::from_hours(7 * 24);

/// Commits the reports of this process until `stop`, and then the rest.
pub(crate) async fn commit_until(app: Teaching, stop: CancellationToken) {
    metrics::counter!("triton_statistics_commits_total").increment(0);
    let mut committer = Committer { app, queue: VecDeque::new(), done: 0, commits: 0 };
    background::run(&mut committer, stop).await;
    if let Err(error) = committer.round().await {
        tracing::warn!(error = triton_http::error_chain(&error), "the latest statistics are lost with the stop");
    }
}

/// The number of additions that a process has committed.
#[derive(Debug, Serialize, Deserialize)]
struct ProgressRecord {
    /// The version of this shape.
    v: u32,
    done: usize,
    expires_at: Timestamp,
}

struct Committer {
    app: Teaching,
    /// The additions that are not known to be committed.
    queue: VecDeque<Addition>,
    /// The number of additions that have left the queue.
    done: usize,
    /// The number of commits in the last round.
    commits: u32,
}

impl BackgroundWork for &mut Committer {
    const NAME: &'static str = "commit statistics";

    async fn wait(&mut self) {
        // The random part keeps web services from committing the same records at the same time, round after round.
        sleep(PAUSE_MIN.max(PAUSE_PER_COMMIT * self.commits) + jittered(PAUSE_MIN / 5)).await;
    }

    async fn work(&mut self, _: &CancellationToken) {
        if let Err(error) = self.round().await {
            let error = triton_http::error_chain(&error);
            tracing::warn!(error, "cannot commit statistics; they wait for the next round");
        }
    }
}

impl Committer {
    async fn round(&mut self) -> Result<(), JournalError> {
        self.commits = 0;
        self.commit_queue().await?;
        self.queue = self.app.reports.pending.take();
        self.commit_queue().await
    }

    async fn commit_queue(&mut self) -> Result<(), JournalError> {
        let mut conflicts = 0;
        while !self.queue.is_empty() {
            match self.commit_batch().await {
                Err(JournalError::Conflict { .. }) if conflicts < CONFLICTS_MAX => conflicts += 1,
                committed => committed?,
            }
        }
        Ok(())
    }

    async fn commit_batch(&mut self) -> Result<(), JournalError> {
        let key = RecordKey::statistics_batch(&self.app.process_id);
        let progress = self.app.store.get::<ProgressRecord>(&key).await.map_err(JournalError::Unavailable)?;
        self.advance_to(progress.as_ref().map_or(0, |progress| progress.value.done));
        if self.queue.is_empty() {
            return Ok(());
        }
        let (change, additions) = self.next_batch().await?;
        let done = self.done + additions;
        let record = ProgressRecord { v: 1, done, expires_at: self.app.now() + PROGRESS_KEPT };
        self.commits += 1;
        metrics::counter!("triton_statistics_commits_total").increment(1);
        self.app.journal.commit(change.put(key, Expect::unchanged(progress.as_ref()), &record)?).await?;
        self.advance_to(done);
        Ok(())
    }

    fn advance_to(&mut self, done: usize) {
        self.queue.drain(..done.saturating_sub(self.done).min(self.queue.len()));
        self.done = self.done.max(done);
    }

    /// The change for the beginning of the queue, and the number of additions that it covers.
    async fn next_batch(&self) -> Result<(Change, usize), JournalError> {
        let (mut change, mut required) = (Change::new(), Vec::new());
        let (mut additions, mut puts, mut bytes) = (0, 0, 0);
        for addition in &self.queue {
            if puts + required.len() + ADDITION_OPS_MAX >= CHANGE_OPS_MAX || bytes > CHANGE_BYTES_MAX / 2 {
                break;
            }
            additions += 1;
            let Some(write) = write_of(&self.app.store, addition).await? else { continue };
            (puts, bytes) = (puts + 1, bytes + write.value.get().len());
            change = change.put(write.key, write.expect, &write.value)?;
            if let Some(message) = write.message {
                (puts, change) = (puts + 1, change.with_message(&message)?);
            }
            for (key, expect) in write.owners {
                if !required.contains(&key) {
                    required.push(key.clone());
                    change = change.require(key, expect);
                }
            }
        }
        Ok((change, additions))
    }
}

/// The new state of one record.
struct Write {
    key: RecordKey,
    expect: Expect,
    value: Box<RawValue>,
    /// The records whose deletion also deletes this one. A new record requires them, because it would outlive them.
    owners: Vec<(RecordKey, Expect)>,
    message: Option<OutboxRecord>,
}

/// Returns `None` if the addition changes nothing. A record that cannot take it must not hold up the others.
async fn write_of(store: &Store, addition: &Addition) -> Result<Option<Write>, JournalError> {
    let write = match addition {
        Addition::Counters(video, counters) => with_counters(store, *video, counters).await,
        Addition::Attendance(collection, person, record) => with_attendance(store, *collection, *person, record).await,
        Addition::Grade(person, grade) => with_grade(store, *person, grade).await,
        Addition::Like(person, like) => with_like(store, *person, like).await,
    };
    match write {
        Err(StoreError::Decode { key, .. }) => {
            tracing::warn!(%key, "this version cannot read a record, so some reports are not counted");
            Ok(None)
        }
        Err(error) => Err(JournalError::Unavailable(error)),
        Ok(write) => Ok(write.filter(|write| write.value.get().len() <= RECORD_BYTES_MAX)),
    }
}

async fn with_counters(store: &Store, id: VideoId, added: &Counters) -> Result<Option<Write>, StoreError> {
    let key = RecordKey::statistics(id);
    let stored = store.get::<Deflated<Counters>>(&key).await?;
    let Some(video) = store.video(id).await? else { return Ok(None) };
    let expect = Expect::unchanged(stored.as_ref());
    let owners =
        stored.is_none().then(|| (RecordKey::video(id).into(), Expect::At(video.revision))).into_iter().collect();
    // Merged days cannot be told apart again.
    let (file, today) = (video.value.file_id(), today(store.confirmed_time().await?.date));
    let mut counters = stored.map_or_default(|stored| stored.value.0).up_to_date(file, today);
    counters.add(added.clone().up_to_date(file, today));
    Ok(to_raw_value(&Deflated(counters)).ok().map(|value| Write { key, expect, value, owners, message: None }))
}

async fn with_attendance(
    store: &Store,
    collection: CollectionId,
    person: UserId,
    added: &AttendanceRecord,
) -> Result<Option<Write>, StoreError> {
    let key = RecordKey::attendance(collection, person);
    let stored = store.get::<AttendanceRecord>(&key).await?;
    let home = store.collection(collection).await?.filter(|home| added.belongs_to(&home.value));
    let user = store.get::<serde::de::IgnoredAny>(&RecordKey::user(person)).await?;
    let (Some(home), Some(user)) = (home, user) else { return Ok(None) };
    let expect = Expect::unchanged(stored.as_ref());
    let added = settled(store, added.clone()).await?;
    let (mut record, mut owners) = (added.clone(), Vec::new());
    if let Some(before) = stored.map(|stored| stored.value).filter(|before| before.belongs_to(&home.value)) {
        record = settled(store, before.clone()).await?;
        record.add(&added, store.now());
        if record == before {
            return Ok(None);
        }
    } else {
        owners.push((RecordKey::collection(collection).into(), Expect::At(home.revision)));
        owners.push((RecordKey::user(person), Expect::At(user.revision)));
    }
    Ok(to_raw_value(&record).ok().map(|value| Write { key, expect, value, owners, message: None }))
}

async fn with_grade(store: &Store, person: UserId, added: &GradeRecord) -> Result<Option<Write>, StoreError> {
    let (key, owner) = (added.key(person), RecordKey::user(person));
    let stored = store.get::<GradeRecord>(&key).await?;
    let Some(user) = store.get::<serde::de::IgnoredAny>(&owner).await? else { return Ok(None) };
    let expect = Expect::unchanged(stored.as_ref());
    let mut grade = stored.as_ref().map_or(added, |stored| &stored.value).clone();
    grade.add(added);
    grade.settle(store).await?;
    if !grade.is_owed() && stored.as_ref().is_some_and(|stored| stored.value.percent() == grade.percent()) {
        return Ok(None);
    }
    let owners = Vec::from_iter(stored.is_none().then_some((owner, Expect::At(user.revision))));
    let message = grade.is_owed().then(|| scores::message(person, &grade, store.now()));
    Ok(to_raw_value(&grade).ok().map(|value| Write { key, expect, value, owners, message }))
}

/// The latest choice wins. A like for a video that is deleted meanwhile goes with the next sweep.
async fn with_like(store: &Store, person: UserId, like: &LikeRecord) -> Result<Option<Write>, StoreError> {
    let key = LikeRecord::key(like.video_id, person);
    let owner = RecordKey::user(person);
    let stored = store.get::<LikeRecord>(&key).await?;
    let Some(user) = store.get::<serde::de::IgnoredAny>(&owner).await? else { return Ok(None) };
    if stored.as_ref().is_some_and(|stored| stored.value.at >= like.at) {
        return Ok(None);
    }
    let expect = Expect::unchanged(stored.as_ref());
    let owners = Vec::from_iter(stored.is_none().then_some((owner, Expect::At(user.revision))));
    Ok(to_raw_value(like).ok().map(|value| Write { key, expect, value, owners, message: None }))
}
