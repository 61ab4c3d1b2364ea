//! Downloads a video as one file.

use axum::{body::Body, extract::State, response::Response};
use futures_util::StreamExt as _;
use http::{HeaderMap, Method, header};
use serde::Deserialize;
use triton_accounts::{Action, may};
use triton_api::{
    ProblemType, VideoId,
    rest::{editing::DownloadQuery, schema::Binary, video::route},
};
use triton_http::{
    ApiError,
    request::extract::{Path, Query},
};

use crate::{
    base::http::{
        attachment::attachment,
        immutable_content::{self, Content, ContentMeta, RequestedPart},
    },
    library::{
        Library,
        access::{Authorized, Download},
        playback::{download_file::DownloadFile, episode::Episode},
        videos::demand,
    },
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
        (status = 403, description = "The owner has turned off downloads."),
        (status = 409, description = "The video is still being uploaded, or its cuts are being applied again."),
    )
)]
pub(super) async fn download(
    State(app): State<Library>,
    Authorized { permit, video, collections, caller, .. }: Authorized<Download>,
    Query(query): Query<DownloadQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (id, video) = (permit.id(), video.value);
    video.check_has_original()?;
    let file = if !query.cut && may(&caller, Action::Manage, &video, &collections, app.now()) {
        DownloadFile::original(&video)
    } else {
        let detail = "The cut video is being prepared. Download it when it plays.";
        DownloadFile::for_viewers(&video).ok_or_else(|| ApiError::new(ProblemType::Conflict, detail))?
    };
    send(&app, id, &file, "application/octet-stream", &headers).await
}

/// Download the file that a feed names.
///
/// It is an MP4 file with the best H.264 rendition, or the original if that is an uncut MP3 or M4A file. It needs the
/// permission to download, and never contains parts that were cut.
#[utoipa::path(
    get, path = route::EPISODE, tag = "media", operation_id = "downloadEpisode",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("file" = String, Path, description = "`episode.mp4`, `episode.mp3` or `episode.m4a`, as in the feed."),
    ),
    responses(
        (status = 200, description = "The whole file.", content((Binary = "video/mp4"), (Binary = "audio/mpeg"), (Binary = "audio/x-m4a"))),
        (status = 206, description = "The requested range of the file.", content((Binary = "video/mp4"), (Binary = "audio/mpeg"), (Binary = "audio/x-m4a"))),
        (status = 403, description = "The owner has turned off downloads."),
        (status = 404, description = "The video does not exist, is not ready, or has another format."),
        (status = 503, description = "The video has waited for viewers, and is being encoded now. See `Retry-After`."),
    )
)]
pub(super) async fn download_episode(
    State(app): State<Library>,
    Authorized { permit, video, .. }: Authorized<Download>,
    Path(EpisodePath { file }): Path<EpisodePath>,
    method: Method,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let episode = Episode::of(&video.value).filter(|episode| episode.name == file);
    let episode = episode.ok_or_else(|| ApiError::not_found("The video has no such file now. Load the feed again."))?;
    // Some apps send no GET while HEAD fails.
    let needs_ladder =
        method == Method::GET || video.value.missing_qualities().is_some_and(|missing| missing.on_request);
    if episode.has_renditions() && video.value.awaits_viewers() && needs_ladder && !demand::is_crawler(&headers) {
        demand::order_for_viewers(&app, permit.id());
    }
    let media_type = episode.media_type;
    let file = episode.open(&app, &video.value).await?;
    send(&app, permit.id(), &file, media_type, &headers).await
}

#[derive(Debug, Deserialize)]
pub(super) struct EpisodePath {
    file: String,
}

async fn send(
    app: &Library,
    id: VideoId,
    file: &DownloadFile,
    media_type: &'static str,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let (len_bytes, etag) = (file.len_bytes, immutable_content::etag(file.version())?);
    let meta = ContentMeta { media_type, cache_control: "private, no-cache" };
    let content = Content { etag: &etag, len_bytes, meta };
    let part = match content.requested_part(headers)? {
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
