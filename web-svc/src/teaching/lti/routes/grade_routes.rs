//! The routes with which watching counts for a gradebook.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    ProblemType, VideoId,
    rest::{
        editing::VersionQuery,
        lti::{GradeProgress, route},
        statistics::PlayReport,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};

use crate::{
    library::access::{Authorized, Watch},
    teaching::{Teaching, lti::graded_links::Watching},
};

/// Get the share of a video that has counted for your grade.
///
/// Watching counts for every graded link to the video that you have opened as a learner, while its course can watch the video.
#[utoipa::path(
    get, path = route::GRADE, tag = "lti", operation_id = "showGrade",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The share, if watching counts. The latest reports may be missing for some seconds.", body = GradeProgress),
        (status = 403, description = "Only people with an account get grades."),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn show_grade(
    State(app): State<Teaching>,
    Authorized { video, caller, .. }: Authorized<Watch>,
) -> Result<Json<GradeProgress>, ApiError> {
    Watching::of(&app, &caller, &video.value).await?.progress().await.map(Json)
}

/// Report what you have played of a video, for your grade.
///
/// Send this only after you have told the person.
#[utoipa::path(
    post, path = route::GRADE, tag = "lti", operation_id = "reportGrade", request_body = PlayReport,
    params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery),
    responses(
        (status = 200, description = "The new share. The platform gets it within a few minutes.", body = GradeProgress),
        (status = 403, description = "Only people with an account get grades."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "Watching does not count, or the video does not play yet."),
        (status = 422, description = "The report has no range, too many, or an empty one."),
    )
)]
pub(super) async fn report_grade(
    State(app): State<Teaching>,
    Authorized { video, caller, .. }: Authorized<Watch>,
    version: Result<Query<VersionQuery>, ApiError>,
    report: Result<Json<PlayReport>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let watching = Watching::of(&app, &caller, &video.value).await?;
    watching.report(&report?.0, version?.0.generation)?;
    Ok((Extension(Unaudited), Json(watching.progress().await?)))
}

/// Report what you have played, for the gradebook.
///
/// It concerns the video of the launch. Send this only after you have told the person. The reports of instructors are ignored.
#[utoipa::path(
    post, path = route::PROGRESS, tag = "lti", operation_id = "reportProgress", params(VersionQuery), request_body = PlayReport,
    responses(
        (status = 204, description = "The report is recorded. The platform gets the share within a few minutes."),
        (status = 403, description = "The request has no token of a launch."),
        (status = 409, description = "Watching does not count for this link, or the video does not play yet."),
    )
)]
pub(super) async fn report_progress(
    State(app): State<Teaching>,
    caller: Identity,
    version: Result<Query<VersionQuery>, ApiError>,
    report: Result<Json<PlayReport>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let launch = app.accounts.launch_of(&caller).await?;
    let Some(id) = launch.video.filter(|_| launch.line_item.is_some()) else {
        return Err(ApiError::new(ProblemType::Conflict, "Watching does not count for this link."));
    };
    let video = Authorized::<Watch>::of(&app, &caller, id).await?.video.value;
    let watching = Watching::of(&app, &caller, &video).await?;
    if watching.counts() {
        watching.report(&report?.0, version?.0.generation)?;
    }
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
