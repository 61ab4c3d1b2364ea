//! Gives names to the people who can watch a video or a collection.

use triton_accounts::{Action, Admitted, Identity, Lent, Watchable, may_collection, who_can_watch};
use triton_api::rest::{
    account::Role,
    video::{Audience, Viewers},
};
use triton_metadata::store::StoreError;
use triton_records::{Within, audience::Principal};

use crate::library::Library;

/// The maximum number of names in each list. Lists of videos look up every name for every video.
const NAMES_MAX: usize = 4;

/// The audience of something that the caller manages.
pub(crate) async fn audience(
    app: &Library,
    caller: &Identity,
    watchable: Watchable<'_>,
) -> Result<Audience, StoreError> {
    let Admitted { visibility, own, home, editors, lent, withheld, wider_than_home, sender } =
        who_can_watch(watchable, app.now());
    // The owner of a video does not learn the names in a home that others manage.
    let home_names_max = match watchable {
        Watchable::Video(_, Within { home: Some(home), .. })
            if !may_collection(caller, Action::Manage, home, app.now()) =>
        {
            0
        }
        _ => NAMES_MAX,
    };
    let is_private =
        !matches!(own.first(), Some(Principal::Everyone | Principal::AnyoneWithAddress | Principal::Accounts));
    let mut own = named(app, caller, &own, NAMES_MAX, |_| true).await?;
    if is_private {
        own.insert(0, Viewers { kind: "you".to_owned(), name: None });
    }
    let home = named(app, caller, &home, home_names_max, |_| true).await?;
    let editors = named(app, caller, &editors, home_names_max, |role| role != Role::Viewer).await?;
    let includes_sender = sender.is_some() && sender != caller.user_id();
    let withheld = withheld.map(str::to_owned);
    let mut lent = through_loans(app, caller, &lent).await?;
    lent.retain(|viewers| viewers.name.is_none() || ![&own, &home, &editors].iter().any(|list| list.contains(viewers)));
    Ok(Audience { visibility, own, home, lent, editors, withheld, wider_than_home, includes_sender })
}

/// The people whom the loans add, each once. The caller gets no names from collections that others manage.
async fn through_loans(app: &Library, caller: &Identity, loans: &[Lent<'_>]) -> Result<Vec<Viewers>, StoreError> {
    let mut found: Vec<Viewers> = Vec::new();
    for Lent { borrower, audience, editors, .. } in loans {
        let mut room = NAMES_MAX.saturating_sub(found.iter().filter(|viewers| viewers.name.is_some()).count());
        if !may_collection(caller, Action::Manage, borrower, app.now()) {
            room = 0;
        }
        let mut added = named(app, caller, audience, room, |_| true).await?;
        added.extend(named(app, caller, editors, room.saturating_sub(added.len()), |role| role != Role::Viewer).await?);
        for viewers in added {
            if !found.contains(&viewers) {
                found.push(viewers);
            }
        }
    }
    found.sort_by_key(|viewers| viewers.kind == "others");
    Ok(found)
}

/// Leaves out the caller, removed people, and chosen people whose role does not count.
async fn named(
    app: &Library,
    caller: &Identity,
    list: &[Principal<'_>],
    names_max: usize,
    counts: fn(Role) -> bool,
) -> Result<Vec<Viewers>, StoreError> {
    let mut found = Vec::new();
    for who in list {
        let (kind, name) = match *who {
            Principal::Everyone => ("public", None),
            Principal::AnyoneWithAddress => ("unlisted", None),
            Principal::Accounts => ("internal", None),
            Principal::Guests(_) => ("guests", None),
            Principal::Learners(_) | Principal::Openers(..) => ("learners", None),
            Principal::Instructors(_) => ("instructors", None),
            Principal::Sender(_) | Principal::AudienceOf(_) => continue,
            _ if found.len() > names_max => continue,
            Principal::Group(group) | Principal::EditorGroup(group) => ("group", Some(group.to_owned())),
            Principal::Owner(id) | Principal::Person(id) | Principal::Editor(id) if caller.user_id() == Some(id) => {
                continue;
            }
            Principal::Owner(id) | Principal::Person(id) | Principal::Editor(id) => {
                match app.accounts.user(id).await? {
                    Some(user) if matches!(who, Principal::Owner(_)) => ("owner", Some(user.display_name)),
                    Some(user) if counts(user.role) => ("person", Some(user.name)),
                    _ => continue,
                }
            }
        };
        let (kind, name) = if name.is_some() && found.len() >= names_max { ("others", None) } else { (kind, name) };
        found.push(Viewers { kind: kind.to_owned(), name });
    }
    Ok(found)
}
