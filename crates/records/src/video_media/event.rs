//! The events in the life of a video's media, and their effects.

use std::collections::BTreeSet;

use jiff::Timestamp;
use triton_api::{
    BlobKey, Generation, Language, ProblemCode, ProblemType, Refusal, VideoId,
    rest::{
        caption::CAPTIONS_MAX,
        editing::TimeRange,
        video::{EncodeTime, FailureCause, Rendition, VideoState},
    },
};

use crate::{
    BlobSet, BroadcastEvent, CaptionRecord, FoundVideos, Media, MovedCaptions, Occasion, Original, Published,
    SlidesRecord, TranscriptionRecord, video::poster::is_picture,
};

/// Something that happens to a video. The results of jobs name their generation, so late and repeated ones are refused.
#[derive(Debug, Clone)]
pub enum Event<'a> {
    /// The whole file has arrived, and has this size.
    Received(u64),
    /// The original arrives as a broadcast.
    Broadcast(BroadcastEvent),
    /// The plan and the jobs of this generation are written.
    Planned(Generation),
    /// The storage has blobs with this number, so the record is older than they are.
    GenerationTaken(Generation),
    /// A worker has begun a job of this generation.
    Leased(Generation),
    /// The beginning of a generation can play.
    Grown(Published),
    /// A generation with these cuts is complete. If it has cuts or follows a broadcast with gaps, it needs moved captions.
    Encoded(Published, Vec<TimeRange>, Vec<MovedCaptions>),
    /// The extra set is complete, so the generation has these renditions.
    Extended(Generation, Vec<Rendition>),
    /// Somebody has chosen when the video gets its ladder. `Always` orders one that waits.
    EncodeTimeChosen(EncodeTime),
    /// A deferred generation has got its ladder.
    Completed(Published),
    /// A deferred generation cannot be completed or played, so another one has to follow.
    DeferredFailed(Generation),
    /// Open players no longer get the early renditions of a generation that was complete before this time.
    EarlyExpired(Timestamp),
    Failed(Generation, FailureCause, String),
    /// A failed video joins the backlog.
    Retried,
    /// Only these parts are to be kept.
    Cut(Vec<TimeRange>),
    CutsUndone(Vec<MovedCaptions>),
    /// Broken sound is to be mended, or to play as it was recorded.
    SoundChosen {
        is_mended: bool,
    },
    /// A file has arrived that takes over when it is encoded.
    Replaced(Original),
    ReplacementCancelled,
    BroughtBack(VideoId),
    FormerFileDeleted(VideoId),
    /// The files that were replaced before this time can no longer be brought back.
    FormerFilesExpired(Timestamp),
    /// A person has written captions for the video as it plays.
    Captioned(CaptionRecord),
    /// A person has written captions for a version with other times.
    VersionCaptioned(MovedCaptions),
    CaptionsDeleted(Language),
    TranscriptionRequested(Occasion, Option<Language>),
    TranscriptionCancelled,
    /// A speech job of this generation has made progress. If there are captions, they replace all automatic ones.
    Transcribed(Generation, TranscriptionRecord, Option<Vec<CaptionRecord>>),
    /// The slides are to be read from the beginning.
    SlidesQueued {
        is_requested: bool,
    },
    /// A job has read a piece of the video.
    SlidesRead(SlidesRecord),
    SlidesHidden(bool),
    /// The poster with this name was made while this file was playing.
    PosterChosen(VideoId, String),
    PosterReset,
    Described(String),
    /// The chapters of this description have the times of this generation.
    VersionDescribed(Generation, String),
    /// Somebody in charge has looked at a recovered video.
    Reviewed,
    Deleted,
    Undeleted,
    /// An administrator has deleted it after a report. It may be in the trash already.
    TakenDown,
    /// An administrator has restored it. Only this event ends a takedown.
    Reinstated,
    /// The note with this name is stored.
    Noted(String),
    /// A check has found that the storage lacks these blobs, and no others.
    Checked(BTreeSet<BlobKey>),
    /// The record comes from a backup, together with these blobs.
    Restored(&'a BTreeSet<BlobSet>),
    /// The record may be older than the content of the storage.
    Recovered(&'a FoundVideos),
}

impl Event<'_> {
    fn is_possible_during_upload(&self) -> bool {
        matches!(self, Self::Received(_) | Self::Planned(_) | Self::Recovered(_))
            || matches!(self, Self::Broadcast(_) | Self::VersionDescribed(..) | Self::EncodeTimeChosen(_))
            || matches!(self, Self::TranscriptionRequested(Occasion::Upload, _) | Self::SlidesHidden(_))
            || matches!(self, Self::Described(_) | Self::Reviewed | Self::TranscriptionCancelled)
            || matches!(self, Self::Undeleted | Self::Reinstated)
    }
}

