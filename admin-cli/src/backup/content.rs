//! Writes and reads the content of a large file in the destination, and encrypts it if the destination has a key.

use std::{fs::File, io, ops::Range, os::unix::fs::FileExt as _, sync::Arc, time::Duration};

use bytes::Bytes;
use object_store::{ObjectStoreExt as _, buffered::BufWriter, path::Path};
use tokio::io::AsyncWriteExt as _;

use super::{
    destination::Destination,
    encryption::{Decryption, Encryption},
    stored_file::FileError,
};
use crate::failure::Failure;

/// The longest wait for the removal of an unfinished file, whose retries could take minutes.
const ABORT_TIMEOUT: Duration = Duration::from_secs(30);

/// The fault of a file that may be intact.
pub(super) const UNREADABLE: &str = "cannot be read";

/// The file appears only when it is finished.
pub(super) struct ContentWriter<'a> {
    destination: &'a Destination,
    writer: BufWriter,
    encryption: Option<Encryption>,
    stored_bytes: u64,
}

impl<'a> ContentWriter<'a> {
    pub(super) fn new(destination: &'a Destination, name: &str, part_bytes: u64) -> Result<Self, Failure> {
        let encryption = destination.key.as_ref().map(Encryption::new).transpose().map_err(cannot_encrypt)?;
        let part_bytes = usize::try_from(part_bytes).unwrap_or(usize::MAX);
        let writer = BufWriter::with_capacity(Arc::clone(&destination.store), destination.locate(name), part_bytes);
        Ok(Self { destination, writer: writer.with_max_concurrency(2), encryption, stored_bytes: 0 })
    }

    pub(super) async fn write(&mut self, mut pieces: Vec<Bytes>) -> Result<(), Failure> {
        if let Some(encryption) = &mut self.encryption {
            pieces = encryption.push(pieces).await.map_err(cannot_encrypt)?;
        }
        self.store(pieces).await
    }

    /// Returns the length of the file in the destination.
    pub(super) async fn finish(mut self) -> Result<u64, Failure> {
        if let Some(encryption) = self.encryption.take() {
            let rest = async { self.store(encryption.finish().await.map_err(cannot_encrypt)?).await };
            if let Err(failure) = rest.await {
                self.abort().await;
                return Err(failure);
            }
        }
        self.writer.shutdown().await.map_err(|error| self.destination.failed("write to", &error))?;
        Ok(self.stored_bytes)
    }

    /// If this fails, too, the next command or the bucket's rules remove the parts.
    pub(super) async fn abort(mut self) {
        tokio::time::timeout(ABORT_TIMEOUT, self.writer.abort()).await.ok();
    }

    async fn store(&mut self, pieces: Vec<Bytes>) -> Result<(), Failure> {
        for piece in pieces {
            self.stored_bytes += piece.len() as u64;
            self.writer.put(piece).await.map_err(|error| self.destination.failed("write to", &error))?;
        }
        Ok(())
    }
}

/// Reads a file from its beginning, with one request for each piece.
pub(super) struct ContentReader<'a> {
    destination: &'a Destination,
    path: Path,
    /// The length of the file in the destination.
    pub(super) stored_bytes: u64,
    decryption: Option<Decryption>,
    /// The position in a plain file.
    read_bytes: u64,
}

impl<'a> ContentReader<'a> {
    pub(super) async fn open(destination: &'a Destination, name: &str) -> Result<Self, FileError> {
        let path = destination.locate(name);
        let stored_bytes = match destination.store.head(&path).await {
            Err(object_store::Error::NotFound { .. }) => return Err(FileError::Fault("missing")),
            found => found.map_err(|error| destination.failed("read", &error))?.size,
        };
        let decryption = destination.key.as_ref().map(Decryption::new);
        Ok(Self { destination, path, stored_bytes, decryption, read_bytes: 0 })
    }

    /// Returns less than `len_bytes` only at the end.
    pub(super) async fn read(&mut self, len_bytes: u64) -> Result<Bytes, FileError> {
        let range = match &self.decryption {
            Some(decryption) => decryption.wanted(len_bytes, self.stored_bytes),
            None => self.read_bytes..self.stored_bytes.min(self.read_bytes + len_bytes),
        };
        let stored = if range.is_empty() { Bytes::new() } else { self.read_range(range).await? };
        let Some(decryption) = &mut self.decryption else {
            self.read_bytes += stored.len() as u64;
            return Ok(stored);
        };
        decryption.feed(stored);
        decryption.read(len_bytes).await.ok_or(FileError::Fault("damaged"))
    }

    async fn read_range(&mut self, range: Range<u64>) -> Result<Bytes, FileError> {
        let Some(dir) = &self.destination.dir else {
            let content = self.destination.store.get_range(&self.path, range).await;
            return Ok(content.map_err(|error| self.destination.failed("read", &error))?);
        };
        // The library would allocate the buffer in the reading thread, and each such thread would keep its own memory.
        let mut content = vec![0; usize::try_from(range.end - range.start).unwrap_or(0)];
        let path = dir.join(self.path.as_ref());
        let read = move || File::open(path)?.read_exact_at(&mut content, range.start).map(|()| content);
        match tokio::task::spawn_blocking(read).await {
            Ok(Ok(content)) => Ok(content.into()),
            // A bad sector must not keep the other videos from being checked or restored.
            _ => Err(FileError::Fault(UNREADABLE)),
        }
    }
}

#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn cannot_encrypt(error: io::Error) -> Failure {
    Failure::Failed(format!("Cannot encrypt the backup: {error}."))
}
