//! Creates the poster, the storyboard and the embedded captions. A video plays without them, so it does not fail if one
//! of them cannot be made.

use bytes::Bytes;
use triton_media::{INIT_FILE, PipelineError, Plan, Source, Storyboard, VideoRendition, segment_file};
use triton_records::{JobRecord, JobResult, Stills, VideoRecord};
use triton_ring::RingError;

use super::{WorkError, embedded_captions, lease::Leased};
use crate::{
    ingest::Ingest,
    library::playback::generation_output::{CUES, POSTER, SPRITE},
};

/// The maximum number of bytes read for a storyboard. It needs about a hundred segments of the smallest
/// rendition, of some 100 KB each, or of up to 1 MiB if there is only a passthrough.
const STORYBOARD_BYTES_MAX: u64 = 101 << 20;

/// Makes the poster and extracts the captions.
pub(super) async fn make(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
) -> Result<Option<JobResult>, WorkError> {
    // A cut generation takes its poster from its segments, at the end.
    let poster =
        plan.cut.is_none() && (is_stored(app, leased, POSTER).await? || make_poster(app, leased, plan, source).await?);
    leased.progress.send_replace(0.5);
    let (captions, notices) = embedded_captions::extract(app, leased, plan, source).await?;
    Ok(Some(JobResult::Stills(Stills { poster, storyboard: false, captions, notices })))
}

/// Returns false if the video has to go without a poster.
async fn make_poster(app: &Ingest, leased: &Leased, plan: &Plan, source: &Source) -> Result<bool, WorkError> {
    match app.pipeline.poster(&plan.info, source, &app.work_dir, &leased.cancel).await {
        Ok(picture) => {
            put(app, leased, POSTER, picture).await?;
            Ok(true)
        }
        Err(error) if should_skip(&error, source, leased.job.failures) => {
            tracing::warn!(%error, "the poster cannot be made, so the video has none");
            Ok(false)
        }
        Err(error) => Err(error.into()),
    }
}

/// Returns true if the video should be completed without its poster or captions after this error: a retry is pointless,
/// or one more failure would fail the whole video. Failures do not count while the storage nodes are away.
pub fn should_skip(error: &PipelineError, source: &Source, failures: u32) -> bool {
    match error {
        _ if source.is_away() => false,
        PipelineError::Source(_) => true,
        PipelineError::Transient { .. }
        | PipelineError::PassthroughFailed(_)
        | PipelineError::SeekFailed(_)
        | PipelineError::UnusableAudio { .. } => failures + 1 >= JobRecord::FAILED_ATTEMPTS_MAX,
        PipelineError::Cancelled | PipelineError::Environment(_) => false,
    }
}

/// Makes the storyboard from a stored rendition and returns true if it succeeded. It fails only if another attempt will
/// follow or the work was cancelled, because the rest of the video is complete.
pub(super) async fn make_storyboard_if_possible(
    app: &Ingest,
    leased: &Leased,
    rendition: Option<&VideoRendition>,
) -> Result<bool, WorkError> {
    let Some(rendition) = rendition else { return Ok(false) };
    match make_storyboard(app, leased, rendition).await {
        Ok(()) => Ok(true),
        Err(error) if error.is_cancelled() || error.is_storage_outage() || error.blames_machines() => Err(error),
        Err(error) => {
            tracing::warn!(%error, "the storyboard cannot be created");
            Ok(false)
        }
    }
}

async fn make_storyboard(app: &Ingest, leased: &Leased, rendition: &VideoRendition) -> Result<(), WorkError> {
    let board = Storyboard::of(rendition);
    if !is_stored(app, leased, SPRITE).await? {
        let segments = read_segments(app, leased, rendition, &board).await?;
        let sprite = app.pipeline.sprite(&board, &segments, &app.work_dir, &leased.cancel).await?;
        put(app, leased, SPRITE, sprite).await?;
    }
    put(app, leased, CUES, board.vtt(SPRITE).into()).await
}

/// Reads the segments that contain the storyboard's frames.
async fn read_segments(
    app: &Ingest,
    leased: &Leased,
    rendition: &VideoRendition,
    board: &Storyboard,
) -> Result<Vec<Bytes>, WorkError> {
    let files = board.segments(&rendition.track).into_iter().map(segment_file);
    let (mut segments, mut remaining_bytes) = (Vec::new(), STORYBOARD_BYTES_MAX);
    for file in std::iter::once(INIT_FILE.to_owned()).chain(files) {
        let (id, generation) = (leased.job.video_id, leased.job.generation);
        let key = VideoRecord::media_file(id, generation, rendition.track.name.as_str(), &file);
        let content = app.ring.read_media(&key.ok_or(WorkError::Gone)?, remaining_bytes).await?;
        remaining_bytes = remaining_bytes.saturating_sub(content.len() as u64);
        segments.push(content);
    }
    Ok(segments)
}

/// Returns true if an earlier attempt has stored this file. This attempt could make different bytes, for example with
/// another version of ffmpeg, and the content of a key never changes.
pub(super) async fn is_stored(app: &Ingest, leased: &Leased, file: &'static str) -> Result<bool, WorkError> {
    if leased.job.leases <= 1 {
        return Ok(false);
    }
    let key = VideoRecord::still_file(leased.job.video_id, leased.job.generation, file);
    match app.ring.head(&key).await {
        Ok(_) => Ok(true),
        Err(RingError::NotFound { .. }) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

pub(super) async fn put(app: &Ingest, leased: &Leased, file: &'static str, content: Bytes) -> Result<(), WorkError> {
    let key = VideoRecord::still_file(leased.job.video_id, leased.job.generation, file);
    app.ring.put(&key, content).await?;
    Ok(())
}
