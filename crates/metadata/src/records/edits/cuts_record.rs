//! The cuts of a video, which are a part of the video's record.
//!
//! The rest of the record always has what viewers get: the cut generation, and captions and a description in its time. So no
//! reader can forget the cuts. The complete versions wait here.

use serde::{Deserialize, Serialize};
use triton_api::{
    BlobHash, UnknownFields,
    rest::editing::{Cuts, TimeRange},
    timeline::Timeline,
};

use super::cut_chapters::{cut_description, uncut_description};
use crate::records::{CaptionRecord, Published, VideoRecord};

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
    /// The description without cuts, if they have changed its chapters.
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

impl Published {
    /// Returns true if the generation has cuts.
    pub fn is_cut(&self) -> bool {
        self.download_bytes.is_some()
    }
}

impl VideoRecord {
    /// The cuts that viewers get.
    pub fn timeline(&self) -> Timeline<'_> {
        Timeline(self.cuts.as_ref().map_or(&[], |cuts| &cuts.applied))
    }

    /// The complete generation without cuts.
    pub fn uncut(&self) -> Option<&Published> {
        let published = self.published.as_ref().filter(|one| !one.is_cut() && one.growing_since.is_none());
        self.cuts.as_ref().and_then(|cuts| cuts.uncut.as_ref()).or(published)
    }

    /// Stops playing the generation without cuts if cuts are waiting.
    pub fn withhold_uncut(&mut self) {
        if let Some(cuts) = &mut self.cuts {
            cuts.uncut = cuts.uncut.take().or(self.published.take_if(|published| !published.is_cut()));
        }
    }

    /// The cuts for the API. Pending ones would point viewers to the parts that are about to be hidden.
    pub fn cuts_view(&self, can_manage: bool) -> Option<Cuts> {
        let cuts = self.cuts.as_ref()?;
        if can_manage || !cuts.is_pending {
            return Some(Cuts { keep: cuts.keep.clone(), pending: cuts.is_pending });
        }
        self.timeline().is_cut().then(|| Cuts { keep: cuts.applied.clone(), pending: false })
    }

    /// Moves the chapters in the description from the applied cuts to these. Empty ones undo all cuts. The caller has to move
    /// the captions.
    pub fn apply_cuts(&mut self, applied: Vec<TimeRange>) {
        let Some(cuts) = &mut self.cuts else { return };
        let complete = uncut_description(&self.description, cuts.description.as_deref(), Timeline(&cuts.applied));
        self.description = cut_description(&complete, Timeline(&applied));
        cuts.description = (complete != self.description).then_some(complete);
        cuts.applied = applied;
    }
}
