//! The records of a backup in a temporary file. They are checked as a whole first, and never held in memory.
//!
//! The file has no name, so it ends with the process. This matters for the private key in an encrypted backup.

use std::io::{self, SeekFrom};

use bytes::{Bytes, BytesMut};
use futures_util::{Stream, TryStreamExt as _, stream};
use object_store::ObjectStoreExt as _;
use tokio::{
    fs::File,
    io::{AsyncRead, AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _, BufReader, BufWriter},
};
use tokio_util::io::StreamReader;
use triton_api::{
    BlobHash, RecordKind,
    metadata::{BACKUP_FORMAT, MetadataFileError, MetadataHeader, MetadataRecord, Writer},
    rest::backup::{BackupFile, BackupQuery},
};
use triton_client::MetadataReader;

use super::{
    content::{ContentReader, ContentWriter, UNREADABLE},
    destination::Destination,
    stored_file::FileError,
    summary::Summary,
    workload::{self, PIECE_BYTES},
};
use crate::{connection::Session, failure::Failure};

/// The number of bytes that are read or written at a time.
const BUFFER_BYTES: usize = 256 * 1024;

#[derive(Debug)]
pub(super) struct RecordFile {
    file: File,
    pub(super) header: MetadataHeader,
    /// The hash in the last line.
    pub(super) blake3: BlobHash,
    pub(super) people: u64,
    /// The length of all files of the videos, as far as the records know.
    pub(super) bytes_min: u64,
}

impl RecordFile {
    /// Asks the server for its current records.
    pub(super) async fn of_server(session: &Session, query: BackupQuery) -> Result<Self, Failure> {
        let lines = session.client.backup_records(query).await?.map_err(io::Error::other);
        Self::receive(StreamReader::new(lines)).await?.map_err(|_| {
            Failure::Failed("The server did not send all its records. The log of web-svc has the cause.".to_owned())
        })
    }

    /// Reads the records of a backup; `None` if they are damaged or missing.
    pub(super) async fn of_backup(destination: &Destination, summary: &Summary) -> Result<Option<Self>, Failure> {
        let name = Summary::records_name(summary.number);
        let records = if destination.key.is_some() {
            Self::of_encrypted_file(destination, &name).await?
        } else {
            Self::of_plain_file(destination, &name).await?
        };
        Ok(records.filter(|records| records.blake3 == summary.records_blake3))
    }

    async fn of_plain_file(destination: &Destination, name: &str) -> Result<Option<Self>, Failure> {
        let file = match destination.store.get(&destination.locate(name)).await {
            Err(object_store::Error::NotFound { .. }) => return Ok(None),
            file => file.map_err(|error| destination.failed("read", &error))?,
        };
        match Self::receive(StreamReader::new(file.into_stream().map_err(io::Error::other))).await? {
            Ok(records) => Ok(Some(records)),
            Err(MetadataFileError::Read(error)) => Err(destination.failed("read", &error)),
            Err(_) => Ok(None),
        }
    }

    async fn of_encrypted_file(destination: &Destination, name: &str) -> Result<Option<Self>, Failure> {
        let content = match ContentReader::open(destination, name).await {
            Ok(content) => content,
            Err(FileError::Fault(_)) => return Ok(None),
            Err(FileError::Fatal(failure)) => return Err(failure),
        };
        let mut fatal = None;
        let pieces = stream::try_unfold((content, &mut fatal), |(mut content, fatal)| async move {
            match content.read(PIECE_BYTES).await {
                Ok(piece) => return Ok((!piece.is_empty()).then_some((piece, (content, fatal)))),
                Err(FileError::Fatal(failure)) => *fatal = Some(failure),
                // `prune --force` would delete a backup that counts as damaged.
                Err(FileError::Fault(UNREADABLE)) => {
                    *fatal = Some(Failure::Failed(format!("Cannot read {name} in {destination}. Check the disk.")));
                }
                Err(FileError::Fault(_)) => {}
            }
            Err(io::Error::from(io::ErrorKind::InvalidData))
        });
        let records = Self::receive(StreamReader::new(Box::pin(pieces))).await?;
        fatal.map_or(Ok(records.ok()), Err)
    }

    /// The inner error is about the source, the outer one about this machine.
    async fn receive(source: impl AsyncRead + Unpin + Send) -> Result<Result<Self, MetadataFileError>, Failure> {
        let (header, mut reader) = match open(source).await {
            Ok(opened) => opened,
            Err(error) => return Ok(Err(error)),
        };
        let (mut file, spinner) = (temporary()?, workload::spinner("Reading the records"));
        let (mut people, mut bytes_min) = (0, 0_u64);
        let trailer = loop {
            file.write_all(reader.line()).await.map_err(unwritable)?;
            if let Some(trailer) = reader.trailer() {
                break trailer;
            }
            match reader.next().await {
                Ok(Some(record)) => {
                    people += u64::from(RecordKind::of(&record.key) == RecordKind::User);
                    bytes_min = bytes_min.saturating_add(file_of(&record)?.map_or(0, |file| file.len_bytes_min));
                    spinner.inc(1);
                }
                Ok(None) => {}
                Err(error) => return Ok(Err(error)),
            }
        };
        file.flush().await.map_err(unwritable)?;
        let blake3 = trailer.blake3.parse().map_err(|_| MetadataFileError::Altered);
        Ok(blake3.map(|blake3| Self { file: file.into_inner(), header, blake3, people, bytes_min }))
    }

