//! The API for groups.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_api::{
    Page,
    rest::{
        account::{Group, route},
        people::NewGroup,
    },
};
use triton_http::{ApiError, request::extract::Json};
use triton_metadata::journal::{Change, Expect};

use crate::{
    Accounts, Identity, Unaudited,
    groups::{check_free, empty, group_references, groups_with, key, note, record},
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
