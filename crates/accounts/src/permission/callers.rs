//! Tells if an admission means a caller. It knows roles, scopes and the reach of a launch.
//!
//! The session of a launch reaches no other restricted collection, and no share. An instructor still manages their videos
//! there, in order to lend them.

use jiff::Timestamp;
use triton_api::rest::account::{Role, Scope};
use triton_records::audience::{Action, Admission, Principal, Via};

use crate::{Identity, Person};

/// Returns true if the caller is an administrator, or if one of the admissions lets them do this now.
pub(super) fn permits<'a>(
    identity: &Identity,
    action: Action,
    mut admissions: impl Iterator<Item = Admission<'a>>,
    now: Timestamp,
) -> bool {
    let administers = match identity {
        Identity::Operator { .. } => true,
        Identity::Person(person) => person.role == Role::Admin && has_scope(person, action, true),
        Identity::Anonymous { .. } => false,
    };
    administers
        || admissions.any(|one| one.is_in_time(now) && admits(&one, identity, action) && !waits(&one, identity, now))
}

/// Returns true if the caller has gained this right while an edit is pending.
fn waits(admission: &Admission<'_>, identity: &Identity, now: Timestamp) -> bool {
    let Some(keepers) = admission.only else { return false };
    if admission.who.is_open() && admission.kept_times().contains(now) {
        return false;
    }
    let Identity::Person(person) = identity else { return true };
    !keepers.include(&person.memberships, person.learning.is_outsider, now)
        || !has_scope(person, Action::Watch, admission.who.is_in_charge())
}

/// Ignores the times of the admission.
pub(super) fn admits(admission: &Admission<'_>, identity: &Identity, action: Action) -> bool {
    if admission.right < action {
        return false;
    }
    match identity {
        _ if admission.who.is_open() => true,
        Identity::Person(person) => means(admission, person) && has_scope(person, action, admission.who.is_in_charge()),
        Identity::Anonymous { .. } | Identity::Operator { .. } => false,
    }
}

/// Returns true if the person is among the people of the admission, whatever their scopes are.
pub(super) fn means(admission: &Admission<'_>, person: &Person) -> bool {
    let learning = &person.learning;
    let collection = admission.via.collection();
    let is_launched = learning.only.is_some();
    let is_reached = collection.is_none_or(|id| learning.reaches(id));
    let can_edit = person.role != Role::Viewer && (is_reached || matches!(admission.via, Via::Home(_)));
    let is_in = |name: &str| person.groups.iter().any(|group| group == name);
    match admission.who {
        Principal::Everyone | Principal::AnyoneWithAddress => true,
        Principal::Accounts => !learning.is_outsider,
        Principal::Group(name) => !is_launched && is_in(name),
        Principal::Person(id) => !is_launched && id == person.id,
        Principal::Learners(course) => is_reached && learning.enrolment(course).is_some(),
        Principal::Openers(course, video) => is_reached && learning.has_opened(course, video),
        Principal::Sender(id) => (!is_launched || learning.only == collection) && id == person.id,
        Principal::Owner(id) => is_reached && !person.is_launched_learner() && id == person.id,
        Principal::Editor(id) => can_edit && id == person.id,
        Principal::EditorGroup(name) => can_edit && is_in(name),
        Principal::Instructors(course) => can_edit && learning.enrolment(course).is_some_and(|one| one.teaches),
        Principal::Guests(_) | Principal::AudienceOf(_) => false,
    }
}

/// A token that may change something may also watch it.
fn has_scope(person: &Person, action: Action, is_in_charge: bool) -> bool {
    let can_change = person.scopes.contains(&Scope::Manage) && person.role != Role::Viewer;
    (can_change && is_in_charge) || (action == Action::Watch && person.scopes.contains(&Scope::Read))
}
