//! Lists the things that depend on a person's account, and gives them to others before the person leaves.
//!
//! A handover takes many commits. Each step can be repeated, so the service finishes the work after a crash.

use triton_accounts::{Identity, NotedChange, records::UserRecord};
use triton_api::{
    CollectionId, ProblemType, StreamId, UserId, VideoId,
    rest::{
        account::Role,
        collection::CollectionPatch,
        people::{AttendedCollection, Belongings, Handover, PersonalLink},
        video::VideoPatch,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{LoanScope, StoreError, Stored},
};
use triton_records::{LinkRecord, RecordKey, Task, VideoRecord};

use super::{removal, tasks};
use crate::{
    base::http::etag::Precondition,
    library::{
        collections::{self, loans, people},
        streams,
        videos::details::Edit,
    },
    teaching::Teaching,
};

/// A person whose belongings an administrator manages.
pub(crate) struct Leaver<'a> {
    app: &'a Teaching,
    caller: &'a Identity,
    id: UserId,
    /// True if the heir has all rights of this account, and so keeps all its links.
    heir_is_same_person: bool,
}

/// The new owner, and the checked edit that gives them the videos.
struct Heir<'a> {
    id: UserId,
    name: String,
    videos: Edit<'a>,
}

/// The people who can keep the links of a video, a collection or a stream.
#[derive(Default)]
struct Keepers {
    other_owner: Option<UserRecord>,
    /// True if the leaving person is an owner.
    is_own: bool,
}

impl<'a> Leaver<'a> {
    pub(crate) async fn find(app: &'a Teaching, caller: &'a Identity, id: UserId) -> Result<Self, ApiError> {
        caller.require_admin()?;
        app.accounts.user(id).await?.ok_or_else(|| ApiError::not_found(format!("There is no person {id}.")))?;
        Ok(Self { app, caller, id, heir_is_same_person: false })
    }

    /// A person who moves their belongings to their other account.
    pub(crate) fn oneself(app: &'a Teaching, caller: &'a Identity, id: UserId) -> Self {
        Self { app, caller, id, heir_is_same_person: true }
    }

    pub(crate) async fn belongings(&self) -> Result<Belongings, StoreError> {
        let store = &self.app.store;
        let (mut links, mut attendance) = (Vec::new(), Vec::new());
        for id in store.collections_with_links_of(self.id).await? {
            let Some(Stored { value: collection, .. }) = store.collection(id).await? else { continue };
            let keepers = self.keepers([collection.access.owner, None]).await?;
            links.extend(self.views(&collection.links, &collection.title, &keepers, false));
            links.extend(self.views(&collection.hand_in_links, &collection.title, &keepers, true));
        }
        for id in store.videos_with_links_of(self.id).await? {
            let Some(Stored { value: video, .. }) = store.video(id).await? else { continue };
            let keepers = self.keepers_of_video(&video).await?;
            links.extend(self.views(&video.links, &video.title, &keepers, false));
        }
        for id in store.streams_with_links_of(self.id).await? {
            let Some(Stored { value: stream, .. }) = store.stream(id).await? else { continue };
            let keepers = self.keepers([stream.access.owner, None]).await?;
            links.extend(self.views(&stream.links, &stream.title, &keepers, false));
        }
        for key in store.attendance_of(self.id).await? {
            let Some((id, _)) = key.attendee() else { continue };
            attendance.extend(store.collection(id).await?.map(|one| AttendedCollection { id, title: one.value.title }));
        }
        let videos = store.videos_owned_by(self.id).await?.len();
        let collections = store.collections_owned_by(self.id).await?.len();
        let streams = store.streams_owned_by(Some(self.id)).await?.len();
        let (uploaded, handed_in) = removal::count_for_trash(self.app, self.id).await?;
        let loans = store.loans(LoanScope::By(self.id)).await?;
        let loans = loans.iter().filter(|loans| !loans.are_deleted).map(|loans| loans.videos.len()).sum();
        Ok(Belongings { videos, collections, streams, loans, uploaded, handed_in, links, attendance })
    }

