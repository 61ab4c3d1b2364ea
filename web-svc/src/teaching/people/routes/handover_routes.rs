//! Shows and hands over the videos, collections and links of a person.

use axum::extract::State;
use triton_accounts::Identity;
use triton_api::{
    UserId,
    rest::people::{Belongings, Handover, route},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use crate::teaching::{Teaching, people::handover::Leaver};

/// List the things that depend on a person's account.
///
/// Ask this before you disable or delete the person.
#[utoipa::path(
    get, path = route::BELONGINGS, tag = "accounts", operation_id = "showBelongings",
    params(("id" = UserId, Path, description = "The id of the person.")),
    responses(
        (status = 200, description = "The belongings.", body = Belongings),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The person does not exist."),
    )
)]
pub(super) async fn show(
    State(app): State<Teaching>,
    caller: Identity,
    Path(id): Path<UserId>,
) -> Result<Json<Belongings>, ApiError> {
    Ok(Json(Leaver::find(&app, &caller, id).await?.belongings().await?))
}

/// Give the videos, collections, streams and links of a person to others.
///
/// Without `keep_links`, a new owner ends the links that the person can no longer manage. The service finishes an
/// interrupted handover by itself. The keys of the streams stop working, so the new owner has to replace them.
#[utoipa::path(
    patch, path = route::BELONGINGS, tag = "accounts", operation_id = "handOver",
    params(("id" = UserId, Path, description = "The id of the person.")), request_body = Handover,
    responses(
        (status = 200, description = "The belongings that are left.", body = Belongings),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The person does not exist."),
        (status = 422, description = "The new owner is unknown, disabled, a viewer, or the same person."),
        (status = 507, description = "The videos do not fit into the quota of the new owner. Nothing has changed."),
    )
)]
pub(super) async fn hand_over(
    State(app): State<Teaching>,
    caller: Identity,
    Path(id): Path<UserId>,
    handover: Result<Json<Handover>, ApiError>,
) -> Result<Json<Belongings>, ApiError> {
    let leaver = Leaver::find(&app, &caller, id).await?;
    Box::pin(leaver.hand_over(handover?.0)).await?;
    Ok(Json(leaver.belongings().await?))
}
