//! Keeps etcd within its quota. Every process measures the members and warns, and the leader compacts the history.
//!
//! Nothing here defragments. That blocks a member and needs free disk space, so an operator chooses the time.

mod compaction;
mod condition;
mod member_count;

use std::{sync::Arc, time::Duration};

use etcd_client::GetOptions;
use futures_util::future::join_all;
use tokio::{
    sync::watch,
    time::{Instant, sleep_until},
};
use tokio_util::sync::CancellationToken;
use triton_http::{background::BackgroundWork, error_chain};

pub use self::{
    condition::{EtcdCondition, EtcdSpace},
    member_count::EtcdMembers,
};

use self::{compaction::History, condition::MemberReport};
use super::{
    EtcdError, EtcdJournal, EtcdSettings,
    etcd_transaction::to_etcd_revision,
    keys,
    members::{ATTEMPT_TIMEOUT, Member},
};
use crate::journal::{Revision, Term};

/// The longest wait until etcd has accepted a compaction. It frees the space later.
const COMPACTION_TIMEOUT: Duration = Duration::from_secs(20);
/// etcd counts all keys of a range, even if only one is requested.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(5);
/// History is overdue after this many times its set age. The periodic compaction of etcd keeps up to twice its period.
const OVERDUE_FACTOR: u32 = 3;

/// Checks etcd at intervals.
pub(super) struct Upkeep {
    journal: Arc<EtcdJournal>,
    settings: EtcdSettings,
    term: watch::Receiver<Option<Term>>,
    condition: watch::Sender<EtcdCondition>,
    /// Every process takes samples, so that a new leader knows the age of revisions.
    history: History,
    started_at: Instant,
    next_check_at: Instant,
    has_failed: bool,
    /// True if the history is spared for other programs. It stays true, because deleted keys have a history, too.
    is_shared: bool,
}

impl BackgroundWork for Upkeep {
    const NAME: &'static str = "check and compact etcd";

    async fn wait(&mut self) {
        sleep_until(self.next_check_at).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        // Cancel safe: a compaction may be repeated or left out.
        stop.run_until_cancelled(Box::pin(self.check())).await;
        self.next_check_at = Instant::now() + self.settings.check_interval;
    }
}

impl Upkeep {
    pub(super) fn new(
        journal: Arc<EtcdJournal>,
        settings: EtcdSettings,
        term: watch::Receiver<Option<Term>>,
        condition: watch::Sender<EtcdCondition>,
    ) -> Self {
        let (history, now) = (History::default(), Instant::now());
        Self {
            journal,
            settings,
            term,
            condition,
            history,
            started_at: now,
            next_check_at: now,
            has_failed: false,
            is_shared: false,
        }
    }

    async fn check(&mut self) {
        let condition = self.measure().await;
        let Some(space) = condition.space else { return };
        let lacks_compaction = self.condition.borrow().lacks_compaction;
        self.publish(EtcdCondition { lacks_compaction, ..condition }, space);
        let Some(keep) = self.settings.history else { return };
        let head = match self.journal.head().await {
            Ok(head) => head,
            Err(error) => return tracing::warn!(cause = error_chain(&error), "cannot read the revision of etcd"),
        };
        self.history.record(self.started_at.elapsed(), head, space.used_bytes);
        let is_full = self.journal.sync_status.is_full();
        let may_compact = is_full || space.is_almost_full() || self.owns_history().await;
        let is_leader = self.term.borrow().is_some();
        if let Some(revision) = self.history.due(keep, space, is_full).filter(|_| is_leader && may_compact) {
            let outcome = self.compact(revision).await;
            if let Err(error) = &outcome
                && !self.has_failed
            {
                let cause = error_chain(error);
                tracing::warn!(
                    cause,
                    "cannot compact etcd: if this lasts, start it with --auto-compaction-retention 1h"
                );
            }
            self.has_failed = outcome.is_err();
        }
        if let Ok(lacks_compaction) = self.lacks_compaction(keep).await {
            self.condition.send_modify(|condition| condition.lacks_compaction = lacks_compaction);
        }
    }

    async fn measure(&self) -> EtcdCondition {
        let members = self.journal.members.all();
        let answers = join_all(members.iter().map(|member| self.report(member))).await;
        let silent = members.iter().zip(&answers).filter(|(_, answer)| answer.is_none());
        let silent = silent.map(|(member, _)| member.url.clone()).collect();
        let reports: Vec<MemberReport> = answers.into_iter().flatten().collect();
        let total = self.count_voters().await.unwrap_or(members.len());
        EtcdCondition { members: EtcdMembers::of(total, &reports, silent), ..EtcdCondition::of(&reports) }
    }

