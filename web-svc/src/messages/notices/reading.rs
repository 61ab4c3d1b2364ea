//! Finds the notices of a person, checks their rights, and joins equal notices.

use std::collections::{HashMap, HashSet};

use jiff::{Timestamp, civil::Date, tz::TimeZone};
use triton_accounts::{Action, Identity, list_viewer, may, may_borrowed, may_collection, may_find};
use triton_api::{
    CollectionId, CommentId, LinkId, UserId, VideoId,
    rest::{
        channel::ChannelName,
        notice::{NOTICES_MAX, Notice},
        video::VideoState,
    },
};
use triton_http::ApiError;
use triton_metadata::store::{NoticeMark, NoticeReader, NoticeWindow, VideoListing};
use triton_records::{
    CollectionRecord, EntriesRecord, NOTICES_KEPT_FOR, NoticeEntry, NoticeKind, VideoRecord, Within, audience,
};

use super::{texts, warnings};
use crate::{
    base::catalogue::Catalogue,
    library::{channels, collections::entries, links::hand_ins},
    messages::Messages,
    teaching::{comments, statistics::attendance::own_progress},
};

/// The number of videos and comments that one list looks at.
const SUBJECTS_MAX: u32 = 500;
const EXCERPT_CHARS_MAX: usize = 200;

/// The notices under the bell.
pub(super) async fn current(
    app: &Messages,
    caller: &Identity,
    only_unread: bool,
    catalogue: &Catalogue,
) -> Result<Vec<Notice>, ApiError> {
    let (now, Some(person)) = (app.now(), caller.viewer_id()) else { return Ok(Vec::new()) };
    let read_at = entries::saved_by(app, person).await?.notices_read_at.filter(|_| only_unread);
    let floor = (now - NOTICES_KEPT_FOR).max(read_at.unwrap_or(Timestamp::UNIX_EPOCH));
    let window =
        NoticeWindow { floor, after: None, until: NoticeMark { revision: i64::MAX, at: now }, kinds: Vec::new() };
    within(app, caller, &window, catalogue).await
}

/// The notices of a window that the caller may see now, the newest first.
pub(crate) async fn within(
    app: &Messages,
    caller: &Identity,
    window: &NoticeWindow,
    catalogue: &Catalogue,
) -> Result<Vec<Notice>, ApiError> {
    let Some(id) = caller.viewer_id() else { return Ok(Vec::new()) };
    let (saved, user) = (entries::saved_by(app, id).await?, app.accounts.user(id).await?);
    let groups = user.as_ref().map_or_default(|user| user.groups.as_slice());
    let courses = user.as_ref().map_or_default(|user| user.courses.as_slice());
    let names = [groups, &app.accounts.former_names(groups).await?].concat();
    let viewer = &list_viewer(caller, false);
    let reader = NoticeReader { id, groups: &names, courses, saved: &saved, is_admin: caller.is_admin(), viewer };
    let floor = user.as_ref().map_or(window.floor, |user| user.created_at.max(window.floor));
    let found = app.store.notices_for(reader, &NoticeWindow { floor, ..window.clone() }, SUBJECTS_MAX).await?;
    let mut list = List {
        app,
        caller,
        id,
        groups,
        saved: &saved,
        collections: HashMap::new(),
        notices: Vec::new(),
        seen: HashSet::new(),
        done: None,
    };
    let mut subjects = Vec::new();
    for entry in found.iter().filter(|entry| entry.by != Some(id)) {
        subjects.extend(entry.videos.iter().rev().map(|video| (entry, Some(*video))));
        subjects.extend(entry.videos.is_empty().then_some((entry, None)));
    }
    for (entry, video) in subjects.into_iter().take(SUBJECTS_MAX as usize) {
        let is_unread =
            saved.notices_read_at.is_none_or(|read_at| entry.at.as_millisecond() > read_at.as_millisecond());
        Box::pin(list.add(entry, video, is_unread)).await?;
    }
    let finish = |(topic, mut notice): (Topic, Notice)| {
        notice.path = texts::path(topic.kind, &notice);
        notice.text = texts::sentence(topic.kind, &notice, catalogue, app.now());
        notice
    };
    Ok(list.notices.into_iter().take(NOTICES_MAX).map(finish).collect())
}

