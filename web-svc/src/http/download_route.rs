//! Downloads a video as one file.

use axum::{body::Body, extract::State, response::Response};
use futures_util::StreamExt as _;
use http::{HeaderMap, header};
use triton_accounts::{Action, may};
use triton_api::{
    ProblemType, VideoId,
    rest::{editing::DownloadQuery, schema::Binary, video::route},
};
use triton_http::{ApiError, request::extract::Query};

use super::{
    attachment::attachment,
    immutable_content::{self, Content, ContentMeta, RequestedPart},
};
use crate::{
    access::{Authorized, Download},
    app::App,
    playback::download_file::DownloadFile,
};

/// Download the original file.
///
/// If the video is cut, viewers get the cut video as an MP4 file. The people who manage it get the original, unless they add
/// `cut=true` or use only the grant in the address.
///
/// Links on other websites work only for videos that everybody may watch, because sessions do not count there.
#[utoipa::path(
    get, path = route::DOWNLOAD, tag = "media", operation_id = "downloadOriginal", params(("id" = VideoId, Path, description = "The id of the video."), DownloadQuery),
    responses(
        (status = 200, description = "The whole file.", content_type = "application/octet-stream", body = Binary),
        (status = 206, description = "The requested range of the file.", content_type = "application/octet-stream", body = Binary),
        (status = 403, description = "The owner has turned off downloads.", body = triton_api::Problem, content_type = "application/problem+json"),
        (status = 409, description = "The video is still being uploaded, or its cuts are being applied again.", body = triton_api::Problem, content_type = "application/problem+json"),
    )
)]
pub(super) async fn download(
    State(app): State<App>,
    Authorized { permit, video, home, caller, .. }: Authorized<Download>,
    Query(query): Query<DownloadQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (id, video) = (permit.id(), video.value);
    video.check_received()?;
    let file = if !query.cut && may(&caller, Action::Manage, &video, home.as_ref()) {
        DownloadFile::original(&video)
    } else {
        let detail = "The cut video is being prepared. Download it when it plays.";
        DownloadFile::for_viewers(&video).ok_or_else(|| ApiError::new(ProblemType::Conflict, detail))?
    };
    let (len_bytes, etag) = (file.len_bytes, immutable_content::etag(file.version())?);
    let meta = ContentMeta { media_type: "application/octet-stream", cache_control: "private, no-cache" };
    let content = Content { etag: &etag, len_bytes, meta };
    let part = match content.requested_part(&headers)? {
        RequestedPart::NotModified => return Ok(content.not_modified()),
        RequestedPart::Whole => None,
        RequestedPart::Part(part) => Some(part),
    };
    let bytes = file.read(app.ring.clone(), part.clone().unwrap_or(0..len_bytes));
    // Read the first bytes before answering, so that a failure becomes an error and not an interrupted download.
    let mut bytes = Box::pin(bytes.peekable());
    if let Some(Err(error)) = bytes.as_mut().peek().await {
        return Err(error.clone().into());
    }
    let mut response = content.answer(part.as_ref(), Body::from_stream(bytes))?;
    let disposition = attachment(&file.name, id)?;
    response.headers_mut().insert(header::CONTENT_DISPOSITION, disposition);
    Ok(response)
}
