//! Errors as RFC 9457 problem documents with a fixed set of types.

use http::StatusCode;
use serde::{Deserialize, Serialize};
use thiserror::Error;
use utoipa::ToSchema;

use crate::{ProblemCode, rest::upload::MISSING_FILE, secret::SignatureError};

/// The media type of a [`Problem`].
pub const PROBLEM_JSON: &str = "application/problem+json";

/// The kind of an error, as a stable name that programs can match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ProblemType {
    /// The request is malformed, or a parameter is invalid.
    BadRequest,
    /// Nobody is signed in, or the password, token or signature is missing or wrong.
    Unauthorized,
    /// The caller may not perform this operation.
    Forbidden,
    /// The requested object does not exist.
    NotFound,
    /// The path exists but does not support this method.
    MethodNotAllowed,
    /// The request conflicts with the current state.
    Conflict,
    /// The key was deleted, and deleted keys must not be used again.
    Gone,
    /// A condition of the request is not met by the current state.
    PreconditionFailed,
    /// The server does not support the requested protocol version.
    UnsupportedVersion,
    /// The request's host name does not belong to this service.
    Misdirected,
    /// The body is larger than the limit.
    TooLarge,
    /// The body's media type is not supported.
    UnsupportedMediaType,
    /// The range is outside of the content.
    RangeNotSatisfiable,
    /// The body differs from its declared length or hash.
    ContentMismatch,
    /// The chunk of an upload differs from its declared checksum. Send it again.
    ChecksumMismatch,
    /// The uploaded file cannot be used as a video, for example because it is damaged or too long.
    NotAVideo,
    /// The request is well formed, but its content cannot be accepted.
    Unprocessable,
    /// The caller's layout epoch is older than the node's.
    StaleEpoch,
    /// The blob already exists with other content.
    BlobExists,
    /// The layout cannot be changed in this way.
    Infeasible,
    /// There are too many requests.
    TooManyRequests,
    /// The caller did not send its request in time.
    Timeout,
    /// An internal error. The log has the cause under the request id.
    Internal,
    /// The copy on this node is damaged. Other replicas may be intact.
    Corrupt,
    /// Too few storage nodes are available, or there is no quorum. Try again later.
    Unavailable,
    /// The disk is full or in read-only mode.
    InsufficientStorage,
    /// 501: a standard defines the request, but this service does not support it.
    NotImplemented,
}

impl ProblemType {
    /// The HTTP status of this type.
    pub fn status(self) -> StatusCode {
        match self {
            Self::BadRequest => StatusCode::BAD_REQUEST,
            Self::Unauthorized => StatusCode::UNAUTHORIZED,
            Self::Forbidden => StatusCode::FORBIDDEN,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::MethodNotAllowed => StatusCode::METHOD_NOT_ALLOWED,
            Self::Conflict | Self::StaleEpoch | Self::BlobExists | Self::Infeasible => StatusCode::CONFLICT,
            Self::Gone => StatusCode::GONE,
            Self::PreconditionFailed | Self::UnsupportedVersion => StatusCode::PRECONDITION_FAILED,
            Self::Misdirected => StatusCode::MISDIRECTED_REQUEST,
            Self::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Self::UnsupportedMediaType => StatusCode::UNSUPPORTED_MEDIA_TYPE,
            Self::RangeNotSatisfiable => StatusCode::RANGE_NOT_SATISFIABLE,
            Self::ContentMismatch | Self::NotAVideo | Self::Unprocessable => StatusCode::UNPROCESSABLE_ENTITY,
            // The tus protocol defines this status, which is not in the official registry.
            Self::ChecksumMismatch => StatusCode::from_u16(460).unwrap_or(StatusCode::BAD_REQUEST),
            Self::TooManyRequests => StatusCode::TOO_MANY_REQUESTS,
            Self::Timeout => StatusCode::REQUEST_TIMEOUT,
            Self::Internal | Self::Corrupt => StatusCode::INTERNAL_SERVER_ERROR,
            Self::NotImplemented => StatusCode::NOT_IMPLEMENTED,
            Self::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
            Self::InsufficientStorage => StatusCode::INSUFFICIENT_STORAGE,
        }
    }

