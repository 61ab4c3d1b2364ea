//! Derives notices from the difference between two records of a video or a collection. It performs no I/O.

use jiff::{SignedDuration, Timestamp};
use triton_api::{
    UserId,
    rest::video::{VideoState, Visibility},
};
use triton_records::{
    CollectionRecord, LinkRecord, NoticeEntry, NoticeKind, Recipient, VideoRecord, Within,
    audience::{self, Admission, Principal, Use},
};

/// The time before a due date at which the audience is told.
const DUE_WARNING: SignedDuration = SignedDuration::from_hours(3 * 24);
/// The times before a deletion at which the editors are told.
const DELETION_WARNINGS: [SignedDuration; 2] =
    [SignedDuration::from_hours(30 * 24), SignedDuration::from_hours(3 * 24)];

/// The notices of a change of a video. `by` is the person who has edited it.
pub(crate) fn of_video(
    before: Option<&VideoRecord>,
    after: &VideoRecord,
    by: Option<UserId>,
    now: Timestamp,
) -> Vec<NoticeEntry> {
    if after.is_taken_down && before.is_some_and(|before| !before.is_taken_down) {
        let notice = NoticeEntry::new(NoticeKind::Takedown, Recipient::owner_of(after), now);
        return vec![NoticeEntry { videos: vec![after.id], ..notice }];
    }
    if is_no_news(before, after) {
        return Vec::new();
    }
    let reached = before.map_or_default(|before| reach(before, now));
    let about =
        |kind, to: Option<Recipient<'_>>| NoticeEntry { videos: vec![after.id], ..NoticeEntry::new(kind, to, now) };
    let mut notices: Vec<NoticeEntry> = Vec::new();
    let audiences = if is_moving_in(before, after, now) { Vec::new() } else { reach(after, now) };
    for (recipient, start) in audiences {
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
    if began(|video| video.has_lasting_loss()) {
        notices.push(NoticeEntry {
            videos: vec![after.id],
            ..NoticeEntry::new(NoticeKind::Lost, Recipient::owner_of(after), now)
        });
    } else if began(|video| video.state == VideoState::Failed) {
        let to = Recipient::owner_of(after).into_iter().chain(after.watching_sender().map(Recipient::Person));
        notices.push(NoticeEntry { videos: vec![after.id], ..NoticeEntry::new(NoticeKind::Failed, to, now) });
    }
    notices
}

/// The owner of the video's channel, and the notice for its followers, if the video has begun to play or has a new time of
/// publication. Readers who do not find the video do not get the notice.
pub(crate) fn for_followers(
    before: Option<&VideoRecord>,
    after: &VideoRecord,
    now: Timestamp,
) -> Option<(UserId, NoticeEntry)> {
    let start = |video: &VideoRecord| is_offered(video, now).then(|| video.own_debut().at);
    let is_new = start(after).is_some() && before.and_then(start) < start(after);
    let is_earlier =
        before.and_then(start).is_some_and(|former| former > now && start(after).is_some_and(|at| at < former));
    let is_repeated = before.is_some_and(|before| is_shown_again(before, after, now));
    if !(is_new || is_earlier) || is_repeated || is_no_news(before, after) || is_moving_in(before, after, now) {
        return None;
    }
    let owner = after.channel_owner()?;
    let kind = if after.is_on_air() { NoticeKind::Broadcast } else { NoticeKind::NewVideo };
    let deadline = after.available_from.filter(|start| *start > now);
    let notice = NoticeEntry::new(kind, [Recipient::Followers(owner)], deadline.unwrap_or(now));
    Some((owner, NoticeEntry { videos: vec![after.id], channel: Some(owner), deadline, ..notice }))
}

/// Returns true if a video that has had its audience returns to it, or only gets another start in the past.
fn is_shown_again(before: &VideoRecord, after: &VideoRecord, now: Timestamp) -> bool {
    let former = before.own_debut();
    let was_shown = before.debut.is_some() || (is_offered(before, now) && before.has_started(now));
    let is_wider = after.debut.is_some_and(|debut| debut.breadth > former.breadth);
    before.published.is_some() && was_shown && after.has_started(now) && !is_wider
}

/// Returns true for the upload of a new file, and for a video that returns from the trash or a backup.
fn is_no_news(before: Option<&VideoRecord>, after: &VideoRecord) -> bool {
    after.replaces.is_some() || before.is_some_and(|before| before.deleted_at.is_some() || before.is_being_restored())
}

/// A library that moves in is no news to its audience.
fn is_moving_in(before: Option<&VideoRecord>, after: &VideoRecord, now: Timestamp) -> bool {
    after.import.is_some() && after.is_left_to_import(now) && before.is_some_and(|before| before.published.is_none())
}

/// Returns true if the video plays for its audience, now or from its start.
fn is_offered(video: &VideoRecord, now: Timestamp) -> bool {
    let plays = video.published.is_some() || video.is_on_air();
    plays && !video.awaits_release() && video.deleted_at.is_none() && video.available_until.is_none_or(|end| end > now)
}

/// The audiences that can play a video, each with the time from which they can.
fn reach(video: &VideoRecord, now: Timestamp) -> Vec<(Recipient<'_>, Timestamp)> {
    if !is_offered(video, now) {
        return Vec::new();
    }
    let start = |one: Admission<'_>| one.times().from.unwrap_or(Timestamp::UNIX_EPOCH);
    // A learner gets a picked video by opening it, so it is no news then.
    let is_picked = |one: &Admission<'_>| one.via.collection().is_some_and(|id| video.needs_launch_in(id));
    let admissions = audience::for_use(Use::Find, video, Within::default());
    let admissions = admissions.filter(|one| !one.waits(now) && !is_picked(one));
    admissions.filter_map(|one| Some((recipient(video.visibility, one.who)?, start(one)))).collect()
}

/// The recipient for viewers who learn of new things. Shares count only while they are the reason for watching.
fn recipient(visibility: Visibility, who: Principal<'_>) -> Option<Recipient<'_>> {
    match who {
        Principal::Person(id) if visibility == Visibility::Private => Some(Recipient::Person(id)),
        Principal::Group(name) if visibility == Visibility::Private => Some(Recipient::Group(name)),
        Principal::AudienceOf(id) => Some(Recipient::Audience(id)),
        _ => None,
    }
}

/// The notices of a change of a collection.
pub(crate) fn of_collection(
    before: &CollectionRecord,
    after: &CollectionRecord,
    by: Option<UserId>,
    now: Timestamp,
) -> Vec<NoticeEntry> {
    fn members(collection: &CollectionRecord) -> Vec<Recipient<'_>> {
        let member = |who| match who {
            Principal::Owner(id) | Principal::Editor(id) => Some(Recipient::Person(id)),
            Principal::EditorGroup(name) => Some(Recipient::Group(name)),
            viewer => recipient(collection.visibility, viewer),
        };
        audience::of_collection(collection).filter_map(|one| member(one.who)).collect()
    }
    let collection = Some(after.id);
    let former = members(before);
    let added = members(after).into_iter().filter(|member| !former.contains(member));
    let mut notices = vec![NoticeEntry { by, collection, ..NoticeEntry::new(NoticeKind::Shared, added, now) }];
    let mut warn = |kind, to, deadline: Timestamp, ahead: SignedDuration| {
        let at = (deadline - ahead).max(now);
        notices.push(NoticeEntry { at, collection, deadline: Some(deadline), ..NoticeEntry::new(kind, [to], now) });
    };
    if let Some(due_at) = after.due_at.filter(|due_at| after.due_at != before.due_at && *due_at > now) {
        warn(NoticeKind::Due, Recipient::Audience(after.id), due_at, DUE_WARNING);
    }
    if let Some(time) = after.deletion_time().filter(|_| after.delete_on != before.delete_on) {
        for ahead in DELETION_WARNINGS {
            warn(NoticeKind::Deletion, Recipient::Managers(after.id), time, ahead);
        }
    }
    notices
}

/// The notices of a new or changed assignment. `before` still has its former state.
pub(crate) fn of_assignment(
    before: &CollectionRecord,
    link: &LinkRecord,
    by: Option<UserId>,
    now: Timestamp,
) -> Vec<NoticeEntry> {
    let is_announced = |link: &LinkRecord| link.is_listed && link.is_live(now);
    let former = before.assignment(link.id).filter(|former| is_announced(former));
    if !is_announced(link) || former.is_some_and(|former| former.expires_at == link.expires_at) {
        return Vec::new();
    }
    let about = |kind| NoticeEntry {
        collection: Some(before.id),
        assignment: Some(link.id),
        ..NoticeEntry::new(kind, [Recipient::Audience(before.id)], now)
    };
    let is_new = former.is_none();
    let mut notices = Vec::from_iter(is_new.then(|| NoticeEntry { by, ..about(NoticeKind::Assignment) }));
    // The first notice has the date, so a warning in the same moment would only repeat it.
    if let Some(at) = link.expires_at.map(|date| date - DUE_WARNING)
        && (at > now || !is_new)
    {
        notices.push(NoticeEntry { at: at.max(now), deadline: link.expires_at, ..about(NoticeKind::AssignmentDue) });
    }
    notices
}
