//! Creates an upload, with or without its first bytes, or joins partial uploads.

use std::time::Duration;

use axum::{
    extract::{Request, State},
    response::{IntoResponse, Response},
};
use http::{HeaderMap, HeaderValue, StatusCode, header as standard};
use tokio::time::timeout;
use triton_accounts::Identity;
use triton_api::{
    VideoId,
    rest::{
        feature::Feature,
        schema::Binary,
        upload::{header, route},
        video::UploadQuery,
    },
};
use triton_http::{
    ApiError,
    request::{extract::Query, unread_body},
};
use triton_records::{UploadKind, UploadRecord};

use super::{
    append_chunk::{append, chunk},
    tus_headers::{bytes, concat, is_chunk, location, progress, text, wrong_content_type},
};
use crate::{
    base::http::shared_body,
    ingest::{
        Ingest,
        uploads::{
            Uploader,
            own_upload::hand_in_token,
            tus::{self, Chunk, NewUpload, TusError},
        },
    },
    library::{collections::entries, links::hand_ins},
};

/// The longest wait for parts to be joined, and for the check of a complete file. If a proxy gives up before the client
/// knows the URL, the client creates a second upload of the same file.
const WORK_WAIT_MAX: Duration = Duration::from_secs(20);

/// Create an upload.
///
/// The resulting video has the same id as the upload. With the content type `application/offset+octet-stream`, the body
/// can contain the first bytes of the file.
///
/// To upload parts of a file in parallel, create each part with `Upload-Concat: partial`. Then create an upload with
/// `Upload-Concat: final;` and the URLs of the parts.
///
/// The answer waits at most 20 seconds until the parts are joined and the complete file is checked. The service then
/// continues in the background. If it refuses the file later, HEAD answers with 410.
#[utoipa::path(
    post, path = route::UPLOADS, tag = "uploads", operation_id = "createUpload",
    params(
        UploadQuery,
        ("Tus-Resumable" = String, Header, pattern = r"^1\.0\.0$", description = "The version of the protocol: `1.0.0`."),
        ("Upload-Length" = Option<u64>, Header, description = "The length of the whole file in bytes. Omit it if the upload joins partial uploads."),
        ("Upload-Defer-Length" = Option<u32>, Header, minimum = 1, maximum = 1, description = "Send `1` instead of `Upload-Length` if you do not know the length yet."),
        ("Upload-Metadata" = Option<String>, Header,
         description = "Pairs of a name and a base64 value, separated by commas. The names are `filename`, `title`, `description`, `visibility`, `collection`, `tags`, `recorded_at`, `available_from` and `available_until`. `replaces` names a video whose file the upload replaces. If `watch_again` is `true`, attendance then no longer counts the earlier files. `recording` needs no value: if the length is deferred and no request arrives for five minutes, the stored bytes become the video. `released` with the value `false` keeps the video from its audience until an edit releases it. Unreadable values of `collection`, `replaces`, `tags` and `recorded_at` are ignored; the first two then make `private` the default. With a hand-in link, only the file name, the title and the description count, and `from` names the sender."),
        ("Hand-In-Token" = Option<String>, Header, description = "The last part of the address of a hand-in link. Send it with every request of the upload."),
        ("Upload-Concat" = Option<String>, Header,
         pattern = "^(partial|final;( ?[^ ]*/api/v1/uploads/[A-Za-z0-9_-]{21}[AQgw])+)$", description = "`partial`, or `final;` followed by the URLs of partial uploads, separated by spaces."),
        ("Upload-Checksum" = Option<String>, Header,
         pattern = "^(sha1 [A-Za-z0-9+/]{26}[AEIMQUYcgkosw048]=|sha256 [A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=)$",
         description = "The checksum of the body: `sha1` or `sha256`, a space, and the digest in base64."),
    ),
    request_body(content = Binary, content_type = "application/offset+octet-stream"),
    responses(
        (status = 201, description = "The upload is created.",
         headers(("location" = String, description = "The URL of the upload."),
                 ("upload-offset" = u64, description = "The number of stored bytes."),
                 ("upload-expires" = String, description = "The time at which the upload is deleted if no more bytes arrive."))),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "The person may not upload videos."),
        (status = 404, description = "The collection or the hand-in link does not exist."),
        (status = 409, description = "One of the partial uploads to join is incomplete."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "The file cannot be used as a video."),
        (status = 429, description = "The person has too many unfinished uploads, or too many videos that are waiting for processing."),
        (status = 503, description = "The server has too many unfinished uploads, or cannot write metadata now."),
        (status = 507, description = "The file does not fit into the person's quota."),
    )
)]
pub(super) async fn create_upload(
    State(app): State<Ingest>,
    caller: Identity,
    query: Result<Query<UploadQuery>, ApiError>,
    request: Request,
) -> Result<Response, ApiError> {
    let headers = request.headers().clone();
    let (_, rest) = shared_body::share(request);
    let new = new_upload(&app, caller, &headers, query, &rest).await;
    let created = match new {
        Ok((new, chunk)) => tus::create(&app, new).await.map(|record| (record, chunk)).map_err(ApiError::from),
        Err(error) => Err(error),
    };
    if created.is_err() {
        unread_body::drain(rest).await;
    }
    let (record, chunk) = created?;
    let id = record.id;
    let address = HeaderValue::from_str(&location(id)).map_err(ApiError::internal)?;
    // Boxed because the future holds several records.
    let record = match Box::pin(begin(&app, record, chunk)).await {
        Ok(record) => record,
        Err(error) if error.discards_new_upload() => {
            // The client does not receive the upload's URL, so it could never continue.
            discard(&app, id).await;
            return Err(error.into());
        }
        // The client can continue with the bytes that are stored.
        Err(error) => return Err(ApiError::from(error).with_header(standard::LOCATION, address)),
    };
    let mut headers = progress(&record);
    headers.insert(standard::LOCATION, address);
    Ok((StatusCode::CREATED, headers).into_response())
}

