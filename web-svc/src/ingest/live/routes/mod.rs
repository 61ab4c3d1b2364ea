//! The API for broadcasts.

mod delete_route;

use axum::{
    Extension,
    extract::{Request, State},
    response::IntoResponse,
};
use http::{StatusCode, header::LOCATION};
use serde::Deserialize;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    ProblemType, VideoId,
    rest::{
        live::{BroadcastPatch, LiveStatus, NewBroadcast, SLICE_BYTES_MAX, route},
        schema::Binary,
        video::{self, Video},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
    routes,
};
use triton_records::VideoRecord;
use utoipa_axum::router::OpenApiRouter;

use crate::{
    ingest::{Ingest, live},
    library::{
        access::{Authorized, Manage, view},
        videos::routes::posters::read_body,
    },
};

pub(crate) fn routes() -> OpenApiRouter<Ingest> {
    OpenApiRouter::new()
        .routes(routes!(begin))
        .routes(routes!(put_slice))
        .routes(routes!(status, edit))
        .routes(routes!(end))
        .routes(routes!(delete_route::delete))
}

/// Begin a broadcast that is sent over HTTP.
///
/// Put its slices next, and end it after the last one. Encoders that speak RTMP need only a stream and its key.
#[utoipa::path(
    post, path = route::BROADCASTS, tag = "live", operation_id = "beginBroadcast", request_body = NewBroadcast,
    responses(
        (status = 201, description = "The new video.", body = Video, headers(("location" = String, description = "The path of the video."))),
        (status = 404, description = "The stream or the collection does not exist."),
        (status = 409, description = "Somebody is already sending to the stream, or an older web service is running."),
        (status = 422, description = "The title is not allowed."),
        (status = 429, description = "The web service receives as many broadcasts as it may."),
        (status = 507, description = "The owner's space is full."),
    )
)]
async fn begin(State(app): State<Ingest>, caller: Identity, request: Request) -> Result<impl IntoResponse, ApiError> {
    caller.require_upload()?;
    let Json(new) = <Json<NewBroadcast> as axum::extract::FromRequest<()>>::from_request(request, &()).await?;
    let record = Box::pin(live::begin(&app, &caller, new)).await?;
    let location = video::route::VIDEO.replace("{id}", &record.id.to_string());
    Ok((StatusCode::CREATED, [(LOCATION, location)], Json(view(&app, &caller, &record).await?)))
}

#[derive(Debug, Deserialize)]
struct SlicePath {
    number: u32,
}

/// Put the next slice of a broadcast.
///
/// The slices are consecutive pieces of one `WebM` or fragmented MP4 file, each with about half a second and at most 4 MiB.
/// Send one after the other, to any web service. Repeating a slice is harmless.
#[utoipa::path(
    put, path = route::SLICE, tag = "live", operation_id = "putSlice",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("number" = u32, Path, description = "The number of the slice, from 0.", maximum = 199_999),
    ),
    request_body(content = Binary, content_type = "application/octet-stream"),
    responses(
        (status = 204, description = "The slice is stored."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The broadcast has ended, or is not sent over HTTP."),
        (status = 413, description = "The slice is too large."),
        (status = 422, description = "The slice is empty, differs from an earlier attempt, or leaves a gap."),
        (status = 429, description = "There are more than three slices per second."),
    )
)]
async fn put_slice(
    State(app): State<Ingest>,
    Authorized { permit, .. }: Authorized<Manage>,
    Path(SlicePath { number }): Path<SlicePath>,
    request: Request,
) -> Result<(Extension<Unaudited>, StatusCode), ApiError> {
    live::put_slice(&app, &permit, number, read_body(request, "slice", SLICE_BYTES_MAX).await?).await?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// Get the state of a broadcast.
#[utoipa::path(
    get, path = route::STATUS, tag = "live", operation_id = "showBroadcast", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The viewers, the problems, and the reason for its end.", body = LiveStatus),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is not a broadcast."),
    )
)]
async fn status(
    State(app): State<Ingest>,
    Authorized { video, .. }: Authorized<Manage>,
) -> Result<Json<LiveStatus>, ApiError> {
    status_of(&app, &video.value).await
}

/// Turn the live captions of a running broadcast on or off.
#[utoipa::path(
    patch, path = route::STATUS, tag = "live", operation_id = "editBroadcast", request_body = BroadcastPatch,
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The state of the broadcast.", body = LiveStatus),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is not a broadcast, or it has ended."),
    )
)]
async fn edit(
    State(app): State<Ingest>,
    Authorized { permit, video, .. }: Authorized<Manage>,
    Json(patch): Json<BroadcastPatch>,
) -> Result<Json<LiveStatus>, ApiError> {
    match patch.live_captions {
        Some(is_on) => status_of(&app, &live::set_captions(&app, &permit, is_on).await?).await,
        None => status_of(&app, &video.value).await,
    }
}

async fn status_of(app: &Ingest, video: &VideoRecord) -> Result<Json<LiveStatus>, ApiError> {
    let broadcast = video.broadcast.as_ref();
    let broadcast = broadcast.ok_or_else(|| ApiError::new(ProblemType::Conflict, "The video is not a broadcast."))?;
    Ok(Json(live::status(app, video.id, broadcast).await?))
}

/// End a broadcast.
///
/// The video keeps everything that has arrived, and plays on. The sender is disconnected, and its reconnects are refused until
/// it stops trying or the stream is reopened. Ending it again is harmless.
#[utoipa::path(
    post, path = route::END, tag = "live", operation_id = "endBroadcast", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The video.", body = Video),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is not a broadcast."),
    )
)]
async fn end(
    State(app): State<Ingest>,
    Authorized { permit, caller, .. }: Authorized<Manage>,
) -> Result<Json<Video>, ApiError> {
    let record = live::end_and_wait(&app, permit.id()).await?;
    Ok(Json(view(&app, &caller, &record).await?))
}
