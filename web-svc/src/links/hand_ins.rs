//! Hand-in links: people upload into a collection with them, and can do nothing else.

use jiff::SignedDuration;
use triton_accounts::Identity;
use triton_api::{
    CollectionId, ProblemType, clock,
    rest::{feature::Feature, hand_in::NewHandInLink, share::NewShareLink},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect},
    records::{CollectionLinkTarget, CollectionRecord, LinkRecord, Refusal},
    store::StoreError,
};

use super::{Links, collection_link_key, new_link, open_collection};
use crate::{app::App, videos::lifecycle::CommitError};

const OPEN_FOR_DEFAULT: SignedDuration = SignedDuration::from_hours(14 * 24);
const QUOTA_BYTES_DEFAULT: u64 = 20_000_000_000;

/// A hand-in link that works.
#[derive(Debug, Clone)]
pub(crate) struct OpenLink {
    pub(crate) collection: CollectionRecord,
    pub(crate) link: LinkRecord,
}

pub(crate) async fn create(
    app: &App,
    caller: &Identity,
    id: CollectionId,
    new: NewHandInLink,
) -> Result<LinkRecord, ApiError> {
    app.membership.require(Feature::WithheldVideos)?;
    let downloads_off = new.allow_download == Some(false);
    if downloads_off {
        app.membership.require(Feature::HandInDownloads)?;
    }
    if new.quota_bytes == Some(0) {
        return Err(ApiError::new(ProblemType::Unprocessable, "`quota_bytes` must be at least 1."));
    }
    let expires_at = Some(new.expires_at.unwrap_or_else(|| clock::now() + OPEN_FOR_DEFAULT));
    let link = new_link(app, caller, NewShareLink { name: new.name, expires_at, ..NewShareLink::default() }).await?;
    let link = LinkRecord { quota_bytes: Some(new.quota_bytes.unwrap_or(QUOTA_BYTES_DEFAULT)), downloads_off, ..link };
    Links::HandIn(id).add(app, caller, link).await
}

pub(crate) async fn open(app: &App, token: &str) -> Result<OpenLink, ApiError> {
    let (collection, link) = open_collection(app, token, |collection| &collection.hand_in_links).await?;
    Ok(OpenLink { collection, link })
}

impl OpenLink {
    /// The size of the largest file that fits into the link's quota, and into that of the collection's owner.
    pub(crate) async fn bytes_left(&self, app: &App) -> Result<u64, StoreError> {
        let of_link =
            self.link.quota_bytes.unwrap_or_default().saturating_sub(app.store.handed_in_bytes(self.link.id).await?);
        let of_owner = match self.collection.access.owner {
            Some(owner) => {
                let live_bytes = crate::live::arriving_bytes_of(app, owner, None).await?;
                app.accounts.quota_left_for_upload(owner, None).await?.map(|left| left.saturating_sub(live_bytes))
            }
            None => None,
        };
        Ok(of_link.min(of_owner.unwrap_or(u64::MAX)).min(app.upload_bytes_max))
    }

    /// Makes a change conflict with every other upload that the link begins from now on. So two web services never give
    /// away the same bytes of its quota.
    pub(crate) async fn with_reservation<E: CommitError>(&self, app: &App, change: Change) -> Result<Change, E> {
        let key = collection_link_key(&self.link.token);
        let ended = || Refusal::new(ProblemType::NotFound, "This link has ended.");
        let target = app.store.get::<CollectionLinkTarget>(&key).await?.ok_or_else(ended)?;
        Ok(change.put(key, Expect::At(target.revision), &target.value)?)
    }
}
