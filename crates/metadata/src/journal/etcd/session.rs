//! The presence of this process in etcd: a lease, a key that shows that it lives, and its candidacy for leadership.
//!
//! The election follows the recipe of etcd's own `concurrency` package. Every candidate has a key with its lease, and
//! the one with the oldest key is the leader, by the revision at which etcd created it. The watch delivers keys in this
//! order, so a process that sees its own key has seen all older ones, too.
//!
//! Every change of the leader requires that its key still exists. So a leader that hangs and wakes up later can change
//! nothing.

use std::time::Duration;

use etcd_client::{Client, Compare, CompareOp, Error as ClientError, PutOptions, Txn, TxnOp, TxnOpResponse};
use futures_util::FutureExt as _;
use tokio::{
    sync::watch,
    time::{Instant, sleep, sleep_until},
};
use tokio_util::sync::CancellationToken;
use triton_api::rest::cluster::Worker;
use triton_http::error_chain;

use super::{EtcdError, EtcdJournal, keys, known_processes::Candidate, members::ATTEMPT_TIMEOUT};
use crate::journal::Term;

/// A process counts as alive for this many seconds after its last renewal.
const LEASE_SECONDS: i64 = 10;
/// The interval of the renewals.
const RENEW_EVERY: Duration = Duration::from_millis(2500);
/// Without a confirmed renewal for this long, a process stops acting as the leader. This happens before etcd ends the
/// lease: the process counts from the moment of sending, and etcd from the moment of arrival.
const LEASE_TRUSTED: Duration = Duration::from_millis(8500);
/// The pause before the next session. It doubles while sessions fail.
const PAUSE: Duration = Duration::from_millis(250);
const PAUSE_MAX: Duration = Duration::from_secs(2);
/// The minimum time between two updates of this process's description.
const DESCRIBE_EVERY: Duration = Duration::from_secs(1);

/// The part that this process takes in the cluster, and the way in which it learns of its leadership.
pub(super) struct ProcessRole {
    /// The description that it publishes.
    pub(super) own: watch::Receiver<Worker>,
    /// True if it may lead.
    pub(super) is_candidate: bool,
    /// Ends its candidacy for good.
    pub(super) resignation: CancellationToken,
    /// Receives its term while it leads.
    pub(super) term: watch::Sender<Option<Term>>,
}

impl EtcdJournal {
    /// Registers this process until `stop`, then removes it, so that nobody has to wait for its lease to expire.
    pub(super) async fn maintain_session(&self, role: ProcessRole, stop: &CancellationToken) {
        let mut pause = PAUSE;
        while !stop.is_cancelled() {
            let began = Instant::now();
            let Err(error) = Box::pin(self.session(&role, stop)).await else { continue };
            let cause = error_chain(&error);
            if stop.is_cancelled() {
                tracing::debug!(cause, "the session in etcd ended with an error during shutdown");
                return;
            }
            if began.elapsed() > LEASE_TRUSTED {
                pause = PAUSE;
                tracing::warn!(cause, "this process lost its lease in etcd and will register again");
            } else {
                tracing::debug!(cause, "this process could not register in etcd and will try again");
            }
            tokio::select! {
                () = sleep(pause) => {}
                () = stop.cancelled() => {}
            }
            pause = (pause * 2).min(PAUSE_MAX);
        }
    }

    /// Runs one session, from the grant of a lease to its end.
    async fn session(&self, role: &ProcessRole, stop: &CancellationToken) -> Result<(), EtcdError> {
        let renewed = watch::Sender::new(Instant::now());
        let granted = self
            .members
            .ask_any("granting a lease", |mut client| async move { client.lease_grant(LEASE_SECONDS, None).await });
        let lease = granted.await?.id();
        // Each branch ends the session, and none is resumed.
        let outcome = tokio::select! {
            () = stop.cancelled() => Ok(()),
            error = self.renew(lease, &renewed) => Err(error),
            () = expire(renewed.subscribe()) => Err(EtcdError::LeaseLost),
            error = self.describe(role, lease) => Err(error),
            error = self.campaign(role, lease), if role.is_candidate => Err(error),
        };
        role.term.send_replace(None);
        let ended = self.end(lease).await;
        outcome.and(ended)
    }

    /// Renews the lease. Returns when etcd no longer knows it.
    async fn renew(&self, lease: i64, renewed: &watch::Sender<Instant>) -> EtcdError {
        loop {
            sleep(RENEW_EVERY).await;
            let sent = Instant::now();
            let answer = self.members.ask_any("renewing a lease", |mut client| async move {
                match client.lease_keep_alive(lease).await {
                    Ok(_) => Ok(true),
                    Err(ClientError::LeaseKeepAliveError(_)) => Ok(false),
                    Err(error) => Err(error),
                }
            });
            match answer.await {
                Ok(true) => drop(renewed.send_replace(sent)),
                Ok(false) => return EtcdError::LeaseLost,
                Err(error) => tracing::debug!(%error, "a lease could not be renewed"),
            }
        }
    }

