//! `web-svc recover`: continues with the newest good copy of a lost or damaged catalog, and brings back the videos that
//! only the storage knows.
//!
//! Tombstones tell what was deleted on purpose. The recovery works on a draft, which replaces the catalog last.
#![expect(clippy::result_large_err, reason = "the command fails at most once")]

pub(super) mod at_start;
mod choose_catalog;
mod found_files;
mod mend_records;
mod report;

use std::{
    io,
    path::{Path, PathBuf},
};

use jiff::Timestamp;
use thiserror::Error;
use triton_api::NodeUrl;
use triton_client::{Caller, ClientError};
use triton_http::{error_chain, server::listener::loopback_ip};
use triton_metadata::{
    journal::{Journal, JournalError, SqliteJournal},
    store::{Store, StoreError},
};
use uuid::Uuid;

use self::{
    found_files::Inventory,
    report::{Origin, Report},
};
use crate::{
    config::{self, Config, Storage},
    service::{
        StartError, description, dirs,
        open_metadata::Metadata,
        open_storage::{open_bucket, start_node},
    },
};

/// The reasons why a recovery fails. Each message is a sentence for the operator.
#[derive(Debug, Error)]
pub enum RecoverError {
    /// The data directory, the embedded node or etcd cannot be opened.
    #[error(transparent)]
    Start(#[from] StartError),
    /// A file cannot be read, written or moved.
    #[error("{}: {source}", path.display())]
    File { path: PathBuf, source: io::Error },
    /// With the content of another storage, videos would seem to be deleted.
    #[error("this installation keeps its videos {0}. Run this command with that --storage")]
    OtherStorage(String),
    /// The S3 server fails.
    #[error(transparent)]
    Bucket(#[from] triton_ring::bucket::BucketError),
    /// A blob cannot be asked for its hash.
    #[error(transparent)]
    Blob(#[from] triton_ring::RingError),
    /// No node belongs to an installation.
    #[error("the storage has never been used, so there is nothing to recover. Check --data-dir and --storage")]
    Unused,
    /// Either the copy or this machine has a wrong date, so the newest copy is unknown.
    #[error(
        "the copy {} is dated in the future. Set the clock, or move that file away if a wrong clock has named it",
        .0.display()
    )]
    CopyFromFuture(PathBuf),
    /// The originals of the restore would lose their titles and owners.
    #[error("a restore is not finished here: start web-svc, and repeat `tritonctl backup restore` instead")]
    Restoring,
    /// Videos could be overlooked, or seem shorter than they are.
    #[error(
        "the storage node {url} does not list its content: {source}. Start it, or remove it with `tritonctl node remove --force`"
    )]
    Node { url: NodeUrl, source: Box<ClientError> },
    /// The records cannot be read.
    #[error("{}", error_chain(.0))]
    Store(#[from] StoreError),
    /// The records cannot be written.
    #[error("{}", error_chain(.0))]
    Journal(#[from] JournalError),
}

fn file_error(path: &Path) -> impl FnOnce(io::Error) -> RecoverError {
    move |source| RecoverError::File { path: path.to_owned(), source }
}

/// Recovers the installation, and returns a text for the operator. An interrupted recovery can be repeated.
pub async fn recover(config: &Config) -> Result<String, RecoverError> {
    config.data_dir.metadata().map_err(file_error(&config.data_dir))?;
    dirs::check_user(&config.data_dir)?;
    let _lock = dirs::lock(&config.data_dir)?;
    let inventory = read_inventory(config).await?;
    let report = match config.metadata() {
        config::Metadata::Sqlite(catalog) => recover_catalog(&catalog, inventory, config.clock.now()).await?,
        config::Metadata::Etcd(_) => {
            let process = Uuid::now_v7();
            let metadata = Metadata::open(config, process, description(config, process)).await?;
            let report = mend(&metadata.store, &*metadata.journal, inventory, Origin::Current).await;
            metadata.close().await;
            report?
        }
    };
    Ok(format!("{report}{}", if report.needs_take_over { "" } else { "You can start web-svc now.\n" }))
}

async fn read_inventory(config: &Config) -> Result<Inventory, RecoverError> {
    if let Storage::S3(address) = &config.storage {
        return Inventory::read_bucket(open_bucket(config, address).await?).await;
    }
    let secret = config.secret.load().map_err(StartError::from)?;
    let caller = Caller::untraced(secret.clone()).map_err(StartError::from)?;
    let mut config = config.clone();
    config.node_listen = (loopback_ip(), 0).into();
    let (node, urls) = start_node(&config, &config.storage, secret).await?;
    let inventory = Inventory::read(&caller, &urls).await;
    if let Some(node) = node {
        node.stop().await;
    }
    inventory
}

async fn recover_catalog(catalog: &Path, inventory: Inventory, now: Timestamp) -> Result<Report, RecoverError> {
    let (store, origin) = choose_catalog::open(catalog).await?;
    let report = mend(&store, &SqliteJournal::new(store.clone()), inventory, origin).await;
    store.close().await;
    let mut report = report?;
    if origin != Origin::Current {
        report.replaced = choose_catalog::replace(catalog, now)?;
    }
    Ok(report)
}

async fn mend(
    store: &Store,
    journal: &dyn Journal,
    inventory: Inventory,
    origin: Origin,
) -> Result<Report, RecoverError> {
    let records = mend_records::Records { store, journal, knows_all_files: inventory.is_complete };
    Box::pin(records.mend(inventory, Report { origin, ..Report::default() })).await
}
