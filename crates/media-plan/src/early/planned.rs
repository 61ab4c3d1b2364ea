//! Describes renditions from their plan, before their segments exist. Pure.

use std::time::Duration;

use triton_api::Generation;

use super::EarlyTrack;
use crate::{
    AudioRendition, BLOCK_SAMPLES, Bandwidth, Growth, Plan, Presentation, SAMPLE_RATE, SegmentInfo, Track,
    VideoRendition,
    plan::{ladder::Rung, rendition_name::RenditionName},
};

const AUDIO_CODECS: &str = "mp4a.40.2";
/// The High profile at the levels 4.2 and 5.2. Players only ask if they can decode it, so an upper bound suffices.
const FULL_HD_CODECS: &str = "avc1.64002a";
const LARGE_CODECS: &str = "avc1.640034";
/// A quiet source needs about this part of its rungs' caps.
const QUIET_CAP_DIVISOR: u32 = 8;

impl Presentation {
    /// The early renditions of a plan, with all their segments. `codecs` is that of the early video. `None` if the plan has none.
    pub fn early(generation: Generation, plan: &Plan, codecs: &str) -> Option<Self> {
        let video = planned_video(plan, plan.early.as_ref()?, codecs, &plan.early_frames());
        let audio = planned_audio(plan, |position| EarlyTrack::Audio(position).rendition());
        Some(Self::of_whole_tracks(generation, vec![video], audio))
    }

    /// The ladder and the audio of a plan, with estimates for the values that only the encoder knows.
    pub fn planned(generation: Generation, plan: &Plan) -> Self {
        // Deferred rungs may never exist.
        let count = if plan.is_deferred && plan.has_passthrough { 1 } else { plan.rungs.len() };
        let frames = plan.video_segments();
        let video = plan.rungs.iter().take(count).map(|rung| planned_video(plan, rung, codecs_of(rung), &frames));
        let audio = planned_audio(plan, |position| RenditionName::audio(position.into()));
        Self::of_whole_tracks(generation, video.collect(), audio)
    }

    /// Adds the planned ladder to the early renditions, for players that change between them. `growing` has the part of the ladder
    /// that exists.
    #[must_use]
    pub fn with_ladder(mut self, plan: &Plan, growing: &Self) -> Self {
        self.video.splice(..0, Self::planned(self.generation, plan).video);
        let seconds = growing.video.first().map_or(0.0, |rendition| rendition.track.seconds());
        Self { encoded: Duration::try_from_secs_f64(seconds).ok(), ..self }
    }

    /// Unlike [`Presentation::new`], this keeps audio that is slightly longer than the video.
    fn of_whole_tracks(generation: Generation, video: Vec<VideoRendition>, audio: Vec<AudioRendition>) -> Self {
        Self { audio, ..Self::new(generation, Growth::Complete, video, Vec::new()) }
    }
}

impl VideoRendition {
    /// The early video of a plan as a rendition that stays, with estimated sizes. `codecs` is known if a segment exists.
    pub fn on_request(plan: &Plan, codecs: Option<&str>) -> Option<Self> {
        let rung = plan.early.as_ref()?;
        let mut video = planned_video(plan, rung, codecs.unwrap_or(codecs_of(rung)), &plan.early_frames());
        let bps = video.track.average_bandwidth_bps();
        for segment in &mut video.track.segments {
            segment.bytes_len = bps * segment.duration_ticks / u64::from(video.track.timescale.max(1)) / 8;
        }
        Some(video)
    }
}

fn codecs_of(rung: &Rung) -> &'static str {
    if rung.width * rung.height <= 1920 * 1080 { FULL_HD_CODECS } else { LARGE_CODECS }
}

fn planned_video(plan: &Plan, rung: &Rung, codecs: &str, frames: &[u32]) -> VideoRendition {
    let video = &plan.info.video;
    let rate = video.frame_rate;
    let ticks = frames.iter().map(|frames| u64::from(*frames) * u64::from(rate.frame_ticks()));
    let bps = match &plan.copy {
        Some(copy) if rung.height == video.height => u32::try_from(copy.peak_bps).unwrap_or(u32::MAX),
        _ if plan.is_quiet => rung.maxrate_bps / QUIET_CAP_DIVISOR,
        _ => rung.maxrate_bps,
    };
    VideoRendition {
        track: planned_track(rung.name.clone(), codecs, rate.timescale(), ticks, bps),
        width: rung.width,
        height: rung.height,
        frame_rate: rate,
        has_captions: video.has_captions,
    }
}

fn planned_audio(plan: &Plan, name: impl Fn(u8) -> RenditionName) -> Vec<AudioRendition> {
    let blocks = plan.audio_blocks();
    let renditions = plan.audio.iter().zip(0..).map(|(audio, position)| {
        let ticks = blocks.windows(2).map(|pair| (pair[1] - pair[0]) as u64 * u64::from(BLOCK_SAMPLES));
        AudioRendition {
            track: planned_track(name(position), AUDIO_CODECS, SAMPLE_RATE, ticks, plan.audio_bps()),
            language: audio.track.language.clone(),
            title: audio.track.title.clone(),
            describes_video: audio.track.describes_video,
            is_mono: plan.is_mono(),
        }
    });
    renditions.collect()
}

fn planned_track(
    name: RenditionName,
    codecs: &str,
    timescale: u32,
    durations_ticks: impl Iterator<Item = u64>,
    bps: u32,
) -> Track {
    let segment = |(duration_ticks, number)| SegmentInfo { number, duration_ticks, bytes_len: 0 };
    Track {
        name,
        codecs: codecs.to_owned(),
        timescale,
        segments: durations_ticks.zip(1..).map(segment).collect(),
        bandwidth: Some(Bandwidth { average_bps: bps.into(), peak_bps: bps.into() }),
    }
}
