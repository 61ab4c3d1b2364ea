//! Streams a blob from the ring to a client that may read it.

use axum::{body::Body, response::Response};
use http::HeaderMap;
use triton_api::{BlobKey, range};
use triton_http::ApiError;
use triton_ring::RingError;

use super::immutable_content::{self, Content, ContentMeta, RequestedPart};
use crate::base::Base;

/// Answers with the blob, or the requested part of it.
pub(crate) async fn relay(
    app: &Base,
    key: &BlobKey,
    meta: ContentMeta,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    if immutable_content::is_conditional(headers) {
        return relay_after_head(app, key, meta, headers).await;
    }
    let part = match immutable_content::range_of(headers).map(range::absolute) {
        // The range counts from the end, so the blob's length must be known.
        Some(None) => return relay_after_head(app, key, meta, headers).await,
        Some(Some(part)) => Some(part),
        None => None,
    };
    let read = match app.ring.open_media(key, part.clone()).await {
        Err(RingError::Range { .. }) => return relay_after_head(app, key, meta, headers).await,
        opened => opened?,
    };
    let etag = immutable_content::etag(read.hash)?;
    let content = Content { etag: &etag, len_bytes: read.total_bytes, meta };
    match (part, content.requested_part(headers)?) {
        (None, _) => content.answer(None, Body::from_stream(read.stream)),
        (Some(_), RequestedPart::Part(part)) if part == read.range => {
            content.answer(Some(&part), Body::from_stream(read.stream))
        }
        // `If-Range` names a different content. This URL never had one, so send the whole content.
        (Some(_), _) => content.answer(None, Body::from_stream(app.ring.open_media(key, None).await?.stream)),
    }
}

/// Like [`relay`], for the rare requests whose answer depends on the blob's length or hash.
async fn relay_after_head(
    app: &Base,
    key: &BlobKey,
    meta: ContentMeta,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let head = app.ring.head_of_media(key).await?;
    let etag = immutable_content::etag(head.hash)?;
    let content = Content { etag: &etag, len_bytes: head.total_bytes, meta };
    match content.requested_part(headers)? {
        RequestedPart::NotModified => Ok(content.not_modified()),
        RequestedPart::Whole => content.answer(None, Body::from_stream(app.ring.open_media(key, None).await?.stream)),
        RequestedPart::Part(part) => {
            let read = app.ring.open_media(key, Some(part.clone())).await?;
            content.answer(Some(&part), Body::from_stream(read.stream))
        }
    }
}
