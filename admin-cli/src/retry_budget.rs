//! Limits the time for which a command retries while the server does not answer.

use std::time::{Duration, Instant};

use triton_client::ClientError;

use crate::failure::Failure;

/// Long enough for a restart of web-svc.
const OUTAGE_MAX: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
pub(crate) struct RetryBudget {
    failing_since: Option<Instant>,
}

impl RetryBudget {
    /// Records an answer of the server.
    pub(crate) fn reset(&mut self) {
        self.failing_since = None;
    }

    /// Records a failed request. Returns an error if the server has failed for too long, or if it refused the request.
    pub(crate) fn spend(&mut self, error: ClientError) -> Result<(), Failure> {
        if is_temporary(&error) && self.may_wait() { Ok(()) } else { Err(error.into()) }
    }

    /// Records that the server cannot do the work now. Returns false if this has lasted too long.
    pub(crate) fn may_wait(&mut self) -> bool {
        self.failing_since.get_or_insert_with(Instant::now).elapsed() < OUTAGE_MAX
    }
}

/// Returns true if the same request may succeed later.
pub(crate) fn is_temporary(error: &ClientError) -> bool {
    match error {
        ClientError::Problem(problem) => problem.status >= 500 || problem.status == 429,
        ClientError::Unreachable { .. } | ClientError::Timeout { .. } => true,
        ClientError::Unexpected { status, .. } => status.is_server_error() || status.is_success() || is_cut(error),
    }
}

/// Returns true if a proxy has stopped waiting for the body of a request. Traefik answers with 499 then.
pub(crate) fn is_cut(error: &ClientError) -> bool {
    matches!(error, ClientError::Unexpected { status, .. } if matches!(status.as_u16(), 408 | 499))
}
