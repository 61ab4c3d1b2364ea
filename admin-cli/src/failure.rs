//! The reason for a failed command, as an exit code and a message.

use std::{
    io::{self, Write as _},
    process::ExitCode,
};

use triton_api::{Problem, ProblemCode, ProblemType};
use triton_client::ClientError;

use crate::retry_budget::is_cut;

pub(crate) const PROXY_ADVICE: &str = "The server's operator should raise the proxy's limits for the size and the time of a request: \
                                       client_max_body_size in nginx, readTimeout in Traefik, max_size and read_body in Caddy.";

#[derive(Debug, PartialEq, Eq)]
pub enum Failure {
    /// The server or this machine could not complete the operation.
    Failed(String),
    /// An argument turned out to be invalid after parsing.
    Usage(String),
    /// The requested object does not exist.
    NotFound(String),
    /// The server does not answer.
    Unreachable(String),
    /// The program that read the output has ended, so a message would be pointless.
    OutputClosed,
}

impl Failure {
    pub fn code(&self) -> u8 {
        match self {
            Self::OutputClosed => 0,
            Self::Failed(_) => 1,
            Self::Usage(_) => 2,
            Self::NotFound(_) => 3,
            Self::Unreachable(_) => 4,
        }
    }

    /// Prints the message to standard error, and returns the exit code.
    pub(crate) fn report(&self) -> ExitCode {
        if let Self::Failed(text) | Self::Usage(text) | Self::NotFound(text) | Self::Unreachable(text) = self
            && writeln!(io::stderr(), "error: {text}").is_err()
        {
            // Standard error is closed, so only the exit code is left.
        }
        ExitCode::from(self.code())
    }
}

impl From<ClientError> for Failure {
    fn from(error: ClientError) -> Self {
        match error {
            ClientError::Problem(problem) if is_not_found(&problem) => Self::NotFound(problem.detail),
            ClientError::Problem(problem) => Self::Failed(with_advice(&problem)),
            ClientError::Unreachable { url, reason } if reason.contains("certificate verify failed") => {
                Self::Unreachable(format!(
                    "cannot verify the certificate of {url}. Use the name of the site. If it has an authority of its own, \
                     download its /ca.pem, and add --ca-file FILE (TRITON_CA_FILE)."
                ))
            }
            ClientError::Unreachable { .. } | ClientError::Timeout { .. } => Self::Unreachable(format!(
                "{error}. Is web-svc running? Set its address with --server (TRITON_SERVER)."
            )),
            ClientError::Unexpected { .. } if is_proxy_limit(&error) => Self::Unreachable(
                "a proxy in front of the server refuses requests of this size (413). Raise its limit, which nginx calls \
                 client_max_body_size, or give --server an address without the proxy.".to_owned(),
            ),
            ClientError::Unexpected { status, .. } if is_cut(&error) => Self::Unreachable(format!(
                "a proxy in front of the server has cut the request ({}). {PROXY_ADVICE}",
                status.as_u16()
            )),
            ClientError::Unexpected { .. } => Self::Unreachable(format!("{error}. Check --server (TRITON_SERVER).")),
        }
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::BrokenPipe => Self::OutputClosed,
            _ => Self::Failed(format!("Cannot write the output: {error}.")),
        }
    }
}

/// Returns true if a request was too large for a proxy. The server itself would send a problem document.
pub(crate) fn is_proxy_limit(error: &ClientError) -> bool {
    matches!(error, ClientError::Unexpected { status, .. } if status.as_u16() == 413)
}

fn is_not_found(problem: &Problem) -> bool {
    matches!(problem.problem_type(), Some(ProblemType::NotFound | ProblemType::Gone))
}

/// The server's message, followed by advice.
fn with_advice(problem: &Problem) -> String {
    let advice = match problem.problem_type() {
        _ if problem.has_code(ProblemCode::OlderService) => "`tritonctl cluster status` names the older processes.",
        // Signing in would not help.
        _ if problem.has_code(ProblemCode::SignatureExpired) => {
            "Set the clock of this computer, or that of the server."
        }
        _ if problem.has_code(ProblemCode::WrongToken) => {
            "Sign in again with `tritonctl login NAME`, or remove the ended sign-in with `tritonctl logout`. If you have \
             set TRITON_TOKEN, replace it with a new token."
        }
        Some(ProblemType::Unauthorized) => {
            "Sign in with `tritonctl login NAME`, or set TRITON_CLUSTER_SECRET_FILE to a file with the cluster's secret."
        }
        Some(ProblemType::PreconditionFailed | ProblemType::StaleEpoch) => {
            "Run `tritonctl rebalance plan` again and apply the new plan."
        }
        Some(ProblemType::Internal | ProblemType::Corrupt) => {
            let id = problem.instance.as_deref().unwrap_or("the request id");
            return format!("{} Search the log of web-svc for {id}.", problem.detail);
        }
        _ => return problem.detail.clone(),
    };
    let stop = if problem.detail.ends_with(['.', '?']) { "" } else { "." };
    format!("{}{stop} {advice}", problem.detail)
}
