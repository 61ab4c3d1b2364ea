//! Receives the reports of players.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    VideoId,
    rest::{
        editing::VersionQuery,
        statistics::{PlayReport, route},
    },
};
use triton_http::{
    ApiError,
    request::{
        client_address::ClientAddress,
        extract::{Json, Query},
    },
};

use crate::{
    library::{
        access::Playable,
        videos::{self, demand, not_found},
    },
    teaching::{Teaching, statistics::Reporter},
};

/// Report what a player has played.
///
/// Take the path from the video's `playback.played`: like the other media, a restricted video needs its grant. Only counters
/// are stored. A session or an API token only decides which limit applies.
#[utoipa::path(
    post, path = route::PLAYED, tag = "media", operation_id = "reportPlayed", params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery),
    request_body = PlayReport,
    responses(
        (status = 204, description = "The report is counted. The statistics show it after the next batch."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video does not play yet."),
        (status = 422, description = "The report has no range, too many, or an empty one."),
        (status = 429, description = "This client has reached its limit for the video and the day."),
    )
)]
pub(super) async fn report(
    State(app): State<Teaching>,
    playable: Playable,
    caller: Identity,
    address: ClientAddress,
    version: Result<Query<VersionQuery>, ApiError>,
    report: Result<Json<PlayReport>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let video = videos::find(&app, playable.id()).await?.value;
    if video.deleted_at.is_some() {
        return Err(not_found(video.id));
    }
    let Json(report) = report?;
    // The limit of the statistics must not hide the guests behind one address.
    if video.is_on_air() {
        app.audiences.of(video.id).await.viewers().add_report(report.begins_view);
    }
    let reporter = caller.user_id().map_or(Reporter::Network(address.network()), Reporter::Person);
    app.reports.count(reporter, &video, &report, version?.0.generation, app.now()).await?;
    demand::count_report(&app, &video, &report).await;
    // The audit log must not tell who has watched what.
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
