//! Finds sound that is clearly broken: too quiet, on one side, in opposite phase, or behind the track of an unused input.
//!
//! The plan has the result, because the first viewer gets early audio a moment later. The upload waits meanwhile, so this
//! listens to the middle of a long recording, and to further places only if something is wrong there. The encoding of the
//! track then measures all of it, and has the last word.

pub(crate) mod levels;
mod troubles;
pub(crate) mod whole_track;

use futures_util::future::try_join_all;
use tokio_util::sync::CancellationToken;
use triton_api::rest::file_notice::{FileNotice, kind};
use triton_media_plan::{AUDIO_TRACKS_MAX, AudioTrack, Downmix, SourceInfo};

use crate::{
    Pipeline, PipelineError, Source, Workers,
    encode::uniform_audio::decoded_track,
    ffmpeg::{
        command::Arguments,
        runner::{RunError, run},
    },
};
use levels::{BLOCKS_PER_SECOND, Block, FILTERS, Levels, Meter};

const OPERATION: &str = "listen to the sound";
/// A shorter sound says too little.
const SECONDS_MIN: f64 = 3.5;
const PLACES: u32 = 8;
const PLACE_SECONDS: u32 = 15;

const RAISED: &str = "The recording was very quiet, so viewers get it louder.";
const CENTRED: &str =
    "The sound was on one side only, or cancelled itself out on phones. Viewers get it on both sides.";
const TRACK_CHANGED: &str = "The first audio track has only hum or hiss, so viewers hear another one first.";
const CHANNELS_LEFT_OUT: &str = "The sound has many channels without names. Viewers hear only the first two. If something \
                                 is missing, export the video with stereo sound.";
const AS_RECORDED: &str = "Viewers get the sound as it was recorded. Some may hardly hear it.";

struct Listener<'a> {
    pipeline: &'a Pipeline,
    info: &'a SourceInfo,
    source: &'a Source,
    cancel: &'a CancellationToken,
}

impl Pipeline {
    /// The same pipeline, whose plans mend nothing. They have the notice [`kind::SOUND_AS_RECORDED`].
    #[must_use]
    pub fn keeping_sound(self) -> Self {
        Self { keeps_sound: true, ..self }
    }

    /// Adds the mending to the audio tracks of a source, and the notices about it.
    pub(crate) async fn with_mended_sound(
        &self,
        mut info: SourceInfo,
        source: &Source,
        cancel: &CancellationToken,
    ) -> Result<SourceInfo, PipelineError> {
        self.choose_channels(&mut info, source, cancel).await?;
        if self.keeps_sound {
            info.add_notice(FileNotice::new(kind::SOUND_AS_RECORDED, AS_RECORDED));
        } else if self.workers > Workers::BeforeTuning && info.duration().as_secs_f64() >= SECONDS_MIN {
            let heard = Listener { pipeline: self, info: &info, source, cancel }.tracks().await?;
            mend(&mut info, &heard);
        }
        Ok(info)
    }

    /// Of many channels without names, the first two are usually the finished mix. Otherwise, all of them have to play.
    async fn choose_channels(
        &self,
        info: &mut SourceInfo,
        source: &Source,
        cancel: &CancellationToken,
    ) -> Result<(), PipelineError> {
        for position in 0..info.audio.len().min(AUDIO_TRACKS_MAX) {
            let track = &info.audio[position];
            if !track.is_unlabelled {
                continue;
            }
            let listener = Listener { pipeline: self, info, source, cancel };
            if self.workers > Workers::BeforeFilters && listener.track(track).await?.is_quiet_and_unused() {
                info.audio[position].downmix = Some(Downmix::AllChannels);
            } else {
                info.add_notice(FileNotice::new(kind::CHANNELS_LEFT_OUT, CHANNELS_LEFT_OUT));
            }
        }
        Ok(())
    }
}

fn mend(info: &mut SourceInfo, heard: &[Levels]) {
    for (track, levels) in info.audio.iter_mut().zip(heard) {
        track.mending = levels.mending();
    }
    for track in &mut info.audio {
        track.is_sampled = true;
    }
    let has_voice = |(track, levels): (&AudioTrack, &Levels)| !track.describes_video && levels.is_lively();
    if heard.first().is_some_and(Levels::is_unused)
        && let Some(position) = info.audio.iter().zip(heard).position(has_voice)
    {
        info.audio[..=position].rotate_right(1);
        info.add_notice(FileNotice::new(kind::SOUND_TRACK_CHANGED, TRACK_CHANGED));
    }
    note_mendings(info);
}

