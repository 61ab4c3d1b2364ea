//! Decides what an identity may do with a video or a collection.
//!
//! [`triton_records::audience`] lists who is admitted, and `callers` tells if an admission means the caller. Link previews,
//! `oEmbed` and feeds ask about a visitor without an account. The property tests in `same_rule` compare the decisions with the SQL
//! of lists, the media and the names of an audience. `model` tries sequences of changes.

pub(crate) mod admitted;
mod callers;
#[cfg(test)]
mod model;
mod person_changes;
pub(crate) mod playing;
#[cfg(test)]
mod same_rule;

use std::collections::BTreeSet;

use jiff::Timestamp;
use triton_api::{
    UserId,
    rest::{
        account::{Role, Scope},
        video::Visibility,
    },
};
use triton_metadata::store::{Learning, ListViewer};
use triton_records::{
    CollectionRecord, People, StreamRecord, VideoRecord, Within,
    audience::{self, Action, Admission, Memberships, Use, Via},
};

use self::callers::permits;
use crate::Identity;

/// Returns true if `identity` may see the video, and it is not deleted.
pub fn is_visible<'a>(identity: &Identity, video: &VideoRecord, within: impl Into<Within<'a>>, now: Timestamp) -> bool {
    video.deleted_at.is_none() && may(identity, Action::Watch, video, within, now)
}

/// Returns true if `identity` may do this with the video. Without its collections, only the video's own audience counts.
/// Ignores `deleted_at`; use [`is_visible`] to hide deleted videos.
pub fn may<'a>(
    identity: &Identity,
    action: Action,
    video: &VideoRecord,
    within: impl Into<Within<'a>>,
    now: Timestamp,
) -> bool {
    permits(identity, action, audience::of_video(video, within.into()), now)
}

/// The time at which the end of the video or of a collection takes the right to watch from `identity`.
pub fn watching_ends_at(
    identity: &Identity,
    video: &VideoRecord,
    within: Within<'_>,
    now: Timestamp,
) -> Option<Timestamp> {
    let admissions = || audience::of_video(video, within);
    let ends: BTreeSet<Timestamp> = admissions().filter_map(|one| one.times().until).collect();
    ends.into_iter().find(|end| *end > now && !permits(identity, Action::Watch, admissions(), *end))
}

/// Returns true if the loan to this collection lets `identity` watch the video, whatever other rights they have.
pub fn may_borrowed(identity: &Identity, video: &VideoRecord, borrower: &CollectionRecord, now: Timestamp) -> bool {
    admits_borrowed(identity, video, borrower, |_| true, now)
}

/// Returns true if `identity` has handed in the video, and so reads its feedback. This outlasts their right to watch it.
pub fn gets_feedback(identity: &Identity, video: &VideoRecord) -> bool {
    let Some(sender) = video.hand_in.as_ref().and_then(|hand_in| hand_in.sender) else { return false };
    let admission = Admission::of_sender(sender, video.collection);
    video.deleted_at.is_none() && !video.needs_review && callers::admits(&admission, identity, Action::Watch)
}

/// Returns true if `identity` is in the audience of a discussion: that of a collection, or else the video's own.
///
/// Comments have names. So an open video is no reason for a person who does not count as "Everyone with an account".
pub fn may_discuss(
    identity: &Identity,
    video: &VideoRecord,
    home: Option<&CollectionRecord>,
    collection: Option<&CollectionRecord>,
    now: Timestamp,
) -> bool {
    let is_outsider = matches!(identity, Identity::Person(person) if person.learning.is_outsider);
    let counts = |one: &Admission<'_>| !(is_outsider && one.who.is_open());
    let Some(collection) = collection else {
        let own = audience::of_video(video, Within::default()).filter(|one| one.via == Via::Own);
        return permits(identity, Action::Watch, own.filter(counts), now);
    };
    if video.loan_to(collection.id).is_some() {
        return admits_borrowed(identity, video, collection, counts, now);
    }
    permits(identity, Action::Watch, audience::of_collection(collection).filter(counts), now)
        && (!video.is_withheld(now) || may(identity, Action::Manage, video, home, now))
}

fn admits_borrowed(
    identity: &Identity,
    video: &VideoRecord,
    borrower: &CollectionRecord,
    counts: impl Fn(&Admission<'_>) -> bool,
    now: Timestamp,
) -> bool {
    // Administrators need no admission, but they borrow only what others could.
    if video.loan_to(borrower.id).is_none() || video.is_withheld(now) {
        return false;
    }
    let lent = audience::of_video(video, Within::loan_to(borrower)).filter(|one| one.via == Via::Loan(borrower.id));
    permits(identity, Action::Watch, lent.filter(counts), now)
}

/// Returns true if `identity` may lend the video to this collection. A loan ends when its lender no longer may.
pub fn may_lend(
    identity: &Identity,
    video: &VideoRecord,
    home: Option<&CollectionRecord>,
    borrower: &CollectionRecord,
    now: Timestamp,
) -> bool {
    may(identity, Action::Manage, video, home, now) && may_collection(identity, Action::Manage, borrower, now)
}

/// Returns true if `identity` may download the original.
pub fn may_download<'a>(
    identity: &Identity,
    video: &VideoRecord,
    within: impl Into<Within<'a>>,
    now: Timestamp,
) -> bool {
    let action = if video.downloads_off { Action::Manage } else { Action::Watch };
    permits(identity, action, audience::for_use(Use::Download, video, within.into()), now)
}

