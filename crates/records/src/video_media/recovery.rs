//! Makes an old record agree with the blobs that exist, after a restore or a recovery.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    ops::Range,
};

use jiff::Timestamp;
use serde::de::DeserializeOwned;
use triton_api::{
    BlobHash, BlobKey, Generation, Refusal, VideoId,
    rest::{storage::InventoryEntry, video::VideoState},
};

use super::{event::require, former_file::applied};
use crate::{
    BlobSet, BroadcastRecord, CaptionRecord, CompleteCaption, Media, Original, PART_BYTES, SourceNote, VideoRecord,
};

/// The content of the storage, by the ids in its keys. A replacement has an id of its own.
pub type FoundVideos = HashMap<VideoId, FoundFiles>;

/// The blobs with one id.
#[derive(Debug, Default)]
pub struct FoundFiles {
    /// The length of each part of the original.
    parts: BTreeMap<u64, u64>,
    /// The numbers of the slices of each run of a broadcast.
    slices: BTreeMap<u32, Range<u32>>,
    /// The sets that nobody has begun to delete, each with the hash of a blob. Newer names are greater.
    live: BTreeMap<BlobSet, BlobHash>,
    deleted: BTreeSet<BlobSet>,
    /// The content of the notes, and of the generations' source notes. `None` if no copy is readable.
    notes: BTreeMap<BlobSet, Option<Vec<u8>>>,
}

impl FoundFiles {
    /// Returns true if a recovery needs the content of this blob.
    pub fn is_note(key: &BlobKey) -> bool {
        key.as_str().ends_with(SourceNote::FILE) || matches!(BlobSet::of(key), Some((_, BlobSet::Note(_))))
    }

    /// Adds a blob or a tombstone.
    pub fn add(all: &mut FoundVideos, entry: &InventoryEntry, note: Option<Vec<u8>>) {
        let Some((id, set)) = BlobSet::of(&entry.key) else { return };
        let files = all.entry(id).or_default();
        if let BlobSet::Original(_) = set {
            let Some(part) = VideoRecord::part_number(&entry.key) else { return };
            files.parts.insert(part, entry.len_bytes);
        }
        if let Some((run, number)) = BroadcastRecord::slice_number(&entry.key) {
            let known = files.slices.entry(run).or_insert(number..number);
            *known = known.start.min(number)..known.end.max(number.saturating_add(1));
        }
        if Self::is_note(&entry.key) {
            let known = files.notes.entry(set.clone()).or_default();
            *known = note.or(known.take());
        }
        if entry.deleted || files.deleted.contains(&set) {
            files.add_deleted(set);
        } else {
            files.live.insert(set, entry.hash);
        }
    }

    /// Adds a set that was deleted, or is in the trash.
    pub fn add_deleted(&mut self, set: BlobSet) {
        self.live.remove(&set);
        self.notes.remove(&set);
        self.deleted.insert(set);
    }

    /// Returns true if a part of the original is missing although a later one exists.
    pub fn has_gap(&self, id: VideoId) -> bool {
        let is_short = self.original_bytes() < self.parts.values().sum();
        self.live.contains_key(&BlobSet::Original(id)) && is_short && !self.live.contains_key(&BlobSet::Slices)
    }

    /// The length of the original, up to the first missing part.
    fn original_bytes(&self) -> u64 {
        self.parts
            .iter()
            .fold(0, |len, (part, bytes)| if part.checked_mul(PART_BYTES) == Some(len) { len + bytes } else { len })
    }

    /// Returns false if the original was deleted, or if neither its beginning nor a rendition exists.
    fn has_file(&self, id: VideoId) -> bool {
        let has_rendition = self.live.keys().any(|set| set.generation().is_some());
        !self.deleted.contains(&BlobSet::Original(id)) && (self.original_bytes() > 0 || has_rendition)
    }

    fn latest_generation(&self) -> Option<Generation> {
        self.live.keys().chain(&self.deleted).filter_map(BlobSet::generation).max()
    }

    /// Returns true if this generation exists, and all later ones are cuts of its file. Then nothing has dropped it.
    fn has_only_cuts_of(&self, uncut: Generation, file: &Original) -> bool {
        let is_cut = |note: SourceNote| !note.keep.is_empty() && note.original.upload == file.upload;
        let mut later = self.live.keys().filter(|set| set.generation() > Some(uncut));
        self.live.contains_key(&BlobSet::Generation(uncut)) && later.all(|set| self.read(set).is_some_and(is_cut))
    }

    fn read<T: DeserializeOwned>(&self, set: &BlobSet) -> Option<T> {
        serde_json::from_slice(self.notes.get(set)?.as_ref()?).ok()
    }
}

const NO_ORIGINAL: &str = "The original of the video is missing.";

