//! Asks the engines for the languages and the words of decoded audio.

use std::{
    fs::File,
    ops::Range,
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};

use bytes::Bytes;
use serde::{Deserialize, de::DeserializeOwned};
use tokio_util::sync::CancellationToken;
use triton_api::Language;
use triton_captions::Word;

use super::{
    AUDIO_MS_MAX, Audio, BYTES_PER_MS, EXIT_DAMAGED_MODEL, EXIT_UNSUPPORTED_PROCESSOR, Engine, Engines,
    audio::AUDIO_FILE,
    spans::{Part, joined, next_language, parakeet_knows, spans},
};
use crate::{
    Pipeline, PipelineError,
    ffmpeg::{
        command::Arguments,
        runner::{self, RunError},
    },
};

/// The length of the shortest piece. It guarantees that a transcription ends.
const PIECE_MS_MIN: u64 = 1000;
/// The processor time after which a run counts as hanging. The largest model needs a minute on a fast processor.
const RUN_TIME_MAX: Duration = Duration::from_secs(30 * 60);
const ANSWER_BYTES_MAX: usize = 1 << 20;
/// More threads spend their time waiting for each other.
const THREADS_MAX: u32 = 8;
/// Live captions come after the picture of their broadcast, but before the encoding of uploads.
const LIVE_NICENESS: i32 = 5;
/// Parakeet hears this much around a piece. Otherwise it would end a sentence at each cut.
const CONTEXT_MS: u64 = 1500;

const SPAN_FILE: &str = "span.pcm";
const RECOGNITION: &str = "speech recognition";

/// The engines, with the priority of one job or one broadcast.
///
/// Its methods fail with [`PipelineError::Environment`] if an engine or its model is unusable.
pub struct Recognizer {
    pipeline: Pipeline,
    engines: Engines,
    threads: u32,
    is_live: bool,
    work_dir: PathBuf,
    cancel: CancellationToken,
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
    language: Option<Language>,
}

#[derive(Deserialize)]
struct WordsAnswer {
    words: Vec<Word>,
}

#[derive(Deserialize)]
struct LanguagesAnswer {
    parts: Vec<Part>,
}

impl Pipeline {
    /// A recognizer for background work.
    pub fn recognizer(&self, engines: Engines, work_dir: &Path, cancel: &CancellationToken) -> Recognizer {
        // ffmpeg gets three threads for two cores. The engine's threads wait actively, so each needs a core of its own.
        let threads = (self.settings.threads * 2 / 3).clamp(1, THREADS_MAX);
        let pipeline = self.in_background();
        Recognizer { pipeline, engines, threads, is_live: false, work_dir: work_dir.to_owned(), cancel: cancel.clone() }
    }

    /// A recognizer for a broadcast. It leaves half of the cores to the picture.
    pub fn live_recognizer(&self, engines: Engines, work_dir: &Path, cancel: &CancellationToken) -> Recognizer {
        let mut recognizer = self.recognizer(engines, work_dir, cancel);
        recognizer.pipeline.settings.limits.niceness = LIVE_NICENESS;
        Recognizer { threads: (recognizer.threads / 2).max(1), is_live: true, ..recognizer }
    }
}

impl Recognizer {
    /// Decodes a part of these segments, of which the first one is the init segment. The times count from their start.
    pub async fn decode(&self, segments: &[Bytes], part_ms: Range<u64>) -> Result<Audio, PipelineError> {
        self.pipeline.decode_mono(segments, part_ms, &self.work_dir, &self.cancel).await
    }

    /// Finds the pause at which the first piece of the audio ends. `is_last` says that the video ends with the audio.
    pub async fn cut(&self, audio: &Audio, is_last: bool, detects_language: bool) -> Result<Cut, PipelineError> {
        let mut arguments = self.arguments("cut", AUDIO_FILE);
        arguments.words(if is_last { "--last" } else { "" });
        arguments.words(if detects_language { "--detect-language" } else { "" });
        let CutAnswer { end_ms, language } = self.run_whisper(audio, arguments).await?;
        let end_ms = end_ms.or((!is_last).then_some(audio.len_ms));
        Ok(Cut {
            len_ms: end_ms.map(|end_ms| end_ms.clamp(PIECE_MS_MIN, AUDIO_MS_MAX)),
            language: language.map(from_whisper),
        })
    }

    /// Returns true if Parakeet transcribes this language. Without a language, it returns true if there is Parakeet.
    pub fn uses_parakeet(&self, language: Option<&Language>) -> bool {
        self.engines.parakeet.is_some() && language.is_none_or(parakeet_knows)
    }

    /// The audio that [`Self::piece`] needs on each side of a piece.
    pub fn context_ms(&self, main: &Language) -> u64 {
        if self.uses_parakeet(Some(main)) { CONTEXT_MS } else { 0 }
    }

    /// The words of a piece of the audio, in the time of the piece. `main` is the language of the video.
    pub async fn piece(
        &self,
        audio: &Audio,
        piece_ms: Range<u64>,
        main: &Language,
    ) -> Result<Vec<Word>, PipelineError> {
        if !self.uses_parakeet(Some(main)) {
            return self.transcribe(audio, piece_ms, Some(main)).await;
        }
        let mut words = Vec::new();
        let mut spoken = Vec::new();
        for span in spans(&self.parts(audio).await?, main, audio.len_ms) {
            if !span.is_clear {
                // Only Whisper tells music from speech.
                let heard = self.transcribe_with_whisper(audio, span.range_ms.clone(), &span.language).await?;
                if !span.is_filled_by(heard.len()) {
                    words.extend(within_piece(heard, span.range_ms.start, &piece_ms));
                    continue;
                }
            }
            spoken.push(span);
        }
        for span in joined(spoken) {
            let heard = self.transcribe(audio, span.range_ms.clone(), Some(&span.language)).await?;
            words.extend(within_piece(heard, span.range_ms.start, &piece_ms));
        }
        words.sort_by_key(|word| word.start_ms);
        Ok(words)
    }

