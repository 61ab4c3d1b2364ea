//! Notices sources that only decode well from their start, because their first frames tell the decoder something.
//!
//! Most complaints after a seek are harmless, or concern damage that the file itself has. Only a run from the start can tell.
//! A process makes one for a source, and then either trusts its seeks, or asks for a plan with few chunks that all read from
//! the start. Both cost a few passes, however long the video is.

use std::{path::Path, sync::atomic::Ordering};

use tokio_util::sync::CancellationToken;
use triton_media_plan::SourceInfo;

use super::{
    chunk_attempts::{Attempt, last_frame},
    filters::{FRAME_LIST, window_frames},
    video_encoder::EncodeTask,
    video_input::VideoInput,
};
use crate::{
    Pipeline, PipelineError, Source,
    ffmpeg::{
        messages::{reports_missing_reference, reports_wrong_pictures, user_message},
        runner::{RunError, private_directory},
    },
};

const OPERATION: &str = "check a seek";
const CHECKSUM_FILE: &str = "checksum.txt";
/// If no seek finds a chunk that begins this late, the following chunks would each read from the start, too.
const FROM_START_SECONDS_MAX: f64 = 600.0;

impl Pipeline {
    /// Checks the attempt that has run in `directory`, and has printed `stderr`.
    pub(crate) async fn check_seek(
        &self,
        task: EncodeTask<'_>,
        attempt: &Attempt,
        stderr: &str,
        source: &Source,
        directory: &Path,
        cancel: &CancellationToken,
    ) -> Result<(), PipelineError> {
        let info = &task.plan.info;
        if info.is_read_in_order || info.video.is_waveform {
            return Ok(());
        }
        let Some(seek) = attempt.seek else { return check_distance(info, attempt, directory) };
        let lacks_reference = seek.keyframe_by.is_none() && reports_missing_reference(stderr);
        if !(lacks_reference || reports_wrong_pictures(stderr)) || source.has_trusted_seeks.load(Ordering::Relaxed) {
            return Ok(());
        }
        let from_start = Attempt { seek: None, ..*attempt };
        let (right, messages) = self.checksum(info, &from_start, source, directory, cancel).await?;
        let is_flawless = !reports_wrong_pictures(&messages) && !reports_missing_reference(&messages);
        if is_flawless && self.checksum(info, attempt, source, directory, cancel).await?.0 != right {
            return Err(PipelineError::SeekFailed(user_message(stderr)));
        }
        source.has_trusted_seeks.store(true, Ordering::Relaxed);
        Ok(())
    }

    /// Decodes the frames of an attempt, and returns their checksum with the messages of ffmpeg.
    async fn checksum(
        &self,
        info: &SourceInfo,
        attempt: &Attempt,
        source: &Source,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<(Vec<u8>, String), PipelineError> {
        let directory = private_directory(OPERATION, work_dir)?;
        let seconds = info.duration().as_secs_f64();
        let input = self.video_input(source, info, attempt.seek, attempt.is_held, "", directory.path(), seconds).await;
        let VideoInput { mut input, graph, context } = input.map_err(|error| error.for_operation(OPERATION))?;
        let graph = window_frames(graph, &info.video, attempt.window, attempt.seek.is_none() || attempt.is_held);
        input.option("-filter_complex", format!("{graph}[v0]"));
        input.option("-frames:v", attempt.window.end - attempt.window.start);
        input.words("-map [v0] -fps_mode passthrough -f crc").word(CHECKSUM_FILE);
        let mut invocation = self.ffmpeg_run(context.source, input, directory.path(), seconds);
        invocation.heartbeat = Some(directory.path().join(FRAME_LIST));
        match context.run(&invocation, cancel, &mut |_: &[u8]| Ok(false)).await {
            Ok(stderr) => Ok((tokio::fs::read(directory.path().join(CHECKSUM_FILE)).await.unwrap_or_default(), stderr)),
            Err(RunError::Failed { stderr, .. }) if reports_wrong_pictures(&stderr) => Ok((Vec::new(), stderr)),
            Err(error) => Err(error.for_operation(OPERATION)),
        }
    }
}

/// Checks an attempt that has read from the start.
fn check_distance(info: &SourceInfo, attempt: &Attempt, directory: &Path) -> Result<(), PipelineError> {
    let is_far = info.video.frame_rate.seconds(attempt.window.start) > FROM_START_SECONDS_MAX;
    // Seeks also find nothing after the end, and in a long pause of a file without an index.
    if is_far && info.demuxer.has_index() && last_frame(directory).is_some_and(|last| last >= attempt.window.end) {
        return Err(PipelineError::SeekFailed("its index names no true keyframe".to_owned()));
    }
    Ok(())
}