/// Reads the new upload from the request, with its first bytes if there are any.
async fn new_upload(
    app: &Ingest,
    caller: Identity,
    headers: &HeaderMap,
    query: Result<Query<UploadQuery>, ApiError>,
    rest: &shared_body::SharedBody,
) -> Result<(NewUpload, Option<Chunk>), ApiError> {
    let (uploader, hand_in) = match hand_in_token(headers) {
        Some(token) => {
            let link = hand_ins::open(app, token).await?;
            app.membership.require(Feature::WithheldVideos)?;
            entries::check_room(app, &link.collection, 1).await??;
            (Uploader { owner: link.collection.access.owner, client: rest.client() }, Some(link))
        }
        None => (Uploader::of(app, &caller, rest.client()).await?, None),
    };
    let Query(query) = query?;
    let (kind, pieces) = concat(headers)?;
    let len_bytes = length(headers, kind)?;
    let has_body = bytes(headers, standard::CONTENT_LENGTH.as_str())?.is_some_and(|len_bytes| len_bytes > 0);
    if has_body && (!is_chunk(headers) || kind == UploadKind::Final) {
        return Err(wrong_content_type());
    }
    let chunk = Chunk { check_wait_max: WORK_WAIT_MAX, ..chunk(headers, 0, rest.clone())? };
    let metadata = text(headers, header::UPLOAD_METADATA)?.unwrap_or_default().to_owned();
    let new = NewUpload { uploader, caller, hand_in, kind, len_bytes, metadata, query, pieces };
    Ok((new, is_chunk(headers).then_some(chunk)))
}

/// The length of the new upload, if the client declares it already.
fn length(headers: &HeaderMap, kind: UploadKind) -> Result<Option<u64>, ApiError> {
    let is_deferred = match text(headers, header::UPLOAD_DEFER_LENGTH)?.map(str::trim) {
        None => false,
        Some("1") => true,
        Some(_) => return Err(ApiError::bad_request("The header Upload-Defer-Length must be 1, or be omitted.")),
    };
    let detail = match (kind, bytes(headers, header::UPLOAD_LENGTH)?) {
        (UploadKind::Final, None) if !is_deferred => return Ok(None),
        (UploadKind::Single | UploadKind::Partial, len_bytes) if is_deferred != len_bytes.is_some() => {
            return Ok(len_bytes);
        }
        (UploadKind::Final, _) => {
            "A final upload has the length of its parts. Omit Upload-Length and Upload-Defer-Length."
        }
        (_, Some(_)) => "Send either Upload-Length or Upload-Defer-Length, not both.",
        (_, None) => {
            "The header Upload-Length is missing. If you do not know the length yet, send `Upload-Defer-Length: 1`."
        }
    };
    Err(ApiError::bad_request(detail))
}

/// Runs the first step of a new upload: joins its pieces, appends its first bytes, or examines an empty file.
async fn begin(app: &Ingest, record: UploadRecord, chunk: Option<Chunk>) -> Result<UploadRecord, TusError> {
    if record.kind == UploadKind::Final {
        if let Ok(joined) = timeout(WORK_WAIT_MAX, tus::join(app, record.id)).await {
            joined?;
        }
        return Ok(tus::find(app, record.id).await?.value);
    }
    if let Some(chunk) = chunk {
        return append(app, record.id, chunk).await;
    }
    // An empty file is already complete, and refused because it is not a video.
    tus::queue_if_complete(app, record.id).await?;
    Ok(record)
}

async fn discard(app: &Ingest, id: VideoId) {
    match tus::end(app, id, None).await {
        // Keep a video that is already queued, even though the client does not know of it.
        Ok(()) | Err(TusError::Finished) => {}
        Err(error) => tracing::warn!(upload.id = %id, %error, "cannot delete an upload: it will expire"),
    }
}
