//! The state of this process relative to etcd: when etcd last answered, its revision, and the revision that arrived
//! here.

use std::{
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use tokio::{sync::watch, time::Instant};

use super::EtcdError;
use crate::journal::Revision;

/// Without an answer for this long, etcd counts as unavailable. Changes are then refused immediately instead of after a
/// wait.
const UNAVAILABLE_AFTER: Duration = Duration::from_secs(3);
/// A load that gets no answer for this long has lost etcd. It is longer, because the load can fill a slow line.
const LOAD_SILENCE_MAX: Duration = Duration::from_secs(15);
/// A process with a longer lag should not be used to read recent changes of other processes.
const LAG_MAX: Duration = Duration::from_secs(10);

/// The reason why changes are refused when etcd has reached its quota.
const FULL: &str = "etcd has no space left (alarm NOSPACE): videos still play, but nothing can be changed or \
    deleted. Compact and defragment it, or raise --quota-backend-bytes, then run `etcdctl alarm disarm`. \
    docs/run/etcd.md has the steps";

/// The reason why changes are refused when etcd has lost all records.
const LOST: &str = "etcd has lost all records, but this process still has them: videos still play, but nothing can be \
    changed. Restore etcd from a backup. If there is none, run `tritonctl metadata export metadata.jsonl --people` \
    before you delete replica.db";

/// Shared by all tasks that communicate with etcd.
#[derive(Debug)]
pub(super) struct SyncStatus {
    state: Mutex<State>,
    /// The revision up to which the local database has applied the watch.
    applied: watch::Sender<Revision>,
    /// True if nothing is known to be missing here.
    is_current: watch::Sender<bool>,
    /// True while the local records cannot be brought up to date by the watch. Every request reads this.
    needs_load: AtomicBool,
}

#[derive(Debug)]
struct State {
    /// True if the local records are known to be an earlier state of this etcd.
    has_common_history: bool,
    answered_at: Instant,
    /// The last time at which a load has begun or advanced.
    load_advanced_at: Instant,
    /// The remedy if etcd has refused this process since its last answer.
    advice: Option<&'static str>,
    head: Revision,
    /// The revision up to which etcd has sent everything. Missing revisions below it belong to keys outside of the
    /// watch.
    confirmed: Revision,
    /// The time since which something is known to be missing here.
    behind_since: Option<Instant>,
    /// True while the alarm NOSPACE is active. Until an operator disarms it, etcd accepts no changes.
    is_full: bool,
    /// True while etcd lacks all records that this process has.
    has_lost_records: bool,
}

impl SyncStatus {
    pub(super) fn new(applied: Revision) -> Self {
        let state = State {
            has_common_history: false,
            answered_at: Instant::now(),
            load_advanced_at: Instant::now(),
            advice: None,
            head: applied,
            confirmed: applied,
            behind_since: None,
            is_full: false,
            has_lost_records: false,
        };
        Self {
            state: Mutex::new(state),
            applied: watch::Sender::new(applied),
            is_current: watch::Sender::new(false),
            needs_load: AtomicBool::new(false),
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        // Each field is complete in itself, so a panic leaves nothing inconsistent.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records an answer of etcd with a quorum, at this revision.
    pub(super) fn record_answer(&self, head: Revision) {
        let mut state = self.state();
        (state.answered_at, state.advice) = (Instant::now(), None);
        state.head = state.head.max(head);
        self.update_lag(&mut state);
    }

    /// Records that a request has failed at all members.
    pub(super) fn record_failure(&self, error: &EtcdError) {
        let Some(advice) = error.advice() else { return };
        if self.state().advice.replace(advice).is_none() {
            tracing::error!(cause = triton_http::error_chain(error), "cannot use etcd. {advice}");
        }
    }

    /// Records the state of the alarm NOSPACE.
    pub(super) fn record_space_alarm(&self, is_full: bool) {
        let was_full = std::mem::replace(&mut self.state().is_full, is_full);
        if is_full && !was_full {
            tracing::error!("{FULL}");
        }
        metrics::gauge!("triton_etcd_full").set(f64::from(u8::from(is_full)));
    }

    /// Records that the local records are an earlier state of this etcd, which is at this revision.
    pub(super) fn record_common_history(&self, head: Revision) {
        {
            let mut state = self.state();
            (state.has_common_history, state.has_lost_records) = (true, false);
        }
        self.record_answer(head);
    }

    pub(super) fn record_load_progress(&self) {
        self.state().load_advanced_at = Instant::now();
    }

    pub(super) fn record_need_of_load(&self, needs_load: bool) {
        self.record_load_progress();
        self.needs_load.store(needs_load, Ordering::Release);
    }

    /// Returns true if etcd has newer records, which are not loaded yet. Without etcd, the local ones are the best there are.
    pub(super) fn is_outdated(&self) -> bool {
        if !self.needs_load.load(Ordering::Acquire) {
            return false;
        }
        let state = self.state();
        state.answered_at.max(state.load_advanced_at).elapsed() < LOAD_SILENCE_MAX && !state.has_lost_records
    }

    /// Records that etcd has lost all records. Changes are refused until it has records again.
    pub(super) fn record_loss(&self) {
        if !std::mem::replace(&mut self.state().has_lost_records, true) {
            tracing::error!("{LOST}");
        }
    }

    /// Records that everything up to this revision has been applied here.
    pub(super) fn record_applied(&self, revision: Revision) {
        self.applied.send_if_modified(|applied| {
            let grows = revision > *applied;
            *applied = revision.max(*applied);
            grows
        });
        self.update_lag(&mut self.state());
    }

    /// Records that nothing up to this revision is missing here. Kept separate from `applied`, because members before
    /// 3.4.25 may report this a moment too early.
    pub(super) fn record_confirmed(&self, revision: Revision) {
        let mut state = self.state();
        state.confirmed = state.confirmed.max(revision);
        self.update_lag(&mut state);
    }

    /// Records that all records were loaded at this revision, which may be older than the last one applied.
    pub(super) fn restart_at(&self, revision: Revision) {
        {
            let mut state = self.state();
            (state.head, state.confirmed) = (revision, revision);
        }
        self.applied.send_replace(revision);
        self.record_need_of_load(false);
        self.update_lag(&mut self.state());
    }

    fn update_lag(&self, state: &mut State) {
        let applied = state.confirmed.max(*self.applied.borrow());
        let missing = state.head.get().saturating_sub(applied.get());
        state.behind_since = (missing > 0).then(|| state.behind_since.unwrap_or_else(Instant::now));
        self.is_current.send_replace(state.has_common_history && missing == 0);
        #[expect(clippy::cast_precision_loss, reason = "gauges are floating point numbers")]
        metrics::gauge!("triton_journal_lag_revisions").set(missing as f64);
        metrics::gauge!("triton_journal_lag_seconds").set(lag(state).as_secs_f64());
    }

    pub(super) fn is_current(&self) -> watch::Receiver<bool> {
        self.is_current.subscribe()
    }

    pub(super) fn applied(&self) -> watch::Receiver<Revision> {
        self.applied.subscribe()
    }

    /// The time since etcd's last answer, if it is too long.
    pub(super) fn unavailable_for(&self) -> Option<Duration> {
        let since = self.state().answered_at.elapsed();
        (since > UNAVAILABLE_AFTER).then_some(since)
    }

    /// Returns true while etcd refuses changes because it is full.
    pub(super) fn is_full(&self) -> bool {
        self.state().is_full
    }

    /// Returns true while etcd lacks all records that this process has.
    pub(super) fn has_lost_records(&self) -> bool {
        self.state().has_lost_records
    }

    /// The time for which something has been missing here.
    pub(super) fn lag(&self) -> Duration {
        lag(&self.state())
    }

    /// Describes the reason why changes cannot be committed, or do not arrive here.
    pub(super) fn obstacle(&self) -> Option<String> {
        if let Some(since) = self.unavailable_for() {
            if let Some(advice) = self.state().advice {
                return Some(format!("cannot use etcd: videos still play, but nothing can be changed. {advice}"));
            }
            return Some(format!(
                "etcd has not answered, or has had no quorum, for {} s: videos still play, but nothing can be changed",
                since.as_secs()
            ));
        }
        if self.is_full() {
            return Some(FULL.to_owned());
        }
        if self.has_lost_records() {
            return Some(LOST.to_owned());
        }
        let lag = self.lag();
        (lag > LAG_MAX).then(|| format!("this process is {} s behind the metadata journal", lag.as_secs()))
    }
}

fn lag(state: &State) -> Duration {
    state.behind_since.map_or_default(|since| since.elapsed())
}
