//! Transcribes one piece of a video, and adds its words to the automatic captions.
//!
//! A job first finds the end of its piece and creates the job for the next one, so other workers join in at once, however
//! long the video is. The commit that adds the words also deletes the job. So no crash can lose or double a word.
//!
//! The commit that publishes a new video creates the first job. Until the language is known, each job also looks for
//! speech, and skips a piece that has none. Automatic captions are stored like uploaded ones, so the search, backups
//! and older releases need nothing new. Only their name marks them.

use std::{future::Future, ops::Range, time::Duration};

use bytes::Bytes;
use triton_api::{
    BlobHash, Generation, Language,
    rest::{
        caption::CAPTIONS_MAX,
        feature::Feature,
        transcription::{TranscriptionCause, TranscriptionState},
    },
};
use triton_captions::{Word, with_words};
use triton_http::background::jittered;
use triton_media::speech::{AUDIO_MS_MAX, Audio, Recognizer};
use triton_metadata::{
    journal::{Change, Expect, JournalError},
    store::Stored,
};
use triton_records::{CaptionRecord, Event, JobKind, JobRecord, Piece, TranscriptionRecord, VideoRecord};

use super::{WorkError, lease::Leased};
use crate::{
    ingest::Ingest,
    library::{
        playback::presentation,
        videos::{captions, lifecycle::Commit},
    },
};

/// The number of attempts to change the video's record while the jobs of other pieces do the same.
const ATTEMPTS_MAX: u32 = 30;
const ATTEMPT_PAUSE: Duration = Duration::from_millis(100);

/// A leased job with its piece.
#[derive(Clone, Copy)]
struct SpeechJob<'a> {
    app: &'a Ingest,
    leased: &'a Leased,
    piece: Piece,
}

/// The video while the job's transcription is open.
struct Open {
    video: Stored<VideoRecord>,
    transcription: TranscriptionRecord,
    duration_ms: u64,
}

pub(super) async fn run(app: &Ingest, leased: &Leased, piece: Piece) -> Result<(), WorkError> {
    let job = SpeechJob { app, leased, piece };
    let Some(open) = job.open().await? else { return leased.delete(app, Change::new()).await };
    let recognizer = app.pipeline.recognizer(app.speech.engines().await?, &app.work_dir, &leased.cancel);
    let track = open.transcription.track.unwrap_or(0);
    let audio =
        job.decode(&recognizer, track, piece.start_ms..piece.end_ms.unwrap_or(piece.start_ms + AUDIO_MS_MAX)).await?;
    let known = open.transcription.language;
    let (end_ms, language) = match (piece.end_ms, &audio) {
        (Some(end_ms), _) => (end_ms, known),
        (None, None) => (open.duration_ms, known),
        (None, Some(audio)) => {
            let is_last = piece.start_ms + AUDIO_MS_MAX >= open.duration_ms;
            let cut = recognizer.cut(audio, is_last, known.is_none()).await;
            let cut = cut.inspect_err(|error| app.speech.note_error(error))?;
            let end_ms = cut.len_ms.map_or(open.duration_ms, |len_ms| open.duration_ms.min(piece.start_ms + len_ms));
            let language = known.or(cut.language);
            job.repeat(|| job.split(end_ms, language.clone())).await?;
            (end_ms, language)
        }
    };
    let mut words = Vec::new();
    if let (Some(audio), Some(language)) = (audio, &language) {
        if open.video.value.has_own_captions(language) {
            return job.repeat(|| job.end_with(TranscriptionCause::CaptionsExist)).await;
        }
        let context_ms = recognizer.context_ms(language);
        let around_ms = piece.start_ms.saturating_sub(context_ms)..end_ms + context_ms;
        let audio =
            if context_ms == 0 { Some(audio) } else { job.decode(&recognizer, track, around_ms.clone()).await? };
        if let Some(audio) = audio {
            let heard =
                recognizer.piece(&audio, piece.start_ms - around_ms.start..end_ms - around_ms.start, language).await;
            words = heard.inspect_err(|error| app.speech.note_error(error))?;
        }
    }
    job.repeat(|| job.add_words(piece.start_ms..end_ms, Some(&words))).await
}