    async fn count_voters(&self) -> Result<usize, EtcdError> {
        let list =
            self.journal.members.ask_any("listing its members", |mut client| async move { client.member_list().await });
        Ok(list.await?.members().iter().filter(|member| !member.is_learner()).count())
    }

    /// Returns true if the operator has asked for compactions, or if etcd provably has no keys of other programs.
    async fn owns_history(&mut self) -> bool {
        if self.settings.spares_shared_history && !self.is_shared {
            self.is_shared = match self.has_other_keys().await {
                Ok(has_other_keys) => has_other_keys,
                Err(error) if error.is_denied() => true,
                Err(_) => return false,
            };
        }
        !self.is_shared
    }

    async fn has_other_keys(&self) -> Result<bool, EtcdError> {
        let operation = "looking for the keys of other programs";
        Ok(self.finds_key(operation, "\0", GetOptions::new().with_range(keys::ROOT)).await?
            || self.finds_key(operation, keys::AFTER_ROOT, GetOptions::new().with_from_key()).await?)
    }

    /// Tries to read a revision that should be gone. So every process notices that etcd refuses the leader, and none
    /// complains about an etcd that compacts itself.
    async fn lacks_compaction(&self, keep: Duration) -> Result<bool, EtcdError> {
        let overdue = self.history.replaced_before(OVERDUE_FACTOR * (keep + self.settings.check_interval));
        let first = (self.is_shared || self.has_failed).then_some(Revision::new(1));
        let Some(revision) = overdue.or(first) else { return Ok(false) };
        let options = GetOptions::new().with_revision(to_etcd_revision(revision));
        match self.finds_key("looking at its history", keys::ROOT, options).await {
            Err(error) if error.is_compacted() => Ok(false),
            answer => answer.map(|_| true),
        }
    }

    async fn finds_key(
        &self,
        operation: &'static str,
        key: &'static str,
        options: GetOptions,
    ) -> Result<bool, EtcdError> {
        let options = options.with_keys_only().with_limit(1);
        let answer = self
            .journal
            .members
            .ask(operation, SEARCH_TIMEOUT, |mut client| async move { client.get(key, Some(options)).await });
        Ok(!answer.await?.kvs().is_empty())
    }

    /// Prefers the metrics. Only they have the quota before etcd 3.6, and newer versions show the status only to root.
    async fn report(&self, member: &Member) -> Option<MemberReport> {
        if let Some(report) = member.metrics().await.and_then(|text| MemberReport::from_metrics(&text)) {
            return Some(report);
        }
        let status = member.ask("reading its size", ATTEMPT_TIMEOUT, |mut client| async move { client.status().await });
        let status = status.await.ok()?;
        let space = EtcdSpace {
            file_bytes: status.db_size().unsigned_abs(),
            used_bytes: status.raft_used_db_size().unsigned_abs(),
            quota_bytes: self.settings.quota_bytes,
        };
        Some(MemberReport { space, version: status.version().to_owned(), active_peers: None })
    }

    #[expect(clippy::cast_precision_loss, reason = "gauges are floating point numbers")]
    fn publish(&self, condition: EtcdCondition, space: EtcdSpace) {
        metrics::gauge!("triton_etcd_database_bytes").set(space.file_bytes as f64);
        metrics::gauge!("triton_etcd_used_bytes").set(space.used_bytes as f64);
        metrics::gauge!("triton_etcd_quota_bytes").set(space.quota_bytes as f64);
        metrics::gauge!("triton_etcd_members").set(condition.members.total as f64);
        metrics::gauge!("triton_etcd_members_answering").set(condition.members.answering as f64);
        let warnings_of = |one: &EtcdCondition| [one.space_warning(), one.version_warning(), one.members.warning()];
        let warnings = warnings_of(&condition);
        let before = self.condition.send_replace(condition);
        for pair in warnings_of(&before).into_iter().zip(warnings) {
            if let (None, Some(warning)) = pair {
                tracing::warn!("{warning}");
            }
        }
    }

    /// Needs no fence: a compaction by a former leader only drops history that is old enough.
    async fn compact(&mut self, revision: Revision) -> Result<(), EtcdError> {
        if !self.history.is_compacted(revision) {
            let answer =
                self.journal.members.ask("compacting its history", COMPACTION_TIMEOUT, |mut client| async move {
                    client.compact(to_etcd_revision(revision), None).await
                });
            match answer.await {
                Ok(_) => metrics::counter!("triton_etcd_compactions_total").increment(1),
                // etcd itself, an operator or a former leader was faster.
                Err(error) if error.is_compacted() => {}
                Err(error) => return Err(error),
            }
        }
        self.history.record_compaction(revision);
        Ok(())
    }
}
