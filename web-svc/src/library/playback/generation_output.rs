//! Collects the output of a generation's jobs so far.

use jiff::Timestamp;
use triton_api::{Generation, UnknownFields, VideoId, rest::job::JobState, timeline::Timeline};
use triton_media::{
    AudioRendition, AudioTrack, EarlyTrack, Growth, Plan, Presentation, RenditionName, Track, VideoRendition,
};
use triton_metadata::store::StoreError;
use triton_records::{Deferred, Encoding, JobKind, JobRecord, Published, cut_chapters};

use super::presentation;
use crate::library::Library;

/// The file name of the poster.
pub(crate) const POSTER: &str = "poster.jpg";
/// The file name of the storyboard's sprite.
pub(crate) const SPRITE: &str = "storyboard.jpg";
/// The file name of the storyboard's cues.
pub(crate) const CUES: &str = "storyboard.vtt";

/// The plan of a generation and the state of its jobs.
#[derive(Debug)]
pub(crate) struct GenerationOutput {
    generation: Generation,
    plan: Plan,
    jobs: Vec<JobRecord>,
    /// The published renditions of a deferred plan, whose jobs may be deleted by now.
    stored: Vec<Track>,
}

/// The descriptions of a growing video that list all of it.
#[derive(Debug)]
pub(crate) struct EarlyPresentations {
    pub(crate) alone: Presentation,
    pub(crate) with_ladder: Presentation,
}

impl GenerationOutput {
    /// Reads a generation from the store; `None` if it does not exist or was deleted.
    pub(crate) async fn of(app: &Library, id: VideoId, generation: Generation) -> Result<Option<Self>, StoreError> {
        let Some(plan) = app.store.plan(id, generation).await? else { return Ok(None) };
        let jobs = app.store.jobs_of(id, generation).await?;
        let mut jobs: Vec<_> = jobs.into_iter().map(|(_, job)| job.value).collect();
        let mut stored = Vec::new();
        if plan.is_deferred && app.store.video(id).await?.is_some_and(|one| one.value.publication(generation).is_some())
        {
            stored.extend(presentation::complete(&app.store, id, generation).await?.tracks().cloned());
            jobs.retain(|job| !job.kind.rules().is_needed);
        }
        Ok(Some(Self { generation, plan, jobs, stored }))
    }

    /// Returns true if enough has been encoded for playback to begin.
    pub(crate) fn can_begin(&self) -> bool {
        let is_making = |track| self.head(track).is_some_and(|job| job.state != JobState::Done);
        if self.early_codecs().is_some() {
            return !is_making(EarlyTrack::Audio(0));
        }
        // Players keep the kind of manifest with which they began, so the ladder waits until the early video has given up.
        !is_making(EarlyTrack::Video) && self.has_ladder_begun()
    }

    fn has_ladder_begun(&self) -> bool {
        if self.plan.is_on_request() {
            return false;
        }
        let beginning = self.plan.chunk(0).map_or(0, |chunk| chunk.segments.len());
        has_beginning(self.jobs.iter().map(|job| {
            let can_play = || job.encoding().is_some_and(|encoding| encoding.segments() >= beginning);
            (job.kind, job.state == JobState::Done || (matches!(job.kind, JobKind::Audio { .. }) && can_play()))
        }))
    }

    /// Returns `Growing` while segments that players wait for are missing. Players do not wait for the extra
    /// renditions.
    pub(crate) fn growth(&self, since: Timestamp, now: Timestamp) -> Growth {
        let is_needed = |kind| matches!(kind, JobKind::Chunk { .. } | JobKind::Audio { .. });
        let is_open = |job: &JobRecord| is_needed(job.kind) && job.state != JobState::Done;
        if self.jobs.is_empty() || self.jobs.iter().any(is_open) || self.plan.is_on_request() {
            return Growth::Growing { since, now };
        }
        Growth::Complete
    }

    /// Describes the playable renditions.
    pub(crate) fn presentation(&self, growth: Growth) -> Presentation {
        let (video, audio) = self.renditions();
        Presentation::new(self.generation, growth, video, audio).expecting(&self.plan)
    }

    /// The renditions with which the video becomes ready.
    pub(crate) fn first_presentation(&self) -> Presentation {
        let (mut video, audio) = self.renditions();
        if self.plan.is_on_request() {
            video.extend(VideoRendition::on_request(&self.plan, self.early_codecs()));
        }
        Presentation::new(self.generation, Growth::Complete, video, audio)
    }

    /// The state of a deferred plan when the video becomes ready.
    pub(crate) fn deferred(&self) -> Option<Deferred> {
        let is_on_request = self.plan.is_on_request();
        let has_no_head = self.head(EarlyTrack::Video).is_some_and(|job| job.state == JobState::Done)
            && self.early_codecs().is_none();
        self.plan.is_deferred.then_some(Deferred { is_on_request, has_failed: is_on_request && has_no_head })
    }

