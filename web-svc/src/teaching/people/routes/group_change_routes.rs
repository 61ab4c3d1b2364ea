//! The changes of a group that take many commits.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_accounts::Unaudited;
use triton_api::rest::{
    account::{Group, route},
    people::{self, GroupQuery, NewGroup},
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_records::{GroupChange, Task};

use crate::{
    library::access::Administrator,
    teaching::{Teaching, people::tasks},
};

/// Rename a group.
///
/// Its members, its leaders, its invitations, and the videos and collections that name it get the new name. The old name grants
/// nothing afterwards. The service finishes an interrupted renaming by itself.
#[utoipa::path(
    patch, path = route::GROUPS, tag = "accounts", operation_id = "renameGroup", params(GroupQuery), request_body = NewGroup,
    responses(
        (status = 200, description = "The renamed group.", body = Group),
        (status = 403, description = "Only administrators can rename groups."),
        (status = 404, description = "The group does not exist."),
        (status = 409, description = "The name is taken, the group belongs to the identity provider, or another renaming is unfinished."),
        (status = 422, description = "The name is not allowed."),
    )
)]
pub(super) async fn rename(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Query(GroupQuery { name }): Query<GroupQuery>,
    Json(new): Json<NewGroup>,
) -> Result<impl IntoResponse, ApiError> {
    let renamed = app.accounts.preview_renaming(&name, &new.name).await?;
    if renamed.name != name {
        let change = GroupChange::Rename { to: renamed.name.clone() };
        tasks::run(&app, &caller, Task::Group { name, change }).await?;
    }
    Ok((Extension(Unaudited), Json(renamed)))
}

/// Delete a group that has no members.
///
/// Invitations, videos and collections no longer name it afterwards, and nobody leads it.
#[utoipa::path(
    delete, path = route::GROUPS, tag = "accounts", operation_id = "deleteGroup", params(GroupQuery),
    responses(
        (status = 204, description = "The group is deleted."),
        (status = 403, description = "Only administrators can delete groups."),
        (status = 404, description = "The group does not exist."),
        (status = 409, description = "The group has members, or its renaming is unfinished."),
    )
)]
pub(super) async fn delete(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Query(GroupQuery { name }): Query<GroupQuery>,
) -> Result<impl IntoResponse, ApiError> {
    tasks::run(&app, &caller, Task::Group { name, change: GroupChange::Delete }).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// End the shares of a group that has no active members.
///
/// Do this before a new class gets the name of an earlier one. Invitations, leaders and disabled members keep the group.
#[utoipa::path(
    delete, path = people::route::GROUP_SHARES, tag = "accounts", operation_id = "endGroupShares", params(GroupQuery),
    responses(
        (status = 204, description = "No video or collection names the group."),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "The group does not exist."),
        (status = 409, description = "The group has members, or its renaming is unfinished."),
    )
)]
pub(super) async fn end_shares(
    State(app): State<Teaching>,
    Administrator(caller): Administrator,
    Query(GroupQuery { name }): Query<GroupQuery>,
) -> Result<impl IntoResponse, ApiError> {
    tasks::run(&app, &caller, Task::Group { name, change: GroupChange::EndShares }).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
