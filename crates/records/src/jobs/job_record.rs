//! The record of a job: one part of the work on a generation, which is leased and retried.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{Generation, UnknownFields, VideoId, keeps_unknown_fields, rest::job::JobState};
use triton_media_plan::{EarlyPiece, EarlyTrack, Grid, Plan};

use crate::{Encoding, JobKind, JobResult, RecordKey, Stills};

/// The temporary claim of a worker on a job.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    pub worker: String,
    /// Grows with every lease. A worker recognises its own writes by it; the record's revision refuses late ones.
    pub token: u64,
    /// The expected end, by the worker's clock. The leader ignores it, and watches the revision instead.
    pub expires_at: Timestamp,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

/// The place and the start of an attempt. Unlike the lease, it stays when the job has ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The token of its lease.
    pub token: u64,
    pub machine: Option<String>,
    pub began_at: Timestamp,
}

/// The record of a job.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self")]
pub struct JobRecord {
    /// The version of this shape.
    pub v: u32,
    pub video_id: VideoId,
    /// The generation that the job works for.
    pub generation: Generation,
    pub kind: JobKind,
    /// Jobs with smaller numbers come first.
    pub priority: i64,
    /// Its share of the generation's work, in source frames.
    pub cost_frames: u64,
    /// For a chunk, its [`Plan::work`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub work: Option<u32>,
    /// The duration of the attempt that finished it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub took_ms: Option<u64>,
    /// For the last job of a video, the priority number at which the next video of its line may begin.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub line_end: Option<i64>,
    /// True for the last job of a video in [`Line::Short`](super::Line::Short).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_short: bool,
    pub state: JobState,
    /// The number of failed attempts. An expired lease does not count as a failure of the job.
    pub failures: u32,
    /// The number of leases that expired because their worker was gone.
    #[serde(default)]
    pub lost_leases: u32,
    /// The number of leases so far, which is the token of the last one.
    pub leases: u64,
    #[serde(default)]
    pub lease: Option<Lease>,
    /// Read it with [`Self::last_attempt`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<Attempt>,
    /// The earliest time of the next attempt.
    pub not_before: Timestamp,
    /// The progress of the current attempt, from 0 to 1.
    pub progress: f32,
    /// The reason why the last attempt failed.
    #[serde(default)]
    pub last_error: Option<String>,
    /// The result, which `finalize` needs.
    #[serde(default)]
    pub result: Option<JobResult>,
    /// The time of its creation.
    pub created_at: Timestamp,
    /// Fields of newer versions.
    #[serde(skip)]
    pub rest: UnknownFields,
}

keeps_unknown_fields!(JobRecord);

impl JobRecord {
    /// The priority number of the early pieces that players ask for.
    pub const VIEWER_PRIORITY: i64 = -2;

    /// The priority number of the first early pieces, which make a video playable. All jobs that are not early come later.
    pub const HEAD_PRIORITY: i64 = -1;

    /// Jobs with a lower priority number are urgent: the first chunk and the audio, which playback needs.
    pub const URGENT_PRIORITY_END: i64 = 2;

    /// Jobs with a lower priority number belong to the beginning of a video: the urgent ones, the other chunks that
    /// players need soon, and the poster.
    pub const BEGINNING_PRIORITY_END: i64 = 2 * Grid::BEGINNING_CHUNKS as i64;

    /// The lowest priority number of jobs that no video needs. They come after the ladders of all new uploads.
    pub const OPTIONAL_PRIORITY: i64 = 1 << 39;

    /// The lowest priority number of imports and restores. They come after the captions of new uploads.
    pub const BULK_PRIORITY: i64 = 3 << 38;

    /// The priority number of ladders that have waited for viewers. They come after new uploads, and before imports.
    pub const DEFERRED_PRIORITY: i64 = Self::BULK_PRIORITY;

    /// The lowest priority number of jobs in the extra set. They come after the ladders of all videos.
    pub const EXTRA_PRIORITY: i64 = 1 << 40;

    /// The priority number of the transcription of a whole library.
    pub const BACKGROUND_PRIORITY: i64 = 1 << 41;

    /// The lowest priority number of jobs that read slides, which come last.
    pub const SLIDES_PRIORITY: i64 = 1 << 42;

    /// After this many failures, the job gives up. Attempts that an outage ended do not count. The API calls it
    /// `attempts_max`.
    pub const FAILED_ATTEMPTS_MAX: u32 = 4;

    /// After this many lost leases, the job counts as failed permanently, because it seems to crash its workers.
    pub const LOST_LEASES_MAX: u32 = 30;

    /// The attempt that runs the job or has ended it. Older workers note none, and leave that of an earlier lease.
    pub fn last_attempt(&self) -> Option<&Attempt> {
        self.attempt.as_ref().filter(|attempt| attempt.token == self.leases && self.state != JobState::Waiting)
    }

    /// The segments that an encoding job has stored so far.
    pub fn encoding(&self) -> Option<&Encoding> {
        match &self.result {
            Some(JobResult::Encoding(encoding)) => Some(encoding),
            _ => None,
        }
    }

