//! Decides who may download the original of a video. It can reveal more than playback, such as the place of the recording.

use axum::extract::FromRequestParts;
use http::request::Parts;
use triton_accounts::{
    Action, Identity,
    grant::{self, Grant, Reason},
    may, may_download, watching_ends_at,
};
use triton_api::{CollectionId, LinkId, UserId, VideoId, rest::collection};
use triton_http::ApiError;
use triton_records::{CollectionRecord, LinkRecord, VideoCollections, VideoRecord, api_view, audience, title_of_file};

use super::{AuthorizedCollection, Watch, no_collection, path_id, playable::GrantInPath};
use crate::library::{Library, playback::download_file::DownloadFile};

/// No video reaches this access epoch. A download through a loan uses it, because the end of a loan does not raise the epoch
/// of the video. Its grant would otherwise keep playing the video.
const NO_PLAYBACK_EPOCH: u32 = u32::MAX;

/// Returns true if the caller, or the grant in the path of the request, permits the download.
pub(super) async fn is_permitted(
    app: &Library,
    grant: Option<GrantInPath>,
    caller: &Identity,
    video: &VideoRecord,
    collections: &VideoCollections,
) -> Result<bool, ApiError> {
    if may_download(caller, video, collections, app.now()) {
        return Ok(true);
    }
    let Some(GrantInPath(grant)) = grant else { return Ok(false) };
    let grant = app.accounts.grants().await?.verify(&grant, video.id, app.now());
    Ok(match grant.map(|grant| grant.reason) {
        Some(Reason::Download { person: UserId::LOCAL, epoch }) => epoch == video.access.epoch,
        Some(Reason::Download { person, epoch }) if epoch == video.access.epoch || epoch == NO_PLAYBACK_EPOCH => app
            .accounts
            .identity_of(person)
            .await?
            .is_some_and(|person| may_download(&person, video, collections, app.now())),
        Some(Reason::Link(id)) => audience::guests_download(video, collections.home.as_ref(), id, app.now()),
        _ => false,
    })
}

/// The address at which the caller can download the original without a cookie or a token; `None` if they may not.
pub(super) async fn address(
    app: &Library,
    caller: &Identity,
    video: &VideoRecord,
    collections: &VideoCollections,
) -> Result<Option<String>, ApiError> {
    if !may_download(caller, video, collections, app.now()) {
        return Ok(None);
    }
    let path = api_view::download_path(video);
    if may_download(&Identity::ANYBODY, video, collections, app.now()) {
        return Ok(Some(path));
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
    Ok(Some(format!("{}{grant}{path}", grant::PREFIX)))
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
    /// The person for whose export the videos are.
    exported: Option<Identity>,
}

impl Downloader {
    /// Somebody who downloads a selection.
    pub(crate) fn of(caller: Identity) -> Self {
        Self { caller, collection: None, link: None, exported: None }
    }

    /// Somebody who downloads the videos that a person has made, for the export of that person's data.
    pub(crate) fn of_export(caller: Identity, person: Identity) -> Self {
        Self { exported: Some(person), ..Self::of(caller) }
    }

    /// The video, if they may download it now. A download can take hours, so this also checks their session again. Only
    /// people who manage the video learn who has handed it in.
    pub(crate) async fn permitted(&self, app: &Library, id: VideoId) -> Result<Option<VideoRecord>, ApiError> {
        let caller = app.accounts.current(&self.caller).await?.unwrap_or(Identity::ANYBODY);
        let video = app.store.video(id).await?.map(|video| video.value);
        let Some(video) =
            video.filter(|video| video.deleted_at.is_none() && DownloadFile::for_viewers(video).is_some())
        else {
            return Ok(None);
        };
        let collections = app.store.collections_of(&video).await?;
        let home = &collections.home;
        let has_link = self.link.is_some_and(|link| audience::guests_download(&video, home.as_ref(), link, app.now()));
        if !has_link && !may_download(&caller, &video, &collections, app.now()) {
            return Ok(None);
        }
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
        Ok(Some(video))
    }
}

impl<S: AsRef<Library> + Sync> FromRequestParts<S> for Downloader {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        let Some(GrantInPath(grant)) = parts.extensions.get().cloned() else {
            let authorized = AuthorizedCollection::<Watch>::from_request_parts(parts, app).await?;
            return Ok(Self {
                caller: authorized.caller,
                collection: Some(authorized.collection),
                link: None,
                exported: None,
            });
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
            caller,
            collection: Some(collection.ok_or_else(|| no_collection(id))?),
            link: Some(link),
            exported: None,
        })
    }
}
