//! Uploads: stores the bytes from a client as parts of an original, probes whether they are a video, and creates the
//! jobs of its first generation.
//!
//! The beginning of a file shows if it can be a video at all, and a probe at the end decides. The plan and the jobs are
//! written before the video becomes `queued`. Refused and interrupted uploads are deleted.

mod begin;
pub mod details;
pub(crate) mod expected_files;
mod finish;
mod interrupted;
pub mod multipart;
mod own_upload;
pub mod part_memory;
pub mod receive_body;
pub(crate) mod replacement;
mod retry;
pub mod routes;
pub mod tus;
pub(crate) mod upload_form;
mod uploader;

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError, Weak},
};

use jiff::SignedDuration;
use thiserror::Error;
use tokio::sync::{Notify, OwnedMutexGuard, Semaphore};
use triton_api::{ProblemType, Refusal, UserId, VideoId};
use triton_http::{ApiError, process_memory};
use triton_media::PipelineError;
use triton_metadata::{journal::JournalError, membership::OlderServiceError, store::StoreError};
use triton_records::{TagError, TitleError};
use triton_ring::RingError;

use crate::library::videos::over_quota;

pub(crate) use interrupted::{AbandonedUploads, UploadCleaner, delete_cancelled_form};
pub(crate) use retry::retry;
pub use upload_form::upload_form;
pub(crate) use uploader::bytes_left_for_hand_in;
pub use uploader::{SizeLimit, Uploader};

/// Resumable uploads that may be created at the same time.
const CREATIONS_MAX: usize = 32;

