//! Follows the journal: applies the changes of the etcd watch to the local database, in the order of their revisions.

use std::time::Duration;

use etcd_client::{
    Event, EventType, GetOptions, GetResponse, KeyValue, Txn, TxnOp, WatchOptions, WatchResponse, WatchStream,
};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;
use triton_http::error_chain;

use super::{
    EtcdError, EtcdJournal,
    error::During as _,
    etcd_transaction::{revision, to_etcd_revision},
    keys::{self, Subject},
    members::{ATTEMPT_TIMEOUT, Member},
};
use crate::journal::{Effect, Expect, Operation, Revision};

/// The interval at which etcd is asked for its quorum and revision.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The pause before the watch is opened again.
const PAUSE: Duration = Duration::from_millis(200);
const PAUSE_MAX: Duration = Duration::from_secs(3);
/// After this lag, the watch is asked for its progress.
const PROGRESS_REQUEST_LAG: Duration = Duration::from_secs(2);
/// After this lag, the watch is closed and opened at another member.
const REOPEN_LAG: Duration = Duration::from_secs(6);
/// The largest message. etcd splits messages above its request limit (1.5 MiB), but never a single event.
const MESSAGE_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The number of events that are applied in one local transaction.
const BATCH_EVENTS: usize = 512;

impl EtcdJournal {
    /// Follows until `stop`, and retries after every error.
    pub(super) async fn follow(&self, stop: &CancellationToken) {
        let mut pause = PAUSE;
        loop {
            let began = Instant::now();
            let outcome = tokio::select! {
                outcome = self.follow_once() => outcome,
                // Cancel safe: a change is applied completely or not at all, and the database knows its revision.
                () = stop.cancelled() => return,
            };
            if let Err(error) = outcome {
                let cause = error_chain(&error);
                if began.elapsed() > PAUSE_MAX {
                    tracing::warn!(cause, "the watch on etcd ended and will be opened again");
                } else {
                    tracing::debug!(cause, "the watch on etcd could not be opened and will be tried again");
                }
                if let EtcdError::Reload { .. } = error {
                    self.sync_status.record_need_of_load(true);
                    self.is_loading.send_replace(true);
                    // Cancel safe: the local records are replaced completely or not at all.
                    let loaded = stop.run_until_cancelled(Box::pin(self.reload())).await;
                    self.is_loading.send_replace(false);
                    match loaded {
                        None => return,
                        Some(Ok(())) => continue,
                        // This was logged once, and lasts until an operator acts.
                        Some(Err(EtcdError::RecordsLost)) => {}
                        Some(Err(error)) => {
                            let cause = error_chain(&error);
                            tracing::warn!(cause, "the records could not be loaded from etcd and will be tried again");
                        }
                    }
                }
            }
            pause = if began.elapsed() > PAUSE_MAX { PAUSE } else { (pause * 2).min(PAUSE_MAX) };
            tokio::select! {
                () = sleep(pause) => {}
                () = stop.cancelled() => return,
            }
        }
    }

    /// Follows the preferred member until an error occurs.
    async fn follow_once(&self) -> Result<(), EtcdError> {
        let member = self.members.preferred();
        let outcome = self.follow_member(member).await;
        if !matches!(outcome, Err(EtcdError::Reload { .. } | EtcdError::Store(_))) {
            self.members.switch_from(member);
        }
        outcome
    }

    async fn follow_member(&self, member: &Member) -> Result<(), EtcdError> {
        self.check_history(member).await?;
        let mut stream = self.open_watch(member, self.store.revision().await?).await?;
        self.sync_status.record_need_of_load(false);
        let mut events: Vec<Event> = Vec::new();
        loop {
            // Cancel safe: a dropped wait has taken nothing from the stream.
            let Ok(message) = timeout(POLL_INTERVAL, stream.message()).await else {
                self.check_lag(&mut stream).await?;
                continue;
            };
            let message = message.during("following the journal")?;
            if let Some(confirmed) = message.as_ref().and_then(progress) {
                self.sync_status.record_confirmed(confirmed);
            }
            self.apply(take_complete(message, &mut events)?).await?;
        }
    }

    /// Loads the list of processes, and checks that the local records are an earlier state of this etcd.
    async fn check_history(&self, member: &Member) -> Result<(), EtcdError> {
        let position = self.known_processes.load(member).await?;
        let (ours, known) = (self.store.revision().await?, self.store.etcd_cluster().await?);
        if known != Some(position.cluster) {
            return Err(EtcdError::Reload {
                reason: "the local records belong to no etcd or to another one".to_owned(),
            });
        }
        if ours > position.revision {
            let (ours, theirs) = (ours.get(), position.revision.get());
            return Err(EtcdError::Reload {
                reason: format!("etcd is at revision {theirs}, but the local records are at {ours}"),
            });
        }
        if !self.has_newest_record(member).await? {
            return Err(EtcdError::Reload { reason: "etcd never had the newest local record".to_owned() });
        }
        self.sync_status.record_common_history(position.revision);
        Ok(())
    }

