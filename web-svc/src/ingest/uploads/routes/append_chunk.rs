//! Appends bytes to an upload.

use std::time::Duration;

use axum::{
    extract::{Request, State},
    response::{IntoResponse, Response},
};
use http::{HeaderMap, StatusCode, header as standard};
use triton_accounts::Identity;
use triton_api::{
    VideoId,
    rest::{
        schema::Binary,
        upload::{header, route},
    },
};
use triton_http::{
    ApiError,
    request::{extract::Path, unread_body},
};
use triton_records::UploadRecord;

use super::tus_headers::{bytes, checksum, is_chunk, progress, upload_id, wrong_content_type};
use crate::{
    base::http::shared_body,
    ingest::{
        Ingest,
        uploads::{
            own_upload::OwnUpload,
            tus::{self, Chunk, TusError},
        },
    },
};

/// Append bytes to an upload.
///
/// If the connection breaks, the service keeps the bytes that have arrived. Use HEAD to get the current offset, and
/// continue from there. Any web service of the cluster accepts the next request.
///
/// After the last byte, the service checks the file and queues the video. If the file cannot be used as a video, the
/// service answers with 422 and deletes it. If two requests append to the same upload, the later one wins.
#[utoipa::path(
    patch, path = route::UPLOAD, tag = "uploads", operation_id = "appendUpload",
    params(
        ("id" = VideoId, Path, description = "The id of the upload."),
        ("Tus-Resumable" = String, Header, pattern = r"^1\.0\.0$", description = "The version of the protocol: `1.0.0`."),
        ("Upload-Offset" = u64, Header, description = "The offset of the first byte. It must equal the current offset of the upload."),
        ("Upload-Length" = Option<u64>, Header, description = "The length of the whole file in bytes. Send it as soon as you know it if the upload was created with `Upload-Defer-Length`."),
        ("Upload-Checksum" = Option<String>, Header,
         pattern = "^(sha1 [A-Za-z0-9+/]{26}[AEIMQUYcgkosw048]=|sha256 [A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=)$",
         description = "The checksum of the body: `sha1` or `sha256`, a space, and the digest in base64."),
    ),
    request_body(content = Binary, content_type = "application/offset+octet-stream"),
    responses(
        (status = 204, description = "The bytes are stored.",
         headers(("upload-offset" = u64, description = "The new offset of the upload."),
                 ("upload-expires" = String, description = "The time at which the upload is deleted if no more bytes arrive."))),
        (status = 403, description = "The upload joins partial uploads and accepts no bytes."),
        (status = 404, description = "The upload does not exist."),
        (status = 409, description = "The offset is wrong, or another request has taken over the upload."),
        (status = 410, description = "The upload was cancelled or has expired."),
        (status = 413, description = "The body exceeds the length of the upload."),
        (status = 415, description = "The content type is not `application/offset+octet-stream`."),
        (status = 422, description = "The file cannot be used as a video."),
        (status = 503, description = "The service cannot store the bytes now, or they stopped arriving. Continue the upload."),
        (status = 507, description = "The file does not fit into the person's quota."),
    )
)]
pub(super) async fn append_upload(
    State(app): State<Ingest>,
    caller: Identity,
    Path(id): Path<String>,
    request: Request,
) -> Result<Response, ApiError> {
    let headers = request.headers().clone();
    let (_, rest) = shared_body::share(request);
    let parsed = match parse_chunk(&id, &headers, rest.clone()) {
        Ok((id, chunk)) => OwnUpload::check(&app, &caller, &headers, id).await.map(|own| (own.id(), chunk)),
        Err(error) => Err(error),
    };
    if parsed.is_err() {
        unread_body::drain(rest).await;
    }
    let (id, chunk) = parsed?;
    let record = append(&app, id, chunk).await?;
    Ok((StatusCode::NO_CONTENT, progress(&record)).into_response())
}

fn parse_chunk(id: &str, headers: &HeaderMap, rest: shared_body::SharedBody) -> Result<(VideoId, Chunk), ApiError> {
    let id = upload_id(id)?;
    if !is_chunk(headers) {
        return Err(wrong_content_type());
    }
    let missing = || ApiError::bad_request("The header Upload-Offset is missing: the offset of the first byte.");
    let offset = bytes(headers, header::UPLOAD_OFFSET)?.ok_or_else(missing)?;
    Ok((id, chunk(headers, offset, rest)?))
}

/// The body of a request as a chunk of an upload.
pub(super) fn chunk(headers: &HeaderMap, offset: u64, rest: shared_body::SharedBody) -> Result<Chunk, ApiError> {
    let declared_bytes = bytes(headers, standard::CONTENT_LENGTH.as_str())?.unwrap_or_default();
    let len_bytes = bytes(headers, header::UPLOAD_LENGTH)?;
    Ok(Chunk {
        offset,
        declared_bytes,
        len_bytes,
        body: rest,
        checksum: checksum(headers)?,
        check_wait_max: Duration::MAX,
    })
}

/// Appends a chunk. If it is refused, the rest of the body is read, so that the client receives the error.
pub(super) async fn append(app: &Ingest, id: VideoId, chunk: Chunk) -> Result<UploadRecord, TusError> {
    let rest = chunk.body.clone();
    let received = tus::receive(app, id, chunk).await;
    if received.as_ref().is_err_and(TusError::should_drain_body) {
        unread_body::drain(rest).await;
    }
    received
}
