//! Tells a storage node with another cluster secret from one that does not answer.

use http::StatusCode;
use triton_api::{ProblemCode, ProblemType, rest::storage::route::BLOB_PREFIX};

use crate::{ClientError, node::node_tls};

impl ClientError {
    /// Returns true if a storage node has refused a valid signature, because the two clocks differ too much.
    pub fn is_wrong_clock(&self) -> bool {
        matches!(self, Self::Problem(problem) if problem.has_code(ProblemCode::SignatureExpired))
    }

    /// Returns true if a call to a storage node failed because the cluster secrets differ, or one side has none.
    ///
    /// Returns false for a silent node. It also does for a wrong clock, unless the refusal names no reason.
    pub fn is_wrong_secret(&self) -> bool {
        match self {
            Self::Problem(problem) => match problem.problem_type() {
                Some(ProblemType::Unauthorized) => {
                    problem.has_code(ProblemCode::SignatureWrong) || problem.has_code(ProblemCode::SignatureMissing)
                }
                // A node on a loopback address answers to a host name only if the signature is valid.
                Some(ProblemType::Misdirected) => true,
                _ => false,
            },
            Self::Unreachable { reason, .. } => node_tls::is_caused_by_secret(reason),
            // The response to a HEAD request for a blob has no problem document.
            Self::Unexpected { url, status } => *status == StatusCode::UNAUTHORIZED && url.contains(BLOB_PREFIX),
            Self::Timeout { .. } => false,
        }
    }
}
