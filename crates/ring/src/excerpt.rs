//! A segment whose frames are those of an original is stored as an *excerpt*: its own head, and the places of the rest.
//!
//! An excerpt has the key of its segment. So deletions, repairs and backups treat it like any blob, and only the readers of
//! segments put it together. It contains the segment's hash, and no reader makes up a byte, so the segment never changes.

use std::ops::Range;

use bytes::{Buf as _, BufMut as _, Bytes};
use futures_util::{StreamExt as _, TryStreamExt as _, future::ready, stream};
use triton_api::{BlobHash, BlobKey};

use crate::{BlobHead, Ring, RingError, RingRead, RingStream, backend::collect};

/// The start of format 1. No MP4 file begins like this, because its first box would be longer than any blob.
const MAGIC: &[u8; 8] = b"TTEXCRP1";
/// Readers take longer blobs for whole segments.
const BYTES_MAX: u64 = 128 << 10;

/// The description of a segment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Excerpt {
    hash: BlobHash,
    head: Bytes,
    sources: Vec<Source>,
}

/// Ranges of one blob in ascending order, which one request reads.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Source {
    key: BlobKey,
    ranges: Vec<Range<u64>>,
}

impl Excerpt {
    /// Returns the blob for a segment that ends with these ranges of other blobs. That is the segment itself if an excerpt would
    /// save nothing.
    pub fn blob_of(segment: Bytes, ranges: impl IntoIterator<Item = (BlobKey, Range<u64>)>) -> Bytes {
        let mut sources: Vec<Source> = Vec::new();
        for (key, range) in ranges {
            let follows = |source: &&mut Source| source.key == key && source.span().end <= range.start;
            match sources.last_mut().filter(follows) {
                Some(source) => {
                    let joined = source.ranges.pop_if(|last| last.end == range.start);
                    source.ranges.push(joined.map_or(range.start, |last| last.start)..range.end);
                }
                None => sources.push(Source { key, ranges: vec![range] }),
            }
        }
        let copied_bytes = usize::try_from(sources.iter().map(Source::len_bytes).sum::<u64>()).unwrap_or(usize::MAX);
        let Some(head_bytes) = segment.len().checked_sub(copied_bytes) else { return segment };
        let encoded = Self { hash: BlobHash::of(&segment), head: segment.slice(..head_bytes), sources }.encode();
        encoded.filter(|blob| blob.len() < segment.len() && blob.len() as u64 <= BYTES_MAX).unwrap_or(segment)
    }

    fn encode(&self) -> Option<Bytes> {
        let mut blob = MAGIC.to_vec();
        blob.put_slice(self.hash.as_bytes());
        blob.put_u32(self.head.len().try_into().ok()?);
        blob.put_slice(&self.head);
        for Source { key, ranges } in &self.sources {
            blob.put_u32(key.as_str().len().try_into().ok()?);
            blob.put_slice(key.as_str().as_bytes());
            blob.put_u32(ranges.len().try_into().ok()?);
            for range in ranges {
                blob.put_u32(range.start.try_into().ok()?);
                blob.put_u32(range.end.try_into().ok()?);
            }
        }
        Some(blob.into())
    }

    fn decode(mut blob: Bytes) -> Option<Self> {
        let sized = |blob: &mut Bytes| {
            let len_bytes = usize::try_from(blob.try_get_u32().ok()?).ok()?;
            (len_bytes <= blob.len()).then(|| blob.split_to(len_bytes))
        };
        let mut hash = [0; 32];
        blob = blob.slice_ref(blob.strip_prefix(MAGIC)?);
        blob.try_copy_to_slice(&mut hash).ok()?;
        let head = sized(&mut blob)?;
        let mut sources = Vec::new();
        while !blob.is_empty() {
            let key = str::from_utf8(&sized(&mut blob)?).ok()?.parse().ok()?;
            let mut ranges: Vec<Range<u64>> = Vec::new();
            for _ in 0..blob.try_get_u32().ok()? {
                let range = u64::from(blob.try_get_u32().ok()?)..u64::from(blob.try_get_u32().ok()?);
                if range.is_empty() || ranges.last().is_some_and(|last| last.end > range.start) {
                    return None;
                }
                ranges.push(range);
            }
            sources.push(Source { key, ranges });
        }
        Some(Self { hash: hash.into(), head, sources })
    }

