//! The reasons why a move of the storage fails.

use std::{io, path::PathBuf};

use thiserror::Error;
use triton_api::{BlobKey, NodeUrl};
use triton_client::ClientError;
use triton_cluster::in_s3::ownership::OwnershipError;
use triton_http::error_chain;
use triton_metadata::{journal::JournalError, store::StoreError};
use triton_ring::{RingError, bucket::BucketError};

use crate::service::StartError;

/// The number of keys that a message names.
const EXAMPLES_MAX: usize = 5;

/// Each message is a sentence for the operator.
#[derive(Debug, Error)]
pub enum MoveError {
    /// Both sides are nodes, or both are in S3.
    #[error(
        "exactly one of --storage and --to must be an address in S3. To move between nodes, use `tritonctl node add` \
         and `tritonctl node drain`"
    )]
    SameKind,
    /// A process of the installation runs.
    #[error("the installation is running. Stop all web services and workers for the last pass, or add --copy-only")]
    Running,
    /// Running processes could be overlooked.
    #[error("etcd does not say which processes run. Check it, and run this command again")]
    NoEtcd,
    /// The metadata is new.
    #[error("this metadata has never been used. Check --data-dir and --metadata")]
    NoInstallation,
    /// The source belongs to no installation.
    #[error("{0} has never been used, so there is nothing to move. Check --storage and --data-dir")]
    Unused(String),
    /// The nodes are not those of the metadata.
    #[error("these storage nodes do not belong to this installation. Check --storage, --to and --data-dir")]
    OtherNodes,
    /// The target has content of somebody else, or tombstones of an earlier move.
    #[error("{0} is in use or was used before. Choose an empty prefix, or nodes with empty directories")]
    TargetInUse(String),
    /// A copy would bring deleted videos back.
    #[error("the installation has moved already, so there is nothing to copy")]
    AlreadyMoved,
    /// The metadata names the side that the last move has left.
    #[error(
        "this metadata is older than the last move, so nothing was changed. Put back newer metadata. If the videos are in \
         S3, you can also run `web-svc take-over`"
    )]
    OlderMetadata,
    /// Nothing proves that the source is the former storage of this installation.
    #[error("{0} is not the source of the last move, or it was deleted already. Nothing was deleted")]
    NotTheSource(String),
    /// The layout is changing.
    #[error("a rebalance is running. Wait for its end, and run this command again")]
    Rebalancing,
    /// Blobs could be overlooked.
    #[error("the storage node {url} fails: {source}. Start it, and run this command again")]
    Node { url: NodeUrl, source: Box<ClientError> },
    /// A storage fails although the request was repeated.
    #[error("{0}. Run this command again to continue")]
    Blob(#[from] RingError),
    /// The source has no good copy of some blobs.
    #[error(
        "the former storage cannot deliver {}. It stays in use. Delete these videos with `tritonctl video delete \
         --now`, or add --skip-damaged",
        examples(.0)
    )]
    Damaged(Vec<BlobKey>),
    /// The target lacks blobs, or has other content.
    #[error("the new storage has no good copy of {}. Nothing was deleted. Move back, or delete these videos", examples(.0))]
    Unverified(Vec<BlobKey>),
    /// The directory of the embedded node stays.
    #[error("the move is complete, but {} cannot be removed: {source}", dir.display())]
    NodeDirectory { dir: PathBuf, source: io::Error },
    /// The data directory, the embedded node, the bucket or etcd cannot be opened.
    #[error(transparent)]
    Start(#[from] StartError),
    /// The target nodes cannot form a cluster.
    #[error("--to: {}", error_chain(.0))]
    Layout(#[from] triton_cluster::StartError),
    /// The prefix does not belong to the installation.
    #[error(transparent)]
    Ownership(#[from] OwnershipError),
    /// The S3 server fails.
    #[error(transparent)]
    Bucket(#[from] BucketError),
    /// The records cannot be read.
    #[error("{}", error_chain(.0))]
    Store(#[from] StoreError),
    /// The records cannot be written.
    #[error("{}", error_chain(.0))]
    Journal(#[from] JournalError),
}

fn examples(keys: &[BlobKey]) -> String {
    let named = keys.iter().take(EXAMPLES_MAX).map(BlobKey::as_str).collect::<Vec<_>>().join(", ");
    if keys.len() > EXAMPLES_MAX { format!("{named} and further blobs") } else { named }
}
