//! The file that people download: the original, or the renditions as one MP4 file.

use std::{ops::Range, sync::Arc};

use bytes::Bytes;
use futures_util::{
    StreamExt as _, TryStreamExt as _,
    future::try_join_all,
    stream::{self, BoxStream},
};
use triton_api::{
    BlobKey, Generation, ProblemCode, ProblemType, VideoId,
    rest::{storage::BLOB_BYTES_MAX, video::DownloadQuality},
};
use triton_http::ApiError;
use triton_media::{DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE, download::Part, segment_file};
use triton_records::{Download, Published, VideoRecord};
use triton_ring::{Ring, RingError};

use super::{
    download_choice::{Choice, Right, choose},
    mp4_index::{Mp4Index, read_part},
    original,
};
use crate::{base::http::attachment::plain_name, library::Library};

const RETRY_SECONDS: u32 = 600;
/// The limits for the segments that a download reads at once.
const BATCH_READS_MAX: usize = 16;
const BATCH_BYTES_MAX: u64 = 1 << 20;

/// A file of a video.
#[derive(Debug, Clone)]
pub struct DownloadFile {
    pub(crate) name: String,
    pub(crate) len_bytes: u64,
    /// The id in the keys of its blobs.
    id: VideoId,
    kind: Kind,
}

#[derive(Debug, Clone)]
enum Kind {
    Original,
    /// The best rendition of a cut generation, whose index is stored.
    Cut(Generation),
    Indexed(Generation, Arc<Mp4Index>),
}

/// Consecutive ranges of blobs.
type Blobs = Vec<(BlobKey, Range<u64>)>;

impl DownloadFile {
    /// The uploaded file, with all removed parts.
    pub fn original(video: &VideoRecord) -> Self {
        Self {
            name: video.original.file_name.clone(),
            len_bytes: video.original.len_bytes,
            id: video.file_id(),
            kind: Kind::Original,
        }
    }

    /// The first call for a selection of renditions can take seconds.
    pub(crate) async fn open(app: &Library, video: &VideoRecord, choice: &Choice) -> Result<Self, ApiError> {
        let Choice::Renditions(selection) = choice else { return Ok(Self::original(video)) };
        if waits_for_ladder(video, choice) {
            return Err(being_encoded());
        }
        let extension = if selection.video.is_some() { "mp4" } else { "m4a" };
        // The name of the uploaded file is not for viewers.
        let name = format!("{}.{extension}", plain_name(&video.title));
        let is_best = choose(video, Right::Viewer, Some(DownloadQuality::Best)).is_ok_and(|best| best == *choice);
        let is_intact = video.published.as_ref().is_some_and(|published| video.is_intact(published));
        if is_best
            && is_intact
            && let Some(Download::Cut(generation, len_bytes)) = video.shown_download()
        {
            return Ok(Self { name, len_bytes, id: video.id, kind: Kind::Cut(generation) });
        }
        let index = app.mp4_indexes.of(app, video.id, selection).await?;
        let len_bytes = index.head.len() as u64 + index.parts.iter().map(|part| part.len_bytes).sum::<u64>();
        Ok(Self { name, len_bytes, id: video.id, kind: Kind::Indexed(selection.generation, index) })
    }

    /// A text that differs for each content.
    pub(crate) fn version(&self) -> String {
        let kind = match &self.kind {
            Kind::Original => "original".to_owned(),
            Kind::Cut(generation) => format!("cut-{generation}"),
            Kind::Indexed(generation, _) => format!("uncut-{generation}"),
        };
        format!("{kind}-{}-{}", self.id, self.len_bytes)
    }

    /// The bytes in `range`. At most one request waits for the client.
    pub(crate) fn read(&self, ring: Ring, range: Range<u64>) -> BoxStream<'static, Result<Bytes, RingError>> {
        let Self { id, len_bytes, .. } = *self;
        match self.kind.clone() {
            Kind::Original => original::read(ring, id, range).boxed(),
            Kind::Cut(generation) => {
                let opened = async move {
                    let blobs = cut_blobs(&ring, id, generation, len_bytes).await;
                    read_blobs(ring, blobs, &range)
                };
                stream::once(opened).flatten().boxed()
            }
            Kind::Indexed(generation, index) => {
                let in_head = |at: u64| usize::try_from(at).unwrap_or(usize::MAX).min(index.head.len());
                let in_media = |at: u64| at.saturating_sub(index.head.len() as u64);
                let head = index.head.slice(in_head(range.start)..in_head(range.end));
                let blobs = media_blobs(id, generation, &index.parts);
                let media = read_blobs(ring, blobs, &(in_media(range.start)..in_media(range.end)));
                if head.is_empty() { media } else { stream::iter([Ok(head)]).chain(media).boxed() }
            }
        }
    }
}

