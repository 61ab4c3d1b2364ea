//! Commits a change through etcd exactly once, even if it has to be sent several times.

use std::time::Duration;

use tokio::time::{Instant, sleep, timeout};

use super::{
    EtcdError, EtcdJournal,
    etcd_transaction::{
        self, CancelOutcome, TransactionOutcome, cancel_outcome, cancel_transaction, transaction, transaction_outcome,
    },
    members::ATTEMPT_TIMEOUT,
    receipt::Receipt,
};
use crate::journal::{Change, JournalError, Operation, Revision, Term};

/// The longest time for all attempts at a change. It covers an etcd election and, before it, a member that hangs.
const COMMIT_TIMEOUT: Duration = Duration::from_secs(6);
/// The pause before the next attempt. It doubles each time.
const PAUSE: Duration = Duration::from_millis(25);
const PAUSE_MAX: Duration = Duration::from_millis(400);
/// The longest wait until a committed change arrives in the local store.
const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(10);
/// The longest wait until the change that caused a conflict arrives in the local store, so that the caller can decide
/// again.
const CONFLICT_TIMEOUT: Duration = Duration::from_secs(1);

impl EtcdJournal {
    pub(super) async fn commit_now(&self, change: Change) -> Result<Revision, JournalError> {
        let term = change.term().cloned();
        let operations = change.into_operations()?;
        if let Some(since) = self.sync_status.unavailable_for() {
            return Err(EtcdError::Unavailable { since }.into());
        }
        if self.sync_status.is_full() {
            return Err(EtcdError::Full.into());
        }
        if self.sync_status.has_lost_records() {
            return Err(EtcdError::RecordsLost.into());
        }
        let began = Instant::now();
        let receipt = timeout(COMMIT_TIMEOUT, self.receipts.acquire()).await.map_err(|_| EtcdError::Busy)?;
        let (revision, outcome) = self.send(&operations, term.as_ref(), receipt, began + COMMIT_TIMEOUT).await?;
        if let Some(revision) = revision {
            let max_wait = if outcome.is_ok() { ARRIVAL_TIMEOUT } else { CONFLICT_TIMEOUT };
            let arrived = self.wait_until_applied(revision, max_wait).await;
            if outcome.is_ok() && !arrived {
                return Err(JournalError::Lagging { revision });
            }
        }
        metrics::histogram!("triton_journal_commit_seconds").record(began.elapsed().as_secs_f64());
        outcome
    }

    /// Sends the transaction until it gets an answer. Returns the outcome, and the revision at which it is visible.
    async fn send(
        &self,
        operations: &[Operation],
        term: Option<&Term>,
        mut receipt: Receipt<'_>,
        deadline: Instant,
    ) -> Result<(Option<Revision>, Result<Revision, JournalError>), JournalError> {
        let mut pause = PAUSE;
        let mut is_repeated = false;
        loop {
            let request = transaction(operations, term, &receipt);
            let wait = ATTEMPT_TIMEOUT.min(deadline.saturating_duration_since(Instant::now()));
            let answer =
                self.members.ask("committing a change", wait, |mut client| async move { client.txn(request).await });
            let response = match answer.await {
                Ok(response) => response,
                // etcd may have committed the change that filled it, so the receipt is dropped.
                Err(error) if error.is_out_of_space() => {
                    self.sync_status.record_space_alarm(true);
                    return Err(EtcdError::Full.into());
                }
                Err(error) if error.is_transient() && Instant::now() + pause < deadline => {
                    is_repeated = true;
                    sleep(pause).await;
                    pause = (pause * 2).min(PAUSE_MAX);
                    continue;
                }
                // The state of the receipt is unknown now, so it is dropped instead of reused.
                Err(error) => return Err(error.into()),
            };
            let head = response.header().map_or(Revision::ZERO, |header| etcd_transaction::revision(header.revision()));
            self.sync_status.record_answer(head);
            let previous_mod_revision = receipt.mod_revision();
            return match transaction_outcome(&response, operations, term, &receipt) {
                TransactionOutcome::Committed(revision) => {
                    receipt.release(etcd_transaction::to_etcd_revision(revision));
                    Ok((Some(revision), Ok(revision)))
                }
                TransactionOutcome::Conflict { key, changed } => {
                    if is_repeated {
                        match self.cancel(&receipt).await? {
                            CancelOutcome::Cancelled(revision) => receipt.release(revision),
                            CancelOutcome::AlreadyCommitted(revision) => {
                                receipt.release(etcd_transaction::to_etcd_revision(revision));
                                return Ok((Some(revision), Ok(revision)));
                            }
                        }
                    } else {
                        receipt.release(previous_mod_revision);
                    }
                    // After a deletion, the record has no revision any more. The revision of the whole store is an
                    // upper bound.
                    Ok((Some(changed.unwrap_or(head)), Err(JournalError::Conflict { key })))
                }
                TransactionOutcome::Deposed => {
                    receipt.release(previous_mod_revision);
                    Ok((None, Err(JournalError::Deposed)))
                }
                TransactionOutcome::ReceiptLost { .. } if is_repeated => Err(EtcdError::OutcomeUnknown.into()),
                TransactionOutcome::ReceiptLost { mod_revision } => {
                    receipt = receipt.with_mod_revision(mod_revision);
                    is_repeated = true;
                    continue;
                }
                TransactionOutcome::Malformed => Err(EtcdError::Malformed { operation: "committing a change" }.into()),
            };
        }
    }

    /// Makes sure that no earlier attempt with this receipt can be committed from now on. An attempt without an answer
    /// may still be on its way, and its conditions may hold when it arrives.
    async fn cancel(&self, receipt: &Receipt<'_>) -> Result<CancelOutcome, JournalError> {
        let request = cancel_transaction(receipt);
        let answer = self
            .members
            .ask("cancelling a change", ATTEMPT_TIMEOUT, |mut client| async move { client.txn(request).await });
        cancel_outcome(&answer.await?, receipt).ok_or_else(|| EtcdError::OutcomeUnknown.into())
    }

    /// Waits until everything up to the revision has arrived here. Returns false after `max_wait`.
    async fn wait_until_applied(&self, revision: Revision, max_wait: Duration) -> bool {
        let mut applied = self.sync_status.applied();
        let arrived = applied.wait_for(|applied| *applied >= revision);
        matches!(timeout(max_wait, arrived).await, Ok(Ok(_)))
    }
}