/// Reasons for an upload to fail.
#[derive(Debug, Error)]
pub enum UploadError {
    /// The form is malformed.
    #[error("{0}")]
    Form(String),
    /// The sender closed the connection early.
    #[error("The connection was lost during the upload: {0}")]
    Interrupted(String),
    /// Somebody deleted the video while its form was arriving.
    #[error("Somebody has cancelled this upload.")]
    Cancelled,
    /// The sender stopped sending.
    #[error("No data arrived for {seconds} seconds, so the upload was stopped. Upload the file again.")]
    SenderIdle {
        /// The time limit.
        seconds: u64,
    },
    /// There are too many uploads at the same time.
    #[error("Too many files are being uploaded at once. Try again in a moment.")]
    TooManyUploads,
    /// Other uploads were waiting for memory, and this one was slow or its client had more memory than theirs.
    #[error("Other uploads are waiting, and this one is slow or one of many from you. Try again in a moment.")]
    MemoryReclaimed,
    /// The file is larger than the limit.
    #[error("The file is larger than this installation allows ({bytes_max} bytes).")]
    TooLarge { bytes_max: u64 },
    /// The file does not fit into the person's quota.
    #[error("{}", over_quota(*bytes_left))]
    OverQuota {
        /// The number of bytes that the person may still upload.
        bytes_left: u64,
    },
    /// The video is restricted, and an older service would show it to everybody.
    #[error(transparent)]
    OlderService(#[from] OlderServiceError),
    /// The title or description is invalid.
    #[error(transparent)]
    Title(#[from] TitleError),
    /// The tags are invalid.
    #[error(transparent)]
    Tags(#[from] TagError),
    /// Another detail is not allowed, such as the collection.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// The probe refused the file or failed.
    #[error(transparent)]
    Probe(#[from] PipelineError),
    /// The storage nodes did not accept the data.
    #[error(transparent)]
    Ring(#[from] RingError),
    /// The task that writes a part or checks the file panicked.
    #[error("the work on an upload ended early")]
    Panicked(#[source] tokio::task::JoinError),
    /// An earlier part was not written, which was already reported, so later parts cannot be stored either.
    #[error("an earlier part of the upload was not written")]
    MissingPart,
    /// The metadata could not be written.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The metadata could not be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl From<UploadError> for ApiError {
    fn from(error: UploadError) -> Self {
        let detail = error.to_string();
        match error {
            UploadError::Form(_) | UploadError::Interrupted(_) => Self::bad_request(detail),
            UploadError::TooManyUploads | UploadError::MemoryReclaimed => {
                Self::new(ProblemType::Unavailable, detail).with_retry_after_seconds(10)
            }
            UploadError::Cancelled => Self::new(ProblemType::Conflict, detail),
            UploadError::SenderIdle { .. } => Self::new(ProblemType::Timeout, detail),
            UploadError::TooLarge { .. } => Self::new(ProblemType::TooLarge, detail),
            UploadError::OverQuota { bytes_left } => over_quota(bytes_left).into(),
            UploadError::OlderService(cause) => cause.into(),
            UploadError::Title(_) | UploadError::Tags(_) => Self::new(ProblemType::Unprocessable, detail),
            UploadError::Refused(refusal) => refusal.into(),
            UploadError::Probe(PipelineError::Source(_)) => Self::new(ProblemType::NotAVideo, detail),
            UploadError::Probe(cause) => {
                let detail = "The file could not be checked right now. Upload it again in a while.";
                Self::new(ProblemType::Unavailable, detail).with_cause(cause)
            }
            UploadError::Ring(cause) => cause.into(),
            UploadError::Journal(cause) => cause.into(),
            UploadError::Store(cause) => cause.into(),
            UploadError::Panicked(cause) => Self::internal(cause),
            UploadError::MissingPart => {
                let detail = "A part of the file could not be stored. Upload it again in a while.";
                Self::new(ProblemType::Unavailable, detail)
            }
        }
    }
}

/// The bytes of a form that count towards the quota of its sender.
#[derive(Debug)]
struct Arriving {
    owner: Option<UserId>,
    bytes: u64,
}

/// A lock for each file that is being checked.
type CheckLocks = HashMap<VideoId, Weak<tokio::sync::Mutex<()>>>;

/// The uploads that this process is receiving. Cloning is cheap.
///
/// If a video is in the state `uploading` and names this process as the receiving one, but is missing here, its upload
/// was interrupted. `UploadCleaner` deletes it.
#[derive(Debug, Clone)]
pub struct Uploads {
    active: Arc<Mutex<HashMap<VideoId, Arriving>>>,
    ended: Arc<Notify>,
    /// How long an unfinished resumable upload is kept after its last byte.
    expiry: SignedDuration,
    /// Memory for parts.
    part_memory: part_memory::PartMemory,
    /// The permits to create a resumable upload.
    creations: Arc<Semaphore>,
    /// The permit to create an upload of a hand-in link. A whole class would otherwise collide at the link's record.
    hand_ins: Arc<Semaphore>,
    /// Prevents concurrent checks of the same file.
    check_locks: Arc<Mutex<CheckLocks>>,
}

impl Uploads {
    /// Starts without uploads. Unfinished resumable uploads expire this many hours after their last byte.
    pub fn new(expiry_hours: u32) -> Self {
        Self {
            active: Arc::default(),
            ended: Arc::default(),
            expiry: SignedDuration::from_hours(i64::from(expiry_hours)),
            part_memory: part_memory::PartMemory::for_process(process_memory::limit_bytes()),
            creations: Arc::new(Semaphore::new(CREATIONS_MAX)),
            hand_ins: Arc::new(Semaphore::new(1)),
            check_locks: Arc::default(),
        }
    }

    /// Waits until no other request to this process checks the file of this video. Hold the guard during the check.
    pub(crate) async fn lock_check(&self, id: VideoId) -> OwnedMutexGuard<()> {
        let lock = {
            let mut locks = self.check_locks.lock().unwrap_or_else(PoisonError::into_inner);
            locks.retain(|_, lock| lock.strong_count() > 0);
            let lock = locks.get(&id).and_then(Weak::upgrade).unwrap_or_default();
            locks.insert(id, Arc::downgrade(&lock));
            lock
        };
        lock.lock_owned().await
    }

    fn begin(&self, id: VideoId, owner: Option<UserId>) -> ActiveUpload {
        self.table().insert(id, Arriving { owner, bytes: 0 });
        ActiveUpload { uploads: self.clone(), id }
    }

    /// The bytes of a person's forms that are arriving at this process, except `upload`.
    fn form_bytes_of(&self, owner: UserId, upload: Option<VideoId>) -> u64 {
        let table = self.table();
        let others = table.iter().filter(|(id, form)| form.owner == Some(owner) && Some(**id) != upload);
        others.map(|(_, form)| form.bytes).sum()
    }

    /// Returns true if this process is receiving the upload.
    pub fn is_active(&self, id: VideoId) -> bool {
        self.table().contains_key(&id)
    }

    /// Waits until any upload ends, successfully or not.
    ///
    /// # Cancel safety
    /// May be dropped. An upload that ends in between wakes the next caller.
    pub async fn ended(&self) {
        self.ended.notified().await;
    }

    fn table(&self) -> std::sync::MutexGuard<'_, HashMap<VideoId, Arriving>> {
        // Every statement leaves the table consistent, so a panic while the lock is held does not matter.
        self.active.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Marks an upload as active until it is dropped.
#[derive(Debug)]
struct ActiveUpload {
    uploads: Uploads,
    id: VideoId,
}

impl ActiveUpload {
    /// Sets the number of bytes that count towards the owner's quota.
    fn count_bytes(&self, bytes: u64) {
        if let Some(form) = self.uploads.table().get_mut(&self.id) {
            form.bytes = bytes;
        }
    }
}

impl Drop for ActiveUpload {
    fn drop(&mut self) {
        self.uploads.table().remove(&self.id);
        self.uploads.ended.notify_one();
    }
}