    /// Returns true if etcd had our newest record at the same revision. An etcd that was restored from a backup has
    /// different revisions since then. A compacted revision cannot be checked.
    async fn has_newest_record(&self, member: &Member) -> Result<bool, EtcdError> {
        let Some((key, at)) = self.store.newest_record().await? else { return Ok(true) };
        match read_at(member, "comparing the newest record", keys::record(&key), at).await {
            Ok(answer) => Ok(answer.kvs().first().is_some_and(|kv| revision(kv.mod_revision()) == at)),
            Err(error) if error.is_compacted() => Ok(true),
            Err(error) => Err(error),
        }
    }

    /// Watches all changes after this revision.
    pub(super) async fn open_watch(&self, member: &Member, after: Revision) -> Result<WatchStream, EtcdError> {
        let options = WatchOptions::new()
            .with_prefix()
            .with_start_revision(to_etcd_revision(Revision::new(after.get() + 1)))
            .with_fragment()
            .with_progress_notify();
        let opening = member.ask("opening the watch", ATTEMPT_TIMEOUT, |client| {
            let mut client = client.watch_client().max_decoding_message_size(MESSAGE_BYTES_MAX);
            async move { client.watch(keys::ROOT, Some(options)).await }
        });
        let stream = opening.await?;
        // etcd accepts a watch that begins exactly at the compacted revision. Before 3.4.36 and 3.5.18, it may omit the
        // deletions of that revision.
        match read_at(member, "checking the history", keys::ROOT.to_owned(), after).await {
            Err(error) if error.is_compacted() => {
                Err(EtcdError::Reload { reason: format!("etcd has compacted revision {after}") })
            }
            answer => answer.map(|_| stream),
        }
    }

    /// Applies complete changes.
    async fn apply(&self, mut complete: Vec<Event>) -> Result<(), EtcdError> {
        let last = complete.last().map_or(Revision::ZERO, revision_of);
        while !complete.is_empty() {
            let until = complete.get(BATCH_EVENTS - 1).map_or(last, revision_of);
            let rest = complete.iter().position(|event| revision_of(event) > until).map(|at| complete.split_off(at));
            self.apply_batch(std::mem::replace(&mut complete, rest.unwrap_or_default())).await?;
        }
        Ok(())
    }

    /// Applies complete changes in one local transaction.
    async fn apply_batch(&self, events: Vec<Event>) -> Result<(), EtcdError> {
        let mut transaction = self.store.begin().await?;
        let mut operations = Vec::new();
        let mut latest = transaction.revision();
        for event in events {
            let at = revision_of(&event);
            if at > latest && !operations.is_empty() {
                transaction.apply(latest, std::mem::take(&mut operations)).await?;
            }
            latest = latest.max(at);
            operations.extend(self.operation(&event));
        }
        if operations.is_empty() {
            // Saves the revision, so that a restart does not ask for changes that etcd has compacted.
            transaction.set_revision(latest).await?;
        } else {
            transaction.apply(latest, operations).await?;
        }
        transaction.commit().await?;
        self.sync_status.record_applied(latest);
        Ok(())
    }

    /// Converts an event to an operation on a record; `None` if it concerns something else, or is not written by this
    /// program.
    fn operation(&self, event: &Event) -> Option<Operation> {
        let kv = event.kv()?;
        let Ok(key) = kv.key_str() else { return ignore_foreign(kv) };
        let Subject::Record(key) = keys::subject(key) else {
            self.known_processes.apply(event);
            return None;
        };
        let effect = match event.event_type() {
            EventType::Put => match kv.value_str() {
                Ok(json) => Effect::Put(json.to_owned()),
                Err(_) => return ignore_foreign(kv),
            },
            EventType::Delete => Effect::Delete,
        };
        Some(Operation { key, expect: Expect::Anything, effect })
    }

    /// Called when nothing arrives although something may be missing. Asks for the progress of the watch first, and
    /// closes the watch if that does not help.
    async fn check_lag(&self, stream: &mut WatchStream) -> Result<(), EtcdError> {
        let lag = self.sync_status.lag();
        if lag > REOPEN_LAG {
            return Err(EtcdError::WatchEnded { reason: format!("nothing arrived for {} s", lag.as_secs()) });
        }
        if lag > PROGRESS_REQUEST_LAG {
            stream.request_progress().await.during("asking for the progress of the watch")?;
        }
        Ok(())
    }

