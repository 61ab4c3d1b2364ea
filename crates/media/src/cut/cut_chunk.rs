//! Makes one chunk of a cut generation: copies the whole segments, encodes the frames beside the cuts, and joins both.

use std::{
    collections::HashMap,
    io::Write as _,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use tokio_util::sync::CancellationToken;
use triton_media_plan::{
    Chunk, FrameRate, Grid, INIT_FILE, Plan, Presentation, RenditionName, Run, Rung, runs, segment_file,
};

use crate::{
    Encoded, Pipeline, PipelineError, RenditionOutput, Source,
    encode::{
        segmenter::write_chunk,
        video_encoder::{EncodeTask, Encoder},
    },
    ffmpeg::runner::private_directory,
    package::fragment::{FragmentError, FragmentedTrack, total_ticks, unexpected},
};

const OPERATION: &str = "cut a chunk";

/// The generation without cuts.
#[derive(Debug)]
pub struct UncutSegments<'a, F> {
    pub presentation: &'a Presentation,
    /// Reads a file of a rendition.
    pub read: F,
}

/// The init segment and the runs of one rendition, collected in one file.
struct Joined {
    init: Bytes,
    path: PathBuf,
    file: std::fs::File,
}

/// The renditions of a chunk while their runs arrive.
struct Collector<'a> {
    directory: &'a Path,
    renditions: HashMap<RenditionName, Joined>,
}

impl Pipeline {
    /// Like [`Pipeline::encode_chunk`] or, with `is_extra`, [`Pipeline::encode_extra`], for a plan with cuts.
    ///
    /// # Errors
    /// Also the errors of `uncut`, and [`PipelineError::PassthroughFailed`] if new frames do not fit the copied ones.
    #[expect(clippy::too_many_arguments, reason = "the inputs and the directory of one encoding")]
    pub async fn cut_chunk<E: From<PipelineError>, R: Future<Output = Result<Bytes, E>>>(
        &self,
        plan: &Plan,
        chunk_index: u32,
        is_extra: bool,
        source: &Source,
        uncut: UncutSegments<'_, impl Fn(RenditionName, String) -> R>,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Encoded, E> {
        let found = plan.cut.as_ref().zip(plan.chunk(chunk_index));
        let (cut, chunk) = found.ok_or_else(|| PipelineError::transient(OPERATION, "the plan has no such chunk"))?;
        let encoder = if is_extra { Encoder::SvtAv1 } else { Encoder::X264 };
        let rungs = encoder.rungs(plan);
        let (copied, uncopied): (Vec<Rung>, Vec<Rung>) =
            rungs.iter().cloned().partition(|rung| cut.copied.contains(&rung.name));
        let directory = private_directory(OPERATION, work_dir)?;
        let mut collector = Collector { directory: directory.path(), renditions: HashMap::new() };
        for rung in &copied {
            collector.begin(&rung.name, &(uncut.read)(rung.name.clone(), INIT_FILE.to_owned()).await?)?;
        }
        // The runs count the frames of the original. Without a grid, none of them is taken for the open end of the video.
        let of_original = Plan { grid: Grid { chunks: Vec::new() }, ..plan.clone() };
        let runs = runs_of(chunk, runs(&cut.keep, &uncut.presentation.frame_boundaries()));
        let is_alike =
            |a: &Run, b: &Run| a.frames.end == b.frames.start && a.whole_segment.is_some() == b.whole_segment.is_some();
        for group in runs.chunk_by(is_alike) {
            let whole_segments: Vec<u32> = group.iter().filter_map(|run| run.whole_segment).collect();
            for rung in &copied {
                for number in &whole_segments {
                    collector.append(&rung.name, &(uncut.read)(rung.name.clone(), segment_file(*number)).await?)?;
                }
            }
            let rungs = if whole_segments.is_empty() { rungs } else { &uncopied };
            if !rungs.is_empty() {
                let task = EncodeTask { plan: &of_original, chunk: &chunk_of(group), encoder, rungs };
                let scratch = private_directory(OPERATION, work_dir)?;
                collector.add(&Box::pin(self.encode_rungs(task, source, scratch, &|_| {}, cancel)).await?)?;
            }
        }
        let joined = rungs
            .iter()
            .filter_map(|rung| Some((rung.name.clone(), collector.renditions.get(&rung.name)?.path.clone())));
        let (joined, chunk, rate) = (joined.collect::<Vec<_>>(), chunk.clone(), plan.info.video.frame_rate);
        let write = move || {
            let renditions = joined.into_iter().map(|(name, path)| segments(name, &path, &chunk, rate));
            Ok::<_, FragmentError>(Encoded {
                renditions: renditions.collect::<Result<_, _>>()?,
                source_ended: false,
                directory,
            })
        };
        Ok(tokio::task::spawn_blocking(write).await.map_err(failed)?.map_err(failed)?)
    }
}

