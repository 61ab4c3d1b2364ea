//! Sends a snapshot of all records, line by line.
//!
//! An export omits sessions, API tokens, and the records about nodes and processes. It contains people and their watch
//! positions only on request. Comments that were written without an account are always in it.

use std::{collections::BTreeMap, io, time::Duration};

use bytes::{Bytes, BytesMut};
use futures_util::{Stream, StreamExt, TryStreamExt};
use jiff::Timestamp;
use thiserror::Error;
use tokio::sync::{OwnedSemaphorePermit, mpsc};
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::task::AbortOnDropHandle;
use triton_api::{
    RecordKind, UserId,
    metadata::{BACKUP_FORMAT, ExportQuery, FORMAT, MetadataHeader, Order, VERSION, Writer},
    record_kind::Exported,
    rest::{backup::BackupQuery, certificate::AUTHORITY_RECORDS},
};
use triton_cluster::in_s3::StorageRecord;
use triton_metadata::store::{Snapshot, StoreError};
use triton_records::{CommentRecord, DiscussionId, JobRules, RecordKey, VideoRecord};

use super::error::ExportError;
use crate::{
    base::watermark::{self, WatermarkRecord},
    operation::Operations,
};

/// The size of one chunk, in bytes.
const CHUNK_BYTES: usize = 64 * 1024;
/// The number of chunks that wait for a slow client.
pub const CHUNKS_WAITING: usize = 4;
/// The number of videos that are read at once.
const VIDEOS_AT_ONCE: u32 = 100;
/// The longest time that a client may read nothing. The snapshot keeps the database from merging its write-ahead log.
const READER_IDLE_MAX: Duration = Duration::from_secs(30);

/// The reasons why an export ends early. The client then gets no last line.
#[derive(Debug, Error)]
pub enum ExportAborted {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("the record {key} is not JSON")]
    Record { key: RecordKey, source: serde_json::Error },
    #[error("the last line has no JSON form")]
    Trailer(#[source] serde_json::Error),
    #[error("the client has disconnected, or has read nothing for {} s", READER_IDLE_MAX.as_secs())]
    Reader,
}

/// The records that the file contains.
#[derive(Debug, Clone, Copy)]
pub enum Content {
    Export(ExportQuery),
    Backup(BackupQuery),
    /// Everything that an earlier release can import. It refuses a file with watch positions.
    ForEarlierRelease,
}

impl Content {
    fn has(self, kind: RecordKind) -> bool {
        match self {
            Self::Export(query) => match kind.exported() {
                Exported::Always => true,
                Exported::WithPeople => query.people || kind == RecordKind::Comment,
                Exported::WithPositions => query.positions,
                Exported::Never => false,
            },
            Self::Backup(query) if matches!(kind, RecordKind::Plan | RecordKind::Track | RecordKind::Renditions) => {
                query.renditions
            }
            Self::Backup(query) => kind.is_backed_up() || query.keys && kind == RecordKind::Access,
            Self::ForEarlierRelease => matches!(kind.exported(), Exported::Always | Exported::WithPeople),
        }
    }

    pub fn omits(self, key: &RecordKey, json: &str) -> bool {
        let is_newer =
            |name: &str| name.starts_with(JobRules::SPEECH.label) || name.starts_with(JobRules::SLIDES.label);
        match (self, key.kind()) {
            // Earlier releases refuse a file with an unknown kind of job.
            (Self::ForEarlierRelease, RecordKind::Job) => key.as_str().rsplit('/').next().is_some_and(is_newer),
            (Self::Export(query), RecordKind::Comment) => !query.people && names_person(key, json),
            // A restored installation can replace its other keys, but devices have installed this one.
            (_, RecordKind::Access) => !key.as_str().starts_with(AUTHORITY_RECORDS),
            _ => false,
        }
    }
}

/// Returns false for the record that closes a discussion, and for a comment of the built-in administrator that is for no person.
fn names_person(key: &RecordKey, json: &str) -> bool {
    let is_local = |comment: CommentRecord| comment.author == UserId::LOCAL && comment.sender.is_none();
    DiscussionId::closed_by(key).is_none() && !serde_json::from_str(json).is_ok_and(is_local)
}

/// Returns the lines of the export. A background task produces them, and ends with the stream.
pub(crate) async fn start(
    app: &Operations,
    permit: OwnedSemaphorePermit,
    content: Content,
) -> Result<impl Stream<Item = io::Result<Bytes>> + Send + 'static, ExportError> {
    let mut snapshot = app.store.snapshot().await?;
    let header = header(&mut snapshot, content, app.now()).await?;
    let (mut writer, mut first) = (Writer::default(), BytesMut::new());
    writer.header(&header, &mut first)?;
    let (sender, receiver) = mpsc::channel(CHUNKS_WAITING);
    let task = AbortOnDropHandle::new(tokio::spawn(async move {
        let exporter = Exporter { sender, writer, buffer: first, content };
        if let Err(error) = exporter.all(snapshot).await {
            tracing::warn!(error = triton_http::error_chain(&error), "an export of the metadata ended early");
        }
        drop(permit);
    }));
    Ok(ReceiverStream::new(receiver).map(move |chunk| {
        let _owned = &task;
        chunk
    }))
}

