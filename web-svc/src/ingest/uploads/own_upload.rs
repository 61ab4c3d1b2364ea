//! Resumable uploads belong to the person who began them, or to the people with their hand-in link.

use http::HeaderMap;
use triton_accounts::Identity;
use triton_api::{VideoId, rest::hand_in::HAND_IN_TOKEN};
use triton_http::ApiError;
use triton_metadata::store::StoreError;

use crate::{
    ingest::{
        Ingest,
        uploads::tus::{self, TusError},
    },
    library::{
        access::{Own, Permit},
        links::hand_ins,
    },
};

/// Proof that the caller may continue or cancel an upload.
#[derive(Debug)]
pub(crate) struct OwnUpload(VideoId);

impl OwnUpload {
    /// Checks that the caller may upload, and that the upload belongs to them. Administrators may continue every
    /// upload. To everyone else, the upload does not exist, even if it has ended: the reason can contain the owner's
    /// quota.
    pub(crate) async fn check(
        app: &Ingest,
        caller: &Identity,
        headers: &HeaderMap,
        id: VideoId,
    ) -> Result<Self, ApiError> {
        if let Some(token) = hand_in_token(headers) {
            let may_continue = hand_ins::may_continue(app, token, &tus::find_any(app, id).await?.value).await?;
            return if may_continue { Ok(Self(id)) } else { Err(TusError::NotFound.into()) };
        }
        caller.require_upload()?;
        let owner = tus::find_any(app, id).await?.value.owner;
        let is_own = owner.is_some() && owner == caller.user_id();
        if is_own || caller.is_admin() { Ok(Self(id)) } else { Err(TusError::NotFound.into()) }
    }

    /// The permission to cancel the upload of a form, whose only record is the video; `None` for all other uploads, and
    /// if the caller may not manage the video.
    pub(crate) async fn permit_for_form(
        app: &Ingest,
        caller: &Identity,
        id: VideoId,
    ) -> Result<Option<Permit<Own>>, StoreError> {
        let form = app.store.video(id).await?.filter(|video| video.value.receiving_process.is_some());
        Ok(form.and_then(|form| Permit::of_owner(caller, &form.value, app.now()).ok()))
    }

    /// The upload, which is also the id of its video.
    pub(crate) fn id(&self) -> VideoId {
        self.0
    }
}

/// The token of the hand-in link with which a request is sent.
pub(crate) fn hand_in_token(headers: &HeaderMap) -> Option<&str> {
    headers.get(HAND_IN_TOKEN).map(|token| token.to_str().unwrap_or_default())
}
