//! Protects the data from other users of the machine.

use std::{fs, io, os::unix::fs::PermissionsExt as _, path::Path};

use rustix::{fs::Mode, process::umask};
use triton_api::password_file;

/// The permission bits of other users, and those of the group.
const OTHERS: u32 = 0o007;
const GROUP: u32 = 0o070;
const GROUP_WRITES: u32 = 0o020;

/// Makes new files and directories accessible to their owner only. If the operator's umask already excludes other
/// users, it stays in place, so that a group can have access. Call this first in `main`.
pub fn restrict_umask() {
    let former = umask(Mode::RWXG | Mode::RWXO);
    if former.contains(Mode::RWXO) {
        umask(former);
    }
}

/// Removes other users' access to a file or directory of an earlier version. If they have no access, all permissions
/// stay as the operator set them. A group with write access keeps it.
pub fn remove_others_access(path: &Path) -> io::Result<()> {
    let mode = fs::metadata(path)?.permissions().mode();
    if mode & OTHERS == 0 {
        return Ok(());
    }
    let group = if mode & GROUP_WRITES == 0 { GROUP } else { 0 };
    fs::set_permissions(path, fs::Permissions::from_mode(mode & !(OTHERS | group)))
}

/// Reads a secret from a file. Warns if other users can read it, too.
pub fn read_secret(path: &Path) -> io::Result<String> {
    let text = fs::read_to_string(path)?;
    warn_if_public(path);
    Ok(text)
}

/// Like [`read_secret`], but without a byte order mark. A cluster secret keeps its mark, because older processes sign with it.
pub fn read_password(path: &Path) -> io::Result<String> {
    let text = password_file::decode(&fs::read(path)?)?;
    warn_if_public(path);
    Ok(text)
}

fn warn_if_public(path: &Path) {
    if fs::metadata(path).is_ok_and(|file| file.permissions().mode() & OTHERS != 0) {
        tracing::warn!(
            path = %path.display(),
            "every user of this machine can read this secret: allow only the user of the services to read the file"
        );
    }
}

#[cfg(test)]
mod tests {
    use tracing::subscriber::with_default;

    use super::*;

    #[test]
    fn secret_that_others_can_read_causes_a_warning() {
        let (file, log) = (tempfile::NamedTempFile::new().unwrap(), tempfile::NamedTempFile::new().unwrap());
        let warned = |mode| {
            fs::set_permissions(file.path(), fs::Permissions::from_mode(mode)).unwrap();
            let subscriber = tracing_subscriber::fmt().with_writer(log.reopen().unwrap()).finish();
            with_default(subscriber, || read_secret(file.path()).unwrap());
            fs::read_to_string(log.path()).unwrap().contains("can read this secret")
        };
        assert!(!warned(0o640));
        assert!(warned(0o644));
    }

    #[test]
    fn only_files_that_others_can_read_are_changed() {
        let file = tempfile::NamedTempFile::new().unwrap();
        for (before, after) in [(0o755, 0o700), (0o644, 0o600), (0o640, 0o640), (0o2770, 0o2770), (0o2775, 0o2770)] {
            fs::set_permissions(file.path(), fs::Permissions::from_mode(before)).unwrap();
            remove_others_access(file.path()).unwrap();
            assert_eq!(fs::metadata(file.path()).unwrap().permissions().mode() & 0o7777, after, "{before:o}");
        }
    }
}
