//! Describes renditions of a video as one MP4 file. Few videos are ever requested in this form, so the index is built on
//! demand and kept only in memory. Every process builds the same bytes.

use std::{ops::Range, sync::Arc, time::Duration};

use bytes::Bytes;
use futures_util::{TryStreamExt as _, future::try_join_all};
use moka::future::Cache;
use thiserror::Error;
use tokio::{sync::Semaphore, time::timeout};
use triton_api::{BlobKey, Generation, ProblemType, VideoId, rest::storage::BLOB_BYTES_MAX};
use triton_http::ApiError;
use triton_media::{
    INIT_FILE, PipelineError, Presentation, Track,
    download::{Index, Part, SEGMENT_HEAD_BYTES_MAX},
    segment_file,
};
use triton_metadata::store::StoreError;
use triton_records::VideoRecord;
use triton_ring::{Ring, RingError};

use super::{download_choice::Selection, presentation};
use crate::library::Library;

/// An hour of video needs about 2 MB.
const CACHE_BYTES_MAX: u64 = 64 << 20;
const CACHE_IDLE_MAX: Duration = Duration::from_secs(3600);
/// The number of indexes that are built at once.
const BUILDS_MAX: usize = 2;
/// The longest wait for the permit to build an index.
const WAIT_MAX: Duration = Duration::from_secs(30);
/// The number of segments that a build reads at once.
const READS_MAX: usize = 16;

/// The beginning of an MP4 file, and the parts of segments that follow it.
#[derive(Debug)]
pub(crate) struct Mp4Index {
    pub(crate) head: Bytes,
    pub(crate) parts: Vec<Part>,
}

/// The recently used indexes. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct Mp4Indexes {
    cache: Cache<(VideoId, Selection), Arc<Mp4Index>>,
    builds: Arc<Semaphore>,
}

#[derive(Debug, Error)]
pub(crate) enum IndexError {
    #[error("too many indexes are being built")]
    Busy,
    #[error("the generation has no renditions any more")]
    Gone,
    #[error("cannot list the segments")]
    Store(#[from] StoreError),
    #[error("cannot read a segment")]
    Ring(#[from] RingError),
    #[error("cannot index a segment")]
    Pipeline(#[from] PipelineError),
}

impl Default for Mp4Indexes {
    fn default() -> Self {
        let weight = |_: &(VideoId, Selection), index: &Arc<Mp4Index>| {
            u32::try_from(index.head.len() + size_of_val(index.parts.as_slice())).unwrap_or(u32::MAX)
        };
        let cache = Cache::builder().weigher(weight).max_capacity(CACHE_BYTES_MAX).time_to_idle(CACHE_IDLE_MAX);
        // The default policy can refuse a new index. Each request for a range would then build it again.
        let cache = cache.eviction_policy(moka::policy::EvictionPolicy::lru()).build();
        Self { cache, builds: Arc::new(Semaphore::new(BUILDS_MAX)) }
    }
}

impl Mp4Indexes {
    /// The index of renditions that have been published completely.
    pub(crate) async fn of(
        &self,
        app: &Library,
        id: VideoId,
        selection: &Selection,
    ) -> Result<Arc<Mp4Index>, ApiError> {
        let generation = selection.generation;
        let load = Box::pin(async {
            let Ok(Ok(_permit)) = timeout(WAIT_MAX, self.builds.acquire()).await else { return Err(IndexError::Busy) };
            let presentation = presentation::complete(&app.store, id, generation).await?;
            let presentation = presentation.with_only_video(selection.video.as_deref());
            if presentation.is_playable() != selection.video.is_some() {
                return Err(IndexError::Gone);
            }
            build(&app.ring, id, generation, &presentation).await.map(Arc::new)
        });
        self.cache.try_get_with((id, selection.clone()), load).await.map_err(|error| {
            ApiError::new(ProblemType::Unavailable, "The file cannot be prepared right now. Try again in a while.")
                .with_cause(error)
        })
    }
}

/// Reads the beginning of every segment. A cut stores the result for its download.
pub(crate) async fn build(
    ring: &Ring,
    id: VideoId,
    generation: Generation,
    presentation: &Presentation,
) -> Result<Mp4Index, IndexError> {
    let key = |track: &Track, file: &str| VideoRecord::media_file(id, generation, track.name.as_str(), file);
    let places = presentation.places_of_long_segments();
    let (mut index, mut segments) = (Index::default(), Vec::new());
    for (position, track) in presentation.download_tracks().into_iter().enumerate() {
        let init = key(track, INIT_FILE).ok_or(IndexError::Gone)?;
        let init = ring.read_all(&init, BLOB_BYTES_MAX).await?;
        index.add_track(&init)?;
        for segment in &track.segments {
            let blob = key(track, &segment_file(segment.number)).ok_or(IndexError::Gone)?;
            segments.push((*segment, position, &track.name, blob));
        }
    }
    if segments.is_empty() {
        return Err(IndexError::Gone);
    }
    // Players read the file from its start, so the segments of the same time follow each other.
    segments.sort_by_key(|(segment, position, ..)| {
        let place = if *position == 0 { places.get(segment.number as usize - 1) } else { None };
        place.copied().unwrap_or(segment.number)
    });
    for batch in segments.chunks(READS_MAX) {
        let reads: Vec<_> = batch.iter().map(|(.., blob)| read_part(ring, blob, 0..SEGMENT_HEAD_BYTES_MAX)).collect();
        let heads = try_join_all(reads).await?;
        for ((segment, position, name, _), head) in batch.iter().zip(heads) {
            index.add_segment(*position, name, segment, &head)?;
        }
    }
    let (head, parts) = index.finish(presentation)?;
    Ok(Mp4Index { head, parts })
}

pub(super) async fn read_part(ring: &Ring, key: &BlobKey, part: Range<u64>) -> Result<Vec<u8>, RingError> {
    let read = ring.open_media(key, Some(part)).await?;
    let pieces: Vec<Bytes> = read.stream.try_collect().await?;
    Ok(pieces.concat())
}
