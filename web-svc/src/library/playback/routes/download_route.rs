//! Downloads a video as one file.

use axum::{Extension, body::Body, extract::State, response::Response};
use futures_util::StreamExt as _;
use http::{HeaderMap, Method, header};
use serde::Deserialize;
use triton_api::{
    VideoId,
    rest::{
        editing::DownloadQuery,
        schema::Binary,
        video::{QualityQuery, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Path, Query},
};
use triton_records::VideoRecord;

use crate::{
    base::http::{
        attachment::attachment,
        immutable_content::{self, Content, ContentMeta, RequestedPart},
    },
    library::{
        Library,
        access::{Authorized, Download, GrantInPath, download_right},
        playback::{
            download_choice::{Choice, Right, choose},
            download_file::{DownloadFile, waits_for_ladder},
            episode::Episode,
        },
        videos::demand,
    },
};

/// Download a video.
///
/// Viewers get an MP4 file of the renditions, or the original if the video has `offer_original`. The people who manage the
/// video get the original. If the video is cut, they get it only with a session or with a token that may change the video.
///
/// Links on other websites work only for videos that everybody may watch, because sessions do not count there.
#[utoipa::path(
    get, path = route::DOWNLOAD, tag = "media", operation_id = "downloadOriginal",
    params(("id" = VideoId, Path, description = "The id of the video."), QualityQuery, DownloadQuery),
    responses(
        (status = 200, description = "The whole file.", content_type = "application/octet-stream", body = Binary),
        (status = 206, description = "The requested range of the file.", content_type = "application/octet-stream", body = Binary),
        (status = 403, description = "The owner has turned off downloads, or does not offer the original."),
        (status = 404, description = "The video does not exist, or the quality is `audio` and it has no sound."),
        (status = 409, description = "The video is still being uploaded or processed."),
        (status = 503, description = "The video has waited for viewers, and is being encoded now. See `Retry-After`."),
    )
)]
pub(super) async fn download(
    State(app): State<Library>,
    Authorized { video, collections, caller, .. }: Authorized<Download>,
    grant: Option<Extension<GrantInPath>>,
    Query(QualityQuery { quality }): Query<QualityQuery>,
    Query(DownloadQuery { cut }): Query<DownloadQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let video = video.value;
    let grant = grant.map(|Extension(grant)| grant);
    let right = download_right(&app, grant, &caller, &video, &collections).await?;
    let right = right.filter(|_| !cut || quality.is_some()).unwrap_or(Right::Viewer);
    let choice = choose(&video, right, quality)?;
    if waits_for_ladder(&video, &choice) {
        order_ladder(&app, &video, &headers);
    }
    let file = DownloadFile::open(&app, &video, &choice).await?;
    send(&app, video.id, &file, "application/octet-stream", &headers).await
}

/// Download the file that a feed names.
///
/// It is an MP4 file with the best H.264 rendition. An uploaded MP3 or M4A file becomes an M4A file, unless its original is
/// offered. It needs the permission to download, and never contains parts that were cut.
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
    let has_video = matches!(&episode.choice, Choice::Renditions(selection) if selection.video.is_some());
    // Some apps send no GET while HEAD fails.
    if (has_video && method == Method::GET) || waits_for_ladder(&video.value, &episode.choice) {
        order_ladder(&app, &video.value, &headers);
    }
    let file = DownloadFile::open(&app, &video.value, &episode.choice).await?;
    send(&app, permit.id(), &file, episode.media_type, &headers).await
}

pub(super) fn order_ladder(app: &Library, video: &VideoRecord, headers: &HeaderMap) {
    if video.awaits_viewers() && !demand::is_crawler(headers) {
        demand::order_for_viewers(app, video.id);
    }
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
