//! Reads a file in parts, from its beginning. The files in ZIP archives allow no other order.

use std::{
    fs::{self, File, Metadata},
    io::{self, Read},
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    sync::Arc,
};

use bytes::Bytes;
use futures_util::{Stream, stream};
use indicatif::ProgressBar;
use tokio::sync::mpsc;
use triton_api::{BlobHash, rest::library::HASHED_PART_BYTES};

/// A multiple of the server's parts, so that it stores no byte twice.
pub(super) const PART_BYTES: u64 = 2 * HASHED_PART_BYTES;
/// The progress bar moves in steps of this size.
const STEP_BYTES: usize = 64 * 1024;

type Consumer<'a> = &'a mut dyn FnMut(&mut dyn Read) -> io::Result<()>;
type Opener = dyn Fn(Consumer<'_>) -> io::Result<()> + Send + Sync;

#[derive(Clone)]
pub(crate) struct Source {
    /// The absolute path, by which a later run recognizes the file.
    pub(crate) path: PathBuf,
    pub(crate) name: String,
    pub(crate) len_bytes: u64,
    /// Lets a function read the content.
    pub(crate) open: Arc<Opener>,
}

pub struct Part {
    pub(super) start: u64,
    pub(super) content: Bytes,
    /// The hash of the file from its beginning to the end of this part.
    pub(super) hash_so_far: BlobHash,
}

impl Part {
    pub(super) fn end(&self) -> u64 {
        self.start + self.content.len() as u64
    }
}

/// Dropping it ends the thread that reads the file.
pub(super) type Parts = mpsc::Receiver<io::Result<Part>>;

impl Source {
    pub(super) fn at(path: &Path) -> io::Result<Self> {
        // Opening a named pipe would wait for its writer.
        if !fs::metadata(path)?.is_file() {
            return Err(io::Error::other("it is not a file"));
        }
        let given = path.to_owned();
        let metadata = File::open(path)?.metadata()?;
        Ok(Self {
            path: path.canonicalize().or_else(|_| std::path::absolute(path))?,
            name: path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned(),
            len_bytes: metadata.len(),
            open: Arc::new(move |consume| consume(&mut UnchangedFile::open(&given, modified(&metadata))?)),
        })
    }

    /// Reads at most two parts ahead. An empty file has one empty part.
    pub(super) fn parts(&self) -> Parts {
        let (sender, receiver) = mpsc::channel(1);
        let Self { open, len_bytes, .. } = self.clone();
        tokio::task::spawn_blocking(move || {
            let read = open(&mut |content| {
                let mut hasher = blake3::Hasher::new();
                loop {
                    let part = read_part(content, &mut hasher, len_bytes)?;
                    if sender.blocking_send(Ok(part)).is_err() || hasher.count() == len_bytes {
                        return Ok(());
                    }
                }
            });
            if let Err(error) = read {
                drop(sender.blocking_send(Err(error)));
            }
        });
        receiver
    }
}

/// A file that can only be read while it has this time of modification, so that no reader mixes two versions of it.
pub struct UnchangedFile {
    file: File,
    modified: [i64; 2],
}

impl UnchangedFile {
    pub fn open(path: &Path, modified: [i64; 2]) -> io::Result<Self> {
        Ok(Self { file: File::open(path)?, modified })
    }
}

impl Read for UnchangedFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read(buffer)?;
        if modified(&self.file.metadata()?) != self.modified {
            return Err(io::Error::other("it has changed since the command found it"));
        }
        Ok(count)
    }
}

/// The time of modification, as seconds and nanoseconds.
pub fn modified(metadata: &Metadata) -> [i64; 2] {
    [metadata.mtime(), metadata.mtime_nsec()]
}

pub fn read_part(file: &mut dyn Read, hasher: &mut blake3::Hasher, len_bytes: u64) -> io::Result<Part> {
    let start = hasher.count();
    let end = len_bytes.min(start + PART_BYTES);
    let mut content = Vec::with_capacity(usize::try_from(end - start).unwrap_or_default());
    file.take(end - start).read_to_end(&mut content)?;
    hasher.update(&content);
    // An archive verifies its checksum at the end. That must happen before the last part completes the upload.
    if hasher.count() < end || (end == len_bytes && file.read(&mut [0])? > 0) {
        return Err(io::Error::other("its size has changed during the upload"));
    }
    Ok(Part { start, content: content.into(), hash_so_far: hasher.finalize().into() })
}

/// Moves the bar while the content is being sent.
pub(super) fn with_progress(mut content: Bytes, bar: ProgressBar) -> impl Stream<Item = io::Result<Bytes>> {
    stream::iter(std::iter::from_fn(move || {
        let step = content.split_to(content.len().min(STEP_BYTES));
        bar.inc(step.len() as u64);
        (!step.is_empty()).then_some(Ok(step))
    }))
}
