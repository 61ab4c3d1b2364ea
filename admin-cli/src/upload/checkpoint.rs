//! Remembers a resumable upload on this computer, so that a later run can continue it.

use std::{
    env,
    fs::{self, File, TryLockError},
    io::{self, Read as _},
    os::unix::fs::{FileExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
    time::Duration,
};

use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, VideoId};

/// All checkpoints have this size, so that one write replaces the former one.
const FILE_BYTES: usize = 512;
const KEPT_FOR: Duration = Duration::from_hours(30 * 24);

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(super) struct Checkpoint {
    pub(super) upload: VideoId,
    pub(super) len_bytes: u64,
    /// The hash of the title, the audience and all other options.
    pub(super) options: BlobHash,
    /// The server has at most this many bytes.
    pub(super) read_bytes: u64,
    /// The hash of those bytes.
    pub(super) content: BlobHash,
}

/// The file is locked, so that two processes never share an upload.
#[derive(Debug)]
pub(super) struct CheckpointFile {
    path: PathBuf,
    file: Option<File>,
}

impl CheckpointFile {
    pub(super) fn open(key: BlobHash) -> io::Result<Self> {
        let folder = state_folder()?.join("uploads");
        fs::create_dir_all(&folder)?;
        for entry in fs::read_dir(&folder)? {
            // Another process may be removing it, too.
            drop(remove_if_old(&entry?.path()));
        }
        let path = folder.join(key.to_string());
        let file = File::options().read(true).write(true).create(true).truncate(false).mode(0o600).open(&path)?;
        match file.try_lock() {
            Ok(()) => Ok(Self { path, file: Some(file) }),
            Err(TryLockError::WouldBlock) => Err(io::Error::other("another upload of the same file is running")),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }

    /// Returns `None` if the file is new or damaged.
    pub(super) fn read(&self) -> Option<Checkpoint> {
        serde_json::from_reader(self.file.as_ref()?.take(FILE_BYTES as u64)).ok()
    }

    pub(super) fn write(&self, checkpoint: &Checkpoint) -> io::Result<()> {
        let Some(file) = &self.file else { return Ok(()) };
        file.write_all_at(format!("{:FILE_BYTES$}", serde_json::to_string(checkpoint)?).as_bytes(), 0)?;
        file.sync_data()
    }

    pub(super) fn unlock(&mut self) {
        self.file = None;
    }

    pub(super) fn remove(self) {
        // If the file stays, a later run only shows the same video again.
        drop(fs::remove_file(self.path));
    }
}

/// The folder for everything that `tritonctl` remembers about its work.
pub(crate) fn state_folder() -> io::Result<PathBuf> {
    let state = env::var_os("XDG_STATE_HOME").filter(|path| !path.is_empty()).map(PathBuf::from);
    let state = state.or_else(|| Some(env::home_dir()?.join(".local/state"))).ok_or(io::ErrorKind::NotFound)?;
    Ok(state.join("tritonctl"))
}

fn remove_if_old(path: &Path) -> io::Result<()> {
    let is_old = fs::metadata(path)?.modified()?.elapsed().is_ok_and(|age| age > KEPT_FOR);
    if is_old { fs::remove_file(path) } else { Ok(()) }
}
