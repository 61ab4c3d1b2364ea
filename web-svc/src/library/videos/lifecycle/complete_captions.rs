//! Reads and stores the texts with which the media model moves captions to other cuts.

use futures_util::future::OptionFuture;
use triton_api::{Generation, VideoId, rest::editing::TimeRange};
use triton_records::{BlobSet, CaptionRecord, CaptionSources, Media, MovedCaptions};
use triton_ring::RingError;

use crate::library::{
    Library,
    videos::{captions::STORED_BYTES_MAX, store_blob},
};

/// Reads the complete captions, with the corrections that people have made since the last cut.
pub(crate) async fn read(app: &Library, id: VideoId, sources: CaptionSources<'_>) -> Result<Option<String>, RingError> {
    let text =
        |record| OptionFuture::from(Option::map(record, |record| read_blob(app, id, Generation::new(0), record)));
    Ok(sources.join(text(sources.complete).await.transpose()?, text(sources.corrected).await.transpose()?))
}

/// Reads stored captions.
pub(crate) async fn read_blob(
    app: &Library,
    id: VideoId,
    generation: Generation,
    record: &CaptionRecord,
) -> Result<String, RingError> {
    let Some(key) = CaptionRecord::blob(id, generation, &record.file) else { return Ok(String::new()) };
    Ok(String::from_utf8_lossy(&app.ring.read_all(&key, STORED_BYTES_MAX).await?).into_owned())
}

/// Stores the captions for these cuts. Empty ones undo all cuts.
pub(crate) async fn move_captions(
    app: &Library,
    video: &Media,
    keep: &[TimeRange],
) -> Result<Vec<MovedCaptions>, RingError> {
    let mut all = Vec::new();
    for sources in video.caption_sources().into_values() {
        let Some(text) = read(app, video.id, sources).await? else { continue };
        let (mut moved, blobs) = sources.cut(text, keep);
        for (record, text) in blobs {
            store_blob(app, video.id, BlobSet::Caption(record.file), text.into()).await?;
        }
        moved.needs_transcription &= app.membership.has_speech();
        all.push(moved);
    }
    Ok(all)
}
