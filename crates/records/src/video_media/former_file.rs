//! The files that a video had before, and the switch from one file to another.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    ProblemType, Refusal, UnknownFields, VideoId,
    rest::{
        editing::{FORMER_FILES_MAX, TimeRange},
        video::VideoState,
    },
};

use super::{
    cut_chapters::{chapter_lines, with_chapter_lines},
    event::require,
};
use crate::{CaptionRecord, CutsRecord, Media, Original, Published, video::poster::frame_ms};

/// A replaced file with everything that was made from it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FormerFileRecord {
    pub original: Original,
    pub replaced_at: Timestamp,
    /// The generation that played. A restore leaves it out.
    #[serde(default)]
    pub published: Option<Published>,
    #[serde(default)]
    pub cuts: Option<CutsRecord>,
    /// The captions that viewers got. The next file begins with the uploaded ones, and shares their blobs.
    #[serde(default)]
    pub captions: Vec<CaptionRecord>,
    /// The lines of the description that listed the chapters.
    #[serde(default)]
    pub chapters: Vec<String>,
    /// The frame that was chosen as the poster.
    #[serde(default)]
    pub chosen_poster: Option<String>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// A change from one file to another, with the cuts of both. Watch positions from before it are in the time of the first.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Switch {
    pub(super) at: Timestamp,
    pub(super) from: Vec<TimeRange>,
    pub(super) to: Vec<TimeRange>,
}

/// The cuts that viewers got of a file.
pub(super) fn applied(cuts: Option<&CutsRecord>) -> &[TimeRange] {
    cuts.map_or(&[], |cuts| &cuts.applied)
}

impl Media {
    /// The id of the current original. It changes when the file is replaced.
    pub fn file_id(&self) -> VideoId {
        self.original.id(self.id)
    }

    /// Checks that a replacement would stop no work that viewers depend on: a growing video, or pending cuts.
    pub fn check_replaceable(&self) -> Result<(), Refusal> {
        let reason = "The video is still being uploaded. Replace its file when it has arrived.";
        require(self.state != VideoState::Uploading, reason)?;
        self.check_has_original()?;
        let is_growing = self.published.as_ref().is_some_and(|published| published.growing_since.is_some());
        let is_growing = is_growing && !self.plays_broadcast();
        let is_being_cut = self.replacement.is_none() && self.has_pending_edit() && self.state != VideoState::Failed;
        require(
            !is_growing && !is_being_cut,
            "The video is still being processed. Replace its file when it is ready.",
        )?;
        let reason = format!("The video already has {FORMER_FILES_MAX} former files. Delete one of them first.");
        require(self.former_files.len() < FORMER_FILES_MAX, &reason)
    }

    /// Makes another file the original, and keeps the present one as a former file. Nothing is published afterwards.
    ///
    /// Captions and chapters stay in their cut versions, because the new file may lack the removed parts, too.
    /// Audio descriptions go with the former file, because their listeners cannot see that the picture has changed.
    pub(super) fn switch_file(&mut self, original: Original, cuts: Option<CutsRecord>, now: Timestamp) {
        let is_poster_hidden = self.shown_poster().is_none();
        let (from, to) = (self.timeline().0.to_vec(), applied(cuts.as_ref()).to_vec());
        self.switches.extend((from != to).then_some(Switch { at: now, from, to }));
        self.switches.drain(..self.switches.len().saturating_sub(FORMER_FILES_MAX));
        self.former_files.push(FormerFileRecord {
            original: std::mem::replace(&mut self.original, original),
            replaced_at: now,
            published: self
                .published
                .take()
                .filter(|published| published.growing_since.is_none() && !published.is_on_request()),
            cuts: std::mem::replace(&mut self.cuts, cuts),
            captions: self.captions.clone(),
            chapters: chapter_lines(&self.description),
            chosen_poster: self.chosen_poster.take_if(|name| is_poster_hidden || frame_ms(name).is_some()),
            rest: UnknownFields::new(),
        });
        self.captions.retain(|caption| !caption.is_automatic() && !caption.is_description());
        (self.replacement, self.transcription) = (None, None);
    }

    pub(super) fn take_former_file(&mut self, file: VideoId) -> Result<FormerFileRecord, Refusal> {
        let at = self.former_files.iter().position(|former| former.original.id(self.id) == file);
        let reason = "The video has no such former file. They are kept for 30 days.";
        Ok(self.former_files.remove(at.ok_or_else(|| Refusal::new(ProblemType::NotFound, reason))?))
    }

    /// Makes a former file the original again, with the captions and chapters that it had. Later ones may quote its removed parts.
    pub(super) fn bring_back(&mut self, file: VideoId, now: Timestamp) -> Result<(), Refusal> {
        let former = self.take_former_file(file)?;
        self.switch_file(former.original, former.cuts, now);
        self.number_returned_file();
        (self.published, self.captions) = (former.published, former.captions);
        self.description = with_chapter_lines(&self.description, &former.chapters);
        self.chosen_poster = self.chosen_poster.take().or(former.chosen_poster);
        self.continue_work(now);
        Ok(())
    }
}
