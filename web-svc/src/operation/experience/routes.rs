//! Receives the experience of players, and shows it to administrators.

use axum::extract::{DefaultBodyLimit, State};
use http::StatusCode;
use triton_api::rest::experience::{ExperienceHistory, ExperienceReport, route};
use triton_http::{
    ApiError,
    request::{client_address::ClientAddress, extract::Json},
    routes,
};
use utoipa_axum::router::OpenApiRouter;

use super::history;
use crate::operation::Operations;

const REPORT_BYTES_MAX: usize = 8 * 1024;

/// The route for players, which ignores sessions.
pub(crate) fn media_routes() -> OpenApiRouter<Operations> {
    OpenApiRouter::new().routes(routes!(report)).layer(DefaultBodyLimit::max(REPORT_BYTES_MAX))
}

pub(crate) fn admin_routes() -> OpenApiRouter<Operations> {
    OpenApiRouter::new().routes(routes!(show))
}

/// Report how well a player plays.
///
/// Report every 20 seconds while the video plays or the viewer waits. The route needs no session and no grant. Only sums are
/// stored, and each address counts as at most five viewers.
#[utoipa::path(
    post, path = route::REPORT, tag = "media", operation_id = "reportExperience", request_body = ExperienceReport,
    responses(
        (status = 204, description = "The report is received. The answer does not tell if it is in the sample."),
        (status = 422, description = "A field has an invalid value."),
    )
)]
async fn report(
    State(app): State<Operations>,
    client: ClientAddress,
    Json(report): Json<ExperienceReport>,
) -> StatusCode {
    app.experience.add(client.ip(), report);
    StatusCode::NO_CONTENT
}

/// Show how well videos have played in the last 24 hours.
#[utoipa::path(
    get, path = route::HISTORY, tag = "cluster", operation_id = "showExperience",
    responses((status = 200, description = "The sums of all web services.", body = ExperienceHistory))
)]
async fn show(State(app): State<Operations>) -> Result<Json<ExperienceHistory>, ApiError> {
    Ok(Json(history::read(&app.store).await?))
}
