//! The blob store on one disk. All functions block, so call them on a blocking thread.

mod disk;
mod error;
mod format;
mod get;
mod index;
mod inventory;
mod known_layout;
mod known_watermark;
mod orphan_files;
mod peer_uptimes;
mod put;
mod quarantine;
mod remove;
mod suspect;
#[cfg(test)]
mod tests;
mod uptime;
mod verify_blobs;
mod withheld_keys;

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
};

use triton_api::{
    NodeId, PartitionId,
    rest::{
        layout::{LayoutRecord, PARTITIONS},
        storage::{DiskState, NodeInfo},
    },
};

pub use disk::data_dir::erase;
pub use error::{OpenError, StoreError};
pub use format::offline::blob_file;
pub(crate) use get::{BlobFile, OpenBlob};
pub(crate) use index::{Entry, PartitionDir, Pass};
pub(crate) use inventory::PAGE_ENTRIES_MAX;
pub(crate) use known_layout::LearnError;
pub use peer_uptimes::accept_old_content;
pub(crate) use put::{COMMIT_FILES_MAX, IncomingBlob, SealedBlob, Stored, WriteConditions};
pub(crate) use remove::tombstones::exceeds_ttl;
pub(crate) use suspect::UnreadableCopy;
pub(crate) use verify_blobs::Checked;

use disk::data_dir::DataDir;
use disk::file_system::{FileSystem, OsFileSystem};
use disk::throttle::Throttle;
use index::listing_cache::ListingCache;
use inventory::partition_ledger::Ledger;
use known_layout::KnownLayout;

/// A blob store. Clones share the same store. Its directory stays locked until the last clone is dropped.
#[derive(Debug, Clone)]
pub(crate) struct Store(Arc<Inner>);

#[derive(Debug)]
pub(crate) struct Inner {
    dir: DataDir,
    disk: Arc<disk::Disk>,
    layout: KnownLayout,
    watermark: known_watermark::KnownWatermark,
    ledger: Ledger,
    /// True if a read has missed since the counts were last compared with the files.
    has_missed: AtomicBool,
    scrub: Mutex<verify_blobs::ScrubState>,
    quarantined: AtomicU64,
    orphans: AtomicU64,
    suspects: suspect::Suspects,
    temporaries: AtomicU64,
    listings: ListingCache,
    /// Slows upkeep down while there are viewers.
    pub(crate) throttle: Throttle,
    withheld: withheld_keys::Withheld,
    uptime: uptime::Uptime,
    peers: peer_uptimes::PeerUptimes,
}

impl std::ops::Deref for Store {
    type Target = Inner;

    fn deref(&self) -> &Inner {
        &self.0
    }
}

impl Store {
    /// Opens the data directory at `root`, or creates it. The time this takes does not grow with the number of blobs:
    /// see [`Self::count_for`]. Keeps `reserve_bytes` of the disk free. The default is 1% of the disk, at most 1 GiB.
    pub(crate) fn open(root: &Path, reserve_bytes: Option<u64>) -> Result<Self, OpenError> {
        Self::open_on(Arc::new(OsFileSystem), root, reserve_bytes)
    }

    /// Like [`Self::open`], on a file system that the caller chooses. Tests use it to inject faults and record calls.
    pub(crate) fn open_on(
        files: Arc<dyn FileSystem>,
        root: &Path,
        reserve_bytes: Option<u64>,
    ) -> Result<Self, OpenError> {
        let dir = DataDir::open(root, files, reserve_bytes)?;
        let (layout, uptime) = (KnownLayout::open(&dir.disk)?, uptime::Uptime::open(&dir.disk)?);
        let peers = peer_uptimes::PeerUptimes::open(&dir.disk)?;
        let orphans = dir.disk.list(Path::new(disk::data_dir::ORPHANS))?.len() as u64;
        let quarantined = dir.disk.list(Path::new(disk::data_dir::QUARANTINE))?.len() as u64;
        let store = Self(Arc::new(Inner {
            disk: Arc::clone(&dir.disk),
            watermark: known_watermark::KnownWatermark::open(&dir.disk)?,
            dir,
            layout,
            ledger: Ledger::new(),
            has_missed: AtomicBool::new(false),
            scrub: Mutex::default(),
            quarantined: AtomicU64::new(quarantined),
            orphans: AtomicU64::new(orphans),
            suspects: suspect::Suspects::default(),
            temporaries: AtomicU64::new(0),
            listings: ListingCache::new(),
            throttle: Throttle::default(),
            withheld: withheld_keys::Withheld::default(),
            uptime,
            peers,
        }));
        let recovered = store.finish_deletes().and_then(|()| store.load_ledger()).and_then(|()| store.load_scrub());
        recovered.map_err(OpenError::Recover)?;
        Ok(store)
    }

    /// Creates the directories of all partitions in advance, so that no write has to.
    pub(crate) fn create_partition_dirs(&self) -> Result<(), StoreError> {
        if self.disk.is_read_only() {
            return Ok(());
        }
        Ok(self.dir.partitions.make_all(&self.disk)?)
    }

    /// The node's identity.
    pub(crate) fn id(&self) -> NodeId {
        self.dir.id
    }

    /// The newest layout that this node knows.
    pub(crate) fn layout(&self) -> Option<Arc<LayoutRecord>> {
        self.layout.record()
    }

    /// Accepts a newer layout. [`LearnError`] lists the reasons for a refusal.
    pub(crate) fn learn_layout(&self, record: LayoutRecord) -> Result<(), LearnError> {
        self.layout.learn(&self.disk, record)
    }

    /// Tells if the disk accepts writes.
    pub(crate) fn disk_state(&self) -> Result<DiskState, StoreError> {
        Ok(self.disk.state()?)
    }

    /// Payload bytes of all blobs that have been counted.
    pub(crate) fn used_bytes(&self) -> u64 {
        self.ledger.total().0.bytes
    }

    /// This node's own description.
    pub(crate) fn info(&self) -> Result<NodeInfo, StoreError> {
        let (space, (total, uncounted)) = (self.disk.space()?, self.ledger.total());
        Ok(NodeInfo {
            id: self.id(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            commit: None,
            machine: None,
            device: self.disk.device(),
            watermark: self.watermark.get(),
            epoch: self.layout().map(|record| record.write_epoch()),
            capacity_bytes: space.capacity_bytes,
            free_bytes: space.free_bytes,
            kept_bytes: Some(self.disk.kept_bytes()),
            used_bytes: total.bytes,
            blobs: total.blobs,
            quarantined: self.quarantined.load(Ordering::Relaxed),
            orphans: self.orphans.load(Ordering::Relaxed),
            disk: self.disk.state()?,
            counting: uncounted > 0,
            reconciling: false,
            outdated: self.is_outdated(),
            uptime_seconds: Some(self.uptime_seconds()),
            contact: None,
            now: Some(jiff::Timestamp::now()),
            scrub: self.with_scrub(|state| state.progress),
        })
    }

    fn temporary_path(&self) -> PathBuf {
        // The directory is emptied at startup and locked from then on, so a counter makes unique names.
        disk::data_dir::temporary_path(self.temporaries.fetch_add(1, Ordering::Relaxed))
    }
}

/// Returns an error if the partition number is out of range.
pub(crate) fn check_partition(partition: PartitionId) -> Result<(), StoreError> {
    if partition.get() < PARTITIONS { Ok(()) } else { Err(StoreError::NoPartition(partition)) }
}
