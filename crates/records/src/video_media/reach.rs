//! Decides which media viewers get. The permissions of `crates/accounts` decide who is a viewer.

use std::collections::BTreeMap;

use triton_api::{
    Generation, Language,
    rest::{caption::CaptionOrigin, editing::Cuts, video::Chapter},
    timeline::Timeline,
};

use super::former_file::{Switch, applied};
use crate::{
    AvailableCaption, BlobSet, CaptionRecord, Media, PositionRecord,
    video::{
        chapters::chapters,
        poster::{frame_ms, is_picture},
    },
};

/// The best file that has no part which the cuts have removed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Download {
    Original,
    /// The segments of this generation, which have this size as one file.
    Cut(Generation, u64),
}

impl Media {
    /// The cuts that viewers get.
    pub fn timeline(&self) -> Timeline<'_> {
        Timeline(applied(self.cuts.as_ref()))
    }

    /// The cuts for the API. Pending ones would point viewers to the parts that are about to be hidden.
    pub fn cuts_view(&self, can_manage: bool) -> Option<Cuts> {
        let cuts = self.cuts.as_ref()?;
        if can_manage || !cuts.is_pending {
            return Some(Cuts { keep: cuts.keep.clone(), pending: cuts.is_pending });
        }
        self.timeline().is_cut().then(|| Cuts { keep: cuts.applied.clone(), pending: false })
    }

    /// Returns true if generations other than the playing one may show removed parts or a replaced file.
    pub fn hides_other_generations(&self) -> bool {
        self.last_generation.is_some()
    }

    /// `None` during a broadcast, and while the cuts are applied again, such as after a restore.
    pub fn shown_download(&self) -> Option<Download> {
        if self.arriving().is_some() {
            return None;
        }
        let Some(published) = &self.published else { return self.cuts.is_none().then_some(Download::Original) };
        Some(published.download_bytes.map_or(Download::Original, |bytes| Download::Cut(published.generation, bytes)))
    }

    /// The name of the chosen poster, unless it may show a part that the cuts have removed.
    pub fn shown_poster(&self) -> Option<&str> {
        let (name, timeline) = (self.chosen_poster.as_deref()?, self.timeline());
        let is_kept = frame_ms(name).is_some_and(|frame_ms| self.playing_version().moment_of(frame_ms).is_some());
        let is_lost = !self.lost_blobs.is_empty() && self.has_lost(&BlobSet::Poster(name.to_owned()));
        ((!timeline.is_cut() || is_picture(name) || is_kept) && !is_lost).then_some(name)
    }

    /// The captions in the order of their languages. There is one per language; an uploaded one hides an embedded one.
    pub fn shown_captions(&self) -> Vec<AvailableCaption> {
        self.text_tracks().into_iter().filter(|track| !track.record.is_description()).collect()
    }

    /// The shown captions, and the audio descriptions.
    pub fn text_tracks(&self) -> Vec<AvailableCaption> {
        let uploaded = self.captions.iter().map(|record| (record, CaptionOrigin::Uploaded, Generation::new(0)));
        let embedded = self.published.iter().flat_map(|published| {
            published.captions.iter().map(|record| (record, CaptionOrigin::Embedded, published.generation))
        });
        let mut all = BTreeMap::new();
        for (record, origin, generation) in uploaded.chain(embedded) {
            if !self.lost_blobs.is_empty() && self.has_lost_in(generation, &format!("captions/{}", record.file)) {
                continue;
            }
            all.entry(&record.language).or_insert(AvailableCaption { record: record.clone(), origin, generation });
        }
        all.into_values().collect()
    }

    /// The uploaded or automatic captions in a language. If the cuts have left no cue, these are the complete ones.
    pub fn written_captions(&self, language: &Language) -> Option<AvailableCaption> {
        let record = self.caption_sources().get(language)?.record.clone();
        Some(AvailableCaption { record, origin: CaptionOrigin::Uploaded, generation: Generation::new(0) })
    }

    /// Returns true if the video has audio descriptions, also in a part that is cut out or with a former file.
    pub fn has_descriptions(&self) -> bool {
        let complete = self.all_cuts().flat_map(|cuts| &cuts.captions).map(|complete| &complete.record);
        let former = self.former_files.iter().flat_map(|former| &former.captions);
        self.captions.iter().chain(complete).chain(former).any(CaptionRecord::is_description)
    }

    /// Returns true if the video has captions in this language that speech recognition did not write.
    pub fn has_own_captions(&self, language: &Language) -> bool {
        self.shown_captions().iter().any(|one| one.record.language == *language && !one.record.is_automatic())
    }

    /// Returns true if the video plays with sound.
    pub fn has_sound(&self) -> bool {
        self.published.iter().flat_map(|published| &published.renditions).any(|rendition| rendition.width == 0)
    }

    /// The chapters in the description, or else those of the file.
    pub fn shown_chapters(&self) -> Vec<Chapter> {
        let published = self.published.as_ref();
        let described = chapters(&self.description, published.map(|p| p.duration_ms));
        if described.is_empty() { published.map_or_default(|p| p.chapters.clone()) } else { described }
    }

    /// A stored position in the time that viewers see. Like captions, it keeps this time when the file changes.
    pub fn shown_position(&self, position: PositionRecord) -> PositionRecord {
        let later = self.switches.iter().filter(|switch| switch.at > position.watched_at);
        let moved = |ms, switch: &Switch| Timeline(&switch.to).to_original(Timeline(&switch.from).to_cut(ms));
        let shown_ms = self.playing_version().time_of(later.fold(position.position_ms, moved));
        let end_ms = self.published.as_ref().map_or(u64::MAX, |published| published.duration_ms);
        PositionRecord { position_ms: shown_ms.min(end_ms), ..position }
    }
}