/// Notices with the same topic become one.
#[derive(Clone, PartialEq, Eq)]
struct Topic {
    kind: NoticeKind,
    collection: Option<CollectionId>,
    channel: Option<UserId>,
    /// Set if only notices about the same video belong together.
    video: Option<VideoId>,
    finding: Option<String>,
    day: Date,
    is_unread: bool,
}

/// Something that the list mentions only once, although it may have been announced twice.
type Subject = (
    NoticeKind,
    Option<CollectionId>,
    Option<UserId>,
    Option<VideoId>,
    Option<CommentId>,
    Option<LinkId>,
    Option<Timestamp>,
    Option<String>,
);

struct List<'a> {
    app: &'a Messages,
    caller: &'a Identity,
    id: UserId,
    groups: &'a [String],
    saved: &'a EntriesRecord,
    /// `None` for those that the caller may not watch.
    collections: HashMap<CollectionId, Option<CollectionRecord>>,
    notices: Vec<(Topic, Notice)>,
    seen: HashSet<Subject>,
    /// The assignments for which the caller has handed in. The first notice that needs them reads them.
    done: Option<HashSet<LinkId>>,
}

impl List<'_> {
    async fn add(&mut self, entry: &NoticeEntry, video: Option<VideoId>, is_unread: bool) -> Result<(), ApiError> {
        if !self.seen.insert((
            entry.kind,
            entry.collection,
            entry.channel,
            video,
            entry.comment,
            entry.assignment,
            entry.deadline,
            entry.finding.clone(),
        )) {
            return Ok(());
        }
        let Some((kind, notice)) = self.checked(entry, video).await? else { return Ok(()) };
        let is_of_one_video =
            matches!(kind, NoticeKind::Broadcast | NoticeKind::Question | NoticeKind::Reply | NoticeKind::Feedback);
        let topic = Topic {
            kind,
            collection: entry.collection,
            channel: entry.channel,
            video: video.filter(|_| is_of_one_video),
            finding: entry.finding.clone(),
            day: TimeZone::UTC.to_datetime(entry.at).date(),
            is_unread,
        };
        if let Some((_, same)) = self.notices.iter_mut().find(|(known, _)| *known == topic) {
            same.count += 1;
            if entry.assignment.is_some() {
                same.deadline = same.deadline.min(notice.deadline);
            }
            return Ok(());
        }
        let by = match entry.by {
            Some(id) => self.app.accounts.user(id).await?.map(|user| user.display_name),
            None => None,
        };
        let kind = serde_json::json!(kind).as_str().unwrap_or_default().to_owned();
        self.notices.push((topic, Notice { kind, unread: is_unread, by: notice.by.or(by), ..notice }));
        Ok(())
    }

    /// The notice, if it still holds and the caller may see it.
    async fn checked(
        &mut self,
        entry: &NoticeEntry,
        video: Option<VideoId>,
    ) -> Result<Option<(NoticeKind, Notice)>, ApiError> {
        if matches!(entry.kind, NoticeKind::Report | NoticeKind::AccountRequest) {
            return Ok(self.of_moderation(entry).await?.map(|notice| (entry.kind, notice)));
        }
        let mut collection = None;
        if let Some(id) = entry.collection {
            collection = self.collection(id).await?;
            // The sender of a hand-in reads its feedback without being in the audience.
            if collection.is_none() && entry.comment.is_none() {
                return Ok(None);
            }
        }
        if let Some((id, collection)) = entry.assignment.zip(collection.as_ref()) {
            return Ok(self.of_assignment(entry, collection, id).await?.map(|notice| (entry.kind, notice)));
        }
        let mut notice = texts::blank(entry, collection.as_ref());
        let Some(id) = video else {
            if let Some(code) = entry.finding.as_ref().filter(|_| self.caller.is_admin()) {
                notice.finding = warnings::current(self.app, code).await?;
            }
            let holds = match &collection {
                Some(one) => self.holds_for_collection(entry, one) && !self.is_done(entry.kind, one).await?,
                None => notice.finding.is_some(),
            };
            return Ok(holds.then_some((entry.kind, notice)));
        };
        let video = self.app.store.video(id).await?.map(|video| video.value);
        let is_takedown = entry.kind == NoticeKind::Takedown;
        let Some(video) = video.filter(|video| video.deleted_at.is_none() || is_takedown) else { return Ok(None) };
        (notice.video_id, notice.video_title) = (Some(id), Some(video.title.clone()));
        if let Some(comment) = entry.comment {
            let Some(text) = comments::readable_text(self.app, self.caller, &video, entry.collection, comment).await?
            else {
                return Ok(None);
            };
            notice.excerpt = Some(excerpt(&text));
            return Ok(Some((entry.kind, notice)));
        }
        // A video that was released earlier has had its notice.
        let of_loan = entry.collection.and_then(|id| video.loan_to(id)?.available_from);
        if notice.deadline.take().is_some_and(|start| Some(start) != video.available_from.max(of_loan)) {
            return Ok(None);
        }
        if let Some(owner) = entry.channel {
            let kind = if video.is_on_air() { entry.kind } else { NoticeKind::NewVideo };
            notice.channel = self.channel_with(&video, owner).await?;
            return Ok(notice.channel.is_some().then_some((kind, notice)));
        }
        let kind = match entry.kind {
            NoticeKind::Broadcast if !video.is_on_air() && collection.is_some() => NoticeKind::NewVideo,
            NoticeKind::Broadcast if !video.is_on_air() => NoticeKind::Shared,
            kind => kind,
        };
        notice.by =
            video.hand_in.as_ref().filter(|_| kind == NoticeKind::HandIn).and_then(|hand_in| hand_in.from.clone());
        Ok(self.holds_for_video(kind, &video, collection.as_ref()).await?.then_some((kind, notice)))
    }

    /// The channel, if the caller finds the video in it. Followers of the video's home have the notice of that.
    async fn channel_with(&self, video: &VideoRecord, owner: UserId) -> Result<Option<ChannelName>, ApiError> {
        let is_announced_at_home = video.collection.is_some_and(|home| self.saved.pinned.contains(&home));
        if is_announced_at_home || owner == self.id || video.is_withheld(self.app.now()) {
            return Ok(None);
        }
        let listing = VideoListing {
            viewer: list_viewer(self.caller, false),
            among: Some(vec![video.id]),
            channel: Some(owner),
            limit: 1,
            ..VideoListing::default()
        };
        let is_found = !self.app.store.videos(&listing).await?.is_empty();
        let channel = channels::of_owner(self.app, is_found.then_some(owner)).await?;
        let followed = channel.filter(|channel| self.saved.follows.iter().any(|follow| follow.is_of(channel)));
        Ok(followed.map(|channel| channel.view()))
    }

    /// One notice counts all reports, or all requests for accounts, that are still open.
    async fn of_moderation(&self, entry: &NoticeEntry) -> Result<Option<Notice>, ApiError> {
        let count = match entry.kind {
            _ if !self.caller.is_admin() => 0,
            NoticeKind::Report => self.app.store.open_reports().await?.len(),
            _ => self.app.accounts.account_requests().await?.len(),
        };
        Ok((count > 0).then(|| Notice { count, ..texts::blank(entry, None) }))
    }

    /// The notices of an assignment last while the caller can hand in, and has not done so.
    async fn of_assignment(
        &mut self,
        entry: &NoticeEntry,
        collection: &CollectionRecord,
        id: LinkId,
    ) -> Result<Option<Notice>, ApiError> {
        let Some(link) = collection.assignment(id) else { return Ok(None) };
        if self.done.is_none() {
            self.done = Some(hand_ins::done_by(self.app, self.caller).await?);
        }
        let holds = entry.kind != NoticeKind::Unknown
            && collection.shows_assignment(link, self.app.now())
            && entry.deadline.is_none_or(|date| link.expires_at == Some(date))
            && self.done.as_ref().is_some_and(|done| !done.contains(&id))
            && hand_ins::finds_links(self.caller, collection, self.app.now())
            && !may_collection(self.caller, Action::Manage, collection, self.app.now());
        Ok(holds.then(|| Notice {
            assignment: Some(collection.title_of_assignment(link).to_owned()),
            path: hand_ins::page_path(link),
            deadline: link.expires_at,
            ..texts::blank(entry, Some(collection))
        }))
    }

    async fn holds_for_video(
        &self,
        kind: NoticeKind,
        video: &VideoRecord,
        collection: Option<&CollectionRecord>,
    ) -> Result<bool, ApiError> {
        let is_at_home = collection.is_some_and(|collection| video.collection == Some(collection.id));
        Ok(match (kind, collection) {
            (NoticeKind::HandIn, _) => {
                is_at_home && may(self.caller, Action::Manage, video, collection, self.app.now())
            }
            (NoticeKind::Takedown, _) => {
                let home = self.app.store.home_of(video).await?;
                video.is_taken_down && may(self.caller, Action::Manage, video, home.as_ref(), self.app.now())
            }
            (NoticeKind::Lost, _) => {
                let home = self.app.store.home_of(video).await?;
                video.has_lasting_loss() && may(self.caller, Action::Watch, video, home.as_ref(), self.app.now())
            }
            (NoticeKind::Failed, _) => {
                let home = self.app.store.home_of(video).await?;
                video.state == VideoState::Failed
                    && may(self.caller, Action::Watch, video, home.as_ref(), self.app.now())
            }
            (NoticeKind::NewVideo | NoticeKind::Broadcast, Some(collection)) => {
                let is_shown =
                    audience::of_viewers(video, collection.id).is_some_and(|one| one.holds_at(self.app.now()));
                let is_admitted_at_home =
                    is_at_home && is_shown && may(self.caller, Action::Watch, video, Some(collection), self.app.now());
                let admits = is_admitted_at_home || may_borrowed(self.caller, video, collection, self.app.now());
                admits
                    && !collection.is_archived
                    && may_find(self.caller, video, Within::only(collection), self.app.now())
            }
            (NoticeKind::Shared | NoticeKind::Broadcast, None) => {
                self.is_among(&video.access.users, &video.access.groups)
                    && may(self.caller, Action::Watch, video, None, self.app.now())
                    && (video.only_viewers().is_none() || may_find(self.caller, video, None, self.app.now()))
            }
            _ => false,
        })
    }

    fn holds_for_collection(&self, entry: &NoticeEntry, collection: &CollectionRecord) -> bool {
        let CollectionRecord { access, editors, .. } = collection;
        let manages = may_collection(self.caller, Action::Manage, collection, self.app.now());
        let is_ahead =
            |time: Option<Timestamp>| time == entry.deadline && time.is_some_and(|time| time > self.app.now());
        match entry.kind {
            NoticeKind::Shared => {
                let is_named =
                    self.is_among(&access.users, &access.groups) || self.is_among(&editors.users, &editors.groups);
                !collection.is_archived && (is_named || access.owner == Some(self.id))
            }
            NoticeKind::Due => is_ahead(collection.due_at) && !collection.is_archived && !manages,
            NoticeKind::Reminder => !collection.is_archived,
            NoticeKind::Deletion => is_ahead(collection.deletion_time()) && manages,
            _ => false,
        }
    }

    /// Returns true if the notice asks the caller to watch a collection that they have finished.
    async fn is_done(&self, kind: NoticeKind, collection: &CollectionRecord) -> Result<bool, ApiError> {
        if !matches!(kind, NoticeKind::Due | NoticeKind::Reminder) {
            return Ok(false);
        }
        Ok(own_progress::completion(self.app, self.caller, collection).await?.is_some_and(|own| own.finished_all))
    }

    /// The name of a group may have passed to another class since the notice was written.
    fn is_among(&self, users: &[UserId], groups: &[String]) -> bool {
        users.contains(&self.id) || self.groups.iter().any(|group| groups.contains(group))
    }

    async fn collection(&mut self, id: CollectionId) -> Result<Option<CollectionRecord>, ApiError> {
        if let Some(known) = self.collections.get(&id) {
            return Ok(known.clone());
        }
        let found = self.app.store.collection(id).await?.map(|collection| collection.value);
        let found = found.filter(|collection| may_collection(self.caller, Action::Watch, collection, self.app.now()));
        Ok(self.collections.entry(id).or_insert(found).clone())
    }
}

fn excerpt(text: &str) -> String {
    match text.char_indices().nth(EXCERPT_CHARS_MAX) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
        None => text.to_owned(),
    }
}
