//! The cuts of a video, which are a part of the video's record.
//! They keep the complete versions of everything that viewers get cut.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    BlobHash, ProblemType, Refusal, UnknownFields,
    rest::{editing::TimeRange, video::VideoState},
    timeline::Timeline,
};

use super::{
    cut_chapters::{chapter_lines, cut_description, uncut_description},
    event::require,
};
use crate::{CaptionRecord, Media, MovedCaptions, Published};

pub(super) const BEING_REPLACED: &str =
    "The file of the video is being replaced. Wait until the new one plays, or cancel the replacement.";

/// The cuts of one original.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CutsRecord {
    /// The parts to keep, as they were last requested.
    pub keep: Vec<TimeRange>,
    /// True until a generation with these parts is published.
    pub is_pending: bool,
    /// The parts that the captions and the description follow, rounded to frames. Empty before the first cut is published.
    #[serde(default)]
    pub applied: Vec<TimeRange>,
    /// The generation without cuts, unless it is the published one or is missing after a restore.
    #[serde(default)]
    pub uncut: Option<Published>,
    /// The uploaded and automatic captions without cuts.
    #[serde(default)]
    pub captions: Vec<CompleteCaption>,
    /// The description without cuts, if it has chapters.
    #[serde(default)]
    pub description: Option<String>,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// Captions in the time of the original.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CompleteCaption {
    pub record: CaptionRecord,
    /// The hash of the cut text, which tells if somebody has changed that since. `None` if the cuts have left no cue.
    pub cut_blake3: Option<BlobHash>,
}

impl CutsRecord {
    /// Lets the next cut make these lost captions again. Otherwise they would count as deleted by a person.
    pub(super) fn forget_cut_texts(&mut self, lost: &[CaptionRecord]) {
        for complete in &mut self.captions {
            complete.cut_blake3.take_if(|_| lost.iter().any(|cut| cut.language == complete.record.language));
        }
    }
}

impl Published {
    /// Returns true if the generation has cuts.
    pub fn is_cut(&self) -> bool {
        self.download_bytes.is_some()
    }
}

impl Media {
    /// The complete generation without cuts.
    pub fn uncut(&self) -> Result<&Published, Refusal> {
        let published = self.published.as_ref().filter(|one| !one.is_cut() && one.growing_since.is_none());
        let reason = "The video is not completely processed yet. Cut it when it is ready.";
        let uncut = self.cuts.as_ref().and_then(|cuts| cuts.uncut.as_ref()).or(published);
        uncut.ok_or_else(|| Refusal::new(ProblemType::Conflict, reason))
    }

    /// Returns true if cuts or a replacement do not play yet.
    pub fn has_pending_edit(&self) -> bool {
        self.replacement.is_some() || self.cuts.as_ref().is_some_and(|cuts| cuts.is_pending)
    }

    pub(super) fn cut(&mut self, keep: Vec<TimeRange>, now: Timestamp) -> Result<(), Refusal> {
        require(self.replacement.is_none(), BEING_REPLACED)?;
        self.uncut()?;
        let cuts = self.cuts.get_or_insert_default();
        if cuts.keep != keep || self.state == VideoState::Failed {
            (cuts.keep, cuts.is_pending) = (keep, true);
            self.continue_work(now);
        }
        Ok(())
    }

    pub(super) fn undo_cuts(&mut self, captions: Vec<MovedCaptions>, now: Timestamp) -> Result<(), Refusal> {
        if self.cuts.is_some() {
            require(self.replacement.is_none(), BEING_REPLACED)?;
            self.take_captions(captions, now);
            self.apply_cuts(Vec::new());
            self.published = self.cuts.take().and_then(|cuts| cuts.uncut);
            self.continue_work(now);
        }
        Ok(())
    }

    /// Moves the chapters from the applied cuts to these. Nothing is published afterwards.
    pub(super) fn apply_cuts(&mut self, applied: Vec<TimeRange>) {
        let uncut = self.uncut().ok().cloned();
        let cuts = self.cuts.get_or_insert_default();
        let (from, to) = (Timeline(&cuts.applied), Timeline(&applied));
        let complete = uncut_description(&self.description, cuts.description.as_deref(), from, to);
        (cuts.applied, cuts.is_pending, cuts.uncut, self.published) = (applied, false, uncut, None);
        self.set_complete_description(complete);
    }

    /// Takes a description in the time of the original. Viewers get it with the applied cuts.
    pub(super) fn set_complete_description(&mut self, complete: String) {
        self.description = cut_description(&complete, self.timeline());
        if let Some(cuts) = &mut self.cuts {
            cuts.description = (!chapter_lines(&complete).is_empty()).then_some(complete);
        }
    }

    /// An unknown length counts as endless.
    pub(super) fn original_duration_ms(&self) -> u64 {
        self.uncut().map_or(u64::MAX, |uncut| uncut.duration_ms)
    }
}
