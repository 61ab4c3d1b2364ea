//! The marker object, which names the installation that owns a prefix.
//!
//! Two installations in one prefix would take each other's blobs for orphans. Every change is first made in the record
//! and then in the marker, and every check reads the marker first. So the owner never sees a newer marker.
//!
//! The record `cluster/layout` and the marker share an owner id and a serial number, which the leader raises. A newer
//! marker therefore exposes metadata that was restored from a backup.

use std::time::Duration;

use futures_util::TryStreamExt as _;
use jiff::Timestamp;
use serde::{Deserialize, Serialize, de::IgnoredAny};
use thiserror::Error;
use tokio::time::{Instant, sleep};
use triton_api::NodeId;
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError, Revision},
    store::{Store, StoreError, Stored},
};
use triton_records::RecordKey;
use triton_ring::bucket::{Bucket, BucketError, Folder};
use triton_s3::STORAGE_MARKER;
use uuid::Uuid;

use super::{BucketRecord, StorageRecord};

/// The object that connects a prefix with the nodes of a move. It loses its meaning when the owner changes.
pub const MOVE_NOTE: &str = "tritontube-move.json";

/// The time in which the commit of another process usually arrives here, and the pause between two checks.
const LAG_MAX: Duration = Duration::from_secs(3);
const LAG_PAUSE: Duration = Duration::from_millis(250);

/// The content of the marker object.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    /// See [`BucketRecord::owner`].
    pub owner: Uuid,
    /// See [`BucketRecord::serial`].
    pub serial: u64,
}

