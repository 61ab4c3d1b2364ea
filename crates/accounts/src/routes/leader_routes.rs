//! The API that names the leaders of a group, and with which they look after its members.
//!
//! An appointment is part of the leader's record, so it is exported, backed up and deleted with the person.

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_api::{
    Page, ProblemType, UserId,
    rest::{
        account::{Group, GroupLeader},
        feature::Feature,
        people::{GroupMember, GroupQuery, NewLeaders, PeoplePaging, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_metadata::store::{PeopleListing, PeopleScope, PeopleSet};

use crate::{
    Accounts, AuditDetail, Identity, NotedChange, Unaudited, groups,
    identity::{Admin, group_authority::GroupAuthority},
    people::users,
    records::{Appointment, UserRecord},
    single_sign_on::Provider,
};

/// The maximum number of leaders per group. The former and the new ones fit into one change.
const LEADERS_MAX: usize = 20;
/// The maximum number of groups that one person leads.
const APPOINTMENTS_MAX: usize = 100;

/// Name the leaders of a group.
///
/// Leaders list its members, invite new viewers, take members out, and create or mail password links for members who
/// are viewers with a password. A leader needs a session, or an API token with all scopes.
///
/// People stop leading when they become viewers or are disabled. Their invitations and password links end then.
#[utoipa::path(
    put, path = route::GROUP_LEADERS, tag = "accounts", operation_id = "setGroupLeaders", params(GroupQuery), request_body = NewLeaders,
    responses(
        (status = 200, description = "The group with its leaders.", body = Group),
        (status = 403, description = "Only administrators can name leaders."),
        (status = 404, description = "The group does not exist."),
        (status = 409, description = "The renaming of the group is unfinished, or a service runs an older version."),
        (status = 422, description = "A person does not exist, is a viewer or disabled, or a limit is exceeded."),
    )
)]
pub(super) async fn set_leaders(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Query(GroupQuery { name }): Query<GroupQuery>,
    Json(new): Json<NewLeaders>,
) -> Result<impl IntoResponse, ApiError> {
    if new.users.len() > LEADERS_MAX {
        return Err(unprocessable(format!("A group can have at most {LEADERS_MAX} leaders.")));
    }
    let group = groups::find(&accounts, &name).await?;
    groups::check_settled(&accounts, &name).await?;
    let wanted = accounts.ids_of(&new.users).await?;
    if !wanted.is_empty() {
        accounts.membership().require(Feature::GroupLeaders)?;
    }
    let leads = |user: &UserRecord| user.appointment_to(&name).is_some();
    let appointed = accounts.people_in(PeopleSet::Appointed(&name)).await?;
    let concerned: Vec<UserId> =
        appointed.iter().filter(|user| leads(user)).map(|user| user.id).chain(wanted.iter().copied()).collect();
    let before = accounts.people_among(&concerned, &[]).await?;
    let ids: Vec<UserId> = before.iter().map(|user| user.id).collect();
    let after = users::edit_many(&accounts, &ids, |user| {
        if wanted.contains(&user.id) {
            return appoint(user, &name);
        }
        user.leads.retain(|held| held.group != name);
        Ok(())
    })
    .await?;

    let mut notes = Vec::new();
    for user in before.iter().filter(|user| leads(user) != wanted.contains(&user.id)) {
        let event = if leads(user) { "group-leader-removed" } else { "group-leader-added" };
        notes.push(NotedChange::of_people(event, Some(user.id), Some(AuditDetail::new(&name))));
    }
    accounts.note(&identity, notes).await;
    let leaders = after.into_iter().filter(leads);
    let leaders = leaders.map(|user| GroupLeader { name: user.name, display_name: user.display_name }).collect();
    Ok((Extension(Unaudited), Json(Group { leaders, ..group })))
}

fn appoint(user: &mut UserRecord, group: &str) -> Result<(), ApiError> {
    if !user.may_lead() {
        let detail = format!("{} is a viewer or disabled. Only creators and administrators can lead.", user.name);
        return Err(unprocessable(detail));
    }
    if user.appointment_to(group).is_none() {
        if user.leads.len() >= APPOINTMENTS_MAX {
            let detail = format!("{} leads {APPOINTMENTS_MAX} groups, which is the maximum.", user.name);
            return Err(unprocessable(detail));
        }
        user.leads.push(Appointment::new(group));
        user.leads.sort_by(|one, other| one.group.cmp(&other.group));
    }
    Ok(())
}

/// List the members of a group.
#[utoipa::path(
    get, path = route::GROUP_MEMBERS, tag = "accounts", operation_id = "listGroupMembers",
    params(GroupQuery, PeoplePaging),
    responses(
        (status = 200, description = "The members who are not disabled, sorted by name.", body = Page<GroupMember>),
        (status = 403, description = "Only administrators and the leaders of the group can do this."),
        (status = 404, description = "The group does not exist."),
    )
)]
pub(super) async fn list_members(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    Query(GroupQuery { name }): Query<GroupQuery>,
    Query(paging): Query<PeoplePaging>,
) -> Result<Json<Page<GroupMember>>, ApiError> {
    if authority.over_group(&name)?.is_none() {
        groups::find(&accounts, &name).await?;
    }
    let listing = PeopleListing { group: Some(name), scope: PeopleScope::Active, ..PeopleListing::default() };
    let Page { items: members, next_cursor } = accounts.page_of_people(listing, paging).await?;
    let items = members.into_iter().map(|user| GroupMember {
        allows_password_link: user.allows_link_of_leader(),
        from_provider: is_from_provider(&accounts, &user),
        id: user.id,
        name: user.name,
        display_name: user.display_name,
    });
    Ok(Json(Page { items: items.collect(), next_cursor }))
}

