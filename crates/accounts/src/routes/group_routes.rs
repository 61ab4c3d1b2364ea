//! The API for groups.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_api::{
    Page,
    rest::{
        account::{Group, route},
        people::{self, GroupQuery, NewGroup},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::journal::{Change, Expect};

use crate::{
    Accounts, Identity, Unaudited,
    groups::{
        check_free, check_settled, conflict, empty, find, group_references, groups_with, key, note, record, rename,
    },
    identity::Admin,
    people::names::cleaned_group,
    records::InvitationRecord,
};

/// List groups.
///
/// Creators use this to share a video with a group. Administrators also get the groups of which only shares are left.
#[utoipa::path(
    get, path = route::GROUPS, tag = "accounts", operation_id = "listGroups",
    responses(
        (status = 200, description = "The groups, sorted by name.", body = Page<Group>),
        (status = 403, description = "Viewers cannot list groups, and neither can API tokens without the scope `manage`."),
    )
)]
pub(super) async fn list_groups(
    State(accounts): State<Accounts>,
    identity: Identity,
) -> Result<Json<Page<Group>>, ApiError> {
    identity.require_sharing()?;
    // A teacher shares with a class before its pupils have joined.
    let is_for_class = |invitation: &InvitationRecord| invitation.uses_max > Some(1);
    let mut groups = groups_with(&accounts, is_for_class).await?;
    if identity.is_admin() {
        for name in accounts.store().groups_with_shares().await? {
            let group = groups.entry(name.clone()).or_insert_with(|| empty(name));
            if group.members == 0 {
                group.shares = group_references::shares(&accounts, &group.name).await?;
            }
        }
    } else {
        for group in groups.values_mut() {
            group.leaders.clear();
        }
    }
    Ok(Json(Page { items: groups.into_values().collect(), next_cursor: None }))
}

/// Create a group without members.
#[utoipa::path(
    post, path = route::GROUPS, tag = "accounts", operation_id = "createGroup", request_body = NewGroup,
    responses(
        (status = 201, description = "The new group.", body = Group),
        (status = 403, description = "Only administrators can create groups."),
        (status = 409, description = "The name is taken, or there are too many groups."),
        (status = 422, description = "The name is not allowed."),
    )
)]
pub(super) async fn create_group(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Json(new): Json<NewGroup>,
) -> Result<impl IntoResponse, ApiError> {
    let accounts = accounts.between_years().await?;
    let name = cleaned_group(&new.name)?;
    check_free(&accounts, &name, None).await?;
    accounts.journal().commit(Change::new().put(key(&name), Expect::Absent, &record(&name, None))?).await?;
    note(&accounts, &identity, "group-created", &name).await;
    Ok((StatusCode::CREATED, Extension(Unaudited), Json(empty(name))))
}

/// Rename a group.
///
/// Its members, its leaders, its invitations, and the videos and collections that name it get the new name. The old name grants
/// nothing afterwards. If the request is interrupted, repeat it.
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
pub(super) async fn rename_group(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Query(GroupQuery { name: old }): Query<GroupQuery>,
    Json(new): Json<NewGroup>,
) -> Result<impl IntoResponse, ApiError> {
    let accounts = accounts.between_years().await?;
    let new = cleaned_group(&new.name)?;
    let group = find(&accounts, &old).await?;
    if new != old {
        rename(&accounts, &group, &new).await?;
        accounts.journal().commit(Change::new().delete(key(&old), Expect::Anything)).await?;
        note(&accounts, &identity, "group-renamed", &format!("{old} → {new}")).await;
    }
    Ok((Extension(Unaudited), Json(Group { name: new, ..group })))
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
pub(super) async fn delete_group(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Query(GroupQuery { name }): Query<GroupQuery>,
) -> Result<impl IntoResponse, ApiError> {
    let accounts = accounts.between_years().await?;
    find(&accounts, &name).await?;
    check_settled(&accounts, &name).await?;
    if let Some(member) = accounts.members_of(&name).await?.first() {
        return Err(conflict(format!("The group still has members, such as {}. Take them out first.", member.name)));
    }
    group_references::remove(&accounts, &name).await?;
    accounts.journal().commit(Change::new().delete(key(&name), Expect::Anything)).await?;
    note(&accounts, &identity, "group-deleted", &name).await;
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
pub(super) async fn end_group_shares(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Query(GroupQuery { name }): Query<GroupQuery>,
) -> Result<impl IntoResponse, ApiError> {
    let accounts = accounts.between_years().await?;
    check_settled(&accounts, &name).await?;
    if find(&accounts, &name).await?.members > 0 {
        return Err(conflict(format!("The group \"{name}\" has members. Take them out first.")));
    }
    group_references::end_shares(&accounts, &name).await?;
    note(&accounts, &identity, "group-shares-ended", &name).await;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}
