//! The guarantees that hold after every step.

use triton_api::{
    VideoId,
    rest::video::{EncodeTime, VideoState},
};

use super::world::{World, word, words};
use crate::{BlobSet, BroadcastRecord, Download, Event};

impl World {
    pub(super) fn check(&self) {
        if !self.video.is_withheld(self.now) {
            self.check_reach();
        }
        self.check_blobs();
        let files = self.truth.replacement.iter().chain([&self.truth.playing]);
        let larger = files.map(|file| self.truth.files[file].bytes).max();
        assert_eq!(
            Some(self.video.quota_bytes()),
            larger,
            "the quota counts the file, or its replacement if that is larger"
        );
        if self.video.state == VideoState::Ready {
            let published = self.video.published.as_ref().unwrap();
            assert!(self.video.is_intact(published), "lost renditions are not made again");
            let plays = self.read(&BlobSet::Generation(published.generation));
            let file = self.truth.replacement.unwrap_or(self.truth.playing);
            assert_eq!(
                plays,
                word(file, self.truth.files[&file].wanted),
                "a ready video is not what its owner asked for"
            );
        }
    }

    /// The words of the chapters and of the captions that people have written.
    pub(super) fn written_words(&self) -> Vec<(VideoId, u8)> {
        let written = self.video.shown_captions().into_iter().filter(|caption| !caption.record.is_automatic());
        let texts = written.map(|caption| self.read(&BlobSet::Caption(caption.record.file)));
        texts.chain([self.video.description.as_str()]).flat_map(words).collect()
    }

    fn check_reach(&self) {
        let (video, playing) = (&self.video, self.truth.playing);
        let (truth, download, captions) = (&self.truth.files[&playing], video.shown_download(), video.shown_captions());
        let is_reachable = |set: &BlobSet| match set {
            BlobSet::Original(file) => download == Some(Download::Original) && *file == video.file_id(),
            BlobSet::Caption(name) => captions.iter().any(|one| one.record.file == *name && one.record.is_automatic()),
            BlobSet::Poster(name) => video.shown_poster() == Some(name),
            BlobSet::Note(_) | BlobSet::Slices => false,
            BlobSet::Slides(_) => video.shown_slides().is_some_and(|deck| [deck.text(), deck.pictures()].contains(set)),
            BlobSet::Early(generation) => video.early_generation() == Some(*generation),
            BlobSet::Generation(generation) => {
                let plays = video.published.as_ref().is_some_and(|published| published.generation == *generation);
                let is_live = video.shown_broadcast().is_some() && *generation == BroadcastRecord::GENERATION;
                plays || is_live || !video.hides_other_generations() || download == Some(Download::Cut(*generation, 1))
            }
        };
        for (set, content) in self.storage.blobs.iter().filter(|(set, _)| is_reachable(set)) {
            let is_kept = |(file, parts): (VideoId, u8)| file == playing && parts & !truth.shown == 0;
            assert!(words(content).all(is_kept), "viewers reach a removed moment in {set:?}: {content}");
        }
        for (file, parts) in self.written_words() {
            let is_kept =
                if file == playing { parts & truth.shown != 0 } else { truth.inherited.contains(&(file, parts)) };
            assert!(is_kept, "viewers read about a removed moment: {}", word(file, parts));
        }
    }

    fn check_blobs(&self) {
        let (video, owned) = (&self.video, self.video.blobs());
        let former = video.former_files.iter().map(|one| (&one.original, &one.published, &one.cuts, &one.captions));
        for (file, published, cuts, captions) in
            former.chain([(&video.original, &video.published, &video.cuts, &video.captions)])
        {
            let generations = published.iter().chain(cuts.iter().flat_map(|cuts| &cuts.uncut));
            let captions = captions.iter().chain(cuts.iter().flat_map(|cuts| &cuts.captions).map(|one| &one.record));
            let needed = generations
                .map(|one| BlobSet::Generation(one.generation))
                .chain([BlobSet::Original(file.id(video.id))]);
            for set in needed.chain(captions.map(|one| BlobSet::Caption(one.file.clone()))) {
                assert!(owned.contains(&set), "{set:?} is needed, but collectable");
                self.read(&set);
            }
        }
        if let Some(deck) = video.shown_slides() {
            assert_eq!(self.read(&deck.text()), self.read(&deck.pictures()));
        }
        assert!(
            owned.is_disjoint(&self.trash) && owned.is_disjoint(&self.storage.tombstones),
            "an owned blob is deleted"
        );
        for set in self.storage.blobs.keys() {
            assert!(
                [&owned, &self.trash, &self.storage.orphans].iter().any(|all| all.contains(set)),
                "{set:?} has no owner"
            );
        }
    }

    pub(super) fn check_that_work_ends(&mut self) {
        self.has_faults = false;
        if self.video.state == VideoState::Failed {
            let retry = self.plan();
            self.deliver(retry);
        }
        self.commit(Event::EncodeTimeChosen(EncodeTime::Always), Vec::new());
        // Two generations with three steps each, a deferred ladder, and two pieces each of speech and of slides.
        for _ in 0..11 {
            if self.work() {
                self.check();
            }
        }
        assert_eq!(
            (self.video.state, self.video.open_transcription()),
            (VideoState::Ready, None),
            "the work does not end"
        );
        assert_eq!(self.video.missing_qualities(), None, "the ordered ladder does not come");
        assert_eq!(self.keeps_sound[&self.video.generation], self.video.original.keeps_sound, "the wrong sound plays");
        assert_eq!(self.video.shown_slides().is_some(), self.video.slides.is_some() && !self.video.slides_hidden);
    }

    pub(super) fn check_that_nothing_outlives_the_video(&mut self) {
        self.trash.extend(self.video.dropped_blobs(None));
        self.empty_trash();
        assert!(self.plans.is_empty(), "plans stay: {:?}", self.plans);
        assert!(self.storage.blobs.keys().all(|set| self.storage.orphans.contains(set)));
    }
}
