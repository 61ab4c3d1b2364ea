//! Jobs are the units of work of the transcoding pipeline.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::VideoId;

/// The state of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum JobState {
    /// The job waits. `waits_for` has the reason.
    Waiting,
    /// A worker has leased the job.
    Running,
    /// The job has finished, and its result is stored.
    Done,
    /// All attempts have failed.
    Failed,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A job.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Job {
    /// Unique in the installation.
    pub id: String,
    /// The video that the job belongs to.
    pub video_id: VideoId,
    /// The title of that video. Absent if the video is gone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub video_title: Option<String>,
    /// The type of work: `audio`, `chunk`, `extra`, `poster`, `finalize`, `finalize-extra`, `speech`, `slides`, `early`,
    /// `deferred`, `finalize-deferred`.
    pub kind: String,
    /// A description of the work, such as `chunk 3 of 12`.
    pub subject: String,
    /// The state.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub state: JobState,
    /// Number of attempts so far, including a running one.
    pub attempt: u32,
    /// After this many failures, the job gives up. Attempts that an outage ended do not count, so `attempt` can
    /// be larger.
    pub attempts_max: u32,
    /// The progress from 0 to 1.
    pub progress: f32,
    /// The worker that has leased the job.
    pub worker: Option<String>,
    /// The reason for waiting, in words. Null while the job is running and when it is done.
    pub waits_for: Option<String>,
    /// The reason why the last attempt failed.
    pub last_error: Option<String>,
    /// The time at which the job was created.
    pub created_at: Timestamp,
}
