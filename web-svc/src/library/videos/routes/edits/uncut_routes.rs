//! Serves a video without its cuts to the people who manage it. These routes accept no grants, so no address can be passed on.

use std::collections::BTreeSet;

use axum::{extract::State, response::Response};
use bytes::Bytes;
use http::HeaderMap;
use serde::Deserialize;
use triton_api::{
    Generation, Language, VideoId,
    rest::{
        editing::{Uncut, UncutCaption, VersionQuery, WAVEFORM_PIECE_MS, Waveform, WaveformQuery, route},
        schema::Binary,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_media::{EarlyTrack, INIT_FILE, PEAK_INTERVAL_MS, Presentation, segment_number};
use triton_records::{CaptionRecord, Published, VideoRecord};

use crate::{
    base::http::{
        immutable_content::{self, Content, ContentMeta},
        relay::relay,
    },
    library::{
        Library,
        access::{Authorized, Manage},
        playback::{
            early_segments::{Wanted, rendition_with},
            generation_output::{CUES, SPRITE},
            presentation,
            routes::{media::segment_type, media_file::MediaFile},
        },
        videos::lifecycle::complete_captions,
    },
};

const DASH: &str = "manifest.mpd";
const HLS: &str = "master.m3u8";
const HLS_TYPE: &str = "application/vnd.apple.mpegurl";
const WEBVTT_TYPE: &str = "text/vtt; charset=utf-8";
/// The next person at the same browser may not be allowed to see removed parts.
const CACHE_CONTROL: &str = "private, no-cache";

#[derive(Debug, Deserialize)]
pub(super) struct UncutFile {
    file: String,
}

/// Get a video without its cuts.
#[utoipa::path(
    get, path = route::UNCUT, tag = "videos", operation_id = "showUncut", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "The paths of its media.", body = Uncut),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is not completely processed yet."),
    )
)]
pub(super) async fn show(
    State(app): State<Library>,
    Authorized { video, .. }: Authorized<Manage>,
) -> Result<Json<Uncut>, ApiError> {
    let (video, (uncut, presentation)) = (&video.value, presentation_of(&app, &video.value).await?);
    let path = |file: &str| route::UNCUT_FILE.replace("{id}", &video.id.to_string()).replace("{file}", file);
    let mut languages: BTreeSet<_> = video.caption_sources().into_keys().cloned().collect();
    languages.extend(uncut.captions.iter().map(|embedded| embedded.language.clone()));
    languages.retain(|tag| CaptionRecord::described_language(tag).is_none());
    let caption = |language| UncutCaption { url: path(&format!("{language}.vtt")), language };
    Ok(Json(Uncut {
        duration_ms: uncut.duration_ms,
        frame_rate: presentation.smallest().map_or(0.0, |rendition| rendition.frame_rate.fps()),
        dash: path(DASH),
        hls: path(HLS),
        storyboard: uncut.storyboard.then(|| path(CUES)),
        captions: languages.into_iter().map(caption).collect(),
        waveform_pieces: if presentation.audio().is_empty() {
            0
        } else {
            uncut.duration_ms.div_ceil(WAVEFORM_PIECE_MS)
        },
    }))
}

/// Get a manifest, the storyboard or captions of a video without its cuts.
#[utoipa::path(
    get, path = route::UNCUT_FILE, tag = "videos", operation_id = "uncutFile",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("file" = String, Path, description = "`manifest.mpd`, `master.m3u8`, `storyboard.vtt`, `storyboard.jpg`, or a language followed by `.vtt`."),
        ("generation" = Option<u32>, Query, description = "Get captions with the cuts and the times of this `playback.generation` instead."),
    ),
    responses(
        (status = 200, description = "The file.",
         content((String = "application/dash+xml"), (String = "application/vnd.apple.mpegurl"), (String = "text/vtt"), (Binary = "image/jpeg"))),
        (status = 304, description = "The client already has the file."),
        (status = 404, description = "The video or the file does not exist."),
        (status = 409, description = "The video is not completely processed yet. Or `generation` is unknown, or belongs to another file."),
    )
)]
pub(super) async fn file(
    State(app): State<Library>,
    Authorized { video, .. }: Authorized<Manage>,
    Path(UncutFile { file }): Path<UncutFile>,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let (video, (uncut, presentation)) = (&video.value, presentation_of(&app, &video.value).await?);
    let still = |file| VideoRecord::still_file(video.id, uncut.generation, file);
    match file.as_str() {
        DASH => text(presentation.dash_manifest(), "application/dash+xml", &headers),
        HLS => text(presentation.hls_master(), HLS_TYPE, &headers),
        CUES => relay(&app, &still(CUES), meta(WEBVTT_TYPE), &headers).await,
        SPRITE => relay(&app, &still(SPRITE), meta("image/jpeg"), &headers).await,
        other => {
            let language = other.strip_suffix(".vtt").and_then(|tag| tag.parse().ok()).ok_or_else(no_file)?;
            let version = video.version(generation.or(Some(uncut.generation)))?;
            let complete = captions(&app, video, uncut, &language).await?;
            text(version.captions_of(&complete).ok_or_else(no_file)?, WEBVTT_TYPE, &headers)
        }
    }
}

