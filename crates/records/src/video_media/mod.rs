//! The model of a video's media: its files, cuts, generations, captions, slides, chapters and pictures. It performs no I/O.
//!
//! [`Media`] alone answers five questions:
//!
//! - `event`: the effect of an [`Event`]. Other code can read the fields, but cannot change them.
//! - `blobs`: the blobs that the video owns, and those that cannot be made again.
//! - `work`: the jobs that it still needs. The state follows from them.
//! - `reach` and `losses`: the things that viewers get.
//! - `versions`: the meaning of a time that somebody has read from a player.
//!
//! The record keeps everything that is derived beside its file, and in the time of that file. The top-level fields have
//! only the result of the current cuts, so no reader can forget them.

mod backup_files;
mod blobs;
mod broadcast;
mod cut_chapters;
mod cuts_record;
mod deferred;
mod early;
mod edit_notes;
mod end_reason;
mod event;
mod file_numbers;
mod former_file;
mod losses;
mod moved_captions;
mod played_lengths;
mod reach;
mod recovery;
mod slides_record;
mod sound;
#[cfg(test)]
mod tests;
mod versions;
mod work;

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobKey, Generation, VideoId,
    rest::video::{EncodeTime, FailureCause, VideoState},
};

use super::{CaptionRecord, Original, Published, TranscriptionRecord};

pub use blobs::BlobSet;
pub use broadcast::{BroadcastEvent, BroadcastRecord, Mark};
pub use cut_chapters::cut_chapters;
pub use cuts_record::{CompleteCaption, CutsRecord};
pub use deferred::Deferred;
pub use edit_notes::SourceNote;
pub use end_reason::EndReason;
pub use event::Event;
pub use file_numbers::FileNumber;
pub use former_file::FormerFileRecord;
pub use moved_captions::{CaptionSources, MovedCaptions};
pub use reach::Download;
pub use recovery::{FoundFiles, FoundVideos};
pub use slides_record::{DeckRecord, SlidesRecord};
pub use versions::Version;
pub use work::Work;

/// The part of a video's record that describes its media.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Media {
    pub id: VideoId,
    /// The description that viewers see. It can list chapters.
    pub description: String,
    pub state: VideoState,
    /// The reason why it failed.
    #[serde(default)]
    pub reason: Option<String>,
    /// The cause of the failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<FailureCause>,
    /// The uploaded file.
    pub original: Original,
    /// The broadcast from which the first original comes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub broadcast: Option<BroadcastRecord>,
    /// The file that replaces the original as soon as it is encoded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replacement: Option<Original>,
    /// The files that were replaced, the latest last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub former_files: Vec<FormerFileRecord>,
    /// The cuts of the original.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cuts: Option<CutsRecord>,
    /// The current generation, complete or in progress; 0 before the first one.
    pub generation: Generation,
    /// A number that new generations must exceed. It is set from the first cut, replacement, restore or recovery on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_generation: Option<Generation>,
    /// The generation that plays.
    #[serde(default)]
    pub published: Option<Published>,
    /// The choice of its upload, or `Always` since its ladder was ordered. Without one, the server's setting applies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encode: Option<EncodeTime>,
    /// The time at which the generation became complete, while open players still get its early renditions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    early_superseded_at: Option<Timestamp>,
    /// Uploaded and automatic captions, which are independent of the generation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<CaptionRecord>,
    /// The latest transcription.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transcription: Option<TranscriptionRecord>,
    /// The latest reading of the slides.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slides: Option<SlidesRecord>,
    /// True if nobody gets the slides, whichever file plays.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub slides_hidden: bool,
    /// The name of the poster that somebody chose. Without one, viewers see the poster of the generation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) chosen_poster: Option<String>,
    /// The time at which it was deleted. It can be restored until the janitor removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deleted_at: Option<Timestamp>,
    /// True if an administrator has deleted it after a report.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_taken_down: bool,
    /// True if a recovery had to guess the file or the cuts. The video is withheld until somebody has looked at it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_review: bool,
    /// Captions and pictures whose place is unknown. Viewers do not get them, but backups do.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    set_aside: BTreeSet<BlobKey>,
    /// One blob of each file that the storage has lost.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub lost_blobs: BTreeSet<BlobKey>,
    /// The latest changes of the file that have moved watch positions, the latest last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    switches: Vec<former_file::Switch>,
    /// The files that have taken over, the latest last. Their numbers outlive the former files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    file_changes: Vec<file_numbers::FileChange>,
    /// The generations that have played before, the latest last. Open pages still send their times.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    former_versions: Vec<versions::VersionRecord>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    played_lengths: Vec<played_lengths::PlayedLength>,
    /// The name of the note that tells a recovery about the edits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    note: Option<String>,
}