    /// Describes the early renditions alone, and together with the planned ladder. `ladder` is the part of it that exists.
    pub(crate) fn early_presentations(&self, ladder: &Presentation) -> Option<EarlyPresentations> {
        let alone = Presentation::early(self.generation, &self.plan, self.early_codecs()?)?;
        let with_ladder = alone.clone().with_ladder(&self.plan, ladder);
        Some(EarlyPresentations { alone, with_ladder })
    }

    /// The published state while the video grows. Its duration is that of the finished video.
    pub(crate) fn growing(&self, since: Timestamp) -> Published {
        let is_early = self.early_codecs().is_some();
        let presentation = if is_early && !self.has_ladder_begun() {
            Presentation::planned(self.generation, &self.plan)
        } else {
            self.presentation(Growth::Growing { since, now: since })
        };
        let seconds = self.plan.info.video.frame_rate.seconds(self.plan.grid.frames());
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "hours in milliseconds")]
        let duration_ms = (seconds * 1000.0).round() as u64;
        Published { duration_ms, growing_since: Some(since), is_early, ..self.published(&presentation) }
    }

    /// The published state once everything is made.
    pub(crate) fn published(&self, presentation: &Presentation) -> Published {
        let stills = self.jobs.iter().find_map(JobRecord::stills).cloned().unwrap_or_default();
        let mut notices = self.plan.info.notices.clone();
        let of_sound = self.jobs.iter().filter_map(JobRecord::encoding).flat_map(|encoding| encoding.notices.clone());
        for notice in stills.notices.into_iter().chain(of_sound) {
            if notices.iter().all(|known| known.kind != notice.kind) {
                notices.push(notice);
            }
        }
        Published {
            generation: self.generation,
            duration_ms: presentation.duration_ms(),
            width: self.plan.info.video.width,
            height: self.plan.info.video.height,
            renditions: presentation.renditions(),
            poster: stills.poster,
            storyboard: stills.storyboard,
            captions: stills.captions,
            chapters: cut_chapters(&self.plan.info.chapters, Timeline(&self.plan.kept_times())),
            notices,
            download_bytes: None,
            growing_since: None,
            is_early: false,
            has_excerpts: self.plan.has_excerpts(),
            deferred: None,
            rest: UnknownFields::new(),
        }
    }

    /// The job that makes the first segments of an early rendition.
    fn head(&self, track: EarlyTrack) -> Option<&JobRecord> {
        self.jobs
            .iter()
            .find(|job| job.kind.early_piece().is_some_and(|piece| (piece.track, piece.first) == (track, 1)))
    }

    /// The codec of the early video, once that has begun.
    fn early_codecs(&self) -> Option<&str> {
        Some(&self.head(EarlyTrack::Video)?.encoding()?.tracks.first()?.codecs)
    }

    /// The renditions of the plan with all segments made so far.
    fn renditions(&self) -> (Vec<VideoRendition>, Vec<AudioRendition>) {
        let mut encoding = Encoding::default();
        let parts = self.jobs.iter().filter_map(JobRecord::encoding).flat_map(|encoding| &encoding.tracks);
        parts.for_each(|part| encoding.append(part.clone()));
        let track = |name: &RenditionName| {
            encoding.tracks.iter().chain(&self.stored).find(|track| track.name == *name).cloned()
        };
        let video = self.plan.video_renditions().filter_map(|rung| {
            let track = track(&rung.name)?;
            Some(VideoRendition {
                track,
                width: rung.width,
                height: rung.height,
                frame_rate: self.plan.info.video.frame_rate,
                has_captions: self.plan.info.video.has_captions,
            })
        });
        let video = video.collect();
        let audio = self.plan.audio.iter().filter_map(|audio| {
            let AudioTrack { language, title, describes_video, .. } = audio.track.clone();
            Some(AudioRendition {
                track: track(&audio.name)?,
                language,
                title,
                describes_video,
                is_mono: self.plan.is_mono(),
            })
        });
        (video, audio.collect())
    }
}

/// Returns true if the first chunk is done and every audio track has begun.
pub fn has_beginning(jobs: impl Iterator<Item = (JobKind, bool)>) -> bool {
    let is_needed = |kind: JobKind| match kind {
        JobKind::Chunk { index } => index == 0,
        JobKind::Audio { .. } => true,
        _ => false,
    };
    let mut needed = jobs.filter(|(kind, _)| is_needed(*kind)).peekable();
    needed.peek().is_some() && needed.all(|(_, has_begun)| has_begun)
}