pub(super) fn require(holds: bool, reason: &str) -> Result<(), Refusal> {
    if holds { Ok(()) } else { Err(Refusal::new(ProblemType::Conflict, reason)) }
}

pub(super) const LATE: &str = "The video has changed in the meantime. Load it again, then retry.";

impl Media {
    /// Checks that the video is completely uploaded.
    pub fn check_received(&self) -> Result<(), Refusal> {
        let reason = "The video is still being uploaded. Wait until it has arrived, or cancel the upload.";
        require(self.state != VideoState::Uploading, reason)
    }

    /// Checks that the original can be read.
    pub fn check_has_original(&self) -> Result<(), Refusal> {
        self.check_received()?;
        require(self.arriving().is_none(), "The broadcast has no file yet. Try again some minutes after its end.")
    }

    /// The media after an event.
    pub(crate) fn after(mut self, event: Event<'_>, now: Timestamp) -> Result<Self, Refusal> {
        if !event.is_possible_during_upload() {
            self.check_received()?;
        }
        self.mend_unnoted_edits();
        let version = self.playing_record();
        let length = self.playing_length(now);
        match event {
            Event::Received(len_bytes) => {
                require(self.state == VideoState::Uploading, LATE)?;
                self.original.len_bytes = len_bytes;
            }
            Event::Broadcast(event) => self.after_broadcast_event(event, now)?,
            Event::Planned(generation) => self.plan(generation)?,
            Event::GenerationTaken(generation) => {
                require(self.awaits_plan(generation), LATE)?;
                self.skip_used_generations(now);
            }
            Event::Leased(generation) => self.lease(generation),
            Event::Grown(published) => {
                require(self.may_grow(published.generation), LATE)?;
                self.published = Some(published);
            }
            Event::Encoded(published, cuts, captions) => self.publish(published, cuts, captions, now)?,
            Event::Extended(generation, renditions) => {
                let is_complete = |one: &&mut Published| one.generation == generation && one.growing_since.is_none();
                if let Some(published) = self.published.as_mut().filter(is_complete) {
                    published.renditions = renditions;
                }
            }
            Event::EncodeTimeChosen(time) => self.encode = Some(time),
            Event::Completed(published) => self.complete(published, now)?,
            Event::DeferredFailed(generation) => self.fail_deferred(generation, now)?,
            Event::EarlyExpired(before) => self.expire_early(before),
            Event::Failed(generation, cause, reason) => self.fail(generation, cause, reason)?,
            Event::Retried => {
                require(self.state == VideoState::Failed, LATE)?;
                self.continue_work(now);
            }
            Event::Cut(keep) => self.cut(keep, now)?,
            Event::CutsUndone(captions) => self.undo_cuts(captions, now)?,
            Event::SoundChosen { is_mended } => self.choose_sound(is_mended, now)?,
            Event::Replaced(file) => {
                self.check_replaceable()?;
                self.replacement = Some(file);
                self.continue_work(now);
            }
            Event::ReplacementCancelled => {
                if self.replacement.take().is_some() {
                    self.continue_work(now);
                }
            }
            Event::BroughtBack(file) => self.bring_back(file, now)?,
            Event::FormerFileDeleted(file) => drop(self.take_former_file(file)?),
            // A former file may be the right one if a recovery has guessed wrongly.
            Event::FormerFilesExpired(_) if self.needs_review => {}
            Event::FormerFilesExpired(before) => self.former_files.retain(|former| former.replaced_at >= before),
            Event::Captioned(caption) => self.add_captions(caption)?,
            Event::VersionCaptioned(moved) => self.add_moved_captions(moved)?,
            Event::CaptionsDeleted(language) => self.delete_captions(&language)?,
            Event::TranscriptionRequested(occasion, language) => {
                self.transcription = Some(TranscriptionRecord::queued(occasion, language, now));
                self.begin_transcription(now);
            }
            Event::TranscriptionCancelled => drop(self.transcription.take_if(|one| one.state.is_open())),
            Event::Transcribed(generation, transcription, captions) => {
                require(self.is_transcribing(generation, transcription.run), LATE)?;
                self.captions.retain(|caption| captions.is_none() || !caption.is_automatic());
                self.captions.extend(captions.unwrap_or_default());
                self.transcription = Some(transcription);
            }
            Event::SlidesQueued { is_requested } => self.queue_slides(is_requested, now),
            Event::SlidesRead(slides) => {
                require(self.is_reading_slides(slides.generation, slides.run), LATE)?;
                self.slides = Some(slides);
            }
            Event::SlidesHidden(is_hidden) => self.slides_hidden = is_hidden,
            Event::PosterChosen(file, name) => {
                require(file == self.file_id() || is_picture(&name), LATE)?;
                self.chosen_poster = Some(name);
            }
            Event::PosterReset => self.chosen_poster = None,
            Event::Described(description) => self.description = description,
            Event::VersionDescribed(generation, description) => self.describe_version(generation, description)?,
            Event::Reviewed => self.review(now),
            Event::Deleted => self.deleted_at = Some(now),
            Event::Undeleted => self.undelete()?,
            Event::TakenDown => self.take_down(now),
            Event::Reinstated => self.reinstate(),
            Event::Noted(name) => self.note = Some(name),
            Event::Checked(lost) => self.take_losses(lost, now),
            Event::Restored(blobs) => self.restore(blobs, now)?,
            Event::Recovered(found) => self.recover(found, now)?,
        }
        self.settle_broadcast();
        self.settle_losses(now);
        self.remember_version(version);
        self.remember_length(length);
        Ok(self)
    }

