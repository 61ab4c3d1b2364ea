//! Decodes pieces of a stored audio rendition, and runs the speech engine on them in the sandbox.
//!
//! The engine is a program of its own, so a crash costs one attempt, and `web-svc` builds without a C++ compiler.

use std::{
    fs::File,
    ops::Range,
    path::{Path, PathBuf},
    time::Duration,
};

use bytes::Bytes;
use serde::{Deserialize, de::DeserializeOwned};
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;
use triton_api::Language;

use crate::{
    Pipeline, PipelineError, Track,
    captions::Word,
    ffmpeg::{
        command::Arguments,
        runner::{self, RunError, private_directory},
    },
};

/// The audio that the engine gets to find the end of one piece.
pub const AUDIO_MS_MAX: u64 = 120_000;
/// The length of the shortest piece. It guarantees that a transcription ends.
const PIECE_MS_MIN: u64 = 1000;
/// The first block of AAC needs the one before it.
const LEAD_MS: u64 = 100;
/// The engine reads one channel with 16,000 samples of two bytes per second.
pub(crate) const BYTES_PER_MS: u64 = 32;
/// The processor time after which a run counts as hanging. The largest model needs a minute on a fast processor.
const RUN_TIME_MAX: Duration = Duration::from_secs(30 * 60);
const ANSWER_BYTES_MAX: usize = 1 << 20;
/// More threads spend their time waiting for each other.
const THREADS_MAX: u32 = 8;
/// The exit codes for a damaged model and for an unsuitable processor.
const UNUSABLE: [i32; 2] = [3, 4];

const SEGMENTS_FILE: &str = "audio.mp4";
const AUDIO_FILE: &str = "audio.pcm";
/// The difference of the two channels.
const DIFFERENCE_FILE: &str = "difference.pcm";
const DECODING: &str = "decode the stored audio";
const RECOGNITION: &str = "speech recognition";

/// The program `triton-speech` with a model.
#[derive(Debug, Clone)]
pub struct Engine {
    pub program: PathBuf,
    /// The converted model.
    pub model: PathBuf,
    /// The memory that one run needs.
    pub memory_mib: u32,
}

/// Decoded audio in a private directory, which is deleted with this value.
#[derive(Debug)]
pub struct Audio {
    directory: TempDir,
    len_ms: u64,
}

impl Audio {
    /// The samples, each of two bytes with the lower one first.
    pub(crate) async fn read(&self) -> Result<Vec<u8>, PipelineError> {
        let samples = tokio::fs::read(self.directory.path().join(AUDIO_FILE)).await;
        samples.map_err(|error| PipelineError::transient(DECODING, error))
    }
}

/// The end of a piece.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cut {
    /// The length of the piece. `None` if it reaches the end of the video.
    pub len_ms: Option<u64>,
    /// The language, if it was asked for and somebody speaks in the piece.
    pub language: Option<Language>,
}

#[derive(Deserialize)]
struct CutAnswer {
    end_ms: Option<u64>,
    language: Option<String>,
}

#[derive(Deserialize)]
struct WordsAnswer {
    words: Vec<Word>,
}

/// The numbers of the segments that contain this part of a track, and the start of the first one.
pub fn segments_of(track: &Track, part_ms: &Range<u64>) -> (Vec<u32>, u64) {
    let (mut numbers, mut first_ms, mut ticks) = (Vec::new(), None, 0);
    let ms = |ticks: u64| ticks * 1000 / u64::from(track.timescale.max(1));
    for segment in &track.segments {
        let start_ms = ms(ticks);
        ticks += segment.duration_ticks;
        if ms(ticks) + LEAD_MS > part_ms.start && start_ms < part_ms.end {
            numbers.push(segment.number);
            first_ms.get_or_insert(start_ms);
        }
    }
    (numbers, first_ms.unwrap_or(part_ms.start))
}