/// Take a member out of a group.
///
/// The person keeps their account. Only an administrator can add them again.
#[utoipa::path(
    delete, path = route::GROUP_MEMBER, tag = "accounts", operation_id = "removeGroupMember",
    params(("id" = UserId, Path, description = "The id of the person."), GroupQuery),
    responses(
        (status = 204, description = "The person has left the group."),
        (status = 403, description = "Only administrators and the leaders of the group can do this."),
        (status = 404, description = "The group has no such member."),
        (status = 409, description = "The identity provider sets the person's groups, or the renaming of the group is unfinished."),
    )
)]
pub(super) async fn remove_member(
    State(accounts): State<Accounts>,
    authority: GroupAuthority,
    identity: Identity,
    Path(id): Path<UserId>,
    Query(GroupQuery { name }): Query<GroupQuery>,
) -> Result<impl IntoResponse, ApiError> {
    authority.over_group(&name)?;
    // The rest of a renaming would bring the person back.
    groups::check_settled(&accounts, &name).await?;
    let absent = || ApiError::not_found("This person is not in the group.");
    let ids = [id];
    let changed = users::edit_many(&accounts, &ids, |user| {
        if !is_member(user, &name) {
            return Err(absent());
        }
        if is_from_provider(&accounts, user) {
            let detail = "The identity provider sets the groups of this person. Change them there.";
            return Err(ApiError::new(ProblemType::Conflict, detail));
        }
        user.groups.retain(|group| *group != name);
        Ok(())
    });
    changed.await?.pop().ok_or_else(absent)?;
    let left = AuditDetail::of_groups(&[name], &[]).map(|detail| NotedChange::of_groups(id, detail));
    accounts.note(&identity, left.into_iter().collect()).await;
    accounts.end_unentitled_links_of(id).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

fn is_member(user: &UserRecord, group: &str) -> bool {
    !user.disabled && user.groups.iter().any(|name| name == group)
}

fn is_from_provider(accounts: &Accounts, user: &UserRecord) -> bool {
    accounts.provider().is_some_and(Provider::sets_groups) && user.provider_sign_in_at.is_some()
}

fn unprocessable(detail: String) -> ApiError {
    ApiError::new(ProblemType::Unprocessable, detail)
}