/// The reasons why this installation may not use a prefix. Each text tells the operator what to do.
#[derive(Debug, Error)]
pub enum OwnershipError {
    /// The metadata has a layout of nodes.
    #[error(
        "this installation keeps its videos on storage nodes, not in {0}. Start it with its former --storage, or move \
         the videos with `web-svc move-storage --to {0}`"
    )]
    OnNodes(String),
    /// The metadata names another prefix.
    #[error(
        "this installation keeps its videos in {recorded}, not in {given}. If you have copied all objects there, run \
         `web-svc take-over` with the new --storage"
    )]
    Elsewhere { recorded: String, given: String },
    /// The marker names another owner, or is damaged.
    #[error(
        "{0} belongs to another installation. If this one replaces it, stop the other one and run `web-svc take-over` \
         with the same settings. If the metadata was lost, run `web-svc recover` first. Otherwise choose another prefix"
    )]
    Foreign(String),
    /// The marker is newer than the metadata.
    #[error(
        "{0} was used with newer metadata, so this installation is a restored one or a copy. If it replaces the \
         original, stop that and run `web-svc take-over` with the same settings"
    )]
    Restored(String),
    /// The installation has used the prefix before, and its marker is gone.
    #[error(
        "{0} lacks the object {STORAGE_MARKER}, so it may not be the place that has the videos. Check \
         AWS_ENDPOINT_URL. If only this object was deleted, run `web-svc take-over`"
    )]
    NoMarker(String),
    /// A new installation finds objects of somebody else.
    #[error("{0} already contains other objects. Choose an empty prefix")]
    NotEmpty(String),
    /// A takeover would leave the installation without its content.
    #[error("{0} contains no videos, so there is nothing to take over. Check --storage and AWS_ENDPOINT_URL")]
    NothingThere(String),
    /// A takeover with a mistyped data directory would shut the owner out.
    #[error(
        "this metadata was never used, so {0} would belong to an empty installation. Check --data-dir and --metadata. \
         If you will import or restore the metadata afterwards, add --empty-metadata"
    )]
    UnusedMetadata(String),
    /// The S3 server fails.
    #[error(transparent)]
    Bucket(#[from] BucketError),
    /// The metadata cannot be written.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The metadata cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Claims an empty prefix for a new installation, or checks that the prefix belongs to this one.
pub(super) async fn claim(
    journal: &dyn Journal,
    store: &Store,
    bucket: &Bucket,
    is_alone: bool,
) -> Result<(), OwnershipError> {
    let until = Instant::now() + LAG_MAX;
    loop {
        match try_claim(journal, store, bucket).await {
            // Another process of this installation may be starting, too.
            Err(
                OwnershipError::Foreign(_)
                | OwnershipError::NotEmpty(_)
                | OwnershipError::NoMarker(_)
                | OwnershipError::Journal(JournalError::Conflict { .. }),
            ) if !is_alone && Instant::now() < until => sleep(LAG_PAUSE).await,
            claimed => return claimed,
        }
    }
}

async fn try_claim(journal: &dyn Journal, store: &Store, bucket: &Bucket) -> Result<(), OwnershipError> {
    let address = bucket.address().to_string();
    let has_marker = bucket.read_note::<IgnoredAny>(STORAGE_MARKER).await?.is_some();
    let unused = match StorageRecord::read(store).await?.map(|stored| stored.value) {
        None if !has_marker => Some((BucketRecord::new(address.clone(), 0), true)),
        Some(StorageRecord::Bucket(record)) if !has_marker && record.serial == 0 && record.bucket == address => {
            Some((record, false))
        }
        _ => None,
    };
    if let Some((record, is_new)) = unused {
        if !bucket.is_empty().await? {
            return Err(OwnershipError::NotEmpty(address));
        }
        if is_new {
            commit(journal, Expect::Absent, &record).await?;
        }
        write_marker(bucket, &record).await?;
    }
    let Stored { value: record, revision } = check(journal, store, bucket).await?;
    if record.serial == 0 {
        commit(journal, Expect::At(revision), &BucketRecord { serial: 1, ..record }).await?;
    }
    Ok(())
}

/// Returns the record if the prefix belongs to this installation.
pub async fn check(
    journal: &dyn Journal,
    store: &Store,
    bucket: &Bucket,
) -> Result<Stored<BucketRecord>, OwnershipError> {
    let marker = bucket.read_note::<Marker>(STORAGE_MARKER).await?.map(|note| note.content);
    let (address, until) = (bucket.address().to_string(), Instant::now() + LAG_MAX);
    loop {
        let (record, revision) = match StorageRecord::read(store).await? {
            Some(Stored { value: StorageRecord::Bucket(record), revision }) => (record, revision),
            Some(_) => return Err(OwnershipError::OnNodes(address)),
            None => return Err(OwnershipError::Foreign(address)),
        };
        return match marker {
            _ if record.bucket != address => Err(OwnershipError::Elsewhere { recorded: record.bucket, given: address }),
            None => Err(OwnershipError::NoMarker(address)),
            Some(Some(marker)) if marker.owner == record.owner => {
                // Without etcd, the local records are expected to be old.
                if marker.serial <= record.serial || journal.obstacle().is_some() {
                    Ok(Stored { value: record, revision })
                } else if Instant::now() < until {
                    sleep(LAG_PAUSE).await;
                    continue;
                } else {
                    Err(OwnershipError::Restored(address))
                }
            }
            Some(_) => Err(OwnershipError::Foreign(address)),
        };
    }
}

/// Raises the serial. Returns the present time by the clock of the server, or by ours if that is earlier: a clock that
/// jumps must not expire anything.
pub(crate) async fn renew(journal: &dyn Journal, store: &Store, bucket: &Bucket) -> Result<Timestamp, OwnershipError> {
    let Stored { value: record, revision } = check(journal, store, bucket).await?;
    let record = BucketRecord { serial: record.serial + 1, ..record };
    commit(journal, Expect::At(revision), &record).await?;
    write_marker(bucket, &record).await?;
    let marker = bucket.read_note::<IgnoredAny>(STORAGE_MARKER).await?;
    let marker = marker.ok_or_else(|| OwnershipError::NoMarker(record.bucket))?;
    Ok(marker.written_at.min(Timestamp::now()))
}

/// Makes this installation the owner. A former owner that still runs stops writing within seconds. Returns false if
/// this one was the owner already.
pub async fn take_over(
    journal: &dyn Journal,
    store: &Store,
    bucket: &Bucket,
    accepts_empty_metadata: bool,
) -> Result<bool, OwnershipError> {
    match check(journal, store, bucket).await {
        Ok(_) => return Ok(false),
        Err(
            OwnershipError::Foreign(_)
            | OwnershipError::Restored(_)
            | OwnershipError::Elsewhere { .. }
            | OwnershipError::NoMarker(_),
        ) => {}
        Err(OwnershipError::OnNodes(_)) if has_moved_here(store, bucket).await? => {}
        Err(error) => return Err(error),
    }
    let address = bucket.address().to_string();
    let has_videos = !store.list::<IgnoredAny>("video/", 1).await?.is_empty();
    if has_videos && bucket.list(Folder::Blobs).try_next().await?.is_none() {
        return Err(OwnershipError::NothingThere(address));
    }
    let known = StorageRecord::read(store).await?;
    if known.is_none() && !has_videos && !accepts_empty_metadata {
        return Err(OwnershipError::UnusedMetadata(address));
    }
    let record = BucketRecord::new(address, 1);
    commit(journal, known.map_or(Expect::Absent, |known| Expect::At(known.revision)), &record).await?;
    bucket.delete_note(MOVE_NOTE).await?;
    write_marker(bucket, &record).await?;
    Ok(true)
}

/// Returns true if the nodes in the metadata have moved to this prefix, so the metadata is from before the move.
async fn has_moved_here(store: &Store, bucket: &Bucket) -> Result<bool, OwnershipError> {
    #[derive(Deserialize)]
    struct Moved {
        nodes: Vec<NodeId>,
        in_use: String,
    }
    let Some(moved) = bucket.read_note::<Moved>(MOVE_NOTE).await?.and_then(|note| note.content) else {
        return Ok(false);
    };
    let layout = StorageRecord::read(store).await?.map(|stored| stored.value.into_layout());
    Ok(moved.in_use == "bucket" && layout.is_some_and(|layout| moved.nodes.iter().any(|id| layout.node(*id).is_some())))
}

async fn commit(journal: &dyn Journal, expect: Expect, record: &BucketRecord) -> Result<Revision, JournalError> {
    journal.commit(Change::new().put(RecordKey::layout(), expect, record)?).await
}

async fn write_marker(bucket: &Bucket, record: &BucketRecord) -> Result<(), BucketError> {
    bucket.write_note(STORAGE_MARKER, &Marker { owner: record.owner, serial: record.serial }).await
}
