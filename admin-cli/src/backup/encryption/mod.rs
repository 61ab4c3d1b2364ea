//! Encrypted backups. Every file except the marker is an age file, which the `age` program can decrypt, too.
//!
//! The marker has version 2, so earlier releases refuse the destination. It names the key by a hash, because anybody who
//! knows the public key can write valid files.

pub mod age_stream;
mod key_check;
pub mod key_file;

use triton_api::rest::backup::BackupFile;

pub(super) use self::{
    age_stream::{Decryption, Encryption, encrypted_bytes_min},
    key_check::{check_files, check_marker},
    key_file::{Key, generate},
};

/// The end of the name of an encrypted file.
pub(super) const AGE_SUFFIX: &str = ".age";

/// The extensions that an original keeps in its name.
const MEDIA_EXTENSIONS: &[&str] = &[
    "3gp", "aac", "avi", "flac", "flv", "m2ts", "m4a", "m4v", "mkv", "mov", "mp3", "mp4", "mpeg", "mpg", "mts", "mxf",
    "ogg", "ogv", "opus", "ts", "wav", "webm", "wmv",
];

/// The path of a file without an extension that could be a name, as in "Interview with Dr.Meier".
///
/// This is a part of the format: after a change, existing backups would not find their originals.
pub(super) fn anonymous_path(file: &BackupFile) -> &str {
    let is_original = file.path.split('/').nth(2).is_some_and(|name| name.starts_with("original"));
    match file.path.rsplit_once('.') {
        Some((stem, extension)) if is_original && !MEDIA_EXTENSIONS.contains(&extension) => stem,
        _ => &file.path,
    }
}
