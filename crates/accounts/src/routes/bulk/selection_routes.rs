//! The API that changes the role and the groups of several people.

use std::collections::{HashMap, HashSet};

use axum::{Extension, extract::State};
use triton_api::{
    Page, ProblemType, UserId,
    rest::{
        account::{Role, User, route},
        activity::ActivityKind,
        people::{PeoplePatch, SELECTED_PEOPLE_MAX},
    },
};
use triton_http::{ApiError, request::extract::Json};

use crate::{
    Accounts, AuditDetail, Identity, NotedChange, Unaudited,
    identity::Admin,
    people::{
        names::checked_groups,
        users::{self, PEOPLE_PER_CHANGE},
    },
    records::UserRecord,
};

/// Change the role, the groups and the notices by mail of several people.
///
/// If the change is not possible for one of them, nobody changes.
#[utoipa::path(
    patch, path = route::USERS, tag = "accounts", operation_id = "editUsers", request_body = PeoplePatch,
    responses(
        (status = 200, description = "The changed people, in the order of `ids`.", body = Page<User>),
        (status = 403, description = "Only administrators can do this."),
        (status = 404, description = "One of the people does not exist."),
        (status = 409, description = "No administrator would be left."),
        (status = 422, description = "A group or the number of people is not allowed."),
    )
)]
pub(crate) async fn edit_users(
    State(accounts): State<Accounts>,
    _: Admin,
    identity: Identity,
    Json(mut patch): Json<PeoplePatch>,
) -> Result<(Extension<Unaudited>, Json<Page<User>>), ApiError> {
    if !(1..=SELECTED_PEOPLE_MAX).contains(&patch.ids.len()) {
        return Err(ApiError::new(ProblemType::Unprocessable, format!("Select 1 to {SELECTED_PEOPLE_MAX} people.")));
    }
    let accounts = if patch.add_groups.is_empty() { accounts } else { accounts.between_years().await? };
    let mut selected = HashSet::new();
    patch.ids.retain(|id| selected.insert(*id));
    patch.remove_groups = checked_groups(&accounts.meant_groups(&patch.remove_groups, &[]).await?)?;
    patch.add_groups = accounts.meant_groups(&patch.add_groups, &[]).await?;
    let before: HashMap<UserId, UserRecord> =
        accounts.people_among(&patch.ids, &[]).await?.into_iter().map(|user| (user.id, user)).collect();
    for id in &patch.ids {
        apply(&patch, &mut before.get(id).ok_or_else(|| users::not_found(*id))?.clone())?;
    }
    if patch.role.is_some_and(|role| role != Role::Admin) && accounts.admin_except(&patch.ids).await?.is_none() {
        return Err(users::only_admin());
    }

    let (used, mut items) = (accounts.store().used_bytes(&patch.ids).await?, Vec::new());
    for ids in patch.ids.chunks(PEOPLE_PER_CHANGE) {
        let changed = users::edit_many(&accounts, ids, |user| apply(&patch, user)).await?;
        let pairs = || changed.iter().filter_map(|user| Some((before.get(&user.id)?, user)));
        accounts.note(&identity, pairs().flat_map(|(before, user)| notes(before, user)).collect()).await;
        if patch.role.is_some() || !patch.remove_groups.is_empty() {
            for id in ids {
                accounts.end_unentitled_links_of(*id).await?;
            }
        }
        items.extend(changed.iter().map(|user| user.view(used.get(&user.id).copied().unwrap_or_default())));
    }
    Ok((Extension(Unaudited), Json(Page { items, next_cursor: None })))
}

fn apply(patch: &PeoplePatch, user: &mut UserRecord) -> Result<(), ApiError> {
    user.role = patch.role.unwrap_or(user.role);
    user.mail_notices = patch.mail_notices.filter(|_| !user.unsubscribed).unwrap_or(user.mail_notices);
    user.groups.retain(|group| !patch.remove_groups.contains(group));
    user.groups = checked_groups(&[&user.groups[..], &patch.add_groups].concat())?;
    Ok(())
}

fn notes(before: &UserRecord, user: &UserRecord) -> impl Iterator<Item = NotedChange> {
    let role = (before.role != user.role).then(|| NotedChange {
        kind: ActivityKind::RoleChanged,
        ..NotedChange::of_people("role-changed", Some(user.id), Some(AuditDetail::new(&user.role)))
    });
    let groups =
        AuditDetail::of_groups(&before.groups, &user.groups).map(|detail| NotedChange::of_groups(user.id, detail));
    let notices = (before.mail_notices != user.mail_notices)
        .then(|| NotedChange::of_people("mail-notices-changed", Some(user.id), None));
    role.into_iter().chain(groups).chain(notices)
}
