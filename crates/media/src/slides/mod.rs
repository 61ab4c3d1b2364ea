//! Finds the slides in the stored renditions of a video, and reads their text with tesseract in the sandbox.
//!
//! `still_pictures` looks at small samples of the smallest rendition. Only one frame of each still picture is decoded in full
//! and read, twice if `unread_ink` finds more. `deck` keeps those that have text.

mod deck;
mod recognized_text;
mod still_pictures;
mod unread_ink;

use std::{ops::Range, path::Path, time::Duration};

use bytes::Bytes;
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;

use self::{
    recognized_text::RecognizedText,
    still_pictures::{HEIGHT, WIDTH, still_pictures},
    unread_ink::{INK_FILTERS, without_words},
};
use crate::{
    Pipeline, PipelineError,
    encode::video_input::InputContext,
    ffmpeg::{
        command::Arguments,
        runner::{self, private_directory},
    },
};

pub use deck::{DECK_BYTES_MAX, Deck, StoredSlide, sentences, stored_slides};

/// The length of the part of a video that one job examines.
pub const PIECE_MS: u64 = 300_000;
const SAMPLE_MS: u64 = 1000;
/// With English first, tesseract drops the dots of umlauts.
const LANGUAGES: [&str; 2] = ["deu", "eng"];
/// A slide takes about a second.
const RUN_TIME_MAX: Duration = Duration::from_secs(60);
const ANSWER_BYTES_MAX: usize = 4 << 20;

const OPERATION: &str = "read the slides";
const VIDEO_FILE: &str = "video.mp4";
const SAMPLES_FILE: &str = "samples.gray";
const FRAME_FILE: &str = "frame.pgm";
const INK_FILE: &str = "ink.pgm";
const REST_FILE: &str = "rest.pgm";

/// The program tesseract, which has run in the sandbox of this machine.
#[derive(Debug, Clone)]
pub struct Tesseract {
    /// Its argument for the languages that are installed.
    languages: String,
}

/// Consecutive segments of a rendition, after its init segment.
#[derive(Debug)]
pub struct Footage {
    pub content: Vec<u8>,
    /// The time of its first frame in the video.
    pub start_ms: u64,
}

/// A still picture, which is a slide if it has text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Candidate {
    pub shown_ms: Range<u64>,
    /// A time at which it is complete.
    pub frame_ms: u64,
    is_dark: bool,
    bar_pixels: usize,
}

/// The start of the piece after the one at `start_ms`. A late candidate that is still on screen moves to that piece, so that it
/// is read only once.
pub fn next_piece_ms(start_ms: u64, candidates: &mut Vec<Candidate>) -> u64 {
    let overlap_ms = start_ms + PIECE_MS - SAMPLE_MS;
    let open =
        candidates.pop_if(|last| last.shown_ms.end > overlap_ms && last.shown_ms.start > start_ms + PIECE_MS / 2);
    open.map_or(overlap_ms, |last| last.shown_ms.start)
}

impl Pipeline {
    /// Checks that tesseract runs, and knows English or German.
    pub async fn find_tesseract(&self) -> Result<Tesseract, PipelineError> {
        let listed = self.run_tesseract("--list-langs", None, &CancellationToken::new()).await?;
        let known: Vec<_> = LANGUAGES.into_iter().filter(|one| listed.lines().any(|line| line == *one)).collect();
        if known.is_empty() {
            return Err(PipelineError::Environment("tesseract knows neither English nor German".to_owned()));
        }
        Ok(Tesseract { languages: known.join("+") })
    }

