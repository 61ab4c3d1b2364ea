//! Decides who may download a video, and with which right.

use std::sync::Arc;

use axum::extract::FromRequestParts;
use http::request::Parts;
use jiff::Timestamp;
use triton_accounts::{
    Action, Identity, Person,
    grant::{self, Grant, Reason},
    may, may_download, watching_ends_at,
};
use triton_api::{
    CollectionId, LinkId, ProblemType, Refusal, UserId, VideoId,
    rest::{
        account::Scope,
        collection,
        video::{DownloadQuality, Video, VideoState},
    },
};
use triton_http::ApiError;
use triton_records::{CollectionRecord, LinkRecord, VideoCollections, VideoRecord, api_view, audience, title_of_file};

use super::{
    AuthorizedCollection, Watch, no_collection, path_id,
    playable::{GrantInPath, reason_in},
};
use crate::library::{
    Library,
    playback::{
        download_choice::{Choice, Right, choices, choose},
        download_file::being_encoded,
    },
};

/// No video reaches this access epoch. A download through a loan uses it, because the end of a loan does not raise the epoch
/// of the video. Its grant would otherwise keep playing the video.
const NO_PLAYBACK_EPOCH: u32 = u32::MAX;

/// The right that the caller, or the grant in the path of the request, has. `None` if neither permits a download.
pub(crate) async fn download_right(
    app: &Library,
    grant: Option<GrantInPath>,
    caller: &Identity,
    video: &VideoRecord,
    collections: &VideoCollections,
) -> Result<Option<Right>, ApiError> {
    let now = app.now();
    let own_right = |person: &Identity| {
        may_download(person, video, collections, now).then(|| standing(person, video, collections, now))
    };
    let Some(GrantInPath(grant)) = grant else { return Ok(own_right(caller)) };
    let granted = match reason_in(app, video.id, &grant).await? {
        Some(Reason::Download { person: UserId::LOCAL, epoch }) => {
            (epoch == video.access.epoch).then_some(Right::UncutOriginal)
        }
        Some(Reason::Download { person, epoch }) if epoch == video.access.epoch || epoch == NO_PLAYBACK_EPOCH => {
            let right = app.accounts.identity_of(person).await?.and_then(|person| own_right(&person));
            right.map(|right| right.min(Right::UncutOriginal))
        }
        Some(Reason::Link(id)) => {
            audience::guests_download(video, collections.home.as_ref(), id, now).then_some(Right::Viewer)
        }
        _ => None,
    };
    Ok(own_right(caller).max(granted))
}

/// The right of a caller who may download the video.
fn standing(caller: &Identity, video: &VideoRecord, collections: &VideoCollections, now: Timestamp) -> Right {
    let manages = |caller: &Identity| may(caller, Action::Manage, video, collections, now);
    match caller {
        _ if manages(caller) => Right::Manager,
        Identity::Person(person) if person.scopes.contains(&Scope::Read) && !person.scopes.contains(&Scope::Manage) => {
            let with_scope = Person { scopes: vec![Scope::Manage], ..Person::clone(person) };
            if manages(&Identity::Person(Arc::new(with_scope))) { Right::UncutOriginal } else { Right::Viewer }
        }
        _ => Right::Viewer,
    }
}

/// Gives a view the caller's files, and an address that works without a cookie or a token.
pub(super) async fn complete(
    app: &Library,
    caller: &Identity,
    record: &VideoRecord,
    collections: &VideoCollections,
    video: &mut Video,
) -> Result<(), ApiError> {
    video.download = None;
    if may_download(caller, record, collections, app.now()) {
        video.download_choices = choices(record, standing(caller, record, collections, app.now()));
    }
    if !video.download_choices.is_empty() {
        video.download = Some(address(app, caller, record, collections).await?);
    }
    Ok(())
}

async fn address(
    app: &Library,
    caller: &Identity,
    video: &VideoRecord,
    collections: &VideoCollections,
) -> Result<String, ApiError> {
    let path = api_view::download_path(video);
    if may_download(&Identity::ANYBODY, video, collections, app.now()) {
        return Ok(path);
    }
    let home = collections.home.as_ref();
    let (epoch, ends_at) = if may_download(caller, video, home, app.now()) {
        // The grant also plays the video.
        (video.access.epoch, watching_ends_at(caller, video, home.into(), app.now()))
    } else {
        (NO_PLAYBACK_EPOCH, None)
    };
    let reason = Reason::Download { person: caller.user_id().unwrap_or(UserId::LOCAL), epoch };
    let grant =
        app.accounts.grants().await?.issue(video.id, app.accounts.grant_for(caller, reason), app.now(), ends_at);
    Ok(format!("{}{grant}{path}", grant::PREFIX))
}