    /// The language at the end of the audio. In doubt, it is the one that is `known` from earlier audio.
    pub async fn language(&self, audio: &Audio, known: Option<Language>) -> Result<Option<Language>, PipelineError> {
        Ok(self.parts(audio).await?.into_iter().fold(known, next_language))
    }

    /// The words of a span in one language, in the time of the span. Without a language, only Parakeet finds any.
    pub async fn transcribe(
        &self,
        audio: &Audio,
        span_ms: Range<u64>,
        language: Option<&Language>,
    ) -> Result<Vec<Word>, PipelineError> {
        match (&self.engines.parakeet, language) {
            (Some(parakeet), _) if self.uses_parakeet(language) => {
                write_span(audio, span_ms).await?;
                let mut arguments = self.arguments("transcribe", SPAN_FILE);
                arguments.word("--model").word(&parakeet.model);
                Ok(self.run::<WordsAnswer>(parakeet, Stdio::null(), audio, arguments).await?.words)
            }
            (_, Some(language)) => self.transcribe_with_whisper(audio, span_ms, language).await,
            (_, None) => Ok(Vec::new()),
        }
    }

    async fn transcribe_with_whisper(
        &self,
        audio: &Audio,
        span_ms: Range<u64>,
        language: &Language,
    ) -> Result<Vec<Word>, PipelineError> {
        write_span(audio, span_ms).await?;
        let mut arguments = self.arguments("transcribe", SPAN_FILE);
        arguments.option("--language", for_whisper(language));
        Ok(self.run_whisper::<WordsAnswer>(audio, arguments).await?.words)
    }

    async fn parts(&self, audio: &Audio) -> Result<Vec<Part>, PipelineError> {
        let LanguagesAnswer { parts } = self.run_whisper(audio, self.arguments("languages", AUDIO_FILE)).await?;
        Ok(parts.into_iter().map(|part| Part { language: from_whisper(part.language), ..part }).collect())
    }

    fn arguments(&self, command: &str, audio_file: &str) -> Arguments {
        let mut arguments = Arguments::default();
        arguments.word(command).word(audio_file).option("--threads", self.threads);
        arguments
    }

    async fn run_whisper<T: DeserializeOwned>(&self, audio: &Audio, arguments: Arguments) -> Result<T, PipelineError> {
        let whisper = &self.engines.whisper;
        let model = File::open(&whisper.model)
            .map_err(|error| PipelineError::Environment(format!("{}: {error}", whisper.model.display())))?;
        self.run(whisper, model.into(), audio, arguments).await
    }

    async fn run<T: DeserializeOwned>(
        &self,
        engine: &Engine,
        input: Stdio,
        audio: &Audio,
        arguments: Arguments,
    ) -> Result<T, PipelineError> {
        let _memory = self.pipeline.encoding_memory.acquire(engine.memory_mib, self.is_live, &self.cancel).await?;
        let model = std::slice::from_ref(&engine.model);
        let directory = Some(audio.directory.path());
        let mut invocation =
            self.pipeline.sandboxed_run_reading(model, &engine.program, None, arguments, directory, RUN_TIME_MAX);
        invocation.stall_time_max = RUN_TIME_MAX;
        match runner::capture_with_input(input, &invocation, &self.cancel, ANSWER_BYTES_MAX).await {
            Ok((answer, _)) => {
                serde_json::from_slice(&answer).map_err(|error| PipelineError::transient(RECOGNITION, error))
            }
            Err(RunError::Failed { status, stderr })
                if matches!(status.code(), Some(EXIT_DAMAGED_MODEL | EXIT_UNSUPPORTED_PROCESSOR)) =>
            {
                Err(PipelineError::Environment(stderr))
            }
            Err(error) => Err(error.for_operation(RECOGNITION)),
        }
    }
}

/// Keeps those words of a span that have their middle in the piece, and moves them to its time.
fn within_piece(words: Vec<Word>, span_start_ms: u64, piece_ms: &Range<u64>) -> Vec<Word> {
    let in_piece = |ms: u64| (span_start_ms + ms).saturating_sub(piece_ms.start);
    let own = words.into_iter().filter(|word| piece_ms.contains(&(span_start_ms + word.middle_ms())));
    own.map(|word| Word { start_ms: in_piece(word.start_ms), end_ms: in_piece(word.end_ms), ..word }).collect()
}

async fn write_span(audio: &Audio, span_ms: Range<u64>) -> Result<(), PipelineError> {
    let samples = audio.read().await?;
    let byte = |ms: u64| usize::try_from(ms * BYTES_PER_MS).unwrap_or(usize::MAX).min(samples.len());
    let span = samples.get(byte(span_ms.start)..byte(span_ms.end)).unwrap_or_default();
    let written = tokio::fs::write(audio.directory.path().join(SPAN_FILE), span).await;
    written.map_err(|error| PipelineError::transient(RECOGNITION, error))
}

/// Whisper has its own code for Javanese.
fn for_whisper(language: &Language) -> &str {
    if language.as_str() == "jv" { "jw" } else { language.as_str() }
}

fn from_whisper(language: Language) -> Language {
    if language.as_str() == "jw" { "jv".parse().unwrap_or(language) } else { language }
}
