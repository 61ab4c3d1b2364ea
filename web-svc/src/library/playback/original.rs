//! Reads an original, which is stored in parts.

use std::ops::Range;

use bytes::Bytes;
use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use triton_api::{BlobKey, VideoId};
use triton_records::{PART_BYTES, VideoRecord};
use triton_ring::{Ring, RingError};

/// The size of the first request to a storage node. ffmpeg asks for the rest of the file after each seek, but often
/// reads only a little of it. Each further request is twice as large, up to a whole part.
const FIRST_PIECE_BYTES: u64 = 256 * 1024;

/// The bytes in `range` of an original. Only one request is open at a time.
pub(crate) fn read(
    ring: Ring,
    id: VideoId,
    range: Range<u64>,
) -> impl Stream<Item = Result<Bytes, RingError>> + Send + 'static {
    stream::iter(pieces(range))
        .then(move |(part, within)| {
            let ring = ring.clone();
            async move { ring.open(&VideoRecord::original_part(id, part), Some(within)).await }
        })
        .map_ok(|read| read.stream)
        .try_flatten()
}

/// Divides `range` into requests: the number of a part, and the range inside it.
pub fn pieces(mut range: Range<u64>) -> impl Iterator<Item = (u64, Range<u64>)> + Send {
    let mut piece_bytes = FIRST_PIECE_BYTES;
    std::iter::from_fn(move || {
        let (part, start) = (range.start / PART_BYTES, range.start % PART_BYTES);
        let len = piece_bytes.min(PART_BYTES - start).min(range.end.saturating_sub(range.start));
        range.start += len;
        piece_bytes = (piece_bytes * 2).min(PART_BYTES);
        (len > 0).then_some((part, start..start + len))
    })
}

/// Divides a range of an original at the ends of its parts.
pub(crate) fn in_parts(id: VideoId, range: Range<u64>) -> impl Iterator<Item = (BlobKey, Range<u64>)> {
    (range.start / PART_BYTES..range.end.div_ceil(PART_BYTES)).map(move |part| {
        let start = part * PART_BYTES;
        (VideoRecord::original_part(id, part), range.start.saturating_sub(start)..(range.end - start).min(PART_BYTES))
    })
}
