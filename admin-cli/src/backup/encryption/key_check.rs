//! Refuses a key that does not fit the destination, before a command reads or changes anything there.

use std::future::ready;

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use triton_api::BlobHash;

use super::{AGE_SUFFIX, Key};
use crate::{
    backup::{
        destination::{BACKUPS, Destination, Found, VIDEOS},
        stored_file::SUMS_SUFFIX,
        summary::SUMMARY_FILE,
    },
    failure::Failure,
};

/// The number of names that are examined in a destination without a marker.
const NAMES_MAX: usize = 1000;

/// `key_id` comes from the marker, and is `None` for plain backups.
pub(in crate::backup) fn check_marker(destination: &Destination, key_id: Option<BlobHash>) -> Result<(), Failure> {
    if key_id == destination.key.as_ref().map(Key::id) { Ok(()) } else { Err(refusal(destination, key_id.is_some())) }
}

/// Without a good marker, the summaries and sums decide. Otherwise `--take-over` could mix files of two keys.
pub(in crate::backup) async fn check_files(destination: &Destination) -> Result<(), Failure> {
    let files = stream::iter([BACKUPS, VIDEOS]).flat_map(|folder| destination.store.list(Some(&folder.into())));
    let mut samples = files.take(NAMES_MAX).try_filter(|file| {
        let name = file.location.as_ref().trim_end_matches(AGE_SUFFIX);
        ready(name.ends_with(SUMMARY_FILE) || name.ends_with(SUMS_SUFFIX))
    });
    // The kind of the files that do not fit: true if some are encrypted.
    let mut others = None;
    while let Some(file) = samples.try_next().await.map_err(|error| destination.failed("list", &error))? {
        let encrypted = file.location.as_ref().strip_suffix(AGE_SUFFIX);
        let fits = match (encrypted, &destination.key) {
            (Some(name), Some(_)) => {
                matches!(destination.read_json::<serde::de::IgnoredAny>(name).await?, Found::Good(_))
            }
            (None, None) => true,
            _ => false,
        };
        if fits {
            return Ok(());
        }
        others = others.max(Some(encrypted.is_some()));
    }
    others.map_or(Ok(()), |is_encrypted| Err(refusal(destination, is_encrypted)))
}

fn refusal(destination: &Destination, is_encrypted: bool) -> Failure {
    Failure::Failed(match &destination.key {
        None => format!(
            "The backups in {destination} are encrypted, and the key is missing. Name it with --key-file \
             (TRITON_BACKUP_KEY_FILE). Nothing was changed."
        ),
        Some(key) if is_encrypted => format!(
            "{} is the wrong key: the backups in {destination} are encrypted with another one. Nothing was changed.",
            key.file.display()
        ),
        Some(_) => format!(
            "The backups in {destination} are not encrypted. Leave out --key-file (TRITON_BACKUP_KEY_FILE), or choose an \
             empty destination for encrypted backups. Nothing was changed."
        ),
    })
}
