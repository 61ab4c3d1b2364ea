//! Encodes early segments in the web service while no job can be written or can store them, and keeps them only in memory.
//!
//! Another run can give the same address other bytes, so nobody else may keep them.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use futures_util::FutureExt as _;
use moka::future::Cache;
use tokio::sync::Semaphore;
use triton_api::{Generation, ProblemType, VideoId};
use triton_http::ApiError;
use triton_media::{EarlyPiece, EarlyTrack, INIT_FILE, PipelineError, Plan, RenditionOutput, segment_file};

use super::{QUEUE_FACTOR, Wanted, no_segment, not_encoded, too_many};
use crate::{
    base::lock,
    library::{Library, videos::find},
};

/// The segments of a piece. Pieces begin at fixed places, so that viewers share them.
const PIECE_SEGMENTS: u32 = 3;
const BYTES_MAX: u64 = 64 << 20;
const KEPT_FOR: Duration = Duration::from_secs(5 * 60);

/// The files of a piece, by their names.
type Files = BTreeMap<String, Bytes>;

/// The pieces in memory, and the limits of their encoding. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct UnstoredPieces {
    pieces: Cache<(VideoId, Generation, EarlyPiece), Arc<Files>>,
    /// One permit for each piece that is being encoded, or waits for that.
    queue: Arc<Semaphore>,
    encoders: Arc<Semaphore>,
}

#[derive(Debug, thiserror::Error)]
enum Failure {
    #[error("the queue is full")]
    Busy,
    #[error(transparent)]
    Pipeline(#[from] PipelineError),
    #[error("cannot read the output of ffmpeg: {0}")]
    Output(#[from] std::io::Error),
}

impl UnstoredPieces {
    /// A process without slots runs one encoder, so that its videos play, too.
    pub(crate) fn new(slots: usize) -> Self {
        let weight = |files: &Files| u32::try_from(files.values().map(Bytes::len).sum::<usize>()).unwrap_or(u32::MAX);
        let pieces = Cache::builder().max_capacity(BYTES_MAX).time_to_idle(KEPT_FOR);
        Self {
            pieces: pieces.weigher(move |_, files: &Arc<Files>| weight(files)).build(),
            queue: Arc::new(Semaphore::new(usize::try_from(QUEUE_FACTOR).unwrap_or(1) * slots.max(1))),
            encoders: Arc::new(Semaphore::new(slots.max(1))),
        }
    }
}

/// The content of a file of the wanted segment's piece.
///
/// # Errors
/// 503 at once if the queue is full, and later if the piece cannot be encoded.
///
/// # Cancel safety
/// The encoding continues, because the player asks again.
pub(crate) async fn file(app: &Library, wanted: Wanted, name: &str) -> Result<Bytes, ApiError> {
    let Wanted { id, generation, track, number } = wanted;
    let plan = app.store.plan(id, generation).await?.ok_or_else(no_segment)?;
    let segments = plan.early_segments(track);
    if !(1..=segments).contains(&number) {
        return Err(no_segment());
    }
    let first = number - (number - 1) % PIECE_SEGMENTS;
    let piece = EarlyPiece { track, first, count: PIECE_SEGMENTS.min(segments + 1 - first) };
    let original = find(app, id).await?.value.file_of(generation).clone();
    let worker = app.clone();
    let load = async move {
        let encoded = encode(&worker, original.id(id), original.len_bytes, &plan, piece);
        worker.unstored_pieces.pieces.try_get_with((id, generation, piece), encoded.boxed()).await
    };
    match app.tasks.spawn(load).await.map_err(ApiError::internal)? {
        Ok(files) => files.get(name).cloned().ok_or_else(not_encoded),
        Err(failure) if matches!(*failure, Failure::Busy) => Err(too_many()),
        Err(failure) => {
            let detail = "This part of the video cannot be encoded right now. Try again in a while.";
            Err(ApiError::new(ProblemType::Unavailable, detail).with_cause(failure))
        }
    }
}

async fn encode(
    app: &Library,
    file: VideoId,
    len_bytes: u64,
    plan: &Plan,
    piece: EarlyPiece,
) -> Result<Arc<Files>, Failure> {
    let _queued = app.unstored_pieces.queue.try_acquire().map_err(|_| Failure::Busy)?;
    let _encoder = app.unstored_pieces.encoders.acquire().await;
    let (opened, files) = (app.sources.open(file, len_bytes), Mutex::default());
    let (pipeline, source, cancel) = (app.pipeline.hurrying(piece), opened.source(), &app.shutdown);
    if piece.track == EarlyTrack::Video {
        pipeline
            .encode_early_video(plan, piece, source, &app.work_dir, |output| keep(&files, output).boxed(), cancel)
            .await?;
    } else {
        let encoded = pipeline.encode_early_audio(plan, piece, source, &app.work_dir, cancel).await?;
        for output in &encoded.renditions {
            keep(&files, output.clone()).await?;
        }
    }
    Ok(Arc::new(std::mem::take(&mut lock(&files))))
}

async fn keep(files: &Mutex<Files>, output: RenditionOutput) -> Result<(), Failure> {
    lock(files).insert(INIT_FILE.to_owned(), output.init);
    for segment in output.segments {
        let content = tokio::fs::read(&segment.path).await?;
        lock(files).insert(segment_file(segment.number), content.into());
    }
    Ok(())
}