    /// The files of each video.
    pub(super) async fn videos(
        &mut self,
    ) -> Result<impl Stream<Item = Result<Vec<BackupFile>, Failure>> + '_, Failure> {
        let reader = self.reader().await?;
        Ok(stream::try_unfold((reader, None::<BackupFile>), |(mut reader, first)| async move {
            let mut files = Vec::from_iter(first);
            while let Some(record) = reader.next().await.map_err(unreadable)? {
                match file_of(&record)? {
                    Some(file) if files.first().is_none_or(|first| first.video_id == file.video_id) => files.push(file),
                    Some(next) => return Ok(Some((files, (reader, Some(next))))),
                    None => {}
                }
            }
            Ok((!files.is_empty()).then_some((files, (reader, None))))
        }))
    }

    /// Writes the records into the destination.
    pub(super) async fn save(&mut self, destination: &Destination, number: u64) -> Result<(), Failure> {
        self.file.seek(SeekFrom::Start(0)).await.map_err(unwritable)?;
        let mut writer = ContentWriter::new(destination, &Summary::records_name(number), PIECE_BYTES)?;
        loop {
            let mut piece = BytesMut::with_capacity(BUFFER_BYTES);
            if self.file.read_buf(&mut piece).await.map_err(unwritable)? == 0 {
                return writer.finish().await.map(drop);
            }
            writer.write(vec![piece.freeze()]).await?;
        }
    }

    /// The records without those of some files, with the hash of all their bytes.
    pub(super) async fn without(
        &mut self,
        is_left_out: impl Fn(&BackupFile) -> bool,
    ) -> Result<(File, BlobHash), Failure> {
        let invalid = |error: serde_json::Error| Failure::Failed(format!("The records are invalid: {error}."));
        let (mut file, mut hasher) = (temporary()?, blake3::Hasher::new());
        let mut write = async |lines: Bytes| {
            hasher.update(&lines);
            file.write_all(&lines).await.map_err(unwritable)
        };
        let (mut writer, mut lines) = (Writer::default(), BytesMut::new());
        writer.header(&self.header, &mut lines).map_err(invalid)?;
        let mut reader = self.reader().await?;
        while let Some(record) = reader.next().await.map_err(unreadable)? {
            if !file_of(&record)?.is_some_and(|file| is_left_out(&file)) {
                writer.record(&record.key, record.value.get(), &mut lines).map_err(invalid)?;
                write(lines.split().freeze()).await?;
            }
        }
        writer.trailer(&mut lines).map_err(invalid)?;
        write(lines.freeze()).await?;
        file.seek(SeekFrom::Start(0)).await.map_err(unwritable)?;
        Ok((file.into_inner(), hasher.finalize().into()))
    }

    async fn reader(&mut self) -> Result<MetadataReader<BufReader<&mut File>>, Failure> {
        self.file.seek(SeekFrom::Start(0)).await.map_err(unwritable)?;
        Ok(open(&mut self.file).await.map_err(unreadable)?.1)
    }
}

async fn open<R: AsyncRead + Unpin + Send>(
    source: R,
) -> Result<(MetadataHeader, MetadataReader<BufReader<R>>), MetadataFileError> {
    MetadataReader::open_as(BufReader::with_capacity(BUFFER_BYTES, source), BACKUP_FORMAT).await
}

/// The file that a record describes, if it does. Its path must lie in the folder of its video.
fn file_of(record: &MetadataRecord) -> Result<Option<BackupFile>, Failure> {
    if RecordKind::of(&record.key) != RecordKind::BackupFile {
        return Ok(None);
    }
    let is_inside = |file: &BackupFile| {
        // The grammar of blob keys allows neither `..` nor characters that a file system could change.
        file.path.starts_with(&format!("videos/{}/", file.video_id)) && file.path.parse::<triton_api::BlobKey>().is_ok()
    };
    let file = serde_json::from_str(record.value.get()).ok().filter(is_inside);
    file.map(Some).ok_or_else(|| Failure::Failed(format!("This version cannot read the record {}.", record.key)))
}

fn temporary() -> Result<BufWriter<File>, Failure> {
    Ok(BufWriter::with_capacity(BUFFER_BYTES, File::from_std(tempfile::tempfile().map_err(unwritable)?)))
}

#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn unwritable(error: io::Error) -> Failure {
    Failure::Failed(format!("Cannot keep the records in a temporary file: {error}. TMPDIR can name another directory."))
}

#[expect(clippy::needless_pass_by_value, reason = "for `map_err`")]
fn unreadable(error: MetadataFileError) -> Failure {
    Failure::Failed(format!("Cannot read the temporary file with the records. {error}"))
}