    /// A short summary for people. It is the same for every occurrence.
    pub const fn title(self) -> &'static str {
        match self {
            Self::BadRequest => "The request is invalid",
            Self::Unauthorized => "Authentication is required",
            Self::Forbidden => "This is not allowed",
            Self::NotFound => "Not found",
            Self::MethodNotAllowed => "This method is not supported here",
            Self::Conflict => "The request conflicts with the current state",
            Self::Gone => "Deleted permanently",
            Self::PreconditionFailed => "The state has changed meanwhile",
            Self::UnsupportedVersion => "This version of the protocol is not supported",
            Self::Misdirected => "This service does not answer to this host name",
            Self::TooLarge => "The body is too large",
            Self::UnsupportedMediaType => "The media type is not supported",
            Self::RangeNotSatisfiable => "The range is outside of the content",
            Self::ContentMismatch => "The content differs from its declared length or hash",
            Self::ChecksumMismatch => "The checksum does not match",
            // `crates/media/src/probe/unsupported_file.rs` says why a file is not a video. The page shows its own
            // texts instead, from `upload.json` and `errors.json` below `web-svc/ui/messages`.
            Self::NotAVideo => "This file cannot be used as a video",
            Self::Unprocessable => "The content cannot be accepted",
            Self::StaleEpoch => "The layout has changed",
            Self::BlobExists => "The blob already exists with other content",
            Self::Infeasible => "The layout cannot be changed in this way",
            Self::TooManyRequests => "Too many requests",
            Self::Timeout => "The request took too long",
            Self::Internal => "Internal error",
            Self::Corrupt => "This copy is damaged",
            Self::NotImplemented => "This is not supported",
            Self::Unavailable => "Not available right now",
            Self::InsufficientStorage => "No space left",
        }
    }

    /// The type's URI. It is only a name and cannot be opened.
    pub fn uri(self) -> String {
        format!("urn:tritontube:problem:{}", self.name())
    }

    fn name(self) -> String {
        serde_json::to_value(self).ok().and_then(|v| v.as_str().map(str::to_owned)).unwrap_or_default()
    }

    fn from_uri(uri: &str) -> Option<Self> {
        let name = uri.strip_prefix("urn:tritontube:problem:")?;
        serde_json::from_value(serde_json::Value::String(name.to_owned())).ok()
    }
}

/// An error response of the type `application/problem+json` (RFC 9457).
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema, Error)]
#[error("{detail}")]
pub struct Problem {
    /// A stable URI that identifies the kind of problem.
    #[serde(rename = "type")]
    #[schema(example = "urn:tritontube:problem:not-found")]
    pub kind: String,
    /// A stable name of the cause, such as `last-administrator`. Without a more exact one, it is the last part of `type`.
    /// The list is open: later releases add codes. `docs/reference/errors.md` names those of each route.
    #[serde(default)]
    #[schema(example = "not-found", required = true)]
    pub code: String,
    /// A summary that is the same for all problems of this type.
    #[schema(example = "Not found")]
    pub title: String,
    /// The HTTP status.
    #[schema(example = 404)]
    pub status: u16,
    /// A description of this occurrence, with advice on what to do.
    #[schema(example = "There is no video AZqxJ2QkcYuS5T3mVb0aXw.")]
    pub detail: String,
    /// The request id, which can also be found in the log.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schema(example = "urn:uuid:0192f0c1-2d3e-7f4a-8b5c-6d7e8f901234")]
    pub instance: Option<String>,
    /// True if the request was refused only for the `code` of a second factor: it is missing or wrong, or there were too many
    /// wrong ones.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_code: bool,
    /// True if nothing is broken, but too many people ask at once. The request had no effect, so repeat it after `Retry-After`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub busy: bool,
}

impl Problem {
    /// Creates a problem. `detail` describes what happened and what to do.
    pub fn new(kind: ProblemType, detail: impl Into<String>) -> Self {
        Self {
            kind: kind.uri(),
            code: kind.name(),
            title: kind.title().to_owned(),
            status: kind.status().as_u16(),
            detail: detail.into(),
            instance: None,
            needs_code: false,
            busy: false,
        }
    }

    /// Returns true if the problem has this cause.
    pub fn has_code(&self, code: ProblemCode) -> bool {
        if !self.code.is_empty() {
            return self.code == code.name();
        }
        // Releases up to 0.5.0 send no codes, and their clients recognise the same fixed texts.
        match code {
            ProblemCode::MissingFile => self.detail.starts_with(MISSING_FILE),
            _ => [SignatureError::Missing, SignatureError::Wrong, SignatureError::Stale]
                .iter()
                .any(|error| error.code() == Some(code) && self.detail == error.to_string()),
        }
    }

    /// The type, if this version knows it.
    pub fn problem_type(&self) -> Option<ProblemType> {
        ProblemType::from_uri(&self.kind)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn type_survives_the_wire() {
        let problem = Problem::new(ProblemType::RangeNotSatisfiable, "x");
        assert_eq!(problem.kind, "urn:tritontube:problem:range-not-satisfiable");
        assert_eq!(problem.problem_type(), Some(ProblemType::RangeNotSatisfiable));
        assert_eq!(problem.status, 416);
        assert_eq!(problem.code, "range-not-satisfiable");
    }

    #[test]
    fn text_counts_only_without_a_code() {
        let mut problem = Problem::new(ProblemType::BadRequest, MISSING_FILE);
        assert!(!problem.has_code(ProblemCode::MissingFile));
        problem.code.clear();
        assert!(problem.has_code(ProblemCode::MissingFile));
        assert!(!problem.has_code(ProblemCode::SignatureWrong));
    }
}
