//! Runs the blocking streams of the age library on other threads, one piece at a time.
//!
//! The calling thread allocates the large buffers, because every other thread would keep its own memory.

use std::{
    io::{self, BufReader, Read, Write},
    ops::Range,
    sync::mpsc::{self, Receiver, Sender},
};

use age::stream::{StreamReader, StreamWriter};
use bytes::{Buf as _, Bytes, BytesMut};
use tokio::task::{JoinHandle, spawn_blocking};

use super::Key;

/// An age file has a header, and then chunks of this length, each with a tag.
const CHUNK_BYTES: u64 = 64 * 1024;
const TAG_BYTES: u64 = 16;
/// The header for one key, with the nonce. The library adds a random stanza of up to 210 bytes.
const HEADER_BYTES_MIN: u64 = 184;
/// Covers the header, and the chunks that a piece shares with its neighbours.
const SLACK_BYTES: u64 = 2 * CHUNK_BYTES;

/// The length of the shortest age file with this much content.
pub fn encrypted_bytes_min(content_bytes: u64) -> u64 {
    content_bytes.saturating_add(HEADER_BYTES_MIN + TAG_BYTES * content_bytes.div_ceil(CHUNK_BYTES).max(1))
}

/// Encrypts one piece of a file while the caller fetches the next one.
pub struct Encryption {
    /// `None` while the job has it.
    writer: Option<StreamWriter<Sink>>,
    job: Option<JoinHandle<io::Result<StreamWriter<Sink>>>>,
    buffers: Sender<BytesMut>,
    output: Receiver<Bytes>,
}

impl Encryption {
    pub fn new(key: &Key) -> io::Result<Self> {
        let ((buffers, spare), (written, output)) = (mpsc::channel(), mpsc::channel());
        let writer = key.writer(Sink { buffer: BytesMut::new(), spare, written })?;
        Ok(Self { writer: Some(writer), job: None, buffers, output })
    }

    /// Begins to encrypt more content. Returns the output for the earlier content.
    pub async fn push(&mut self, content: Vec<Bytes>) -> io::Result<Vec<Bytes>> {
        let mut writer = self.idle_writer().await?;
        let output = self.output.try_iter().collect();
        let len_bytes = encrypted_bytes_min(content.iter().map(|piece| piece.len() as u64).sum()) + SLACK_BYTES;
        let buffer = BytesMut::with_capacity(usize::try_from(len_bytes).map_err(io::Error::other)?);
        self.buffers.send(buffer).map_err(io::Error::other)?;
        self.job = Some(spawn_blocking(move || {
            content.into_iter().try_for_each(|piece| writer.write_all(&piece))?;
            writer.flush().map(|()| writer)
        }));
        Ok(output)
    }

    /// Returns the rest of the output. Without it, the file is truncated.
    pub async fn finish(mut self) -> io::Result<Vec<Bytes>> {
        self.idle_writer().await?.finish()?.flush()?;
        Ok(self.output.try_iter().collect())
    }

    async fn idle_writer(&mut self) -> io::Result<StreamWriter<Sink>> {
        match self.job.take() {
            Some(job) => job.await?,
            None => self.writer.take().ok_or_else(|| io::Error::other("the encryption has failed before")),
        }
    }
}

/// The library owns its output until the end, so buffers come and go through channels.
struct Sink {
    buffer: BytesMut,
    spare: Receiver<BytesMut>,
    written: Sender<Bytes>,
}

impl Write for Sink {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if let Some(buffer) = self.spare.try_iter().last() {
            self.flush()?;
            self.buffer = buffer;
        }
        self.buffer.extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.buffer.is_empty() {
            return Ok(());
        }
        self.written.send(self.buffer.split().freeze()).map_err(io::Error::other)
    }
}

/// Decrypts a file from its beginning. Before each read, the caller feeds it the bytes that it wants.
pub struct Decryption {
    /// `None` after damage.
    state: Option<Opening>,
    input: Sender<Bytes>,
    fed_bytes: u64,
    read_bytes: u64,
}

enum Opening {
    Closed(Box<Key>, Source),
    Open(Box<StreamReader<BufReader<Source>>>),
}

impl Decryption {
    pub fn new(key: &Key) -> Self {
        let (input, pieces) = mpsc::channel();
        let source = Source { piece: Bytes::new(), pieces };
        Self { state: Some(Opening::Closed(Box::new(key.clone()), source)), input, fed_bytes: 0, read_bytes: 0 }
    }

    /// The range that a read of this length needs in addition, in a file of `file_bytes`.
    pub fn wanted(&self, len_bytes: u64, file_bytes: u64) -> Range<u64> {
        let end = encrypted_bytes_min(self.read_bytes.saturating_add(len_bytes)).saturating_add(SLACK_BYTES);
        self.fed_bytes..end.min(file_bytes)
    }

    pub fn feed(&mut self, piece: Bytes) {
        self.fed_bytes += piece.len() as u64;
        // The next read reports the damage that has ended the receiver.
        self.input.send(piece).ok();
    }

    /// Returns less than `len_bytes` only at the end of a whole file, and `None` if the file is damaged.
    pub async fn read(&mut self, len_bytes: u64) -> Option<Bytes> {
        let state = self.state.take()?;
        let mut content = Vec::with_capacity(usize::try_from(len_bytes.min(self.fed_bytes - self.read_bytes)).ok()?);
        let decrypt = move || {
            let mut reader = match state {
                Opening::Closed(key, source) => Box::new(key.reader(BufReader::new(source))?),
                Opening::Open(reader) => reader,
            };
            reader.by_ref().take(len_bytes).read_to_end(&mut content).ok()?;
            Some((reader, content))
        };
        let (reader, content) = spawn_blocking(decrypt).await.ok()??;
        self.state = Some(Opening::Open(reader));
        self.read_bytes += content.len() as u64;
        Some(content.into())
    }
}

/// The bytes that were fed. It never waits: where they end, the file ends.
struct Source {
    piece: Bytes,
    pieces: Receiver<Bytes>,
}

impl Read for Source {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.piece.is_empty() {
            self.piece = self.pieces.try_iter().find(|piece| !piece.is_empty()).unwrap_or_default();
        }
        (&mut self.piece).reader().read(buffer)
    }
}
