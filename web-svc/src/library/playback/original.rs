//! Reads an original, which is stored in parts.

use std::ops::Range;

use bytes::Bytes;
use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use triton_api::VideoId;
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
fn pieces(mut range: Range<u64>) -> impl Iterator<Item = (u64, Range<u64>)> + Send {
    let mut piece_bytes = FIRST_PIECE_BYTES;
    std::iter::from_fn(move || {
        let (part, start) = (range.start / PART_BYTES, range.start % PART_BYTES);
        let len = piece_bytes.min(PART_BYTES - start).min(range.end.saturating_sub(range.start));
        range.start += len;
        piece_bytes = (piece_bytes * 2).min(PART_BYTES);
        (len > 0).then_some((part, start..start + len))
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn pieces_begin_small_and_grow_to_whole_parts() {
        let sizes_kib: Vec<u64> =
            pieces(0..3 * PART_BYTES).map(|(_, within)| (within.end - within.start) >> 10).collect();
        assert_eq!(sizes_kib, [256, 512, 1024, 2048, 4096, 256, 8192, 8192]);
    }

    proptest! {
        #[test]
        fn pieces_cover_the_range_once_in_order(start in 0..3 * PART_BYTES, len in 0..3 * PART_BYTES) {
            let mut at = start;
            for (part, within) in pieces(start..start + len) {
                prop_assert_eq!(part * PART_BYTES + within.start, at);
                prop_assert!(within.end <= PART_BYTES && within.start < within.end);
                at = part * PART_BYTES + within.end;
            }
            prop_assert_eq!(at, start + len);
        }
    }
}
