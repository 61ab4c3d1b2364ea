//! The error of code that decides without I/O. A service turns it into a problem.

use crate::{ProblemCode, ProblemType};

/// The reason why a change is not possible.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct Refusal {
    /// The type of the problem that the client gets.
    pub kind: ProblemType,
    /// The text for the client.
    pub reason: String,
    /// The code of the problem, if it is more exact than the type.
    pub code: Option<ProblemCode>,
}

impl Refusal {
    /// Refuses a change with a text for the client.
    pub fn new(kind: ProblemType, reason: impl Into<String>) -> Self {
        Self { kind, reason: reason.into(), code: None }
    }

    /// Names the exact cause.
    #[must_use]
    pub fn with_code(self, code: ProblemCode) -> Self {
        Self { code: Some(code), ..self }
    }

    /// Refuses a detail, such as a title.
    pub fn invalid(error: impl std::fmt::Display) -> Self {
        Self::new(ProblemType::Unprocessable, error.to_string())
    }
}
