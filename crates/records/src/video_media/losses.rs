//! The files that the storage has lost, and what can still be read without them.
//!
//! The record keeps describing all files, so a video is whole again as soon as they return. Lost renditions are encoded again
//! if the original can be read.

use std::collections::BTreeSet;

use jiff::Timestamp;
use triton_api::{
    BlobKey, Generation,
    rest::video::{FailureCause, VideoState},
};

use crate::{BlobSet, Media, Original, Published};

impl Media {
    /// The reason of all work that fails without the original.
    pub const LOST_ORIGINAL: &str = "The storage has lost the uploaded file of this video. Replace the file, or ask the \
                                     operator to bring it back.";

    /// Returns true if viewers or the next work need these blobs. Former files do not count.
    pub fn depends_on(&self, set: &BlobSet) -> bool {
        match set {
            _ if self.check_has_original().is_err() => false,
            BlobSet::Original(id) => *id == self.file_id() || *id == self.file_in_work().id(self.id),
            BlobSet::Generation(generation) => {
                !self.plays_broadcast()
                    && self.published.iter().chain(self.uncut()).any(|one| one.generation == *generation)
            }
            BlobSet::Caption(name) => self.captions.iter().any(|caption| caption.file == *name),
            BlobSet::Poster(name) => self.chosen_poster.as_ref() == Some(name),
            BlobSet::Slices | BlobSet::Note(_) | BlobSet::Slides(_) | BlobSet::Early(_) => false,
        }
    }

    /// Returns true if a part of this uploaded file is lost.
    pub fn has_lost_file(&self, file: &Original) -> bool {
        self.has_lost(&BlobSet::Original(file.id(self.id)))
    }

    /// Returns true if it has lost something that the service cannot make again.
    pub fn has_lasting_loss(&self) -> bool {
        self.lost_sets().any(|set| set.generation().is_none())
    }

    /// The generation that plays, without everything that cannot be read. `None` if its picture, or all of it, is lost.
    pub fn playing(&self) -> Option<Published> {
        let mut published = self.published.clone()?;
        if self.lost_blobs.is_empty() {
            return Some(published);
        }
        let has_picture = |published: &Published| published.renditions.iter().any(|rendition| rendition.width > 0);
        let had_picture = has_picture(&published);
        if self.lacks_source_of(&published) && !published.renditions.is_empty() {
            published.renditions.remove(0);
        }
        let generation = published.generation;
        published.renditions.retain(|rendition| !self.has_lost_in(generation, &format!("{}/", rendition.name)));
        published.poster &= !self.has_lost_in(generation, "poster");
        published.storyboard &= !self.has_lost_in(generation, "storyboard");
        (!published.renditions.is_empty() && has_picture(&published) == had_picture).then_some(published)
    }

    /// Returns true if all of this generation can be read.
    pub fn is_intact(&self, published: &Published) -> bool {
        !self.has_lost(&BlobSet::Generation(published.generation)) && !self.lacks_source_of(published)
    }

    pub(super) fn has_lost(&self, set: &BlobSet) -> bool {
        self.lost_sets().any(|lost| lost == *set)
    }

    /// Returns true if a lost file of the generation has a path that begins like this.
    pub(crate) fn has_lost_in(&self, generation: Generation, path: &str) -> bool {
        self.lost_blobs.iter().any(|key| key.as_str().starts_with(&format!("v/{}/{generation}/{path}", self.id)))
    }

    pub(super) fn can_replace_lost_renditions(&self) -> bool {
        self.published.as_ref().is_some_and(|published| !self.is_intact(published))
            && !self.has_lost_file(&self.original)
    }

    /// Work that has failed without the original continues when that is back.
    pub(super) fn take_losses(&mut self, lost: BTreeSet<BlobKey>, now: Timestamp) {
        self.lost_blobs = lost;
        if self.reason.as_deref() == Some(Self::LOST_ORIGINAL) && !self.has_lost_file(self.file_in_work()) {
            self.continue_work(now);
        }
    }

    /// Forgets the losses that no longer matter. A video stays ready only while it plays.
    pub(super) fn settle_losses(&mut self, now: Timestamp) {
        let mut lost = std::mem::take(&mut self.lost_blobs);
        lost.retain(|key| BlobSet::of(key).is_some_and(|(_, set)| self.depends_on(&set)));
        self.lost_blobs = lost;
        if self.lost_blobs.is_empty() || self.state != VideoState::Ready {
            return;
        }
        if self.can_replace_lost_renditions() {
            self.continue_work(now);
        } else if self.playing().is_none() {
            self.enter(VideoState::Failed, self.generation);
            (self.cause, self.reason) = (Some(FailureCause::File), Some(Self::LOST_ORIGINAL.to_owned()));
        }
    }

    /// Returns true if its first rendition is read from the original, which is lost.
    fn lacks_source_of(&self, published: &Published) -> bool {
        (published.has_excerpts || published.is_on_request()) && self.has_lost_file(&self.original)
    }

    fn lost_sets(&self) -> impl Iterator<Item = BlobSet> {
        self.lost_blobs.iter().filter_map(|key| Some(BlobSet::of(key)?.1))
    }
}
