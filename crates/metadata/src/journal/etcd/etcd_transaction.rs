//! Converts a change to one etcd transaction, and interprets the answer. Pure.

use etcd_client::{Compare, CompareOp, GetOptions, Txn, TxnOp, TxnOpResponse, TxnResponse};
use triton_records::RecordKey;

use super::{keys, receipt::Receipt};
use crate::journal::{Effect, Expect, JournalError, Operation, Revision, Term};

/// The outcome of one attempt to commit a change.
#[derive(Debug)]
pub(super) enum TransactionOutcome {
    /// The change is committed, by this attempt or by an earlier one.
    Committed(Revision),
    /// A condition does not hold. `changed` is the last revision of the record; `None` if it does not exist.
    Conflict { key: RecordKey, changed: Option<Revision> },
    /// The leader's term has ended.
    Deposed,
    /// The receipt differs from the state that this process left, and has another number.
    ReceiptLost { mod_revision: i64 },
    /// The answer is incomplete.
    Malformed,
}

/// Builds the transaction of a change.
pub(super) fn transaction(operations: &[Operation], term: Option<&Term>, receipt: &Receipt<'_>) -> Txn {
    let mut compares = vec![Compare::mod_revision(receipt.key(), CompareOp::Equal, receipt.mod_revision())];
    let mut effects = vec![TxnOp::put(receipt.key(), receipt.change.to_string(), None)];
    let mut reads = vec![TxnOp::get(receipt.key(), None)];
    if let Some(election) = term.and_then(Term::election_key) {
        compares.push(Compare::create_revision(&*election.key, CompareOp::Equal, election.create_revision));
        reads.push(TxnOp::get(&*election.key, Some(GetOptions::new().with_keys_only())));
    }
    for Operation { key, expect, effect } in operations {
        let name = keys::record(key);
        match expect {
            Expect::Anything => {}
            Expect::Absent => compares.push(Compare::mod_revision(&*name, CompareOp::Equal, 0)),
            Expect::At(revision) => {
                compares.push(Compare::mod_revision(&*name, CompareOp::Equal, to_etcd_revision(*revision)));
            }
        }
        if *expect != Expect::Anything {
            reads.push(TxnOp::get(&*name, Some(GetOptions::new().with_keys_only())));
        }
        match effect {
            Effect::Put(json) => effects.push(TxnOp::put(name, &**json, None)),
            Effect::Delete => effects.push(TxnOp::delete(name, None)),
            Effect::Check => {}
        }
    }
    Txn::new().when(compares).and_then(effects).or_else(reads)
}

/// Interprets the answer to [`transaction`].
pub(super) fn transaction_outcome(
    response: &TxnResponse,
    operations: &[Operation],
    term: Option<&Term>,
    receipt: &Receipt<'_>,
) -> TransactionOutcome {
    if response.succeeded() {
        return match response.header() {
            Some(header) => TransactionOutcome::Committed(revision(header.revision())),
            None => TransactionOutcome::Malformed,
        };
    }
    let mut reads = response.op_responses().into_iter();
    let mut read = || match reads.next() {
        Some(TxnOpResponse::Get(found)) => Some(found),
        _ => None,
    };
    let Some(found) = read() else { return TransactionOutcome::Malformed };
    let found = found.kvs().first();
    let mod_revision = found.map_or(0, etcd_client::KeyValue::mod_revision);
    if found.is_some_and(|found| found.value() == receipt.change.to_string().as_bytes()) {
        return TransactionOutcome::Committed(revision(mod_revision));
    }
    if mod_revision != receipt.mod_revision() {
        return TransactionOutcome::ReceiptLost { mod_revision };
    }
    if let Some(election) = term.and_then(Term::election_key) {
        let Some(found) = read() else { return TransactionOutcome::Malformed };
        if found.kvs().first().map(etcd_client::KeyValue::create_revision) != Some(election.create_revision) {
            return TransactionOutcome::Deposed;
        }
    }
    for Operation { key, expect, .. } in operations {
        if *expect == Expect::Anything {
            continue;
        }
        let Some(found) = read() else { return TransactionOutcome::Malformed };
        let changed = found.kvs().first().map(|found| revision(found.mod_revision()));
        if *expect != changed.map_or(Expect::Absent, Expect::At) {
            return TransactionOutcome::Conflict { key: key.clone(), changed };
        }
    }
    TransactionOutcome::Malformed
}

/// The outcome of an attempt to cancel a change.
#[derive(Debug)]
pub(super) enum CancelOutcome {
    /// The change will never be committed; its receipt is at this revision.
    Cancelled(i64),
    /// An earlier attempt had already been committed.
    AlreadyCommitted(Revision),
}

/// Builds a transaction that updates the receipt, so that no earlier attempt with it can be committed any more.
pub(super) fn cancel_transaction(receipt: &Receipt<'_>) -> Txn {
    let compare = Compare::mod_revision(receipt.key(), CompareOp::Equal, receipt.mod_revision());
    let (put, read) = (TxnOp::put(receipt.key(), "", None), TxnOp::get(receipt.key(), None));
    Txn::new().when([compare]).and_then([put]).or_else([read])
}

/// Interprets the answer to [`cancel_transaction`]; `None` if the receipt differs from the state that this process
/// left.
pub(super) fn cancel_outcome(response: &TxnResponse, receipt: &Receipt<'_>) -> Option<CancelOutcome> {
    if response.succeeded() {
        return response.header().map(|header| CancelOutcome::Cancelled(header.revision()));
    }
    let Some(TxnOpResponse::Get(found)) = response.op_responses().into_iter().next() else { return None };
    let found = found.kvs().first().filter(|found| found.value() == receipt.change.to_string().as_bytes())?;
    Some(CancelOutcome::AlreadyCommitted(revision(found.mod_revision())))
}

pub(super) fn revision(mod_revision: i64) -> Revision {
    Revision::new(mod_revision.unsigned_abs())
}

pub(super) fn to_etcd_revision(revision: Revision) -> i64 {
    i64::try_from(revision.get()).unwrap_or(i64::MAX)
}

impl From<super::EtcdError> for JournalError {
    fn from(error: super::EtcdError) -> Self {
        Self::Unreachable(error)
    }
}
