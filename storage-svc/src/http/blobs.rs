//! Writing and deleting blobs.

use axum::{
    body::Body,
    extract::State,
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode, header::ETAG};
use triton_api::rest::{
    schema::Binary,
    storage::{BlobReceipt, route},
};
use triton_http::{ApiError, request::extract::Json};

use super::blob_headers::{self, KeyInPath};
use crate::{blocking, http::receive_blob::receive, node::Node};

/// Store a blob.
///
/// Answers when the blob is durable. Storing the same content again succeeds. Other content under the same key is
/// refused.
#[utoipa::path(
    put, path = route::BLOB, tag = "blobs", operation_id = "putBlob",
    params(
        ("key" = triton_api::BlobKey, Path, description = "The blob's key, which may contain slashes."),
        ("triton-epoch" = Option<u64>, Header, description = "The writer's layout epoch. Refused if outdated."),
        ("triton-blake3" = Option<triton_api::BlobHash>, Header,
         description = "The content's expected BLAKE3 hash. Other content is refused."),
    ),
    request_body(content = Binary, content_type = "application/octet-stream", description = "The content."),
    responses(
        (status = 201, description = "The blob is durable.", body = BlobReceipt,
         headers(("etag" = String, description = "The content's BLAKE3 hash in quotes."))),
        (status = 200, description = "The same content was already stored.", body = BlobReceipt),
    )
)]
pub(super) async fn put_blob(
    State(node): State<Node>,
    KeyInPath(key): KeyInPath,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, ApiError> {
    let conditions = blob_headers::write_conditions(&key, &headers)?;
    let _permit = node.write_permit().await?;
    let stored = receive(&node.store, &key, conditions, body.into_data_stream()).await?;
    // The trace id of an upload finds this line. A video has too many segments for a line each.
    if key.is_part_of_original() {
        tracing::info!(blob.key = %key, "stored a part of an original");
    }
    let status = if stored.fresh { StatusCode::CREATED } else { StatusCode::OK };
    Ok((status, [(ETAG, blob_headers::etag(stored.receipt.hash))], Json(stored.receipt)).into_response())
}

/// Delete a blob.
///
/// A deleted key must not be used again. Deleting a blob that does not exist succeeds.
#[utoipa::path(
    delete, path = route::BLOB, tag = "blobs", operation_id = "deleteBlob",
    params(
        ("key" = triton_api::BlobKey, Path, description = "The blob's key, which may contain slashes."),
        ("triton-epoch" = Option<u64>, Header, description = "The caller's layout epoch. Refused if outdated."),
    ),
    responses((status = 204, description = "The blob is deleted, and the deletion is durable."))
)]
pub(super) async fn delete_blob(
    State(node): State<Node>,
    KeyInPath(key): KeyInPath,
    headers: HeaderMap,
) -> Result<StatusCode, ApiError> {
    let epoch = blob_headers::epoch(&headers)?;
    blocking::run(move || node.store.delete(&key, None, epoch)).await?;
    Ok(StatusCode::NO_CONTENT)
}
