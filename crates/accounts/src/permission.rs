//! Decides what an identity may do with a video or a collection.
//!
//! The rule of who may watch stands in six places, which have to change together:
//!
//! - `may` decides for one video with its home and its loans, and `may_collection` for a collection.
//! - `list_viewer` turns the caller's role, scopes and groups into a `ListViewer`.
//! - `ListViewer` in `crates/metadata` filters lists and searches in SQL.
//! - `MediaState` in `crates/metadata` decides which media play without a grant, and with that of a link.
//! - `who_can_watch` lists the whole audience, for the page and `tritonctl`.
//! - `is_narrowed` in `web-svc` decides if an edit narrows the audience, and so has to end earlier grants.
//!
//! The property tests in `same_rule` compare the first five. Link previews, `oEmbed` and feeds ask `may` about a
//! visitor without an account.
//!
//! The sender of a hand-in may watch it, and nothing else. Lists do not offer it to them, its media need a grant, and no change of
//! the audience takes this right away. So only `may` and `who_can_watch` know of senders.
//!
//! A loan lets the audience and the editors of the borrower watch, and nothing else. Its media always need a grant.
//!
//! The members of a platform's course watch its collection, and its instructors edit it. The session of a launch reaches no other
//! restricted collection, and no share. An instructor still manages their videos there, in order to lend them.
//!
//! A withheld video waits for `available_from` or for its release, or has reached `available_until`. Every decision compares
//! these times with the clock, and grants end with them. So no task has to publish or to hide a video.

pub(crate) mod admitted;
#[cfg(test)]
mod same_rule;

use jiff::Timestamp;
use triton_api::{
    UserId, clock,
    rest::{
        account::{Role, Scope},
        video::Visibility,
    },
};
use triton_metadata::{
    records::{CollectionRecord, Enrolment, People, StreamRecord, VideoAccess, VideoRecord, Within},
    store::{Learning, ListViewer},
};

use crate::{Identity, Person};

/// An action on a video or a collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// See it and its details, and play it.
    Watch,
    /// Change and share it. For a video, also delete and restore it.
    Manage,
    /// Give it to somebody else, and delete it permanently. For a collection, also choose its editors.
    Own,
}

/// Returns true if `identity` may see the video, and it is not deleted.
pub fn is_visible<'a>(identity: &Identity, video: &VideoRecord, within: impl Into<Within<'a>>) -> bool {
    video.deleted_at.is_none() && may(identity, Action::Watch, video, within)
}

/// Returns true if `identity` may do this with the video. Without its collections, only the video's own audience counts.
/// Ignores `deleted_at`; use [`is_visible`] to hide deleted videos.
pub fn may<'a>(identity: &Identity, action: Action, video: &VideoRecord, within: impl Into<Within<'a>>) -> bool {
    may_at(clock::now(), identity, action, video, within.into())
}

/// The time at which the end of the video or of a collection takes the right to watch from `identity`.
pub fn watching_ends_at(identity: &Identity, video: &VideoRecord, within: Within<'_>) -> Option<Timestamp> {
    let of_collections = within.home.into_iter().chain(within.borrowers).filter_map(|one| one.available_until);
    let ends = of_collections.chain(video.available_until).filter(|end| *end > clock::now());
    ends.filter(|end| !may_at(*end, identity, Action::Watch, video, within)).min()
}

/// Returns true if the loan to this collection lets `identity` watch the video, whatever other rights they have.
pub fn may_borrowed(identity: &Identity, video: &VideoRecord, borrower: &CollectionRecord) -> bool {
    loan_admits(clock::now(), identity, video, borrower)
}

/// Returns true if `identity` may lend the video to this collection. A loan ends when its lender no longer may.
pub fn may_lend(
    identity: &Identity,
    video: &VideoRecord,
    home: Option<&CollectionRecord>,
    borrower: &CollectionRecord,
) -> bool {
    may(identity, Action::Manage, video, home) && may_collection(identity, Action::Manage, borrower)
}

/// Returns true if `identity` may download the original. A loan is no reason. Neither is having handed it in, because
/// editors can replace the file.
pub fn may_download(identity: &Identity, video: &VideoRecord, home: Option<&CollectionRecord>) -> bool {
    let action = if video.downloads_off { Action::Manage } else { Action::Watch };
    may_at_home(clock::now(), identity, action, video, home)
}

