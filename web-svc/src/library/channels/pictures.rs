//! The picture of a channel. Like the logo of the site, it is small enough for a record.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use bytes::Bytes;
use serde::{Deserialize, Serialize};
use triton_api::UserId;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::{ChannelRecord, RecordKey};

use super::no_channel;
use crate::library::{Library, site::logo};

#[derive(Serialize, Deserialize)]
struct PictureRecord {
    /// The version of this shape.
    v: u32,
    /// The picture in base64.
    jpeg: String,
}

pub(super) async fn read(app: &Library, owner: UserId) -> Result<Option<Bytes>, StoreError> {
    let record = match app.store.get::<PictureRecord>(&RecordKey::channel_picture(owner)).await {
        Err(StoreError::Decode { .. }) => None,
        other => other?,
    };
    Ok(record.and_then(|record| STANDARD.decode(record.value.jpeg).ok()).map(Bytes::from))
}

/// Encodes an uploaded picture again, and gives it to the channel.
pub(super) async fn replace(app: &Library, owner: UserId, picture: &[u8]) -> Result<ChannelRecord, ApiError> {
    let encoding = app.pipeline.avatar_of_picture(picture, &app.work_dir, &app.requests_ended);
    set(app, owner, Some(&logo::encoded(picture, encoding).await?)).await
}

/// Stores a picture, or removes it.
pub(super) async fn set(app: &Library, owner: UserId, jpeg: Option<&[u8]>) -> Result<ChannelRecord, ApiError> {
    decide(&*app.journal, || async {
        let Stored { value: mut channel, revision } = app.store.channel(owner).await?.ok_or_else(no_channel)?;
        channel.picture = jpeg.map(logo::version_of);
        let change = Change::new().put(RecordKey::channel(owner), Expect::At(revision), &channel)?;
        let key = RecordKey::channel_picture(owner);
        let change = match jpeg {
            Some(jpeg) => change.put(key, Expect::Anything, &PictureRecord { v: 1, jpeg: STANDARD.encode(jpeg) })?,
            None => change.delete(key, Expect::Anything),
        };
        Ok((channel, Some(change)))
    })
    .await
}
