//! Finds out if a source is quiet: slides or a screen, with at most a small moving picture.
//!
//! Viewers wait for the plan, so the cheapest evidence comes first:
//!
//! 1. One place in the middle is decoded while the probe runs. This rules out camera footage.
//! 2. The index of an MP4 has the sizes of all frames. They can prove that the source is quiet, or that a film
//!    interrupts it.
//! 3. Recorders with a constant or generous bit rate write large frames for any content. If the sizes prove nothing,
//!    and the middle shows a screen, two more places are decoded. A screen may scroll or change at any of them, because
//!    encoders put keyframes exactly there.
//!
//! A source counts as not quiet if ffmpeg cannot decode these places. The time that it waits for a busy machine does not matter.
//!
//! A quiet source gets a shorter ladder, and one keyframe per segment.

mod audible_track;
mod combs;
pub(crate) mod frame_sizes;
mod slide;

use futures_util::future::join_all;
use tokio_util::sync::CancellationToken;
use triton_media_plan::{Demuxer, HeldFrame, Quiet, Sight, SourceInfo};

use crate::{
    Pipeline,
    error::PipelineError,
    ffmpeg::{
        command::{Arguments, add_input_restrictions},
        runner::{RunError, capture},
    },
    probe::{
        ffprobe::Probe,
        ffprobe_output::{Report, Stream},
        source::Source,
    },
};
use frame_sizes::{FrameSizes, Verdict};

const OPERATION: &str = "look at the content";
/// Shorter or smaller videos cost little with any ladder.
const SECONDS_MIN: f64 = 10.0;
const LINES_MIN: u32 = 360;
/// For smaller videos, decoding would take longer than a shorter ladder saves in the first chunk.
const DECODED_LINES_MIN: u32 = 600;
/// The places that are decoded in addition to the middle, as fractions of the duration. They are uneven, so that they
/// do not all meet a regular change.
const OTHER_PLACES: [f64; 2] = [0.146, 0.823];
/// The recordings of browsers have no index, so a seek reads everything before its target. Only this much of them counts.
const UNINDEXED_SECONDS_MAX: f64 = 180.0;

impl Pipeline {
    /// The content in the middle of a source. If the container states no duration, the beginning counts.
    pub(crate) async fn look_at_middle(
        &self,
        probe: Probe<'_>,
        report: &Report,
        stream: &Stream,
    ) -> Result<Sight, PipelineError> {
        let seconds = |text: &Option<String>| text.as_deref()?.parse::<f64>().ok().filter(|time| time.is_finite());
        let duration = seconds(&report.format.duration);
        let is_short = duration.is_some_and(|duration| duration < SECONDS_MIN);
        if self.settings.full_ladder || is_short || stream.width.min(stream.height) < Some(DECODED_LINES_MIN) {
            return Ok(Sight::Footage);
        }
        let middle = duration.map(|duration| seconds(&report.format.start_time).unwrap_or(0.0) + duration / 2.0);
        self.look_at(probe, stream.index, middle).await
    }

    /// Returns `None` unless the source is known to be quiet.
    pub(crate) async fn quiet(
        &self,
        info: &SourceInfo,
        source: &Source,
        cancel: &CancellationToken,
    ) -> Result<Option<Quiet>, PipelineError> {
        let video = &info.video;
        let is_audio_only = video.is_waveform || video.held == Some(HeldFrame::Throughout);
        let is_small = info.duration().as_secs_f64() < SECONDS_MIN || video.width.min(video.height) < LINES_MIN;
        let moves = video.width.min(video.height) >= DECODED_LINES_MIN && info.middle == Sight::Footage;
        if self.settings.full_ladder || is_audio_only || is_small || moves {
            return Ok(None);
        }
        self.look(info, source, cancel).await
    }

    async fn look(
        &self,
        info: &SourceInfo,
        source: &Source,
        cancel: &CancellationToken,
    ) -> Result<Option<Quiet>, PipelineError> {
        let video = &info.video;
        let sizes = if info.demuxer == Demuxer::Mov { self.frame_sizes(info, source).await? } else { None };
        let quiet = sizes.as_ref().map_or_default(FrameSizes::quiet);
        match sizes.as_ref().map_or(Verdict::Unclear, FrameSizes::verdict) {
            Verdict::Quiet => return Ok(Some(quiet)),
            Verdict::Unclear if info.middle != Sight::Footage => {}
            Verdict::Unclear | Verdict::HasFilm => return Ok(None),
        }
        source.set_discontinuities(info.demuxer, &info.discontinuities);
        let probe = Probe { source, demuxer: info.demuxer, search_options: info.search_options(), cancel };
        let places = OTHER_PLACES.into_iter().chain(info.lacks_duration.then_some(0.5));
        let span =
            info.duration().as_secs_f64().min(if info.lacks_duration { UNINDEXED_SECONDS_MAX } else { f64::MAX });
        let seconds = places.map(|place| video.start.seconds() + span * place);
        let places = join_all(seconds.map(|seconds| self.look_at(probe, video.index, Some(seconds)))).await;
        let sights: Vec<Sight> = places.into_iter().chain([Ok(info.middle)]).collect::<Result<_, _>>()?;
        let has_bursts = quiet.has_bursts || !sights.contains(&Sight::Slide);
        Ok((!sights.contains(&Sight::Footage)).then_some(Quiet { has_bursts, ..quiet }))
    }

    /// Decodes a third of a second, from the keyframe before `seek_seconds` on the container's clock.
    async fn look_at(
        &self,
        probe: Probe<'_>,
        stream_index: u32,
        seek_seconds: Option<f64>,
    ) -> Result<Sight, PipelineError> {
        let limits = &self.settings.limits;
        let mut arguments = Arguments::default();
        arguments.words("-hide_banner -nostdin -nostats -loglevel error -filter_threads 1 -copyts");
        add_input_restrictions(&mut arguments, probe.demuxer, limits);
        arguments.words("-threads 1 -noaccurate_seek -seek_timestamp 1").words(probe.search_options);
        if let Some(seconds) = seek_seconds {
            arguments.option("-ss", format!("{seconds:.6}"));
        }
        arguments.option("-i", probe.source.url()).option("-map", format!("0:{stream_index}"));
        arguments.option("-vf", slide::filters()).words("-fps_mode passthrough -frames:v 3 -f rawvideo pipe:1");
        let run = self.sandboxed_run(&self.tools.ffmpeg, Some(probe.source), arguments, None, limits.probe_time_max);
        let _permit = self.probes.acquire(probe.cancel).await?;
        match capture(&run, probe.cancel, 3 * slide::PICTURE_BYTES).await {
            Ok((pictures, _)) => Ok(slide::sight_of(&pictures)),
            // The plan is permanent, so an interrupted run must not determine it.
            Err(error @ (RunError::Cancelled | RunError::SourceBroken | RunError::OutOfMemory(_))) => {
                Err(error.for_operation(OPERATION))
            }
            Err(error) => {
                tracing::info!(%error, "cannot look at the content, so it counts as camera footage");
                Ok(Sight::Footage)
            }
        }
    }
}