/// Returns true if the file needs a video rendition that is only encoded while people watch it.
pub(crate) fn waits_for_ladder(video: &VideoRecord, choice: &Choice) -> bool {
    let needs_video = matches!(choice, Choice::Renditions(selection) if selection.video.is_some());
    needs_video && video.published.as_ref().is_some_and(Published::is_on_request)
}

pub(crate) fn being_encoded() -> ApiError {
    ApiError::new(ProblemType::Unavailable, "The download is being prepared. Try again in some minutes.")
        .with_code(ProblemCode::BeingEncoded)
        .with_retry_after_seconds(RETRY_SECONDS)
}

fn read_blobs(
    ring: Ring,
    blobs: Result<Blobs, RingError>,
    range: &Range<u64>,
) -> BoxStream<'static, Result<Bytes, RingError>> {
    match blobs {
        Ok(blobs) => stream::iter(batches(within(blobs, range)))
            .then(move |batch| read_batch(ring.clone(), batch))
            .try_flatten()
            .boxed(),
        Err(error) => stream::iter([Err(error)]).boxed(),
    }
}

/// Groups small ranges, because the time of one request after the other would limit the rate of the download.
fn batches(blobs: Blobs) -> Vec<Blobs> {
    let mut batches: Vec<Blobs> = Vec::new();
    let mut room_bytes = 0;
    for (key, part) in blobs {
        let len_bytes = part.end - part.start;
        match batches.last_mut() {
            Some(batch) if len_bytes <= room_bytes && batch.len() < BATCH_READS_MAX => batch.push((key, part)),
            _ => {
                batches.push(vec![(key, part)]);
                room_bytes = BATCH_BYTES_MAX;
            }
        }
        room_bytes = room_bytes.saturating_sub(len_bytes);
    }
    batches
}

/// Reads several ranges into memory at once, so that no request stays open while a slow client takes the others.
async fn read_batch(ring: Ring, batch: Blobs) -> Result<BoxStream<'static, Result<Bytes, RingError>>, RingError> {
    if let [(key, part)] = &batch[..] {
        return Ok(ring.open_media(key, Some(part.clone())).await?.stream.boxed());
    }
    let reads: Vec<_> = batch.iter().map(|(key, part)| read_part(&ring, key, part.clone())).collect();
    Ok(stream::iter(try_join_all(reads).await?).map(|part| Ok(part.into())).boxed())
}

/// The ranges of blobs that a cut video consists of.
async fn cut_blobs(ring: &Ring, id: VideoId, generation: Generation, len_bytes: u64) -> Result<Blobs, RingError> {
    let list = ring.read_all(&VideoRecord::still_file(id, generation, DOWNLOAD_PARTS_FILE), BLOB_BYTES_MAX).await?;
    let parts: Vec<Part> = serde_json::from_slice(&list).map_err(|_| unusable_parts(id, generation))?;
    let head_bytes = len_bytes.saturating_sub(parts.iter().map(|part| part.len_bytes).sum());
    let mut blobs = vec![(VideoRecord::still_file(id, generation, DOWNLOAD_HEAD_FILE), 0..head_bytes)];
    blobs.extend(media_blobs(id, generation, &parts)?);
    Ok(blobs)
}

fn media_blobs(id: VideoId, generation: Generation, parts: &[Part]) -> Result<Blobs, RingError> {
    let blob = |part: &Part| {
        let key = VideoRecord::media_file(id, generation, part.rendition.as_str(), &segment_file(part.segment))?;
        Some((key, part.offset..part.offset + part.len_bytes))
    };
    parts.iter().map(blob).collect::<Option<Blobs>>().ok_or_else(|| unusable_parts(id, generation))
}

fn unusable_parts(id: VideoId, generation: Generation) -> RingError {
    RingError::NotFound { key: VideoRecord::still_file(id, generation, DOWNLOAD_PARTS_FILE) }
}

/// Narrows consecutive ranges of blobs to a range of the file.
fn within(blobs: Blobs, range: &Range<u64>) -> Blobs {
    let mut before_bytes = 0;
    let narrowed = blobs.into_iter().filter_map(|(key, part)| {
        let len_bytes = part.end - part.start;
        let [start, end] =
            [range.start, range.end].map(|at| part.start + at.saturating_sub(before_bytes).min(len_bytes));
        before_bytes += len_bytes;
        (start < end).then_some((key, start..end))
    });
    narrowed.collect()
}
