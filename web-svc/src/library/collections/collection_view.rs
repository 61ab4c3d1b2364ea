//! Shows a collection and its videos to a visitor.

use jiff::Timestamp;
use triton_accounts::{Action, Identity, Watchable, may_collection, may_download, reaches_further};
use triton_api::{
    CollectionId, VideoId,
    rest::{
        collection::{Collection, route},
        lti::Course,
        video::{Video, Visibility},
    },
};
use triton_http::ApiError;
use triton_metadata::store::ListedVideo;
use triton_records::{
    CollectionRecord, CourseRecord, LinkRecord, People, VideoCollections, VideoRecord, Within,
    audience::{Principal, admits_guests, of_video},
};

use super::{entries, loans::Borrowed, people};
use crate::library::{
    Library,
    access::{self, collection_address, loan_view, view_through, view_with_link},
    channels,
    links::hand_ins,
    videos::watch_positions,
};

/// The number of lent videos that are tried to find out if a ZIP file would have any.
const LENT_DOWNLOADS_TRIED_MAX: usize = 20;

/// Somebody who looks at a collection that they may watch.
pub(crate) struct Visit<'a> {
    pub(crate) app: &'a Library,
    pub(crate) caller: &'a Identity,
    pub(crate) collection: &'a CollectionRecord,
    /// The guest link with which they came.
    pub(crate) link: Option<&'a LinkRecord>,
}

impl Visit<'_> {
    /// The collection as lists show it. `videos` are all that the visitor finds in it.
    pub(crate) async fn summary(
        &self,
        videos: &[ListedVideo],
        pinned: &[CollectionId],
    ) -> Result<Collection, ApiError> {
        let Self { app, caller, collection, .. } = *self;
        let may = |action| collection.saver().is_none() && may_collection(caller, action, collection, app.now());
        let (mut shared_with, mut editors, mut audience) = (None, None, None);
        if may(Action::Manage) {
            shared_with = Some(people::names(app, People::of(&collection.access)).await?);
            editors = Some(people::names(app, collection.editors.clone()).await?);
            audience = Some(access::audience(app, caller, Watchable::Collection(collection)).await?);
        }
        let cover = match covers(collection, videos).next() {
            Some(first) => self.video(first.id).await?,
            None => None,
        };
        Ok(Collection {
            id: collection.id,
            etag: may(Action::Manage).then(|| collection.etag()),
            title: collection.title.clone(),
            description: collection.description.clone(),
            order: collection.order,
            visibility: collection.visibility,
            owner: people::owner_name(app, caller, &collection.access).await?,
            channel: channels::name_of(app, collection.channel_owner()).await?,
            shared_with,
            editors,
            audience,
            editors_without_role: None,
            has_links: may(Action::Manage).then(|| collection.links.iter().any(|link| link.is_live(app.now()))),
            can_manage: may(Action::Manage),
            can_own: may(Action::Own),
            is_own: may(Action::Own).then(|| !collection.access.is_owned_by_other_than(caller.user_id())),
            pinned: pinned.contains(&collection.id),
            is_saved: collection.saver().is_some(),
            takes_attendance: collection.attendance_since.is_some(),
            completion: None,
            allow_comments: collection.allow_comments,
            due_at: collection.due_at,
            available_until: collection.available_until,
            archived: collection.is_archived,
            delete_on: collection.delete_on,
            deletion_waits: collection.deletion_waits,
            course: None,
            lent_count: None,
            foreign_loans: Vec::new(),
            listed_hand_in_links: Vec::new(),
            own_hand_ins: Vec::new(),
            comment_count: None,
            video_count: videos.len(),
            duration_ms: videos.iter().filter_map(|video| video.duration_ms).sum(),
            unreleased_count: videos.iter().filter(|video| video.is_unreleased).count(),
            poster: cover.and_then(|video| video.playback?.poster),
            cover: collection.cover.filter(|id| videos.iter().any(|video| video.id == *id)),
            last_watched: None,
            download: None,
            feed: (collection.visibility == Visibility::Public)
                .then(|| route::FEED.replace("{id}", &collection.id.to_string())),
            created_at: collection.created_at,
        })
    }

    /// The collection as its own page shows it.
    pub(crate) async fn details(&self, videos: &[ListedVideo]) -> Result<Collection, ApiError> {
        let Self { app, caller, collection, link } = *self;
        let (mut pinned, mut last_watched) = (Vec::new(), None);
        if let Some(person) = caller.viewer_id() {
            pinned = entries::saved_by(app, person).await?.pinned;
            let mut watched = watch_positions::positions(&app.store, person).await?.into_iter().map(|(id, _)| id);
            last_watched = watched.find(|id| videos.iter().any(|video| video.id == *id));
        }
        let mut shown = Collection { last_watched, ..self.summary(videos, &pinned).await? };
        if link.is_none_or(|link| link.download) && self.has_downloads(videos, shown.can_manage).await? {
            shown.download = Some(collection_address(app, collection.id, link).await?);
        }
        if link.is_none() && hand_ins::finds_links(caller, collection, app.now()) {
            shown.listed_hand_in_links = hand_ins::listed(app, caller, collection).await?;
            shown.own_hand_ins = hand_ins::sent_by(app, caller, collection, None).await?;
        }
        if shown.can_manage {
            shown.editors_without_role = Some(app.accounts.viewers_among(&collection.editors).await?);
            shown.comment_count = Some(app.store.count_comments_in(collection.id).await?);
            shown.course = course(app, collection).await?;
            let borrowed = Borrowed::of(app, caller, collection.id).await?;
            (shown.lent_count, shown.foreign_loans) =
                (Some(borrowed.count), borrowed.named_foreign(app, caller).await?);
        }
        Ok(shown)
    }

    /// Some of the videos that the visitor finds in the collection.
    pub(crate) async fn videos(&self, listed: &[ListedVideo]) -> Result<Vec<Video>, ApiError> {
        let mut videos = Vec::with_capacity(listed.len());
        for ListedVideo { id, .. } in listed {
            let Some(mut video) = self.video(*id).await? else { continue };
            if let Some(person) = self.caller.viewer_id()
                && let Some(record) = self.app.store.video(*id).await?
            {
                video.position_ms = watch_positions::find(self.app, person, &record.value).await?;
            }
            videos.push(video);
        }
        Ok(videos)
    }

    /// Loans that allow downloads are tried first. The visitor may also have the right without the loan.
    async fn has_downloads(&self, videos: &[ListedVideo], can_manage: bool) -> Result<bool, ApiError> {
        if videos.iter().any(|video| !video.is_lent && (can_manage || !video.downloads_off)) {
            return Ok(true);
        }
        let mut lent: Vec<_> = videos.iter().filter(|video| video.is_lent).collect();
        if lent.len() > LENT_DOWNLOADS_TRIED_MAX {
            let allowed = self.app.store.videos_lent_with_downloads(self.collection.id).await?;
            lent.sort_by_key(|video| video.downloads_off || allowed.binary_search(&video.id).is_err());
            lent.truncate(LENT_DOWNLOADS_TRIED_MAX);
        }
        for ListedVideo { id, .. } in lent {
            if let Some(video) = self.app.store.video(*id).await?
                && may_download(
                    self.caller,
                    &video.value,
                    &self.app.store.collections_of(&video.value).await?,
                    self.app.now(),
                )
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    async fn video(&self, id: VideoId) -> Result<Option<Video>, ApiError> {
        let Self { app, caller, collection, link } = *self;
        let Some(record) = app.store.video(id).await?.map(|video| video.value) else { return Ok(None) };
        let (is_at_home, loan) = (record.collection == Some(collection.id), record.loan_to(collection.id));
        let within = if is_at_home { Some(collection).into() } else { Within::loan_to(collection) };
        if let Some(link) = link.filter(|link| admits_guests(&record, within, link.id, app.now())) {
            let video = view_with_link(app, &record, link).await?;
            if is_at_home {
                return Ok(Some(Video { collection: record.collection, ..video }));
            }
            let loan = loan_view::loan(app, &record, collection, false).await?;
            return Ok(Some(Video { loan, download: None, download_choices: Vec::new(), ..video }));
        }
        let collections = if is_at_home && record.loans.is_empty() {
            VideoCollections { home: Some(collection.clone()), borrowers: Vec::new() }
        } else {
            app.store.collections_of(&record).await?
        };
        let mut video = view_through(app, caller, &record, &collections, Some(collection.id)).await?;
        // The list is about this collection, so a shortcut does not show the loan to another one.
        video.loan.take_if(|loan| loan.collection != collection.id);
        let is_shortcut = !is_at_home && loan.is_none() && collection.saver().is_none();
        video.hidden_from_audience = is_shortcut
            && may_collection(caller, Action::Manage, collection, app.now())
            && !reaches_audience(&record, &collections, collection, app.now());
        Ok(Some(video))
    }
}

/// The videos whose poster can stand for a collection, the preferred one first.
pub(crate) fn covers<'a>(
    collection: &CollectionRecord,
    videos: &'a [ListedVideo],
) -> impl Iterator<Item = &'a ListedVideo> {
    let chosen = videos.iter().find(|video| collection.cover == Some(video.id));
    chosen.into_iter().chain(videos).filter(|video| video.duration_ms.is_some())
}

