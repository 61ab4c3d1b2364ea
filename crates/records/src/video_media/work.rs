//! The work that a video still needs, and the state that follows from it. No other module assigns a state.

use std::collections::BTreeSet;

use jiff::Timestamp;
use triton_api::{
    Generation, Refusal, VideoId,
    rest::{
        editing::TimeRange,
        transcription::TranscriptionState,
        video::{FailureCause, VideoState},
    },
};

use super::event::{LATE, require};
use crate::{JobKind, JobRecord, Media, MovedCaptions, Occasion, Original, Piece, Published, TranscriptionRecord};

/// The beginning of 2026, in seconds. A restore counts generations from here, which suffices for 68 years.
const NUMBERING_START_SECONDS: i64 = 1_767_225_600;

/// The content of the generation that a video is waiting for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Work<'a> {
    /// The whole file in work.
    Encode,
    /// These parts of the generation without cuts.
    Cut(&'a Published, &'a [TimeRange]),
}

impl Media {
    pub(crate) fn uploading(id: VideoId, original: Original) -> Self {
        Self {
            id,
            description: String::new(),
            state: VideoState::Uploading,
            reason: None,
            cause: None,
            original,
            broadcast: None,
            replacement: None,
            former_files: Vec::new(),
            cuts: None,
            generation: Generation::new(0),
            last_generation: None,
            published: None,
            encode: None,
            early_superseded_at: None,
            captions: Vec::new(),
            transcription: None,
            slides: None,
            slides_hidden: false,
            chosen_poster: None,
            deleted_at: None,
            is_taken_down: false,
            needs_review: false,
            set_aside: BTreeSet::new(),
            lost_blobs: BTreeSet::new(),
            switches: Vec::new(),
            file_changes: Vec::new(),
            former_versions: Vec::new(),
            played_lengths: Vec::new(),
            note: None,
        }
    }

