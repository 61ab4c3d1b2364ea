//! The data directory: its folders, lock and identity.
//!
//! | Path | Content |
//! |---|---|
//! | `node.json` | The node's id and the format version; written once |
//! | `lock` | Locked while a node runs, so that only one process uses the directory |
//! | `layout.json` | The newest layout that the node knows |
//! | `blobs/PARTITION/NAME` | The blobs, in partitions from `0000` to `1023` |
//! | `tombstones/PARTITION/NAME` | The deleted keys of the last seven days, as JSON |
//! | `quarantine/` | Damaged copies |
//! | `orphans/` | Blobs that no metadata refers to; deleted after a week |
//! | `index/` | Hashes, lengths and ages of the files, so that upkeep does not open them; may be deleted |
//! | `ledger.json` | Counts and digests of the partitions, so that a start does not have to count |
//! | `scrub.json` | The progress of the scrub |
//! | `uptime.json` | The total time that the node has been running |
//! | `peers.json` | The uptimes of the other nodes at the last contact, which tell if this node is outdated |
//! | `tmp/` | Blobs that are being written; emptied at startup |

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use bytes::Bytes;
use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{BlobKey, NodeId, PartitionId, rest::layout::PARTITIONS};

use super::{Disk, DiskError, file_system::FileSystem};
use crate::store::{error::OpenError, format::file_name};

pub(crate) const BLOBS: &str = "blobs";
pub(crate) const TOMBSTONES: &str = "tombstones";
pub(crate) const QUARANTINE: &str = "quarantine";
pub(crate) const ORPHANS: &str = "orphans";
pub(crate) const INDEX: &str = "index";
pub(crate) const LAYOUT: &str = "layout.json";
pub(crate) const LEDGER: &str = "ledger.json";
pub(crate) const PEERS: &str = "peers.json";
pub(crate) const SCRUB: &str = "scrub.json";
pub(crate) const UPTIME: &str = "uptime.json";
pub(crate) const WATERMARK: &str = "watermark.json";
pub(crate) const TMP: &str = "tmp";
const LOCK: &str = "lock";
const NODE: &str = "node.json";
const FORMAT_VERSION: u32 = 1;
/// The small files of a node. The identity is last, because it has to outlast the others.
const STATE_FILES: [&str; 7] = [LAYOUT, LEDGER, PEERS, SCRUB, UPTIME, WATERMARK, NODE];
/// The length of the name of a blob in `tmp/`.
const TEMPORARY_DIGITS: usize = 16;
/// Files that a new directory may already contain. The root of an ext4 file system, for example, is never quite empty.
const IGNORED_NAMES: [&str; 2] = [LOCK, "lost+found"];

/// The content of `node.json`, written once when the directory is first used.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub(crate) id: NodeId,
    format_version: u32,
    created_at: Timestamp,
}

/// A data directory, locked by this process.
#[derive(Debug)]
pub(crate) struct DataDir {
    pub(crate) disk: Arc<Disk>,
    pub(crate) id: NodeId,
    pub(crate) partitions: PartitionDirs,
    /// Held for as long as the node runs.
    _lock: File,
}

