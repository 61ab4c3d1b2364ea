//! The file that people download: the original, or the renditions as one MP4 file.

use std::{ops::Range, sync::Arc};

use bytes::Bytes;
use futures_util::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use triton_api::{BlobKey, Generation, VideoId, rest::storage::BLOB_BYTES_MAX};
use triton_media::{DOWNLOAD_HEAD_FILE, DOWNLOAD_PARTS_FILE, download::Part, segment_file};
use triton_records::{Download, VideoRecord};
use triton_ring::{Ring, RingError};

use super::{mp4_index::Mp4Index, original};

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
    /// The renditions of a cut generation, whose index is stored.
    Cut(Generation),
    Uncut(Generation, Arc<Mp4Index>),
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

    /// The file that viewers may have. `None` while the cuts are applied again, such as after a restore.
    pub(crate) fn for_viewers(video: &VideoRecord) -> Option<Self> {
        let Download::Cut(generation, len_bytes) = video.shown_download()? else { return Some(Self::original(video)) };
        Some(Self { name: mp4_name(video), len_bytes, id: video.id, kind: Kind::Cut(generation) })
    }

    /// The renditions of an uncut generation.
    pub(super) fn of_renditions(video: &VideoRecord, generation: Generation, index: Arc<Mp4Index>) -> Self {
        let len_bytes = index.head.len() as u64 + index.parts.iter().map(|part| part.len_bytes).sum::<u64>();
        Self { name: mp4_name(video), len_bytes, id: video.id, kind: Kind::Uncut(generation, index) }
    }

    /// A text that differs for each content.
    pub(crate) fn version(&self) -> String {
        let kind = match &self.kind {
            Kind::Original => "original".to_owned(),
            Kind::Cut(generation) => format!("cut-{generation}"),
            Kind::Uncut(generation, _) => format!("uncut-{generation}"),
        };
        format!("{kind}-{}-{}", self.id, self.len_bytes)
    }

    /// The bytes in `range`. Only one request is open at a time.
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
            Kind::Uncut(generation, index) => {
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

fn mp4_name(video: &VideoRecord) -> String {
    let name = &video.original.file_name;
    format!("{}.mp4", name.rsplit_once('.').map_or(name.as_str(), |(stem, _)| stem))
}

fn read_blobs(
    ring: Ring,
    blobs: Result<Blobs, RingError>,
    range: &Range<u64>,
) -> BoxStream<'static, Result<Bytes, RingError>> {
    let open = move |(key, part): (BlobKey, Range<u64>)| {
        let ring = ring.clone();
        async move { ring.open_media(&key, Some(part)).await.map(|read| read.stream) }
    };
    match blobs {
        Ok(blobs) => stream::iter(within(blobs, range)).then(open).try_flatten().boxed(),
        Err(error) => stream::iter([Err(error)]).boxed(),
    }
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