pub async fn header(snapshot: &mut Snapshot, content: Content, now: Timestamp) -> Result<MetadataHeader, ExportError> {
    let layout = snapshot.get::<StorageRecord>(&RecordKey::layout()).await?.ok_or(ExportError::NoLayout)?;
    let layout = layout.value.into_layout();
    let migration = snapshot.get::<serde_json::Value>(&RecordKey::migration()).await?;
    let format = match content {
        // A restore does not use the layout.
        Content::Backup(_) => BACKUP_FORMAT,
        _ if migration.is_some() || layout.next.is_some() => return Err(ExportError::Migrating),
        _ => FORMAT,
    };
    let revision = snapshot.revision().get();
    let history = snapshot.get::<WatermarkRecord>(&watermark::KEY).await?.map(|record| record.value.watermark.history);
    Ok(MetadataHeader { format: format.to_owned(), v: VERSION, revision, exported_at: now, history, layout })
}

pub struct Exporter {
    pub sender: mpsc::Sender<io::Result<Bytes>>,
    pub writer: Writer,
    pub buffer: BytesMut,
    pub content: Content,
}

impl Exporter {
    pub async fn all(mut self, mut snapshot: Snapshot) -> Result<(), ExportAborted> {
        let ended = self.records(&mut snapshot).await;
        let Err(error) = ended else {
            self.writer.trailer(&mut self.buffer).map_err(ExportAborted::Trailer)?;
            return send(&self.sender, Ok(self.buffer.split().freeze())).await;
        };
        // Closes the connection with an error, so that the client does not mistake this for the end of the file.
        send(&self.sender, Err(io::Error::other("the export ended early"))).await?;
        Err(error)
    }

    async fn records(&mut self, snapshot: &mut Snapshot) -> Result<(), ExportAborted> {
        // Within one kind, the records are in the order of their keys.
        let mut kinds = snapshot.kinds().await?;
        kinds.extend([RecordKind::BackupFile, RecordKind::BackupTask].map(|kind| kind.name().to_owned()));
        kinds.retain(|kind| self.content.has(RecordKind::of(kind)));
        kinds.sort_by_key(|kind| Order::of(&format!("{kind}/")));
        kinds.dedup();
        for kind in kinds {
            if RecordKind::of(&kind) == RecordKind::BackupTask {
                self.marks(snapshot).await?;
                continue;
            }
            if let (RecordKind::BackupFile, Content::Backup(query)) = (RecordKind::of(&kind), self.content) {
                self.files(snapshot, query).await?;
                continue;
            }
            let mut records = snapshot.records(&kind);
            while let Some((key, json)) = records.try_next().await? {
                if !self.content.omits(&key, &json) {
                    self.write(key, Ok(json)).await?;
                }
            }
        }
        Ok(())
    }

    /// Lists the marks of unfinished work, in the order of their keys.
    async fn marks(&mut self, snapshot: &mut Snapshot) -> Result<(), ExportAborted> {
        let import = snapshot.get::<serde_json::Value>(&RecordKey::metadata_import()).await?;
        let mut marks = Vec::from_iter(import.map(|mark| (RecordKey::metadata_import(), mark.value)));
        for prefix in [RecordKey::STOPPED_TASKS_PREFIX, RecordKey::TASKS_PREFIX] {
            marks.extend(snapshot.list(prefix, "", u32::MAX).await?);
        }
        for (key, mark) in marks {
            let key = RecordKey::from_stored(format!("{}/{key}", RecordKind::BackupTask.name()));
            self.write(key, serde_json::to_string(&mark)).await?;
        }
        Ok(())
    }

    /// Lists the files of all videos. A video that this version cannot read ends the backup, which would lack it.
    async fn files(&mut self, snapshot: &mut Snapshot, query: BackupQuery) -> Result<(), ExportAborted> {
        let mut after = String::new();
        loop {
            let videos = snapshot.list::<VideoRecord>("video/", &after, VIDEOS_AT_ONCE).await?;
            let Some((last, _)) = videos.last() else { return Ok(()) };
            after = last.to_string();
            for (_, video) in &videos {
                let mut files = BTreeMap::new();
                for set in video.blobs().into_iter().filter(|set| video.backs_up(set, query.renditions)) {
                    let tracks = match set.generation() {
                        Some(generation) => snapshot.tracks(video.id, generation).await?,
                        None => Vec::new(),
                    };
                    files.extend(video.files_of(&set, &tracks).into_iter().map(|file| (file.path.clone(), file)));
                }
                for (path, file) in files {
                    let key = RecordKey::from_stored(format!("{}/{path}", RecordKind::BackupFile.name()));
                    self.write(key, serde_json::to_string(&file)).await?;
                }
            }
        }
    }

    async fn write(&mut self, key: RecordKey, json: serde_json::Result<String>) -> Result<(), ExportAborted> {
        let written = json.and_then(|json| self.writer.record(key.as_str(), &json, &mut self.buffer));
        written.map_err(|source| ExportAborted::Record { key, source })?;
        if self.buffer.len() >= CHUNK_BYTES {
            send(&self.sender, Ok(self.buffer.split().freeze())).await?;
        }
        Ok(())
    }
}

async fn send(sender: &mpsc::Sender<io::Result<Bytes>>, chunk: io::Result<Bytes>) -> Result<(), ExportAborted> {
    sender.send_timeout(chunk, READER_IDLE_MAX).await.map_err(|_| ExportAborted::Reader)
}