    /// The still pictures in a part of the video.
    pub async fn find_slides(
        &self,
        footage: Footage,
        part_ms: Range<u64>,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Vec<Candidate>, PipelineError> {
        let filters = format!("{},scale={WIDTH}:{HEIGHT}:flags=area,format=gray", footage.samples_from(part_ms.start));
        let directory = footage.write(work_dir).await?;
        let mut arguments = self.common_arguments();
        // No other frame depends on the skipped ones, and a neighbour serves as a sample just as well.
        arguments.words("-protocol_whitelist file -threads 1 -skip_frame noref -f mov -i").word(VIDEO_FILE);
        arguments.option("-vf", filters).option("-frames:v", (part_ms.end - part_ms.start).div_ceil(SAMPLE_MS));
        arguments.words("-f rawvideo").word(SAMPLES_FILE);
        let invocation = self.in_background().ffmpeg_run(None, arguments, directory.path(), 0.0);
        let ran = runner::run(&invocation, cancel, &mut |_: &[u8]| Ok(true)).await;
        ran.map_err(|error| error.for_operation(OPERATION))?;
        let samples = tokio::fs::read(directory.path().join(SAMPLES_FILE)).await.map_err(failed)?;
        let pictures = tokio::task::spawn_blocking(move || still_pictures(&samples)).await.map_err(failed)?;
        let ms = |sample: usize| part_ms.end.min(part_ms.start + sample as u64 * SAMPLE_MS);
        let candidates = pictures.into_iter().map(|picture| Candidate {
            shown_ms: ms(picture.seconds.start)..ms(picture.seconds.end),
            frame_ms: ms(picture.complete_at) + SAMPLE_MS / 2,
            is_dark: picture.is_dark,
            bar_pixels: picture.bar_pixels,
        });
        Ok(candidates.collect())
    }

    /// The text of a candidate, which may be empty, and its picture as a small JPEG.
    pub async fn read_slide(
        &self,
        tesseract: &Tesseract,
        footage: Footage,
        candidate: &Candidate,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<(String, Bytes), PipelineError> {
        // tesseract would read each line of light text twice.
        let negate = if candidate.is_dark { ",negate" } else { "" };
        // Beside black bars, it would take gray and coloured text for paper.
        let crop = format!("crop=iw*{}/{WIDTH}:ih", WIDTH - 2 * candidate.bar_pixels);
        let graph = format!(
            "[0:v]{},split[large][small];\
             [large]scale='iw*clip(max(iw,ih),1280,1920)/max(iw,ih)':-1,{crop},format=gray{negate},split[text][gray];\
             [gray]{INK_FILTERS}[ink];\
             [small]scale='iw*480/max(480,max(iw,ih))':-1:out_color_matrix=bt601:out_range=pc,format=yuvj420p[v0]",
            footage.samples_from(candidate.frame_ms)
        );
        let (directory, pipeline) = (footage.write(work_dir).await?, self.in_background());
        let mut arguments = self.ffmpeg_local_input(VIDEO_FILE);
        arguments.option("-filter_complex", graph);
        for (output, file) in [("[text]", FRAME_FILE), ("[ink]", INK_FILE)] {
            arguments.option("-map", output).words("-frames:v 1 -f image2 -update 1").word(file);
        }
        let picture = pipeline.render_jpeg(arguments, InputContext::default(), directory.path(), 0.0, cancel).await;
        let picture = picture.map_err(|error| error.for_operation(OPERATION))?;
        Ok((pipeline.read_text(tesseract, directory.path(), cancel).await?, picture))
    }

    async fn read_text(
        &self,
        tesseract: &Tesseract,
        directory: &Path,
        cancel: &CancellationToken,
    ) -> Result<String, PipelineError> {
        let words = |file| format!("{file} - -l {} --dpi 150 -c tessedit_create_tsv=1", tesseract.languages);
        let table = self.run_tesseract(&words(FRAME_FILE), Some(directory), cancel).await?;
        let mut recognized = RecognizedText::of_table(&table);
        let ink = tokio::fs::read(directory.join(INK_FILE)).await.map_err(failed)?;
        let areas = recognized.areas();
        if let Some(rest) = tokio::task::spawn_blocking(move || without_words(ink, &areas)).await.map_err(failed)? {
            tokio::fs::write(directory.join(REST_FILE), rest).await.map_err(failed)?;
            match self.run_tesseract(&words(REST_FILE), Some(directory), cancel).await {
                Ok(table) => recognized.add(RecognizedText::of_table(&table)),
                Err(PipelineError::Cancelled) => return Err(PipelineError::Cancelled),
                Err(error) => tracing::info!(%error, "cannot read a slide a second time, so the first reading counts"),
            }
        }
        Ok(recognized.text())
    }

    async fn run_tesseract(
        &self,
        words: &str,
        directory: Option<&Path>,
        cancel: &CancellationToken,
    ) -> Result<String, PipelineError> {
        let mut arguments = Arguments::default();
        arguments.words(words);
        let invocation = self.sandboxed_run(Path::new("tesseract"), None, arguments, directory, RUN_TIME_MAX);
        let ran = Box::pin(runner::capture(&invocation, cancel, ANSWER_BYTES_MAX)).await;
        let (answer, _) = ran.map_err(|error| error.for_operation("tesseract"))?;
        Ok(String::from_utf8_lossy(&answer).into_owned())
    }
}

impl Footage {
    /// The filters that keep the frame at this time, and one for each later second.
    fn samples_from(&self, first_ms: u64) -> String {
        let offset_ms = first_ms.saturating_sub(self.start_ms);
        format!("setpts=PTS-STARTPTS-{offset_ms}/1000/TB,fps=1:start_time=0:round=up")
    }

    async fn write(self, work_dir: &Path) -> Result<TempDir, PipelineError> {
        let directory = private_directory(OPERATION, work_dir)?;
        tokio::fs::write(directory.path().join(VIDEO_FILE), self.content).await.map_err(failed)?;
        Ok(directory)
    }
}

fn failed(error: impl ToString) -> PipelineError {
    PipelineError::transient(OPERATION, error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn next_piece_takes_over_only_a_late_slide_that_is_still_on_screen() {
        for (shown_ms, expected) in
            [(550_000..600_000, (550_000, 0)), (550_000..590_000, (599_000, 1)), (300_000..600_000, (599_000, 1))]
        {
            let mut candidates = vec![Candidate { shown_ms, frame_ms: 0, is_dark: false, bar_pixels: 0 }];
            assert_eq!((next_piece_ms(300_000, &mut candidates), candidates.len()), expected);
        }
    }
}
