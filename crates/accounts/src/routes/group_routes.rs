//! The API for groups, and the check of new ones.
//!
//! People and shares refer to a group by its name. A group without members has a record of its own, or only
//! shares. In the second case, its name is free, and other spellings do not lead to it.

use std::collections::{BTreeMap, BTreeSet};

use axum::{Extension, extract::State, response::IntoResponse};
use http::StatusCode;
use triton_api::{
    Page, ProblemType, clock,
    rest::{
        account::{Group, route},
        people::{self, GroupQuery, NewGroup},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::journal::{Change, Expect, RecordKey, decide};

use super::invitation_routes::INVITATIONS_MAX;
use crate::{
    Accounts, AuditDetail, Identity, NotedChange, Unaudited,
    identity::Admin,
    records::{GroupRecord, InvitationRecord},
    single_sign_on::Provider,
};
use crate::{
    groups::group_references,
    people::names::{cleaned_group, group_look, spelled_groups},
};

/// The maximum number of groups that administrators have created or renamed.
const GROUP_RECORDS_MAX: u32 = 10_000;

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

/// Gives a group another name. The caller deletes the record of the old one, which marks the renaming as unfinished.
pub(crate) async fn rename(accounts: &Accounts, group: &Group, new: &str) -> Result<(), ApiError> {
    decide(accounts.journal(), || async { Ok::<_, ApiError>(((), begin_renaming(accounts, group, new).await?)) })
        .await?;
    group_references::rename(accounts, &group.name, new).await
}

/// The change that reserves the new name. Returns `None` if an interrupted request has done that.
async fn begin_renaming(accounts: &Accounts, group: &Group, new: &str) -> Result<Option<Change>, ApiError> {
    let old = &group.name;
    let stored = accounts.store().get::<GroupRecord>(&key(old)).await?;
    if stored.as_ref().is_some_and(|stored| stored.value.renamed_to.as_deref() == Some(new)) {
        return Ok(None);
    }
    if group.from_provider {
        return Err(conflict(format!(
            "The group \"{old}\" comes from the identity provider, so it cannot be renamed here."
        )));
    }
    check_not_renaming(accounts, old).await?;
    check_free(accounts, new, Some(old)).await?;
    if !accounts.store().records_shared_with(new, 1).await?.is_empty() {
        return Err(conflict(format!(
            "Videos or collections are still shared with an earlier group \"{new}\". Choose another name. To end these \
             shares, delete that group."
        )));
    }
    let expected = stored.map_or(Expect::Absent, |stored| Expect::At(stored.revision));
    let change = Change::new().put(key(old), expected, &record(old, Some(new)))?;
    Ok(Some(change.put(key(new), Expect::Absent, &record(new, None))?))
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

/// The groups that have a record, members, leaders or an open invitation.
pub(crate) async fn all(accounts: &Accounts) -> Result<BTreeMap<String, Group>, ApiError> {
    groups_with(accounts, |_| true).await
}

/// Like [`all`], but only the invitations for which `counts` is true name groups.
async fn groups_with(
    accounts: &Accounts,
    counts: fn(&InvitationRecord) -> bool,
) -> Result<BTreeMap<String, Group>, ApiError> {
    let (invitations, now) =
        (accounts.store().list::<InvitationRecord>("invitation/", INVITATIONS_MAX).await?, clock::now());
    let open = invitations.into_iter().map(|(_, stored)| stored.value).filter(|record| record.expires_at > now);
    let names = records(accounts).await?.into_iter().map(|record| record.name);
    let names = names.chain(open.filter(counts).flat_map(|invitation| invitation.groups));
    let mut groups: BTreeMap<String, Group> = names.map(|name| (name.clone(), empty(name))).collect();
    let provider_sets_groups = accounts.provider().is_some_and(Provider::sets_groups);
    for count in accounts.store().group_counts().await? {
        let group = groups.entry(count.name).or_insert_with_key(|name| empty(name.clone()));
        group.members = count.active as usize;
        group.from_provider = provider_sets_groups && count.has_provider_members;
    }
    for (name, leader) in accounts.store().group_leaders().await? {
        groups.entry(name).or_insert_with_key(|name| empty(name.clone())).leaders.push(leader);
    }
    Ok(groups)
}

pub(super) async fn find(accounts: &Accounts, name: &str) -> Result<Group, ApiError> {
    let has_shares = !accounts.store().records_shared_with(name, 1).await?.is_empty();
    let group = all(accounts).await?.remove(name).or_else(|| has_shares.then(|| empty(name.to_owned())));
    group.ok_or_else(|| ApiError::not_found("There is no group with this name."))
}

pub(crate) fn empty(name: String) -> Group {
    Group { name, members: 0, from_provider: false, shares: None, leaders: Vec::new() }
}

pub(crate) async fn records(accounts: &Accounts) -> Result<Vec<GroupRecord>, ApiError> {
    // A renaming has two records for a while.
    let records = accounts.store().list::<GroupRecord>("group/", 2 * GROUP_RECORDS_MAX).await?;
    Ok(records.into_iter().map(|(_, stored)| stored.value).collect())
}

/// Checks that another group can have this name. A group that is `renamed` may change its spelling.
async fn check_free(accounts: &Accounts, name: &str, renamed: Option<&str>) -> Result<(), ApiError> {
    let (existing, look) = (accounts.existing_groups().await?, group_look(name));
    if let Some(other) = existing.iter().find(|other| Some(other.as_str()) != renamed && group_look(other) == look) {
        return Err(conflict(format!("There is a group \"{other}\" already. Choose another name.")));
    }
    let others = records(accounts).await?.into_iter().filter(|record| Some(record.name.as_str()) != renamed);
    if others.count() >= GROUP_RECORDS_MAX as usize {
        return Err(conflict(format!(
            "There are {GROUP_RECORDS_MAX} groups, which is the maximum. Delete some first."
        )));
    }
    Ok(())
}

/// Refuses a group whose name is about to change, or to pass to another group.
pub(super) async fn check_settled(accounts: &Accounts, name: &str) -> Result<(), ApiError> {
    accounts.check_unlocked(&[name]).await?;
    check_not_renaming(accounts, name).await
}

/// Refuses a group that is the source or the target of an unfinished renaming.
pub(crate) async fn check_not_renaming(accounts: &Accounts, name: &str) -> Result<(), ApiError> {
    for GroupRecord { name: old, renamed_to, .. } in records(accounts).await? {
        if let Some(new) = renamed_to.filter(|new| old == name || new == name) {
            return Err(conflict(format!("Renaming \"{old}\" to \"{new}\" has not finished. Repeat that first.")));
        }
    }
    Ok(())
}

pub(crate) fn key(name: &str) -> RecordKey {
    RecordKey::group(&blake3::hash(name.as_bytes()).to_hex())
}

fn record(name: &str, renamed_to: Option<&str>) -> GroupRecord {
    GroupRecord { v: 1, name: name.to_owned(), renamed_to: renamed_to.map(str::to_owned) }
}

pub(crate) async fn note(accounts: &Accounts, who: &Identity, event: &'static str, detail: &str) {
    accounts.note(who, vec![NotedChange::of_people(event, None, Some(AuditDetail::new(&detail)))]).await;
}

fn conflict(detail: String) -> ApiError {
    ApiError::new(ProblemType::Conflict, detail)
}

impl Accounts {
    /// The groups that somebody means with these typed names. A video that is shared with another spelling of a group
    /// would reach nobody. `kept` are the groups that the person or the video already has.
    pub async fn meant_groups(&self, typed: &[String], kept: &[String]) -> Result<Vec<String>, ApiError> {
        let new: Vec<&str> = typed.iter().filter(|group| !kept.contains(group)).map(String::as_str).collect();
        if new.is_empty() {
            return spelled_groups(typed, kept, &BTreeSet::new());
        }
        self.check_unlocked(&new).await?;
        let existing = self.existing_groups().await?;
        spelled_groups(typed, kept, &existing)
    }

    /// The names of all groups, without those of which only shares are left.
    pub(super) async fn existing_groups(&self) -> Result<BTreeSet<String>, ApiError> {
        Ok(all(self).await?.into_keys().collect())
    }
}