impl Media {
    pub(super) fn restore(&mut self, blobs: &BTreeSet<BlobSet>, now: Timestamp) -> Result<(), Refusal> {
        require(blobs.contains(&BlobSet::Original(self.file_id())), NO_ORIGINAL)?;
        self.take_losses(BTreeSet::new(), now);
        let playable = |media: &Self| (media.published.is_some(), media.uncut().is_ok());
        let before = playable(self);
        self.retain_blobs(|set| blobs.contains(set));
        self.restart_time_in_trash(now);
        self.skip_used_generations(now);
        if playable(self) != before || !matches!(self.state, VideoState::Failed | VideoState::Unknown) {
            self.resume(now);
        }
        Ok(())
    }

    /// Returns true if the storage proves that the video has changed since this record.
    pub fn is_older_than(&self, all: &FoundVideos) -> bool {
        let is_deleted = |set: &BlobSet| {
            let id = match set {
                BlobSet::Original(file) => *file,
                BlobSet::Generation(_) => self.id,
                _ => return false,
            };
            all.get(&id).is_some_and(|found| found.deleted.contains(set))
        };
        let latest = all.get(&self.id).and_then(FoundFiles::latest_generation);
        let has_changed = latest >= Some(self.next_generation()) || self.blobs().iter().any(is_deleted);
        has_changed && self.check_has_original().is_ok()
    }

    pub(super) fn recover(&mut self, all: &FoundVideos, now: Timestamp) -> Result<(), Refusal> {
        let (before, nothing) = (self.clone(), FoundFiles::default());
        let found = all.get(&self.id).unwrap_or(&nothing);
        if self.check_has_original().is_err() {
            // Joining stores the first part last.
            if found.original_bytes() == 0 && found.live.contains_key(&BlobSet::Slices) {
                self.recover_slices(&found.slices, now);
                self.restart_time_in_trash(now);
                return Ok(());
            }
            self.recover_joined(now);
            self.original.len_bytes = found.original_bytes();
        }
        let latest = found.latest_generation();
        let is_settled =
            matches!(self.state, VideoState::Ready | VideoState::Failed) && latest < Some(self.next_generation());
        let exists = |set: &BlobSet| match set {
            BlobSet::Original(id) => all.get(id).is_some_and(|files| files.has_file(*id)),
            // After later work, parts of a generation can be gone without a trace.
            BlobSet::Generation(_) => is_settled && found.live.contains_key(set),
            // Only their jobs know which segments exist.
            BlobSet::Early(_) => false,
            BlobSet::Slides(_) | BlobSet::Slices => found.live.contains_key(set),
            BlobSet::Caption(_) | BlobSet::Poster(_) | BlobSet::Note(_) => !found.deleted.contains(set),
        };
        // A pending edit may have been refused or cancelled.
        let mut is_doubtful = self.take_note(found) || self.has_pending_edit();
        for set in found.notes.keys().filter(|set| set.generation().is_some()) {
            let Some(source) = found.read::<SourceNote>(set) else {
                is_doubtful = true;
                continue;
            };
            if !(source.is_noted && self.note.is_some()) && exists(&BlobSet::Original(source.original.id(self.id))) {
                self.take_source(source, now);
            }
        }
        if self.note.is_none() {
            is_doubtful |= self.is_edited();
            self.take_newest_uploads(found, &before);
        }
        self.retain_blobs(exists);
        self.former_files.retain(|former| former.original.len_bytes > 0);
        if self.original.len_bytes == 0 || !exists(&BlobSet::Original(self.file_id())) {
            self.bring_back(self.former_files.last().map_or(self.id, |former| former.original.id(self.id)), now)?;
            self.former_files.pop();
            is_doubtful = true;
        }
        self.keep_uncut(&before, found);
        self.needs_review |= is_doubtful;
        let placed = if is_doubtful { BTreeSet::new() } else { self.blobs() };
        let unplaced = found.live.keys().filter(|set| set.is_irreplaceable() && !placed.contains(set));
        self.set_aside.extend(unplaced.filter_map(|set| set.key(self.id)));
        if !is_settled || *self != before {
            self.last_generation = self.last_generation.max(latest);
            self.skip_used_generations(now);
            self.resume(now);
        }
        self.restart_time_in_trash(now);
        // The pieces that were finished after the copy are unknown.
        self.begin_transcription(now);
        Ok(())
    }

    /// Accepts the guesses of a recovery. People can then delete the captions and pictures that have a place.
    pub(super) fn review(&mut self, now: Timestamp) {
        if std::mem::take(&mut self.needs_review) {
            let aside = std::mem::take(&mut self.set_aside);
            self.set_aside = &aside - &self.blobs().iter().filter_map(|set| set.key(self.id)).collect();
            self.restart_time_in_trash(now);
        }
    }

    /// Spares a video that was only cut since `before` the encoding of its whole file.
    fn keep_uncut(&mut self, before: &Self, found: &FoundFiles) {
        let Ok(uncut) = before.uncut() else { return };
        let is_valid = self.file_id() == before.file_id() && found.has_only_cuts_of(uncut.generation, &self.original);
        let is_needed = self.uncut().is_err() && found.latest_generation() > Some(uncut.generation);
        if let Some(cuts) = self.cuts.as_mut().filter(|_| is_valid && is_needed) {
            cuts.uncut = Some(uncut.clone());
        }
    }

