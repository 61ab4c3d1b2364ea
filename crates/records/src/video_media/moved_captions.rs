//! Keeps the captions of a cut video in two versions: the cut one for viewers, and the complete one for later cuts.

use std::collections::BTreeMap;

use jiff::Timestamp;
use triton_api::{
    Language, Refusal,
    rest::{caption::CAPTIONS_MAX, editing::TimeRange},
    timeline::Timeline,
};
use triton_captions::cut_captions;

use super::event::require;
use crate::{CaptionRecord, CompleteCaption, Media, Occasion, TranscriptionRecord, Version};

/// The blobs from which the complete captions of one language follow.
#[derive(Debug, Clone, Copy)]
pub struct CaptionSources<'a> {
    media: &'a Media,
    /// The record with their label and kind.
    pub(super) record: &'a CaptionRecord,
    /// The text in the time of the original.
    pub complete: Option<&'a CaptionRecord>,
    /// The text that was written or corrected since the last cut, in the time of the version that plays.
    pub corrected: Option<&'a CaptionRecord>,
}

/// The captions of one language for other cuts.
#[derive(Debug, Clone)]
pub struct MovedCaptions {
    complete: CaptionRecord,
    pub(super) shown: Option<CaptionRecord>,
    /// True if speech recognition has not heard some parts that return.
    pub needs_transcription: bool,
}

impl Media {
    /// The uploaded and automatic captions, including those of which the cuts have left nothing.
    pub fn caption_sources(&self) -> BTreeMap<&Language, CaptionSources<'_>> {
        let earlier = || self.cuts.iter().flat_map(|cuts| &cuts.captions);
        let emptied =
            earlier().filter(|one| one.cut_blake3.is_none()).map(|one| (&one.record, Some(&one.record), None));
        let shown =
            self.captions.iter().map(|shown| match earlier().find(|one| one.record.language == shown.language) {
                Some(earlier) if earlier.cut_blake3 == Some(shown.blake3) => (shown, Some(&earlier.record), None),
                _ if !self.timeline().is_cut() && !self.playing_version().has_gaps() => (shown, Some(shown), None),
                earlier => (shown, earlier.map(|earlier| &earlier.record), Some(shown)),
            });
        let mut all = BTreeMap::new();
        for (record, complete, corrected) in emptied.chain(shown) {
            all.insert(&record.language, CaptionSources { media: self, record, complete, corrected });
        }
        all
    }

    /// Replaces the captions of one language. Their cues in removed parts return if the cuts are undone.
    pub(super) fn add_moved_captions(&mut self, moved: MovedCaptions) -> Result<(), Refusal> {
        let MovedCaptions { complete, shown, .. } = moved;
        let cut_blake3 = shown.as_ref().map(|cut| cut.blake3);
        self.add_captions(shown.unwrap_or_else(|| complete.clone()))?;
        if cut_blake3.is_none() {
            self.captions.retain(|caption| caption.language != complete.language);
        }
        if let Some(cuts) = self.cuts.as_mut().filter(|cuts| !cuts.applied.is_empty()) {
            let is_replaced = cuts.captions.extract_if(.., |one| one.record.language == complete.language).count() > 0;
            let reason = format!("The uncut video already has {CAPTIONS_MAX} captions.");
            require(is_replaced || cuts.captions.len() < CAPTIONS_MAX, &reason)?;
            cuts.captions.push(CompleteCaption { record: complete, cut_blake3 });
        }
        Ok(())
    }

    pub(super) fn take_captions(&mut self, moved: Vec<MovedCaptions>, now: Timestamp) {
        if let Some(unheard) = moved.iter().find(|one| one.needs_transcription) {
            let language = Some(unheard.complete.language.clone());
            self.transcription = Some(TranscriptionRecord::queued(Occasion::Request, language, now));
        }
        self.captions = moved.iter().filter_map(|one| one.shown.clone()).collect();
        let complete =
            |one: MovedCaptions| CompleteCaption { record: one.complete, cut_blake3: one.shown.map(|cut| cut.blake3) };
        self.cuts.get_or_insert_default().captions = moved.into_iter().map(complete).collect();
    }
}

impl CaptionSources<'_> {
    /// Joins the contents of both blobs to a text in the time of the original. `None` if it has no cue.
    pub fn join(self, complete: Option<String>, corrected: Option<String>) -> Option<String> {
        let Some(corrected) = corrected else { return complete };
        self.media.playing_version().complete_captions(&corrected, complete.as_deref())
    }

    /// Applies cuts to the joined text. Also returns the new blobs, which have to be stored before the event is committed.
    pub fn cut(self, joined: String, keep: &[TimeRange]) -> (MovedCaptions, Vec<(CaptionRecord, String)>) {
        let (Self { media, record, complete, corrected }, mut blobs) = (self, Vec::new());
        let mut store = |text: String| {
            let stored = record.with_text(&text);
            blobs.push((stored.clone(), text));
            stored
        };
        let cut = (!keep.is_empty()).then(|| cut_captions(&joined, Timeline(keep), media.original_duration_ms()));
        let complete = match complete.filter(|one| corrected.is_none() && one.is_automatic() == record.is_automatic()) {
            Some(stored) => CaptionRecord { file: stored.file.clone(), blake3: stored.blake3, ..record.clone() },
            None => store(joined),
        };
        let shown = cut.map_or_else(|| Some(complete.clone()), |text| text.map(store));
        let returns =
            |part: &TimeRange| media.timeline().kept_ms(part.start_ms..part.end_ms) < part.end_ms - part.start_ms;
        let needs_transcription =
            corrected.is_some_and(CaptionRecord::is_automatic) && (keep.is_empty() || keep.iter().any(returns));
        (MovedCaptions { complete, shown, needs_transcription }, blobs)
    }
}

impl Version<'_> {
    /// Like [`CaptionSources::cut`], for captions that were written for this version. `earlier` are the complete ones that they
    /// replace. `None` if all cues come after its end.
    pub fn move_captions(
        self,
        record: &CaptionRecord,
        written: &str,
        earlier: Option<&str>,
    ) -> Option<(MovedCaptions, Vec<(CaptionRecord, String)>)> {
        let sources = CaptionSources { media: self.media, record, complete: None, corrected: None };
        Some(sources.cut(self.complete_captions(written, earlier)?, self.media.timeline().0))
    }
}
