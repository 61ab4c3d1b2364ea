//! Finds the people from whom a collection expects something: watching its videos, or handing in.
//!
//! These are the people and groups that the collection names, and the learners of its course, without those who edit it. An
//! open audience names nobody. Only administrators may list all accounts, so only they get these for an internal collection.

use std::collections::HashSet;

use triton_accounts::{Identity, records::UserRecord};
use triton_api::{
    UserId,
    rest::{account::Role, statistics::MissingPerson, video::Visibility},
};
use triton_metadata::store::StoreError;
use triton_records::CollectionRecord;

use crate::library::Library;

/// The expected people, for a caller who manages the collection. Disabled accounts are left out.
pub(crate) async fn people(
    app: &Library,
    caller: &Identity,
    collection: &CollectionRecord,
) -> Result<Vec<UserRecord>, StoreError> {
    let CollectionRecord { access, editors, .. } = collection;
    let expects_all = collection.visibility == Visibility::Internal && caller.is_admin();
    let mut people = if expects_all {
        app.accounts.active_users().await?
    } else {
        app.accounts.people_among(&access.users, &access.groups).await?
    };
    let teaches = |user: &UserRecord| {
        collection.course.is_some() && user.courses.iter().any(|one| one.collection == collection.id && one.teaches)
    };
    if collection.course.is_some() && !expects_all {
        let enrolled = app.accounts.people_of_course(collection.id).await?.into_iter();
        people.extend(enrolled.filter(|user| !teaches(user) && !is_among(user, &access.users, &access.groups)));
        people.sort_by_cached_key(|user| user.display_name.to_lowercase());
    }
    people.retain(|user| {
        let is_editor = user.role != Role::Viewer && (teaches(user) || is_among(user, &editors.users, &editors.groups));
        !user.disabled && !is_editor && access.owner != Some(user.id)
    });
    Ok(people)
}

/// The names of the expected people who are not `present`, sorted.
pub(crate) fn missing(expected: Vec<UserRecord>, present: &HashSet<UserId>) -> Vec<MissingPerson> {
    let absent = expected.into_iter().filter(|user| !present.contains(&user.id));
    let mut missing: Vec<_> =
        absent.map(|user| MissingPerson { name: user.name, display_name: user.display_name }).collect();
    missing.sort_by_cached_key(|person| person.display_name.to_lowercase());
    missing
}

fn is_among(user: &UserRecord, users: &[UserId], groups: &[String]) -> bool {
    users.contains(&user.id) || user.groups.iter().any(|group| groups.contains(group))
}
