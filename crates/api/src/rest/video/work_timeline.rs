//! The timeline of a video shows where the time between its upload and its publication went.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::VideoState;
use crate::rest::{job::JobState, open_enum};

/// `GET` answers with a [`WorkTimeline`].
pub const ROUTE: &str = "/api/v1/admin/videos/{id}/timeline";

/// The latest upload, replacement, cut or retry of a video. Each time comes from the clock of the machine that did the work.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct WorkTimeline {
    /// The title of the video.
    pub title: String,
    /// The state of the video.
    #[serde(deserialize_with = "open_enum::one")]
    pub state: VideoState,
    /// The reason why the video has failed, as its uploader sees it.
    pub reason: Option<String>,
    /// Finds this work in the logs of all processes, and in a collector of traces.
    pub trace_id: Option<String>,
    /// The time from the first step until the video was ready or failed, or until now.
    pub total_ms: Option<u64>,
    /// The part of that time in which its jobs made no progress: in the queue, in failed attempts, and between them.
    pub waited_ms: Option<u64>,
    /// The steps, the earliest first. Empty if the work ended too long ago.
    pub steps: Vec<TimelineStep>,
    /// The latest failed attempts, also if a later one has succeeded.
    pub failures: Vec<TimelineFailure>,
}

/// All jobs of one kind on one machine, or all waiting jobs of one kind.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct TimelineStep {
    /// `upload`, `plan`, or the `kind` of a job.
    pub kind: String,
    /// The state of the work.
    #[serde(deserialize_with = "open_enum::one")]
    pub state: JobState,
    /// The `--machine` of the process, or else its host name. Null for waiting jobs, and for workers before 0.5.0.
    pub machine: Option<String>,
    /// The number of jobs.
    pub jobs: u32,
    /// The time from which the first job could run.
    pub due_at: Timestamp,
    /// The time from `due_at` until the first job began, or until now.
    pub waited_ms: u64,
    /// The time from then until the last job ended, or until now.
    pub took_ms: u64,
    /// The sum of the jobs' durations. Jobs run side by side, and take turns with other videos.
    pub worked_ms: u64,
    /// The reason for waiting, in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waits_for: Option<String>,
}

/// Attempts that have failed in the same way on one machine.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct TimelineFailure {
    /// The kind of the step.
    pub kind: String,
    /// The machine of the attempts.
    pub machine: Option<String>,
    /// The number of attempts.
    pub attempts: u32,
    /// The time of the last one.
    pub at: Timestamp,
    /// The error of the last one.
    pub error: String,
}
