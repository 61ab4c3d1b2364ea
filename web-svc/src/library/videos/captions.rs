//! Uploaded captions of a video: their text is on the ring, their record belongs to the video.
//!
//! Their blobs are in generation 0, next to the original, and their names are never reused. They hide embedded captions
//! in the same language, which belong to a generation.

use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use triton_api::{
    BlobHash, Generation, Language, ProblemType, Refusal, UnknownFields,
    rest::{caption::CaptionKind, feature::Feature},
};
use triton_http::ApiError;
use triton_metadata::store::Stored;
use triton_records::{BlobSet, CaptionRecord, Event, VideoRecord};

use super::{
    lifecycle::{self, complete_captions},
    store_blob,
};
use crate::library::{
    Library,
    access::{Manage, Permit},
};

/// The maximum size of stored captions. Uploads are smaller, but conversion can make them longer.
pub(crate) const STORED_BYTES_MAX: u64 = 16 * 1024 * 1024;

/// Captions that a client uploaded, converted to `WebVTT`.
pub(crate) struct NewCaption {
    pub(crate) language: Language,
    pub(crate) label: Option<String>,
    pub(crate) kind: CaptionKind,
    pub(crate) blake3: BlobHash,
    pub(crate) text: Bytes,
    /// The version whose times the text has.
    pub(crate) generation: Option<Generation>,
}

impl NewCaption {
    /// Saves the captions and replaces earlier ones in this language. Returns true if there were none, and the video.
    /// `check` gets the `ETag` of the captions that viewers see in this language.
    pub(crate) async fn save(
        &self,
        app: &Library,
        permit: &Permit<Manage>,
        check: impl Fn(Option<String>) -> Result<(), ApiError>,
    ) -> Result<(bool, VideoRecord), ApiError> {
        if CaptionRecord::described_language(&self.language).is_some() {
            app.membership.require(Feature::Descriptions)?;
        }
        let is_first = AtomicBool::new(false);
        let saved = lifecycle::edit(app, permit.id(), async |Stored { mut value, .. }| {
            let needs_moving = !value.version(self.generation)?.has_playing_times();
            check(etag(&value, &self.language))?;
            let former = value.captions.iter().find(|caption| caption.language == self.language).cloned();
            is_first.store(former.is_none(), Ordering::Relaxed);
            // Saved captions are no longer automatic, even if the person has changed nothing.
            let same_text = former.as_ref().filter(|former| former.blake3 == self.blake3 && !former.is_automatic());
            let file = same_text.map_or_else(|| CaptionRecord::new_file(&self.language), |former| former.file.clone());
            let rest = former.as_ref().map_or_else(UnknownFields::new, |former| former.rest.clone());
            let (language, label, kind, blake3) = (self.language.clone(), self.label.clone(), self.kind, self.blake3);
            let record = CaptionRecord { language, label, kind, file: file.clone(), blake3, rest };
            if needs_moving {
                return Box::pin(self.add_moved(app, value, &record)).await;
            }
            if former.as_ref() != Some(&record) {
                value.apply(Event::Captioned(record), app.now())?;
            }
            if same_text.is_none() {
                store_blob(app, value.id, BlobSet::Caption(file), self.text.clone()).await?;
            }
            Ok(value)
        });
        saved.await.map(|video| (is_first.load(Ordering::Relaxed), video))
    }

    async fn add_moved(
        &self,
        app: &Library,
        mut video: VideoRecord,
        record: &CaptionRecord,
    ) -> Result<VideoRecord, ApiError> {
        let sources = video.caption_sources().get(&self.language).copied();
        let earlier = match sources {
            Some(sources) => complete_captions::read(app, video.id, sources).await?,
            None => None,
        };
        let written = String::from_utf8_lossy(&self.text);
        let moved = video.version(self.generation)?.move_captions(record, &written, earlier.as_deref());
        let (moved, blobs) = moved.ok_or_else(|| Refusal::invalid("All texts begin after the end of the video."))?;
        if blobs.iter().any(|(_, text)| text.len() as u64 > STORED_BYTES_MAX) {
            return Err(ApiError::new(ProblemType::TooLarge, "The texts are too long to move them with the cuts."));
        }
        video.apply(Event::VersionCaptioned(moved), app.now())?;
        for (record, text) in blobs {
            store_blob(app, video.id, BlobSet::Caption(record.file), text.into()).await?;
        }
        Ok(video)
    }
}

/// Deletes uploaded or automatic captions, if `check` accepts their `ETag`. Embedded ones of the same language are offered
/// again.
pub(crate) async fn delete(
    app: &Library,
    permit: &Permit<Manage>,
    language: &Language,
    check: impl Fn(Option<String>) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    let deleted = lifecycle::edit(app, permit.id(), async |Stored { mut value, .. }| {
        let etag = etag(&value, language);
        value.apply(Event::CaptionsDeleted(language.clone()), app.now())?;
        check(etag).map(|()| value)
    });
    deleted.await.map(drop)
}

fn etag(video: &VideoRecord, language: &Language) -> Option<String> {
    video.text_tracks().iter().find(|caption| caption.record.language == *language).map(|caption| caption.record.etag())
}
