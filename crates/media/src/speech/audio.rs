//! Decodes a part of a stored audio rendition for the speech engines.

use std::{ops::Range, path::Path};

use bytes::Bytes;
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;
use triton_media_plan::Track;

use crate::{
    Pipeline, PipelineError,
    ffmpeg::runner::{self, private_directory},
};

/// The first block of AAC needs the one before it.
const LEAD_MS: u64 = 100;
/// The engine reads one channel with 16,000 samples of two bytes per second.
pub(crate) const BYTES_PER_MS: u64 = 32;

const SEGMENTS_FILE: &str = "audio.mp4";
pub(super) const AUDIO_FILE: &str = "audio.pcm";
/// The difference of the two channels.
const DIFFERENCE_FILE: &str = "difference.pcm";
const DECODING: &str = "decode the stored audio";

/// Decoded audio in a private directory, which is deleted with this value.
#[derive(Debug)]
pub struct Audio {
    pub(super) directory: TempDir,
    pub(super) len_ms: u64,
}

impl Audio {
    /// The samples, each of two bytes with the lower one first.
    pub(crate) async fn read(&self) -> Result<Vec<u8>, PipelineError> {
        let samples = tokio::fs::read(self.directory.path().join(AUDIO_FILE)).await;
        samples.map_err(|error| PipelineError::transient(DECODING, error))
    }
}

/// The numbers of the segments that contain this part of a track, and the start of the first one.
pub fn segments_of(track: &Track, part_ms: &Range<u64>) -> (Vec<u32>, u64) {
    let (mut numbers, mut first_ms, mut ticks) = (Vec::new(), None, 0);
    let ms = |ticks: u64| ticks * 1000 / u64::from(track.timescale.max(1));
    for segment in &track.segments {
        let start_ms = ms(ticks);
        ticks += segment.duration_ticks;
        if ms(ticks) + LEAD_MS > part_ms.start && start_ms < part_ms.end {
            numbers.push(segment.number);
            first_ms.get_or_insert(start_ms);
        }
    }
    (numbers, first_ms.unwrap_or(part_ms.start))
}

impl Pipeline {
    /// Decodes a part of these segments, of which the first one is the init segment. The times count from their start.
    pub(crate) async fn decode_mono(
        &self,
        segments: &[Bytes],
        part_ms: Range<u64>,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Audio, PipelineError> {
        let directory = private_directory(DECODING, work_dir)?;
        let failed = |error| PipelineError::transient(DECODING, error);
        tokio::fs::write(directory.path().join(SEGMENTS_FILE), segments.concat()).await.map_err(failed)?;
        let mut arguments = self.ffmpeg_local_input(SEGMENTS_FILE);
        let filters = format!("asetpts=N/SR/TB,atrim=start={}ms:end={}ms", part_ms.start, part_ms.end);
        let difference = format!("{filters},aformat=channel_layouts=stereo,pan=mono|c0=0.5*c0-0.5*c1");
        for (filters, file) in [(filters, AUDIO_FILE), (difference, DIFFERENCE_FILE)] {
            arguments.option("-af", filters).words("-ac 1 -ar 16000 -f s16le").word(file);
        }
        let invocation = self.ffmpeg_run(None, arguments, directory.path(), 0.0);
        runner::run(&invocation, cancel, &mut |_: &[u8]| Ok(true))
            .await
            .map_err(|error| error.for_operation(DECODING))?;
        let [sum, difference] = [AUDIO_FILE, DIFFERENCE_FILE].map(|file| directory.path().join(file));
        // A wrong cable inverts one channel. People still hear everything, but the sum is silent.
        if loudness(&difference).await.map_err(failed)? > 3 * loudness(&sum).await.map_err(failed)? {
            tokio::fs::rename(difference, &sum).await.map_err(failed)?;
        }
        let len_ms = tokio::fs::metadata(sum).await.map_err(failed)?.len() / BYTES_PER_MS;
        Ok(Audio { directory, len_ms })
    }
}

/// The sum of the amplitudes of some samples.
async fn loudness(file: &Path) -> std::io::Result<u64> {
    let bytes = tokio::fs::read(file).await?;
    Ok(bytes.as_chunks().0.iter().step_by(13).map(|sample| u64::from(i16::from_le_bytes(*sample).unsigned_abs())).sum())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample_track::track;

    #[test]
    fn part_includes_the_segment_with_the_block_before_it() {
        let track = track(48_000, &[192_000; 5]);
        assert_eq!(segments_of(&track, &(0..4000)), (vec![1], 0));
        assert_eq!(segments_of(&track, &(8000..12_001)), (vec![2, 3, 4], 4000));
        assert_eq!(segments_of(&track, &(9000..90_000)), (vec![3, 4, 5], 8000));
        assert_eq!(segments_of(&track, &(21_000..22_000)), (vec![], 21_000));
    }
}
