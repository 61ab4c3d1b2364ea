//! Derives notices from the difference between two records of a video or a collection. It performs no I/O.

use jiff::{SignedDuration, Timestamp};
use triton_api::{
    UserId, clock,
    rest::video::{VideoState, Visibility},
};
use triton_metadata::records::{CollectionRecord, NoticeEntry, NoticeKind, Recipient, VideoAccess, VideoRecord};

use crate::library::collections::deletion_day;

/// The time before a due date at which the audience is told.
const DUE_WARNING: SignedDuration = SignedDuration::from_hours(3 * 24);
/// The times before a deletion at which the editors are told.
const DELETION_WARNINGS: [SignedDuration; 2] =
    [SignedDuration::from_hours(30 * 24), SignedDuration::from_hours(3 * 24)];

/// The notices of a change of a video. `by` is the person who has edited it.
pub(crate) fn of_video(before: Option<&VideoRecord>, after: &VideoRecord, by: Option<UserId>) -> Vec<NoticeEntry> {
    if after.replaces.is_some()
        || before.is_some_and(|before| before.deleted_at.is_some() || before.is_being_restored())
    {
        return Vec::new();
    }
    let (now, reached) = (clock::now(), before.map(reach).unwrap_or_default());
    let about = |kind, to: Option<Recipient<'_>>| NoticeEntry { videos: vec![after.id], ..NoticeEntry::new(kind, to) };
    let mut notices: Vec<NoticeEntry> = Vec::new();
    for (recipient, start) in reach(after) {
        if reached.iter().any(|(known, former)| *known == recipient && (*former <= now || *former == start)) {
            continue;
        }
        let (at, deadline, by) = (start.max(now), Some(start).filter(|start| *start > now), by.or(after.access.owner));
        let (kind, collection) = match recipient {
            Recipient::Audience(id) => (NoticeKind::NewVideo, Some(id)),
            _ => (NoticeKind::Shared, None),
        };
        let kind = if after.is_on_air() { NoticeKind::Broadcast } else { kind };
        match notices.last_mut().filter(|last| collection.is_none() && last.collection.is_none()) {
            Some(last) => last.to.push(recipient.to_string()),
            None => notices.push(NoticeEntry { at, deadline, by, collection, ..about(kind, Some(recipient)) }),
        }
    }
    let began = |holds: fn(&VideoRecord) -> bool| holds(after) && !before.is_some_and(holds);
    if began(|video| video.hand_in.is_some() && video.check_received().is_ok()) {
        let (collection, by) = (after.collection, after.hand_in.as_ref().and_then(|hand_in| hand_in.sender));
        notices.push(NoticeEntry { collection, by, ..about(NoticeKind::HandIn, collection.map(Recipient::Managers)) });
    }
    if began(|video| video.state == VideoState::Failed) {
        let mut failed =
            about(NoticeKind::Failed, Some(after.access.owner.map_or(Recipient::Administrators, Recipient::Person)));
        failed.to.extend(after.watching_sender().map(|id| Recipient::Person(id).to_string()));
        notices.push(failed);
    }
    notices
}

/// The audiences that can play a video, each with the time from which they can.
fn reach(video: &VideoRecord) -> Vec<(Recipient<'_>, Timestamp)> {
    let plays = video.published.is_some() || video.is_on_air();
    if !plays
        || video.awaits_release()
        || video.deleted_at.is_some()
        || video.available_until.is_some_and(|end| end <= clock::now())
    {
        return Vec::new();
    }
    let start = video.available_from.unwrap_or(Timestamp::UNIX_EPOCH);
    let own = named(video.visibility, &video.access).into_iter().chain(video.collection.map(Recipient::Audience));
    let lent = video
        .loans
        .iter()
        .map(|loan| (Recipient::Audience(loan.collection), loan.available_from.unwrap_or(start).max(start)));
    own.map(|recipient| (recipient, start)).chain(lent).collect()
}

/// The people and groups with whom something private is shared.
fn named(visibility: Visibility, access: &VideoAccess) -> Vec<Recipient<'_>> {
    let people = access.users.iter().copied().map(Recipient::Person);
    let all = people.chain(access.groups.iter().map(|group| Recipient::Group(group)));
    all.filter(|_| visibility == Visibility::Private).collect()
}

/// The notices of a change of a collection.
pub(crate) fn of_collection(
    before: &CollectionRecord,
    after: &CollectionRecord,
    by: Option<UserId>,
) -> Vec<NoticeEntry> {
    fn members(collection: &CollectionRecord) -> Vec<Recipient<'_>> {
        let mut members = named(collection.visibility, &collection.access);
        members.extend(collection.editors.users.iter().chain(&collection.access.owner).copied().map(Recipient::Person));
        members.extend(collection.editors.groups.iter().map(|group| Recipient::Group(group)));
        members
    }
    let (now, collection, former) = (clock::now(), Some(after.id), members(before));
    let added = members(after).into_iter().filter(|member| !former.contains(member));
    let mut notices = vec![NoticeEntry { by, collection, ..NoticeEntry::new(NoticeKind::Shared, added) }];
    let mut warn = |kind, to, deadline: Timestamp, ahead: SignedDuration| {
        let at = (deadline - ahead).max(now);
        notices.push(NoticeEntry { at, collection, deadline: Some(deadline), ..NoticeEntry::new(kind, [to]) });
    };
    if let Some(due_at) = after.due_at.filter(|due_at| after.due_at != before.due_at && *due_at > now) {
        warn(NoticeKind::Due, Recipient::Audience(after.id), due_at, DUE_WARNING);
    }
    if let Some(time) = deletion_day::time_of(after).filter(|_| after.delete_on != before.delete_on) {
        for ahead in DELETION_WARNINGS {
            warn(NoticeKind::Deletion, Recipient::Managers(after.id), time, ahead);
        }
    }
    notices
}