fn may_at(now: Timestamp, identity: &Identity, action: Action, video: &VideoRecord, within: Within<'_>) -> bool {
    let is_borrowed = || within.borrowers.iter().any(|borrower| loan_admits(now, identity, video, borrower));
    may_at_home(now, identity, action, video, within.home)
        || (action == Action::Watch && (is_sender(identity, video) || is_borrowed()))
}

fn loan_admits(now: Timestamp, identity: &Identity, video: &VideoRecord, borrower: &CollectionRecord) -> bool {
    let Some(loan) = video.loan_to(borrower.id).filter(|_| video.availability().contains(now)) else { return false };
    Rule::of_collection(identity, borrower, !loan.availability(borrower).contains(now)).permits(identity, Action::Watch)
}

fn is_sender(identity: &Identity, video: &VideoRecord) -> bool {
    let Identity::Person(person) = identity else { return false };
    let is_reached = person.learning.only.is_none() || person.learning.only == video.collection;
    is_reached && person.scopes.contains(&Scope::Read) && video.watching_sender() == Some(person.id)
}

fn may_at_home(
    now: Timestamp,
    identity: &Identity,
    action: Action,
    video: &VideoRecord,
    home: Option<&CollectionRecord>,
) -> bool {
    let home = home.filter(|home| video.collection == Some(home.id));
    let (is_editor, is_withheld) =
        (home.is_some_and(|home| edits(identity, home)), !video.availability().contains(now));
    let watches_home = || {
        home.is_some_and(|home| {
            Rule::of_collection(identity, home, home.has_ended(now)).permits(identity, Action::Watch)
        })
    };
    let (visibility, access) = (video.visibility, &video.access);
    Rule { visibility, access, is_editor, is_enrolled: false, owner: access.owner, is_withheld }
        .permits(identity, action)
        || (action == Action::Watch && !is_withheld && watches_home())
}

/// Returns true if `identity` may do this with the collection itself.
pub fn may_collection(identity: &Identity, action: Action, collection: &CollectionRecord) -> bool {
    Rule::of_collection(identity, collection, collection.has_ended(clock::now())).permits(identity, action)
}

/// Returns true if `identity` may watch the collection even after its end, and its loans before their start.
pub fn is_in_charge_of(identity: &Identity, collection: &CollectionRecord) -> bool {
    Rule::of_collection(identity, collection, true).permits(identity, Action::Watch)
}

/// Returns true if `identity` may change the stream, its key and its links. The editors of its collection may not, because
/// its broadcasts are uploads of its owner.
pub fn may_manage_stream(identity: &Identity, stream: &StreamRecord) -> bool {
    may(identity, Action::Own, &stream.as_video(), None)
}

/// Returns true if `identity` may upload into the collection. An API token needs only the scope `upload` for that.
pub fn may_upload_into(identity: &Identity, collection: &CollectionRecord) -> bool {
    let is_admin = !matches!(identity, Identity::Person(person) if person.role != Role::Admin);
    identity.require_upload().is_ok() && (is_admin || (reaches(identity, collection) && edits(identity, collection)))
}

/// Returns true if `identity` finds the collection in lists, or manages it. Others learn of it only from its address.
pub fn finds(identity: &Identity, collection: &CollectionRecord) -> bool {
    let action = if collection.visibility == Visibility::Unlisted { Action::Manage } else { Action::Watch };
    may_collection(identity, action, collection)
}

/// The filter for the lists of `identity`. With `all`, they also contain the unlisted and private videos that
/// `identity` may watch as their owner, as an editor of their home or as an administrator.
pub fn list_viewer(identity: &Identity, all: bool) -> ListViewer {
    match identity {
        Identity::Anonymous { .. } => ListViewer::Public,
        Identity::Operator { .. } if all => ListViewer::Administrator,
        Identity::Operator { .. } => {
            let (groups, learning) = (Vec::new(), Learning::default());
            ListViewer::Person { id: UserId::LOCAL, groups, own: false, is_admin: true, can_edit: true, learning }
        }
        Identity::Person(person) if !person.scopes.contains(&Scope::Read) => ListViewer::Public,
        Identity::Person(person) if all && person.role == Role::Admin => ListViewer::Administrator,
        Identity::Person(person) => {
            let (is_admin, can_edit) = (person.role == Role::Admin, person.role != Role::Viewer);
            let (groups, learning) = (person.groups.clone(), person.learning.clone());
            ListViewer::Person { id: person.id, groups, own: all, is_admin, can_edit, learning }
        }
    }
}

