//! Extracts the source's text tracks as captions.

use triton_api::{
    BlobHash, UnknownFields,
    rest::{caption::CaptionKind, file_notice::FileNotice},
    timeline::Timeline,
};
use triton_captions::cut_captions;
use triton_media::{Notice, Plan, Source, TextTrack};
use triton_records::CaptionRecord;

use super::{WorkError, lease::Leased, stills_job::should_skip};
use crate::ingest::Ingest;

/// Returns the stored captions, and the reasons why viewers do not get some of the text.
pub(super) async fn extract(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
) -> Result<(Vec<CaptionRecord>, Vec<FileNotice>), WorkError> {
    let extracted = app.pipeline.captions(&plan.info, source, &app.work_dir, &leased.cancel).await;
    let mut extracted = match extracted {
        Ok(extracted) => extracted,
        Err(error) if should_skip(&error, source, leased.job.failures) => {
            tracing::warn!(%error, "the embedded captions cannot be read, so the video has none");
            return Ok((Vec::new(), vec![Notice::UnreadableSubtitles.into()]));
        }
        Err(error) => return Err(error.into()),
    };
    let (mut records, keep) = (Vec::new(), plan.kept_times());
    for (number, (track, text)) in plan.info.text_tracks().zip(extracted.texts).enumerate() {
        if let Some(text) = text.and_then(|text| cut_captions(&text, Timeline(&keep), plan.info.duration_ms())) {
            records.push(put(app, leased, track, number, text).await?);
        }
    }
    extracted.notices.dedup();
    Ok((records, extracted.notices.into_iter().map(FileNotice::from).collect()))
}

async fn put(
    app: &Ingest,
    leased: &Leased,
    track: &TextTrack,
    number: usize,
    text: String,
) -> Result<CaptionRecord, WorkError> {
    let file = CaptionRecord::embedded_file(number);
    let job = &leased.job;
    let key = CaptionRecord::blob(job.video_id, job.generation, &file).ok_or(WorkError::Gone)?;
    let blake3 = BlobHash::of(text.as_bytes());
    app.ring.put(&key, text.into()).await?;
    Ok(CaptionRecord {
        language: track.language(),
        label: track.title.clone(),
        kind: if track.hearing_impaired { CaptionKind::Captions } else { CaptionKind::Subtitles },
        file,
        blake3,
        rest: UnknownFields::new(),
    })
}
