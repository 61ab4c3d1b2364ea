//! Passthrough: copies the source's own bitstream as the top rendition. This halves the work and loses no quality.

use std::{
    ops::Range,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use bytes::Bytes;
use tokio::{io::AsyncWriteExt as _, sync::Semaphore};
use tokio_util::sync::CancellationToken;
use triton_api::VideoId;
use triton_media_plan::{Chunk, Demuxer, Plan, SourceInfo, segment_file};

use super::encoded::{RenditionOutput, Segment};
use crate::{
    Pipeline,
    content::frame_sizes::FrameSizes,
    error::PipelineError,
    ffmpeg::{
        command::ProgressReader,
        messages::{REPORT_ALL_DAMAGE, reports_damage, user_message},
        runner::{RunError, run},
    },
    package::cmaf::{TRACK_ID, segment_head},
    plan::{
        mp4_index::{VideoTrack, frame_sizes, samples_end},
        passthrough::{PassthroughTrack, Rejection, begins_with_idr, is_private_data, span, whole_units},
    },
    probe::{
        source::Source,
        truncation::{NextBox, next_box},
    },
};

const OPERATION: &str = "copy the source's own video track";
/// The file in which ffmpeg checks the copied segments.
const CHECKED_FILE: &str = "copied.mp4";
/// The index of a six-hour video has about 20 MB.
const INDEX_BYTES_MAX: u64 = 64 << 20;
/// Limits how many indexes are in memory at once.
static INDEX_PERMITS: Semaphore = Semaphore::const_new(2);
/// The most box headers that are read while searching for the index.
const BOXES_MAX: usize = 64;
const READ_TIME_MAX: Duration = Duration::from_secs(120);

/// The parsed index of the file that was copied last. Otherwise, each chunk and each jump would parse all hours of it again.
#[derive(Debug, Clone, Default)]
pub(crate) struct LastTrack(Arc<Mutex<Option<TrackOfFile>>>);

type TrackOfFile = (VideoId, Arc<PassthroughTrack>);

impl LastTrack {
    fn lock(&self) -> MutexGuard<'_, Option<TrackOfFile>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Pipeline {
    /// Copies consecutive segments of the top rendition to files below `directory`.
    pub(crate) async fn copy_top_rendition(
        &self,
        plan: &Plan,
        chunk: &Chunk,
        source: &Source,
        directory: &Path,
    ) -> Result<RenditionOutput, PipelineError> {
        let failed = |error: String| PipelineError::transient(OPERATION, error);
        let rung = plan.rungs.first().ok_or_else(|| failed("the plan has no rendition".to_owned()))?;
        let track = self.passthrough_track(plan, source).await?;
        let track = track.map_err(|rejection| PipelineError::PassthroughFailed(rejection.to_owned()))?;
        let folder = directory.join(rung.name.as_str());
        tokio::fs::create_dir(&folder).await.map_err(|error| failed(error.to_string()))?;
        let mut segments = Vec::with_capacity(chunk.segments.len());
        let mut start = chunk.start_frame;
        for (number, &frames) in (chunk.first_segment..).zip(&chunk.segments) {
            let end = start + u64::from(frames);
            let path = folder.join(segment_file(number));
            segments.push(self.copy_segment(&track, start..end, number, source, path, plan).await?);
            start = end;
        }
        if start == track.frames() {
            self.last_track.lock().take_if(|(_, last)| Arc::ptr_eq(last, &track));
        }
        Ok(RenditionOutput {
            rendition: rung.name.clone(),
            init: track.init(plan.copy.is_none()).map_err(|error| failed(error.to_string()))?,
            codecs: track.codecs(),
            timescale: plan.info.video.frame_rate.timescale(),
            segments,
        })
    }

    /// Decodes `seconds` of copied segments to find damaged frames. Only the smallest videos need this. All others are
    /// decoded for their further renditions.
    pub(crate) async fn check_copy(
        &self,
        copied: &RenditionOutput,
        seconds: f64,
        directory: &Path,
        cancel: &CancellationToken,
    ) -> Result<(), PipelineError> {
        let joined = join(copied, &directory.join(CHECKED_FILE)).await;
        joined.map_err(|error| PipelineError::transient(OPERATION, error))?;
        let mut arguments = self.ffmpeg_local_input(CHECKED_FILE);
        arguments.words(REPORT_ALL_DAMAGE).words("-f null -");
        let invocation = self.ffmpeg_run(None, arguments, directory, seconds);
        let mut reader = ProgressReader::default();
        match run(&invocation, cancel, &mut |piece: &[u8]| Ok(reader.push(piece))).await {
            Ok(stderr) | Err(RunError::Failed { stderr, .. }) if reports_damage(&stderr) => {
                Err(PipelineError::PassthroughFailed(user_message(&stderr)))
            }
            outcome => outcome.map(drop).map_err(|error| error.for_operation(OPERATION)),
        }
    }

    /// Writes one segment to a file.
    async fn copy_segment(
        &self,
        track: &PassthroughTrack,
        frames: Range<u64>,
        number: u32,
        source: &Source,
        path: PathBuf,
        plan: &Plan,
    ) -> Result<Segment, PipelineError> {
        let failed = |error: String| PipelineError::transient(OPERATION, error);
        let mut samples = track.samples(frames.clone()).to_vec();
        let span = span(&samples);
        let media = self.read_range(source, span.clone()).await?;
        let length_bytes = track.length_bytes();
        // Television captions may follow private data in the same unit.
        let drops_private_data = plan.copy.is_some() && !plan.info.video.has_captions;
        let mut units = Vec::new();
        for sample in &mut samples {
            let at = usize::try_from(sample.offset - span.start).unwrap_or(usize::MAX);
            let bytes = media.get(at..).and_then(|rest| rest.get(..usize::try_from(sample.size).ok()?));
            let bytes = bytes.ok_or_else(|| failed("the source ends before the last frame in its index".to_owned()))?;
            // The index may list a recovery point as a keyframe, but players cannot start there.
            sample.is_sync &= begins_with_idr(bytes, length_bytes);
            let damaged = || PipelineError::PassthroughFailed(format!("a frame of segment {number} is damaged"));
            let mut kept = whole_units(bytes, length_bytes).ok_or_else(damaged)?;
            kept.retain(|unit| !(drops_private_data && is_private_data(&bytes[unit.start + length_bytes..unit.end])));
            sample.size = u32::try_from(kept.iter().map(Range::len).sum::<usize>()).map_err(|_| damaged())?;
            units.extend(kept.into_iter().map(|unit| at + unit.start..at + unit.end));
        }
        let ticks = u64::from(plan.info.video.frame_rate.frame_ticks());
        let media_len: u64 = samples.iter().map(|sample| u64::from(sample.size)).sum();
        let head = segment_head(TRACK_ID, &samples, number, frames.start * ticks, media_len);
        let mut content = head.map_err(|error| failed(error.to_string()))?;
        for unit in &units {
            content.extend_from_slice(&media[unit.clone()]);
        }
        tokio::fs::write(&path, &content).await.map_err(|error| failed(error.to_string()))?;
        Ok(Segment {
            number,
            path,
            bytes_len: content.len() as u64,
            duration_ticks: (frames.end - frames.start) * ticks,
            copied: units.iter().map(|unit| span.start + unit.start as u64..span.start + unit.end as u64).collect(),
        })
    }

    /// Reads the video track from the source's index, or returns the reason why it cannot be the top rendition.
    pub(crate) async fn passthrough_track(
        &self,
        plan: &Plan,
        source: &Source,
    ) -> Result<Result<Arc<PassthroughTrack>, Rejection>, PipelineError> {
        let info = &plan.info;
        if info.demuxer != Demuxer::Mov || info.video.codec != "h264" {
            return Ok(Err("it is not H.264 in MP4"));
        }
        let Some(rung) = plan.rungs.first().cloned() else { return Ok(Err("there is no rendition")) };
        // Indexes are large, so further callers wait for a permit.
        let _permit = INDEX_PERMITS.acquire().await;
        // A new plan checks the track against its own probe.
        let last = self.last_track.lock().clone().filter(|_| plan.has_passthrough);
        if let Some((_, track)) = last.filter(|(file, _)| Some(*file) == source.file) {
            return Ok(Ok(track));
        }
        let Some((index, file_bytes)) = self.read_index(source).await? else {
            return Ok(Err("it has no index, or one that is too long"));
        };
        let info = info.clone();
        let task = move || PassthroughTrack::of(VideoTrack::of(&index)?, file_bytes, &info, &rung);
        // The index is untrusted input. If parsing it panics, the source does not conform.
        let track = tokio::task::spawn_blocking(task).await.unwrap_or(Err("its index cannot be read")).map(Arc::new);
        if plan.has_passthrough {
            *self.last_track.lock() = source.file.zip(track.clone().ok());
        }
        Ok(track)
    }

    /// Summarizes the sizes of the frames in the index of an MP4, if they say anything.
    pub(crate) async fn frame_sizes(
        &self,
        info: &SourceInfo,
        source: &Source,
    ) -> Result<Option<FrameSizes>, PipelineError> {
        let _permit = INDEX_PERMITS.acquire().await;
        let Some((index, _)) = self.read_index(source).await? else { return Ok(None) };
        let info = info.clone();
        let task = move || FrameSizes::of_source(frame_sizes(&index).ok()?, &info);
        Ok(tokio::task::spawn_blocking(task).await.unwrap_or(None))
    }

    /// Returns true if a file contains all samples that its index lists, although its last box should be longer.
    pub(crate) async fn has_all_samples(&self, source: &Source) -> Result<bool, PipelineError> {
        let _permit = INDEX_PERMITS.acquire().await;
        let Some((index, file_bytes)) = self.read_index(source).await? else { return Ok(false) };
        let end = tokio::task::spawn_blocking(move || samples_end(&index)).await;
        Ok(matches!(end, Ok(Ok(end)) if (1..=file_bytes).contains(&end)))
    }

    /// Fetches the `moov` box with its header, and returns it with the length of the file.
    async fn read_index(&self, source: &Source) -> Result<Option<(Bytes, u64)>, PipelineError> {
        let mut at = 0;
        for _ in 0..BOXES_MAX {
            let Some((head, file_bytes)) = self.box_header(source, at).await? else { return Ok(None) };
            let (end, is_last) = match next_box(at, &head, file_bytes) {
                NextBox::At(end) => (end, false),
                NextBox::End => (file_bytes, true),
                NextBox::Truncated(_) => return Ok(None),
            };
            if head.get(4..8) == Some(b"moov") && end - at <= INDEX_BYTES_MAX {
                return self.read_range(source, at..end).await.map(|index| Some((index, file_bytes)));
            }
            if is_last {
                return Ok(None);
            }
            at = end;
        }
        Ok(None)
    }

    /// Fetches a byte range of the source.
    pub(crate) async fn read_range(&self, source: &Source, range: Range<u64>) -> Result<Bytes, PipelineError> {
        let failed = |error: reqwest::Error| PipelineError::transient(OPERATION, error.without_url());
        let value = format!("bytes={}-{}", range.start, range.end.saturating_sub(1));
        let request = self.http.get(source.url().clone()).header(http::header::RANGE, value);
        let response = request.timeout(READ_TIME_MAX).send().await.map_err(failed)?;
        if response.status() != http::StatusCode::PARTIAL_CONTENT {
            return Err(PipelineError::transient(OPERATION, format!("the source answered {}", response.status())));
        }
        let bytes = response.bytes().await.map_err(failed)?;
        if bytes.len() as u64 == range.end - range.start {
            Ok(bytes)
        } else {
            Err(PipelineError::transient(OPERATION, "the source ends before the last frame in its index"))
        }
    }
}

/// Writes the init segment and the media segments to one file.
async fn join(rendition: &RenditionOutput, path: &Path) -> std::io::Result<()> {
    let mut file = tokio::fs::File::create(path).await?;
    file.write_all(&rendition.init).await?;
    for segment in &rendition.segments {
        file.write_all(&tokio::fs::read(&segment.path).await?).await?;
    }
    file.flush().await
}