impl Collector<'_> {
    fn begin(&mut self, name: &RenditionName, init: &Bytes) -> Result<(), PipelineError> {
        match self.renditions.get(name) {
            Some(joined) if joined.init == init => Ok(()),
            // This happens after an upgrade of ffmpeg.
            Some(_) => Err(PipelineError::PassthroughFailed(format!("the encoder has changed since {name} was made"))),
            None => {
                let path = self.directory.join(format!("{name}.mp4"));
                let file = std::fs::File::create_new(&path).map_err(failed)?;
                self.renditions.insert(name.clone(), Joined { init: init.clone(), path, file });
                self.append(name, init)
            }
        }
    }

    fn append(&mut self, name: &RenditionName, content: &[u8]) -> Result<(), PipelineError> {
        let joined = self.renditions.get_mut(name).ok_or_else(|| failed("a rendition has no init segment"))?;
        joined.file.write_all(content).map_err(failed)
    }

    fn add(&mut self, encoded: &Encoded) -> Result<(), PipelineError> {
        if encoded.source_ended {
            return Err(failed("the source has ended early"));
        }
        for output in &encoded.renditions {
            self.begin(&output.rendition, &output.init)?;
            for segment in &output.segments {
                self.append(&output.rendition, &std::fs::read(&segment.path).map_err(failed)?)?;
            }
        }
        Ok(())
    }
}

/// The runs that belong to a chunk of the cut video.
fn runs_of(chunk: &Chunk, mut runs: Vec<Run>) -> Vec<Run> {
    let (frames, mut end) = (chunk.start_frame..chunk.start_frame + chunk.frames(), 0);
    runs.retain(|run| {
        end += run.frame_count();
        frames.contains(&(end - run.frame_count()))
    });
    runs
}

/// Consecutive runs as a chunk of the original. Nobody waits to play it, so it is none of the urgent first chunks.
fn chunk_of(runs: &[Run]) -> Chunk {
    Chunk {
        index: Grid::BEGINNING_CHUNKS,
        start_frame: runs.first().map_or(0, |run| run.frames.start),
        first_segment: 1,
        segments: runs.iter().map(|run| u32::try_from(run.frame_count()).unwrap_or(u32::MAX)).collect(),
    }
}

/// Writes the frames of a joined file as the segments of the chunk.
fn segments(
    name: RenditionName,
    path: &Path,
    chunk: &Chunk,
    rate: FrameRate,
) -> Result<RenditionOutput, FragmentError> {
    let mut track = FragmentedTrack::open(path)?;
    let frames = total_ticks(&track.samples) / u64::from(rate.frame_ticks());
    if frames != chunk.frames() {
        return Err(unexpected(format!("{frames} frames instead of {}", chunk.frames())));
    }
    let folder = path.with_extension("");
    std::fs::create_dir(&folder)?;
    let segments = write_chunk(&mut track, &folder, chunk, rate)?;
    std::fs::remove_file(path)?;
    Ok(RenditionOutput {
        rendition: name,
        init: track.init,
        codecs: track.codecs,
        timescale: track.timescale,
        segments,
    })
}

fn failed(error: impl std::fmt::Display) -> PipelineError {
    PipelineError::transient(OPERATION, error)
}
