//! Permissions for videos, collections and streams. Their handlers normally get them, and the proofs that other
//! functions require, from here.

mod audience_view;
mod collection_access;
mod download;
pub(crate) mod loan_view;
mod playable;
pub(crate) mod stream_access;
mod video_view;
mod watching;

use std::{marker::PhantomData, str::FromStr, time::Duration};

use axum::extract::{FromRequestParts, RawPathParams};
use http::request::Parts;
use jiff::Timestamp;
use serde::de::IgnoredAny;
use tokio::time::timeout;
use triton_accounts::{Action, Identity, gets_feedback, is_visible, may};
use triton_api::{ProblemType, UserId, VideoId, id::ParseIdError};
use triton_http::ApiError;
use triton_metadata::store::{StoreError, Stored, wait_for_change};
use triton_records::{RecordKey, VideoCollections, VideoRecord};

pub(crate) use self::{
    audience_view::audience,
    collection_access::{AuthorizedCollection, find_collection, no_collection, require_on_collection},
    download::{Downloader, collection_address, download_right},
    playable::{Freshness, GrantInPath, Playable, with_grants_in_paths},
    video_view::{media_prefix, tagged, view, view_through, view_with_link},
    watching::Watching,
};
use crate::{
    base::http::etag::Precondition,
    library::{Library, videos::not_found},
};

/// The longest wait for the record of a video that another web service has just created.
const RECORD_WAIT_MAX: Duration = Duration::from_secs(1);

/// An action that needs a permission.
pub(crate) trait Permission: Send {
    /// The action.
    const ACTION: Action;
    /// True if the action is also possible with deleted videos that can be restored.
    const INCLUDES_DELETED: bool = false;
    /// True if the rules for downloads apply instead of those of the action.
    const IS_DOWNLOAD: bool = false;
    /// True if the sender of a hand-in has it even without the right to watch.
    const INCLUDES_SENDER: bool = false;
}

/// Permission to see and play a video.
#[derive(Debug)]
pub(crate) struct Watch;

impl Permission for Watch {
    const ACTION: Action = Action::Watch;
}

/// Permission to read comments. The caller may be unable to watch, so the answer must tell nothing else about the video.
#[derive(Debug)]
pub(crate) struct ReadComments;

impl Permission for ReadComments {
    const ACTION: Action = Action::Watch;
    const INCLUDES_SENDER: bool = true;
}

/// Permission to download the original of a video.
#[derive(Debug)]
pub(crate) struct Download;

impl Permission for Download {
    const ACTION: Action = Action::Watch;
    const IS_DOWNLOAD: bool = true;
}

/// Permission to change, share and delete a video.
#[derive(Debug)]
pub(crate) struct Manage;

impl Permission for Manage {
    const ACTION: Action = Action::Manage;
}

/// Permission to delete a collection.
#[derive(Debug)]
pub(crate) struct Own;

impl Permission for Own {
    const ACTION: Action = Action::Own;
}

/// Permission to restore a deleted video.
#[derive(Debug)]
pub(crate) struct ManageDeleted;

impl Permission for ManageDeleted {
    const ACTION: Action = Action::Manage;
    const INCLUDES_DELETED: bool = true;
}

/// Proof that the caller has a permission for one video. Only this module creates it, so a forgotten check does not
/// compile.
#[derive(Debug)]
pub(crate) struct Permit<P> {
    id: VideoId,
    precondition: Precondition,
    permission: PhantomData<P>,
}

impl<P> Permit<P> {
    fn new(id: VideoId) -> Self {
        Self { id, precondition: Precondition::default(), permission: PhantomData }
    }

    /// Limits the permission to the states of the video that the caller has named.
    pub(crate) fn only_if(self, precondition: Precondition) -> Self {
        Self { precondition, ..self }
    }

    /// Call it with the record that a commit is going to replace.
    pub(crate) fn check(&self, video: &VideoRecord) -> Result<(), ApiError> {
        self.precondition.check(&video.etag())
    }

    /// The video.
    pub(crate) fn id(&self) -> VideoId {
        self.id
    }
}

impl Permit<Manage> {
    /// The video, if it is not deleted and the caller may manage it.
    pub(crate) async fn managed_video(
        app: &Library,
        caller: &Identity,
        id: VideoId,
    ) -> Result<Option<Stored<VideoRecord>>, StoreError> {
        let Some(video) = app.store.video(id).await?.filter(|video| video.value.deleted_at.is_none()) else {
            return Ok(None);
        };
        let home = app.store.home_of(&video.value).await?;
        Ok(may(caller, Action::Manage, &video.value, home.as_ref(), app.now()).then_some(video))
    }

    /// The permission for a video that does not come from the path of a request, if the caller has it without
    /// the help of its home.
    pub(crate) fn of_caller(caller: &Identity, video: &VideoRecord, now: Timestamp) -> Option<Self> {
        may(caller, Action::Manage, video, None, now).then(|| Self::new(video.id))
    }
}

impl Permit<Own> {
    /// The janitor may delete every video whose time is over.
    pub(crate) fn of_janitor(id: VideoId) -> Self {
        Self::new(id)
    }