impl DataDir {
    /// Locks the directory, creates missing folders and removes the remains of a crash.
    pub(crate) fn open(root: &Path, files: Arc<dyn FileSystem>, reserve_bytes: Option<u64>) -> Result<Self, OpenError> {
        fs::create_dir_all(root).map_err(|source| OpenError::Make { path: root.to_owned(), source })?;
        let disk = Disk::new(root, files, reserve_bytes)?;
        let lock = disk.lock(Path::new(LOCK))?.ok_or_else(|| OpenError::Locked(root.to_owned()))?;
        let known = read_identity(&disk)?;
        if known.is_none() && !can_initialize(&disk)? {
            return Err(OpenError::Foreign(root.to_owned()));
        }
        for folder in [BLOBS, TOMBSTONES, QUARANTINE, ORPHANS, TMP] {
            disk.make_dir(Path::new(folder))?;
        }
        remove_temporaries(&disk)?;
        if let Some(error) = refusal_to_publish(&disk) {
            if known.is_none() {
                return Err(OpenError::Unsupported { path: root.to_owned(), source: error });
            }
            disk.mark_read_only("the file system has neither hard links nor RENAME_NOREPLACE", &error);
        }
        // Everything visible from here on counts as durable. A killed process may have left names and directories that
        // were never synced, even the root's own name.
        match disk.sync_everything() {
            // Existing data can still be read. The failure has been logged, and the disk refuses writes from now on.
            Err(_) if known.is_some() => {}
            synced => synced?,
        }
        let partitions = PartitionDirs::load(&disk)?;
        // Written last, so that a directory with an identity is always complete.
        let id = match known {
            Some(identity) => identity.id,
            None => write_identity(&disk)?,
        };
        Ok(Self { disk: Arc::new(disk), id, partitions, _lock: lock })
    }
}

/// The path of the temporary file with this number.
pub(crate) fn temporary_path(number: u64) -> PathBuf {
    Path::new(TMP).join(format!("{number:0TEMPORARY_DIGITS$x}"))
}

/// The owner of a new directory may have a folder `tmp` there already.
fn remove_temporaries(disk: &Disk) -> Result<(), DiskError> {
    for name in disk.list(Path::new(TMP))? {
        let is_numbered = name.len() == TEMPORARY_DIGITS && name.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_numbered || STATE_FILES.contains(&name.as_str()) {
            disk.unlink(&Path::new(TMP).join(name))?;
        }
    }
    Ok(())
}

/// Tries the step with which every write ends. Other errors, such as that of a full disk, can pass.
fn refusal_to_publish(disk: &Disk) -> Option<DiskError> {
    let [draft, published] = [u64::MAX - 1, u64::MAX].map(temporary_path);
    disk.create(&draft).ok()?;
    let outcome = disk.publish(&draft, &published);
    disk.unlink(if outcome.is_ok() { &published } else { &draft }).ok();
    outcome.err().filter(DiskError::is_unsupported)
}

/// Deletes the files of a stopped node. Other files stay, and so does the directory if it is a mount or a link.
pub fn erase(root: &Path) -> io::Result<()> {
    let unless_missing = |result: io::Result<()>| match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        result => result,
    };
    for folder in [BLOBS, TOMBSTONES, QUARANTINE, ORPHANS, INDEX] {
        unless_missing(fs::remove_dir_all(root.join(folder)))?;
    }
    for file in STATE_FILES.into_iter().chain([LOCK]) {
        unless_missing(fs::remove_file(root.join(file)))?;
    }
    // These succeed only for an empty directory.
    fs::remove_dir(root.join(TMP)).ok();
    fs::remove_dir(root).ok();
    Ok(())
}

/// The partition directories that exist durably. A running node creates all of them with one sync ([`Self::make_all`]).
/// A write that needs one earlier creates it alone, which costs an extra sync.
#[derive(Debug)]
pub(crate) struct PartitionDirs {
    blobs: Vec<AtomicBool>,
    tombstones: Vec<AtomicBool>,
}

impl PartitionDirs {
    fn load(disk: &Disk) -> Result<Self, DiskError> {
        let none = || (0..PARTITIONS).map(|_| AtomicBool::new(false)).collect();
        let found = Self { blobs: none(), tombstones: none() };
        for folder in [BLOBS, TOMBSTONES] {
            for dir_name in disk.list(Path::new(folder))? {
                if let Some(exists) =
                    file_name::partition_of_dir(&dir_name).and_then(|partition| found.flag(folder, partition))
                {
                    exists.store(true, Ordering::Release);
                }
            }
        }
        Ok(found)
    }

    fn flag(&self, folder: &str, partition: PartitionId) -> Option<&AtomicBool> {
        let flags = if folder == BLOBS { &self.blobs } else { &self.tombstones };
        flags.get(usize::from(partition.get()))
    }

