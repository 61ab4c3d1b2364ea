//! Decides which files of a watched folder have stopped changing. Pure.
//!
//! The clock of a file server may be wrong, and its outage stops the writer, too. So only the pauses between two
//! successful scans count.

use std::{collections::HashMap, path::PathBuf, time::Duration};

use triton_api::BlobHash;

use crate::import::files::{FileTimes, SourceFile};

/// A table that keeps changing for this many settle times is the log of a recorder, and describes no video.
const LOG_SETTLE_TIMES: u32 = 10;

#[derive(Debug)]
struct Sighting {
    len_bytes: u64,
    times: FileTimes,
    /// The state of the open file. Windows updates the listing of a folder late, often only when the writer closes the file.
    opened: Option<BlobHash>,
    unchanged_for: Duration,
    /// The time since it was last settled.
    unsettled_for: Duration,
}

/// The meaning of a file for the videos of the folder.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FileState {
    Settled,
    /// Only its own video has to wait.
    Changing,
    /// It is changing, and may say that any video is private. All of them have to wait.
    Blocking,
}

/// The files of the last scan.
#[derive(Debug)]
pub struct Settling {
    settle_time: Duration,
    files: HashMap<PathBuf, (Sighting, FileState)>,
}

impl Settling {
    pub fn new(settle_time: Duration) -> Self {
        Self { settle_time, files: HashMap::new() }
    }

    /// Records the scan after a pause. Returns true if a video may have stopped waiting.
    ///
    /// Calls `open` for each file that is not settled.
    pub fn record(
        &mut self,
        found: &[SourceFile],
        pause: Duration,
        open: impl Fn(&SourceFile) -> Option<BlobHash>,
    ) -> bool {
        let mut before = std::mem::replace(&mut self.files, HashMap::with_capacity(found.len()));
        let mut has_news = false;
        for file in found {
            let earlier = before.remove(&file.path);
            let SourceFile { len_bytes, times, .. } = *file;
            let unchanged = earlier.as_ref().filter(|(seen, _)| seen.len_bytes == len_bytes && seen.times == times);
            let opened = match unchanged {
                Some((earlier, FileState::Settled)) => earlier.opened,
                _ => open(file),
            };
            let mut seen =
                Sighting { len_bytes, times, opened, unchanged_for: Duration::ZERO, unsettled_for: Duration::ZERO };
            if let Some((earlier, state)) = &earlier {
                if unchanged.is_some() && earlier.opened == opened {
                    seen.unchanged_for = earlier.unchanged_for + pause;
                }
                if *state != FileState::Settled {
                    seen.unsettled_for = earlier.unsettled_for + pause;
                }
            }
            let state = self.judge(file, &seen);
            has_news |= earlier.is_some_and(|(_, earlier)| earlier != state && earlier != FileState::Settled);
            self.files.insert(file.path.clone(), (seen, state));
        }
        has_news || before.values().any(|(_, state)| *state != FileState::Settled)
    }

    pub fn state_of(&self, file: &SourceFile) -> FileState {
        self.files.get(&file.path).map_or(FileState::Changing, |(_, state)| *state)
    }

    fn judge(&self, file: &SourceFile, seen: &Sighting) -> FileState {
        if seen.unchanged_for >= self.settle_time {
            return FileState::Settled;
        }
        let is_log = seen.unsettled_for > LOG_SETTLE_TIMES * self.settle_time;
        // The details of one video have a name such as `NAME.info.json`.
        let is_shared = file.has_extension("csv") || ["movie.nfo", "videos.json"].contains(&file.name.as_str());
        if file.has_extension("zip") || (is_shared && !is_log) { FileState::Blocking } else { FileState::Changing }
    }
}

/// Returns true if `other` is this file, or has its details or captions.
pub fn belongs_to(other: &SourceFile, file: &SourceFile) -> bool {
    other.folder() == file.folder() && other.name.starts_with(&format!("{}.", file.stem()))
}