    fn len_bytes(&self) -> u64 {
        self.head.len() as u64 + self.sources.iter().map(Source::len_bytes).sum::<u64>()
    }

    /// Leaves out everything outside of a range of the segment.
    fn narrow(&mut self, wanted: &Range<u64>) {
        let mut position = 0;
        let mut within = |len_bytes: u64| {
            let part = wanted.start.saturating_sub(position).min(len_bytes)
                ..wanted.end.saturating_sub(position).min(len_bytes);
            position += len_bytes;
            part
        };
        self.head = slice(&self.head, &within(self.head.len() as u64));
        for source in &mut self.sources {
            source.ranges.retain_mut(|range| {
                let part = within(range.end - range.start);
                *range = range.start + part.start..range.start + part.end;
                !range.is_empty()
            });
        }
        self.sources.retain(|source| !source.ranges.is_empty());
    }

    /// The first source is opened at once, so that a missing original is an error, and not a broken stream.
    async fn open(self, ring: &Ring) -> Result<RingStream, RingError> {
        let mut sources = self.sources.into_iter();
        let first = match sources.next() {
            Some(source) => Some(source.open(ring.clone()).await?),
            None => None,
        };
        let ring = ring.clone();
        let later = stream::iter(sources).then(move |source| source.open(ring.clone())).try_flatten();
        let head = stream::iter([self.head]).filter(|head| ready(!head.is_empty())).map(Ok);
        Ok(head.chain(stream::iter(first).flatten()).chain(later).boxed())
    }
}

impl Source {
    fn span(&self) -> Range<u64> {
        self.ranges.first().map_or(0, |first| first.start)..self.ranges.last().map_or(0, |last| last.end)
    }

    fn len_bytes(&self) -> u64 {
        self.ranges.iter().map(|range| range.end - range.start).sum()
    }

    async fn open(self, ring: Ring) -> Result<RingStream, RingError> {
        let span = self.span();
        let read = ring.open(&self.key, Some(span.clone())).await?;
        if read.range != span {
            return Err(RingError::Corrupt { key: self.key });
        }
        let mut position = span.start;
        let pieces = read.stream.map_ok(move |chunk| {
            let start = position;
            position += chunk.len() as u64;
            let ahead = &self.ranges[self.ranges.partition_point(|range| range.end <= start)..];
            let touched = ahead.iter().take_while(|range| range.start < position);
            let piece = |range: &Range<u64>| Ok(slice(&chunk, &(range.start.saturating_sub(start)..range.end - start)));
            stream::iter(touched.map(piece).collect::<Vec<_>>())
        });
        Ok(pieces.try_flatten().boxed())
    }
}

/// The part of `bytes` that lies in the range.
fn slice(bytes: &Bytes, range: &Range<u64>) -> Bytes {
    let clamped = |at: u64| usize::try_from(at).unwrap_or(usize::MAX).min(bytes.len());
    bytes.slice(clamped(range.start)..clamped(range.end))
}

/// Returns true if the blob may be an excerpt.
fn is_video_segment(key: &BlobKey) -> bool {
    let mut names = key.as_str().rsplit('/');
    names.next().is_some_and(|file| file.starts_with("seg-"))
        && names.next().is_some_and(|folder| !folder.starts_with("audio"))
}

impl Ring {
    /// Like [`Self::open`], but an excerpt gives its segment.
    pub async fn open_media(&self, key: &BlobKey, part: Option<Range<u64>>) -> Result<RingRead, RingError> {
        let blob = match self.open(key, part.clone()).await {
            opened if !is_video_segment(key) => return opened,
            Ok(read) if read.total_bytes > BYTES_MAX => return Ok(read),
            Ok(read) if read.range == (0..read.total_bytes) => read,
            // The part may lie in the segment, although the excerpt is shorter.
            Ok(_) | Err(RingError::Range { .. }) => self.open(key, None).await?,
            Err(error) => return Err(error),
        };
        self.put_together(key, blob, part).await
    }

