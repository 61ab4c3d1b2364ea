//! The routes of reports.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    Page, ReportId, VideoId,
    rest::taking_part::{ContentReport, NewContentReport, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
    routes,
};
use utoipa_axum::router::OpenApiRouter;

use crate::{
    library::access::{Authorized, Watch},
    teaching::{Teaching, moderation},
};

pub(crate) fn routes() -> OpenApiRouter<Teaching> {
    OpenApiRouter::new()
        .routes(routes!(create))
        .routes(routes!(list))
        .routes(routes!(settle))
        .routes(routes!(remove_subject))
}

/// Report a video or a comment.
///
/// Only the administrators get the report, with your name.
#[utoipa::path(
    post, path = route::REPORTS_OF_VIDEO, tag = "videos", operation_id = "createReport", request_body = NewContentReport,
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 204, description = "The administrators have your report."),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "This site takes no reports."),
        (status = 404, description = "The video or the comment does not exist."),
        (status = 409, description = "20 of your reports are open, or 1,000 in all."),
        (status = 422, description = "The message is too long."),
    )
)]
async fn create(
    State(app): State<Teaching>,
    Authorized { video, caller, .. }: Authorized<Watch>,
    new: Result<Json<NewContentReport>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let detail = "Only people with an account can report something. An API token needs the scope `read`.";
    let reporter = caller.viewer_id().and(caller.user_id()).ok_or_else(|| caller.refusal(detail))?;
    Box::pin(moderation::report(&app, &caller, reporter, &video.value, new?.0)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// List the open reports.
///
/// A report ends when its comment is deleted, or when its video is taken down or deleted permanently.
#[utoipa::path(
    get, path = route::REPORTS, tag = "site", operation_id = "listReports",
    responses(
        (status = 200, description = "The reports on one page, the oldest first.", body = Page<ContentReport>),
        (status = 403, description = "Only administrators can do this."),
    )
)]
async fn list(State(app): State<Teaching>, caller: Identity) -> Result<Json<Page<ContentReport>>, ApiError> {
    caller.require_admin()?;
    let mut items = Vec::new();
    for report in app.store.open_reports().await? {
        items.extend(moderation::view(&app, report).await?);
    }
    Ok(Json(Page { items, next_cursor: None }))
}

/// Settle a report.
///
/// This also settles the other reports about the same video or comment, which stays as it is.
#[utoipa::path(
    delete, path = route::REPORT, tag = "site", operation_id = "settleReport",
    params(("id" = ReportId, Path, description = "The id of the report.")),
    responses(
        (status = 204, description = "The report is deleted."),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The report does not exist."),
    )
)]
async fn settle(
    State(app): State<Teaching>,
    caller: Identity,
    id: Result<Path<ReportId>, ApiError>,
) -> Result<StatusCode, ApiError> {
    caller.require_admin()?;
    moderation::settle(&app, id?.0).await.map(|()| StatusCode::NO_CONTENT)
}

/// Remove the subject of a report.
///
/// A comment is deleted with its replies. A video is taken down, even if it is in the trash already: its owner gets a notice, and
/// only administrators can restore it. All reports about the subject end.
#[utoipa::path(
    post, path = route::REMOVAL, tag = "site", operation_id = "removeReported",
    params(("id" = ReportId, Path, description = "The id of the report.")),
    responses(
        (status = 204, description = "The subject is removed."),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The report does not exist."),
    )
)]
async fn remove_subject(
    State(app): State<Teaching>,
    caller: Identity,
    id: Result<Path<ReportId>, ApiError>,
) -> Result<StatusCode, ApiError> {
    caller.require_admin()?;
    Box::pin(moderation::remove_subject(&app, &caller, id?.0)).await.map(|()| StatusCode::NO_CONTENT)
}
