//! Encodes a whole audio track as AAC at 48 kHz, and cuts it where the video segments begin.

use std::path::{Path, PathBuf};
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio_util::sync::CancellationToken;
use triton_media_plan::{AudioPlan, BLOCK_SAMPLES, Plan, RenditionName, SAMPLE_RATE, block_boundaries};

use super::{
    encoded::RenditionOutput,
    segmenter::write_file,
    uniform_audio::{AudioSelection, run_with_feed},
    video_chunk::fraction,
};
use crate::{
    Pipeline,
    error::PipelineError,
    ffmpeg::{
        command::Arguments,
        messages::{blames_track, user_message},
        runner::{RunError, private_directory},
    },
    package::fragment::{FragmentError, FragmentedTrack, unexpected},
    probe::source::Source,
    sound::{
        levels::{BLOCKS_PER_SECOND, Meter},
        whole_track::{SoundVerdict, judge, measured_graph},
    },
};

/// Blocks that ffmpeg's encoder emits before the first real sample.
pub(crate) const PRIMING_BLOCKS: usize = 1;
pub(crate) const ENCODER_FILE: &str = "audio.mp4";

/// How often the encoder's output is checked for complete segments. The first interval is short, because viewers are
/// waiting. Later the audio is far ahead of the video.
const FIRST_CHECK_INTERVAL: Duration = Duration::from_millis(500);
const CHECK_INTERVAL: Duration = Duration::from_secs(10);

impl Pipeline {
    /// Encodes the whole of audio rendition `position` of the plan (an index into [`Plan::audio`]).
    ///
    /// The rendition starts and ends with the video; silence fills the parts that the source lacks. Each segment begins
    /// at the AAC block nearest to the start of a video segment.
    ///
    /// `on_segments` receives the segments while encoding continues: a few at a time, in order, each one once. Their
    /// files exist only during that call. `progress` is called with values from 0 to 1.
    ///
    /// Returns the verdict on the whole track, which may ask for another plan.
    ///
    /// # Errors
    /// The errors of `on_segments`; [`PipelineError::UnusableAudio`] if the track is at fault; [`PipelineError::Transient`] for
    /// other failures; [`PipelineError::Cancelled`] after `cancel`.
    ///
    /// # Cancel safety
    /// Dropping the future kills ffmpeg and removes the files.
    #[expect(clippy::too_many_arguments, reason = "the inputs, the directory and the callbacks of one encoding")]
    pub async fn encode_audio<'a, E: From<PipelineError>>(
        &self,
        plan: &Plan,
        position: usize,
        source: &Source,
        work_dir: &Path,
        progress: impl Fn(f32) + Send + Sync,
        on_segments: impl Fn(RenditionOutput) -> BoxFuture<'a, Result<(), E>>,
        cancel: &CancellationToken,
    ) -> Result<SoundVerdict, E> {
        let operation = format!("encode audio {position}");
        let audio = plan
            .audio
            .get(position)
            .ok_or_else(|| PipelineError::transient(&*operation, "the plan has no such track"))?;
        let directory = private_directory(&operation, work_dir)?;
        let selection = AudioSelection { info: &plan.info, index: audio.track.index, seek_seconds: None };
        let media_seconds = plan.info.duration().as_secs_f64();
        // The beginning of the sound is ready long before the first pictures, so those come first.
        let pipeline = self.for_beginning_of(plan);
        let feed = pipeline.audio_feed(source, selection, directory.path(), media_seconds);
        let mut arguments = feed.input.clone();
        // The standard output carries the samples for the meter instead.
        arguments.remove_option("-progress");
        arguments.option("-filter_complex", measured_graph(plan, &audio.track, &feed.graph(true)));
        aac_output(&mut arguments, plan, blocks_max(plan.info.duration()));
        arguments
            .option("-t", plan.info.duration().as_secs() + 2)
            .words("-map [levels] -flush_packets 0 -f f32le pipe:1");
        let invocation = pipeline.ffmpeg_run(None, arguments, directory.path(), media_seconds);
        let mut meter = Meter::default();
        let mut sink = |piece: &[u8]| {
            let measured_ms = meter.push(piece) as u64 * 1000 / u64::from(BLOCKS_PER_SECOND);
            progress(fraction(measured_ms, plan.info.duration_ms()));
            Ok(true)
        };
        let ended = CancellationToken::new();
        let encoding = async {
            let outcome = run_with_feed(&feed.invocation, &invocation, cancel, &mut sink).await;
            ended.cancel();
            outcome.map(drop).map_err(|error| match error {
                RunError::Failed { stderr, .. } if blames_track(&stderr) => {
                    E::from(PipelineError::UnusableAudio { position, detail: user_message(&stderr) })
                }
                other => E::from(other.for_operation(&operation)),
            })
        };
        let segmenter = AudioSegmenter::new(plan, audio, directory.path())?;
        tokio::try_join!(encoding, deliver_segments(segmenter, source, &ended, on_segments))?;
        Ok(judge(plan, &audio.track, &meter.into_levels()))
    }
}

