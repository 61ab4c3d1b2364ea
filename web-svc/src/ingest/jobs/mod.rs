//! Job processing: leases jobs from the journal, runs them and commits their results.

mod cut_job;
mod deferred_job;
mod early_job;
mod embedded_captions;
mod encode_job;
pub mod job_failure;
pub mod lease;
mod publish;
pub mod reaper;
pub(crate) mod routes;
mod run_job;
mod slides_job;
pub mod slots;
mod speech_job;
pub mod stills_job;
pub mod worker;

use thiserror::Error;
use triton_api::Refusal;
use triton_media::PipelineError;
use triton_metadata::{journal::JournalError, store::StoreError};
use triton_ring::RingError;

pub use worker::Worker;

/// Reasons for a job to fail.
#[derive(Debug, Error)]
pub enum WorkError {
    /// The pipeline failed: because of the source, ffmpeg or this machine.
    #[error(transparent)]
    Pipeline(#[from] PipelineError),
    /// ffmpeg could not read the whole original, because the storage nodes do not answer.
    #[error("the storage nodes that have the original do not answer")]
    SourceUnavailable,
    /// A part of the original is gone.
    #[error("{}", triton_records::Media::LOST_ORIGINAL)]
    LostOriginal,
    /// The storage nodes could not be read or written.
    #[error(transparent)]
    Ring(#[from] RingError),
    /// A change could not be committed to the journal.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The local database could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A file of a finished encoding cannot be read.
    #[error("cannot read the output of ffmpeg")]
    Output(#[from] std::io::Error),
    /// The plan or a result is missing because the video was deleted.
    #[error("the video was deleted")]
    Gone,
    /// The video has no use for the result any more.
    #[error(transparent)]
    Late(#[from] Refusal),
    /// Another worker has the job, or it was deleted.
    #[error("the lease on the job was lost")]
    LeaseLost,
    /// Too many workers disappeared while they ran this job.
    #[error("too many workers disappeared while they ran this job")]
    CrashesWorkers,
    /// None of the output can be played.
    #[error("Neither video nor audio could be decoded.")]
    Empty,
}

impl WorkError {
    /// Returns true if a retry is pointless.
    fn is_permanent(&self) -> bool {
        match self {
            Self::Pipeline(error) => error.is_permanent(),
            Self::Empty | Self::CrashesWorkers | Self::LostOriginal => true,
            _ => false,
        }
    }

    /// Returns true if the attempt failed because the storage nodes were unavailable. Such failures never count against
    /// the job.
    fn is_storage_outage(&self) -> bool {
        matches!(
            self,
            Self::SourceUnavailable | Self::Ring(RingError::Unavailable { .. } | RingError::StaleLayout { .. })
        )
    }

    /// Returns true if the attempt failed because of this machine or because the storage is full. Such failures never
    /// count against the job, and the worker's slot pauses after them.
    fn blames_machines(&self) -> bool {
        matches!(
            self,
            Self::Pipeline(PipelineError::Environment(_)) | Self::Output(_) | Self::Ring(RingError::Full { .. })
        )
    }

    /// Returns true if the attempt was cancelled on purpose.
    fn is_cancelled(&self) -> bool {
        matches!(self, Self::Pipeline(PipelineError::Cancelled) | Self::Gone | Self::Late(_) | Self::LeaseLost)
    }
}