/// Get a file of a rendition without cuts.
#[utoipa::path(
    get, path = route::UNCUT_MEDIA_FILE, tag = "videos", operation_id = "uncutMediaFile",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("generation" = inline(Generation), Path, description = "The generation, as in the URLs of manifests."),
        ("rendition" = String, Path, description = "The name of the rendition."),
        ("file" = String, Path, description = "The name of the file."),
    ),
    responses(
        (status = 200, description = "The whole file.",
         content((Binary = "video/mp4"), (Binary = "audio/mp4"), (String = "application/vnd.apple.mpegurl"))),
        (status = 206, description = "The requested range of the file.", content((Binary = "video/mp4"), (Binary = "audio/mp4"))),
        (status = 304, description = "The client already has the file."),
        (status = 404, description = "The video or the file does not exist."),
        (status = 409, description = "The video is not completely processed yet."),
        (status = 416, description = "The requested range is outside of the file."),
    )
)]
pub(super) async fn media_file(
    State(app): State<Library>,
    Authorized { video, .. }: Authorized<Manage>,
    Path(MediaFile { generation, rendition, file, .. }): Path<MediaFile<'static>>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    if video.value.uncut()?.generation != generation {
        return Err(no_file());
    }
    if file == "index.m3u8" {
        let (_, presentation) = presentation_of(&app, &video.value).await?;
        let playlist = rendition.parse().ok().and_then(|name| presentation.hls_media(&name));
        return text(playlist.ok_or_else(no_file)?, HLS_TYPE, &headers);
    }
    if let Some(track) = EarlyTrack::of(&rendition) {
        let number = if file == INIT_FILE { 1 } else { segment_number(&file).ok_or_else(no_file)? };
        Box::pin(rendition_with(&app, Wanted { id: video.value.id, generation, track, number })).await?;
    }
    let key = VideoRecord::media_file(video.value.id, generation, &rendition, &file).ok_or_else(no_file)?;
    relay(&app, &key, meta(segment_type(&rendition)), &headers).await
}

/// Get a piece of the waveform of a video without its cuts.
#[utoipa::path(
    get, path = route::WAVEFORM, tag = "videos", operation_id = "showWaveform", params(("id" = VideoId, Path, description = "The id of the video."), WaveformQuery),
    responses(
        (status = 200, description = "The piece. It has no peaks after the end, or if the video has no sound.", body = Waveform),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is not completely processed yet."),
    )
)]
pub(super) async fn waveform(
    State(app): State<Library>,
    Authorized { video, .. }: Authorized<Manage>,
    Query(WaveformQuery { piece }): Query<WaveformQuery>,
) -> Result<Json<Waveform>, ApiError> {
    let (uncut, presentation) = presentation_of(&app, &video.value).await?;
    let start_ms = u64::from(piece) * WAVEFORM_PIECE_MS;
    let part_ms = start_ms..start_ms + WAVEFORM_PIECE_MS;
    let peaks =
        match presentation::read_audio(&app, video.value.id, uncut.generation, &presentation, 0, part_ms).await? {
            Some((segments, part_ms)) => app
                .pipeline
                .peaks(&segments, part_ms, &app.work_dir, &app.requests_ended)
                .await
                .map_err(ApiError::internal)?,
            None => Vec::new(),
        };
    Ok(Json(Waveform { start_ms, interval_ms: PEAK_INTERVAL_MS, peaks }))
}

async fn presentation_of<'a>(app: &Library, video: &'a VideoRecord) -> Result<(&'a Published, Presentation), ApiError> {
    let uncut = video.uncut()?;
    Ok((uncut, presentation::complete(&app.store, video.id, uncut.generation).await?))
}

/// Uploaded captions hide embedded ones.
async fn captions(
    app: &Library,
    video: &VideoRecord,
    uncut: &Published,
    language: &Language,
) -> Result<String, ApiError> {
    if let Some(sources) = video.caption_sources().remove(language)
        && let Some(text) = complete_captions::read(app, video.id, sources).await?
    {
        return Ok(text);
    }
    let embedded = uncut.captions.iter().find(|embedded| embedded.language == *language).ok_or_else(no_file)?;
    Ok(complete_captions::read_blob(app, video.id, uncut.generation, embedded).await?)
}

fn text(text: String, media_type: &'static str, headers: &HeaderMap) -> Result<Response, ApiError> {
    let (etag, text) = (immutable_content::etag(blake3::hash(text.as_bytes()).to_hex())?, Bytes::from(text));
    Content { etag: &etag, len_bytes: text.len() as u64, meta: meta(media_type) }.answer_from(&text, headers)
}

fn meta(media_type: &'static str) -> ContentMeta {
    ContentMeta { media_type, cache_control: CACHE_CONTROL }
}

fn no_file() -> ApiError {
    ApiError::not_found("The video has no such file.")
}