/// Adds the options that encode the graph's output `a0` into [`ENCODER_FILE`].
pub(crate) fn aac_output(arguments: &mut Arguments, plan: &Plan, blocks_max: u64) {
    if plan.tuning.is_some() {
        // According to ffmpeg's manual, it is only worse below 64 kb/s.
        arguments.words("-aac_coder fast");
    }
    arguments
        .words("-map [a0] -c:a aac -profile:a aac_low")
        .option("-b:a", plan.audio_bps())
        .option("-frames:a", blocks_max)
        .words("-map_metadata -1 -map_chapters -1 -fflags +bitexact")
        .words("-movflags +empty_moov+default_base_moof+skip_trailer -frag_duration 4000000 -f mp4")
        .word(ENCODER_FILE);
}

/// The number of blocks at which encoding stops if the filter graph does not end: at least one second after the video.
fn blocks_max(duration: Duration) -> u64 {
    (duration.as_secs() + 2) * u64::from(SAMPLE_RATE) / u64::from(BLOCK_SAMPLES)
}

/// Passes segments to `on_segments` as they become complete, and the remaining ones when the encoder has ended.
async fn deliver_segments<'a, E: From<PipelineError>>(
    mut segmenter: AudioSegmenter,
    source: &Source,
    ended: &CancellationToken,
    on_segments: impl Fn(RenditionOutput) -> BoxFuture<'a, Result<(), E>>,
) -> Result<(), E> {
    let mut pause = FIRST_CHECK_INTERVAL;
    loop {
        // Cancel safe: both branches only wait.
        let is_last = tokio::select! {
            () = ended.cancelled() => true,
            () = tokio::time::sleep(pause) => false,
        };
        let operation = format!("cut {} into segments", segmenter.name);
        let task = move || segmenter.cut(is_last).map(|output| (segmenter, output));
        let cut =
            tokio::task::spawn_blocking(task).await.map_err(|error| PipelineError::transient(&*operation, error))?;
        let output;
        (segmenter, output) = cut.map_err(|error| PipelineError::transient(&*operation, error))?;
        if source.is_broken() {
            // Reading the source failed, so the last decoded block may be incomplete.
            return Err(RunError::SourceBroken.for_operation(&operation).into());
        }
        if let Some(output) = output {
            let files: Vec<PathBuf> = output.segments.iter().map(|segment| segment.path.clone()).collect();
            on_segments(output).await?;
            for file in files {
                tokio::fs::remove_file(file).await.map_err(|error| PipelineError::transient(&*operation, error))?;
            }
            pause = CHECK_INTERVAL;
        }
        if is_last {
            return Ok(());
        }
    }
}

/// Cuts a track into segments while it is being encoded.
struct AudioSegmenter {
    name: RenditionName,
    path: PathBuf,
    folder: PathBuf,
    /// The start time of each video segment, and the end of the last one.
    boundaries_seconds: Vec<f64>,
    track: Option<FragmentedTrack>,
    /// The number of segments written so far.
    written: usize,
}

impl AudioSegmenter {
    fn new(plan: &Plan, audio: &AudioPlan, directory: &Path) -> Result<Self, PipelineError> {
        let folder = directory.join(audio.name.as_str());
        std::fs::create_dir(&folder)
            .map_err(|error| PipelineError::transient("create a directory for audio", error))?;
        Ok(Self {
            name: audio.name.clone(),
            path: directory.join(ENCODER_FILE),
            folder,
            boundaries_seconds: plan.boundaries_seconds(),
            track: None,
            written: 0,
        })
    }

    /// Cuts the segments that have become complete. If `is_last` is set, cuts all remaining ones.
    fn cut(&mut self, is_last: bool) -> Result<Option<RenditionOutput>, FragmentError> {
        match &mut self.track {
            Some(track) => track.read_new_boxes()?,
            None => self.track = FragmentedTrack::open_growing(&self.path)?,
        }
        let track = match &mut self.track {
            Some(track) => track,
            None if is_last => return Err(unexpected("no moov")),
            None => return Ok(None),
        };
        if track.timescale != SAMPLE_RATE {
            return Err(unexpected(format!("a timescale of {}", track.timescale)));
        }
        let available = track.samples.len().saturating_sub(PRIMING_BLOCKS);
        let boundaries = block_boundaries(&self.boundaries_seconds, if is_last { available } else { usize::MAX });
        let ranges = boundaries.windows(2).map(|pair| pair[0]..pair[1]);
        let mut segments = Vec::new();
        for (number, range) in (1..).zip(ranges).skip(self.written).take_while(|(_, range)| range.end <= available) {
            let start_ticks = range.start as u64 * u64::from(BLOCK_SAMPLES);
            let samples = range.start + PRIMING_BLOCKS..range.end + PRIMING_BLOCKS;
            segments.push(write_file(track, &self.folder, samples, number, start_ticks, BLOCK_SAMPLES)?);
        }
        self.written += segments.len();
        let is_empty = segments.is_empty();
        let output = RenditionOutput::of(track, self.name.clone(), segments);
        Ok((!is_empty).then_some(output))
    }
}
