//! The folder for temporary files. It lies inside `work`, which may be a mount, a link or the owner's own folder.

use std::{
    fs::{self, File, TryLockError},
    io::{self, Write as _},
    path::{Path, PathBuf},
};

use super::{StartError, dirs::make_dir};

pub(super) const PARENT: &str = "work";
const NAME: &str = "tritontube-tmp";
/// Several data directories may link their `work` to one place, and each needs a folder there.
const FOLDERS_MAX: u32 = 16;
/// Backup programs skip a folder with this file and this first line: <https://bford.info/cachedir/>.
const MARKER: &str = "CACHEDIR.TAG";
const MARKER_TEXT: &str =
    "Signature: 8a477f597d28d172789f06886806bc55\n# TritonTube deletes everything in this folder when it starts.\n";

/// A marked folder, which no other process uses until this is dropped.
pub(super) struct WorkDir {
    pub(super) path: PathBuf,
    _lock: File,
}

impl WorkDir {
    /// Takes the first free folder, and deletes the leftovers of a crash in it.
    pub(super) fn open(data_dir: &Path) -> Result<Self, StartError> {
        let parent = data_dir.join(PARENT);
        make_dir(&parent)?;
        let failed = |path: &Path, source| StartError::Directory { path: path.display().to_string(), source };
        let further_names = (2..=FOLDERS_MAX).map(|number| format!("{NAME}-{number}"));
        for name in std::iter::once(NAME.to_owned()).chain(further_names) {
            let path = parent.join(name);
            if let Some(lock) = claim(&path).map_err(|source| failed(&path, source))? {
                empty(&path).map_err(|source| failed(&path, source))?;
                return Ok(Self { path, _lock: lock });
            }
        }
        Err(failed(&parent.join(NAME), io::ErrorKind::AlreadyExists.into()))
    }
}

/// Returns true for the name of a folder with temporary files.
pub(super) fn is_own_name(name: &str) -> bool {
    name.starts_with(NAME)
}

/// Marks and locks a folder. `None` if it has other files, or another process uses it.
fn claim(path: &Path) -> io::Result<Option<File>> {
    match fs::create_dir(path) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
        created => created?,
    }
    if !path.symlink_metadata()?.is_dir() || !is_marked_or_empty(path)? {
        return Ok(None);
    }
    let mut marker = File::options().append(true).create(true).open(path.join(MARKER))?;
    match marker.try_lock() {
        Err(TryLockError::WouldBlock) => return Ok(None),
        locked => locked?,
    }
    // The service has to start on a full disk, too. An empty marker counts.
    if marker.metadata()?.len() == 0 {
        marker.write_all(MARKER_TEXT.as_bytes()).ok();
    }
    Ok(Some(marker))
}

fn is_marked_or_empty(path: &Path) -> io::Result<bool> {
    match fs::read(path.join(MARKER)) {
        Ok(text) => Ok(MARKER_TEXT.as_bytes().starts_with(&text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(fs::read_dir(path)?.next().is_none()),
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(false),
        Err(error) => Err(error),
    }
}

fn empty(path: &Path) -> io::Result<()> {
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            fs::remove_dir_all(entry.path())?;
        } else if entry.file_name() != MARKER {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}