/// Returns true if a list or a notice may lead `identity` to the video, provided that they know these collections.
pub fn may_find<'a>(identity: &Identity, video: &VideoRecord, within: impl Into<Within<'a>>, now: Timestamp) -> bool {
    permits(identity, Action::Watch, audience::for_use(Use::Find, video, within.into()), now)
}

/// Returns true if `identity` may do this with the collection itself.
pub fn may_collection(identity: &Identity, action: Action, collection: &CollectionRecord, now: Timestamp) -> bool {
    permits(identity, action, audience::of_collection(collection), now)
}

/// Returns true if `identity` may watch the collection even after its end, and its loans before their start.
pub fn is_in_charge_of(identity: &Identity, collection: &CollectionRecord, now: Timestamp) -> bool {
    let in_charge = audience::of_collection(collection).filter(|one| one.who.is_in_charge());
    permits(identity, Action::Watch, in_charge, now)
}

/// Returns true if `identity` may change the stream, its key and its links. The editors of its collection may not, because
/// its broadcasts are uploads of its owner.
pub fn may_manage_stream(identity: &Identity, stream: &StreamRecord, now: Timestamp) -> bool {
    may(identity, Action::Own, &stream.as_video(now), None, now)
}

/// Returns true if `identity` may upload into the collection. An API token needs only the scope `upload` for that.
pub fn may_upload_into(identity: &Identity, collection: &CollectionRecord) -> bool {
    let is_in_charge = match identity {
        Identity::Person(person) if person.role != Role::Admin => {
            let mut managers = audience::of_collection(collection).filter(|one| one.right >= Action::Manage);
            person.role != Role::Viewer && managers.any(|one| callers::means(&one, person))
        }
        _ => true,
    };
    identity.require_upload().is_ok() && is_in_charge
}

/// Returns true if `identity` finds the collection in lists, or manages it. Others learn of it only from its address.
pub fn finds(identity: &Identity, collection: &CollectionRecord, now: Timestamp) -> bool {
    let action = if collection.visibility == Visibility::Unlisted { Action::Manage } else { Action::Watch };
    may_collection(identity, action, collection, now)
}

/// Returns true if an answer may tell `identity` the id of the collection. That of an unlisted one opens all its videos.
pub fn may_know_id(identity: &Identity, collection: &CollectionRecord, now: Timestamp) -> bool {
    collection.visibility != Visibility::Unlisted || finds(identity, collection, now)
}

/// The filter for the lists of `identity`. With `all`, they also contain the unlisted and private videos that
/// `identity` may watch as their owner, as an editor of their home or as an administrator.
pub fn list_viewer(identity: &Identity, all: bool) -> ListViewer {
    match identity {
        Identity::Anonymous { .. } => ListViewer::Public,
        Identity::Operator { .. } if all => ListViewer::Administrator,
        Identity::Operator { .. } => ListViewer::Person {
            id: UserId::LOCAL,
            groups: Vec::new(),
            own: false,
            is_admin: true,
            can_edit: true,
            learning: Learning::default(),
            memberships: Memberships::default(),
        },
        Identity::Person(person) if !person.scopes.contains(&Scope::Read) => ListViewer::Public,
        Identity::Person(person) if all && person.role == Role::Admin => ListViewer::Administrator,
        Identity::Person(person) => {
            let (is_admin, can_edit) = (person.role == Role::Admin, person.role != Role::Viewer);
            let (groups, learning) = (person.groups.clone(), person.learning.clone());
            let memberships = person.memberships.clone();
            ListViewer::Person { id: person.id, groups, own: all, is_admin, can_edit, learning, memberships }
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

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::json;
    use triton_records::RecordKey;

    use super::*;
    use crate::Person;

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
            memberships: Memberships::default(),
            access_epoch: 0,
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
                let found =
                    actions.into_iter().filter(|(action, _)| may(&caller, *action, &video, None, Timestamp::now()));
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
        assert!(!may(&person(Role::Creator, id, &[], &Scope::ALL), Action::Watch, &video, None, Timestamp::now()));
        assert!(may(&person(Role::Admin, id, &[], &Scope::ALL), Action::Manage, &video, None, Timestamp::now()));
    }
}
