//! Cuts the encoder's output files into segments, each in its own file.

use std::io::{BufWriter, Write};
use std::ops::Range;
use std::path::Path;

use tempfile::TempDir;
use triton_media_plan::{Chunk, FrameRate, Rung, segment_file};

use super::{
    chunk_attempts::last_frame,
    encoded::{Encoded, RenditionOutput, Segment},
    filters::Window,
    video_chunk::encoder_file,
    video_encoder::EncodeTask,
};
use crate::{
    error::PipelineError,
    package::fragment::{FragmentError, FragmentedTrack, total_ticks},
};

/// Cuts the encoder's output for all rungs into segments.
pub(crate) async fn cut_all(
    task: EncodeTask<'_>,
    window: Window,
    directory: TempDir,
) -> Result<Encoded, PipelineError> {
    let (rungs, chunk, rate) = (task.rungs.to_vec(), task.chunk.clone(), task.plan.info.video.frame_rate);
    let operation = format!("cut chunk {} into segments", chunk.index);
    let skips_repeats = task.skips_repeats();
    let cut_rungs = move || {
        let mut renditions = Vec::with_capacity(rungs.len());
        if !has_frames(&directory.path().join(encoder_file(0))) {
            return Ok(Encoded { renditions, source_ended: true, directory });
        }
        // Only the list knows the repeated pictures at the end of the source.
        let listed_end = || last_frame(directory.path()).map_or(0, |last| window.end.min(last + 1));
        let held_until = skips_repeats.then(|| listed_end().saturating_sub(window.start));
        for (index, rung) in rungs.iter().enumerate() {
            renditions.push(cut(directory.path(), index, rung, &chunk, rate, held_until)?);
        }
        let planned_ticks = chunk.frames() * u64::from(rate.frame_ticks());
        let encoded_ticks =
            renditions.iter().map(|output| output.segments.iter().map(|segment| segment.duration_ticks).sum::<u64>());
        let source_ended = encoded_ticks.min().unwrap_or(0) < planned_ticks;
        Ok::<_, FragmentError>(Encoded { renditions, source_ended, directory })
    };
    let encoded =
        tokio::task::spawn_blocking(cut_rungs).await.map_err(|error| PipelineError::transient(&*operation, error))?;
    encoded.map_err(|error| PipelineError::transient(operation, error))
}

/// Returns true if the encoder wrote any frames. Without input, even the file's header may be missing.
fn has_frames(path: &Path) -> bool {
    FragmentedTrack::open(path).is_ok_and(|track| !track.samples.is_empty())
}

/// If repeated pictures were left out, the last one stays until the frame `held_until`.
fn cut(
    directory: &Path,
    index: usize,
    rung: &Rung,
    chunk: &Chunk,
    rate: FrameRate,
    held_until: Option<u64>,
) -> Result<RenditionOutput, FragmentError> {
    let path = directory.join(encoder_file(index));
    let mut track = FragmentedTrack::open(&path)?;
    match held_until {
        Some(frames) => track.hold_frames(rate.frame_ticks(), frames)?,
        None => track.align_frames(rate.frame_ticks())?,
    }
    let folder = directory.join(rung.name.as_str());
    std::fs::create_dir(&folder)?;
    let segments = write_chunk(&mut track, &folder, chunk, rate)?;
    std::fs::remove_file(&path)?;
    Ok(RenditionOutput::of(&track, rung.name.clone(), segments))
}

/// Writes the frames of a track as the segments of a chunk.
pub(crate) fn write_chunk(
    track: &mut FragmentedTrack,
    folder: &Path,
    chunk: &Chunk,
    rate: FrameRate,
) -> Result<Vec<Segment>, FragmentError> {
    let durations = track.samples.iter().map(|sample| sample.duration_ticks / rate.frame_ticks());
    let lengths = segment_lengths(&chunk.segments, durations);
    let mut segments = Vec::with_capacity(lengths.len());
    let mut first = 0;
    let mut start_ticks = chunk.start_frame * u64::from(rate.frame_ticks());
    for (number, length) in (chunk.first_segment..).zip(lengths) {
        let segment = write_samples(track, folder, first..first + length, number, start_ticks)?;
        first += length;
        start_ticks += segment.duration_ticks;
        segments.push(segment);
    }
    Ok(segments)
}

/// Writes one segment to its own file. Each sample lasts `sample_ticks`.
pub(crate) fn write_file(
    track: &mut FragmentedTrack,
    folder: &Path,
    samples: Range<usize>,
    number: u32,
    start_ticks: u64,
    sample_ticks: u32,
) -> Result<Segment, FragmentError> {
    for sample in track.samples.get_mut(samples.clone()).unwrap_or_default() {
        sample.duration_ticks = sample_ticks;
    }
    write_samples(track, folder, samples, number, start_ticks)
}

/// Like [`write_file`], for samples that have their durations.
pub(crate) fn write_samples(
    track: &mut FragmentedTrack,
    folder: &Path,
    samples: Range<usize>,
    number: u32,
    start_ticks: u64,
) -> Result<Segment, FragmentError> {
    let path = folder.join(segment_file(number));
    let mut out = BufWriter::new(std::fs::File::create_new(&path)?);
    let duration_ticks = total_ticks(track.samples.get(samples.clone()).unwrap_or_default());
    let bytes_len = track.write_segment(samples, number, start_ticks, &mut out)?;
    out.flush()?;
    Ok(Segment { number, path, bytes_len, duration_ticks, copied: Vec::new() })
}

/// Distributes samples over the planned segments until they run out. Both have their durations in frames. Surplus samples
/// go to the last segment.
pub(crate) fn segment_lengths(planned: &[u32], mut durations: impl Iterator<Item = u32>) -> Vec<usize> {
    let mut lengths = Vec::with_capacity(planned.len());
    for &frames in planned {
        let mut missing = frames;
        let mut length = 0;
        while missing > 0
            && let Some(duration) = durations.next()
        {
            missing = missing.saturating_sub(duration);
            length += 1;
        }
        if length == 0 {
            break;
        }
        lengths.push(length);
    }
    if let Some(last) = lengths.last_mut() {
        *last += durations.count();
    }
    lengths
}

#[cfg(test)]
mod tests {
    use std::iter::repeat_n;

    use super::*;

    #[test]
    fn source_that_ends_early_has_no_empty_segment() {
        assert_eq!(segment_lengths(&[100, 100, 100], repeat_n(1, 200)), [100, 100]);
        assert_eq!(segment_lengths(&[100, 100, 100], repeat_n(1, 201)), [100, 100, 1]);
        assert_eq!(segment_lengths(&[100, 100], repeat_n(1, 0)), [0_usize; 0]);
    }

    #[test]
    fn surplus_frames_lengthen_the_last_segment() {
        assert_eq!(segment_lengths(&[100, 30], repeat_n(1, 145)), [100, 45]);
    }

    #[test]
    fn long_samples_fill_a_segment_sooner() {
        assert_eq!(segment_lengths(&[20, 12], [10, 9, 1, 1, 1, 9, 1].into_iter()), [3, 4]);
    }
}