    /// Publishes the description of this process after each change. Returns only after an error that a retry cannot
    /// solve.
    async fn describe(&self, role: &ProcessRole, lease: i64) -> EtcdError {
        let mut own = role.own.clone();
        loop {
            let now = own.borrow_and_update().clone();
            match self.write_description(&now, lease).await {
                Ok(()) => {
                    sleep(DESCRIBE_EVERY).await;
                    if own.changed().await.is_err() {
                        // The description cannot change any more, so the published one stays.
                        std::future::pending::<()>().await;
                    }
                }
                Err(error) if error.is_transient() => sleep(PAUSE_MAX).await,
                Err(error) => return error,
            }
        }
    }

    async fn write_description(&self, own: &Worker, lease: i64) -> Result<(), EtcdError> {
        let operation = "describing this process";
        let key = keys::process(&own.id);
        let value = serde_json::to_string(own).map_err(|_| EtcdError::Malformed { operation })?;
        let put = self.members.ask_any(operation, |mut client| {
            let (key, value) = (key.clone(), value.clone());
            async move { client.put(key, value, Some(PutOptions::new().with_lease(lease))).await }
        });
        put.await.map(drop)
    }

    /// Is a candidate except during loads: they can take minutes, and the process would not learn that it is elected.
    async fn campaign(&self, role: &ProcessRole, lease: i64) -> EtcdError {
        let mut is_loading = self.is_loading.subscribe();
        while !role.resignation.is_cancelled() {
            // The sender lives as long as the journal.
            is_loading.wait_for(|is_loading| !is_loading).await.map(drop).ok();
            // Cancel safe: the key of an unfinished candidacy is deleted, too.
            tokio::select! {
                error = self.stand_for_election(role, lease) => return error,
                () = is_loading.wait_for(|is_loading| *is_loading).map(drop) => {}
                () = role.resignation.cancelled() => {}
            }
            role.term.send_replace(None);
            let withdraw = |mut client: Client| async move { client.delete(keys::candidate(lease), None).await };
            if let Err(error) = self.members.ask_any("withdrawing a candidacy", withdraw).await {
                return error;
            }
        }
        std::future::pending().await
    }

    /// Becomes a candidate, leads when it is elected, and returns when its key is gone.
    async fn stand_for_election(&self, role: &ProcessRole, lease: i64) -> EtcdError {
        // The first load can take minutes, and a leader without records does nothing.
        self.sync_status.is_current().wait_for(|is_current| *is_current).await.map(drop).ok();
        let own = loop {
            match self.create_candidacy(lease).await {
                Ok(own) => break own,
                Err(error) if error.is_transient() => sleep(PAUSE).await,
                Err(error) => return error,
            }
        };
        let mut oldest_candidate = self.known_processes.oldest_candidate.subscribe();
        let is_own = |candidate: &Option<Candidate>| candidate.as_ref() == Some(&own);
        // The senders live as long as the journal.
        if oldest_candidate.wait_for(is_own).await.is_ok() {
            tracing::info!("this process is now the leader");
            role.term.send_replace(Some(Term::elected(own.key.clone().into_bytes(), own.create_revision)));
            oldest_candidate.wait_for(|candidate| !is_own(candidate)).await.map(drop).ok();
        }
        EtcdError::LeaseLost
    }

    /// Creates the key of the candidacy, unless an attempt without an answer has already done so.
    async fn create_candidacy(&self, lease: i64) -> Result<Candidate, EtcdError> {
        let operation = "creating a candidacy";
        let (key, process) = (keys::candidate(lease), self.process.to_string());
        let answer = self.members.ask_any(operation, |mut client| {
            let is_new = Compare::create_revision(&*key, CompareOp::Equal, 0);
            let put = TxnOp::put(&*key, &*process, Some(PutOptions::new().with_lease(lease)));
            let request = Txn::new().when([is_new]).and_then([put]).or_else([TxnOp::get(&*key, None)]);
            async move { client.txn(request).await }
        });
        let answer = answer.await?;
        let create_revision = match answer.op_responses().first() {
            Some(TxnOpResponse::Get(found)) => found.kvs().first().map(etcd_client::KeyValue::create_revision),
            _ => answer.header().map(etcd_client::ResponseHeader::revision),
        };
        let create_revision = create_revision.ok_or(EtcdError::Malformed { operation })?;
        Ok(Candidate { create_revision, key, process })
    }

    /// Revokes the lease. This also ends the presence and the leadership of this process.
    async fn end(&self, lease: i64) -> Result<(), EtcdError> {
        let revoked = self
            .members
            .ask("revoking the lease", ATTEMPT_TIMEOUT, |mut client| async move { client.lease_revoke(lease).await });
        revoked.await.map(drop)
    }
}

/// Returns when the lease was not renewed in time.
async fn expire(mut renewed: watch::Receiver<Instant>) {
    loop {
        let end = *renewed.borrow_and_update() + LEASE_TRUSTED;
        // Cancel safe: a timer and a watch.
        tokio::select! {
            () = sleep_until(end) => return,
            changed = renewed.changed() => if changed.is_err() { return },
        }
    }
}
