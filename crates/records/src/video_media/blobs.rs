//! Lists the blobs that a video owns. No other module does. The trash of a change is the difference between two lists.

use std::collections::BTreeSet;

use triton_api::{BlobKey, Generation, VideoId, rest::video::VideoState};
use triton_media_plan::EarlyTrack;

use crate::{
    BroadcastRecord, CaptionRecord, CutsRecord, DeckRecord, Media, Original, Published, SlidesRecord, VideoRecord,
    video::poster::frame_ms,
};

/// Blobs that are kept or deleted together.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum BlobSet {
    /// The parts of the uploaded file with this id.
    Original(VideoId),
    /// The slices of a broadcast, until they are joined.
    Slices,
    /// The uploaded or automatic captions with this name.
    Caption(String),
    /// The chosen poster with this name.
    Poster(String),
    /// The note about the edits with this name.
    Note(String),
    /// The text or the pictures of the slides, with this name.
    Slides(String),
    /// The early renditions of a generation.
    Early(Generation),
    /// Everything else that the jobs of a generation store.
    Generation(Generation),
}

impl BlobSet {
    /// The id in a key, and the set of its blob. `None` if the key has an unknown format.
    pub fn of(key: &BlobKey) -> Option<(VideoId, Self)> {
        let (id, rest) = key.as_str().strip_prefix("v/")?.split_once('/')?;
        let (id, (generation, file)) = (id.parse().ok()?, rest.split_once('/')?);
        let set = match (generation.parse().ok()?, file.split_once('/')) {
            (0, Some(("captions", name))) => Self::Caption(name.to_owned()),
            (0, Some(("posters", name))) => Self::Poster(name.to_owned()),
            (0, Some(("notes", name))) => Self::Note(name.to_owned()),
            (0, Some((DeckRecord::FOLDER, name))) => Self::Slides(name.to_owned()),
            (0, _) if BroadcastRecord::slice_number(key).is_some() => Self::Slices,
            (0, _) => key.is_of_upload().then_some(Self::Original(id))?,
            (number, Some((folder, _))) if EarlyTrack::of(folder).is_some() => Self::Early(Generation::new(number)),
            (number, _) => Self::Generation(Generation::new(number)),
        };
        Some((id, set))
    }

    /// The key, if the set is a single blob. `None` also if its name is not valid in a key; no process writes such names.
    pub fn key(&self, video: VideoId) -> Option<BlobKey> {
        let (folder, name) = match self {
            Self::Caption(name) => ("captions", name),
            Self::Poster(name) => ("posters", name),
            Self::Note(name) => ("notes", name),
            Self::Slides(name) => (DeckRecord::FOLDER, name),
            Self::Original(_) | Self::Slices | Self::Early(_) | Self::Generation(_) => return None,
        };
        VideoRecord::media_file(video, Generation::new(0), folder, name)
    }

    /// The number, if the set is a generation.
    pub fn generation(&self) -> Option<Generation> {
        if let Self::Generation(generation) = self { Some(*generation) } else { None }
    }

    /// Returns true if the service cannot make the blobs again.
    pub fn is_irreplaceable(&self) -> bool {
        match self {
            Self::Original(_) | Self::Slices => true,
            Self::Caption(name) => !CaptionRecord::is_automatic_file(name),
            Self::Poster(name) => frame_ms(name).is_none(),
            Self::Note(_) | Self::Slides(_) | Self::Early(_) | Self::Generation(_) => false,
        }
    }
}

impl Media {
    /// All blobs that the video owns, including those of its uncut versions and its former files.
    pub fn blobs(&self) -> BTreeSet<BlobSet> {
        let former = || self.former_files.iter();
        let complete = self.all_cuts().flat_map(|cuts| &cuts.captions).map(|complete| &complete.record);
        let captions = self.captions.iter().chain(former().flat_map(|former| &former.captions)).chain(complete);
        let posters = self.chosen_poster.iter().chain(former().flat_map(|former| &former.chosen_poster));
        let in_work = (self.generation.get() > 0 && self.state != VideoState::Failed).then_some(self.generation);
        let mut all: BTreeSet<_> = self.files().map(|file| BlobSet::Original(file.id(self.id))).collect();
        all.extend(captions.map(|caption| BlobSet::Caption(caption.file.clone())));
        all.extend(self.arriving().map(|_| BlobSet::Slices));
        all.extend(self.shown_broadcast().map(|_| BlobSet::Generation(BroadcastRecord::GENERATION)));
        all.extend(
            self.early_generation().filter(|_| in_work.is_some() || self.published.is_some()).map(BlobSet::Early),
        );
        all.extend(posters.cloned().map(BlobSet::Poster));
        all.extend(self.note.clone().map(BlobSet::Note));
        all.extend(self.slides.iter().flat_map(SlidesRecord::blobs));
        all.extend(self.set_aside.iter().filter_map(|key| Some(BlobSet::of(key)?.1)));
        all.extend(self.publications().map(|published| published.generation).chain(in_work).map(BlobSet::Generation));
        all
    }