/// Makes the notices about raised and centred sound match the tracks.
fn note_mendings(info: &mut SourceInfo) {
    info.notices.retain(|notice| ![kind::SOUND_RAISED, kind::SOUND_CENTRED].contains(&notice.kind.as_str()));
    for mending in info.audio.iter().filter_map(|track| track.mending).collect::<Vec<_>>() {
        if mending.gain_db > 0 {
            info.add_notice(FileNotice::new(kind::SOUND_RAISED, RAISED));
        }
        if mending.sides.is_some() {
            info.add_notice(FileNotice::new(kind::SOUND_CENTRED, CENTRED));
        }
    }
}

impl Listener<'_> {
    /// The levels of the tracks in their order. If the first one is fine, the others stay as they are.
    async fn tracks(&self) -> Result<Vec<Levels>, PipelineError> {
        let mut heard = Vec::new();
        for track in self.info.audio.iter().take(AUDIO_TRACKS_MAX) {
            let levels = self.track(track).await?;
            if heard.is_empty() && !levels.is_unused() && levels.mending().is_none() {
                break;
            }
            heard.push(levels);
        }
        Ok(heard)
    }

    async fn track(&self, track: &AudioTrack) -> Result<Levels, PipelineError> {
        let seconds = self.info.duration().as_secs_f64();
        let place_seconds = f64::from(PLACE_SECONDS);
        let around = |share: f64| {
            let start = self.info.video.start.seconds() + seconds * share - place_seconds / 2.0;
            self.blocks(track, Some(start), PLACE_SECONDS)
        };
        if seconds > 2.0 * place_seconds {
            let middle = Levels(around(0.5).await?);
            if middle.is_healthy() {
                return Ok(middle);
            }
        }
        if seconds <= f64::from(PLACES * PLACE_SECONDS) {
            return Ok(Levels(self.blocks(track, None, PLACES * PLACE_SECONDS).await?));
        }
        let places = (0..PLACES).map(|place| around((f64::from(place) + 0.5) / f64::from(PLACES)));
        Ok(Levels(try_join_all(places).await?.concat()))
    }

    /// Decodes `seconds` of a track, from `start` on the container's clock.
    async fn blocks(&self, track: &AudioTrack, start: Option<f64>, seconds: u32) -> Result<Vec<Block>, PipelineError> {
        let Self { pipeline, info, source, cancel } = *self;
        let mut arguments = Arguments::default();
        arguments.words("-hide_banner -nostdin -nostats -loglevel error -filter_complex_threads 1");
        pipeline.add_source(&mut arguments, source, info, start, info.search_options());
        let trim = start.map_or_default(|start| format!("atrim=start={start:.3},"));
        arguments.option("-filter_complex", format!("{}{trim}{FILTERS}[a0]", decoded_track(info, track.index)));
        arguments.words("-map [a0] -flush_packets 0 -f f32le pipe:1");
        let time_max = pipeline.settings.limits.probe_time_max;
        let invocation = pipeline.sandboxed_run(&pipeline.tools.ffmpeg, Some(source), arguments, None, time_max);
        let blocks_max = (seconds * BLOCKS_PER_SECOND) as usize;
        let mut meter = Meter::default();
        let mut sink =
            |piece: &[u8]| if meter.push(piece) >= blocks_max { Err(RunError::EnoughOutput) } else { Ok(true) };
        let _permit = pipeline.probes.acquire(cancel).await?;
        match run(&invocation, cancel, &mut sink).await {
            Ok(_) | Err(RunError::EnoughOutput) => {}
            // The plan is permanent, so an interrupted run must not determine it.
            Err(error @ (RunError::Cancelled | RunError::SourceBroken | RunError::OutOfMemory(_))) => {
                return Err(error.for_operation(OPERATION));
            }
            Err(error) => tracing::info!(%error, track.index, "cannot listen to a part of an audio track"),
        }
        let Levels(mut blocks) = meter.into_levels();
        blocks.truncate(blocks_max);
        Ok(blocks)
    }
}
