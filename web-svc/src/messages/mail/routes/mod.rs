//! The routes for mail. A test mail bypasses the outbox, and its result explains a failure.

mod reminder_routes;

use std::time::Duration;

use axum::extract::State;
use triton_accounts::{Identity, mail::check_address};
use triton_api::rest::mail::{MailTest, MailTestResult, route};
use triton_http::{ApiError, request::extract::Json, routes};
use utoipa_axum::router::OpenApiRouter;
use uuid::Uuid;

use super::{
    failure::{Failure, FailureKind},
    letters,
    trouble::Trouble,
};
use crate::{library::site, messages::Messages};

pub(crate) fn routes() -> OpenApiRouter<Messages> {
    OpenApiRouter::new()
        .routes(routes!(test))
        .routes(routes!(reminder_routes::remind))
        .routes(routes!(reminder_routes::remind_to_hand_in))
}

/// The page waits 20 seconds for an answer.
const TEST_TIMEOUT: Duration = Duration::from_secs(15);

/// Send a test mail.
///
/// The web service that gets this request sends the mail at once, and does not try again. If the mail server accepts it,
/// a pause of the waiting mails ends.
#[utoipa::path(
    post, path = route::TEST, tag = "site", operation_id = "testMail", request_body = MailTest,
    responses(
        (status = 200, description = "The result, also of a failed test.", body = MailTestResult),
        (status = 403, description = "Only administrators can do this."),
        (status = 422, description = "The address is not allowed."),
    )
)]
async fn test(
    State(app): State<Messages>,
    caller: Identity,
    request: Result<Json<MailTest>, ApiError>,
) -> Result<Json<MailTestResult>, ApiError> {
    caller.require_admin()?;
    let Json(MailTest { to }) = request?;
    check_address(&to)?;
    let Some(smtp) = &app.smtp else {
        return Ok(Json(failed(Failure::early(FailureKind::NotConfigured, None))));
    };
    let sender = match caller.user_id() {
        Some(id) => app.accounts.user(id).await?,
        None => None,
    };
    let (site, id) = (site::read(&app.store).await?.name, Uuid::now_v7().simple().to_string());
    let message = letters::test(to, &site, sender.as_ref()).message(smtp, &site, &id)?;
    if let Err(failure) = smtp.send_alone(&message, TEST_TIMEOUT).await {
        return Ok(Json(failed(failure)));
    }
    if let Ok(Some(_)) = Trouble::read(&app.store).await
        && let Err(error) = app.journal.commit(Trouble::end()).await
    {
        tracing::warn!(%error, "cannot end the pause of the mails, so it takes its full time");
    }
    let (problem, detail) = match app.public_url {
        Some(_) => (None, "The mail server has accepted the mail."),
        None => (
            Some("no-public-url".to_owned()),
            "The mail server has accepted the mail. All other mails have links, so set --public-url, too.",
        ),
    };
    Ok(Json(MailTestResult { sent: true, problem, detail: detail.to_owned(), cause: None }))
}

fn failed(Failure { kind, cause, .. }: Failure) -> MailTestResult {
    MailTestResult { sent: false, problem: Some(kind.name().to_owned()), detail: kind.advice().to_owned(), cause }
}
