//! Sources that consist of several recordings, such as `cat a.ts b.ts`. The clock begins anew in each of them.
//!
//! Seeking and measuring need a single clock. So the timestamps are changed in the bytes that ffmpeg receives, and the
//! recordings follow each other without a gap. Every byte stays in its place.

mod find_discontinuities;
mod mpeg_packets;
mod ogg_pages;
mod recordings;

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::{Bytes, BytesMut};
use futures_util::{
    Stream, StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use triton_media_plan::{Demuxer, Discontinuity};

use crate::probe::source::Source;
use mpeg_packets::change_times;
use ogg_pages::{PAGE_BYTES_MAX, for_each_page, make_continuous};

/// The maximum number of discontinuities found in one source.
const DISCONTINUITIES_MAX: usize = 2_000;

/// The discontinuities of a source that has at least one. The container determines where the timestamps are.
#[derive(Debug)]
pub(crate) struct Discontinuities {
    pub(crate) demuxer: Demuxer,
    pub(crate) list: Vec<Discontinuity>,
}

impl Discontinuities {
    /// Changes the timestamps in `bytes`, which begin at `offset` in the source. Returns the number of finished bytes.
    /// The others are needed again, together with those that follow.
    fn shift_times(&self, offset: u64, bytes: &mut [u8], is_last: bool) -> usize {
        let shift_at = |at: usize| {
            let count = self.list.partition_point(|place| place.offset <= offset + at as u64);
            self.list[..count].last().map_or(0, |place| place.shift)
        };
        if self.demuxer == Demuxer::Ogg {
            for_each_page(bytes, is_last, |at, page| make_continuous(page, offset + at as u64 == 0, shift_at(at)))
        } else {
            change_times(bytes, is_last, |at, _, times| times.later_by(shift_at(at)))
        }
    }
}

impl Source {
    /// Returns the range `part` of a source of `len_bytes`. `read` returns the stored bytes of a range.
    ///
    /// If the source consists of several recordings, the result has a single clock. Other sources are not changed.
    pub fn with_one_clock<S, E>(
        &self,
        part: Range<u64>,
        len_bytes: u64,
        read: impl FnOnce(Range<u64>) -> S,
    ) -> BoxStream<'static, Result<Bytes, E>>
    where
        S: Stream<Item = Result<Bytes, E>> + Send + 'static,
        E: Send + 'static,
    {
        let read_bytes = Arc::clone(&self.read_bytes);
        let read = |range| {
            read(range).inspect_ok(move |piece: &Bytes| {
                read_bytes.fetch_add(piece.len() as u64, Ordering::Relaxed);
            })
        };
        let Some(discontinuities) = self.discontinuities() else { return read(part).boxed() };
        // Changing a part of a page or header requires all of it.
        let margin = PAGE_BYTES_MAX as u64;
        let wide = part.start.saturating_sub(margin)..part.end.saturating_add(margin).min(len_bytes);
        let mut window = Window { offset: wide.start, pending: BytesMut::new() };
        let end = stream::once(std::future::ready(Ok(None)));
        let changed = read(wide).map_ok(Some).chain(end).map_ok(move |piece| {
            let start = window.offset;
            let bytes = window
                .push(piece.as_deref(), |offset, bytes, is_last| discontinuities.shift_times(offset, bytes, is_last));
            let within = |at: u64| usize::try_from(at.saturating_sub(start)).unwrap_or(usize::MAX).min(bytes.len());
            bytes.slice(within(part.start)..within(part.end))
        });
        changed.boxed()
    }
}

/// Bytes that arrive in pieces and are processed in larger units.
#[derive(Debug, Default)]
struct Window {
    /// The offset of the first pending byte in the source.
    offset: u64,
    pending: BytesMut,
}

impl Window {
    /// Adds a piece, or `None` after the last one. `process` receives the offset of the pending bytes, the bytes, and
    /// true after the last piece. It returns the number of finished bytes, which this function returns.
    fn push(&mut self, piece: Option<&[u8]>, process: impl FnOnce(u64, &mut [u8], bool) -> usize) -> Bytes {
        self.pending.extend_from_slice(piece.unwrap_or_default());
        let finished = process(self.offset, &mut self.pending, piece.is_none());
        self.offset += finished as u64;
        self.pending.split_to(finished).freeze()
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::{mpeg_packets::PacketTimes, *};

    /// Reads a range of a source that is stored as `stored` and arrives in pieces of 1000 bytes.
    async fn read(source: &Source, stored: &Bytes, part: Range<usize>) -> Vec<u8> {
        let pieces = |range: Range<u64>| {
            let range = usize::try_from(range.start).unwrap()..usize::try_from(range.end).unwrap();
            let pieces = stored[range].chunks(1000).map(|piece| Ok::<_, Infallible>(Bytes::copy_from_slice(piece)));
            stream::iter(pieces.collect::<Vec<_>>())
        };
        let bytes = source.with_one_clock(part.start as u64..part.end as u64, stored.len() as u64, pieces);
        bytes.try_collect::<Vec<Bytes>>().await.unwrap().concat()
    }

    #[tokio::test]
    async fn every_range_of_a_joined_source_fits_the_whole() {
        let times = |at: u64| PacketTimes { pts: 9000 * at, dts: 9000 * at + at % 2 };
        let mpeg: Vec<u8> = (0..3000).flat_map(|at| mpeg_packets::tests::packet(0xE0, times(at))).collect();
        let ogg: Vec<u8> = (0..1000).flat_map(|at| ogg_pages::tests::page(0, at, &[7; 200])).collect();
        for (demuxer, stored) in [(Demuxer::MpegTs, Bytes::from(mpeg)), (Demuxer::Ogg, Bytes::from(ogg))] {
            let source = Source::new("http://127.0.0.1:1/x".parse().unwrap()).unwrap();
            let all = 0..stored.len();
            assert_eq!(read(&source, &stored, all.clone()).await, stored, "nothing changes without discontinuities");
            let offset = stored.len() as u64 / 2;
            source.set_discontinuities(demuxer, &[Discontinuity { offset, shift: 77_777 }]);
            let whole = read(&source, &stored, all.clone()).await;
            assert!(whole.len() == stored.len() && whole[..20_000] == stored[..20_000] && whole != stored);
            for start in all.clone().step_by(9973) {
                for end in [start + 1, start + 30, start + 5000, all.end] {
                    let part = start..end.min(all.end);
                    assert_eq!(
                        read(&source, &stored, part.clone()).await,
                        whole[part.clone()],
                        "{demuxer:?}, {part:?}"
                    );
                }
            }
        }
    }
}