    /// The permission to delete a video permanently, if the caller has it.
    pub(crate) fn of_owner(caller: &Identity, video: &VideoRecord, now: Timestamp) -> Result<Self, ApiError> {
        if may(caller, Action::Own, video, None, now) {
            return Ok(Self::new(video.id));
        }
        Err(caller.refusal("Only the owner of a video and administrators may delete it permanently, or give it away."))
    }
}

impl Permit<ManageDeleted> {
    /// The permission for the same video as long as it is not deleted.
    pub(crate) fn into_manage(self) -> Permit<Manage> {
        Permit::new(self.id).only_if(self.precondition)
    }
}

/// The video in the path of a request, if the caller has the permission.
///
/// To everyone who may not watch a video, it does not exist: the answer is 404, as for an id without a video.
pub(crate) struct Authorized<P> {
    pub(crate) permit: Permit<P>,
    pub(crate) video: Stored<VideoRecord>,
    pub(crate) collections: VideoCollections,
    pub(crate) caller: Identity,
}

impl<P: Permission, S: AsRef<Library> + Sync> FromRequestParts<S> for Authorized<P> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        let caller = Identity::from_request_parts(parts, app).await?;
        let id = path_id(parts).await?;
        let grant = parts.extensions.get::<GrantInPath>().cloned();
        Self::with_grant(app, caller, id, grant).await
    }
}

impl<P: Permission> Authorized<P> {
    /// A video that a request names elsewhere than in its path.
    pub(crate) async fn of(app: &Library, caller: &Identity, id: VideoId) -> Result<Self, ApiError> {
        Self::with_grant(app, caller.clone(), id, None).await
    }

    async fn with_grant(
        app: &Library,
        caller: Identity,
        id: VideoId,
        grant: Option<GrantInPath>,
    ) -> Result<Self, ApiError> {
        let mut video = app.store.video(id).await?;
        if video.is_none() && id.is_new() && !app.membership.is_alone() {
            wait_for_record(app, RecordKey::video(id).into()).await?;
            video = app.store.video(id).await?;
        }
        let video = video.filter(|video| P::INCLUDES_DELETED || video.value.deleted_at.is_none());
        let video = video.ok_or_else(|| not_found(id))?;
        let collections = app.store.collections_of(&video.value).await?;
        let (is_permitted, refusal) = if P::IS_DOWNLOAD {
            let is_permitted = download_right(app, grant, &caller, &video.value, &collections).await?.is_some();
            let detail = "The owner has turned off downloads of this video. You can still watch it.";
            let detail =
                if video.value.downloads_off { detail } else { "You can watch this video, but not download it." };
            (is_permitted, ApiError::new(ProblemType::Forbidden, detail))
        } else {
            let detail = "Only the owner of the video, the editors of its collection and administrators may do this.";
            (may(&caller, P::ACTION, &video.value, &collections, app.now()), caller.refusal(detail))
        };
        if is_permitted || (P::INCLUDES_SENDER && gets_feedback(&caller, &video.value)) {
            return Ok(Self { permit: Permit::new(id), video, collections, caller });
        }
        Err(if is_visible(&caller, &video.value, &collections, app.now()) { refusal } else { not_found(id) })
    }
}

/// The video, if it exists and the caller may watch it.
pub(crate) async fn visible_video(
    app: &Library,
    caller: &Identity,
    id: VideoId,
) -> Result<Option<VideoRecord>, StoreError> {
    let Some(Stored { value: video, .. }) = app.store.video(id).await? else { return Ok(None) };
    let collections = app.store.collections_of(&video).await?;
    Ok(is_visible(caller, &video, &collections, app.now()).then_some(video))
}

/// An administrator. As an extractor, it refuses everybody else before the path and the body are parsed.
pub(crate) struct Administrator(pub(crate) Identity);

impl<S: Send + Sync> FromRequestParts<S> for Administrator {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let caller = Identity::from_request_parts(parts, state).await?;
        caller.require_admin().map(|()| Self(caller))
    }
}

/// The person whose watch positions a request concerns. As an extractor, it refuses everybody else before the body is
/// read.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Viewer(pub(crate) UserId);

impl<S: Send + Sync> FromRequestParts<S> for Viewer {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let caller = Identity::from_request_parts(parts, state).await?;
        let detail = "Only people have a watch history. An API token needs the scope `read`.";
        caller.viewer_id().map(Self).ok_or_else(|| caller.refusal(detail))
    }
}

/// Waits a moment for a record that another web service may have created.
async fn wait_for_record(app: &Library, key: RecordKey) -> Result<(), StoreError> {
    let mut changes = app.store.subscribe();
    if app.store.get::<IgnoredAny>(&key).await?.is_none() {
        timeout(RECORD_WAIT_MAX, wait_for_change(&mut changes, |changed| *changed == key)).await.ok();
    }
    Ok(())
}

/// The id of the video or the collection in the path of a request.
async fn path_id<T: FromStr<Err = ParseIdError>>(parts: &mut Parts) -> Result<T, ApiError> {
    let parameters = RawPathParams::from_request_parts(parts, &()).await.map_err(ApiError::internal)?;
    let id = parameters.iter().find(|(name, _)| *name == "id").map_or_default(|(_, id)| id);
    id.parse().map_err(|error| ApiError::bad_request(format!("Invalid URL: {error}")))
}
