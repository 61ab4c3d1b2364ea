//! Reads a file of a video from the destination. A second file, `NAME.sums`, has the keys and hashes of its blobs.

use bytes::Bytes;
use triton_api::{
    BlobHash,
    rest::backup::{BATCH_BLOBS_MAX, BackupFile, BlobSum},
};

use super::{
    content::ContentReader,
    destination::{Destination, Found},
    encryption::encrypted_bytes_min,
    workload::{FileWork, PIECE_BYTES},
};
use crate::failure::Failure;

/// The end of the name of a file with sums.
pub(super) const SUMS_SUFFIX: &str = ".sums";

/// The reasons why a file cannot be copied.
#[derive(Debug)]
pub(super) enum FileError {
    /// Only this file is affected. The text is the cause for people.
    Fault(&'static str),
    /// The command cannot go on.
    Fatal(Failure),
}

impl From<Failure> for FileError {
    fn from(failure: Failure) -> Self {
        Self::Fatal(failure)
    }
}

pub(super) fn sums_name(name: &str) -> String {
    format!("{name}{SUMS_SUFFIX}")
}

/// The least length that a file with this much content has in the destination.
pub(super) fn stored_bytes_min(destination: &Destination, content_bytes: u64) -> u64 {
    if destination.key.is_some() { encrypted_bytes_min(content_bytes) } else { content_bytes }
}

/// Stands for a path in sets, which then need little memory even for a million files.
pub(super) fn path_id(path: &str) -> u128 {
    u128::from_le_bytes(*blake3::hash(path.as_bytes()).as_bytes().first_chunk().unwrap_or(&[0; 16]))
}

pub(super) struct StoredFile<'a> {
    content: ContentReader<'a>,
    pub(super) sums: Vec<BlobSum>,
    read_blobs: usize,
}

impl<'a> StoredFile<'a> {
    /// Checks that the file has the blobs that its record names, and their length.
    pub(super) async fn open(destination: &'a Destination, file: &BackupFile) -> Result<Self, FileError> {
        let name = destination.name_of(file);
        let content = ContentReader::open(destination, name).await?;
        let sums: Vec<BlobSum> = match destination.read_json(&sums_name(name)).await? {
            Found::Good(sums) => sums,
            Found::Damaged => return Err(FileError::Fault("its .sums file is damaged")),
            Found::Missing => return Err(FileError::Fault("its .sums file is missing")),
        };
        if !file.blobs().eq(sums.iter().map(|sum| sum.key.clone())) {
            return Err(FileError::Fault("its .sums file belongs to another file"));
        }
        let len_bytes = sums.iter().try_fold(0_u64, |total, sum| total.checked_add(sum.len_bytes));
        // The header of an age file has no fixed length, so only its decryption finds every wrong length.
        let fits = |least| content.stored_bytes == least || (destination.key.is_some() && content.stored_bytes > least);
        if !len_bytes.is_some_and(|len_bytes| fits(stored_bytes_min(destination, len_bytes))) {
            return Err(FileError::Fault("wrong length"));
        }
        Ok(Self { content, sums, read_blobs: 0 })
    }

    /// The next few blobs with their content, which is checked. `None` at the end.
    pub(super) async fn next(&mut self) -> Result<Option<(&[BlobSum], Bytes)>, FileError> {
        let rest = self.sums.get(self.read_blobs..).unwrap_or_default();
        let (mut count, mut len_bytes) = (0, 0);
        for sum in rest.iter().take(BATCH_BLOBS_MAX) {
            if count > 0 && len_bytes + sum.len_bytes > PIECE_BYTES {
                break;
            }
            (count, len_bytes) = (count + 1, len_bytes + sum.len_bytes);
        }
        let Some(sums) = rest.get(..count).filter(|_| count > 0) else { return Ok(None) };
        let content = self.content.read(len_bytes).await?;
        if count == rest.len() && !self.content.read(1).await?.is_empty() {
            return Err(FileError::Fault("wrong length"));
        }
        let mut unchecked = &content[..];
        for sum in sums {
            let blob = usize::try_from(sum.len_bytes).ok().and_then(|len| unchecked.split_off(..len));
            if blob.map(BlobHash::of) != Some(sum.blake3) {
                return Err(FileError::Fault("damaged"));
            }
        }
        self.read_blobs += count;
        Ok(Some((sums, content)))
    }
}

/// Reads every byte of a file, and returns its length in the destination.
pub(super) async fn check(
    destination: &Destination,
    file: &BackupFile,
    work: &mut FileWork<'_>,
) -> Result<u64, FileError> {
    let mut stored = StoredFile::open(destination, file).await?;
    while let Some((_, content)) = stored.next().await? {
        work.advance(content.len() as u64);
    }
    Ok(stored.content.stored_bytes)
}
