//! Stores the file on disk during the import, because it is read more than once before anything is written.

use std::{io::SeekFrom, path::Path};

use axum::{body::Body, extract::Request};
use futures_util::TryStreamExt;
use tokio::{
    fs::File,
    io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt, BufReader, BufWriter},
};
use tokio_util::io::StreamReader;
use triton_api::metadata::{MetadataFileError, MetadataHeader, MetadataTrailer};
use triton_client::MetadataReader;
use triton_http::request::unread_body;

use super::error::ImportError;
use crate::base::http::shared_body;

/// The longest file: enough for the records of some hundred thousand videos.
const BYTES_MAX: u64 = 16 * 1024 * 1024 * 1024;
/// The size of the read buffer.
const BUFFER_BYTES: usize = 256 * 1024;

/// A complete and unchanged file. It is deleted when this is dropped.
#[derive(Debug)]
pub(crate) struct Spool {
    file: File,
    format: &'static str,
    pub(crate) header: MetadataHeader,
    pub(crate) trailer: MetadataTrailer,
}

/// Receives a file and checks it.
pub(crate) async fn receive(dir: &Path, request: Request, format: &'static str) -> Result<Spool, ImportError> {
    let (request, rest) = shared_body::share(request);
    let received = store(dir, request.into_body(), format).await;
    if received.is_err() {
        unread_body::drain(rest).await;
    }
    received
}

async fn store(dir: &Path, body: Body, format: &'static str) -> Result<Spool, ImportError> {
    let dir = dir.to_owned();
    let file = tokio::task::spawn_blocking(move || tempfile::tempfile_in(dir)).await;
    let file = file.map_err(std::io::Error::other).and_then(|file| file).map_err(ImportError::Spool)?;
    let mut file = BufWriter::new(File::from_std(file));
    // Reads one byte more than allowed, to distinguish a file of the maximum size from a longer one.
    let source = StreamReader::new(body.into_data_stream().map_err(std::io::Error::other)).take(BYTES_MAX + 1);
    let (header, mut reader) = MetadataReader::open_as(BufReader::with_capacity(BUFFER_BYTES, source), format).await?;
    let mut bytes = keep(&mut file, reader.line()).await?;
    loop {
        let more = match reader.next().await {
            Err(MetadataFileError::Cut { .. }) if bytes + reader.line().len() as u64 > BYTES_MAX => {
                return Err(ImportError::TooLarge { bytes_max: BYTES_MAX });
            }
            next => next?.is_some(),
        };
        bytes += keep(&mut file, reader.line()).await?;
        if !more {
            break;
        }
    }
    let trailer = reader.trailer().cloned().ok_or(MetadataFileError::Cut { records: reader.records() })?;
    file.flush().await.map_err(ImportError::Spool)?;
    Ok(Spool { file: file.into_inner(), format, header, trailer })
}

async fn keep(file: &mut BufWriter<File>, line: &[u8]) -> Result<u64, ImportError> {
    file.write_all(line).await.map_err(ImportError::Spool)?;
    Ok(line.len() as u64)
}

impl Spool {
    /// Reads the records from the beginning and checks them again.
    pub(crate) async fn records(&mut self) -> Result<MetadataReader<BufReader<&mut File>>, ImportError> {
        self.file.seek(SeekFrom::Start(0)).await.map_err(ImportError::Spool)?;
        let (_, reader) =
            MetadataReader::open_as(BufReader::with_capacity(BUFFER_BYTES, &mut self.file), self.format).await?;
        Ok(reader)
    }
}
