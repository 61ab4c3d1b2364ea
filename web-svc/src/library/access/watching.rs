//! Admits viewers to a route of the API by their identity or by the grant of the media. Guests have only a grant.

use axum::extract::FromRequestParts;
use http::request::Parts;
use triton_accounts::grant;
use triton_http::ApiError;
use triton_records::VideoRecord;

use super::{Authorized, Playable, Watch, media_prefix, playable::GrantInPath};
use crate::library::{Library, videos::find};

/// A video that the client may watch.
pub(crate) struct Watching {
    pub(crate) video: VideoRecord,
    /// The beginning of the addresses of its media, for this client.
    pub(crate) media_prefix: String,
}

impl<S: AsRef<Library> + Sync> FromRequestParts<S> for Watching {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let app = state.as_ref();
        if let Some(GrantInPath(granted)) = parts.extensions.get::<GrantInPath>().cloned() {
            let playable = Playable::from_request_parts(parts, app).await?;
            let video = find(app, playable.id()).await?.value;
            return Ok(Self { video, media_prefix: format!("{}{granted}", grant::PREFIX) });
        }
        let Authorized { video, collections, caller, .. } = Authorized::<Watch>::from_request_parts(parts, app).await?;
        let media_prefix = media_prefix(app, &caller, &video.value, &collections, None).await?;
        Ok(Self { video: video.value, media_prefix })
    }
}