/// Returns true if somebody in the first audience is not in the second one, or finds in lists what the second one hides.
pub fn reaches_further(first: (Visibility, &People), second: (Visibility, &People)) -> bool {
    match (first.0, second.0) {
        (_, Visibility::Public)
        | (Visibility::Unlisted | Visibility::Private, Visibility::Unlisted)
        | (Visibility::Internal | Visibility::Private, Visibility::Internal) => false,
        (Visibility::Private, Visibility::Private) => !first.1.are_among(second.1),
        _ => true,
    }
}

/// The facts about a video or a collection that decide who may use it.
struct Rule<'a> {
    visibility: Visibility,
    access: &'a VideoAccess,
    /// True if the caller edits the collection, or the home of the video.
    is_editor: bool,
    /// True if the caller is a member of the collection's course.
    is_enrolled: bool,
    /// `None` if the session of a launch hides it even from its owner.
    owner: Option<UserId>,
    is_withheld: bool,
}

impl<'a> Rule<'a> {
    fn of_collection(identity: &Identity, collection: &'a CollectionRecord, is_withheld: bool) -> Self {
        let CollectionRecord { visibility, access, .. } = collection;
        let is_reached = reaches(identity, collection);
        let is_editor = is_reached && edits(identity, collection);
        let is_enrolled = is_reached && enrolment(identity, collection).is_some();
        let owner = access.owner.filter(|_| is_reached);
        Self { visibility: *visibility, access, is_editor, is_enrolled, owner, is_withheld }
    }

    fn permits(&self, identity: &Identity, action: Action) -> bool {
        let is_open = !self.visibility.is_restricted() && !self.is_withheld;
        let person = match identity {
            Identity::Operator { .. } => return true,
            Identity::Anonymous { .. } => return action == Action::Watch && is_open,
            Identity::Person(person) => person,
        };
        let is_owner = self.owner == Some(person.id) && !person.is_launched_learner();
        let is_admin = person.role == Role::Admin;
        let can_change = person.scopes.contains(&Scope::Manage) && person.role != Role::Viewer;
        let is_in_charge = is_admin || is_owner || self.is_editor;
        match action {
            Action::Watch if is_open || (can_change && is_in_charge) => true,
            Action::Watch => {
                let is_in_audience = (self.visibility == Visibility::Internal && !person.learning.is_outsider)
                    || self.is_enrolled
                    || (person.learning.only.is_none() && is_among(person, &self.access.users, &self.access.groups));
                person.scopes.contains(&Scope::Read) && (is_in_charge || (is_in_audience && !self.is_withheld))
            }
            Action::Manage => can_change && is_in_charge,
            Action::Own => can_change && (is_admin || is_owner),
        }
    }
}

/// Returns true if `identity` owns the collection or is one of its editors, and has the role for that.
fn edits(identity: &Identity, collection: &CollectionRecord) -> bool {
    let Identity::Person(person) = identity else { return false };
    let CollectionRecord { access, editors, .. } = collection;
    person.role != Role::Viewer
        && (access.owner == Some(person.id)
            || is_among(person, &editors.users, &editors.groups)
            || enrolment(identity, collection).is_some_and(|enrolment| enrolment.teaches))
}

fn enrolment<'a>(identity: &'a Identity, collection: &CollectionRecord) -> Option<&'a Enrolment> {
    let Identity::Person(person) = identity else { return None };
    collection.course.as_ref().and_then(|_| person.learning.enrolment(collection.id))
}

fn reaches(identity: &Identity, collection: &CollectionRecord) -> bool {
    !matches!(identity, Identity::Person(person) if !person.learning.reaches(collection.id))
}

