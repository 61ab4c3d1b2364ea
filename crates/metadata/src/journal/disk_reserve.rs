//! Keeps some space beside the catalog. People need it to sign in and delete videos after the disk has filled up.

use std::{
    fs::{self, File, Metadata, OpenOptions},
    io::{self, Write as _},
    os::unix::fs::{MetadataExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
};

use rand::Rng as _;
use rustix::fs::{FallocateFlags, fallocate, statvfs};

const RESERVE_BYTES: u64 = 8 * 1024 * 1024;
/// With less free space, the next change may fail, so the reserve is released.
const RELEASE_BELOW_BYTES: u64 = RESERVE_BYTES / 4;
/// With less free space, the disk counts as full and gets no new reserve. A released reserve alone is less.
const FULL_BELOW_BYTES: u64 = 2 * RESERVE_BYTES;
/// The unit of `st_blocks` on every file system.
const STAT_BLOCK_BYTES: u64 = 512;
const WRITE_BYTES: usize = 128 * 1024;

/// A file that occupies space until the disk is full.
#[derive(Debug, Clone)]
pub struct DiskReserve {
    file: PathBuf,
}

impl DiskReserve {
    /// The reserve for a database. Create it before the database is opened, because that needs space, too.
    pub fn beside(database: &Path) -> Self {
        let mut file = std::path::absolute(database).unwrap_or_else(|_| database.to_owned()).into_os_string();
        file.push("-reserve");
        let reserve = Self { file: file.into() };
        // An older release or a crash may have left a file without blocks.
        if fs::metadata(&reserve.file).is_ok_and(|metadata| !occupies_space(&metadata))
            && let Err(error) = fs::remove_file(&reserve.file)
        {
            tracing::debug!(%error, "cannot replace the empty reserve of the catalog");
        }
        reserve.adjust();
        reserve
    }

    /// Returns true if the disk is full, or has little more space than the reserve.
    pub(super) fn is_disk_full(&self) -> bool {
        self.free_bytes().is_some_and(|free_bytes| free_bytes < FULL_BELOW_BYTES)
    }

    /// Releases the reserve if the disk is full, and takes it again when there is space. This normally needs only two
    /// quick system calls.
    pub(super) fn adjust(&self) {
        let adjusted = match (self.free_bytes(), self.file.exists()) {
            (Some(..RELEASE_BELOW_BYTES), true) => {
                tracing::warn!(
                    "the disk of the catalog is full: its reserve is released, so that videos can be deleted"
                );
                fs::remove_file(&self.file)
            }
            (Some(free_bytes), false) if free_bytes >= FULL_BELOW_BYTES + RESERVE_BYTES => self.take(),
            _ => Ok(()),
        };
        // The catalog works without a reserve.
        if let Err(error) = adjusted {
            tracing::debug!(%error, "cannot adjust the reserve of the catalog");
        }
    }

    fn take(&self) -> io::Result<()> {
        let file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&self.file)?;
        occupy(&file, |file| fallocate(file, FallocateFlags::empty(), 0, RESERVE_BYTES))
    }

    fn free_bytes(&self) -> Option<u64> {
        let space = statvfs(self.file.parent()?).ok()?;
        Some(space.f_bavail.saturating_mul(space.f_frsize))
    }
}

/// Some file systems cannot allocate, and ZFS only pretends to. They get random bytes, which compression cannot shrink.
fn occupy(mut file: &File, allocate: impl FnOnce(&File) -> rustix::io::Result<()>) -> io::Result<()> {
    if allocate(file).is_ok() && occupies_space(&file.metadata()?) {
        return Ok(());
    }
    let mut bytes = vec![0; WRITE_BYTES];
    for _ in (0..RESERVE_BYTES).step_by(WRITE_BYTES) {
        rand::rng().fill_bytes(&mut bytes);
        file.write_all(&bytes)?;
    }
    Ok(())
}

/// Half of the size is enough, because some file systems only estimate their blocks.
fn occupies_space(metadata: &Metadata) -> bool {
    metadata.blocks() >= RESERVE_BYTES / STAT_BLOCK_BYTES / 2
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use rustix::{fs::ftruncate, io::Errno};

    use super::*;

    #[test]
    fn reserve_gets_distinct_blocks_if_allocation_does_nothing_or_fails() {
        for answer in [Ok(()), Err(Errno::OPNOTSUPP)] {
            let reserve = tempfile::NamedTempFile::new().unwrap();
            occupy(reserve.as_file(), |file| ftruncate(file, RESERVE_BYTES).and(answer)).unwrap();
            let content = fs::read(&reserve).unwrap();
            let distinct_blocks: HashSet<_> = content.chunks(4096).collect();
            assert_eq!(distinct_blocks.len() as u64, RESERVE_BYTES / 4096);
        }
    }

    #[test]
    fn start_replaces_a_reserve_without_blocks() {
        let dir = tempfile::tempdir().unwrap();
        File::create(dir.path().join("catalog.db-reserve")).unwrap().set_len(RESERVE_BYTES).unwrap();
        let reserve = DiskReserve::beside(&dir.path().join("catalog.db"));
        assert!(fs::metadata(reserve.file).unwrap().blocks() * STAT_BLOCK_BYTES >= RESERVE_BYTES);
    }
}
