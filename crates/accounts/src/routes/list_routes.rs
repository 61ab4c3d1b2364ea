//! The API that lists, finds and counts people.

use axum::extract::State;
use serde::Deserialize;
use triton_api::{
    Page, UserId,
    rest::{
        account::{Role, User, folded_name, route},
        people::{self, PeoplePaging, RoleCount},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};
use triton_metadata::store::{GroupMatch, PeopleListing, PeopleScope};
use utoipa::IntoParams;

use crate::{Accounts, Identity, identity::Admin, records::UserRecord};

/// The minimum number of characters with which people who are not administrators can search.
const SEARCH_CHARS_MIN: usize = 2;
/// The maximum number of people that such a search finds.
const FOUND_MAX: u32 = 20;

/// Parameters of the list of people.
#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct UserQuery {
    /// Part of a name or group.
    #[serde(default)]
    q: Option<String>,
    /// If `q` is the whole name of a group, ignore the groups whose names only contain it. Only for administrators.
    #[serde(default)]
    exact_group: Option<bool>,
    /// List only the members of this group. Only for administrators.
    #[serde(default)]
    group: Option<String>,
    /// List only creators and administrators who are not disabled. Only for administrators.
    #[serde(default)]
    staff: Option<bool>,
}

/// List people.
///
/// Administrators get everybody, or pages with `limit`. Creators can search for people and groups to share a video with,
/// with at least two characters, and get a single page of up to 20 people, first those whose own name matches. They learn
/// only names and groups; the other fields have default values.
#[utoipa::path(
    get, path = route::USERS, tag = "accounts", operation_id = "listUsers", params(UserQuery, PeoplePaging),
    responses(
        (status = 200, description = "The people, sorted by name.", body = Page<User>),
        (status = 403, description = "Viewers cannot list people, and neither can API tokens without the scope `manage`."),
    )
)]
pub(crate) async fn list_users(
    State(accounts): State<Accounts>,
    identity: Identity,
    Query(query): Query<UserQuery>,
    Query(paging): Query<PeoplePaging>,
) -> Result<Json<Page<User>>, ApiError> {
    let text = folded_name(&query.q.unwrap_or_default());
    if !identity.is_admin() {
        identity.require_sharing()?;
        let limit = paging.limit.unwrap_or(FOUND_MAX).clamp(1, FOUND_MAX);
        return Ok(Json(Page { items: find_names(&accounts, text, limit).await?, next_cursor: None }));
    }
    let listing = PeopleListing {
        text,
        group_match: if query.exact_group == Some(true) { GroupMatch::Exact } else { GroupMatch::Part },
        group: query.group,
        scope: if query.staff == Some(true) { PeopleScope::Staff } else { PeopleScope::All },
        ..PeopleListing::default()
    };
    let Page { items, next_cursor } = accounts.page_of_people(listing, paging).await?;
    let ids: Vec<UserId> = items.iter().map(|user| user.id).collect();
    let used = accounts.store().used_bytes(&ids).await?;
    let view = |user: &UserRecord| user.view(used.get(&user.id).copied().unwrap_or_default());
    Ok(Json(Page { items: items.iter().map(view).collect(), next_cursor }))
}

/// People whose own name matches come first. Otherwise, the members of a large group could fill the answer.
async fn find_names(accounts: &Accounts, text: String, limit: u32) -> Result<Vec<User>, ApiError> {
    if text.chars().count() < SEARCH_CHARS_MIN {
        return Err(ApiError::bad_request(format!("Search with `q` and at least {SEARCH_CHARS_MIN} characters.")));
    }
    let mut listing =
        PeopleListing { text, scope: PeopleScope::Active, limit: Some(limit), ..PeopleListing::default() };
    let mut found: Vec<User> = Vec::new();
    for group_match in [GroupMatch::None, GroupMatch::Part] {
        if found.len() >= limit as usize {
            break;
        }
        listing.group_match = group_match;
        let (mut people, _) = accounts.store().people::<UserRecord>(&listing).await?;
        people.retain(|user| found.iter().all(|other| other.id != user.id));
        found.extend(people.iter().map(UserRecord::view_of_names));
    }
    found.truncate(limit as usize);
    Ok(found)
}

/// Count the people of each role who have a password, and a second factor.
#[utoipa::path(
    get, path = people::route::ROLE_COUNTS, tag = "accounts", operation_id = "countRoles",
    responses(
        (status = 200, description = "One entry for each role.", body = Page<RoleCount>),
        (status = 403, description = "Only administrators can do this."),
    )
)]
pub(crate) async fn count_roles(State(accounts): State<Accounts>, _: Admin) -> Result<Json<Page<RoleCount>>, ApiError> {
    let mut items = Vec::new();
    for role in [Role::Viewer, Role::Creator, Role::Admin] {
        items.push(accounts.store().role_count(role).await?);
    }
    Ok(Json(Page { items, next_cursor: None }))
}
