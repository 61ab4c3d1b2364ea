//! Prepares the data directory of this process.

use std::{
    fs::{File, TryLockError},
    io,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
};

use triton_http::private;

use super::StartError;

/// The prefixes of all names that this service creates in a data directory.
const OWN_NAMES: [&str; 11] = [
    "captions.db",
    "catalog.db",
    "catalog-copies",
    "catalog-replaced",
    "replica.db",
    "degraded.json",
    "exports",
    "lock",
    "models",
    "node",
    "work",
];

/// Creates the directory for temporary files. Deletes leftovers of a crash.
pub(super) fn fresh_work_dir(data_dir: &Path) -> Result<PathBuf, StartError> {
    let dir = data_dir.join("work");
    match std::fs::remove_dir_all(&dir) {
        Ok(()) => {}
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
        Err(source) => return Err(StartError::Directory { path: dir.display().to_string(), source }),
    }
    make_dir(&dir)?;
    Ok(dir)
}

/// Removes other users' access to files that earlier versions created. Subdirectories are changed at the top level
/// only.
pub(super) fn keep_private(data_dir: &Path) {
    if let Err(error) = try_keep_private(data_dir) {
        tracing::warn!(%error, "other users of this machine may be able to read the data directory");
    }
}

fn try_keep_private(data_dir: &Path) -> io::Result<()> {
    let mut has_only_own_files = true;
    for entry in std::fs::read_dir(data_dir)? {
        let entry = entry?;
        match entry.file_name().to_str() {
            Some(name) if OWN_NAMES.iter().any(|own| name.starts_with(own)) => {
                private::remove_others_access(&entry.path())?;
            }
            _ => has_only_own_files = false,
        }
    }
    // A directory that also contains other files may have to stay accessible.
    if has_only_own_files { private::remove_others_access(data_dir) } else { Ok(()) }
}

/// Refuses a command of another user, such as root, because the service could not use the files that it creates.
pub(crate) fn check_user(data_dir: &Path) -> Result<(), StartError> {
    let is_other = data_dir.metadata().is_ok_and(|dir| dir.uid() != rustix::process::geteuid().as_raw());
    if is_other { Err(StartError::OtherUser(data_dir.display().to_string())) } else { Ok(()) }
}

/// Locks the directory against other processes until the returned file is dropped.
pub(crate) fn lock(data_dir: &Path) -> Result<File, StartError> {
    let path = data_dir.display().to_string();
    let unusable = |source| StartError::NotWritable { path: path.clone(), source };
    let file = File::create(data_dir.join("lock")).map_err(unusable)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(StartError::InUse { path: path.clone() }),
        Err(TryLockError::Error(source)) => Err(unusable(source)),
    }
}

pub(crate) fn make_dir(dir: &Path) -> Result<(), StartError> {
    std::fs::create_dir_all(dir).map_err(|source| StartError::Directory { path: dir.display().to_string(), source })
}