    fn undelete(&mut self) -> Result<(), Refusal> {
        if self.is_taken_down {
            let reason =
                "An administrator has taken this video down after a report. Only administrators can restore it.";
            return Err(Refusal::new(ProblemType::Forbidden, reason).with_code(ProblemCode::TakenDown));
        }
        self.deleted_at = None;
        Ok(())
    }

    fn take_down(&mut self, now: Timestamp) {
        self.deleted_at.get_or_insert(now);
        self.is_taken_down = true;
    }

    fn reinstate(&mut self) {
        self.deleted_at = None;
        self.is_taken_down = false;
    }

    /// Also ends a transcription that they make pointless: one in their language, or that of a new upload before its
    /// language is known.
    pub(super) fn add_captions(&mut self, caption: CaptionRecord) -> Result<(), Refusal> {
        let is_replaced = self.captions.extract_if(.., |other| other.language == caption.language).count() > 0;
        let reason = format!("The video already has {CAPTIONS_MAX} captions. Delete some of them first.");
        require(is_replaced || self.captions.len() < CAPTIONS_MAX, &reason)?;
        self.transcription.take_if(|TranscriptionRecord { state, language, occasion, .. }| {
            let is_unasked = *occasion == Occasion::Upload && !caption.is_description();
            state.is_open() && language.as_ref().map_or(is_unasked, |one| *one == caption.language)
        });
        self.captions.push(caption);
        Ok(())
    }

    fn delete_captions(&mut self, language: &Language) -> Result<(), Refusal> {
        let Some(at) = self.captions.iter().position(|caption| caption.language == *language) else {
            let reason = "These captions are part of the video's own file and cannot be deleted. Upload others in the \
                          same language to replace them.";
            require(!self.has_own_captions(language), reason)?;
            let reason = format!("The video has no captions in the language {language}.");
            return Err(Refusal::new(ProblemType::NotFound, reason));
        };
        if self.captions.remove(at).is_automatic() {
            // The run that wrote them would bring back a part of them, or claim that they exist.
            self.transcription.take_if(|transcription| transcription.language.as_ref() == Some(language));
        }
        Ok(())
    }
}
