//! Opens the metadata: the store, the journal, and the membership of the cluster.

use std::sync::Arc;

use tokio_util::sync::CancellationToken;
use triton_api::rest::cluster::Worker;
use triton_metadata::{
    journal::{DiskReserve, Etcd, Journal, SqliteJournal},
    membership::Membership,
    store::{
        Durability, Store,
        catalog_copies::{CatalogCopies, is_unused_copy},
    },
};
use uuid::Uuid;

use super::StartError;
use crate::{
    config::{self, Config, Role},
    operation::closing::close_if_older,
};

/// The parts of this process that need open metadata.
pub(crate) struct Metadata {
    pub(crate) store: Store,
    pub(crate) journal: Arc<dyn Journal>,
    pub(crate) membership: Membership,
    /// The copies of the catalog. With etcd, there is no catalog.
    pub(crate) copies: Option<CatalogCopies>,
    etcd: Option<Etcd>,
}

impl Metadata {
    /// Opens the metadata that `--metadata` names.
    pub(crate) async fn open(config: &Config, process: Uuid, own: Worker) -> Result<Self, StartError> {
        let is_worker = config.role == Some(Role::Worker);
        match config.metadata() {
            config::Metadata::Sqlite(_) if is_worker => Err(StartError::WorkerWithoutEtcd),
            config::Metadata::Sqlite(path) => {
                let reserve = DiskReserve::beside(&path);
                let copies = CatalogCopies::beside(&path, config.clock.clone());
                let is_restored = is_unused_copy(&path);
                copies.before_start().await?;
                let store = Store::open(&path, Durability::Full).await?.with_clock(config.clock.clone());
                let journal = Arc::new(SqliteJournal::new(store.clone()).with_reserve(reserve));
                if is_restored {
                    close_if_older(&store, &*journal, &[], true).await?;
                }
                Ok(Self { store, journal, membership: Membership::alone(own), copies: Some(copies), etcd: None })
            }
            config::Metadata::Etcd(address) => {
                let store =
                    Store::open(&config.etcd_copy_path(), Durability::EtcdCopy).await?.with_clock(config.clock.clone());
                let (settings, is_candidate) = (config.etcd.settings()?, config.role.is_none());
                let etcd = Etcd::join_with(&address, settings, store.clone(), process, own, is_candidate).await?;
                Ok(Self {
                    store,
                    journal: etcd.journal(),
                    membership: etcd.membership(),
                    copies: None,
                    etcd: Some(etcd),
                })
            }
        }
    }

    /// Cancelling this token lets another process lead.
    pub(crate) fn resignation(&self) -> CancellationToken {
        self.etcd.as_ref().map_or_default(Etcd::resignation)
    }

    /// Leaves the cluster and closes the store.
    pub(crate) async fn close(self) {
        if let Some(etcd) = self.etcd {
            etcd.leave().await;
        }
        self.store.close().await;
    }
}