impl Pipeline {
    /// Decodes a part of these segments, of which the first one is the init segment. The times count from their start.
    pub async fn decode_for_speech(
        &self,
        segments: &[Bytes],
        part_ms: Range<u64>,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Audio, PipelineError> {
        self.in_background().decode_mono(segments, part_ms, work_dir, cancel).await
    }

    /// Like [`Self::decode_for_speech`], for people who wait.
    pub(crate) async fn decode_mono(
        &self,
        segments: &[Bytes],
        part_ms: Range<u64>,
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Audio, PipelineError> {
        let directory = private_directory(DECODING, work_dir)?;
        let failed = |error| PipelineError::transient(DECODING, error);
        tokio::fs::write(directory.path().join(SEGMENTS_FILE), segments.concat()).await.map_err(failed)?;
        let mut arguments = self.ffmpeg_local_input(SEGMENTS_FILE);
        let filters = format!("asetpts=N/SR/TB,atrim=start={}ms:end={}ms", part_ms.start, part_ms.end);
        let difference = format!("{filters},aformat=channel_layouts=stereo,pan=mono|c0=0.5*c0-0.5*c1");
        for (filters, file) in [(filters, AUDIO_FILE), (difference, DIFFERENCE_FILE)] {
            arguments.option("-af", filters).words("-ac 1 -ar 16000 -f s16le").word(file);
        }
        let invocation = self.ffmpeg_run(None, arguments, directory.path(), 0.0);
        runner::run(&invocation, cancel, &mut |_: &[u8]| Ok(true))
            .await
            .map_err(|error| error.for_operation(DECODING))?;
        let [sum, difference] = [AUDIO_FILE, DIFFERENCE_FILE].map(|file| directory.path().join(file));
        // A wrong cable inverts one channel. People still hear everything, but the sum is silent.
        if loudness(&difference).await.map_err(failed)? > 3 * loudness(&sum).await.map_err(failed)? {
            tokio::fs::rename(difference, &sum).await.map_err(failed)?;
        }
        let len_ms = tokio::fs::metadata(sum).await.map_err(failed)?.len() / BYTES_PER_MS;
        Ok(Audio { directory, len_ms })
    }

    /// Finds the pause at which the first piece of the audio ends. `is_last` says that the video ends with the audio.
    ///
    /// # Errors
    /// [`PipelineError::Environment`] if the engine or its model is unusable.
    pub async fn cut_speech(
        &self,
        engine: &Engine,
        audio: &Audio,
        is_last: bool,
        detects_language: bool,
        cancel: &CancellationToken,
    ) -> Result<Cut, PipelineError> {
        let mut arguments = Arguments::default();
        arguments.word("cut").word(AUDIO_FILE).words(if is_last { "--last" } else { "" });
        if detects_language {
            arguments.word("--detect-language").option("--threads", self.speech_threads());
        }
        let CutAnswer { end_ms, language } = self.run_engine(engine, audio, arguments, cancel).await?;
        let end_ms = end_ms.or((!is_last).then_some(audio.len_ms));
        let language = language.map(|code| if code == "jw" { "jv".parse() } else { code.parse() }).transpose();
        Ok(Cut {
            len_ms: end_ms.map(|end_ms| end_ms.clamp(PIECE_MS_MIN, AUDIO_MS_MAX)),
            language: language.map_err(|error| PipelineError::transient(RECOGNITION, error))?,
        })
    }

    /// Returns the words in the first `len_ms` of the audio.
    ///
    /// # Errors
    /// [`PipelineError::Environment`] if the engine or its model is unusable.
    pub async fn transcribe(
        &self,
        engine: &Engine,
        audio: Audio,
        len_ms: u64,
        language: &Language,
        cancel: &CancellationToken,
    ) -> Result<Vec<Word>, PipelineError> {
        let shorten = async {
            let file = tokio::fs::File::options().write(true).open(audio.directory.path().join(AUDIO_FILE)).await?;
            file.set_len(len_ms.min(audio.len_ms) * BYTES_PER_MS).await
        };
        shorten.await.map_err(|error| PipelineError::transient(RECOGNITION, error))?;
        // Whisper has its own code for Javanese.
        let code = if language.as_str() == "jv" { "jw" } else { language.as_str() };
        let mut arguments = Arguments::default();
        arguments
            .word("transcribe")
            .word(AUDIO_FILE)
            .option("--language", code)
            .option("--threads", self.speech_threads());
        Ok(self.run_engine::<WordsAnswer>(engine, &audio, arguments, cancel).await?.words)
    }

    /// ffmpeg gets three threads for two cores. The engine's threads wait actively, so each needs a core of its own.
    fn speech_threads(&self) -> u32 {
        (self.settings.threads * 2 / 3).clamp(1, THREADS_MAX)
    }

    async fn run_engine<T: DeserializeOwned>(
        &self,
        engine: &Engine,
        audio: &Audio,
        arguments: Arguments,
        cancel: &CancellationToken,
    ) -> Result<T, PipelineError> {
        let _memory = self.encoding_memory.acquire(engine.memory_mib, false, cancel).await?;
        // As its standard input, the engine can read the model without any right to the data directory.
        let model = File::open(&engine.model)
            .map_err(|error| PipelineError::Environment(format!("{}: {error}", engine.model.display())))?;
        let directory = Some(audio.directory.path());
        let mut invocation =
            self.in_background().sandboxed_run(&engine.program, None, arguments, directory, RUN_TIME_MAX);
        invocation.stall_time_max = RUN_TIME_MAX;
        match runner::capture_with_input(model.into(), &invocation, cancel, ANSWER_BYTES_MAX).await {
            Ok((answer, _)) => {
                serde_json::from_slice(&answer).map_err(|error| PipelineError::transient(RECOGNITION, error))
            }
            Err(RunError::Failed { status, stderr }) if status.code().is_some_and(|code| UNUSABLE.contains(&code)) => {
                Err(PipelineError::Environment(stderr))
            }
            Err(error) => Err(error.for_operation(RECOGNITION)),
        }
    }
}

/// The sum of the amplitudes of some samples.
async fn loudness(file: &Path) -> std::io::Result<u64> {
    let bytes = tokio::fs::read(file).await?;
    Ok(bytes.as_chunks().0.iter().step_by(13).map(|sample| u64::from(i16::from_le_bytes(*sample).unsigned_abs())).sum())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::package::presentation::tests::track;

    #[test]
    fn part_includes_the_segment_with_the_block_before_it() {
        let track = track("audio-0", "mp4a", 48_000, &[(192_000, 1); 5]);
        assert_eq!(segments_of(&track, &(0..4000)), (vec![1], 0));
        assert_eq!(segments_of(&track, &(8000..12_001)), (vec![2, 3, 4], 4000));
        assert_eq!(segments_of(&track, &(9000..90_000)), (vec![3, 4, 5], 8000));
        assert_eq!(segments_of(&track, &(21_000..22_000)), (vec![], 21_000));
    }
}
