//! Maps the errors of this crate to HTTP errors.

use std::sync::Arc;

use triton_api::{ProblemCode, ProblemType};
use triton_http::ApiError;

use crate::{
    journal::{EtcdError, JournalError},
    membership::OlderServiceError,
    store::StoreError,
};

impl From<StoreError> for ApiError {
    fn from(error: StoreError) -> Self {
        Arc::new(error).into_api_error()
    }
}

impl StoreError {
    /// Maps an error that several waiting requests share.
    pub fn into_api_error(self: Arc<Self>) -> ApiError {
        if let Some(advice) = self.damage() {
            return ApiError::new(ProblemType::Unavailable, advice).with_cause(self);
        }
        match *self {
            // The record itself is fine. Another server of the installation can read it.
            StoreError::Decode { .. } => ApiError::new(
                ProblemType::Unavailable,
                "A newer version of the service wrote this. Ask another server, or update this one.",
            )
            .with_cause(self),
            StoreError::IndexDeleted => {
                let detail = "The search is not available for a moment. Try again in a few seconds.";
                ApiError::new(ProblemType::Unavailable, detail).with_cause(self)
            }
            _ if self.is_overload() => {
                let detail = "The server has too many requests right now. Try again in a few seconds.";
                ApiError::new(ProblemType::Unavailable, detail).with_cause(self)
            }
            _ => ApiError::internal(self),
        }
    }
}

impl From<JournalError> for ApiError {
    fn from(error: JournalError) -> Self {
        match error {
            JournalError::Conflict { .. } => Self::new(
                ProblemType::Conflict,
                "Another client changed this at the same moment. Load it again, then retry.",
            ),
            JournalError::Unreachable(EtcdError::Full) => {
                let detail = "The database of this site is full, so nothing can be changed or deleted right now. \
                    Videos still play. Please tell an administrator: `tritonctl doctor` says what to do.";
                Self::new(ProblemType::Unavailable, detail).with_cause(error)
            }
            JournalError::Unavailable(_) | JournalError::Unreachable(_) | JournalError::Deposed => {
                let fault = if let JournalError::Unavailable(cause) = &error { cause.disk_fault() } else { None };
                let detail = fault.unwrap_or("The metadata cannot be written right now. Try again in a while.");
                Self::new(ProblemType::Unavailable, detail).with_cause(error)
            }
            JournalError::Lagging { .. } => {
                let detail = "The change was made, but this server does not show it yet. Load it again in a while.";
                Self::new(ProblemType::Unavailable, detail).with_cause(error)
            }
            JournalError::TooManyOperations { .. }
            | JournalError::TooLarge { .. }
            | JournalError::Repeated { .. }
            | JournalError::Guarded { .. }
            | JournalError::Encode { .. } => Self::internal(error),
        }
    }
}

impl From<OlderServiceError> for ApiError {
    fn from(error: OlderServiceError) -> Self {
        Self::new(ProblemType::Conflict, error.to_string()).with_code(ProblemCode::OlderService)
    }
}
