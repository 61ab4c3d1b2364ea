//! The file that people download: the original, or the cut video as one MP4 file.

use std::ops::Range;

use bytes::Bytes;
use futures_util::{
    StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use triton_api::{BlobKey, Generation, VideoId, rest::storage::BLOB_BYTES_MAX};
use triton_media::{
    download::{HEAD_FILE, PARTS_FILE, Part},
    segment_file,
};
use triton_metadata::records::{Download, VideoRecord};
use triton_ring::{Ring, RingError};

use super::original;

/// A file of a video.
#[derive(Debug, Clone)]
pub(crate) struct DownloadFile {
    pub(crate) name: String,
    pub(crate) len_bytes: u64,
    /// The id in the keys of its blobs.
    id: VideoId,
    /// The generation of a cut video.
    cut: Option<Generation>,
}

impl DownloadFile {
    /// The uploaded file, with all removed parts.
    pub(crate) fn original(video: &VideoRecord) -> Self {
        Self {
            name: video.original.file_name.clone(),
            len_bytes: video.original.len_bytes,
            id: video.file_id(),
            cut: None,
        }
    }

    /// The file that viewers may have. `None` while the cuts are applied again, such as after a restore.
    pub(crate) fn for_viewers(video: &VideoRecord) -> Option<Self> {
        let Download::Cut(generation, len_bytes) = video.shown_download()? else { return Some(Self::original(video)) };
        let name = &video.original.file_name;
        let name = format!("{}.mp4", name.rsplit_once('.').map_or(name.as_str(), |(stem, _)| stem));
        Some(Self { name, len_bytes, id: video.id, cut: Some(generation) })
    }

    /// A text that differs for each content.
    pub(crate) fn version(&self) -> String {
        let kind = self.cut.map_or_else(|| "original".to_owned(), |generation| format!("cut-{generation}"));
        format!("{kind}-{}-{}", self.id, self.len_bytes)
    }

    /// The bytes in `range`. Only one request is open at a time.
    pub(crate) fn read(&self, ring: Ring, range: Range<u64>) -> BoxStream<'static, Result<Bytes, RingError>> {
        let Self { id, len_bytes, cut, .. } = *self;
        let Some(generation) = cut else { return original::read(ring, id, range).boxed() };
        let opened = async move {
            let reads = within(blobs(&ring, id, generation, len_bytes).await?, &range);
            let open = move |(key, part): (BlobKey, Range<u64>)| {
                let ring = ring.clone();
                async move { ring.open(&key, Some(part)).await.map(|read| read.stream) }
            };
            Ok(stream::iter(reads).then(open).try_flatten())
        };
        stream::once(opened).try_flatten().boxed()
    }
}

/// The ranges of blobs that a cut video consists of.
async fn blobs(
    ring: &Ring,
    id: VideoId,
    generation: Generation,
    len_bytes: u64,
) -> Result<Vec<(BlobKey, Range<u64>)>, RingError> {
    let list = VideoRecord::still_file(id, generation, PARTS_FILE);
    let unusable = || RingError::NotFound { key: list.clone() };
    let parts: Vec<Part> =
        serde_json::from_slice(&ring.read_all(&list, BLOB_BYTES_MAX).await?).map_err(|_| unusable())?;
    let head_bytes = len_bytes.saturating_sub(parts.iter().map(|part| part.len_bytes).sum());
    let mut blobs = vec![(VideoRecord::still_file(id, generation, HEAD_FILE), 0..head_bytes)];
    for Part { rendition, segment, offset, len_bytes } in parts {
        let key = VideoRecord::media_file(id, generation, rendition.as_str(), &segment_file(segment));
        blobs.push((key.ok_or_else(unusable)?, offset..offset + len_bytes));
    }
    Ok(blobs)
}

/// Narrows consecutive ranges of blobs to a range of the file.
fn within(blobs: Vec<(BlobKey, Range<u64>)>, range: &Range<u64>) -> Vec<(BlobKey, Range<u64>)> {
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
