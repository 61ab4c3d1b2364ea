//! The journal of a cluster: changes go through etcd, and every process follows them into its local database.
//!
//! A change is one etcd transaction that compares the revisions of its records ([`etcd_transaction`]). It is sent until
//! it gets an answer, and committed once even if it is sent several times ([`receipt`]). Every process watches all
//! changes and applies them to its own database, together with the reached revision ([`follow`]). If a process was
//! disconnected for longer than etcd keeps its history, it loads all records again ([`load`]). Queries use the local
//! database only, so they work without etcd.
//!
//! Presence and leadership are keys with a lease ([`session`], [`known_processes`]). The leader compacts the history
//! ([`upkeep`]).
//!
//! A commit returns after its change has arrived in the local database, so writers read their own changes. After a
//! conflict, the database already has the winner's record. Changes get a 503 while etcd has no quorum, is full or has
//! lost all records.

mod address;
mod commit;
mod connector;
mod error;
mod etcd_transaction;
mod follow;
mod key_cursor;
mod keys;
mod known_processes;
mod load;
mod members;
mod receipt;
mod receipt_cleaner;
mod session;
mod settings;
mod sync_status;
mod upkeep;

use std::{pin::pin, sync::Arc, time::Duration};

use etcd_client::{Compare, CompareOp, DeleteOptions, Txn, TxnOp};
use futures_util::{FutureExt, future::BoxFuture};
use tokio::{sync::watch, time::timeout};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_api::rest::cluster::Worker;
use triton_http::{background, error_chain};
use uuid::Uuid;

pub use address::{EtcdAddress, EtcdAddressError};
pub use error::EtcdError;
pub use settings::{EtcdSettings, EtcdTls, EtcdUser};
pub use upkeep::{EtcdCondition, EtcdMembers, EtcdSpace};

use self::{
    known_processes::KnownProcesses, members::Members, receipt::Receipts, receipt_cleaner::ReceiptCleaner,
    session::ProcessRole, sync_status::SyncStatus, upkeep::Upkeep,
};
use super::{Change, Journal, JournalError, Revision, Term};
use crate::{membership::Membership, store::Store};

/// The longest wait for an etcd that does not answer, if the store has no records to work with.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// The same, if the store has records.
const RESTART_TIMEOUT: Duration = Duration::from_secs(6);
/// The pause between two requests to an etcd that does not answer yet.
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

/// A journal that commits through etcd.
pub struct EtcdJournal {
    process: Uuid,
    members: Members,
    store: Store,
    sync_status: SyncStatus,
    receipts: Receipts,
    known_processes: KnownProcesses,
    /// True while all records are being loaded.
    is_loading: watch::Sender<bool>,
}

/// The connection of this process to the cluster: the journal, the membership, and their background tasks.
pub struct Etcd {
    journal: Arc<EtcdJournal>,
    membership: Membership,
    /// Ends the presence of this process, and its leadership.
    presence: CancellationToken,
    resignation: CancellationToken,
    /// Stops following the journal.
    following: CancellationToken,
    tasks: TaskTracker,
}

impl Etcd {
    /// Like [`Self::join_with`], with the default settings.
    pub async fn join(
        address: &EtcdAddress,
        store: Store,
        process: Uuid,
        own: Worker,
        is_candidate: bool,
    ) -> Result<Self, EtcdError> {
        Self::join_with(address, EtcdSettings::default(), store, process, own, is_candidate).await
    }

    /// Joins the processes that share an etcd. From now on the store follows it.
    ///
    /// Waits until the store is up to date. If etcd does not answer, a store that has followed it before is enough to
    /// play, list and search videos.
    ///
    /// # Errors
    /// [`EtcdError::Unavailable`] if etcd does not answer and the store has never followed it, and the reason if
    /// it refuses such a process. [`EtcdError::File`] if a file of the settings cannot be used.
    pub async fn join_with(
        address: &EtcdAddress,
        settings: EtcdSettings,
        store: Store,
        process: Uuid,
        own: Worker,
        is_candidate: bool,
    ) -> Result<Self, EtcdError> {
        let members = Members::new(address, &settings).await?;
        let sync_status = SyncStatus::new(store.revision().await?);
        let (receipts, known_processes) = (Receipts::new(process), KnownProcesses::new());
        let is_loading = watch::Sender::new(false);
        let journal =
            Arc::new(EtcdJournal { process, members, store, sync_status, receipts, known_processes, is_loading });
        let (own, term) = (watch::Sender::new(own), watch::Sender::new(None));
        let resignation = CancellationToken::new();
        let role =
            ProcessRole { own: own.subscribe(), is_candidate, resignation: resignation.clone(), term: term.clone() };
        let (processes, leader) = (&journal.known_processes.processes, &journal.known_processes.leader);
        let condition = watch::Sender::new(EtcdCondition::default());
        let membership =
            Membership::in_cluster(own, processes.subscribe(), leader.subscribe(), term, condition.subscribe());
        let upkeep = Upkeep::new(Arc::clone(&journal), settings, role.term.subscribe(), condition);
        let (presence, following) = (CancellationToken::new(), CancellationToken::new());
        let tasks = TaskTracker::new();
        let etcd = Self { journal, membership, presence, resignation, following, tasks };
        etcd.spawn(role, upkeep);
        let has_records = etcd.journal.store.etcd_cluster().await?.is_some();
        match etcd.journal.catch_up(has_records).await {
            Ok(()) => {}
            // The reason was logged already.
            Err(_) if etcd.journal.sync_status.has_lost_records() => {}
            Err(error) if has_records => {
                let cause = error_chain(&error);
                tracing::warn!(
                    cause,
                    "starting without etcd: videos play as last known, but nothing can be changed until etcd answers"
                );
            }
            Err(error) => {
                etcd.leave().await;
                return Err(error);
            }
        }
        Ok(etcd)
    }

