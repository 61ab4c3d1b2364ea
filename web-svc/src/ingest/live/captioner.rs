//! Transcribes the newest segments of a run, and hands their words to its output.
//!
//! The picture never waits for an engine: the output stores the lines that it has with each segment.

use std::{ops::Range, time::Duration};

use futures_util::future::try_join_all;
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};
use triton_api::Language;
use triton_http::ApiError;
use triton_media::{
    PipelineError,
    live::LiveFormat,
    speech::{Audio, Engines, LiveWindows, Recognizer},
};

use super::{report::CaptionProblem, run::Run};
use crate::library::live::stored_segments::read_segment;

const POLL_INTERVAL: Duration = Duration::from_millis(50);
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
/// The new audio for each window. Whisper needs as long for a short window as for one of eight seconds.
const PARAKEET_STEP_MS: u64 = 1500;
const WHISPER_STEP_MS: u64 = 5000;
/// The audio from which Whisper tells the language, and the time between two attempts before and after it knows one.
const LANGUAGE_MS: u64 = 7000;
const FIRST_LANGUAGE_INTERVAL: Duration = Duration::from_secs(5);
const LANGUAGE_INTERVAL: Duration = Duration::from_secs(30);
/// The owner reads of a skip for this long.
const SKIP_REPORTED_FOR: Duration = Duration::from_secs(30);
/// After a skip, Parakeet is tried again after this time.
const FASTER_FOR: Duration = Duration::from_mins(10);

struct Captioner<'a> {
    run: &'a Run,
    format: &'a LiveFormat,
    recognizer: Recognizer,
    /// Only Whisper, which needs less time than Parakeet.
    faster: Recognizer,
    language: watch::Sender<Option<Language>>,
}

/// Works whenever captions are turned on.
pub(super) async fn caption<T>(run: &Run) -> T {
    let mut problem = None;
    loop {
        // After a failure, viewers have seen the latest words already.
        let back_ms = if problem.take().is_some() { 0 } else { WHISPER_STEP_MS };
        if run.output.has_captions() {
            run.app.speech.want();
            match run.output.aired().await {
                _ if !run.app.speech.is_ready_for_broadcasts() => problem = Some(CaptionProblem::NoCaptions),
                None => {}
                Some(format) => {
                    if let Err(error) = Box::pin(caption_until_off(run, &format, back_ms)).await {
                        tracing::warn!(video.id = %run.id, ?error, "cannot write the live captions of a broadcast");
                        problem = Some(CaptionProblem::NoCaptions);
                    }
                }
            }
        }
        run.figures().report.caption_problem = problem;
        sleep(RETRY_INTERVAL).await;
    }
}

/// Begins `back_ms` before the end of the stored segments.
async fn caption_until_off(run: &Run, format: &LiveFormat, back_ms: u64) -> Result<(), ApiError> {
    let app = &run.app;
    let engines = app.speech.engines().await.map_err(ApiError::internal)?;
    let whisper = Engines { parakeet: None, ..engines.clone() };
    let faster = app.pipeline.live_recognizer(whisper, &app.work_dir, &app.shutdown);
    let recognizer = app.pipeline.live_recognizer(engines, &app.work_dir, &app.shutdown);
    let captioner = Captioner { run, format, recognizer, faster, language: watch::Sender::new(None) };
    // Cancel safe: both only read, and a dropped engine is killed.
    tokio::select! {
        result = captioner.follow_words(back_ms) => result,
        result = captioner.follow_language() => result,
    }
}

impl Captioner<'_> {
    async fn follow_words(&self, back_ms: u64) -> Result<(), ApiError> {
        let mut windows = LiveWindows::starting_at(self.edge_ms().saturating_sub(back_ms));
        let mut skipped_at = None::<Instant>;
        while self.run.output.has_captions() {
            let has_skipped = skipped_at.is_some_and(|at| at.elapsed() < FASTER_FOR);
            let recognizer = if has_skipped { &self.faster } else { &self.recognizer };
            // Parakeet need not wait for the language.
            let language = self.language.borrow().clone();
            let uses_parakeet = recognizer.uses_parakeet(language.as_ref());
            let step_ms = if uses_parakeet { PARAKEET_STEP_MS } else { WHISPER_STEP_MS };
            if language.is_none() && !uses_parakeet {
                self.run.figures().report.caption_problem = None;
                windows = LiveWindows::starting_at(self.edge_ms().saturating_sub(LANGUAGE_MS));
            } else if let Some(window) = windows.next(self.edge_ms(), step_ms) {
                skipped_at = window.has_skipped.then(Instant::now).or(skipped_at);
                let is_slow = skipped_at.is_some_and(|at| at.elapsed() < SKIP_REPORTED_FOR);
                self.run.figures().report.caption_problem = is_slow.then_some(CaptionProblem::SlowCaptions);
                let audio = self.decode(&window.range_ms).await?;
                let len_ms = window.range_ms.end - window.range_ms.start;
                let words = recognizer.transcribe(&audio, 0..len_ms, language.as_ref()).await;
                self.run.output.show_words(windows.settle(&window, words.map_err(|error| self.failure(error))?));
            }
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn follow_language(&self) -> Result<(), ApiError> {
        loop {
            let edge_ms = self.edge_ms();
            let audio = self.decode(&(edge_ms.saturating_sub(LANGUAGE_MS)..edge_ms)).await?;
            let known = self.language.borrow().clone();
            let language = self.recognizer.language(&audio, known).await.map_err(|error| self.failure(error))?;
            self.language.send_replace(language);
            let is_known = self.language.borrow().is_some();
            sleep(if is_known { LANGUAGE_INTERVAL } else { FIRST_LANGUAGE_INTERVAL }).await;
        }
    }

    /// The end of the stored segments.
    fn edge_ms(&self) -> u64 {
        self.format.duration_ms(self.run.figures().place.number)
    }

    async fn decode(&self, time_ms: &Range<u64>) -> Result<Audio, ApiError> {
        let Run { app, id, broadcast, .. } = self.run;
        let rendition = LiveFormat::audio();
        let first = self.format.segment_at(time_ms.start);
        let last = self.format.segment_at(time_ms.end.saturating_sub(1));
        let numbers = std::iter::once(0).chain(first..=last);
        let segments =
            try_join_all(numbers.map(|number| read_segment(app, *id, broadcast, &rendition, number))).await?;
        let offset_ms = self.format.duration_ms(first - 1);
        let part_ms = time_ms.start - offset_ms..time_ms.end - offset_ms;
        self.recognizer.decode(&segments, part_ms).await.map_err(ApiError::internal)
    }

    fn failure(&self, error: PipelineError) -> ApiError {
        self.run.app.speech.note_error(&error);
        ApiError::internal(error)
    }
}