    pub(crate) async fn hand_over(&self, handover: Handover) -> Result<(), ApiError> {
        // A mistake in the request must not leave a stopped task.
        if let Some(name) = &handover.owner {
            self.heir(name).await?;
        } else if !handover.keep_links {
            return Ok(());
        }
        tasks::run(self.app, self.caller, Task::Handover { person: self.id, handover }).await
    }

    /// Does the work of the task.
    pub(super) async fn pass_everything(&self, handover: &Handover) -> Result<(), ApiError> {
        let Self { app, caller, id, .. } = *self;
        let heir = match &handover.owner {
            Some(name) => Some(self.heir(name).await?),
            None => None,
        };
        let moved = Box::pin(self.move_belongings(heir.as_ref(), handover.keep_links)).await;
        // After a failure, only the loans whose video or collection has moved get another lender.
        let heirs = moved.is_err().then_some(id).into_iter().chain(heir.as_ref().map(|heir| heir.id));
        let passed = loans::pass_on(app, caller, id, &heirs.collect::<Vec<_>>()).await;
        moved.and(passed)
    }

    /// Checks that the person with this name can take everything.
    async fn heir(&self, name: &str) -> Result<Heir<'a>, ApiError> {
        let Self { app, caller, .. } = *self;
        let id = people::creator(app, name).await?;
        if self.keepers([Some(id), None]).await?.other_owner.is_none() {
            let detail = "The new owner must be another person, whose account is not disabled.";
            return Err(ApiError::new(ProblemType::Unprocessable, detail));
        }
        let patch = VideoPatch { owner: Some(name.to_owned()), ..VideoPatch::default() };
        let videos = Edit::check(app, caller, &app.store.videos_owned_by(self.id).await?, patch).await?;
        Ok(Heir { id, name: name.to_owned(), videos })
    }

    async fn move_belongings(&self, heir: Option<&Heir<'_>>, keep_links: bool) -> Result<(), ApiError> {
        let Self { app, caller, id, .. } = *self;
        // The links go first, because a change of the owner ends those of the former one.
        if keep_links {
            self.pass_links(heir.map(|heir| heir.id)).await?;
        }
        let Some(heir) = heir else { return Ok(()) };
        let patch = CollectionPatch { owner: Some(heir.name.clone()), ..CollectionPatch::default() };
        for collection in app.store.collections_owned_by(id).await? {
            collections::edit(app, caller, collection, &patch, &Precondition::default()).await?;
        }
        streams::hand_over(app, caller, id, heir.id).await?;
        heir.videos.commit(|_| Ok(())).await
    }

    async fn pass_links(&self, heir: Option<UserId>) -> Result<(), ApiError> {
        let (app, passed) = (self.app, || NotedChange::of_access("links-handed-over"));
        for id in app.store.collections_with_links_of(self.id).await? {
            let keeper = decide(&*app.journal, || self.pass_in_collection(id, heir)).await?;
            self.note(keeper, NotedChange { collection: Some(id), ..passed() }).await;
        }
        for id in app.store.videos_with_links_of(self.id).await? {
            let keeper = decide(&*app.journal, || self.pass_in_video(id, heir)).await?;
            self.note(keeper, NotedChange { video: Some(id), ..passed() }).await;
        }
        for id in app.store.streams_with_links_of(self.id).await? {
            let keeper = decide(&*app.journal, || self.pass_in_stream(id, heir)).await?;
            self.note(keeper, NotedChange { stream: Some(id), ..passed() }).await;
        }
        Ok(())
    }

    async fn pass_in_collection(
        &self,
        id: CollectionId,
        heir: Option<UserId>,
    ) -> Result<(Option<UserId>, Option<Change>), ApiError> {
        let Some(before) = self.app.store.collection(id).await? else { return Ok((None, None)) };
        let mut value = before.value.clone();
        let keepers = self.keepers([value.access.owner, None]).await?;
        let keeper = self.pass(value.links.iter_mut().chain(value.hand_in_links.iter_mut()), &keepers, heir);
        let change = Change::new().put_collection(&self.app.store, &*self.app.journal, &before, &mut value).await?;
        Ok((keeper, keeper.is_some().then_some(change)))
    }

    async fn pass_in_video(
        &self,
        id: VideoId,
        heir: Option<UserId>,
    ) -> Result<(Option<UserId>, Option<Change>), ApiError> {
        let Some(before) = self.app.store.video(id).await? else { return Ok((None, None)) };
        let mut value = before.value.clone();
        let keepers = self.keepers_of_video(&value).await?;
        let keeper = self.pass(value.links.iter_mut(), &keepers, heir);
        let change = Change::new().put_video(&self.app.store, &before, &mut value).await?;
        Ok((keeper, keeper.is_some().then_some(change)))
    }

    async fn pass_in_stream(
        &self,
        id: StreamId,
        heir: Option<UserId>,
    ) -> Result<(Option<UserId>, Option<Change>), ApiError> {
        let Some(Stored { mut value, revision }) = self.app.store.stream(id).await? else { return Ok((None, None)) };
        let keepers = self.keepers([value.access.owner, None]).await?;
        let keeper = self.pass(value.links.iter_mut(), &keepers, heir);
        let change = Change::new().put(RecordKey::stream(id), Expect::At(revision), &value)?;
        Ok((keeper, keeper.is_some().then_some(change)))
    }

    /// Returns the person who gets the links, if any link changes.
    fn pass<'l>(
        &self,
        links: impl Iterator<Item = &'l mut LinkRecord>,
        keepers: &Keepers,
        heir: Option<UserId>,
    ) -> Option<UserId> {
        let owner = keepers.other_owner.as_ref().map(|owner| owner.id).or(heir.filter(|_| keepers.is_own));
        let keeper = if self.heir_is_same_person { heir } else { owner }?;
        let mut has_changed = false;
        for link in links.filter(|link| self.has(link)) {
            link.created_by = Some(keeper);
            has_changed = true;
        }
        has_changed.then_some(keeper)
    }

    async fn note(&self, person: Option<UserId>, change: NotedChange) {
        if person.is_some() {
            self.app.accounts.note(self.caller, vec![NotedChange { person, ..change }]).await;
        }
    }

    async fn keepers_of_video(&self, video: &VideoRecord) -> Result<Keepers, StoreError> {
        // Such videos get no new owner.
        if video.deleted_at.is_some() || video.check_received().is_err() {
            return Ok(Keepers::default());
        }
        let home = self.app.store.home_of(video).await?;
        self.keepers([video.access.owner, home.and_then(|home| home.access.owner)]).await
    }

    async fn keepers(&self, owners: [Option<UserId>; 2]) -> Result<Keepers, StoreError> {
        let mut other_owner: Option<UserRecord> = None;
        for owner in owners {
            let Some(id) = owner.filter(|id| *id != self.id && other_owner.is_none()) else { continue };
            other_owner = self.app.accounts.user(id).await?.filter(|user| !user.disabled && user.role != Role::Viewer);
        }
        Ok(Keepers { other_owner, is_own: owners.contains(&Some(self.id)) })
    }

    fn views(&self, links: &[LinkRecord], title: &str, keepers: &Keepers, is_hand_in: bool) -> Vec<PersonalLink> {
        let view = |link: &LinkRecord| PersonalLink {
            title: title.to_owned(),
            name: link.name.clone(),
            is_hand_in,
            keeper: keepers.other_owner.as_ref().map(|owner| owner.display_name.clone()),
            is_own: keepers.is_own,
        };
        links.iter().filter(|link| self.has(link)).map(view).collect()
    }

    fn has(&self, link: &LinkRecord) -> bool {
        link.created_by == Some(self.id) && link.is_live(self.app.now())
    }
}
