//! Gives Matroska files without an index a coarse one. Browsers record such files, and ffmpeg would read all of them up to the
//! target of each seek.

use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use triton_media_plan::{Demuxer, EntryPoints};

use super::{ffprobe::Probe, packet_times::Keyframe};
use crate::{Pipeline, PipelineError, Source};

const CLUSTER_ID: [u8; 4] = [0x1F, 0x43, 0xB6, 0x75];
const SEGMENT_ID: [u8; 4] = [0x18, 0x53, 0x80, 0x67];
/// The header names this element if the file has an index, or had one before it lost its end.
const CUES_ID: [u8; 4] = [0x1C, 0x53, 0xBB, 0x6B];
const SEEK_POSITION_ID: [u8; 2] = [0x53, 0xAC];
/// A cluster begins with its time or its checksum.
const FIRST_CHILD_IDS: [u8; 2] = [0xE7, 0xBF];
/// Shorter files are read in a moment.
const SECONDS_MIN: f64 = 60.0;
/// Each point costs a request, and a few bytes of the plan.
const POINTS_MAX: usize = 256;
const REQUESTS_MAX: usize = 8;
/// Recorders begin a cluster with each keyframe. Some audio may come first.
const SEARCHED_BYTES: u64 = 8192;

impl Pipeline {
    /// Returns `None` if the source needs none. `keyframes` are those of the video track, if they have been read already.
    pub(super) async fn entry_points(
        &self,
        probe: Probe<'_>,
        stream_index: u32,
        seconds: f64,
        keyframes: Option<Vec<Keyframe>>,
    ) -> Result<Option<EntryPoints>, PipelineError> {
        if probe.demuxer != Demuxer::Matroska || seconds < SECONDS_MIN {
            return Ok(None);
        }
        let head = self.read_head(probe.source, 0).await?;
        let Some(header_bytes) = cluster_starts(&head).next() else { return Ok(None) };
        let header = &head[..header_bytes];
        let has_index = match index_position(header) {
            Some(position) => self.read_head(probe.source, position).await?.starts_with(&CUES_ID),
            None => find(header, CUES_ID).is_some(),
        };
        if has_index {
            return Ok(None);
        }
        let keyframes = match keyframes {
            Some(keyframes) => keyframes,
            None => self.scan(probe, "-select_streams v", None).await?.packets(stream_index).keyframes,
        };
        let chosen = keyframes.iter().step_by(keyframes.len().div_ceil(POINTS_MAX).max(1)).skip(1);
        let searches: Vec<_> = chosen.map(|keyframe| self.cluster_of(probe.source, *keyframe)).collect();
        let clusters: Vec<_> = stream::iter(searches).buffered(REQUESTS_MAX).try_collect().await?;
        Ok(Some(EntryPoints { header_bytes: header_bytes as u64, clusters: clusters.into_iter().flatten().collect() }))
    }

    async fn cluster_of(&self, source: &Source, keyframe: Keyframe) -> Result<Option<(f64, u64)>, PipelineError> {
        let start = keyframe.position.saturating_sub(SEARCHED_BYTES);
        let before = self.read_range(source, start..keyframe.position).await?;
        Ok(cluster_starts(&before).last().map(|at| (keyframe.seconds, start + at as u64)))
    }
}

/// The place in the file at which the header expects the index.
fn index_position(header: &[u8]) -> Option<u64> {
    let size_at = find(header, SEGMENT_ID)? + SEGMENT_ID.len();
    let content_at = size_at + header.get(size_at)?.leading_zeros() as usize + 1;
    let entry = &header[find(header, CUES_ID)? + CUES_ID.len()..];
    let (size, rest) = entry.strip_prefix(&SEEK_POSITION_ID)?.split_first()?;
    let digits = rest.get(..usize::from(size.checked_sub(0x80)?))?;
    let offset = digits.iter().try_fold(0_u64, |sum, digit| Some(sum.checked_mul(256)? + u64::from(*digit)))?;
    // No file is that large, and sums with the result must not overflow.
    (offset < 1 << 56).then(|| content_at as u64 + offset)
}

fn find(bytes: &[u8], id: [u8; 4]) -> Option<usize> {
    bytes.windows(id.len()).position(|window| window == id)
}

fn cluster_starts(bytes: &[u8]) -> impl Iterator<Item = usize> {
    let first_child = |at: usize| {
        let after_id = bytes.get(at..)?.strip_prefix(&CLUSTER_ID)?;
        // The first byte of a size tells its own length.
        after_id.get(after_id.first()?.leading_zeros() as usize + 1)
    };
    (0..bytes.len()).filter(move |at| first_child(*at).is_some_and(|id| FIRST_CHILD_IDS.contains(id)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn cluster_is_found_after_any_bytes_but_a_lone_id_is_none(before: Vec<u8>, size_bytes in 0_usize..8) {
            let size = [vec![0x80 >> size_bytes], vec![0xFF; size_bytes]].concat();
            let bytes = [&before[..], &CLUSTER_ID, &size, &[0xE7], &CLUSTER_ID, &size, &[0], &CLUSTER_ID].concat();
            prop_assert_eq!(cluster_starts(&bytes).collect::<Vec<_>>(), [before.len()]);
        }

        #[test]
        fn index_position_needs_a_whole_entry(offset: u32, missing_bytes in 0_usize..20) {
            let entry = [&CUES_ID[..], &SEEK_POSITION_ID, &[0x84], &offset.to_be_bytes()].concat();
            let header = [&SEGMENT_ID[..], &[0x40, 0], &entry].concat();
            let found = index_position(&header[..header.len().saturating_sub(missing_bytes)]);
            prop_assert_eq!(found, (missing_bytes == 0).then_some(6 + u64::from(offset)));
        }
    }
}
