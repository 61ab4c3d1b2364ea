//! Lists the originals, generations, captions and posters that a video keeps, including its uncut versions and its
//! former files. The trash of a change is the difference between two such lists.
//!
//! The lists omit the `source.json` of a generation. The trash record and the recovery name it themselves.

use std::collections::BTreeSet;

use triton_api::Generation;
use triton_media::download;

use crate::records::{CaptionRecord, CutsRecord, Original, Published, VideoRecord};

impl Published {
    /// The names of its pictures, and of the index of its download.
    pub fn other_files(&self) -> impl Iterator<Item = &'static str> {
        let files = [
            ("poster.jpg", self.poster),
            ("storyboard.jpg", self.storyboard),
            ("storyboard.vtt", self.storyboard),
            (download::HEAD_FILE, self.is_cut()),
            (download::PARTS_FILE, self.is_cut()),
        ];
        files.into_iter().filter(|(_, exists)| *exists).map(|(name, _)| name)
    }
}

impl VideoRecord {
    /// The original, its replacement and the former files.
    pub fn kept_originals(&self) -> impl Iterator<Item = &Original> {
        let former = self.former_files.iter().map(|former| &former.original);
        std::iter::once(&self.original).chain(&self.replacement).chain(former)
    }

    /// The generations that play, or can play again without being encoded.
    pub fn kept_publications(&self) -> impl Iterator<Item = &Published> {
        let former = self.former_files.iter().flat_map(|former| &former.published);
        self.published.iter().chain(former).chain(self.all_cuts().flat_map(|cuts| &cuts.uncut))
    }

    /// The numbers of these generations and of the current one.
    pub fn kept_generations(&self) -> BTreeSet<Generation> {
        let all = self.kept_publications().map(|published| published.generation).chain([self.generation]);
        all.filter(|generation| generation.get() > 0).collect()
    }

    /// The uploaded and automatic captions, one for each blob.
    pub fn kept_captions(&self) -> impl Iterator<Item = &CaptionRecord> {
        let former = self.former_files.iter().flat_map(|former| &former.captions);
        let complete = self.all_cuts().flat_map(|cuts| &cuts.captions).map(|complete| &complete.record);
        let mut seen = BTreeSet::new();
        self.captions.iter().chain(former).chain(complete).filter(move |&caption| seen.insert(&caption.file))
    }

    /// The names of the chosen posters.
    pub fn kept_posters(&self) -> impl Iterator<Item = &String> {
        self.chosen_poster.iter().chain(self.former_files.iter().flat_map(|former| &former.chosen_poster))
    }

    /// Forgets the generations that the storage does not have.
    pub fn retain_publications(&mut self, exists: impl Fn(Generation) -> bool) {
        let former = self.former_files.iter_mut().map(|former| (&mut former.published, &mut former.cuts));
        for (published, cuts) in former.chain([(&mut self.published, &mut self.cuts)]) {
            for slot in cuts.iter_mut().map(|cuts| &mut cuts.uncut).chain([published]) {
                slot.take_if(|published| !exists(published.generation));
            }
        }
    }

    /// Forgets the captions and the posters that the storage does not have.
    pub fn retain_uploaded_files(&mut self, has_caption: impl Fn(&str) -> bool, has_poster: impl Fn(&str) -> bool) {
        let former = self.former_files.iter_mut().map(|one| (&mut one.captions, &mut one.chosen_poster, &mut one.cuts));
        for (captions, poster, cuts) in former.chain([(&mut self.captions, &mut self.chosen_poster, &mut self.cuts)]) {
            captions.retain(|caption| has_caption(&caption.file));
            poster.take_if(|name| !has_poster(name));
            if let Some(cuts) = cuts {
                cuts.captions.retain(|complete| has_caption(&complete.record.file));
            }
        }
    }

    /// The number for a new generation.
    pub fn next_generation(&self) -> Generation {
        self.generation.max(self.last_generation.unwrap_or(self.generation)).next()
    }

    /// Returns true if the video was ever cut, or its file replaced.
    pub fn was_edited(&self) -> bool {
        self.last_generation.is_some()
    }

    fn all_cuts(&self) -> impl Iterator<Item = &CutsRecord> {
        self.cuts.iter().chain(self.former_files.iter().flat_map(|former| &former.cuts))
    }
}