    fn spawn(&self, role: ProcessRole, upkeep: Upkeep) {
        self.tasks.spawn(background::run(upkeep, self.following.clone()));
        let (journal, stop) = (Arc::clone(&self.journal), self.following.clone());
        self.tasks.spawn(async move { journal.follow(&stop).await }.boxed());
        let (journal, stop) = (Arc::clone(&self.journal), self.following.clone());
        self.tasks.spawn(async move { journal.poll_status(&stop).await }.boxed());
        let cleaner = ReceiptCleaner::new(Arc::clone(&self.journal), role.term.subscribe());
        self.tasks.spawn(background::run(cleaner, self.following.clone()));
        let (journal, stop) = (Arc::clone(&self.journal), self.presence.clone());
        self.tasks.spawn(
            async move {
                journal.maintain_session(role, &stop).await;
                if let Err(error) = journal.clear_receipts(&journal.receipts.prefix(), None).await {
                    tracing::debug!(%error, "the receipts of this process stay until the leader clears them");
                }
            }
            .boxed(),
        );
    }

    /// The journal.
    pub fn journal(&self) -> Arc<EtcdJournal> {
        Arc::clone(&self.journal)
    }

    /// The living processes and the leader.
    pub fn membership(&self) -> Membership {
        self.membership.clone()
    }

    /// Cancelling this token ends the candidacy and the leadership of this process. It stays a member.
    pub fn resignation(&self) -> CancellationToken {
        self.resignation.clone()
    }

    /// Leaves the cluster, so that the other processes know immediately that this one is gone.
    pub async fn leave(&self) {
        self.presence.cancel();
        self.following.cancel();
        self.tasks.close();
        self.tasks.wait().await;
    }
}

impl EtcdJournal {
    /// Waits until the store has everything that etcd had at the time of the call. It waits for as long as etcd
    /// answers, because loading all records can take minutes, and older ones may allow more than the present ones.
    async fn catch_up(&self, has_records: bool) -> Result<(), EtcdError> {
        let max_wait = if has_records { RESTART_TIMEOUT } else { START_TIMEOUT };
        let mut caught_up = pin!(async {
            let mut attempts = 0;
            while let Err(error) = self.head().await {
                if error.advice().is_some() {
                    return Err(error);
                }
                if attempts == 0 {
                    let cause = error_chain(&error);
                    tracing::warn!(cause, "etcd does not answer yet: waiting up to {} s", max_wait.as_secs());
                }
                attempts += 1;
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
            // The sender lives as long as `self`, so the wait cannot fail.
            self.sync_status.is_current().wait_for(|is_current| *is_current).await.map(drop).ok();
            Ok(())
        });
        loop {
            if let Ok(outcome) = timeout(max_wait, &mut caught_up).await {
                return outcome;
            }
            let is_silent = self.sync_status.unavailable_for().is_some_and(|since| since >= max_wait);
            if (is_silent && !self.sync_status.is_outdated()) || self.sync_status.has_lost_records() {
                return Err(EtcdError::Unavailable { since: max_wait });
            }
            tracing::warn!("still loading the records from etcd. If this does not end, check the disk's free space");
        }
    }

    /// Deletes the receipts with this prefix. If a term is given, deletes them only while it lasts.
    async fn clear_receipts(&self, prefix: &str, term: Option<&Term>) -> Result<(), EtcdError> {
        let fence = term
            .and_then(Term::election_key)
            .map(|election| Compare::create_revision(&*election.key, CompareOp::Equal, election.create_revision));
        let delete = TxnOp::delete(prefix, Some(DeleteOptions::new().with_prefix()));
        let request = Txn::new().when(fence.into_iter().collect::<Vec<_>>()).and_then([delete]);
        let cleared = self
            .members
            .ask("clearing receipts", members::ATTEMPT_TIMEOUT, |mut client| async move { client.txn(request).await });
        cleared.await.map(drop)
    }
}

impl Journal for EtcdJournal {
    fn commit(&self, change: Change) -> BoxFuture<'_, Result<Revision, JournalError>> {
        self.commit_now(change).boxed()
    }

    fn obstacle(&self) -> Option<String> {
        self.sync_status.obstacle()
    }

    fn is_outdated(&self) -> bool {
        self.sync_status.is_outdated()
    }
}