    /// Returns true if the partition has a durable directory in `folder`.
    pub(crate) fn has(&self, folder: &str, partition: PartitionId) -> bool {
        self.flag(folder, partition).is_some_and(|exists| exists.load(Ordering::Acquire))
    }

    /// Creates the directories of all partitions.
    pub(crate) fn make_all(&self, disk: &Disk) -> Result<(), DiskError> {
        for folder in [BLOBS, TOMBSTONES] {
            let all = (0..PARTITIONS).map(PartitionId::new);
            let missing: Vec<PartitionId> = all.filter(|partition| !self.has(folder, *partition)).collect();
            for partition in &missing {
                disk.make_dir(&partition_path(folder, *partition))?;
            }
            if !missing.is_empty() {
                disk.sync_dir(Path::new(folder))?;
            }
            for exists in missing.iter().filter_map(|partition| self.flag(folder, *partition)) {
                exists.store(true, Ordering::Release);
            }
        }
        Ok(())
    }

    /// Creates the partition's directory in `folder` if it is missing. Its name is durable when this returns.
    pub(crate) fn make(&self, disk: &Disk, folder: &str, partition: PartitionId) -> Result<(), DiskError> {
        let Some(exists) = self.flag(folder, partition) else { return Ok(()) };
        if !exists.load(Ordering::Acquire) {
            disk.make_dir(&partition_path(folder, partition))?;
            // Sync even if another writer has just created the directory, because that writer's sync may not be done.
            disk.sync_dir(Path::new(folder))?;
            exists.store(true, Ordering::Release);
        }
        Ok(())
    }
}

fn read_identity(disk: &Disk) -> Result<Option<Identity>, OpenError> {
    let Some(content) = disk.read_small(Path::new(NODE))? else { return Ok(None) };
    let path = disk.root().join(NODE).display().to_string();
    let identity: Identity = serde_json::from_slice(&content)
        .map_err(|error| OpenError::Damaged { path: path.clone(), reason: error.to_string() })?;
    if identity.format_version != FORMAT_VERSION {
        return Err(OpenError::Version { path, found: identity.format_version, known: FORMAT_VERSION });
    }
    Ok(Some(identity))
}

/// Returns true if a directory without an identity is new or was only partly initialized.
fn can_initialize(disk: &Disk) -> Result<bool, DiskError> {
    let folders = [BLOBS, TOMBSTONES, QUARANTINE, ORPHANS, TMP];
    let is_expected = |name: &String| IGNORED_NAMES.contains(&name.as_str()) || folders.contains(&name.as_str());
    Ok(disk.list(Path::new(""))?.iter().all(is_expected))
}

fn write_identity(disk: &Disk) -> Result<NodeId, DiskError> {
    let identity = Identity { id: NodeId::generate(), format_version: FORMAT_VERSION, created_at: Timestamp::now() };
    let json = serde_json::to_vec_pretty(&identity).expect("an identity is plain JSON");
    write_durably(disk, Path::new(NODE), json)?;
    Ok(identity.id)
}

/// Writes a small file atomically: after a crash it has either the new content or the old one.
pub(crate) fn write_durably(disk: &Disk, path: &Path, content: Vec<u8>) -> Result<(), DiskError> {
    let temporary = Path::new(TMP).join(path.file_name().unwrap_or_default());
    disk.unlink(&temporary)?;
    let file = disk.create(&temporary)?;
    disk.append(&temporary, &file, &[Bytes::from(content)])?;
    disk.sync(&temporary, &file)?;
    disk.replace(&temporary, path)?;
    disk.sync_dir(path.parent().unwrap_or(Path::new("")))
}

/// A partition's directory below `folder`.
pub(crate) fn partition_path(folder: &str, partition: PartitionId) -> PathBuf {
    Path::new(folder).join(file_name::partition_dir_name(partition))
}

/// The path of a blob or its tombstone.
pub(crate) fn key_path(folder: &str, partition: PartitionId, key: &BlobKey) -> PathBuf {
    partition_path(folder, partition).join(file_name::file_name(key))
}
