//! Errors of requests on resumable uploads.

use http::{HeaderName, HeaderValue};
use thiserror::Error;
use triton_api::{
    ProblemCode, ProblemType, Refusal, VideoId,
    rest::upload::{CHECKED_CHUNK_BYTES_MAX, header},
};
use triton_http::ApiError;
use triton_media::{PipelineError, SourceFault};
use triton_metadata::{journal::JournalError, store::StoreError};
use triton_records::{TitleError, UploadRecord};
use triton_ring::RingError;

use crate::{ingest::uploads::UploadError, library::videos::over_quota};

/// The time after which clients should retry when there are too many unfinished uploads, in seconds.
const RETRY_UNFINISHED_SECONDS: u32 = 60;

/// Reasons for a request on a resumable upload to fail.
#[derive(Debug, Error)]
pub enum TusError {
    /// A header is missing or malformed.
    #[error("{0}")]
    Header(String),
    /// The upload does not exist, or its record is already deleted.
    #[error("There is no such upload: it never existed, or it was cancelled or expired. Start a new one.")]
    NotFound,
    /// The upload was cancelled or has expired.
    #[error("This upload was cancelled or has expired. Start a new one.")]
    Gone,
    /// An earlier request for the upload was refused.
    #[error("{}", .0.reason)]
    Refused(Refusal),
    /// The client's offset is not the upload's offset.
    #[error("The upload has {ours} bytes, not {theirs}. Get its offset with HEAD and continue from there.")]
    Offset {
        /// The upload's offset.
        ours: u64,
        /// The client's offset.
        theirs: u64,
    },
    /// A later request has claimed the upload.
    #[error("Another request has taken over this upload. Get its offset with HEAD.")]
    Superseded,
    /// Different bytes are already stored at this position.
    #[error("Other bytes are already stored at this offset. Start a new upload.")]
    OtherContent,
    /// An upload to be joined is incomplete or not a partial one.
    #[error("The upload {id} is not a complete partial upload.")]
    Piece {
        /// The id of that upload.
        id: VideoId,
    },
    /// The client sent bytes to a final upload.
    #[error("This upload joins partial uploads, so it accepts no bytes.")]
    Final,
    /// The upload has become a video.
    #[error("The upload has become a video. Delete the video instead.")]
    Finished,
    /// The client sent more bytes than the upload's length.
    #[error("The upload has a length of {len_bytes} bytes, but more bytes arrived.")]
    BeyondLength {
        /// The upload's length.
        len_bytes: u64,
    },
    /// The declared length differs from the earlier one, or is shorter than the received bytes.
    #[error(
        "The header Upload-Length is {theirs}, but the upload has {ours} bytes. Omit the header, or start a new upload."
    )]
    Length {
        /// The earlier length, or the number of received bytes.
        ours: u64,
        /// The length that the client declares now.
        theirs: u64,
    },
    /// A chunk with a checksum is too long to be kept in a file.
    #[error("A chunk with a checksum has at most {CHECKED_CHUNK_BYTES_MAX} bytes. Send smaller chunks.")]
    CheckedChunkTooLarge,
    /// The chunk does not match its checksum.
    #[error("The chunk does not match its checksum, so it was not stored. Send it again.")]
    Checksum,
    /// Too many chunks are waiting for their checksum to be verified.
    #[error("Too many chunks with checksums are arriving at once. Try again in a while.")]
    Busy,
    /// Too many unused blobs of the upload could not be deleted yet.
    #[error("This upload has to wait until the storage nodes have deleted old data. Continue it in a while.")]
    DeletesPending,
    /// The person or client has too many unfinished uploads.
    #[error("You have {max} unfinished uploads. Finish or cancel some of them, or wait until they expire.")]
    ManyUnfinished { max: u64 },
    /// There are too many unfinished uploads in total.
    #[error("This server has too many unfinished uploads. Try again later.")]
    Full,
    /// The service is shutting down.
    #[error("This server is shutting down. Continue the upload in a moment: the received bytes are stored.")]
    Stopping,
    /// The file for a chunk with a checksum could not be written or read.
    #[error("cannot store a chunk in a temporary file")]
    TempFile(#[source] std::io::Error),
    /// The task that handles the upload panicked.
    #[error("the work on an upload ended early")]
    Panicked(#[source] tokio::task::JoinError),
    /// There is no space left for an upload of unknown length. The received bytes are kept, so that it can continue.
    #[error(transparent)]
    OutOfSpace(UploadError),
    /// An error that can also happen to other uploads.
    #[error(transparent)]
    Upload(UploadError),
}

impl TusError {
    /// The error for more bytes than the upload may have.
    pub(super) fn too_long(record: &UploadRecord) -> Self {
        let len_bytes = record.len_bytes;
        if record.is_length_deferred {
            return UploadError::TooLarge { bytes_max: len_bytes }.into();
        }
        Self::BeyondLength { len_bytes }
    }

    /// Converts the error of a size check while bytes arrive. A full quota does not end the upload then.
    pub(super) fn without_space(error: UploadError) -> Self {
        if matches!(error, UploadError::OverQuota { .. }) { Self::OutOfSpace(error) } else { error.into() }
    }

    /// The refusal if the file can never be accepted, or `None` for any other error.
    pub(super) fn refusal(&self) -> Option<Refusal> {
        let refusal = |kind| Refusal::new(kind, self.to_string());
        match self {
            Self::Upload(UploadError::Probe(PipelineError::Source(_))) => Some(refusal(ProblemType::NotAVideo)),
            // A complete file would be examined again and again.
            Self::Upload(UploadError::OverQuota { bytes_left }) => Some(over_quota(*bytes_left)),
            // The janitor would otherwise accept a file later whose sender was told that it is refused.
            Self::Upload(UploadError::Refused(refusal)) => Some(refusal.clone()),
            Self::Upload(UploadError::OlderService(_)) => {
                Some(refusal(ProblemType::Conflict).with_code(ProblemCode::OlderService))
            }
            _ => None,
        }
    }

    /// Returns true if a new upload is deleted when its creation fails with this error.
    pub fn discards_new_upload(&self) -> bool {
        match self {
            Self::Header(_)
            | Self::Gone
            | Self::Refused(_)
            | Self::OtherContent
            | Self::Piece { .. }
            | Self::Final
            | Self::Finished
            | Self::BeyondLength { .. }
            | Self::Length { .. }
            | Self::CheckedChunkTooLarge
            | Self::Checksum => true,
            Self::NotFound
            | Self::Offset { .. }
            | Self::Superseded
            | Self::Busy
            | Self::DeletesPending
            | Self::ManyUnfinished { .. }
            | Self::Full
            | Self::Stopping
            | Self::TempFile(_)
            | Self::Panicked(_)
            | Self::OutOfSpace(_) => false,
            Self::Upload(cause) => match cause {
                UploadError::Probe(probe) => matches!(probe, PipelineError::Source(_)),
                // If the connection broke while the upload was being created, the client does not know its address.
                UploadError::Form(_)
                | UploadError::Interrupted(_)
                | UploadError::Cancelled
                | UploadError::SenderIdle { .. }
                | UploadError::TooLarge { .. }
                | UploadError::OverQuota { .. }
                | UploadError::Title(_)
                | UploadError::Tags(_)
                | UploadError::Refused(..) => true,
                UploadError::Ring(_)
                | UploadError::TooManyUploads
                | UploadError::MemoryReclaimed
                | UploadError::OlderService(_)
                | UploadError::Panicked(_)
                | UploadError::MissingPart
                | UploadError::Journal(_)
                | UploadError::Store(_) => false,
            },
        }
    }

    /// Returns true if the server should read the rest of the request, so that the client receives the answer.
    pub fn should_drain_body(&self) -> bool {
        !matches!(self, Self::Stopping | Self::Upload(UploadError::Interrupted(_) | UploadError::SenderIdle { .. }))
    }
}

impl From<UploadError> for TusError {
    fn from(error: UploadError) -> Self {
        match error {
            UploadError::Ring(RingError::Exists { .. }) => Self::OtherContent,
            // The key of a part or tail was deleted: the upload has ended, or another request has claimed it.
            UploadError::Ring(RingError::Deleted { .. }) | UploadError::Journal(JournalError::Conflict { .. }) => {
                Self::Superseded
            }
            other => Self::Upload(other),
        }
    }
}

impl From<RingError> for TusError {
    fn from(error: RingError) -> Self {
        UploadError::Ring(error).into()
    }
}

impl From<JournalError> for TusError {
    fn from(error: JournalError) -> Self {
        UploadError::Journal(error).into()
    }
}

impl From<StoreError> for TusError {
    fn from(error: StoreError) -> Self {
        Self::Upload(UploadError::Store(error))
    }
}

impl From<TitleError> for TusError {
    fn from(error: TitleError) -> Self {
        Self::Upload(UploadError::Title(error))
    }
}

impl From<SourceFault> for TusError {
    fn from(fault: SourceFault) -> Self {
        Self::Upload(UploadError::Probe(fault.into()))
    }
}

impl From<TusError> for ApiError {
    fn from(error: TusError) -> Self {
        let detail = error.to_string();
        match error {
            TusError::Header(_) | TusError::Length { .. } => Self::bad_request(detail),
            TusError::NotFound => Self::not_found(detail),
            TusError::Gone => Self::new(ProblemType::Gone, detail),
            TusError::Refused(refusal) => refusal.into(),
            TusError::Offset { ours, .. } => Self::new(ProblemType::Conflict, detail)
                .with_header(HeaderName::from_static(header::UPLOAD_OFFSET), HeaderValue::from(ours)),
            TusError::Superseded | TusError::OtherContent | TusError::Piece { .. } | TusError::Finished => {
                Self::new(ProblemType::Conflict, detail)
            }
            TusError::Final => Self::new(ProblemType::Forbidden, detail),
            TusError::BeyondLength { .. } | TusError::CheckedChunkTooLarge => Self::new(ProblemType::TooLarge, detail),
            TusError::Checksum => Self::new(ProblemType::ChecksumMismatch, detail),
            TusError::ManyUnfinished { .. } => {
                Self::new(ProblemType::TooManyRequests, detail).with_retry_after_seconds(RETRY_UNFINISHED_SECONDS)
            }
            TusError::Full => {
                Self::new(ProblemType::Unavailable, detail).with_retry_after_seconds(RETRY_UNFINISHED_SECONDS)
            }
            TusError::Busy | TusError::DeletesPending | TusError::Stopping => {
                Self::new(ProblemType::Unavailable, detail)
            }
            TusError::TempFile(cause) if cause.kind() == std::io::ErrorKind::StorageFull => {
                let detail = "The server has no disk space left to check the chunk.";
                Self::new(ProblemType::InsufficientStorage, detail).with_cause(cause)
            }
            TusError::TempFile(cause) => Self::internal(cause),
            TusError::Panicked(cause) => Self::internal(cause),
            // Many clients do not retry after a 408.
            TusError::Upload(UploadError::SenderIdle { seconds }) => {
                let detail = format!("No data arrived for {seconds} seconds, so the request was ended. Try again.");
                Self::new(ProblemType::Unavailable, detail)
            }
            TusError::Upload(cause) | TusError::OutOfSpace(cause) => cause.into(),
        }
    }
}
