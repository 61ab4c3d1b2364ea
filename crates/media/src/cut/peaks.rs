//! Measures the loudness of stored audio, for the waveform in the editor.

use std::{ops::Range, path::Path};

use bytes::Bytes;
use tokio_util::sync::CancellationToken;

use crate::{Pipeline, PipelineError, speech::BYTES_PER_MS};

/// The time that one peak covers.
pub const PEAK_INTERVAL_MS: u64 = 50;

impl Pipeline {
    /// The square root of the highest amplitude in each interval, from 0 to 255. The root keeps quiet speech apart from
    /// silence. The first of the `segments` is the init segment, and `part_ms` counts from their start.
    pub async fn peaks(
        &self,
        segments: &[Bytes],
        part_ms: Range<u64>,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Vec<u8>, PipelineError> {
        let _permit = self.chosen_posters.acquire(cancel).await?;
        let samples = self.decode_mono(segments, part_ms, work_dir, cancel).await?.read().await?;
        let peak = |interval: &[u8]| {
            let amplitudes = interval.as_chunks().0.iter().map(|sample| i16::from_le_bytes(*sample).unsigned_abs());
            u8::try_from(amplitudes.max().unwrap_or(0).saturating_mul(2).isqrt()).unwrap_or(u8::MAX)
        };
        Ok(samples.chunks(usize::try_from(PEAK_INTERVAL_MS * BYTES_PER_MS).unwrap_or(usize::MAX)).map(peak).collect())
    }
}
