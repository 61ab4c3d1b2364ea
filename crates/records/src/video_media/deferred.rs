//! A ready video whose ladder waits for viewers. Its generation gets the ladder later, so open players go on.
//!
//! Without a passthrough, it plays its early video, whose segments only jobs know. Such a generation is of no use to a cut, a
//! former file, a backup or a recovery. They plan the file again.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    Generation, Refusal,
    rest::video::{EncodeTime, MissingQualities, VideoState},
};

use super::event::{LATE, require};
use crate::{JobKind, JobRecord, Media, Published};

/// The state of a generation without its ladder.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Deferred {
    /// True if its only video rendition is the early one.
    pub is_on_request: bool,
    /// True if its plan has proved unusable. It plays until another generation is complete.
    pub has_failed: bool,
}

impl Published {
    pub fn is_on_request(&self) -> bool {
        self.deferred.is_some_and(|deferred| deferred.is_on_request)
    }

    /// Returns true if the generation depends on jobs, which no backup or recovery brings back.
    pub(super) fn needs_jobs(&self, encode: Option<EncodeTime>) -> bool {
        self.deferred.is_some_and(|deferred| deferred.is_on_request || encode == Some(EncodeTime::Always))
    }

    pub(super) fn has_failed(&self) -> bool {
        self.deferred.is_some_and(|deferred| deferred.has_failed)
    }
}

impl Media {
    pub fn missing_qualities(&self) -> Option<MissingQualities> {
        let deferred = self.published.as_ref()?.deferred?;
        let ordered = match self.state {
            VideoState::Ready => self.encode == Some(EncodeTime::Always),
            VideoState::Failed => false,
            // An edit gets all qualities.
            _ => true,
        };
        Some(MissingQualities { ordered, on_request: deferred.is_on_request })
    }

    /// Returns true if watching would order its ladder.
    pub fn awaits_viewers(&self) -> bool {
        self.state == VideoState::Ready && self.missing_qualities().is_some_and(|missing| !missing.ordered)
    }

    /// The job that writes the jobs of an ordered ladder, and then publishes it.
    pub(super) fn deferred_job(&self, now: Timestamp) -> Option<JobRecord> {
        let job =
            JobRecord::new(self.id, self.generation, JobKind::FinalizeDeferred, JobRecord::DEFERRED_PRIORITY, now);
        self.is_completing(self.generation).then_some(job)
    }

    pub(super) fn is_completing(&self, generation: Generation) -> bool {
        let is_current = self.state == VideoState::Ready && generation == self.generation;
        is_current && self.missing_qualities().is_some_and(|missing| missing.ordered)
    }

    /// Slides are read from a small rendition, so asking for them orders the ladder.
    pub(super) fn queue_slides(&mut self, is_requested: bool, now: Timestamp) {
        if self.missing_qualities().is_some() {
            self.encode = Some(EncodeTime::Always);
        }
        self.begin_slides(is_requested, now);
    }

    pub(super) fn complete(&mut self, published: Published, now: Timestamp) -> Result<(), Refusal> {
        require(self.is_completing(published.generation), LATE)?;
        if self.published.replace(published).is_some_and(|former| former.is_on_request()) {
            self.early_superseded_at = Some(now);
        }
        Ok(())
    }

    pub(super) fn fail_deferred(&mut self, generation: Generation, now: Timestamp) -> Result<(), Refusal> {
        require(self.state == VideoState::Ready && generation == self.generation, LATE)?;
        if let Some(deferred) = self.published.as_mut().and_then(|published| published.deferred.as_mut()) {
            deferred.has_failed = true;
            self.continue_work(now);
        }
        Ok(())
    }
}
