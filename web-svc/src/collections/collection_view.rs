//! Shows a collection and its videos to a visitor.

use triton_accounts::{Action, Identity, Watchable, may_collection};
use triton_api::{
    CollectionId, VideoId, clock,
    rest::{
        collection::{Collection, route},
        video::{Video, Visibility},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    records::{CollectionRecord, LinkRecord, People},
    store::ListedVideo,
};

use super::{entries, people};
use crate::{
    access::{self, collection_address, view_through, view_with_link},
    app::App,
    links::hand_ins,
    videos::watch_positions,
};

/// Somebody who looks at a collection that they may watch.
pub(crate) struct Visit<'a> {
    pub(crate) app: &'a App,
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
        let may = |action| collection.saver().is_none() && may_collection(caller, action, collection);
        let (mut shared_with, mut editors, mut audience) = (None, None, None);
        if may(Action::Manage) {
            shared_with = Some(people::names(app, People::of(&collection.access)).await?);
            editors = Some(people::names(app, collection.editors.clone()).await?);
            audience = Some(access::audience(app, caller, Watchable::Collection(collection)).await?);
        }
        let cover = match videos.iter().find(|video| video.duration_ms.is_some()) {
            Some(first) => self.video(first.id).await?,
            None => None,
        };
        Ok(Collection {
            id: collection.id,
            title: collection.title.clone(),
            description: collection.description.clone(),
            order: collection.order,
            visibility: collection.visibility,
            owner: people::owner_name(app, caller, &collection.access).await?,
            shared_with,
            editors,
            audience,
            editors_without_role: None,
            has_links: may(Action::Manage).then(|| collection.links.iter().any(|link| link.is_live(clock::now()))),
            can_manage: may(Action::Manage),
            can_own: may(Action::Own),
            pinned: pinned.contains(&collection.id),
            is_saved: collection.saver().is_some(),
            takes_attendance: collection.attendance_since.is_some(),
            due_at: collection.due_at,
            listed_hand_in_links: Vec::new(),
            own_hand_ins: Vec::new(),
            video_count: videos.len(),
            duration_ms: videos.iter().filter_map(|video| video.duration_ms).sum(),
            unreleased_count: videos.iter().filter(|video| video.is_unreleased).count(),
            poster: cover.and_then(|video| video.playback?.poster),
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
        if link.is_none_or(|link| link.download) && videos.iter().any(|video| shown.can_manage || !video.downloads_off)
        {
            shown.download = Some(collection_address(app, collection.id, link).await?);
        }
        if link.is_none() && caller.viewer_id().is_some() && may_collection(caller, Action::Watch, collection) {
            shown.listed_hand_in_links = hand_ins::listed(collection);
            shown.own_hand_ins = hand_ins::sent_by(app, caller, &collection.hand_in_links).await?;
        }
        if shown.can_manage {
            shown.editors_without_role = Some(app.accounts.viewers_among(&collection.editors).await?);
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

    async fn video(&self, id: VideoId) -> Result<Option<Video>, ApiError> {
        let Self { app, caller, collection, link } = *self;
        let Some(record) = app.store.video(id).await?.map(|video| video.value) else { return Ok(None) };
        let is_at_home = record.collection == Some(collection.id);
        if let Some(link) = link.filter(|_| is_at_home && !record.is_withheld()) {
            return Ok(Some(Video { collection: record.collection, ..view_with_link(app, &record, link).await? }));
        }
        let other_home = if is_at_home { None } else { app.store.home_of(&record).await? };
        let home = if is_at_home { Some(collection) } else { other_home.as_ref() };
        view_through(app, caller, &record, home, Some(collection.id)).await.map(Some)
    }
}
