//! The blobs from which `web-svc recover` learns the edits that no catalog knows.
//!
//! Each change of an edited video first stores a *note* with its files, cuts, captions, chapters and poster. The commit sends
//! the previous note to the trash. So several notes mean doubt. A single one is the committed one, unless it is the first,
//! which has only a pending edit.

use serde::{Deserialize, Serialize};
use triton_api::{BlobHash, rest::editing::TimeRange};
use uuid::Uuid;

use super::former_file::{Switch, applied};
use crate::{BlobSet, Media, Original, video::poster::frame_ms};

/// The source of a generation of an edited video. Version 0.2.0 writes and reads only these.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourceNote {
    pub original: Original,
    /// The kept parts; empty without cuts.
    pub keep: Vec<TimeRange>,
    /// True if the video also gets a note about this edit.
    #[serde(default)]
    pub is_noted: bool,
}

impl SourceNote {
    /// The name of the blob in the folder of the generation.
    pub const FILE: &'static str = "source.json";
}

impl Media {
    /// The JSON of an edited video contains one of these texts.
    pub const SIGNS_OF_EDITS: [&str; 6] =
        [r#""cuts":"#, r#""former_files":"#, r#""upload":"#, r#""note":"#, r#""set_aside":"#, r#""needs_review":"#];

    /// Returns true if the names of the blobs do not tell what viewers may get.
    pub fn is_edited(&self) -> bool {
        let has_other_file = self.files().any(|file| file.upload.is_some());
        has_other_file || self.cuts.is_some() || self.note.is_some() || !self.set_aside.is_empty() || self.needs_review
    }

    /// The name and the content of a new note, if the present one is outdated. A new description alone needs none, because the
    /// earlier one fits the same cuts.
    pub fn missing_note(&self) -> Option<(String, Vec<u8>)> {
        let mut note = self.is_edited().then(|| Self::uploading(self.id, self.original.clone()))?;
        note.take_edits(self.clone());
        let description = std::mem::take(&mut note.description);
        let digest = format!("{:.16}", BlobHash::of(&serde_json::to_vec(&note).ok()?).to_string());
        if self.note.as_ref().is_some_and(|name| name.ends_with(&digest)) {
            return None;
        }
        Some((format!("{}-{digest}", Uuid::now_v7().simple()), serde_json::to_vec(&Self { description, ..note }).ok()?))
    }

    /// Returns true if a recovery with the note from `before` could show too much. Other changes must also work on a full disk.
    pub fn depends_on_note(&self, before: &Self) -> bool {
        let has_new_file = self.replacement.is_some() && self.replacement != before.replacement;
        has_new_file
            || self.file_id() != before.file_id()
            || (self.timeline().is_cut() && self.timeline() != before.timeline())
    }

    /// Takes everything from a note. The own generations stay if they have its file and its cuts.
    pub(super) fn take_edits(&mut self, mut note: Self) {
        // The chapters of a note never have the times of a live generation.
        self.end_live_playback();
        note.retain_blobs(|set| !matches!(set, BlobSet::Generation(_) | BlobSet::Early(_) | BlobSet::Note(_)));
        if (note.file_id(), note.timeline()) == (self.file_id(), self.timeline()) {
            note.published = self.published.take();
            if let Some((noted, own)) = note.cuts.as_mut().zip(self.cuts.take()) {
                noted.uncut = own.uncut;
            }
        }
        let transcription = self.transcription.take().filter(|_| note.file_id() == self.file_id());
        let Self { id, state, generation, last_generation, deleted_at, slides_hidden, .. } = *self;
        *self = Self {
            id,
            state,
            generation,
            last_generation,
            deleted_at,
            transcription,
            broadcast: self.broadcast.take(),
            former_versions: std::mem::take(&mut self.former_versions),
            played_lengths: std::mem::take(&mut self.played_lengths),
            slides: self.slides.take(),
            slides_hidden,
            reason: None,
            cause: None,
            ..note
        };
    }

    /// Corrects a record that version 0.2.0 has edited or recovered. It deletes no blob.
    pub(super) fn mend_unnoted_edits(&mut self) {
        if self.note.is_some() {
            return;
        }
        // A frame from before the upload of the file shows another file. Both names begin with their time.
        let upload = self.original.upload.map(|id| Uuid::from_bytes(*id.as_bytes()).simple().to_string());
        let frame = self.chosen_poster.take_if(|name| frame_ms(name).is_some() && Some(&*name) < upload.as_ref());
        // The next cut would take a lost cut text for a deleted one, and delete the complete text.
        let is_shown = |language| self.captions.iter().any(|shown| shown.language == language);
        let complete = self.cuts.iter().flat_map(|cuts| &cuts.captions);
        let alone = complete.filter(|one| one.cut_blake3.is_some() && !is_shown(one.record.language.clone()));
        let sets = alone.map(|one| BlobSet::Caption(one.record.file.clone())).chain(frame.map(BlobSet::Poster));
        self.set_aside.extend(sets.filter_map(|set| set.key(self.id)));
        if self.switches.is_empty() {
            let former = self.former_files.iter().map(|one| (one.replaced_at, applied(one.cuts.as_ref()).to_vec()));
            let cut = former.filter(|(_, from)| !from.is_empty());
            self.switches = cut.map(|(at, from)| Switch { at, from, to: Vec::new() }).collect();
        }
    }
}