    /// Returns true if an encoding job has stored the segment with this number.
    pub fn has_segment(&self, number: u32) -> bool {
        let tracks = self.encoding().into_iter().flat_map(|encoding| &encoding.tracks);
        tracks.flat_map(|track| &track.segments).any(|segment| segment.number == number)
    }

    /// Notes the segments stored so far. Keeps those of an earlier attempt if they are more, because players already know them.
    pub fn record_encoding(&mut self, encoding: Encoding) {
        if self.encoding().is_none_or(|recorded| recorded.segments() <= encoding.segments()) {
            self.result = Some(JobResult::Encoding(encoding));
        }
    }

    /// The result of the job that makes the still images.
    pub fn stills(&self) -> Option<&Stills> {
        match &self.result {
            Some(JobResult::Stills(stills)) => Some(stills),
            _ => None,
        }
    }

    /// Returns true if it belongs to an import or a restore.
    pub fn is_bulk(&self) -> bool {
        (Self::BULK_PRIORITY..Self::EXTRA_PRIORITY).contains(&self.priority)
    }

    /// The id of the job, unique in the installation.
    pub fn id(&self) -> String {
        format!("{}/{}/{}", self.video_id, self.generation, self.kind)
    }

    /// The key of the record.
    pub fn key(&self) -> RecordKey {
        RecordKey::job(self.video_id, self.generation, &self.kind.to_string())
    }

    /// A job in its initial state.
    pub fn new(video_id: VideoId, generation: Generation, kind: JobKind, priority: i64, now: Timestamp) -> Self {
        Self {
            v: 1,
            video_id,
            generation,
            kind,
            priority,
            cost_frames: 0,
            work: None,
            took_ms: None,
            line_end: None,
            is_short: false,
            state: JobState::Waiting,
            failures: 0,
            lost_leases: 0,
            leases: 0,
            lease: None,
            attempt: None,
            // A new job can start at once. With the current time, workers whose clocks are behind would wait.
            not_before: Timestamp::UNIX_EPOCH,
            progress: 0.0,
            last_error: None,
            result: None,
            created_at: now,
            rest: UnknownFields::new(),
        }
    }

    /// The jobs of a plan in their initial state, before they get their [`QueuePlace`](super::QueuePlace).
    pub fn of_plan(video_id: VideoId, generation: Generation, plan: &Plan, now: Timestamp) -> Vec<Self> {
        let created_at = now;
        let job = |kind, priority, cost_frames| Self {
            cost_frames,
            created_at,
            ..Self::new(video_id, generation, kind, priority, now)
        };
        // Among the beginnings of videos, all first chunks come before all second chunks, and so on.
        let chunks = plan.grid.chunks.iter().filter(|_| !plan.is_on_request()).map(|chunk| Self {
            work: Some(plan.work(chunk.frames())),
            ..job(JobKind::Chunk { index: chunk.index }, 2 * i64::from(chunk.index), chunk.frames())
        });
        let extra = if plan.is_deferred { Vec::new() } else { Self::of_extra_set(video_id, generation, plan, now) };
        // Audio comes after the first chunk. The poster comes after the video's own second chunk, and not after those
        // of all videos, because people look for it when they upload several files. The cost of both is small compared
        // with the video track, and its exact value only affects the progress bar.
        let frames = plan.info.video.frames;
        let audio = (0..).zip(&plan.audio).map(|(index, _)| job(JobKind::Audio { index }, 1, frames / 20 + 1));
        let stills = [job(JobKind::Poster, 2, frames / 20 + 1), job(JobKind::Finalize, 0, 0)];
        let heads = [EarlyTrack::Video, EarlyTrack::Audio(0)]
            .map(|track| EarlyPiece::starting_at(track, 1, plan.early_segments(track), &[]))
            .into_iter()
            .filter(|piece| piece.count > 0)
            // Nobody may ever watch a deferred video.
            .map(|piece| if plan.is_deferred { EarlyPiece { count: 1, ..piece } } else { piece })
            .map(|piece| job(JobKind::Early(piece), Self::HEAD_PRIORITY, 0));
        chunks.chain(audio).chain(stills).chain(heads).chain(extra).collect()
    }

    /// The jobs that encode and publish the extra set, if the plan has one.
    pub fn of_extra_set(video_id: VideoId, generation: Generation, plan: &Plan, now: Timestamp) -> Vec<Self> {
        let job =
            |kind, priority, cost_frames| Self { cost_frames, ..Self::new(video_id, generation, kind, priority, now) };
        let extra = plan.grid.chunks.iter().filter(|_| !plan.extra.is_empty());
        let extra = extra.map(|chunk| {
            let priority = Self::EXTRA_PRIORITY + i64::from(chunk.index);
            // An extra chunk takes about twice as long as the same chunk of the whole ladder.
            job(JobKind::Extra { index: chunk.index }, priority, 2 * chunk.frames())
        });
        let last = extra.clone().next_back();
        extra.chain(last.map(|last| job(JobKind::FinalizeExtra, last.priority + 1, 0))).collect()
    }
}