    /// Asks etcd for its quorum and revision at intervals.
    pub(super) async fn poll_status(&self, stop: &CancellationToken) {
        loop {
            let polled = async {
                self.head().await?;
                self.check_alarms().await
            };
            if let Err(error) = polled.await {
                let cause = error_chain(&error);
                tracing::debug!(cause, "etcd does not answer");
            }
            tokio::select! {
                () = sleep(POLL_INTERVAL) => {}
                () = stop.cancelled() => return,
            }
        }
    }

    /// Checks if etcd has raised the alarm NOSPACE.
    async fn check_alarms(&self) -> Result<(), EtcdError> {
        let operation = "looking at its alarms";
        let is_full = match self.members.ask_any(operation, |mut client| async move { client.status().await }).await {
            Ok(status) => status.errors().iter().any(|error| error.contains("NOSPACE")),
            // Some versions show the status and the alarms only to root. During the alarm, etcd refuses every transaction
            // with a put, even in a branch that never runs. This costs more, because it goes through Raft.
            Err(error) if error.is_denied() => {
                let answer = self.members.ask_any(operation, |mut client| async move {
                    client.txn(Txn::new().or_else([TxnOp::put(keys::ROOT, "", None)])).await
                });
                match answer.await {
                    Ok(_) => false,
                    Err(error) if error.is_out_of_space() => true,
                    Err(error) => return Err(error),
                }
            }
            Err(error) => return Err(error),
        };
        self.sync_status.record_space_alarm(is_full);
        Ok(())
    }

    /// The current revision of etcd, confirmed by a quorum.
    pub(super) async fn head(&self) -> Result<Revision, EtcdError> {
        // A linearizable read of a missing key needs a quorum, and its answer contains the revision of the store.
        let answer = self
            .members
            .ask_any("looking at its revision", |mut client| async move { client.get(keys::ROOT, None).await });
        let answer = answer.await.inspect_err(|error| self.sync_status.record_failure(error))?;
        let head = answer.header().map_or(Revision::ZERO, |header| revision(header.revision()));
        self.sync_status.record_answer(head);
        Ok(head)
    }
}

/// Reads a key without its value, as it was at a revision.
async fn read_at(
    member: &Member,
    operation: &'static str,
    key: String,
    at: Revision,
) -> Result<GetResponse, EtcdError> {
    let options = GetOptions::new().with_keys_only().with_revision(to_etcd_revision(at));
    member.ask(operation, ATTEMPT_TIMEOUT, |mut client| async move { client.get(key, Some(options)).await }).await
}

/// The revision up to which the watch has sent everything, if the message is such a report.
fn progress(message: &WatchResponse) -> Option<Revision> {
    let is_report = message.events().is_empty() && !message.created() && !message.canceled();
    message.header().filter(|_| is_report && message.compact_revision() == 0).map(|header| revision(header.revision()))
}

/// Returns the events of all changes that are complete with this message. The events of its last revision stay in
/// `waiting` if they may continue in the next message. Returns an error if the watch has ended.
pub(super) fn take_complete(message: Option<WatchResponse>, waiting: &mut Vec<Event>) -> Result<Vec<Event>, EtcdError> {
    let Some(message) = message else { return Err(EtcdError::WatchEnded { reason: "etcd closed it".to_owned() }) };
    if message.compact_revision() > 0 {
        let reason = format!("etcd has dropped everything before revision {}", message.compact_revision());
        return Err(EtcdError::Reload { reason });
    }
    if message.canceled() {
        return Err(EtcdError::WatchEnded { reason: message.cancel_reason().to_owned() });
    }
    waiting.extend(message.events().iter().cloned());
    let last = waiting.last().map_or(Revision::ZERO, revision_of);
    let complete = waiting.iter().take_while(|event| !message.0.fragment || revision_of(event) < last).count();
    Ok(waiting.drain(..complete).collect())
}

/// Another program wrote a value under our prefix. It must not stop us from following our own records.
pub(super) fn ignore_foreign<T>(kv: &KeyValue) -> Option<T> {
    let key = String::from_utf8_lossy(kv.key());
    tracing::warn!(%key, "ignored a key in etcd that this program did not write: keep other data out of its prefix");
    None
}

pub(super) fn revision_of(event: &Event) -> Revision {
    event.kv().map_or(Revision::ZERO, |kv| revision(kv.mod_revision()))
}
