//! Permissions for videos. Handlers for one video normally get it, and the proofs that other functions require, from
//! here.

mod download;
mod own_upload;
mod playable;
mod video_view;

use std::{marker::PhantomData, time::Duration};

use axum::extract::{FromRequestParts, RawPathParams};
use http::request::Parts;
use tokio::time::timeout;
use triton_accounts::{Action, Identity, is_visible, may};
use triton_api::{ProblemType, UserId, VideoId};
use triton_http::ApiError;
use triton_metadata::{
    journal::RecordKey,
    records::VideoRecord,
    store::{StoreError, Stored, wait_for_change},
};

pub(crate) use self::{
    own_upload::OwnUpload,
    playable::{Freshness, Playable, with_grants_in_paths},
    video_view::{media_prefix, view, view_with_link},
};
use crate::{app::App, videos::not_found};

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
}

/// Permission to see and play a video.
#[derive(Debug)]
pub(crate) struct Watch;

impl Permission for Watch {
    const ACTION: Action = Action::Watch;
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

/// Permission to restore a deleted video, or to delete it permanently.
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
    permission: PhantomData<P>,
}

impl<P> Permit<P> {
    fn new(id: VideoId) -> Self {
        Self { id, permission: PhantomData }
    }

    /// The video.
    pub(crate) fn id(&self) -> VideoId {
        self.id
    }
}

impl Permit<Manage> {
    /// The permission for a video that does not come from the path of a request, if the caller has it.
    pub(crate) fn of_caller(caller: &Identity, video: &VideoRecord) -> Option<Self> {
        may(caller, Action::Manage, video).then(|| Self::new(video.id))
    }
}

impl Permit<ManageDeleted> {
    /// The janitor may delete every video whose time is over.
    pub(crate) fn of_janitor(id: VideoId) -> Self {
        Self::new(id)
    }

    /// The permission for the same video as long as it is not deleted.
    pub(crate) fn into_manage(self) -> Permit<Manage> {
        Permit::new(self.id)
    }
}

/// The video in the path of a request, if the caller has the permission.
///
/// To everyone who may not watch a video, it does not exist: the answer is 404, as for an id without a video.
pub(crate) struct Authorized<P> {
    pub(crate) permit: Permit<P>,
    pub(crate) video: Stored<VideoRecord>,
    pub(crate) caller: Identity,
}

impl<P: Permission> FromRequestParts<App> for Authorized<P> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        let caller = Identity::from_request_parts(parts, app).await?;
        let id = video_id(parts).await?;
        let mut video = app.store.video(id).await?;
        if video.is_none() && id.is_new() && !app.membership.is_alone() {
            wait_for_record(app, id).await?;
            video = app.store.video(id).await?;
        }
        let video = video.filter(|video| P::INCLUDES_DELETED || video.value.deleted_at.is_none());
        let video = video.ok_or_else(|| not_found(id))?;
        let (is_permitted, refusal) = if P::IS_DOWNLOAD {
            let is_permitted = download::is_permitted(app, parts, &caller, &video.value).await?;
            let detail = "The owner has turned off downloads of this video. You can still watch it.";
            (is_permitted, ApiError::new(ProblemType::Forbidden, detail))
        } else {
            let detail = "Only the owner of the video and administrators may do this.";
            (may(&caller, P::ACTION, &video.value), caller.refusal(detail))
        };
        if is_permitted {
            return Ok(Self { permit: Permit::new(id), video, caller });
        }
        Err(if is_visible(&caller, &video.value) { refusal } else { not_found(id) })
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

/// Waits a moment for the record of a video that another web service may have created.
async fn wait_for_record(app: &App, id: VideoId) -> Result<(), StoreError> {
    let mut changes = app.store.subscribe();
    let key = RecordKey::video(id);
    if app.store.video(id).await?.is_none() {
        timeout(RECORD_WAIT_MAX, wait_for_change(&mut changes, |changed| *changed == key)).await.ok();
    }
    Ok(())
}

/// The id of the video in the path of a request.
async fn video_id(parts: &mut Parts) -> Result<VideoId, ApiError> {
    let parameters = RawPathParams::from_request_parts(parts, &()).await.map_err(ApiError::internal)?;
    let id = parameters.iter().find(|(name, _)| *name == "id").map(|(_, id)| id).unwrap_or_default();
    id.parse().map_err(|error: triton_api::id::ParseIdError| ApiError::bad_request(format!("Invalid URL: {error}")))
}
