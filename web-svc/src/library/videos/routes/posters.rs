//! Chooses the poster of a video: an uploaded picture, or a frame of the video.

use std::time::Duration;

use axum::extract::{DefaultBodyLimit, FromRequest, Request, State};
use bytes::Bytes;
use http::{HeaderMap, StatusCode, header};
use tokio::time::timeout;
use triton_api::{
    ProblemType, VideoId,
    rest::{
        editing::VersionQuery,
        schema::Binary,
        video::{POSTER_BYTES_MAX, PosterTime, Video, route},
    },
};
use triton_http::{
    ApiError,
    request::{
        extract::{Json, Query},
        unread_body,
    },
};
use triton_records::Event;

use crate::{
    base::http::{
        etag::{Precondition, Tagged},
        fair_permits::FairPermits,
        shared_body,
    },
    library::{
        Library,
        access::{Authorized, Manage, tagged},
        videos::{
            lifecycle,
            posters::{self, Choice},
        },
    },
};

/// The longest time for a picture to arrive. Without it, a sender that never pauses could keep the memory for ever.
const PICTURE_TIME_MAX: Duration = Duration::from_secs(300);
/// Limits concurrent requests, because each of them keeps a picture or a segment in memory.
static REQUESTS: FairPermits = FairPermits::new(16);

/// Choose the preview image of a video.
///
/// Send a picture of at most 10 MiB, or the time of a frame as JSON. The picture is cut to the proportions of the video.
/// It stays when the video is processed again.
#[utoipa::path(
    put, path = route::CHOSEN_POSTER, tag = "videos", operation_id = "putPoster",
    params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery, Precondition),
    request_body(content((PosterTime = "application/json"), (Binary = "image/jpeg"), (Binary = "image/png"), (Binary = "image/webp"))),
    responses(
        (status = 200, description = "The video with its new preview image.", body = Video,
         headers(("etag" = String, description = "The new version of the video."))),
        (status = 400, description = "The picture did not arrive completely, or the JSON is malformed."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video, or this part of it, cannot be played yet, or the frame has been cut out. Or `generation` is unknown, or belongs to another file."),
        (status = 412, description = "The video has a newer version."),
        (status = 413, description = "The picture is too large."),
        (status = 415, description = "The body is neither JSON nor a JPEG, PNG or WebP picture."),
        (status = 422, description = "The file is not a picture, or the video ends before this time."),
    )
)]
pub(super) async fn put(
    State(app): State<Library>,
    Authorized { permit, caller, video, .. }: Authorized<Manage>,
    precondition: Precondition,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    request: Request,
) -> Result<Tagged, ApiError> {
    if let Err(refusal) = posters::check_playable(&video.value) {
        unread_body::drain_request(request).await;
        return Err(refusal);
    }
    let Some(_permit) = REQUESTS.try_acquire(caller.user_id()) else {
        unread_body::drain_request(request).await;
        let detail = "Too many pictures arrive right now. Try again in a while.";
        return Err(ApiError::new(ProblemType::Unavailable, detail));
    };
    let choice = read_choice(request).await?;
    let video = posters::choose(&app, &permit.only_if(precondition), choice, generation).await?;
    tagged(&app, &caller, &video).await
}

/// Use the automatic preview image again.
#[utoipa::path(
    delete, path = route::CHOSEN_POSTER, tag = "videos", operation_id = "deletePoster",
    params(("id" = VideoId, Path, description = "The id of the video."), Precondition),
    responses(
        (status = 200, description = "The video with its automatic preview image.", body = Video,
         headers(("etag" = String, description = "The new version of the video."))),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded."),
        (status = 412, description = "The video has a newer version."),
    )
)]
pub(super) async fn delete(
    State(app): State<Library>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
    precondition: Precondition,
) -> Result<Tagged, ApiError> {
    let video = lifecycle::apply(&app, &permit.only_if(precondition), Event::PosterReset).await?;
    tagged(&app, &caller, &video).await
}

async fn read_choice(request: Request) -> Result<Choice, ApiError> {
    match media_type(request.headers()).as_deref() {
        Some("application/json") => {
            let Json(PosterTime { time_ms }) =
                <Json<PosterTime> as FromRequest<()>>::from_request(request, &()).await?;
            Ok(Choice::Frame(time_ms))
        }
        Some("image/jpeg" | "image/png" | "image/webp") => {
            read_body(request, "picture", POSTER_BYTES_MAX).await.map(Choice::File)
        }
        _ => {
            unread_body::drain_request(request).await;
            let detail = "Send a picture with the content type image/jpeg, image/png or image/webp, or the time of a \
                          frame as application/json.";
            Err(ApiError::new(ProblemType::UnsupportedMediaType, detail))
        }
    }
}

/// Reads a body that consists of a picture.
pub(crate) async fn read_body(request: Request, noun: &str, bytes_max: usize) -> Result<Bytes, ApiError> {
    let (mut request, rest) = shared_body::share(request);
    DefaultBodyLimit::max(bytes_max).apply(&mut request);
    match timeout(PICTURE_TIME_MAX, Bytes::from_request(request, &())).await {
        Ok(Ok(body)) => Ok(body),
        Ok(Err(rejection)) if rejection.status() == StatusCode::PAYLOAD_TOO_LARGE => {
            unread_body::drain(rest).await;
            let detail = format!("A {noun} has at most {bytes_max} bytes.");
            Err(ApiError::new(ProblemType::TooLarge, detail))
        }
        Ok(Err(_)) => Err(ApiError::bad_request("The connection was lost during the upload.")),
        Err(_) => {
            Err(ApiError::new(ProblemType::Timeout, format!("The {noun} took too long to arrive. Send it again.")))
        }
    }
}

/// The media type of a body, without parameters.
fn media_type(headers: &HeaderMap) -> Option<String> {
    let value = headers.get(header::CONTENT_TYPE)?.to_str().ok()?;
    value.split(';').next().map(|kind| kind.trim().to_ascii_lowercase())
}
