//! The reasons why a launch or a registration is refused.

use triton_api::ProblemType;
use triton_http::ApiError;
use triton_metadata::{journal::JournalError, store::StoreError};

/// The number of characters of a foreign text that a refusal repeats.
const QUOTED_CHARS_MAX: usize = 200;

/// A refusal that the person and the administrators get to see.
#[derive(Debug)]
pub struct Refusal {
    /// See [`triton_api::rest::lti::LtiRefusal::reason`].
    pub reason: &'static str,
    pub error: ApiError,
    /// The id of an unknown deployment in a launch with a valid signature.
    pub deployment: Option<String>,
    /// The site that has framed a request, and is not allowed to.
    pub frame_origin: Option<String>,
}

impl Refusal {
    pub fn new(reason: &'static str, detail: impl Into<String>) -> Self {
        let kind = match reason {
            "state" | "browser" | "signature" | "expired" | "audience" | "replayed" => ProblemType::Unauthorized,
            "deployment" | "role" | "disabled" => ProblemType::Forbidden,
            "link" => ProblemType::NotFound,
            "members" | "registration" => ProblemType::Conflict,
            "keys" => ProblemType::Unavailable,
            _ => ProblemType::BadRequest,
        };
        Self { reason, error: ApiError::new(kind, detail), deployment: None, frame_origin: None }
    }

    /// The text for people. It never contains the cause of a server error.
    pub fn detail(&self) -> &str {
        if self.error.kind() == ProblemType::Internal {
            "The service failed. Its log has the cause."
        } else {
            self.error.detail()
        }
    }
}

/// The beginning of a text that somebody else has sent, for a refusal.
pub fn quoted(text: &str) -> String {
    format!("`{}`", text.chars().filter(|c| !c.is_control()).take(QUOTED_CHARS_MAX).collect::<String>())
}

impl From<ApiError> for Refusal {
    fn from(error: ApiError) -> Self {
        Self { reason: "unavailable", error, deployment: None, frame_origin: None }
    }
}

impl From<StoreError> for Refusal {
    fn from(error: StoreError) -> Self {
        ApiError::from(error).into()
    }
}

impl From<JournalError> for Refusal {
    fn from(error: JournalError) -> Self {
        ApiError::from(error).into()
    }
}
