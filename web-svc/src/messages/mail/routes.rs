//! Sends a test mail past the outbox, and explains a failure.

use std::time::Duration;

use axum::extract::State;
use triton_accounts::{Identity, mail::check_address};
use triton_api::rest::mail::{MailTest, MailTestResult, route};
use triton_http::{ApiError, request::extract::Json, routes};
use utoipa_axum::router::OpenApiRouter;
use uuid::Uuid;

use super::{
    letters,
    smtp::{Failure, FailureKind},
};
use crate::{app::App, library::site};

pub(crate) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(test))
}

/// The page waits 20 seconds for an answer.
const TEST_TIMEOUT: Duration = Duration::from_secs(15);
const CAUSE_CHARS_MAX: usize = 500;

/// Send a test mail.
///
/// The web service that gets this request sends the mail at once, and does not try again.
#[utoipa::path(
    post, path = route::TEST, tag = "site", operation_id = "testMail", request_body = MailTest,
    responses(
        (status = 200, description = "The result, also of a failed test.", body = MailTestResult),
        (status = 403, description = "Only administrators can do this."),
        (status = 422, description = "The address is not allowed."),
    )
)]
async fn test(
    State(app): State<App>,
    caller: Identity,
    request: Result<Json<MailTest>, ApiError>,
) -> Result<Json<MailTestResult>, ApiError> {
    caller.require_admin()?;
    let Json(MailTest { to }) = request?;
    check_address(&to)?;
    let Some(smtp) = &app.smtp else {
        let detail = "No mail server is set. Start web-svc with --smtp-url and --mail-from.";
        return Ok(Json(result(false, Some("not-configured"), detail)));
    };
    let sender = match caller.user_id() {
        Some(id) => app.accounts.user(id).await?,
        None => None,
    };
    let (site, id) = (site::read(&app.store).await?.name, Uuid::now_v7().simple().to_string());
    let message = letters::test(to, &site, sender.as_ref()).message(smtp, &site, &id)?;
    Ok(Json(match smtp.send(&message, TEST_TIMEOUT).await {
        Ok(()) if app.public_url.is_some() => result(true, None, "The mail server has accepted the mail."),
        Ok(()) => result(
            true,
            Some("no-public-url"),
            "The mail server has accepted the mail. All other mails have links, so set --public-url, too.",
        ),
        Err(Failure { kind, cause }) => {
            let (problem, detail) = explain(kind);
            let cause = cause.map(|cause| cause.to_string().chars().take(CAUSE_CHARS_MAX).collect());
            MailTestResult { cause, ..result(false, Some(problem), detail) }
        }
    }))
}

fn result(sent: bool, problem: Option<&str>, detail: &str) -> MailTestResult {
    MailTestResult { sent, problem: problem.map(str::to_owned), detail: detail.to_owned(), cause: None }
}

fn explain(kind: FailureKind) -> (&'static str, &'static str) {
    match kind {
        FailureKind::Unreachable => {
            ("unreachable", "The mail server cannot be reached. Check the host and the port in --smtp-url.")
        }
        FailureKind::Timeout => {
            ("timeout", "The mail server does not answer. Check the firewall. Port 465 needs smtps://.")
        }
        FailureKind::NoTls => (
            "no-tls",
            "The mail server offers no STARTTLS, so nothing was sent. Try port 587, or smtps:// with port 465.",
        ),
        FailureKind::Tls => (
            "tls",
            "The encrypted connection failed. Use the host name in the server's certificate, and smtp:// for port 587. \
             For a private authority, set SSL_CERT_FILE.",
        ),
        FailureKind::SignIn => (
            "sign-in",
            "The mail server has not accepted the sign-in. Check the user in --smtp-url, and --smtp-password-file.",
        ),
        FailureKind::Refused => (
            "refused",
            "The mail server has refused the mail. Check the recipient, and that this user may send as --mail-from.",
        ),
        FailureKind::Deferred => ("deferred", "The mail server cannot take the mail now. Try again later."),
    }
}
