//! Closes the videos that releases before 0.7.0 have published by default, when their site gets its first administrator.

use serde_json::Value;
use triton_api::rest::video::Visibility;
use triton_http::ApiError;
use triton_metadata::journal::edit_videos;
use triton_records::{RecordKey, VideoRecord};

use crate::Accounts;

/// Call this before the administrator is committed, so that a crash leaves nothing open.
pub(super) async fn close(accounts: &Accounts) -> Result<(), ApiError> {
    let store = accounts.store();
    let settings = store.get::<Value>(&RecordKey::site_settings()).await?;
    if settings.is_some_and(|settings| settings.value["default_visibility"] == "public") {
        return Ok(());
    }
    let edit = |video: &mut VideoRecord| {
        let is_default = match video.visibility {
            Visibility::Public => true,
            // Without accounts, their page began broadcasts like this.
            Visibility::Unlisted => video.broadcast.is_some(),
            _ => false,
        };
        if is_default && !video.is_audience_chosen {
            video.visibility = Visibility::Private;
        }
    };
    Ok(edit_videos(store, accounts.journal(), &store.all_videos_of(None).await?, &edit).await?)
}
