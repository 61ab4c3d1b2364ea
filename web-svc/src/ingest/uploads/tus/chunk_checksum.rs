//! Chunks with a checksum: keeps them in a file until the checksum is verified.

use std::{str::FromStr, sync::Arc};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;
use futures_util::{Stream, StreamExt, TryStreamExt, stream::BoxStream};
use sha1::{Digest as _, Sha1};
use sha2::Sha256;
use tokio::{
    fs::File,
    io::{AsyncSeekExt as _, AsyncWriteExt as _},
};
use tokio_util::io::ReaderStream;
use triton_api::rest::upload::{CHECKED_CHUNK_BYTES_MAX, TUS_CHECKSUM_ALGORITHMS};
use triton_records::UploadRecord;

use super::TusError;
use crate::{
    base::http::fair_permits::FairPermits,
    ingest::{Ingest, uploads::receive_body::with_idle_timeout},
};

/// Bytes read from the file at once.
const READ_BYTES: usize = 1024 * 1024;
/// Limits concurrent chunks, because each of them needs up to 1 GiB of disk space until its checksum is verified.
static CHUNKS: FairPermits = FairPermits::new(8);

/// The declared checksum of a chunk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Checksum {
    algorithm: Algorithm,
    digest: Vec<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Algorithm {
    Sha1,
    Sha256,
}

/// Parses `Upload-Checksum`: the algorithm, a space, and the digest in base64.
impl FromStr for Checksum {
    type Err = TusError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (name, digest) = text.trim().split_once(' ').unwrap_or((text, ""));
        let (algorithm, len) = match name {
            "sha1" => (Algorithm::Sha1, 20),
            "sha256" => (Algorithm::Sha256, 32),
            _ => {
                let detail = format!("Upload-Checksum supports only these algorithms: {TUS_CHECKSUM_ALGORITHMS}.");
                return Err(TusError::Header(detail));
            }
        };
        let digest = STANDARD.decode(digest.trim()).ok().filter(|digest| digest.len() == len);
        let unreadable = || TusError::Header(format!("Upload-Checksum must contain {len} bytes in base64."));
        Ok(Self { algorithm, digest: digest.ok_or_else(unreadable)? })
    }
}

enum Hasher {
    Sha1(Box<Sha1>),
    Sha256(Box<Sha256>),
}

impl Hasher {
    fn new(algorithm: Algorithm) -> Self {
        match algorithm {
            Algorithm::Sha1 => Self::Sha1(Box::default()),
            Algorithm::Sha256 => Self::Sha256(Box::default()),
        }
    }

    fn update(&mut self, bytes: &[u8]) {
        match self {
            Self::Sha1(hasher) => hasher.update(bytes),
            Self::Sha256(hasher) => hasher.update(bytes),
        }
    }

    fn finish(self) -> Vec<u8> {
        match self {
            Self::Sha1(hasher) => hasher.finalize().to_vec(),
            Self::Sha256(hasher) => hasher.finalize().to_vec(),
        }
    }
}

impl Checksum {
    /// Receives the next chunk of an upload into a file and returns its content if the checksum matches.
    ///
    /// The file has no name, so it disappears after a crash.
    pub(super) async fn verify<S>(
        &self,
        app: &Ingest,
        mut body: S,
        record: &UploadRecord,
    ) -> Result<BoxStream<'static, Result<Bytes, TusError>>, TusError>
    where
        S: Stream<Item = Result<Bytes, TusError>> + Unpin + Send,
    {
        let permit = CHUNKS.try_acquire(record.owner).ok_or(TusError::Busy)?;
        let dir = Arc::clone(&app.work_dir);
        let file = tokio::task::spawn_blocking(move || tempfile::tempfile_in(&*dir)).await;
        let mut file = File::from_std(file.map_err(TusError::Panicked)?.map_err(TusError::TempFile)?);
        let (mut hasher, mut len_bytes) = (Hasher::new(self.algorithm), 0);
        while let Some(chunk) = with_idle_timeout(body.next()).await? {
            let chunk = chunk?;
            len_bytes += chunk.len() as u64;
            if record.offset_bytes + len_bytes > record.len_bytes {
                return Err(TusError::too_long(record));
            }
            if len_bytes > CHECKED_CHUNK_BYTES_MAX {
                return Err(TusError::CheckedChunkTooLarge);
            }
            hasher.update(&chunk);
            file.write_all(&chunk).await.map_err(TusError::TempFile)?;
        }
        if hasher.finish() != self.digest {
            return Err(TusError::Checksum);
        }
        file.flush().await.map_err(TusError::TempFile)?;
        file.rewind().await.map_err(TusError::TempFile)?;
        let chunk = ReaderStream::with_capacity(file, READ_BYTES).map_err(TusError::TempFile);
        // Keeps the permit until the file is closed.
        Ok(chunk.inspect(move |_| _ = &permit).boxed())
    }
}
