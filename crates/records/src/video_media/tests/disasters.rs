//! Lost files, backups, restores and recoveries.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use rand::{RngExt as _, seq::IndexedRandom as _};
use triton_api::{BlobHash, Generation, VideoId, rest::storage::InventoryEntry};

use super::{
    kind,
    world::{Storage, Truth, WHOLE, World, set_of},
};
use crate::{BlobSet, Event, FoundFiles, FoundVideos, VideoRecord};

/// A copy of the catalog, or a backup.
#[derive(Clone)]
pub(super) struct Saved {
    video: VideoRecord,
    plans: BTreeMap<Generation, (VideoId, u8)>,
    trash: BTreeSet<BlobSet>,
    truth: Truth,
    /// The name of each file in the backup.
    paths: BTreeMap<BlobSet, String>,
}

impl World {
    /// The check misses a file of the generation that plays, or finds all files again.
    pub(super) fn check_files(&mut self) {
        let playing = self.video.published.as_ref().filter(|_| self.rng.random_ratio(3, 4));
        let lost = playing.map(|one| VideoRecord::still_file(self.video.id, one.generation, "poster.jpg"));
        self.commit(Event::Checked(lost.into_iter().collect()), Vec::new());
    }

    pub(super) fn save(&mut self) -> Saved {
        self.log.push("the records are saved".to_owned());
        let video: VideoRecord = serde_json::from_value(serde_json::json!(self.video)).unwrap();
        assert_eq!(video, self.video);
        Saved {
            video,
            plans: self.plans.clone(),
            trash: self.trash.clone(),
            truth: self.truth.clone(),
            paths: BTreeMap::new(),
        }
    }

    pub(super) fn back_up(&mut self) {
        let (mut backup, with_renditions) = (self.save(), self.rng.random());
        for set in self.video.blobs() {
            let files =
                if self.video.backs_up(&set, with_renditions) { self.video.files_of(&set, &[]) } else { Vec::new() };
            assert!(!files.is_empty() || !set.is_irreplaceable(), "the backup lacks {set:?}");
            for file in files {
                let content = self.read(&set).to_owned();
                self.name(file.path.clone(), &content);
                backup.paths.insert(BlobSet::of(&file.first).unwrap().1, file.path);
            }
        }
        self.backups.push(backup);
    }

    /// The usual checks then compare the video with the truth at the time of the backup.
    pub(super) fn restore(&mut self) {
        let Some(backup) = self.backups.choose(&mut self.rng).cloned() else { return };
        self.log.push("a backup is restored".to_owned());
        let blobs = backup.paths.iter().map(|(set, path)| (set.clone(), self.names[path].clone())).collect();
        (self.storage, self.copy) = (Storage { blobs, ..Storage::default() }, None);
        (self.video, self.plans, self.trash, self.truth) = (backup.video, backup.plans, BTreeSet::new(), backup.truth);
        self.jobs.clear();
        self.restart(Event::Restored(&backup.paths.into_keys().collect()));
        if let Some((name, content)) = self.video.missing_note() {
            self.store(BlobSet::Note(name.clone()), String::from_utf8(content).unwrap());
            self.video.apply(Event::Noted(name), self.now).unwrap();
        }
    }

    pub(super) fn recover(&mut self) {
        if self.rng.random() {
            self.empty_trash();
        }
        let (lost, has_damaged_notes) = (self.video.clone(), self.fault());
        self.log.push(format!("a recovery; copy: {}, damaged notes: {has_damaged_notes}", self.copy.is_some()));
        (self.video, self.plans, self.trash) = match self.copy.clone() {
            Some(copy) => (copy.video, copy.plans, copy.trash),
            None => (VideoRecord::uploading(lost.id, None, "found", self.now), BTreeMap::new(), BTreeSet::new()),
        };
        let has_known_file = self
            .video
            .files()
            .any(|file| lost.file(file.id(lost.id)).is_some() && Some(file) != self.video.replacement.as_ref());
        let has_damaged_notes = has_damaged_notes && has_known_file;
        let found = self.inventory(has_damaged_notes);
        // A copy of the catalog has the jobs that read slides.
        self.jobs = Vec::from_iter(self.video.slides_job(self.now));
        self.restart(Event::Recovered(&found));
        let owned = self.video.blobs();
        let is_exact = !self.video.needs_review && !self.storage.has_refused_note;
        for set in lost.blobs().into_iter().filter(BlobSet::is_irreplaceable) {
            // An original without a video becomes a video of its own.
            let is_safe = owned.contains(&set) || (matches!(set, BlobSet::Original(_)) && !is_exact);
            assert!(is_safe, "the recovery has lost {set:?}");
        }
        self.storage.orphans.extend(self.storage.blobs.keys().filter(|set| !owned.contains(set)).cloned());
        self.truth.is_guessed = self.video.needs_review && (self.truth.is_guessed || has_damaged_notes);
        self.accept_recovered_edits(is_exact);
    }

