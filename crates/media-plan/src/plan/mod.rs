//! All decisions made before the first frame is encoded. Each generation of a video has a record for them.

pub(crate) mod audio_blocks;
pub(crate) mod copy_plan;
pub(crate) mod cut_plan;
pub(crate) mod extra_set;
pub(crate) mod frame_rate;
pub(crate) mod grid;
pub(crate) mod ladder;
mod quiet_ladder;
pub(crate) mod rendition_name;
pub(crate) mod tuning;

use serde::{Deserialize, Serialize};
use triton_api::{UnknownFields, keeps_unknown_fields};

use crate::{AudioTrack, CopyPlan, CutPlan, Quiet, SourceInfo};
use extra_set::extra_set;
use grid::{Chunk, Grid};
use ladder::{Rung, ladder};
use quiet_ladder::quiet_ladder;
use rendition_name::RenditionName;
use tuning::Tuning;

/// The maximum number of audio tracks. Later ones are ignored, because the most important tracks come first.
pub const AUDIO_TRACKS_MAX: usize = 8;

/// The renditions to make from a source. Contains every decision, so that all workers produce matching output.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct Plan {
    pub info: SourceInfo,
    /// The video renditions, largest first.
    pub rungs: Vec<Rung>,
    /// The additional AV1 renditions, largest first; empty unless they were requested.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub extra: Vec<Rung>,
    /// The early video, if viewers get the early renditions while the others are encoded.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub early: Option<Rung>,
    /// The segments and chunks of all renditions. With a [`CopyPlan`], the segments of the video can be longer.
    pub grid: Grid,
    /// True if the first rung is a copy of the source's own bitstream. The grid then follows the source's keyframes.
    #[serde(default, rename = "copies_top")]
    pub has_passthrough: bool,
    /// The details of the passthrough.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub copy: Option<CopyPlan>,
    /// True if the ladder waits until people watch the video. Meanwhile, they get the passthrough or the early video.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_deferred: bool,
    /// True if each encoded segment has a single keyframe. Workers that do not know this field write one every two
    /// seconds, with the same init segment, so their chunks fit.
    #[serde(default, rename = "quiet", skip_serializing_if = "std::ops::Not::not")]
    pub is_quiet: bool,
    /// The audio renditions.
    pub audio: Vec<AudioPlan>,
    /// x264's preset. All chunks must use the same one, because they share an init segment. Older plans have none, and
    /// each worker then uses its own setting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preset: Option<String>,
    /// `None` with the full ladder, and in plans that older workers have to follow.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tuning: Option<Tuning>,
    /// The cuts, if the generation has any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cut: Option<CutPlan>,
    /// Unknown fields, written by newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

keeps_unknown_fields!(Plan);

/// One audio rendition to encode.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AudioPlan {
    /// `audio-0`, `audio-1` and so on.
    pub name: RenditionName,
    /// The source's track.
    pub track: AudioTrack,
}

impl Plan {
    /// The plan for a probed source if all renditions are encoded and none is copied.
    pub fn new(info: SourceInfo) -> Self {
        let mut rungs = ladder(info.video.width, info.video.height, info.video.frame_rate);
        // The symbol needs far fewer bits than its sound, so smaller ones would help nobody.
        let is_symbol = info.video.is_symbol();
        if is_symbol {
            rungs.truncate(1);
        }
        let grid = if info.video.is_waveform { Grid::uniform } else { Grid::with_short_start };
        let grid = grid(info.video.frames, info.video.frame_rate);
        let audio = audio_plans(&info);
        Self {
            info,
            rungs,
            extra: Vec::new(),
            early: None,
            grid,
            has_passthrough: false,
            copy: None,
            is_deferred: false,
            is_quiet: is_symbol,
            audio,
            preset: None,
            tuning: None,
            cut: None,
            rest: UnknownFields::new(),
        }
    }

    /// Adds the AV1 renditions.
    #[must_use]
    pub fn with_extra(self) -> Self {
        Self { extra: extra_set(&self.rungs), ..self }
    }

    /// The same renditions, but all of them encoded.
    #[must_use]
    pub fn without_passthrough(mut self) -> Self {
        if let Some(cut) = &mut self.cut {
            cut.copied.clear();
            return self;
        }
        if self.has_passthrough {
            self.grid = Grid::with_short_start(self.info.video.frames, self.info.video.frame_rate);
        }
        Self { has_passthrough: false, copy: None, early: None, ..self }
    }

    /// Keeps the cost linear if every chunk reads from the start.
    #[must_use]
    pub fn with_affordable_chunks(self) -> Self {
        if self.info.is_read_in_order { Self { grid: self.grid.in_few_chunks(), ..self } } else { self }
    }

    /// Leaves out the rungs and the keyframes that a quiet source does not need.
    #[must_use]
    pub fn for_quiet_source(self, quiet: Quiet) -> Self {
        let is_top_large = quiet.has_bursts || (self.has_passthrough && quiet.has_high_bit_rate);
        let mut plan = Self { rungs: quiet_ladder(&self.rungs, is_top_large), is_quiet: true, ..self };
        plan.tune_for_quiet_source(quiet);
        plan
    }

    /// A rough measure of the work for this many frames of the ladder, in megapixels of camera footage. At least 1.
    pub fn work(&self, frames: u64) -> u32 {
        let pixels = u64::from(self.info.video.width) * u64::from(self.info.video.height);
        let divisor = match (self.cut.is_some() || self.is_quiet, self.has_passthrough) {
            _ if self.is_deferred => 64,
            (true, _) => 4,
            (false, true) => 2,
            (false, false) => 1,
        };
        u32::try_from((pixels.saturating_mul(frames) >> 20) / divisor).unwrap_or(u32::MAX).max(1)
    }

    /// Lets the ladder wait for viewers, if they have something else to watch. Call it after [`Self::with_early`].
    #[must_use]
    pub fn deferred(self) -> Self {
        let has_picture = !self.info.video.is_waveform && !self.info.video.is_symbol();
        Self { is_deferred: has_picture && (self.has_passthrough || self.early.is_some()), ..self }
    }

    /// Returns true if only the early video plays until the ladder is ordered.
    pub fn is_on_request(&self) -> bool {
        self.is_deferred && !self.has_passthrough
    }

    /// All video renditions.
    pub fn video_renditions(&self) -> impl Iterator<Item = &Rung> {
        self.rungs.iter().chain(&self.extra)
    }

    /// The rungs that are encoded.
    pub fn encoded_rungs(&self) -> &[Rung] {
        self.rungs.get(usize::from(self.has_passthrough)..).unwrap_or_default()
    }

    /// The chunk with that index.
    pub fn chunk(&self, index: u32) -> Option<&Chunk> {
        self.grid.chunks.get(usize::try_from(index).ok()?)
    }
}

/// The renditions for the audio tracks of a source.
pub fn audio_plans(info: &SourceInfo) -> Vec<AudioPlan> {
    let tracks = info.audio.iter().take(AUDIO_TRACKS_MAX).enumerate();
    tracks.map(|(at, track)| AudioPlan { name: RenditionName::audio(at), track: track.clone() }).collect()
}