    /// The blobs that a change leaves without an owner. Without `after`, the video ends.
    pub fn dropped_blobs(&self, after: Option<&Self>) -> BTreeSet<BlobSet> {
        let (mut owned, next) = (self.blobs(), self.next_generation());
        // A crash may have left the plan of this generation.
        owned.extend(after.is_none_or(|after| after.next_generation() != next).then_some(BlobSet::Generation(next)));
        &owned - &after.map_or_default(Self::blobs)
    }

    /// The size that counts against the owner's quota. Either file may stay when a replacement ends.
    pub fn quota_bytes(&self) -> u64 {
        self.original.len_bytes.max(self.file_in_work().len_bytes)
    }

    /// The original, its replacement and the former files.
    pub fn files(&self) -> impl Iterator<Item = &Original> {
        let former = self.former_files.iter().map(|former| &former.original);
        std::iter::once(&self.original).chain(&self.replacement).chain(former)
    }

    /// The one of these files with this id.
    pub fn file(&self, id: VideoId) -> Option<&Original> {
        self.files().find(|file| file.id(self.id) == id)
    }

    /// A complete generation that plays, or can play again without being encoded.
    pub fn publication(&self, generation: Generation) -> Option<&Published> {
        self.publications().find(|one| one.generation == generation && one.growing_since.is_none())
    }

    /// Forgets everything whose blobs are missing, except the original.
    pub(super) fn retain_blobs(&mut self, exists: impl Fn(&BlobSet) -> bool) {
        if !exists(&BlobSet::Generation(BroadcastRecord::GENERATION)) {
            self.drop_live_generation();
        }
        self.early_superseded_at.take_if(|_| !exists(&BlobSet::Early(self.generation)));
        let has_caption = |caption: &CaptionRecord| exists(&BlobSet::Caption(caption.file.clone()));
        let encode = self.encode;
        let is_lost = |one: &mut Published| one.needs_jobs(encode) || !exists(&BlobSet::Generation(one.generation));
        self.replacement.take_if(|file| !exists(&BlobSet::Original(file.id(self.id))));
        self.former_files.retain(|former| exists(&BlobSet::Original(former.original.id(self.id))));
        self.set_aside.retain(|key| BlobSet::of(key).is_none_or(|(_, set)| exists(&set)));
        self.note.take_if(|name| !exists(&BlobSet::Note(name.clone())));
        if let Some(slides) = self.slides.as_mut().filter(|slides| slides.blobs().any(|set| !exists(&set))) {
            (slides.deck, slides.is_complete) = (None, false);
        }
        let current = (&mut self.published, &mut self.cuts, &mut self.captions, &mut self.chosen_poster);
        let former = self.former_files.iter_mut();
        let former = former.map(|one| (&mut one.published, &mut one.cuts, &mut one.captions, &mut one.chosen_poster));
        for (published, cuts, captions, poster) in former.chain([current]) {
            published.take_if(is_lost);
            poster.take_if(|name| !exists(&BlobSet::Poster(name.clone())));
            let lost: Vec<_> = captions.extract_if(.., |caption| !has_caption(caption)).collect();
            if let Some(cuts) = cuts {
                cuts.uncut.take_if(is_lost);
                cuts.captions.retain(|complete| has_caption(&complete.record));
                cuts.forget_cut_texts(&lost);
            }
        }
    }

    fn publications(&self) -> impl Iterator<Item = &Published> {
        let former = self.former_files.iter().flat_map(|former| &former.published);
        self.published.iter().chain(former).chain(self.all_cuts().flat_map(|cuts| &cuts.uncut))
    }

    pub(super) fn all_cuts(&self) -> impl Iterator<Item = &CutsRecord> {
        self.cuts.iter().chain(self.former_files.iter().flat_map(|former| &former.cuts))
    }
}