fn is_among(person: &Person, users: &[UserId], groups: &[String]) -> bool {
    users.contains(&person.id) || person.groups.iter().any(|group| groups.contains(group))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;
    use triton_metadata::journal::RecordKey;

    use super::*;

    const VISIBILITIES: [Visibility; 4] =
        [Visibility::Public, Visibility::Unlisted, Visibility::Internal, Visibility::Private];

    fn person(role: Role, id: UserId, groups: &[&str], scopes: &[Scope]) -> Identity {
        let (name, groups) = ("x".to_owned(), groups.iter().map(|group| (*group).to_owned()).collect());
        Identity::Person(Arc::new(Person {
            id,
            display_name: name.clone(),
            name,
            role,
            groups,
            scopes: scopes.to_vec(),
            credential: RecordKey::session(id, "x"),
            learning: Learning::default(),
        }))
    }

    /// Every combination of caller, visibility and action. `w` is watch, `m` is manage, `-` is neither.
    #[test]
    fn table_of_permissions() {
        let [owner, friend, other] = [(); 3].map(|()| UserId::generate());
        let all = &Scope::ALL[..];
        let callers = [
            // Public, unlisted, internal, private.
            (Identity::ANYBODY, ["w", "w", "-", "-"]),
            (Identity::Operator { is_signed: true }, ["wm", "wm", "wm", "wm"]),
            (person(Role::Viewer, other, &[], all), ["w", "w", "w", "-"]),
            (person(Role::Viewer, friend, &[], all), ["w", "w", "w", "w"]),
            (person(Role::Viewer, other, &["class 7b"], all), ["w", "w", "w", "w"]),
            (person(Role::Viewer, other, &["class 7a"], all), ["w", "w", "w", "-"]),
            (person(Role::Viewer, owner, &[], all), ["w", "w", "w", "w"]),
            (person(Role::Creator, other, &[], all), ["w", "w", "w", "-"]),
            (person(Role::Creator, friend, &["class 7b"], all), ["w", "w", "w", "w"]),
            (person(Role::Creator, owner, &[], all), ["wm", "wm", "wm", "wm"]),
            (person(Role::Admin, other, &[], all), ["wm", "wm", "wm", "wm"]),
            (person(Role::Admin, other, &[], &[Scope::Read]), ["w", "w", "w", "w"]),
            (person(Role::Admin, other, &[], &[Scope::Upload]), ["w", "w", "-", "-"]),
            (person(Role::Creator, owner, &[], &[Scope::Manage]), ["wm", "wm", "wm", "wm"]),
            (person(Role::Creator, friend, &[], &[Scope::Manage]), ["w", "w", "-", "-"]),
        ];
        for (caller, expected) in callers {
            for (visibility, expected) in VISIBILITIES.into_iter().zip(expected) {
                let video: VideoRecord = serde_json::from_value(json!({
                    "v": 1, "id": "AZkAAAAAcACAAAAAAAAAAQ", "title": "t", "description": "", "visibility": visibility,
                    "state": "ready", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
                    "original": {"len_bytes": 1, "file_name": "a.mp4"},
                    "access": {"owner": owner, "users": [friend], "groups": ["class 7b", "board"]},
                }))
                .unwrap();
                let actions = [(Action::Watch, "w"), (Action::Manage, "m")];
                let found = actions.into_iter().filter(|(action, _)| may(&caller, *action, &video, None));
                let found: String = found.map(|(_, letter)| letter).collect();
                assert_eq!(found, expected.trim_matches('-'), "{caller:?} {visibility:?}");
            }
        }
    }

    #[test]
    fn video_without_owner_belongs_to_the_administrators() {
        let video: VideoRecord = serde_json::from_value(json!({
            "v": 1, "id": "AZkAAAAAcACAAAAAAAAAAQ", "title": "t", "description": "", "visibility": "private",
            "state": "ready", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
            "original": {"len_bytes": 1, "file_name": "a.mp4"},
        }))
        .unwrap();
        let id = UserId::generate();
        assert!(!may(&person(Role::Creator, id, &[], &Scope::ALL), Action::Watch, &video, None));
        assert!(may(&person(Role::Admin, id, &[], &Scope::ALL), Action::Manage, &video, None));
    }
}
