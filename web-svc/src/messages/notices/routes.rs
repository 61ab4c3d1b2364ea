//! Lists a person's notices, and marks them as read.

use axum::{Extension, extract::State, response::IntoResponse};
use http::{HeaderMap, StatusCode};
use triton_accounts::{Identity, Unaudited};
use triton_api::rest::notice::{NoticeQuery, Notices, ReadNotices, route};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
    routes,
};
use utoipa_axum::router::OpenApiRouter;

use super::reading;
use crate::{
    base::catalogue::Catalogue,
    library::{access::Viewer, collections::entries},
    messages::Messages,
};

pub(crate) fn routes() -> OpenApiRouter<Messages> {
    OpenApiRouter::new().routes(routes!(list)).routes(routes!(mark_read))
}

/// List your notices.
///
/// A notice disappears when you lose the right to see its subject, or when it no longer holds.
#[utoipa::path(
    get, path = route::NOTICES, tag = "accounts", operation_id = "listNotices", params(NoticeQuery),
    responses(
        (status = 200, description = "The notices.", body = Notices),
        (status = 401, description = "Nobody is signed in."),
    )
)]
async fn list(
    State(app): State<Messages>,
    caller: Identity,
    _: Viewer,
    Query(NoticeQuery { unread }): Query<NoticeQuery>,
    headers: HeaderMap,
) -> Result<Json<Notices>, ApiError> {
    let items = reading::current(&app, &caller, unread, Catalogue::for_request(&headers)).await?;
    Ok(Json(Notices { unread: items.iter().filter(|notice| notice.unread).count(), items }))
}

/// Mark your notices as read.
#[utoipa::path(
    post, path = route::READ, tag = "accounts", operation_id = "readNotices", request_body = ReadNotices,
    responses(
        (status = 204, description = "The notices are read."),
        (status = 401, description = "Nobody is signed in."),
    )
)]
async fn mark_read(
    State(app): State<Messages>,
    Viewer(person): Viewer,
    Json(ReadNotices { until }): Json<ReadNotices>,
) -> Result<impl IntoResponse, ApiError> {
    let now = app.now();
    entries::set_notices_read(&app, person, until.unwrap_or(now).min(now)).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
