//! The API for the end of a school year.

use axum::{Extension, extract::State};
use triton_accounts::{Identity, Unaudited};
use triton_api::rest::year_end::{YearEnd, YearPlan, YearPreview, YearRun, route};
use triton_http::{ApiError, request::extract::Json};

use crate::teaching::{Teaching, people::year_end};

/// Show the last end of a year, and a proposal for the next one.
#[utoipa::path(
    get, path = route::YEAR_END, tag = "accounts", operation_id = "showYearEnd",
    responses(
        (status = 200, description = "The last run and the proposal.", body = YearEnd),
        (status = 403, description = "Only administrators can do this."),
    )
)]
pub(super) async fn show(State(app): State<Teaching>, caller: Identity) -> Result<Json<YearEnd>, ApiError> {
    Ok(Json(app.accounts.year_end(&caller).await?))
}

/// Preview the end of the year.
///
/// This makes the same checks as the run, and changes nothing.
#[utoipa::path(
    post, path = route::PREVIEW, tag = "accounts", operation_id = "previewYearEnd", request_body = YearPlan,
    responses(
        (status = 200, description = "The effects and the problems of the plan.", body = YearPreview),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "The plan is out of date, another run is unfinished, or an older process runs."),
        (status = 422, description = "The plan is empty or too large."),
    )
)]
pub(super) async fn preview(
    State(app): State<Teaching>,
    caller: Identity,
    plan: Result<Json<YearPlan>, ApiError>,
) -> Result<(Extension<Unaudited>, Json<YearPreview>), ApiError> {
    caller.require_admin()?;
    Ok((Extension(Unaudited), Json(app.accounts.preview_year_end(&caller, &plan?.0).await?)))
}

/// End the year.
///
/// Leavers hand over their belongings and go, courses are archived, and groups move up. Until the run has ended, other
/// requests cannot change groups, or name those that still have to move. The same request continues an interrupted run,
/// and changes nothing after its end.
#[utoipa::path(
    post, path = route::YEAR_END, tag = "accounts", operation_id = "endYear", request_body = YearPlan,
    responses(
        (status = 200, description = "The run has ended.", body = YearRun),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "The plan is out of date, another run is unfinished, an older process runs, or a step was refused."),
        (status = 422, description = "The plan has a problem, or the heir can no longer own videos."),
        (status = 507, description = "The quota of the heir has become too small. Raise it, and continue."),
    )
)]
pub(super) async fn run(
    State(app): State<Teaching>,
    caller: Identity,
    plan: Result<Json<YearPlan>, ApiError>,
) -> Result<Json<YearRun>, ApiError> {
    caller.require_admin()?;
    Box::pin(app.accounts.begin_year_end(&caller, &plan?.0)).await?;
    Ok(Json(year_end::finish(&app, caller).await?))
}

/// Continue an interrupted end of the year.
///
/// Any web service can do this. If the last run has ended, nothing changes.
#[utoipa::path(
    post, path = route::CONTINUATION, tag = "accounts", operation_id = "continueYearEnd",
    responses(
        (status = 200, description = "The run has ended.", body = YearRun),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "There was no run, or a step was refused."),
        (status = 422, description = "The heir can no longer own videos."),
        (status = 507, description = "The quota of the heir has become too small. Raise it, and continue."),
    )
)]
pub(super) async fn resume(State(app): State<Teaching>, caller: Identity) -> Result<Json<YearRun>, ApiError> {
    caller.require_admin()?;
    Ok(Json(year_end::finish(&app, caller).await?))
}

/// Cancel an unfinished end of the year.
///
/// The finished steps stay. The next proposal has the remaining ones.
#[utoipa::path(
    delete, path = route::YEAR_END, tag = "accounts", operation_id = "cancelYearEnd",
    responses(
        (status = 200, description = "The cancelled run.", body = YearRun),
        (status = 403, description = "Only administrators can do this."),
        (status = 409, description = "No run is unfinished."),
    )
)]
pub(super) async fn cancel(State(app): State<Teaching>, caller: Identity) -> Result<Json<YearRun>, ApiError> {
    Ok(Json(app.accounts.cancel_year_end(&caller).await?))
}