    /// The work for the next plan. A cut video first needs its generation without cuts.
    pub fn work(&self) -> Work<'_> {
        match (&self.replacement, &self.cuts, self.uncut()) {
            (None, Some(cuts), Ok(uncut)) if self.can_be_cut(uncut) => Work::Cut(uncut, &cuts.keep),
            _ => Work::Encode,
        }
    }

    fn can_be_cut(&self, uncut: &Published) -> bool {
        self.has_chosen_sound(uncut) && !uncut.is_on_request() && !uncut.has_failed() && self.is_intact(uncut)
    }

    /// The file that the jobs of a generation read. One that plays on request may outlast the start of a replacement.
    pub fn file_of(&self, generation: Generation) -> &Original {
        if generation == self.generation { self.file_in_work() } else { &self.original }
    }

    /// The file that the current generation encodes.
    pub fn file_in_work(&self) -> &Original {
        self.replacement.as_ref().unwrap_or(&self.original)
    }

    /// The number for the next plan. It changes whenever the work does.
    pub fn next_generation(&self) -> Generation {
        self.generation.max(self.last_generation.unwrap_or(self.generation)).next()
    }

    /// Returns true if the video would accept a plan with this number.
    pub fn awaits_plan(&self, generation: Generation) -> bool {
        generation == self.next_generation() && self.state != VideoState::Ready && self.arriving().is_none()
    }

    /// Returns true if the video still has a use for this job.
    pub fn needs(&self, job: &JobRecord) -> bool {
        match job.kind {
            JobKind::Speech(piece) => self.is_transcribing(job.generation, piece.run),
            JobKind::Slides(piece) => self.is_reading_slides(job.generation, piece.run),
            JobKind::Deferred { .. } | JobKind::FinalizeDeferred => self.is_completing(job.generation),
            JobKind::Early(_) => self.early_generation() == Some(job.generation),
            _ => job.generation == self.generation && self.state != VideoState::Failed,
        }
    }

    /// Returns true if the video may have no use for some jobs that it needed `before`.
    pub fn has_left_jobs(&self, before: &Self, now: Timestamp) -> bool {
        let has_left_run =
            before.open_transcription().is_some_and(|one| !self.is_transcribing(self.generation, one.run));
        let has_left_slides = before.slides_job(now).is_some_and(|job| !self.needs(&job));
        let has_left_early = before.early_generation().is_some() && self.early_generation().is_none();
        let has_left_generation = self.generation != before.generation || self.state == VideoState::Failed;
        let has_left_deferred = before.deferred_job(now).is_some_and(|job| !self.needs(&job));
        has_left_run || has_left_slides || has_left_deferred || has_left_early || has_left_generation
    }

    /// The first jobs of a transcription, a reading of slides and an ordered ladder that have begun since `before`. Commit them
    /// with the record.
    pub fn new_jobs(&self, before: &Self, now: Timestamp) -> Vec<JobRecord> {
        let jobs = [self.speech_job(now), self.slides_job(now), self.deferred_job(now)];
        jobs.into_iter().flatten().filter(|job| !before.needs(job)).collect()
    }

    fn speech_job(&self, now: Timestamp) -> Option<JobRecord> {
        let transcription = self.open_transcription().filter(|_| self.state == VideoState::Ready)?;
        let piece = Piece { run: transcription.run, index: 0, start_ms: 0, end_ms: None };
        Some(JobRecord::new(self.id, self.generation, JobKind::Speech(piece), transcription.priority(piece), now))
    }

    /// Returns true if viewers may get the beginning of this generation. Cuts and replacements take over in one step, and an
    /// earlier generation plays until the next one is complete.
    pub fn may_grow(&self, generation: Generation) -> bool {
        let is_edit = self.cuts.is_some() || self.replacement.is_some();
        !is_edit
            && self.is_encoding(generation)
            && self.published.as_ref().is_none_or(|one| one.generation == generation)
    }

    /// The transcription, if it is queued or running.
    pub fn open_transcription(&self) -> Option<&TranscriptionRecord> {
        self.transcription.as_ref().filter(|transcription| transcription.state.is_open())
    }

    pub(super) fn is_transcribing(&self, generation: Generation, run: u64) -> bool {
        generation == self.generation && self.open_transcription().is_some_and(|one| one.run == run)
    }

    fn is_encoding(&self, generation: Generation) -> bool {
        let is_in_work = matches!(self.state, VideoState::Queued | VideoState::Processing);
        generation == self.generation && is_in_work && self.arriving().is_none()
    }

    pub(super) fn plan(&mut self, generation: Generation) -> Result<(), Refusal> {
        require(self.awaits_plan(generation), LATE)?;
        self.enter(VideoState::Queued, generation);
        Ok(())
    }

    pub(super) fn lease(&mut self, generation: Generation) {
        if self.is_encoding(generation) {
            self.state = VideoState::Processing;
        }
    }

    pub(super) fn fail(&mut self, generation: Generation, cause: FailureCause, reason: String) -> Result<(), Refusal> {
        require(self.is_encoding(generation), LATE)?;
        self.enter(VideoState::Failed, generation);
        (self.cause, self.reason) = (Some(cause), Some(reason));
        Ok(())
    }

    pub(super) fn publish(
        &mut self,
        published: Published,
        cuts: Vec<TimeRange>,
        mut captions: Vec<MovedCaptions>,
        now: Timestamp,
    ) -> Result<(), Refusal> {
        require(self.is_encoding(published.generation), LATE)?;
        if self.playing_version().has_gaps() {
            self.captions = captions.drain(..).filter_map(|moved| moved.shown).collect();
        }
        self.end_live_playback();
        if let Some(replacement) = self.replacement.take() {
            self.switch_file(replacement, None, now);
            self.number_new_file();
        }
        if published.is_cut() {
            self.take_captions(captions, now);
            self.apply_cuts(cuts);
        } else if let Some(cuts) = &mut self.cuts {
            // The video was restored or recovered, or has another sound. Its cuts come next.
            let plays_uncut = self.published.as_ref().is_some_and(|one| !one.is_cut() && one.growing_since.is_none());
            if plays_uncut {
                self.published = Some(published);
            } else {
                cuts.uncut = Some(published);
            }
            self.continue_work(now);
            return Ok(());
        }
        let keeps_early = published.is_on_request();
        let has_played_early = self.published.replace(published).is_some_and(|former| former.is_early) && !keeps_early;
        self.enter(VideoState::Ready, self.generation);
        if self.needs_another_generation() {
            self.continue_work(now);
            return Ok(());
        }
        self.early_superseded_at = has_played_early.then_some(now);
        self.renew_slides(now);
        self.begin_transcription(now);
        Ok(())
    }

    fn needs_another_generation(&self) -> bool {
        self.has_pending_sound()
            || self.published.as_ref().is_some_and(Published::has_failed)
            || self.can_replace_lost_renditions()
    }

    /// Leaves the current generation. The video is ready if nothing is missing, and joins the backlog otherwise.
    pub(super) fn continue_work(&mut self, now: Timestamp) {
        // The backlog may be writing a plan with this number right now.
        let skipped = self.next_generation();
        let is_done = !self.has_pending_edit() && !self.needs_another_generation() && self.uncut().is_ok();
        match self.published.as_ref().filter(|_| is_done) {
            Some(published) => self.enter(VideoState::Ready, published.generation),
            None => self.enter(VideoState::Queued, skipped.next()),
        }
        self.last_generation = Some(skipped.max(self.generation));
        self.renew_slides(now);
        self.begin_transcription(now);
    }

    /// An old record does not know the numbers that were used after it, but caches and backups do. The clock is ahead of
    /// them, because no video keeps using more than one number per second.
    pub(super) fn skip_used_generations(&mut self, now: Timestamp) {
        let seconds = u32::try_from((now.as_second() - NUMBERING_START_SECONDS).min(i32::MAX.into())).unwrap_or(0);
        self.last_generation = Some(self.next_generation().max(Generation::new(seconds)));
    }

    /// Returns true if it comes from a restore or a recovery, and is being encoded again. Only these skip so many numbers.
    pub fn is_being_restored(&self) -> bool {
        let is_incomplete = self.published.as_ref().is_none_or(|published| published.growing_since.is_some());
        is_incomplete && self.last_generation.is_some_and(|last| last.get() > 100_000)
    }

    /// Lets an open transcription begin anew if the video is ready.
    pub(super) fn begin_transcription(&mut self, now: Timestamp) {
        let Some(former) = self.open_transcription().filter(|_| self.state == VideoState::Ready) else { return };
        let is_captioned = self.shown_captions().iter().any(|caption| !caption.record.is_automatic());
        let is_unwanted =
            former.occasion == Occasion::Upload && former.state == TranscriptionState::Queued && is_captioned;
        let transcription = TranscriptionRecord::queued(former.occasion, former.language.clone(), now);
        self.transcription = (self.has_sound() && !is_unwanted).then_some(transcription);
    }

    /// An incomplete generation stops playing when its work ends. That of a broadcast plays until the next one is complete.
    pub(super) fn enter(&mut self, state: VideoState, generation: Generation) {
        let plays_on = self.plays_broadcast();
        self.published.take_if(|published| published.growing_since.is_some() && !plays_on);
        self.early_superseded_at = None;
        (self.state, self.generation, self.reason, self.cause) = (state, generation, None, None);
    }
}