    /// Takes the newest note. Returns true if it may not be the committed one.
    fn take_note(&mut self, found: &FoundFiles) -> bool {
        let (known, is_note) = (self.note.take(), |set: &&BlobSet| matches!(set, BlobSet::Note(_)));
        let mut notes = found.live.keys().rev().filter(is_note);
        let Some(newest @ BlobSet::Note(name)) = notes.next() else {
            return known.is_some() || found.deleted.iter().any(|set| is_note(&set));
        };
        if known.as_ref() != Some(name) {
            let Some(note) = found.read(newest) else { return true };
            self.take_edits(note);
        }
        self.note = Some(name.clone());
        notes.next().is_some()
    }

    /// Repeats the edit that has led to a generation, unless the record has it. The note is outdated then.
    fn take_source(&mut self, SourceNote { original, keep, .. }: SourceNote, now: Timestamp) {
        let former = self.former_files.iter().map(|former| (&former.original, &former.cuts));
        let known = former.chain([(&self.original, &self.cuts)]).find(|(file, _)| file.upload == original.upload);
        if known.is_some_and(|(_, cuts)| keep.is_empty() || applied(cuts.as_ref()) == keep) {
            return;
        }
        self.note = None;
        self.end_live_playback();
        if original.upload != self.original.upload && self.bring_back(original.id(self.id), now).is_err() {
            self.switch_file(original, None, now);
        }
        if !keep.is_empty() {
            // The known captions may have removed words. Encoding the cuts makes them again from the complete ones.
            let (cuts, shown) = (self.cuts.get_or_insert_default(), std::mem::take(&mut self.captions));
            cuts.forget_cut_texts(&shown);
            if cuts.applied.is_empty() {
                cuts.captions = shown.into_iter().map(|record| CompleteCaption { record, cut_blake3: None }).collect();
            }
            cuts.keep.clone_from(&keep);
            self.apply_cuts(keep);
        }
    }

    /// Takes the newest captions of each language, and the newest chosen poster. The `copy` knows labels and kinds.
    fn take_newest_uploads(&mut self, found: &FoundFiles, copy: &Self) {
        self.retain_blobs(|set| !found.deleted.contains(set));
        let known = &self.blobs() | &copy.blobs();
        // A job may have stored automatic captions just after a person's, and died before it could discard them.
        let rank = |caption: &CaptionRecord| (!caption.is_automatic(), caption.file.clone());
        for (set, blake3) in found.live.iter().filter(|(set, _)| !known.contains(set)) {
            match set {
                BlobSet::Poster(name) => self.chosen_poster = self.chosen_poster.take().max(Some(name.clone())),
                BlobSet::Caption(file) => {
                    let Some(language) = file.rsplit_once('-').and_then(|(tag, _)| tag.parse().ok()) else { continue };
                    let earlier = copy.captions.iter().find(|caption| caption.language == language).cloned();
                    let earlier = earlier.unwrap_or_else(|| CaptionRecord::automatic(language, *blake3));
                    let new = CaptionRecord { file: file.clone(), blake3: *blake3, ..earlier };
                    let shown = self.captions.extract_if(.., |caption| caption.language == new.language).last();
                    self.captions.extend(shown.into_iter().chain([new]).max_by_key(rank));
                }
                BlobSet::Original(_)
                | BlobSet::Slices
                | BlobSet::Note(_)
                | BlobSet::Slides(_)
                | BlobSet::Early(_)
                | BlobSet::Generation(_) => {}
            }
        }
    }

    /// Pending cuts may have been published since, so the generation without them does not play.
    fn resume(&mut self, now: Timestamp) {
        if let Some(cuts) = &mut self.cuts {
            cuts.uncut = cuts.uncut.take().or(self.published.take_if(|published| !published.is_cut()));
        }
        self.continue_work(now);
    }

    /// A deleted video or a former file may be the reason for the restore, and would otherwise be removed within seconds.
    fn restart_time_in_trash(&mut self, now: Timestamp) {
        self.deleted_at = self.deleted_at.map(|_| now);
        self.former_files.iter_mut().for_each(|former| former.replaced_at = now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn original_ends_at_its_first_gap() {
        let found = |parts: &[(u64, u64)]| {
            let id = VideoId::generate();
            let live = [(BlobSet::Original(id), BlobHash::of(b""))].into();
            let files = FoundFiles { parts: parts.iter().copied().collect(), live, ..FoundFiles::default() };
            (files.original_bytes(), files.has_gap(id))
        };
        assert_eq!(found(&[(0, PART_BYTES), (1, 5)]), (PART_BYTES + 5, false));
        assert_eq!(found(&[(0, PART_BYTES), (2, 5)]), (PART_BYTES, true));
        assert_eq!(found(&[(1, 5)]), (0, true));
    }
}
