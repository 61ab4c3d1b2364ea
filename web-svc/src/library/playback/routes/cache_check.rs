//! The route with which a cache asks about each viewer.

use axum::response::IntoResponse;
use http::{StatusCode, header};
use serde::Deserialize;
use triton_api::{Generation, ProblemType, VideoId, rest::video::route};
use triton_http::{ApiError, request::extract::Path};
use triton_metadata::store::Publication;

use crate::library::access::Playable;

#[derive(Debug, Deserialize)]
pub(super) struct Folder {
    generation: Generation,
}

/// Check if a cache may serve segments.
///
/// A cache stores each segment once for everybody, and asks here with the grant of each viewer. It should remember the answer for
/// at most 20 seconds. All refusals look the same.
#[utoipa::path(
    get, path = route::MEDIA_ACCESS, tag = "media", operation_id = "checkMediaAccess",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("generation" = inline(Generation), Path, description = "The generation, as in the URLs of segments."),
    ),
    responses(
        (status = 204, description = "The viewer may get the segments of this generation."),
        (status = 403, description = "The viewer may not play the video, or this generation does not play."),
    )
)]
pub(super) async fn check(
    playable: Result<Playable, ApiError>,
    folder: Result<Path<Folder>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    match (playable, folder) {
        (Ok(playable), Ok(Path(Folder { generation }))) if plays(&playable, generation) => {
            Ok((StatusCode::NO_CONTENT, [(header::CACHE_CONTROL, "no-store")]))
        }
        (Err(error), _) if error.kind().status().is_server_error() => Err(error),
        // nginx turns a 404 into an error of its own.
        _ => Err(ApiError::new(ProblemType::Forbidden, "A cache may not serve these segments at this address.")),
    }
}

fn plays(playable: &Playable, generation: Generation) -> bool {
    playable.publication() == Publication::Playing(generation) || playable.broadcast(generation).is_some()
}
