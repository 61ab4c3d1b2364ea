//! Uploaded captions of a video: their text is on the ring, their record belongs to the video.
//!
//! Their blobs are in generation 0, next to the original, and their names are never reused. They hide embedded captions
//! in the same language, which belong to a generation.

use bytes::Bytes;
use tokio::sync::OnceCell;
use triton_api::{
    BlobHash, BlobKey, Generation, Language, ProblemType, UnknownFields, VideoId,
    rest::caption::{CAPTIONS_MAX, CaptionKind},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, RecordKey, decide},
    records::{AvailableCaption, CaptionRecord, TrashRecord, VideoRecord},
    store::Stored,
};

use super::{find_received, lifecycle::deletion::end_of_grace, transcription::delete_old_jobs};
use crate::{
    access::{Manage, Permit},
    app::App,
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
}

impl NewCaption {
    /// Saves the captions and replaces earlier ones in this language. Returns true if there were none, and the video.
    /// `check` gets the `ETag` of the captions that viewers see in this language.
    ///
    /// The text becomes durable before the record refers to it. If the process dies in between, the text is an orphan,
    /// which the search for orphans finds.
    pub(crate) async fn save(
        &self,
        app: &App,
        permit: &Permit<Manage>,
        check: impl Fn(Option<String>) -> Result<(), ApiError>,
    ) -> Result<(bool, VideoRecord), ApiError> {
        let id = permit.id();
        let stored = OnceCell::new();
        let saved = decide(&*app.journal, || async {
            let Stored { mut value, revision } = find_received(app, id).await?;
            check(etag(&value, &self.language))?;
            let former = value.captions.iter().find(|caption| caption.language == self.language).cloned();
            if former.is_none() && value.captions.len() >= CAPTIONS_MAX {
                return Err(full());
            }
            let record = self.record(app, id, former.as_ref(), &stored).await?;
            if former.as_ref() == Some(&record) {
                return Ok(((false, value), None));
            }
            value.captions.retain(|caption| caption.language != self.language);
            value.captions.push(record.clone());
            value.give_way_to_captions(&self.language);
            let dropped = former.as_ref().map(|former| &former.file).filter(|file| !is_kept(&value, file));
            let change = Change::new().put(RecordKey::video(id), Expect::At(revision), &value)?;
            Ok(((former.is_none(), value), Some(with_trash(change, id, dropped)?)))
        })
        .await;
        let is_unused = |file: &String| match &saved {
            Ok((_, video)) => video.captions.iter().all(|caption| caption.file != *file),
            // After any other error, the record may refer to the text.
            Err(error) => {
                matches!(error.kind(), ProblemType::Conflict | ProblemType::NotFound | ProblemType::PreconditionFailed)
            }
        };
        if let Some(file) = stored.into_inner().filter(is_unused) {
            discard(app, id, &file).await;
        }
        if let Ok((_, video)) = &saved {
            delete_old_jobs(app, id, video.generation).await;
        }
        saved
    }

    /// Stores the text on the ring and returns its record. An unchanged text is not written again. `stored` is the name
    /// of the text that an earlier attempt has written.
    async fn record(
        &self,
        app: &App,
        id: VideoId,
        former: Option<&CaptionRecord>,
        stored: &OnceCell<String>,
    ) -> Result<CaptionRecord, ApiError> {
        let store = || async {
            let file = CaptionRecord::new_file(&self.language);
            let key = key(id, &file).ok_or_else(|| ApiError::internal("a language does not fit into a key"))?;
            app.ring.put(&key, self.text.clone()).await?;
            Ok::<_, ApiError>(file)
        };
        let file = match former {
            // Saved captions are no longer automatic, even if the person has changed nothing.
            Some(former) if former.blake3 == self.blake3 && !former.is_automatic() => former.file.clone(),
            _ => stored.get_or_try_init(store).await?.clone(),
        };
        let rest = former.map_or_else(UnknownFields::new, |former| former.rest.clone());
        let (language, label) = (self.language.clone(), self.label.clone());
        Ok(CaptionRecord { language, label, kind: self.kind, file, blake3: self.blake3, rest })
    }
}

/// Deletes uploaded or automatic captions, if `check` accepts their `ETag`. Embedded ones of the same language are offered
/// again.
pub(crate) async fn delete(
    app: &App,
    permit: &Permit<Manage>,
    language: &Language,
    check: impl Fn(Option<String>) -> Result<(), ApiError>,
) -> Result<(), ApiError> {
    let id = permit.id();
    let generation = decide(&*app.journal, || async {
        let Stored { mut value, revision } = find_received(app, id).await?;
        let Some(at) = value.captions.iter().position(|caption| caption.language == *language) else {
            return Err(absent(&value, language));
        };
        check(etag(&value, language))?;
        let dropped = value.captions.remove(at);
        if dropped.is_automatic() {
            // The run that wrote them would bring back a part of them, or claim that they exist.
            value.transcription.take_if(|transcription| transcription.language.as_ref() == Some(language));
        }
        let change = Change::new().put(RecordKey::video(id), Expect::At(revision), &value)?;
        Ok((value.generation, Some(with_trash(change, id, Some(&dropped.file).filter(|file| !is_kept(&value, file)))?)))
    })
    .await?;
    delete_old_jobs(app, id, generation).await;
    Ok(())
}

/// Deletes a text to which no record has ever referred.
pub(crate) async fn discard(app: &App, id: VideoId, file: &str) {
    if let Some(key) = key(id, file)
        && let Err(error) = app.ring.delete(&key).await
    {
        tracing::warn!(%key, %error, "unused captions stay until the next search for orphans");
    }
}

/// A former file can still need the text that the video has dropped.
fn is_kept(video: &VideoRecord, file: &str) -> bool {
    video.kept_captions().any(|caption| caption.file == file)
}

fn etag(video: &VideoRecord, language: &Language) -> Option<String> {
    AvailableCaption::of(video)
        .iter()
        .find(|caption| caption.record.language == *language)
        .map(|caption| caption.record.etag())
}

/// Adds the deletion of a text to a change.
pub(crate) fn with_trash(change: Change, id: VideoId, dropped: Option<&String>) -> Result<Change, JournalError> {
    let Some(file) = dropped else { return Ok(change) };
    let trash = TrashRecord::of_captions(id, vec![file.clone()], end_of_grace());
    change.put(RecordKey::file_trash(id, file), Expect::Anything, &trash)
}

fn key(id: VideoId, file: &str) -> Option<BlobKey> {
    CaptionRecord::blob(id, Generation::new(0), file)
}

fn full() -> ApiError {
    let detail = format!("The video already has {CAPTIONS_MAX} captions. Delete some of them first.");
    ApiError::new(ProblemType::Conflict, detail)
}

fn absent(video: &VideoRecord, language: &Language) -> ApiError {
    if AvailableCaption::of(video).iter().any(|available| available.record.language == *language) {
        let detail = "These captions are part of the video's own file and cannot be deleted. Upload others in the same \
                      language to replace them.";
        return ApiError::new(ProblemType::Conflict, detail);
    }
    ApiError::not_found(format!("The video has no captions in the language {language}."))
}
