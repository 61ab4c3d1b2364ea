//! Starts and cancels automatic captions.

use axum::extract::State;
use http::StatusCode;
use triton_api::{
    VideoId,
    rest::transcription::{NewTranscription, Transcription, route},
};
use triton_http::{ApiError, request::extract::Json};
use triton_records::Event;

use crate::library::{
    Library,
    access::{Authorized, Manage},
    videos::{lifecycle, transcription},
};

/// Transcribe a video.
///
/// New uploads with sound and without captions are transcribed by themselves. Use this for other videos, to start again, or
/// to choose the language. The captions grow while the work goes on: follow `transcription` in the video.
///
/// Earlier automatic captions are replaced. Captions that a person has uploaded or corrected never are.
#[utoipa::path(
    post, path = route::TRANSCRIPTION, tag = "videos", operation_id = "startTranscription",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    request_body = Option<NewTranscription>,
    responses(
        (status = 202, description = "The transcription is queued.", body = Transcription),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "Speech recognition is off, or the video is still being uploaded, has failed, has no sound, or has a person's captions in this language."),
        (status = 422, description = "The language cannot be transcribed."),
    )
)]
pub(crate) async fn start(
    State(app): State<Library>,
    Authorized { permit, .. }: Authorized<Manage>,
    request: Option<Json<NewTranscription>>,
) -> Result<(StatusCode, Json<Transcription>), ApiError> {
    let request = request.map_or_default(|Json(request)| request);
    Ok((StatusCode::ACCEPTED, Json(transcription::start(&app, &permit, request).await?)))
}

/// Cancel the transcription of a video.
///
/// The captions so far stay. Nothing changes if no transcription is queued or running.
#[utoipa::path(
    delete, path = route::TRANSCRIPTION, tag = "videos", operation_id = "cancelTranscription",
    params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 204, description = "No transcription is queued or running."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "A form is still uploading the video."),
    )
)]
pub(crate) async fn cancel(
    State(app): State<Library>,
    Authorized { permit, .. }: Authorized<Manage>,
) -> Result<StatusCode, ApiError> {
    lifecycle::apply(&app, &permit, Event::TranscriptionCancelled).await?;
    Ok(StatusCode::NO_CONTENT)
}