    /// An owner who releases the video accepts its file and its cuts. Without a review, they must show nothing new.
    fn accept_recovered_edits(&mut self, is_exact: bool) {
        let video = &self.video;
        assert!(video.needs_review || video.file_id() == self.truth.playing, "another file plays");
        let former = video.former_files.iter().map(|former| (&former.original, &former.cuts));
        for (file, cuts) in former.chain([(&video.original, &video.cuts)]) {
            let file = self.truth.files.get_mut(&file.id(video.id)).unwrap();
            let (shown, wanted) =
                cuts.as_ref().map_or((WHOLE, WHOLE), |cuts| (set_of(&cuts.applied), set_of(&cuts.keep)));
            assert!(video.needs_review || shown & !file.shown == 0, "the recovery has dropped cuts");
            assert!(!is_exact || (shown, wanted) == (file.shown, file.wanted), "the recovery has other cuts");
            (file.shown, file.wanted) = (shown, wanted);
        }
        if let Some(next) = video.replacement.as_ref().and_then(|file| self.truth.files.get_mut(&file.id(video.id))) {
            assert!(video.needs_review || self.truth.replacement.is_some(), "a cancelled replacement has returned");
            (next.shown, next.wanted) = (WHOLE, WHOLE);
        }
        self.truth.playing = video.file_id();
        self.truth.replacement = video.replacement.as_ref().and_then(|file| file.upload);
    }

    fn restart(&mut self, event: Event<'_>) {
        self.now += Duration::from_mins(10);
        let before = self.video.clone();
        self.kinds.insert(kind(&event));
        self.video.apply(event, self.now).unwrap();
        let owned = self.video.blobs();
        self.plans.retain(|generation, _| owned.contains(&BlobSet::Generation(*generation)));
        self.jobs.extend(self.video.new_jobs(&before, self.now));
        self.outcomes.clear();
        self.pages.iter_mut().for_each(|page| page.may_be_forgotten = true);
        assert_eq!(self.video.slides_hidden, before.slides_hidden);
    }

    fn inventory(&self, has_damaged_notes: bool) -> FoundVideos {
        let (mut found, id) = (FoundVideos::new(), self.video.id);
        let deleted = self.storage.tombstones.iter().chain(&self.trash).map(|set| (set, None));
        for (set, content) in self.storage.blobs.iter().map(|(set, text)| (set, Some(text.as_bytes()))).chain(deleted) {
            let (key, len_bytes) = match set {
                BlobSet::Original(file) => (VideoRecord::original_part(*file, 0), self.truth.files[file].bytes),
                BlobSet::Slices => (format!("v/{id}/0/live-1-000000").parse().unwrap(), 1),
                BlobSet::Early(generation) => (format!("v/{id}/{generation}/early/init.mp4").parse().unwrap(), 1),
                BlobSet::Generation(generation) => (VideoRecord::still_file(id, *generation, "poster.jpg"), 1),
                BlobSet::Caption(_) | BlobSet::Poster(_) | BlobSet::Note(_) | BlobSet::Slides(_) => {
                    (set.key(id).unwrap(), 1)
                }
            };
            let hash = BlobHash::of(content.unwrap_or_default());
            let entry = InventoryEntry { key, hash, len_bytes, deleted: content.is_none(), age_ms: 0 };
            FoundFiles::add(&mut found, &entry, content.filter(|_| !has_damaged_notes).map(Vec::from));
        }
        found
    }
}
