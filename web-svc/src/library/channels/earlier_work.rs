//! The videos and collections that a person had before their channel. They show its public name only if the person chooses that.

use jiff::Timestamp;
use triton_api::UserId;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, decide, edit_videos},
    store::{ListViewer, StoreError, VideoListing},
};
use triton_records::{ChannelRecord, VideoRecord};

use crate::library::Library;

/// Returns true if the channel shows earlier videos that its owner was never asked about.
pub(super) async fn needs_review(app: &Library, channel: &ChannelRecord) -> Result<bool, StoreError> {
    if channel.is_reviewed {
        return Ok(false);
    }
    let listing = VideoListing {
        viewer: ListViewer::Owner(channel.owner),
        channel: Some(channel.owner),
        before: Some(channel.created_at),
        limit: 1,
        ..VideoListing::default()
    };
    Ok(!app.store.videos(&listing).await?.is_empty())
}

/// Takes everything out of a person's channel that was created before this time.
pub(super) async fn take_out(app: &Library, owner: UserId, before: Timestamp) -> Result<(), ApiError> {
    let edit = |video: &mut VideoRecord| {
        // The end of a form's upload expects its record unchanged.
        if video.created_at < before && video.channel_owner() == Some(owner) && video.receiving_process.is_none() {
            video.in_channel = Some(false);
        }
    };
    edit_videos(&app.store, &*app.journal, &app.store.all_videos_of(Some(owner)).await?, &edit).await?;
    for id in app.store.collections_owned_by(owner).await? {
        decide(&*app.journal, || async {
            let stored = app.store.collection(id).await?;
            let earlier =
                stored.filter(|one| one.value.created_at < before && one.value.channel_owner() == Some(owner));
            let Some(earlier) = earlier else { return Ok(((), None)) };
            let mut collection = earlier.value.clone();
            collection.in_channel = Some(false);
            let change = Change::new().put_collection(&app.store, &*app.journal, &earlier, &mut collection).await?;
            Ok::<_, ApiError>(((), Some(change)))
        })
        .await?;
    }
    Ok(())
}
