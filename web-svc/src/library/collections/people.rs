//! The people and groups that videos and collections name: from names to records, and back.

use triton_accounts::Identity;
use triton_api::{
    ProblemType, UserId,
    rest::{account::Role, video::SharedWith},
};
use triton_http::ApiError;
use triton_metadata::store::StoreError;
use triton_records::{People, VideoAccess};

use crate::library::Library;

/// The maximum number of people, and of groups, in an audience or among the editors.
const NAMES_MAX: usize = 200;

/// Looks up people, and the spelling of the groups that are not among those to be `kept`.
pub(crate) async fn look_up(app: &Library, names: &SharedWith, kept: &[String]) -> Result<People, ApiError> {
    let SharedWith { users, groups } = names;
    if users.len() > NAMES_MAX || groups.len() > NAMES_MAX {
        let detail = format!("You can name at most {NAMES_MAX} people and {NAMES_MAX} groups.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let groups = app.accounts.meant_groups(groups, kept).await?;
    Ok(People { users: app.accounts.ids_of(users).await?, groups })
}

/// Like [`look_up`], and checks that new editors have the role for that.
pub(super) async fn look_up_editors(app: &Library, names: &SharedWith, kept: &People) -> Result<People, ApiError> {
    let editors = look_up(app, names, &kept.groups).await?;
    for (name, id) in names.users.iter().zip(&editors.users) {
        if !kept.users.contains(id) {
            creator(app, name).await?;
        }
    }
    Ok(editors)
}

/// The person with this user name, who must be able to own and edit videos.
pub(crate) async fn creator(app: &Library, name: &str) -> Result<UserId, ApiError> {
    for id in app.accounts.ids_of(&[name.to_owned()]).await? {
        if app.accounts.user(id).await?.is_some_and(|user| user.role != Role::Viewer) {
            return Ok(id);
        }
    }
    let detail = format!("{name} can only watch videos. An administrator can give them the role creator.");
    Err(ApiError::new(ProblemType::Unprocessable, detail))
}

/// Leaves out deleted people. Clients never see them, so a new list without them takes access from nobody.
pub(crate) async fn existing(app: &Library, people: People) -> Result<People, StoreError> {
    let mut users = Vec::with_capacity(people.users.len());
    for id in people.users {
        users.extend(app.accounts.user(id).await?.map(|user| user.id));
    }
    Ok(People { users, ..people })
}

/// Converts people to their user names.
pub(crate) async fn names(app: &Library, people: People) -> Result<SharedWith, StoreError> {
    let mut users = Vec::with_capacity(people.users.len());
    for id in people.users {
        users.extend(app.accounts.user(id).await?.map(|user| user.name));
    }
    Ok(SharedWith { users, groups: people.groups })
}

/// The name of the owner, for callers who are signed in.
pub(crate) async fn owner_name(
    app: &Library,
    caller: &Identity,
    access: &VideoAccess,
) -> Result<Option<String>, StoreError> {
    let is_visitor = match caller {
        Identity::Person(person) => person.is_platform_guest(),
        other => matches!(other, Identity::Anonymous { .. }),
    };
    let Some(owner) = access.owner.filter(|_| !is_visitor) else { return Ok(None) };
    Ok(app.accounts.user(owner).await?.map(|owner| owner.display_name))
}