async fn course(app: &Library, collection: &CollectionRecord) -> Result<Option<Course>, ApiError> {
    let Some(id) = &collection.course else { return Ok(None) };
    let has_member_list =
        app.store.get::<CourseRecord>(&id.key()).await?.is_some_and(|one| one.value.members_url.is_some());
    Ok(app
        .accounts
        .platform(id.platform)
        .await?
        .map(|platform| Course { platform: platform.value.name, has_member_list }))
}

/// Returns true if the whole audience of a collection finds a video without its help. Members of groups are not looked up.
pub(super) fn reaches_audience(
    video: &VideoRecord,
    collections: &VideoCollections,
    collection: &CollectionRecord,
    now: Timestamp,
) -> bool {
    let is_unlisted = |id| {
        let mut all = collections.home.iter().chain(&collections.borrowers);
        all.any(|other| other.id == id && other.visibility == Visibility::Unlisted)
    };
    let (mut widest, mut people) = (Visibility::Private, People::default());
    for admission in of_video(video, collections.into()).filter(|one| one.share_times.contains(now)) {
        match admission.who {
            _ if admission.via.collection().is_some_and(is_unlisted) => {}
            Principal::Everyone => widest = Visibility::Public,
            Principal::Accounts if widest == Visibility::Private => widest = Visibility::Internal,
            Principal::Person(id) | Principal::Owner(id) => people.users.push(id),
            Principal::Group(name) => people.groups.push(name.to_owned()),
            _ => {}
        }
    }
    // The members of a course need not count as people with an account.
    let has_guests = collection.course.is_some() || collection.links.iter().any(|link| link.is_live(now));
    let wanted = if has_guests { Visibility::Unlisted } else { collection.visibility };
    video.visibility != Visibility::Unlisted
        && !reaches_further((wanted, &People::of(&collection.access)), (widest, &people))
}
