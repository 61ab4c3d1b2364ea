//! Classifies the errors of storage nodes.

use triton_api::ProblemType;
use triton_client::ClientError;

/// An error of a node, classified by its consequence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NodeError {
    /// The node does not have the blob.
    Absent,
    /// The node has a tombstone.
    Deleted,
    /// The node has different content under this key.
    Exists,
    /// The node knows a newer layout.
    Stale,
    /// The range lies outside of the blob.
    Range,
    /// The node works, but refuses this request: a damaged copy, a full disk or an invalid request.
    Declined,
    /// The node did not answer, or is broken.
    Failed,
}

impl NodeError {
    pub(crate) fn of(error: &ClientError) -> Self {
        match error {
            ClientError::Problem(problem) => match problem.problem_type() {
                Some(kind) => Self::of_problem(kind),
                None if problem.status >= 500 => Self::Failed,
                None => Self::Declined,
            },
            ClientError::Unexpected { .. } | ClientError::Unreachable { .. } | ClientError::Timeout { .. } => {
                Self::Failed
            }
        }
    }

    fn of_problem(kind: ProblemType) -> Self {
        match kind {
            ProblemType::NotFound => Self::Absent,
            ProblemType::Gone => Self::Deleted,
            ProblemType::BlobExists => Self::Exists,
            ProblemType::StaleEpoch => Self::Stale,
            ProblemType::RangeNotSatisfiable => Self::Range,
            ProblemType::Internal | ProblemType::Unavailable | ProblemType::Timeout | ProblemType::TooManyRequests => {
                Self::Failed
            }
            ProblemType::BadRequest
            | ProblemType::Unauthorized
            | ProblemType::Forbidden
            | ProblemType::MethodNotAllowed
            | ProblemType::Misdirected
            | ProblemType::Conflict
            | ProblemType::PreconditionFailed
            | ProblemType::UnsupportedVersion
            | ProblemType::TooLarge
            | ProblemType::UnsupportedMediaType
            | ProblemType::ContentMismatch
            | ProblemType::ChecksumMismatch
            | ProblemType::NotAVideo
            | ProblemType::Unprocessable
            | ProblemType::Infeasible
            | ProblemType::Corrupt
            | ProblemType::NotImplemented
            | ProblemType::InsufficientStorage => Self::Declined,
        }
    }
}

#[cfg(test)]
mod tests {
    use http::StatusCode;
    use triton_api::Problem;

    use super::*;

    #[test]
    fn only_a_clear_answer_of_the_node_makes_a_blob_absent() {
        let problem = |kind| NodeError::of(&ClientError::Problem(Box::new(Problem::new(kind, "x"))));
        assert_eq!(problem(ProblemType::NotFound), NodeError::Absent);
        assert_eq!(problem(ProblemType::Gone), NodeError::Deleted);
        assert_eq!(problem(ProblemType::Corrupt), NodeError::Declined);
        assert_eq!(problem(ProblemType::Internal), NodeError::Failed);
        let unexpected = ClientError::Unexpected { url: String::new(), status: StatusCode::OK };
        assert_eq!(NodeError::of(&unexpected), NodeError::Failed);
        assert_eq!(NodeError::of(&ClientError::Timeout { url: String::new() }), NodeError::Failed);
    }
}
