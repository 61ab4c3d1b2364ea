//! The errors of metadata exports and imports.

use thiserror::Error;
use triton_api::{ProblemType, metadata::MetadataFileError};
use triton_cluster::ClusterError;
use triton_http::ApiError;
use triton_metadata::{journal::JournalError, membership::OlderServiceError, store::StoreError};
use triton_records::RecordKey;

/// The reasons why an export is refused or fails.
#[derive(Debug, Error)]
pub enum ExportError {
    /// The maximum number of exports is already running.
    #[error("Other exports are running: try again when they are complete.")]
    Busy,
    /// A migration is running, so the layout is about to change.
    #[error("A migration is running: wait until it ends, or abort it. Then export again.")]
    Migrating,
    /// There is no layout.
    #[error("the layout record is missing")]
    NoLayout,
    /// The first line cannot be written.
    #[error("the header has no JSON form")]
    Encode(#[from] serde_json::Error),
    /// The records cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The reasons why an import is refused or fails.
#[derive(Debug, Error)]
pub enum ImportError {
    /// The file is invalid.
    #[error(transparent)]
    File(#[from] MetadataFileError),
    /// The file is too long.
    #[error("The metadata is longer than {bytes_max} bytes.")]
    TooLarge { bytes_max: u64 },
    /// Records exist with other values.
    #[error(
        "The record {key} already exists here with a different value{}. An import never overwrites records, so nothing \
         was imported: use an installation that does not have these videos.",
        others(*.more)
    )]
    Differs {
        /// The first of them.
        key: String,
        /// The number of further ones.
        more: u64,
    },
    /// A person with the same user name exists here.
    #[error(
        "Some people have the same user name in both installations. Nothing was imported: export the metadata without \
         people, or import it before you create accounts here."
    )]
    PersonExists,
    /// The file may name a group whose name is about to pass to another class.
    #[error("The end of the year is changing the groups here. Finish or cancel it, and repeat the import.")]
    YearEnding,
    /// A service would show the videos of these people to everybody.
    #[error(transparent)]
    OlderService(#[from] OlderServiceError),
    /// Another writer created a record during the import.
    #[error("The record {key} was changed by another writer during the import: import the same file again.")]
    ConcurrentChange { key: RecordKey },
    /// This version cannot read a record.
    #[error("The record {key} cannot be read by this version: {reason}. Nothing was imported.")]
    NotUnderstood { key: RecordKey, reason: String },
    /// A record would cause unlimited work, or delete content of this installation.
    #[error("The record {key} cannot be right: {reason}. Nothing was imported.")]
    Impossible { key: RecordKey, reason: &'static str },
    /// Another import is running.
    #[error("Another import is running: wait until it ends.")]
    ImportRunning,
    /// The journal failed during the import.
    #[error(
        "The metadata cannot be written right now. {imported} records were imported: \
         import the same file again to continue."
    )]
    Interrupted {
        /// The number of records that were written before.
        imported: u64,
        source: JournalError,
    },
    /// A storage node cannot join.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
    /// The change of a record is invalid.
    #[error(transparent)]
    Journal(#[from] JournalError),
    /// The records here cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The file cannot be stored while it is checked.
    #[error("cannot store the metadata on disk while it is checked")]
    Spool(#[source] std::io::Error),
}

fn others(more: u64) -> String {
    if more == 0 { String::new() } else { format!(", and {more} more do") }
}

impl From<ExportError> for ApiError {
    fn from(error: ExportError) -> Self {
        match error {
            ExportError::Busy => Self::new(ProblemType::TooManyRequests, error.to_string()),
            ExportError::Migrating => Self::new(ProblemType::Conflict, error.to_string()),
            ExportError::NoLayout | ExportError::Encode(_) | ExportError::Store(_) => Self::internal(error),
        }
    }
}

impl From<ImportError> for ApiError {
    fn from(error: ImportError) -> Self {
        let kind = match error {
            // The sender disconnected, or was silent for too long.
            ImportError::File(MetadataFileError::Read(_)) => ProblemType::BadRequest,
            ImportError::File(_) | ImportError::NotUnderstood { .. } | ImportError::Impossible { .. } => {
                ProblemType::Unprocessable
            }
            ImportError::TooLarge { .. } => ProblemType::TooLarge,
            ImportError::OlderService(cause) => return cause.into(),
            ImportError::Differs { .. }
            | ImportError::PersonExists
            | ImportError::YearEnding
            | ImportError::ConcurrentChange { .. }
            | ImportError::ImportRunning => ProblemType::Conflict,
            ImportError::Interrupted { .. } => {
                return Self::new(ProblemType::Unavailable, error.to_string()).with_cause(error);
            }
            ImportError::Cluster(error) => return error.into(),
            ImportError::Journal(error) => return error.into(),
            ImportError::Store(_) | ImportError::Spool(_) => return Self::internal(error),
        };
        Self::new(kind, error.to_string())
    }
}
