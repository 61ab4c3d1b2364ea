//! Numbers the files of a video, so that attendance can name the one that a person has watched.
//!
//! Files that count as the same lesson form an *edition*. A file that people must watch again begins a new one.

use serde::{Deserialize, Serialize};
use triton_api::{Generation, VideoId};

use crate::Media;

/// The number of changes of the file that a video remembers. Earlier files count as the first one.
const CHANGES_MAX: usize = 100;

/// The place of a file in the history of its video.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileNumber {
    pub version: u32,
    /// The first version of its edition.
    pub edition: u32,
}

impl FileNumber {
    /// Also stands for the files that release 0.4.0 or an earlier one has replaced.
    pub const FIRST: Self = Self { version: 1, edition: 1 };
}

/// A file that has taken over. All generations from `from` until the next change are made from it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct FileChange {
    file: VideoId,
    from: Generation,
    number: FileNumber,
}

impl Media {
    /// The number of the present file.
    pub fn file_number(&self) -> FileNumber {
        self.file_changes.last().map_or(FileNumber::FIRST, |change| change.number)
    }

    /// The number of the file from which a generation was made.
    pub fn file_number_of(&self, generation: Generation) -> FileNumber {
        if self.published.as_ref().is_some_and(|published| published.generation == generation) {
            return self.file_number();
        }
        let change = self.file_changes.iter().rfind(|change| change.from <= generation);
        change.map_or(FileNumber::FIRST, |change| change.number)
    }

    /// Returns true if the video has had more than one numbered file.
    pub fn has_several_versions(&self) -> bool {
        self.file_changes.iter().any(|change| change.number != FileNumber::FIRST)
    }

    /// Returns true if a former, present or pending file has asked people to watch again.
    pub fn has_several_editions(&self) -> bool {
        self.file_in_work().watch_again || self.file_changes.iter().any(|change| change.number.edition > 1)
    }

    /// Numbers the file that the current generation has just made the original.
    pub(super) fn number_new_file(&mut self) {
        let highest = self.file_changes.iter().map(|change| change.number.version).max().unwrap_or(1);
        let version = highest.saturating_add(1);
        let edition = if self.original.watch_again { version } else { self.file_number().edition };
        self.note_file_change(self.generation, FileNumber { version, edition });
    }

    /// A file that is brought back keeps its number, so the people who have watched it count again.
    pub(super) fn number_returned_file(&mut self) {
        let earlier = self.file_changes.iter().rfind(|change| change.file == self.file_id());
        self.note_file_change(self.next_generation(), earlier.map_or(FileNumber::FIRST, |change| change.number));
    }

    fn note_file_change(&mut self, from: Generation, number: FileNumber) {
        self.file_changes.push(FileChange { file: self.file_id(), from, number });
        self.file_changes.drain(..self.file_changes.len().saturating_sub(CHANGES_MAX));
    }
}
