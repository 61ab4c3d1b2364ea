//! Keeps the captions of a cut video in two versions: the cut one for viewers, and the complete one for later cuts.

use std::collections::BTreeSet;

use triton_api::{BlobHash, Generation, Language, VideoId, rest::editing::TimeRange, timeline::Timeline};
use triton_media::captions::{cut_captions, uncut_captions};
use triton_metadata::records::{CaptionRecord, CompleteCaption, Occasion, TranscriptionRecord, VideoRecord};
use triton_ring::RingError;

use crate::{app::App, videos::captions::STORED_BYTES_MAX};

/// The uploaded or automatic captions of one language, in the time of the original.
pub(crate) struct CompleteText<'a> {
    /// The record with their label and kind.
    record: &'a CaptionRecord,
    /// The record of a blob that has this text already.
    stored: Option<&'a CaptionRecord>,
    pub(crate) text: String,
}

/// The languages of the uploaded and automatic captions, including those of which the cuts have left nothing.
pub(crate) fn languages(video: &VideoRecord) -> BTreeSet<Language> {
    let emptied = earlier(video).filter(|earlier| earlier.cut_blake3.is_none()).map(|earlier| &earlier.record);
    video.captions.iter().chain(emptied).map(|caption| caption.language.clone()).collect()
}

/// Reads the complete captions, with the corrections that people have made since the last cut.
pub(crate) async fn read<'a>(
    app: &App,
    video: &'a VideoRecord,
    language: &Language,
) -> Result<Option<CompleteText<'a>>, RingError> {
    let text = |record| read_blob(app, video.id, Generation::new(0), record);
    let current = video.captions.iter().find(|caption| caption.language == *language);
    let earlier = earlier(video).find(|earlier| earlier.record.language == *language);
    let (record, stored) = match (current, earlier) {
        (_, Some(earlier)) if earlier.cut_blake3 == current.map(|current| current.blake3) => {
            (current.unwrap_or(&earlier.record), &earlier.record)
        }
        (None, _) => return Ok(None),
        (Some(current), _) if !video.timeline().is_cut() => (current, current),
        (Some(record), _) => {
            let earlier = match earlier {
                Some(earlier) => Some(text(&earlier.record).await?),
                None => None,
            };
            let joined = uncut_captions(&text(record).await?, earlier.as_deref(), video.timeline(), original_ms(video));
            return Ok(joined.map(|text| CompleteText { record, stored: None, text }));
        }
    };
    Ok(Some(CompleteText { record, stored: Some(stored), text: text(stored).await? }))
}

/// Reads stored captions.
pub(crate) async fn read_blob(
    app: &App,
    id: VideoId,
    generation: Generation,
    record: &CaptionRecord,
) -> Result<String, RingError> {
    let Some(key) = CaptionRecord::blob(id, generation, &record.file) else { return Ok(String::new()) };
    Ok(String::from_utf8_lossy(&app.ring.read_all(&key, STORED_BYTES_MAX).await?).into_owned())
}

/// Moves the captions from the applied cuts to these. Empty ones undo all cuts. If the record is not committed, the search for
/// orphans finds the new texts.
pub(crate) async fn move_captions(app: &App, video: &mut VideoRecord, keep: &[TimeRange]) -> Result<(), RingError> {
    let (mut shown, mut complete, mut recognised_in_cut) = (Vec::new(), Vec::new(), None);
    for language in languages(video) {
        let Some(CompleteText { record, stored, text }) = read(app, video, &language).await? else { continue };
        if stored.is_none() && record.is_automatic() {
            recognised_in_cut = Some(language);
        }
        let whole = match stored.filter(|stored| stored.is_automatic() == record.is_automatic()) {
            Some(stored) => CaptionRecord { file: stored.file.clone(), blake3: stored.blake3, ..record.clone() },
            None => store(app, video.id, record, text.clone()).await?,
        };
        if keep.is_empty() {
            shown.push(whole);
            continue;
        }
        let cut = match cut_captions(&text, Timeline(keep), original_ms(video)) {
            Some(text) => Some(store(app, video.id, record, text).await?),
            None => None,
        };
        complete.push(CompleteCaption { record: whole, cut_blake3: cut.as_ref().map(|cut| cut.blake3) });
        shown.extend(cut);
    }
    // Speech recognition has not heard the parts that return.
    let returns = |part: &TimeRange| video.timeline().kept_ms(part.start_ms..part.end_ms) < part.end_ms - part.start_ms;
    if recognised_in_cut.is_some() && app.membership.has_speech() && (keep.is_empty() || keep.iter().any(returns)) {
        video.transcription = Some(TranscriptionRecord::queued(Occasion::Request, recognised_in_cut));
    }
    video.captions = shown;
    video.cuts.get_or_insert_default().captions = complete;
    Ok(())
}

fn original_ms(video: &VideoRecord) -> u64 {
    video.uncut().map_or(u64::MAX, |uncut| uncut.duration_ms)
}

fn earlier(video: &VideoRecord) -> impl Iterator<Item = &CompleteCaption> {
    video.cuts.iter().flat_map(|cuts| &cuts.captions)
}

/// Stores another text for these captions, under a new name.
async fn store(app: &App, id: VideoId, record: &CaptionRecord, text: String) -> Result<CaptionRecord, RingError> {
    let blake3 = BlobHash::of(text.as_bytes());
    let file = if record.is_automatic() {
        CaptionRecord::automatic(record.language.clone(), blake3).file
    } else {
        CaptionRecord::new_file(&record.language)
    };
    if let Some(key) = CaptionRecord::blob(id, Generation::new(0), &file) {
        app.ring.put(&key, text.into()).await?;
    }
    Ok(CaptionRecord { file, blake3, ..record.clone() })
}
