//! Limits the memory for files that are copied at once, shows their progress, and describes the ones that fail.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressFinish};
use serde::Serialize;
use tokio::sync::{Semaphore, SemaphorePermit};
use triton_api::{VideoId, rest::backup::BackupFile};

use super::destination::Destination;
use crate::{progress_bar, table};

/// The number of videos that are examined at once.
pub(super) const VIDEOS_AT_ONCE: usize = 8;
/// The number of bytes that are read or sent at a time. S3 needs parts of at least 5 MiB.
pub(super) const PIECE_BYTES: u64 = 8 * MIB;

const MIB: u64 = 1024 * 1024;
/// The memory for the content of all files.
const MEMORY_MIB: u32 = 96;

#[derive(Debug)]
pub(super) struct Workload {
    memory_mib: Semaphore,
    /// The number of pieces of one file that are in memory at once.
    pieces: u64,
    bar: ProgressBar,
}

/// The right to copy a file. When it is dropped, the whole file counts as done.
pub(super) struct FileWork<'a> {
    bar: &'a ProgressBar,
    bytes_left: u64,
    _memory: Option<SemaphorePermit<'a>>,
}

impl Workload {
    /// The bar is drawn to standard error, and only if that is a terminal.
    pub(super) fn new(activity: &str, destination: &Destination, bytes: u64) -> Self {
        let bar = progress_bar::transfer(bytes, activity);
        let pieces = if destination.key.is_some() { 4 } else { 3 };
        Self { memory_mib: Semaphore::new(MEMORY_MIB as usize), pieces, bar: bar.with_finish(ProgressFinish::AndClear) }
    }

    /// Waits until there is memory for a file: one piece arrives while another one is sent.
    pub(super) async fn begin(&self, file: &BackupFile) -> FileWork<'_> {
        let piece_bytes = file.len_bytes_min.min(PIECE_BYTES).max(file.blob_bytes_max);
        let mib = u32::try_from(self.pieces * piece_bytes.div_ceil(MIB)).unwrap_or(u32::MAX).clamp(1, MEMORY_MIB);
        let memory = self.memory_mib.acquire_many(mib).await.ok();
        FileWork { bar: &self.bar, bytes_left: file.len_bytes_min, _memory: memory }
    }

    /// Counts a file that needs no work.
    pub(super) fn skip(&self, file: &BackupFile) {
        self.bar.dec_length(file.len_bytes_min);
    }
}

impl FileWork<'_> {
    pub(super) fn advance(&mut self, bytes: u64) {
        let bytes = bytes.min(self.bytes_left);
        self.bytes_left -= bytes;
        self.bar.inc(bytes);
    }
}

impl Drop for FileWork<'_> {
    fn drop(&mut self) {
        self.bar.inc(self.bytes_left);
    }
}

/// Shows that work of an unknown length goes on, until it is dropped.
pub(super) fn spinner(activity: &str) -> ProgressBar {
    let spinner = progress_bar::styled(None, "{msg} {spinner} {elapsed}").with_message(activity.to_owned());
    spinner.enable_steady_tick(Duration::from_millis(200));
    spinner.with_finish(ProgressFinish::AndClear)
}

/// A file that is damaged or missing.
#[derive(Debug, Clone, Serialize)]
pub(super) struct Fault {
    pub(super) video_id: VideoId,
    title: String,
    pub(super) path: String,
    /// True if encoding the video again makes the file.
    pub(super) is_encoded: bool,
    cause: &'static str,
}

impl Fault {
    pub(super) fn new(file: &BackupFile, cause: &'static str) -> Self {
        let BackupFile { video_id, title, path, is_encoded, .. } = file.clone();
        Self { video_id, title, path, is_encoded, cause }
    }

    /// A table that begins on a new line, or nothing.
    pub(super) fn table(faults: &[Self]) -> String {
        let mut table = table::with_headings(&["~VIDEO", "FILE", "FAULT"]);
        for fault in faults {
            table::add(&mut table, [fault.title.clone(), fault.path.clone(), fault.cause.to_owned()]);
        }
        format!("\n{}", table::render(&table, "")).trim_end().to_owned()
    }
}