/// Leaves out a piece that cannot be transcribed. The other pieces go on if they can, and the transcription fails at their end.
pub(super) async fn give_up(app: &Ingest, leased: &Leased, piece: Piece) -> Result<(), WorkError> {
    let job = SpeechJob { app, leased, piece };
    if let Some(end_ms) = piece.end_ms
        && job.repeat(|| job.add_words(piece.start_ms..end_ms, None)).await.is_ok()
    {
        return Ok(());
    }
    job.repeat(|| job.end_with(TranscriptionCause::Server)).await
}

impl SpeechJob<'_> {
    /// Returns `None` if the transcription has ended, or was started again.
    async fn open(self) -> Result<Option<Open>, WorkError> {
        let video = self.app.store.video(self.leased.job.video_id).await?.ok_or(WorkError::Gone)?;
        let transcription = video.value.open_transcription().filter(|_| video.value.needs(&self.leased.job)).cloned();
        let duration_ms = video.value.published.as_ref().map_or(0, |published| published.duration_ms);
        Ok(transcription.map(|transcription| Open { video, transcription, duration_ms }))
    }

    /// Returns `None` if the audio has ended before this time.
    async fn decode(
        self,
        recognizer: &Recognizer,
        track: usize,
        time_ms: Range<u64>,
    ) -> Result<Option<Audio>, WorkError> {
        let Self { app, leased, .. } = self;
        let (id, generation) = (leased.job.video_id, leased.job.generation);
        let presentation = presentation::complete(&app.store, id, generation).await?;
        let read = presentation::read_audio(app, id, generation, &presentation, track, time_ms).await?;
        let Some((segments, part_ms)) = read else { return Ok(None) };
        Ok(Some(recognizer.decode(&segments, part_ms).await?))
    }

    /// Stores the end of the piece and the language, and creates the next job.
    async fn split(self, end_ms: u64, language: Option<Language>) -> Result<(), WorkError> {
        let Some(Open { video, transcription, duration_ms }) = self.open().await? else { return Ok(()) };
        let (job, mut change) = (&self.leased.job, Change::new());
        if end_ms < duration_ms {
            let next = self.next_job(end_ms, &transcription);
            change = change.put(next.key(), Expect::Anything, &next)?;
        }
        let running = TranscriptionRecord { state: TranscriptionState::Running, language, ..transcription.clone() };
        if running != transcription {
            let mut after = video.value.clone();
            after.apply(Event::Transcribed(job.generation, running, None), self.app.now())?;
            change = change.put_video(&self.app.store, &video, &mut after).await?;
        }
        let piece = Piece { end_ms: Some(end_ms), ..self.piece };
        self.leased.write(self.app, change, |job| job.kind = JobKind::Speech(piece)).await
    }

    fn next_job(self, start_ms: u64, transcription: &TranscriptionRecord) -> JobRecord {
        let (job, next) =
            (&self.leased.job, Piece { index: self.piece.index + 1, start_ms, end_ms: None, ..self.piece });
        let next = JobRecord::new(
            job.video_id,
            job.generation,
            JobKind::Speech(next),
            transcription.priority(next),
            self.app.now(),
        );
        // Jobs with the same priority run in the order of this time, so one video is finished before the next begins.
        JobRecord { created_at: job.created_at, ..next }
    }

    /// Finishes the job. `words` is `None` if the piece is left out.
    async fn add_words(self, piece_ms: Range<u64>, words: Option<&[Word]>) -> Result<(), WorkError> {
        let Self { app, leased, .. } = self;
        let Some(Open { video, mut transcription, duration_ms }) = self.open().await? else {
            return leased.delete(app, Change::new()).await;
        };
        transcription.cause = transcription.cause.or(words.is_none().then_some(TranscriptionCause::Server));
        let words = words.unwrap_or_default();
        transcription.add_piece(piece_ms.end.saturating_sub(piece_ms.start), !words.is_empty(), duration_ms);
        let mut captions = None;
        if let Some(language) = &transcription.language {
            let own = video.value.captions.iter().filter(|caption| !caption.is_automatic()).count();
            if video.value.has_own_captions(language) || own >= CAPTIONS_MAX {
                return self.end_with(TranscriptionCause::CaptionsExist).await;
            }
            // Automatic captions in another language come from a run with the wrong one, so they go.
            let former = video.value.captions.iter().find(|one| one.language == *language);
            captions = Some(Vec::from_iter(self.grow(former, language, &piece_ms, words).await?));
        }
        let mut next = None;
        // Workers from before drafts always decode the first track, which would leave gaps.
        if transcription.state == TranscriptionState::NoSpeech && app.membership.require(Feature::Drafts).is_ok() {
            let presentation = presentation::complete(&app.store, video.value.id, leased.job.generation).await?;
            let tracks = presentation.audio().iter().filter(|audio| !audio.describes_video).count();
            next = transcription.try_next_track(tracks).then(|| self.next_job(0, &transcription));
        }
        self.finish(video, Event::Transcribed(leased.job.generation, transcription, captions), next).await
    }

    /// Stores the captions with the words of this piece. Returns `None` if they have no cue.
    async fn grow(
        self,
        former: Option<&CaptionRecord>,
        language: &Language,
        piece_ms: &Range<u64>,
        words: &[Word],
    ) -> Result<Option<CaptionRecord>, WorkError> {
        let blob = |caption: &CaptionRecord| {
            CaptionRecord::blob(self.leased.job.video_id, Generation::new(0), &caption.file).ok_or(WorkError::Gone)
        };
        let before = match former {
            Some(former) => self.app.ring.read_all(&blob(former)?, captions::STORED_BYTES_MAX).await?,
            None => Bytes::new(),
        };
        let Some(text) = with_words(&String::from_utf8_lossy(&before), piece_ms, words) else { return Ok(None) };
        if text.as_bytes() == before {
            return Ok(former.cloned());
        }
        let grown = CaptionRecord::automatic(language.clone(), BlobHash::of(text.as_bytes()));
        self.app.ring.put(&blob(&grown)?, text.into()).await?;
        Ok(Some(grown))
    }

    async fn end_with(self, cause: TranscriptionCause) -> Result<(), WorkError> {
        let Some(Open { video, mut transcription, .. }) = self.open().await? else {
            return self.leased.delete(self.app, Change::new()).await;
        };
        transcription.fail(cause);
        self.finish(video, Event::Transcribed(self.leased.job.generation, transcription, None), None).await
    }

    /// Commits the result, and deletes the job with it.
    async fn finish(
        self,
        video: Stored<VideoRecord>,
        result: Event<'_>,
        next: Option<JobRecord>,
    ) -> Result<(), WorkError> {
        let mut after = video.value.clone();
        after.apply(result, self.app.now())?;
        let (commit, mut change) = Box::pin(Commit::prepare::<WorkError>(self.app, video, after)).await?;
        if let Some(next) = next {
            change = change.put(next.key(), Expect::Anything, &next)?;
        }
        self.leased.delete(self.app, change).await?;
        commit.follow_up().await;
        Ok(())
    }

    /// Repeats a step while others change the video first. A new attempt of the job would transcribe its piece again.
    async fn repeat<F: Future<Output = Result<(), WorkError>>>(self, step: impl Fn() -> F) -> Result<(), WorkError> {
        for _ in 1..ATTEMPTS_MAX {
            match step().await {
                Err(WorkError::Journal(JournalError::Conflict { key })) if key == self.leased.key => {
                    return Err(WorkError::LeaseLost);
                }
                Err(WorkError::Journal(JournalError::Conflict { .. })) => {
                    tokio::time::sleep(jittered(ATTEMPT_PAUSE)).await;
                }
                ended => return ended,
            }
        }
        step().await
    }
}
