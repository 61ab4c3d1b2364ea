//! Makes the plan of a probed source, and decides on passthrough and on a shorter ladder.

use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio_util::sync::CancellationToken;
use triton_media_plan::{CopyPlan, Demuxer, Grid, Plan, SourceInfo, Tuning, audio_plans};

use super::passthrough::{Rejection, begins_with_idr};
use crate::{Pipeline, error::PipelineError, live::largest_size, probe::source::Source};

/// Bytes read from the start of each keyframe. The encoder's metadata comes before the frame itself.
const HEAD_BYTES: u64 = 4096;
/// Concurrent requests for the starts of keyframes.
const HEAD_REQUESTS_MAX: usize = 8;
/// x264's preset for the symbol of sound. Slower ones would only search for motion that it does not have.
const SYMBOL_PRESET: &str = "ultrafast";

impl Pipeline {
    /// Plans the renditions of a probed source. If its bitstream conforms, it becomes the top rendition, and its
    /// keyframes define the grid. A quiet source gets fewer rungs, and one keyframe per segment. Broken sound is mended.
    ///
    /// # Errors
    /// [`PipelineError::Transient`] if the source cannot be read; [`PipelineError::Cancelled`].
    pub async fn plan(
        &self,
        info: SourceInfo,
        source: &Source,
        cancel: &CancellationToken,
    ) -> Result<Plan, PipelineError> {
        let info = cancel.run_until_cancelled(Box::pin(self.with_largest_size(info, source))).await;
        let mut plan = self.plan_without_passthrough(info.ok_or(PipelineError::Cancelled)??);
        let examine = async {
            tokio::join!(
                self.passthrough_boundaries(&plan, source),
                Box::pin(self.quiet(&plan.info, source, cancel)),
                Box::pin(self.with_mended_sound(plan.info.clone(), source, cancel))
            )
        };
        let (boundaries, quiet, mended) = cancel.run_until_cancelled(examine).await.ok_or(PipelineError::Cancelled)?;
        plan.info = mended?;
        plan.audio = audio_plans(&plan.info);
        let peak_bps = match boundaries? {
            Ok((copy, frames)) if self.copies_freely() => {
                let peak_bps = copy.peak_bps;
                plan.info.video.frames = frames;
                plan.copy_top_rung(copy);
                Some(peak_bps)
            }
            Ok((copy, frames)) => {
                plan.grid = Grid::from_boundaries(&copy.starts, frames);
                plan.has_passthrough = true;
                Some(copy.peak_bps)
            }
            Err(rejection) => {
                tracing::debug!(rejection, "the source does not qualify for passthrough; the top rendition is encoded");
                None
            }
        };
        if let Some(quiet) = quiet? {
            plan = plan.for_quiet_source(quiet);
        } else if let Some(peak_bps) = peak_bps {
            plan.prune_below_passthrough(peak_bps);
        }
        Ok(if self.settings.av1 { plan.with_extra() } else { plan })
    }

    /// Plans a probed source without reading it: the full ladder, and every rendition is encoded.
    pub fn plan_without_passthrough(&self, info: SourceInfo) -> Plan {
        let is_symbol = info.video.is_symbol();
        let preset = if is_symbol { SYMBOL_PRESET } else { self.settings.preset() };
        let tuning = self.tunes().then(|| Tuning::new(&info, self.settings.preset.is_none() && !is_symbol));
        let plan = Plan { preset: Some(preset.to_owned()), tuning, ..Plan::new(info) };
        if self.settings.av1 { plan.with_extra() } else { plan }
    }

    /// Gives the recording of a broadcast the size of its largest part, which its first bytes state.
    async fn with_largest_size(&self, mut info: SourceInfo, source: &Source) -> Result<SourceInfo, PipelineError> {
        let video = &mut info.video;
        let has_square_pixels = video.read_size == Some([video.width, video.height]);
        if info.demuxer == Demuxer::Flv
            && has_square_pixels
            && let Some([width, height]) = largest_size(&self.read_head(source, 0).await?)
            && width * height <= self.settings.limits.pixels_max
        {
            video.width = width;
            video.height = height;
            video.read_size = Some([width, height]);
        }
        Ok(info)
    }

    /// Returns the segments of a conforming source and the number of its frames, or the reason why it does not conform.
    async fn passthrough_boundaries(
        &self,
        plan: &Plan,
        source: &Source,
    ) -> Result<Result<(CopyPlan, u64), Rejection>, PipelineError> {
        let Some(rung) = plan.rungs.first() else { return Ok(Err("there is no rendition")) };
        let track = match self.passthrough_track(plan, source).await? {
            Ok(track) => track,
            Err(rejection) => return Ok(Err(rejection)),
        };
        let boundaries = match track.boundaries(rung) {
            Ok(boundaries) if boundaries.fit_earlier_rules || self.copies_freely() => boundaries,
            Ok(_) => return Ok(Err("only `--ladder auto` copies it, and only if all workers can")),
            Err(rejection) => return Ok(Err(rejection)),
        };
        let heads = boundaries.frames.iter().filter_map(|&frame| {
            let sample = track.samples(frame..frame + 1).first()?;
            Some(sample.offset..sample.end().min(sample.offset.saturating_add(HEAD_BYTES)))
        });
        let heads = heads.map(|range| self.read_range(source, range)).collect::<Vec<_>>();
        let heads: Result<Vec<Bytes>, _> = stream::iter(heads).buffer_unordered(HEAD_REQUESTS_MAX).try_collect().await;
        let Ok(heads) = heads else { return Ok(Err("its keyframes cannot be read")) };
        if heads.iter().all(|head| begins_with_idr(head, track.length_bytes())) {
            let copy = CopyPlan {
                starts: boundaries.frames,
                peak_bps: boundaries.peak_bps,
                level: track.level(),
                is_stored_once: true,
            };
            Ok(Ok((copy, track.frames())))
        } else {
            Ok(Err("some of its keyframes are not IDR pictures"))
        }
    }
}
