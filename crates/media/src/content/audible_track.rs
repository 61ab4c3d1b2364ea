//! Finds the audio track that viewers should hear if the first one is silent.
//!
//! Screen recorders write the device's sound into the first track, and the microphone into the second. The device is often
//! silent, apart from a few signals.

use triton_media_plan::{AUDIO_TRACKS_MAX, SourceInfo};

use crate::{
    Pipeline,
    encode::uniform_audio::decoded_track,
    error::PipelineError,
    ffmpeg::{
        command::{Arguments, add_input_restrictions},
        runner::{RunError, run},
    },
    probe::ffprobe::Probe,
};

const OPERATION: &str = "listen to the audio tracks";
/// Only this much of a track is decoded, because the upload waits.
const DECODED_SECONDS_MAX: u32 = 300;
/// A first track with this many seconds of sound stays the first.
const ENOUGH_SECONDS: usize = 15;
/// Another track needs this many times as much sound to take its place.
const SOUND_FACTOR: usize = 4;
const SAMPLE_RATE: usize = 8000;
/// Two channels of 16 bits.
const SECOND_BYTES: usize = SAMPLE_RATE * 4;
/// About -54 dB: above the noise of an unused input, and below a distant voice.
const AUDIBLE_AMPLITUDE_MIN: u16 = 64;

impl Pipeline {
    /// The position of the track that should come first. `None` keeps the order.
    pub(crate) async fn audible_track(
        &self,
        probe: Probe<'_>,
        info: &SourceInfo,
    ) -> Result<Option<usize>, PipelineError> {
        // Audio descriptions come last, and only play on request.
        let count = info.audio.iter().take(AUDIO_TRACKS_MAX).filter(|track| !track.describes_video).count();
        if count < 2 {
            return Ok(None);
        }
        let first = self.audible_seconds(probe, info, 0, ENOUGH_SECONDS).await?;
        let Some(first) = first.filter(|seconds| *seconds < ENOUGH_SECONDS) else { return Ok(None) };
        // One signal in another track is not enough.
        let quarter = usize::try_from(info.duration().as_secs() / 4).unwrap_or(usize::MAX);
        let needed = (first * SOUND_FACTOR).max(quarter.clamp(1, ENOUGH_SECONDS));
        for position in 1..count {
            if self.audible_seconds(probe, info, position, needed).await?.is_some_and(|seconds| seconds >= needed) {
                return Ok(Some(position));
            }
        }
        Ok(None)
    }

    /// Counts the seconds with sound in a track, and stops at `enough`. `None` if ffmpeg cannot decode the track.
    async fn audible_seconds(
        &self,
        probe: Probe<'_>,
        info: &SourceInfo,
        position: usize,
        enough: usize,
    ) -> Result<Option<usize>, PipelineError> {
        let limits = &self.settings.limits;
        let track = decoded_track(info, info.audio[position].index);
        let graph = format!("{track}aformat=sample_fmts=s16:sample_rates={SAMPLE_RATE}:channel_layouts=stereo[a0]");
        let mut arguments = Arguments::default();
        arguments.words("-hide_banner -nostdin -nostats -loglevel error -filter_complex_threads 1");
        add_input_restrictions(&mut arguments, probe.demuxer, limits);
        arguments.words("-threads 1").words(probe.search_options).option("-i", probe.source.url());
        arguments.option("-filter_complex", graph).option("-t", DECODED_SECONDS_MAX).words("-map [a0] -f s16le pipe:1");
        let invocation =
            self.sandboxed_run(&self.tools.ffmpeg, Some(probe.source), arguments, None, limits.probe_time_max);
        let mut pending = Vec::new();
        let mut seconds = 0;
        let mut sink = |piece: &[u8]| {
            pending.extend_from_slice(piece);
            seconds += pending.as_chunks::<SECOND_BYTES>().0.iter().filter(|second| is_audible(*second)).count();
            pending.drain(..pending.len() - pending.len() % SECOND_BYTES);
            if seconds >= enough { Err(RunError::EnoughOutput) } else { Ok(true) }
        };
        let _permit = self.scans.acquire(probe.cancel).await?;
        match run(&invocation, probe.cancel, &mut sink).await {
            Ok(_) | Err(RunError::EnoughOutput) => Ok(Some(seconds + usize::from(is_audible(&pending)))),
            // The order of the tracks is permanent, so an interrupted run must not determine it.
            Err(error @ RunError::OutOfMemory(_)) => Err(error.for_operation(OPERATION)),
            Err(error) if probe.cancel.is_cancelled() || probe.source.is_broken() => {
                Err(error.for_operation(OPERATION))
            }
            Err(error) => {
                tracing::info!(%error, position, "cannot listen to an audio track, so it keeps its place");
                Ok(None)
            }
        }
    }
}

fn is_audible(samples: &[u8]) -> bool {
    samples.as_chunks().0.iter().any(|sample| i16::from_le_bytes(*sample).unsigned_abs() >= AUDIBLE_AMPLITUDE_MIN)
}
