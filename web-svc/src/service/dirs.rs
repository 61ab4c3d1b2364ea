//! Prepares the data directory of this process.

use std::{
    fs::{self, DirEntry, File, TryLockError},
    io,
    os::unix::fs::MetadataExt as _,
    path::Path,
};

use triton_http::private;

use super::{StartError, work_dir};
use crate::ingest::speech;

/// The prefixes of the names that only this service uses.
const OWN_PREFIXES: [&str; 7] =
    ["captions.db", "catalog.db", "catalog-copies", "catalog-replaced-", "replica.db", "degraded.json", "node.secret"];

/// Removes other users' access to files that earlier versions created. Subdirectories are changed at the top level
/// only.
pub(super) fn keep_private(data_dir: &Path) {
    if let Err(error) = try_keep_private(data_dir) {
        tracing::warn!(%error, "other users of this machine may be able to read the data directory");
    }
}

fn try_keep_private(data_dir: &Path) -> io::Result<()> {
    let mut has_only_own_files = true;
    for entry in fs::read_dir(data_dir)? {
        let entry = entry?;
        if is_own(&entry) {
            private::remove_others_access(&entry.path())?;
        } else {
            has_only_own_files = false;
        }
    }
    // A directory that also contains other files may have to stay accessible.
    if has_only_own_files { private::remove_others_access(data_dir) } else { Ok(()) }
}

/// The owner may have a folder with one of our common names, so its content decides.
fn is_own(entry: &DirEntry) -> bool {
    let path = entry.path();
    let has_only = |is_own_name: fn(&str) -> bool| {
        let is_own_entry = |inner: DirEntry| inner.file_name().to_str().is_some_and(is_own_name);
        fs::read_dir(&path).is_ok_and(|entries| entries.flatten().all(is_own_entry))
    };
    match entry.file_name().to_str() {
        Some("lock") => entry.metadata().is_ok_and(|file| file.is_file() && file.len() == 0),
        Some("node") => path.join("node.json").exists(),
        Some("models") => has_only(speech::is_model_file),
        Some("exports") => has_only(|name| name.ends_with(".ndjson") || name == "export.part"),
        // A link may lead to a folder that others share, such as /tmp.
        Some(work_dir::PARENT) => !path.is_symlink() && has_only(work_dir::is_own_name),
        Some(name) => OWN_PREFIXES.iter().any(|own| name.starts_with(own)),
        None => false,
    }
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
    let file = File::options().append(true).create(true).open(data_dir.join("lock")).map_err(unusable)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => Err(StartError::InUse { path: path.clone() }),
        Err(TryLockError::Error(source)) => Err(unusable(source)),
    }
}

pub(crate) fn make_dir(dir: &Path) -> Result<(), StartError> {
    fs::create_dir_all(dir).map_err(|source| StartError::Directory { path: dir.display().to_string(), source })
}
