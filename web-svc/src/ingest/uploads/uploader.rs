//! The sender of an upload, and how much they may send.

use futures_util::future::OptionFuture;
use triton_accounts::Identity;
use triton_api::{UserId, VideoId};
use triton_http::{ApiError, ClientAddress};
use triton_metadata::store::StoreError;
use triton_records::PART_BYTES;

use super::UploadError;
use crate::{
    ingest::{Ingest, live},
    library::{links::hand_ins::OpenLink, videos::lifecycle::queue_limit::check_queue},
};

/// The sender of an upload.
#[derive(Debug, Clone, Copy)]
pub struct Uploader {
    /// The client, for limits.
    pub client: ClientAddress,
    /// The person. Without one, the video belongs to the administrators.
    pub owner: Option<UserId>,
}

impl Uploader {
    /// Checks that the caller may upload videos.
    pub async fn of(app: &Ingest, caller: &Identity, client: ClientAddress) -> Result<Self, ApiError> {
        caller.require_upload()?;
        check_queue(app, caller).await?;
        Ok(Self { client, owner: caller.user_id() })
    }
}

/// The maximum size of an upload. It changes while other uploads of the same person arrive or end.
#[derive(Debug, Clone, Copy)]
pub struct SizeLimit {
    bytes_max: u64,
    /// True if the person's quota is the reason for this maximum.
    is_quota: bool,
    /// The size of the upload at which the limit is determined again.
    valid_until_bytes: u64,
    /// The video that gets the file.
    replaces: Option<VideoId>,
}

impl SizeLimit {
    /// The limit for an upload of this person: for `upload`, or for a new one. A replacement can use the space of the present file, and
    /// counts for the video's owner instead.
    pub(crate) async fn of(
        app: &Ingest,
        sender: Option<UserId>,
        upload: Option<VideoId>,
        replaces: Option<VideoId>,
    ) -> Result<Self, StoreError> {
        let replaced = OptionFuture::from(replaces.map(|id| app.store.video(id))).await.transpose()?.flatten();
        let (owner, freed_bytes) =
            replaced.map_or((sender, 0), |video| (video.value.access.owner, video.value.quota_bytes()));
        let mut left = u64::MAX;
        if let Some(person) = owner
            && let Some(bytes_left) = app.accounts.quota_left(person).await?
        {
            let arriving =
                app.store.uploading_bytes_of(person, upload).await? + app.uploads.form_bytes_of(person, upload);
            let arriving = arriving.saturating_add(live::arriving_bytes_of(app, person, None).await?);
            left = bytes_left.saturating_add(freed_bytes).saturating_sub(arriving);
        }
        let is_quota = left < app.upload_bytes_max;
        Ok(Self { bytes_max: left.min(app.upload_bytes_max), is_quota, valid_until_bytes: 0, replaces })
    }

    /// Refuses a file of this size if it is too large.
    pub fn check(self, len_bytes: u64) -> Result<(), UploadError> {
        let Self { bytes_max, is_quota, .. } = self;
        match len_bytes > bytes_max {
            false => Ok(()),
            true if is_quota => Err(UploadError::OverQuota { bytes_left: bytes_max }),
            true => Err(UploadError::TooLarge { bytes_max }),
        }
    }

    /// Like [`Self::check`], for an upload of unknown length. Determines the limit again after each part, and before a
    /// refusal.
    pub(super) async fn check_received(
        &mut self,
        app: &Ingest,
        owner: Option<UserId>,
        upload: VideoId,
        received_bytes: u64,
    ) -> Result<(), UploadError> {
        if received_bytes > self.valid_until_bytes.min(self.bytes_max) {
            *self = Self::of(app, owner, Some(upload), self.replaces).await?;
            self.valid_until_bytes = received_bytes + PART_BYTES;
        }
        self.check(received_bytes)
    }
}

/// The size of the largest file that fits into the link's quota, and into that of the collection's owner.
pub(crate) async fn bytes_left_for_hand_in(app: &Ingest, open: &OpenLink) -> Result<u64, StoreError> {
    let used_bytes = app.store.hand_in_totals_of(open.link.id).await?.used_bytes;
    let of_link = open.link.quota_bytes.unwrap_or_default().saturating_sub(used_bytes);
    let of_owner = match open.collection.access.owner {
        Some(owner) => {
            let live_bytes = live::arriving_bytes_of(app, owner, None).await?;
            app.accounts.quota_left_for_upload(owner, None).await?.map(|left| left.saturating_sub(live_bytes))
        }
        None => None,
    };
    Ok(of_link.min(of_owner.unwrap_or(u64::MAX)).min(app.upload_bytes_max))
}
