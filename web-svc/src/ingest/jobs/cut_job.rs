//! The work that only cut generations need: their chunks, their poster, and the index of their download.

use bytes::Bytes;
use triton_api::{BlobKey, Generation, rest::storage::BLOB_BYTES_MAX};
use triton_media::{
    DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE, Encoded, INIT_FILE, PipelineError, Plan, Presentation, RenditionName,
    Source, UncutSegments, poster_size, segment_file,
};
use triton_records::{Published, VideoRecord};

use super::{
    WorkError,
    lease::Leased,
    stills_job::{is_stored, put},
};
use crate::{
    ingest::Ingest,
    library::playback::{
        generation_output::POSTER,
        mp4_index::{self, IndexError, Mp4Index},
        presentation,
    },
};

/// The places that are tried for the poster, in percent of the duration.
const POSTER_PERCENTS: [u64; 3] = [10, 30, 50];

/// Makes a chunk of the ladder, or of the extra set.
pub(super) async fn chunk(
    app: &Ingest,
    leased: &Leased,
    plan: &Plan,
    source: &Source,
    index: u32,
    is_extra: bool,
) -> Result<Encoded, WorkError> {
    let generation = plan.cut.as_ref().ok_or(WorkError::Gone)?.uncut;
    let presentation = &presentation::complete(&app.store, leased.job.video_id, generation).await?;
    let read = |rendition: RenditionName, file: String| async move {
        match read(app, leased, generation, &rendition, &file).await {
            // Another generation then encodes everything from the original.
            Err(WorkError::Ring(error)) if error.is_absent() => {
                Err(PipelineError::PassthroughFailed(error.to_string()).into())
            }
            read => read,
        }
    };
    let uncut = UncutSegments { presentation, read };
    Box::pin(app.pipeline.cut_chunk(plan, index, is_extra, source, uncut, &app.work_dir, &leased.cancel)).await
}

/// Makes the poster and the download from the finished segments, which cannot show a removed frame.
pub(super) async fn finish(
    app: &Ingest,
    leased: &Leased,
    presentation: &Presentation,
    published: &mut Published,
) -> Result<(), WorkError> {
    published.poster =
        is_stored(app, leased, POSTER).await? || make_poster(app, leased, presentation, published).await?;
    published.download_bytes = Some(index_download(app, leased, presentation).await?);
    Ok(())
}

/// Takes the candidate with the largest file, because black and empty frames are small. Returns false if there is none.
async fn make_poster(
    app: &Ingest,
    leased: &Leased,
    presentation: &Presentation,
    published: &Published,
) -> Result<bool, WorkError> {
    let (size, mut candidates) = (poster_size(published.width, published.height), Vec::new());
    for percent in POSTER_PERCENTS {
        let Some(place) = presentation.frame_at(published.duration_ms * percent / 100, size.0) else { continue };
        let read = async |file: &str| read(app, leased, published.generation, &place.rendition, file).await;
        let segments = [read(INIT_FILE).await?, read(&segment_file(place.segment)).await?];
        match app.pipeline.poster_of_frame(&place, segments, size, &app.work_dir, &leased.cancel).await {
            Ok(picture) => candidates.push(picture),
            Err(error @ PipelineError::Transient { .. }) => tracing::warn!(%error, "a frame cannot become the poster"),
            Err(error) => return Err(error.into()),
        }
    }
    let Some(best) = candidates.into_iter().max_by_key(Bytes::len) else { return Ok(false) };
    put(app, leased, POSTER, best).await.map(|()| true)
}

/// Stores the index of the download, and returns the size of the whole file.
async fn index_download(app: &Ingest, leased: &Leased, presentation: &Presentation) -> Result<u64, WorkError> {
    let index = mp4_index::build(&app.ring, leased.job.video_id, leased.job.generation, presentation).await;
    let Mp4Index { head, parts } = index.map_err(|error| match error {
        IndexError::Ring(error) => error.into(),
        IndexError::Pipeline(error) => error.into(),
        IndexError::Gone => WorkError::Gone,
        other => std::io::Error::other(other).into(),
    })?;
    let len_bytes = head.len() as u64 + parts.iter().map(|part| part.len_bytes).sum::<u64>();
    put(app, leased, DOWNLOAD_HEAD_FILE, head).await?;
    put(app, leased, DOWNLOAD_PARTS_FILE, serde_json::to_vec(&parts).map_err(std::io::Error::from)?.into()).await?;
    Ok(len_bytes)
}

async fn read(
    app: &Ingest,
    leased: &Leased,
    generation: Generation,
    rendition: &RenditionName,
    file: &str,
) -> Result<Bytes, WorkError> {
    Ok(app.ring.read_media(&key(leased, generation, rendition, file)?, BLOB_BYTES_MAX).await?)
}

fn key(leased: &Leased, generation: Generation, rendition: &RenditionName, file: &str) -> Result<BlobKey, WorkError> {
    VideoRecord::media_file(leased.job.video_id, generation, rendition.as_str(), file).ok_or(WorkError::Gone)
}
