//! The slides of a video, and their pictures.

use axum::{extract::State, response::Response};
use http::{HeaderMap, StatusCode};
use serde::Deserialize;
use triton_api::{
    VideoId,
    rest::{
        schema::Binary,
        slides::{Slides, SlidesState, route},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
};

use crate::{
    base::http::immutable_content::{self, Content, ContentMeta},
    library::{
        Library,
        access::{Authorized, Freshness, Manage, Playable, Watching},
        videos::slides,
    },
};

/// List the slides of a video.
///
/// With a share link, begin the path with the grant in the addresses of the video's media: `/g/GRANT/api/v1/…`.
#[utoipa::path(
    get, path = route::SLIDES, tag = "videos", operation_id = "listSlides",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The slides.", body = Slides),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(crate) async fn list(State(app): State<Library>, watching: Watching) -> Result<Json<Slides>, ApiError> {
    Ok(Json(slides::list(&app, &watching).await?))
}

/// Read the slides of a video.
///
/// New uploads are read automatically. Use this for older videos, or to begin again. The list of slides shows the progress.
#[utoipa::path(
    post, path = route::SLIDES, tag = "videos", operation_id = "readSlides",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 202, description = "The work is queued, and earlier slides are gone.", body = Slides),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "No worker reads slides, or the video is still being uploaded or has failed."),
    )
)]
pub(crate) async fn read(
    State(app): State<Library>,
    Authorized { permit, .. }: Authorized<Manage>,
) -> Result<(StatusCode, Json<Slides>), ApiError> {
    slides::start(&app, &permit).await?;
    Ok((StatusCode::ACCEPTED, Json(Slides { items: Vec::new(), state: SlidesState::Reading, progress: 0.0 })))
}

#[derive(Debug, Deserialize)]
pub(crate) struct PictureFile {
    file: String,
}

/// Get the picture of a slide.
#[utoipa::path(
    get, path = route::PICTURE, tag = "media", operation_id = "slidePicture",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("file" = String, Path, description = "The name of the file, as in the list of slides."),
    ),
    responses(
        (status = 200, description = "The JPEG image.", content_type = "image/jpeg", body = Binary),
        (status = 404, description = "The video or the slide does not exist, or the slides are hidden."),
    )
)]
pub(crate) async fn picture(
    State(app): State<Library>,
    playable: Playable,
    Path(PictureFile { file }): Path<PictureFile>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let picture = slides::picture(&app, &playable, &file).await?;
    let etag = immutable_content::etag(blake3::hash(&picture).to_hex())?;
    let meta = ContentMeta {
        media_type: "image/jpeg",
        cache_control: playable.cache_control(Freshness::Revalidate, app.now()),
    };
    Content { etag: &etag, len_bytes: picture.len() as u64, meta }.answer_from(&picture, &headers)
}
