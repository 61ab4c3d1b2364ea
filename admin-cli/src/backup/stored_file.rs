//! Reads a file of a video from the destination. A second file, `NAME.sums`, has the keys and hashes of its blobs.

use std::{fs::File, os::unix::fs::FileExt as _};

use bytes::Bytes;
use object_store::{ObjectStoreExt as _, path::Path};
use triton_api::{
    BlobHash,
    rest::backup::{BATCH_BLOBS_MAX, BackupFile, BlobSum},
};

use super::{
    destination::{Destination, Found},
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

pub(super) fn sums_path(file: &BackupFile) -> Path {
    format!("{}{SUMS_SUFFIX}", file.path).into()
}

/// Stands for a path in sets, which then need little memory even for a million files.
pub(super) fn path_id(path: &str) -> u128 {
    u128::from_le_bytes(*blake3::hash(path.as_bytes()).as_bytes().first_chunk().unwrap_or(&[0; 16]))
}

#[derive(Debug)]
pub(super) struct StoredFile<'a> {
    destination: &'a Destination,
    path: Path,
    pub(super) sums: Vec<BlobSum>,
    /// The number of blobs and of bytes that were read.
    read: (usize, u64),
}

impl<'a> StoredFile<'a> {
    /// Checks that the file has the blobs that its record names, and their length.
    pub(super) async fn open(destination: &'a Destination, file: &BackupFile) -> Result<Self, FileError> {
        let path = Path::from(file.path.as_str());
        let len_bytes = match destination.store.head(&path).await {
            Err(object_store::Error::NotFound { .. }) => return Err(FileError::Fault("missing")),
            found => found.map_err(|error| destination.failed("read", &error))?.size,
        };
        let sums: Vec<BlobSum> = match destination.read_json(&sums_path(file)).await? {
            Found::Good(sums) => sums,
            Found::Damaged => return Err(FileError::Fault("its .sums file is damaged")),
            Found::Missing => return Err(FileError::Fault("its .sums file is missing")),
        };
        if !file.blobs().eq(sums.iter().map(|sum| sum.key.clone())) {
            return Err(FileError::Fault("its .sums file belongs to another file"));
        }
        if sums.iter().try_fold(0_u64, |total, sum| total.checked_add(sum.len_bytes)) != Some(len_bytes) {
            return Err(FileError::Fault("wrong length"));
        }
        Ok(Self { destination, path, sums, read: (0, 0) })
    }

    /// The next few blobs with their content, which is checked. `None` at the end.
    pub(super) async fn next(&mut self) -> Result<Option<(&[BlobSum], Bytes)>, FileError> {
        let (first, start) = self.read;
        let rest = self.sums.get(first..).unwrap_or_default();
        let (mut count, mut len_bytes) = (0, 0);
        for sum in rest.iter().take(BATCH_BLOBS_MAX) {
            if count > 0 && len_bytes + sum.len_bytes > PIECE_BYTES {
                break;
            }
            (count, len_bytes) = (count + 1, len_bytes + sum.len_bytes);
        }
        let Some(sums) = rest.get(..count).filter(|_| count > 0) else { return Ok(None) };
        let content = self.read_range(start, len_bytes).await?;
        let mut unchecked = &content[..];
        for sum in sums {
            let blob = usize::try_from(sum.len_bytes).ok().and_then(|len| unchecked.split_off(..len));
            if blob.map(BlobHash::of) != Some(sum.blake3) {
                return Err(FileError::Fault("damaged"));
            }
        }
        self.read = (first + count, start + len_bytes);
        Ok(Some((sums, content)))
    }

    async fn read_range(&self, start: u64, len_bytes: u64) -> Result<Bytes, FileError> {
        let Some(dir) = &self.destination.dir else {
            let content = self.destination.store.get_range(&self.path, start..start + len_bytes).await;
            return Ok(content.map_err(|error| self.destination.failed("read", &error))?);
        };
        // The library would allocate the buffer in the reading thread, and each such thread would keep its own memory.
        let (path, mut content) = (dir.join(self.path.as_ref()), vec![0; usize::try_from(len_bytes).unwrap_or(0)]);
        let read = move || File::open(path)?.read_exact_at(&mut content, start).map(|()| content);
        match tokio::task::spawn_blocking(read).await {
            Ok(Ok(content)) => Ok(content.into()),
            // A bad sector must not keep the other videos from being checked or restored.
            _ => Err(FileError::Fault("cannot be read")),
        }
    }
}

/// Reads every byte of a file, and returns their number.
pub(super) async fn check(
    destination: &Destination,
    file: &BackupFile,
    work: &mut FileWork<'_>,
) -> Result<u64, FileError> {
    let mut stored = StoredFile::open(destination, file).await?;
    while let Some((_, content)) = stored.next().await? {
        work.advance(content.len() as u64);
    }
    Ok(stored.read.1)
}
