//! Raises the watermark after changes of the metadata, and compares it with that of the storage. Every web service runs this.

use std::time::Duration;

use tokio::{
    sync::broadcast::Receiver,
    time::{Instant, sleep, timeout, timeout_at},
};
use triton_api::{BlobHash, RecordKind, rest::storage::Watermark};
use triton_cluster::Cluster;
use triton_metadata::{
    journal::{JournalError, Revision},
    store::Changed,
};
use triton_records::RecordKey;

use super::{check, close_if_older, watermarks_of};
use crate::base::{Base, watermark};

/// The usual time between two watermarks while the metadata changes.
const PAUSE: Duration = Duration::from_secs(1);
/// The wait after the change of a token or an account. A revoked token of an administrator could otherwise open the site.
const URGENT_DELAY: Duration = Duration::from_millis(10);
/// Other processes leave the watermark to the leader for this long.
const FOLLOWER_DELAY: Duration = Duration::from_secs(2);
/// The time between two comparisons with S3 if nothing changes. Those with nodes cost nothing.
const BUCKET_INTERVAL: Duration = Duration::from_secs(60);
/// The longest time for the last watermark of a process.
const LAST_ROUND_TIMEOUT: Duration = Duration::from_secs(3);

pub(crate) struct WatermarkKeeper {
    app: Base,
    cluster: Cluster,
    changes: Receiver<Changed>,
    /// The revision of the last change that may lack a watermark.
    changed: Option<Revision>,
    /// True if that watermark is not to wait for the end of the pause.
    is_urgent: bool,
}

impl WatermarkKeeper {
    pub(crate) fn new(app: Base, cluster: Cluster) -> Self {
        Self { changes: app.store.subscribe(), app, cluster, changed: None, is_urgent: false }
    }

    /// Runs until the last request has ended.
    pub(crate) async fn run(mut self) {
        let stop = self.app.requests_ended.clone();
        let rounds = async {
            loop {
                let is_stored = self.round().await;
                let is_idle_bucket = is_stored && self.cluster.bucket_readiness().is_some();
                self.wait(if is_idle_bucket { BUCKET_INTERVAL } else { PAUSE }).await;
            }
        };
        // Cancel safe: the last round repeats an interrupted one.
        stop.run_until_cancelled(rounds).await;
        timeout(LAST_ROUND_TIMEOUT, self.round()).await.ok();
    }

    /// Returns after the interval, or earlier if a change needs a watermark.
    async fn wait(&mut self, interval: Duration) {
        let began = Instant::now();
        let mut until = began + interval;
        while let Ok(change) = timeout_at(until, self.changes.recv()).await {
            self.note(change.ok()).await;
            if self.changed.is_some() {
                until = until.min(if self.is_urgent { Instant::now() + URGENT_DELAY } else { began + PAUSE });
            }
        }
        if self.changed.is_some() && self.app.membership.term().borrow().is_none() {
            sleep(FOLLOWER_DELAY).await;
        }
    }

    /// `None` stands for changes that the receiver has missed.
    async fn note(&mut self, change: Option<Changed>) {
        let Some(Changed { revision, keys }) = change else {
            self.changed = self.app.store.revision().await.ok().or(self.changed);
            return;
        };
        if keys.iter().any(is_worth_noticing) {
            self.changed = Some(revision);
            self.is_urgent |= keys.iter().any(|key| matches!(key.kind(), RecordKind::Token | RecordKind::User));
        }
    }

    /// Returns true if the storage has the newest watermark.
    async fn round(&mut self) -> bool {
        while !self.changes.is_empty() {
            let change = self.changes.recv().await;
            self.note(change.ok()).await;
        }
        self.is_urgent = false;
        let raised = self.compare_and_raise().await;
        raised.inspect_err(|error| tracing::debug!(%error, "cannot raise the watermark yet")).unwrap_or(false)
    }

    async fn compare_and_raise(&mut self) -> Result<bool, JournalError> {
        let (store, journal) = (&self.app.store, &*self.app.journal);
        let places = self.cluster.watermarks().await;
        if !self.app.gate.is_checked() {
            check(store, journal, &self.app.gate, &places).await?;
        }
        // Without an answer, restored metadata could overtake the storage before anybody has compared them.
        let is_etcd_away = journal.obstacle().is_some() && !self.app.membership.is_alone();
        if places.is_empty() || !self.app.gate.is_checked() || is_etcd_away {
            return Ok(false);
        }
        let highest = self.app.gate.highest_serial();
        let before = watermark::read(store).await.map_err(JournalError::Unavailable)?;
        let mut found = watermarks_of(&places);
        let known = before.as_ref().map(|record| &record.value);
        let foreign = found.iter().filter(|one| known.is_none_or(|known| known.watermark.history != one.history));
        let predecessor =
            foreign.copied().chain(known.and_then(|known| known.predecessor)).max_by_key(|one| one.changed_at);
        // This process may have seen a watermark that has never reached the storage. Its tokens are unknown.
        if let Some(own) = before.as_ref().map(|record| record.value.watermark)
            && found.iter().chain([&own]).all(|one| one.serial < highest)
        {
            found.push(Watermark { serial: highest, admin_tokens: BlobHash::from([0; 32]), ..own });
        }
        let is_due = before
            .as_ref()
            .is_none_or(|record| self.changed > Some(record.revision) || record.value.predecessor != predecessor);
        if !close_if_older(store, journal, &found, false).await? && is_due {
            watermark::raise(store, journal, |record| record.predecessor = predecessor).await?;
        }
        self.changed = None;
        let Some(record) = watermark::read(store).await.map_err(JournalError::Unavailable)? else { return Ok(false) };
        self.app.gate.expect(record.value.watermark.serial);
        Ok(self.cluster.raise_watermarks(&places, &record.value.watermark).await)
    }
}

/// Returns false for the records that change all the time, and whose loss gives nobody access.
fn is_worth_noticing(key: &RecordKey) -> bool {
    use RecordKind::{
        Activity, Attendance, Cluster, Grade, History, Job, Launch, Like, Notice, Outbox, Plan, Position, Renditions,
        Signature, Statistics, Track, Trash, Upload, Worker, WrongPasswords,
    };
    let is_work = matches!(key.kind(), Job | Plan | Track | Renditions | Upload | Trash | Cluster | Worker | Outbox);
    let is_viewing = matches!(key.kind(), Position | History | Statistics | Attendance | Grade | Like | Launch);
    !is_work && !is_viewing && !matches!(key.kind(), Activity | Notice | Signature | WrongPasswords)
}
