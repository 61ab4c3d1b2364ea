//! Decides which files of a watched folder have stopped changing. Pure.
//!
//! The clock of a file server may be wrong. So only the time for which this program has seen a file unchanged counts.

use std::{
    collections::HashMap,
    path::PathBuf,
    time::{Duration, Instant},
};

use crate::import::files::{FileTimes, SourceFile};

#[derive(Debug)]
struct Sighting {
    len_bytes: u64,
    times: FileTimes,
    /// The first scan that has seen the file in this state.
    since: Instant,
    is_settled: bool,
}

/// The files of the last scan.
#[derive(Debug)]
pub(super) struct Settling {
    settle_time: Duration,
    files: HashMap<PathBuf, Sighting>,
}

impl Settling {
    pub(super) fn new(settle_time: Duration) -> Self {
        Self { settle_time, files: HashMap::new() }
    }

    /// Records a scan. Returns true if a file has settled, or if one that others may have waited for is gone.
    pub(super) fn record(&mut self, found: &[SourceFile], now: Instant) -> bool {
        let mut before = std::mem::replace(&mut self.files, HashMap::with_capacity(found.len()));
        let mut has_news = false;
        for file in found {
            let is_same = |seen: &Sighting| seen.len_bytes == file.len_bytes && seen.times == file.times;
            let sighting = match before.remove(&file.path).filter(is_same) {
                Some(seen) => {
                    let is_settled = now.duration_since(seen.since) >= self.settle_time;
                    has_news |= is_settled && !seen.is_settled;
                    Sighting { is_settled, ..seen }
                }
                None => Sighting { len_bytes: file.len_bytes, times: file.times, since: now, is_settled: false },
            };
            self.files.insert(file.path.clone(), sighting);
        }
        has_news || before.values().any(|gone| !gone.is_settled)
    }

    pub(super) fn is_settled(&self, file: &SourceFile) -> bool {
        self.files.get(&file.path).is_some_and(|seen| seen.is_settled)
    }
}

/// Returns true if a video has to wait for a file that is still changing. Its details may make the video private.
pub(super) fn waits_for(video: &SourceFile, changing: &SourceFile) -> bool {
    let is_beside = video.folder() == changing.folder() && changing.name.starts_with(&format!("{}.", video.stem()));
    is_beside || changing.has_extension("csv zip")
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    fn file(path: &str, len_bytes: u64) -> SourceFile {
        SourceFile::new(path.into(), len_bytes, None)
    }

    #[test]
    fn file_settles_once_after_it_has_stopped_growing() {
        let mut settling = Settling::new(MINUTE);
        let start = Instant::now();
        let mut scan = |minute: u32, len_bytes| settling.record(&[file("/a.mp4", len_bytes)], start + minute * MINUTE);
        let news = [scan(0, 1), scan(1, 2), scan(2, 3), scan(3, 3), scan(4, 3)];
        assert_eq!(news, [false, false, false, true, false]);
    }

    #[test]
    fn end_of_a_changing_file_is_news() {
        let mut settling = Settling::new(MINUTE);
        settling.record(&[file("/a.mp4.part", 1)], Instant::now());
        assert!(settling.record(&[], Instant::now()));
    }

    #[test]
    fn video_waits_for_its_details_but_not_for_another_recording() {
        let waits = |other| waits_for(&file("/a/1.mp4", 1), &file(other, 1));
        assert_eq!(["/a/1.mp4", "/a/1.info.json", "/videos.csv"].map(waits), [true; 3]);
        assert_eq!(["/a/10.mp4", "/b/1.mp4", "/a/recorder.log"].map(waits), [false; 3]);
    }
}