/// The address of a collection's ZIP file. For guests, it contains a grant of their link.
pub(crate) async fn collection_address(
    app: &Library,
    id: CollectionId,
    link: Option<&LinkRecord>,
) -> Result<String, ApiError> {
    let path = collection::route::DOWNLOAD.replace("{id}", &id.to_string());
    let Some(link) = link else { return Ok(path) };
    let grant = app.accounts.grants().await?.issue(subject(id), Reason::Link(link.id), app.now(), link.expires_at);
    Ok(format!("{}{grant}{path}", grant::PREFIX))
}

/// Grants name a video. No video has the id of a collection, because both are UUIDs.
fn subject(id: CollectionId) -> VideoId {
    VideoId::from_bytes(*id.as_bytes())
}

/// Somebody who downloads several videos. As an extractor, it also has the collection in the path of the request.
pub(crate) struct Downloader {
    pub(crate) caller: Identity,
    pub(crate) collection: Option<CollectionRecord>,
    pub(crate) link: Option<LinkId>,
    pub(crate) quality: Option<DownloadQuality>,
    /// The person for whose export the videos are.
    exported: Option<Identity>,
}

impl Downloader {
    /// Somebody who downloads a selection.
    pub(crate) fn of(caller: Identity) -> Self {
        Self { caller, collection: None, link: None, quality: None, exported: None }
    }

    /// Somebody who downloads the videos that a person has made, for the export of that person's data.
    pub(crate) fn of_export(caller: Identity, person: Identity) -> Self {
        Self { exported: Some(person), ..Self::of(caller) }
    }

    /// The file of a video that `caller` may download. A ZIP file has the original of a cut video only on request.
    pub(crate) fn choose(
        &self,
        app: &Library,
        caller: &Identity,
        video: &VideoRecord,
        collections: &VideoCollections,
    ) -> Result<Choice, Refusal> {
        let right = match standing(caller, video, collections, app.now()) {
            // The person has made these files.
            _ if self.exported.is_some() => Right::UncutOriginal,
            right if self.quality.is_none() => right.min(Right::UncutOriginal),
            right => right,
        };
        choose(video, right, self.quality)
    }

    /// The video and its file, if they may download it now. A download can take hours, so this also checks their session
    /// again. Only people who manage the video learn who has handed it in.
    pub(crate) async fn permitted(
        &self,
        app: &Library,
        id: VideoId,
    ) -> Result<Option<(VideoRecord, Choice)>, ApiError> {
        let caller = app.accounts.current(&self.caller).await?.unwrap_or(Identity::ANYBODY);
        let video = app.store.video(id).await?.map(|video| video.value);
        let Some(video) = video.filter(|video| video.deleted_at.is_none()) else { return Ok(None) };
        let collections = app.store.collections_of(&video).await?;
        let home = &collections.home;
        let has_link = self.link.is_some_and(|link| audience::guests_download(&video, home.as_ref(), link, app.now()));
        if !has_link && !may_download(&caller, &video, &collections, app.now()) {
            return Ok(None);
        }
        let is_coming = matches!(video.state, VideoState::Queued | VideoState::Processing) && !video.is_on_air();
        let choice = match self.choose(app, &caller, &video, &collections) {
            Ok(choice) => choice,
            // A ZIP file without this video would look complete.
            Err(refusal) if refusal.kind == ProblemType::Conflict && is_coming => return Err(being_encoded()),
            Err(_) => return Ok(None),
        };
        let knows_sender = may(&caller, Action::Manage, &video, home.as_ref(), app.now());
        let mut video = video;
        if let Some((person, hand_in)) = self.exported.as_ref().zip(video.hand_in.clone()) {
            if video.watching_sender().is_none() {
                return Ok(None);
            }
            // The recipient can put remarks into the title.
            if !may(person, Action::Watch, &video, home.as_ref(), app.now()) {
                video.title = hand_in.title.unwrap_or_else(|| title_of_file(&video.original.file_name).into_string());
            }
        }
        video.hand_in.take_if(|_| !knows_sender);
        Ok(Some((video, choice)))
    }
}

impl<S: AsRef<Library> + Sync> FromRequestParts<S> for Downloader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        let Some(GrantInPath(grant)) = parts.extensions.get().cloned() else {
            let authorized = AuthorizedCollection::<Watch>::from_request_parts(parts, app).await?;
            return Ok(Self { collection: Some(authorized.collection), ..Self::of(authorized.caller) });
        };
        let (caller, id) = (Identity::from_request_parts(parts, app).await?, path_id(parts).await?);
        let now = app.now();
        let Some(Grant { reason: Reason::Link(link), .. }) =
            app.accounts.grants().await?.verify(&grant, subject(id), now)
        else {
            return Err(no_collection(id));
        };
        let has_link = |found: &CollectionRecord| {
            !found.has_ended(now) && found.links.iter().any(|other| other.id == link && other.is_live(now))
        };
        let collection = app.store.collection(id).await?.map(|found| found.value).filter(has_link);
        Ok(Self {
            collection: Some(collection.ok_or_else(|| no_collection(id))?),
            link: Some(link),
            ..Self::of(caller)
        })
    }
}
