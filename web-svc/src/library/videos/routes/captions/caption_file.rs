//! Serves captions to players, as `WebVTT` or as an HLS playlist that refers to it, and to people as a transcript.

use axum::{extract::State, response::Response};
use http::HeaderMap;
use serde::Deserialize;
use triton_api::{Language, VideoId, rest::caption::route};
use triton_captions::{to_subrip, to_text};
use triton_http::{ApiError, request::extract::Path};

use crate::{
    base::http::immutable_content::ContentMeta,
    library::{
        Library,
        access::{Freshness, Playable},
        playback::{
            presentation::WhileEarly,
            routes::media::{presentation, serve_cached, text},
        },
        videos::{captions::STORED_BYTES_MAX, find},
    },
};

#[derive(Debug, Deserialize)]
pub(crate) struct CaptionFile {
    file: String,
}

/// Get captions.
///
/// The file `en.vtt` contains the English captions as WebVTT. The file `en.m3u8` is an HLS playlist for them.
/// `en.srt` has them as `SubRip`, and `en.txt` as paragraphs without times.
#[utoipa::path(
    get, path = route::CAPTION_FILE, tag = "media", operation_id = "captionFile",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("file" = String, Path, description = "The language, followed by `.vtt`, `.srt`, `.txt` or `.m3u8`."),
    ),
    responses(
        (status = 200, description = "The captions, or their playlist.",
         content((String = "text/vtt"), (String = "application/x-subrip"), (String = "text/plain"), (String = "application/vnd.apple.mpegurl"))),
        (status = 304, description = "The client already has the current version."),
        (status = 404, description = "The video does not exist, or has no captions in this language."),
    )
)]
pub(crate) async fn file(
    State(app): State<Library>,
    playable: Playable,
    Path(CaptionFile { file }): Path<CaptionFile>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let absent = || ApiError::not_found("The video has no such captions, or they were deleted.");
    let (name, kind) = file.rsplit_once('.').ok_or_else(absent)?;
    let language: Language = name.parse().map_err(|_| absent())?;
    let id = playable.id();
    let blob = async || {
        let captions = find(&app, id).await?.value.text_tracks();
        let available = captions.into_iter().find(|available| available.record.language == language);
        available.and_then(|available| available.blob(id)).ok_or_else(absent)
    };
    match kind {
        "srt" | "txt" => {
            let (media_type, convert): (_, fn(&str) -> String) = match kind {
                "srt" => ("application/x-subrip; charset=utf-8", to_subrip),
                _ => ("text/plain; charset=utf-8", to_text),
            };
            let webvtt = app.ring.read_all(&blob().await?, STORED_BYTES_MAX).await?;
            let converted = tokio::task::spawn_blocking(move || convert(&String::from_utf8_lossy(&webvtt)));
            text(&playable, &headers, media_type, converted.await.map_err(ApiError::internal)?, app.now())
        }
        "vtt" => {
            let meta = ContentMeta {
                media_type: "text/vtt; charset=utf-8",
                cache_control: playable.cache_control(Freshness::Revalidate, app.now()),
            };
            serve_cached(&app, &playable, &blob().await?, meta, &headers).await
        }
        "m3u8" => {
            let (presentation, published) = presentation(&app, &playable, WhileEarly::Early).await?;
            let playlist = presentation.hls_captions(&language, published.duration_ms).ok_or_else(absent)?;
            text(&playable, &headers, "application/vnd.apple.mpegurl", playlist, app.now())
        }
        _ => Err(absent()),
    }
}
