//! Encodes a piece of early audio. Its blocks have the same times as those of the whole track, so players can mix both.

use std::path::Path;

use tempfile::TempDir;
use tokio_util::sync::CancellationToken;
use triton_media_plan::{BLOCK_SAMPLES, EarlyPiece, EarlyTrack, Plan, SAMPLE_RATE};

use crate::{
    Pipeline,
    encode::{
        audio_track::{ENCODER_FILE, PRIMING_BLOCKS, aac_output},
        encoded::{Encoded, RenditionOutput},
        filters::endless_audio,
        segmenter::write_file,
        uniform_audio::{AudioSelection, run_with_feed},
    },
    error::PipelineError,
    ffmpeg::{command::ProgressReader, runner::private_directory},
    package::fragment::{FragmentError, FragmentedTrack},
    probe::source::Source,
};

/// The blocks that are encoded before and after a piece, and then dropped. Blocks of AAC overlap, so a hard edge would click.
const MARGIN_BLOCKS: usize = 8;

impl Pipeline {
    /// Encodes a piece of early audio, as files below a new private directory in `work_dir`.
    ///
    /// # Errors
    /// [`PipelineError::Transient`] for every failure; [`PipelineError::Cancelled`] after `cancel`.
    ///
    /// # Cancel safety
    /// Dropping the future kills ffmpeg and removes the files.
    pub async fn encode_early_audio(
        &self,
        plan: &Plan,
        piece: EarlyPiece,
        source: &Source,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Encoded, PipelineError> {
        let operation = format!("encode early audio from segment {}", piece.first);
        let unplanned = || PipelineError::transient(&*operation, "the plan has no such piece");
        let EarlyTrack::Audio(position) = piece.track else { return Err(unplanned()) };
        let audio = plan.audio.get(usize::from(position)).ok_or_else(unplanned)?;
        let positions = piece.positions();
        let blocks = plan.audio_blocks().get(positions.start..=positions.end).ok_or_else(unplanned)?.to_vec();
        let first_block = blocks[0].saturating_sub(MARGIN_BLOCKS);
        let end_block = blocks[blocks.len() - 1] + MARGIN_BLOCKS;

        let directory = private_directory(&operation, work_dir)?;
        let after_preroll = seconds(first_block) - plan.info.demuxer.preroll_seconds();
        let seek_seconds = (after_preroll > 0.0).then(|| plan.info.video.start.seconds() + after_preroll);
        let selection = AudioSelection { info: &plan.info, index: audio.track.index, seek_seconds };
        let media_seconds = seconds(end_block - first_block);
        let feed = self.audio_feed(source, selection, directory.path(), media_seconds);
        let mut arguments = feed.input.clone();
        let endless = endless_audio(plan, &audio.track, &feed.graph(seek_seconds.is_none()), SAMPLE_RATE);
        arguments.option("-filter_complex", piece_graph(&endless, first_block, end_block));
        aac_output(&mut arguments, plan, (end_block - first_block + MARGIN_BLOCKS) as u64);
        let invocation = self.ffmpeg_run(None, arguments, directory.path(), media_seconds);
        let mut reader = ProgressReader::default();
        let mut sink = |output: &[u8]| Ok(reader.push(output));
        let outcome = run_with_feed(&feed.invocation, &invocation, cancel, &mut sink).await;
        outcome.map_err(|error| error.for_operation(&operation))?;

        let cut = tokio::task::spawn_blocking(move || cut(directory, piece, &blocks, first_block)).await;
        let cut = cut.map_err(|error| PipelineError::transient(&*operation, error))?;
        cut.map_err(|error| PipelineError::transient(operation, error))
    }
}

#[expect(clippy::cast_precision_loss, reason = "12 hours have two million blocks")]
fn seconds(blocks: usize) -> f64 {
    blocks as f64 * f64::from(BLOCK_SAMPLES) / f64::from(SAMPLE_RATE)
}

/// Builds the graph of the audio between two blocks, labelled `a0`. Silence fills the parts that the source lacks.
fn piece_graph(audio: &str, first_block: usize, end_block: usize) -> String {
    let start = first_block as u64 * u64::from(BLOCK_SAMPLES);
    let samples = (end_block - first_block) as u64 * u64::from(BLOCK_SAMPLES);
    format!(
        "{audio},asettb=1/{SAMPLE_RATE},atrim=start_pts={start},asetpts=PTS-{start},\
         aresample={SAMPLE_RATE}:async=1:first_pts=0,atrim=end_sample={samples}[a0]"
    )
}

/// Cuts the encoder's file, which begins with `first_block`, at the given blocks.
fn cut(directory: TempDir, piece: EarlyPiece, blocks: &[usize], first_block: usize) -> Result<Encoded, FragmentError> {
    let mut track = FragmentedTrack::open(&directory.path().join(ENCODER_FILE))?;
    let sample = |block: usize| block - first_block + PRIMING_BLOCKS;
    let mut segments = Vec::new();
    for (number, pair) in piece.numbers().zip(blocks.windows(2)) {
        let start_ticks = pair[0] as u64 * u64::from(BLOCK_SAMPLES);
        let samples = sample(pair[0])..sample(pair[1]);
        segments.push(write_file(&mut track, directory.path(), samples, number, start_ticks, BLOCK_SAMPLES)?);
    }
    let renditions = vec![RenditionOutput::of(&track, piece.track.rendition(), segments)];
    Ok(Encoded { renditions, source_ended: false, directory })
}