    /// Like [`Self::open_verified`], but an excerpt gives its segment. A wrong one ends with an error after its last chunk.
    pub(crate) async fn open_verified_media(&self, key: &BlobKey) -> Result<RingRead, RingError> {
        let blob = self.open_verified(key).await?;
        if !is_video_segment(key) || blob.total_bytes > BYTES_MAX {
            return Ok(blob);
        }
        let mut read = self.put_together(key, blob, None).await?;
        let state = (read.stream, blake3::Hasher::new(), read.hash, key.clone());
        let verified = stream::try_unfold(state, async |(mut chunks, mut hasher, hash, key)| {
            let Some(chunk) = chunks.try_next().await? else {
                return if hasher.finalize() == *hash.as_bytes() { Ok(None) } else { Err(RingError::Corrupt { key }) };
            };
            hasher.update(&chunk);
            Ok(Some((chunk, (chunks, hasher, hash, key))))
        });
        read.stream = verified.boxed();
        Ok(read)
    }

    /// Like [`Self::read_all`], but an excerpt gives its segment.
    pub async fn read_media(&self, key: &BlobKey, bytes_max: u64) -> Result<Bytes, RingError> {
        collect(key, self.open_verified_media(key).await?, bytes_max).await
    }

    /// Like [`Self::head`], but an excerpt gives that of its segment.
    pub async fn head_of_media(&self, key: &BlobKey) -> Result<BlobHead, RingError> {
        let head = self.head(key).await?;
        if !is_video_segment(key) || head.total_bytes > BYTES_MAX {
            return Ok(head);
        }
        let excerpt = Excerpt::decode(self.read_all(key, BYTES_MAX).await?);
        Ok(excerpt.map_or(head, |excerpt| BlobHead { hash: excerpt.hash, total_bytes: excerpt.len_bytes() }))
    }

    /// `blob` is a whole blob, which may be an excerpt.
    async fn put_together(
        &self,
        key: &BlobKey,
        blob: RingRead,
        part: Option<Range<u64>>,
    ) -> Result<RingRead, RingError> {
        if blob.total_bytes > BYTES_MAX {
            // Only a part beyond the end leads here.
            return Err(RingError::Range { key: key.clone() });
        }
        let hash = blob.hash;
        let content = collect(key, blob, BYTES_MAX).await?;
        let mut excerpt = if content.starts_with(MAGIC) {
            Excerpt::decode(content).ok_or_else(|| RingError::Corrupt { key: key.clone() })?
        } else {
            Excerpt { hash, head: content, sources: Vec::new() }
        };
        let (hash, total_bytes) = (excerpt.hash, excerpt.len_bytes());
        let range = match part {
            Some(part) if part.start >= total_bytes => return Err(RingError::Range { key: key.clone() }),
            Some(part) => part.start..part.end.min(total_bytes),
            None => 0..total_bytes,
        };
        excerpt.narrow(&range);
        Ok(RingRead { hash, total_bytes, range, stream: Box::pin(excerpt.open(self)).await? })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn key() -> BlobKey {
        "v/a/0/original-000000".parse().unwrap()
    }

    #[test]
    fn stored_format_stays_readable() {
        let blob =
            [&b"TTEXCRP1"[..], &[7; 32], b"\0\0\0\x02hi\0\0\0\x15v/a/0/original-000000\0\0\0\x01\0\0\0\x05\0\0\x01\0"]
                .concat();
        let sources = vec![Source { key: key(), ranges: vec![Range { start: 5, end: 256 }] }];
        assert_eq!(Excerpt::decode(blob.into()), Some(Excerpt { hash: [7; 32].into(), head: "hi".into(), sources }));
    }

    #[test]
    fn tiny_segment_is_stored_whole() {
        let segment = Bytes::from("head and frame");
        assert_eq!(Excerpt::blob_of(segment.clone(), [(key(), 3..8)]), segment);
    }

    proptest! {
        #[test]
        fn damaged_excerpt_is_refused_or_has_sound_ranges(at in 0_usize..100, byte: u8, kept in 0_usize..120) {
            let mut blob = Excerpt::blob_of(vec![1; 1000].into(), [(key(), 10..400), (key(), 500..1100)]).to_vec();
            blob.truncate(kept);
            if let Some(changed) = blob.get_mut(at) {
                *changed = byte;
            }
            if let Some(mut excerpt) = Excerpt::decode(blob.into()) {
                let len_bytes = excerpt.len_bytes();
                excerpt.narrow(&(0..len_bytes / 2));
                prop_assert_eq!(excerpt.len_bytes(), len_bytes / 2);
            }
        }
    }
}
