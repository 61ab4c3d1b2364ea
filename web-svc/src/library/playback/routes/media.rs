//! Media for players: manifests are built from metadata, segments and images come from the ring.

use axum::{extract::State, response::Response};
use bytes::Bytes;
use http::{HeaderMap, Uri};
use jiff::Timestamp;
use triton_api::{
    BlobKey, Generation, ProblemType, VideoId,
    rest::{
        schema::Binary,
        video::{PosterQuery, VideoState, route},
    },
};
use triton_http::{ApiError, request::extract::Query};
use triton_media::{EarlyTrack, Presentation, RenditionName, TextRendition, segment_number, small_poster};
use triton_metadata::store::Publication;
use triton_records::{BroadcastRecord, CaptionRecord, Published, VideoRecord};

use super::{early_media, live_media, live_waits, media_file::MediaFile};
use crate::{
    base::http::{
        admission::Shortage,
        immutable_content::{self, Content, ContentMeta},
        relay::relay,
    },
    library::{
        Library,
        access::{Freshness, Playable},
        playback::{
            self,
            presentation::{WhileEarly, wait_for_beginning},
        },
        videos::{demand, find, lifecycle::backlog},
    },
};

pub(super) const HLS_TYPE: &str = "application/vnd.apple.mpegurl";
pub(super) const PLAYLIST_FILE: &str = "index.m3u8";
/// The query with which the page asks for a manifest that has the early renditions and the planned ladder.
const WITH_LADDER_QUERY: &str = "with-ladder";

/// Get the MPEG-DASH manifest.
///
/// While a video is encoded, it may list only the early renditions. They have one quality and the whole length.
#[utoipa::path(
    get, path = route::DASH, tag = "media", operation_id = "dashManifest",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("wait_for" = Option<String>, Query, description = "For a broadcast: the number of a segment, from 1. The answer waits up to three seconds until it can list that segment."),
    ),
    responses((status = 200, description = "The manifest (MPD).", content_type = "application/dash+xml", body = String),
              (status = 503, description = "The service is overloaded, and takes no new viewers. See `Retry-After`."))
)]
pub(super) async fn dash(
    State(app): State<Library>,
    mut playable: Playable,
    shortage: Shortage,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let is_open_player = live_waits::is_reload(&uri);
    if !is_open_player && !is_growing(&app, &playable).await? {
        playable = admit(&app, &playable, shortage).await?;
    }
    let broadcast = playable.broadcast(BroadcastRecord::GENERATION).filter(|_| is_open_player);
    if let Some(broadcast) = broadcast.or(playable.playing_broadcast()) {
        return live_media::dash(&app, &playable, broadcast, &headers).await;
    }
    let choice = if uri.query() == Some(WITH_LADDER_QUERY) { WhileEarly::Both } else { WhileEarly::Early };
    let (presentation, _) = presentation(&app, &playable, choice).await?;
    text(&playable, &headers, "application/dash+xml", presentation.dash_manifest(), app.now())
}

/// The viewer may lose access while they wait for their turn.
async fn admit(app: &Library, playable: &Playable, shortage: Shortage) -> Result<Playable, ApiError> {
    app.admission.admit_viewer(shortage).await?;
    playable.renewed(app).await
}

/// Players reload the manifest of such a video at the same address, so their first request cannot be told from the others.
async fn is_growing(app: &Library, playable: &Playable) -> Result<bool, ApiError> {
    Ok(playable.playing_broadcast().is_none() && find(app, playable.id()).await?.value.state == VideoState::Processing)
}

/// Get the HLS master playlist.
///
/// While a video is encoded, it may list only the early renditions. They have one quality and the whole length.
#[utoipa::path(
    get, path = route::HLS, tag = "media", operation_id = "hlsMaster", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses((status = 200, description = "The master playlist.", content_type = "application/vnd.apple.mpegurl", body = String),
              (status = 503, description = "The service is overloaded, and takes no new viewers. See `Retry-After`."))
)]
pub(super) async fn hls(
    State(app): State<Library>,
    mut playable: Playable,
    shortage: Shortage,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    playable = admit(&app, &playable, shortage).await?;
    let playlist = match playable.playing_broadcast() {
        Some(broadcast @ BroadcastRecord { format: Some(format), .. }) => {
            format.hls_master(BroadcastRecord::GENERATION, broadcast.has_captions())
        }
        _ => presentation(&app, &playable, WhileEarly::Early).await?.0.hls_master(),
    };
    text(&playable, &headers, HLS_TYPE, playlist, app.now())
}

/// Get the preview image.
#[utoipa::path(
    get, path = route::POSTER, tag = "media", operation_id = "poster", params(("id" = VideoId, Path, description = "The id of the video."), PosterQuery),
    responses((status = 200, description = "The JPEG image.", content_type = "image/jpeg", body = Binary))
)]
pub(super) async fn poster(
    State(app): State<Library>,
    playable: Playable,
    Query(PosterQuery { small }): Query<PosterQuery>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let meta = ContentMeta {
        media_type: "image/jpeg",
        cache_control: playable.cache_control(Freshness::Revalidate, app.now()),
    };
    let answer = |picture: Bytes| {
        let etag = immutable_content::etag(blake3::hash(&picture).to_hex())?;
        Content { etag: &etag, len_bytes: picture.len() as u64, meta }.answer_from(&picture, &headers)
    };
    if let Some(broadcast) = playable.playing_broadcast().filter(|_| playable.chosen_poster().is_none()) {
        let picture = app.audiences.of(playable.id()).await.poster(&app, broadcast).await.ok_or_else(not_playable)?;
        playable.renewed(&app).await?;
        return answer(small.then(|| small_poster(&picture)).flatten().unwrap_or(picture));
    }
    let key = match (playable.chosen_poster(), playable.publication()) {
        (Some(chosen), _) => chosen,
        (None, Publication::Playing(playing)) => VideoRecord::still_file(playable.id(), playing, "poster.jpg"),
        (None, _) => return Err(not_playable()),
    };
    if small
        && let Some(blob) = app.hot_cache.get(&key).await?
        && let Some(picture) = small_poster(&blob.content)
    {
        return answer(picture);
    }
    serve_cached(&app, &playable, &key, meta, &headers).await
}

/// Get the preview thumbnails.
///
/// The WebVTT file assigns a part of the storyboard image to each period of the video.
#[utoipa::path(
    get, path = route::STORYBOARD, tag = "media", operation_id = "storyboard", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses((status = 200, description = "The WebVTT file.", content_type = "text/vtt", body = String))
)]
pub(super) async fn storyboard(
    State(app): State<Library>,
    playable: Playable,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    still_image(&app, &playable, "storyboard.vtt", "text/vtt; charset=utf-8", &headers).await
}

/// Get the image with all preview thumbnails.
#[utoipa::path(
    get, path = route::STORYBOARD_SPRITE, tag = "media", operation_id = "storyboardSprite", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses((status = 200, description = "The JPEG image.", content_type = "image/jpeg", body = Binary))
)]
pub(super) async fn storyboard_sprite(
    State(app): State<Library>,
    playable: Playable,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    still_image(&app, &playable, "storyboard.jpg", "image/jpeg", &headers).await
}

/// Get a file of a rendition.
///
/// The file is a media playlist (`index.m3u8`), an init segment (`init.mp4`) or a media segment (`seg-00001.m4s`).
/// The rendition `captions` of a broadcast has its live captions (`seg-00001.vtt`).
/// A request for a segment of an early rendition waits up to two minutes while that is encoded. After two seconds, it gets
/// its head without a length. A later failure cuts the connection.
#[utoipa::path(
    get, path = route::MEDIA_FILE, tag = "media", operation_id = "mediaFile",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("generation" = inline(Generation), Path, description = "The generation, as in the URLs of manifests."),
        ("rendition" = String, Path, description = "The name of the rendition."),
        ("file" = String, Path, description = "The name of the file."),
        ("_HLS_msn" = Option<String>, Query, description = "For the playlist of a broadcast: a media sequence number. The answer waits up to three seconds until it can list that segment."),
    ),
    responses(
        (status = 200, description = "The whole file.",
         content((Binary = "video/mp4"), (Binary = "audio/mp4"), (String = "application/vnd.apple.mpegurl"), (String = "text/vtt"))),
        (status = 206, description = "The requested range of the file.",
         content((Binary = "video/mp4"), (Binary = "audio/mp4"))),
        (status = 304, description = "The client already has the file."),
        (status = 416, description = "The requested range is outside of the file."),
    )
)]
pub(super) async fn file(
    State(app): State<Library>,
    playable: Playable,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    let path = MediaFile::parse(uri.path());
    let path = path.ok_or_else(|| ApiError::bad_request("Invalid URL: the generation or a name cannot be read."))?;
    if let Some(broadcast) = playable.broadcast(path.generation) {
        return live_media::file(&app, &playable, broadcast, (&path.rendition, &path.file), &uri, &headers).await;
    }
    if playable.awaits_viewers()
        && playable.publication() == Publication::Playing(path.generation)
        && segment_type(&path.rendition) == "video/mp4"
        && let Some(number) = segment_number(&path.file)
    {
        Box::pin(demand::count_segment(&app, path.id, path.generation, number, &headers)).await;
    }
    if let Some(track) = EarlyTrack::of(&path.rendition) {
        return Box::pin(early_media::file(&app, &playable, (path.generation, track, &path.file), &headers)).await;
    }
    let answer = final_file(&app, &playable, &path, &uri, &headers).await;
    let is_missing = answer.as_ref().is_err_and(|error| error.kind() == ProblemType::NotFound);
    if is_missing && Box::pin(wait_for_beginning(&app, playable.id(), &path.rendition)).await? {
        return final_file(&app, &playable.renewed(&app).await?, &path, &uri, &headers).await;
    }
    answer
}

async fn final_file(
    app: &Library,
    playable: &Playable,
    path @ MediaFile { generation, rendition, file, .. }: &MediaFile<'_>,
    uri: &Uri,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    if file == PLAYLIST_FILE {
        let is_event = uri.query() == Some(Presentation::EVENT_QUERY);
        return media_playlist(app, playable, *generation, rendition, is_event, headers).await;
    }
    let key = path.key().ok_or_else(|| ApiError::not_found("This is not the name of a video file."))?;
    let meta = segment_meta(playable, rendition, app.now());
    match playable.publication() {
        Publication::Playing(playing) if playing == *generation => {
            serve_cached(app, playable, &key, meta, headers).await
        }
        _ if playable.hides_other_generations() => Err(ApiError::not_found("The video has changed. Load it again.")),
        // The player started before a newer generation was published, or before this process knew of the video.
        _ => relay(app, &key, meta, headers).await,
    }
}

pub(crate) fn segment_meta(playable: &Playable, rendition: &str, now: Timestamp) -> ContentMeta {
    ContentMeta {
        media_type: segment_type(rendition),
        cache_control: playable.cache_control(Freshness::Immutable, now),
    }
}

pub(crate) fn segment_type(rendition: &str) -> &'static str {
    if rendition.starts_with("audio") { "audio/mp4" } else { "video/mp4" }
}

async fn media_playlist(
    app: &Library,
    playable: &Playable,
    generation: Generation,
    rendition: &str,
    is_event: bool,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let (presentation, published) = presentation(app, playable, WhileEarly::Ladder).await?;
    let name: Option<RenditionName> = rendition.parse().ok();
    let write = if is_event { Presentation::hls_event } else { Presentation::hls_media };
    let playlist = name.filter(|_| published.generation == generation).and_then(|name| write(&presentation, &name));
    let playlist =
        playlist.ok_or_else(|| ApiError::not_found("The video has no such rendition, or it was replaced."))?;
    text(playable, headers, HLS_TYPE, playlist, app.now())
}

async fn still_image(
    app: &Library,
    playable: &Playable,
    file: &'static str,
    media_type: &'static str,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    let Publication::Playing(playing) = playable.publication() else { return Err(not_playable()) };
    let meta = ContentMeta { media_type, cache_control: playable.cache_control(Freshness::Revalidate, app.now()) };
    let key = VideoRecord::still_file(playable.id(), playing, file);
    serve_cached(app, playable, &key, meta, headers).await
}

/// Serves a blob of the current generation through the cache, because other viewers may request it, too.
pub(crate) async fn serve_cached(
    app: &Library,
    _: &Playable,
    key: &BlobKey,
    meta: ContentMeta,
    headers: &HeaderMap,
) -> Result<Response, ApiError> {
    match app.hot_cache.get(key).await? {
        Some(blob) => {
            let content = Content { etag: &blob.etag, len_bytes: blob.content.len() as u64, meta };
            content.answer_from(&blob.content, headers)
        }
        None => relay(app, key, meta, headers).await,
    }
}

/// The current presentation of a video.
pub(crate) async fn presentation(
    app: &Library,
    playable: &Playable,
    choice: WhileEarly,
) -> Result<(Presentation, Published), ApiError> {
    let id = playable.id();
    let video = find(app, id).await?.value;
    backlog::hurry(app, &video);
    let captions = video.shown_captions().into_iter().map(|available| text_rendition(available.record)).collect();
    let published = video.playing().ok_or_else(not_playable)?;
    let mut presentation = playback::presentation::read(app, id, &published, choice).await?.ok_or_else(not_playable)?;
    if !video.lost_blobs.is_empty() && published.growing_since.is_none() && !published.is_on_request() {
        presentation.retain(|name| published.renditions.iter().any(|readable| readable.name == name.as_str()));
    }
    Ok((presentation.with_captions(captions), published))
}

fn text_rendition(CaptionRecord { language, label, kind, .. }: CaptionRecord) -> TextRendition {
    TextRendition { language, label, kind }
}

fn not_playable() -> ApiError {
    ApiError::not_found("The video cannot be played yet.")
}

pub(crate) fn text(
    playable: &Playable,
    headers: &HeaderMap,
    media_type: &'static str,
    text: String,
    now: Timestamp,
) -> Result<Response, ApiError> {
    let etag = immutable_content::etag(blake3::hash(text.as_bytes()).to_hex())?;
    let meta = ContentMeta { media_type, cache_control: playable.cache_control(Freshness::Revalidate, now) };
    let text = Bytes::from(text);
    Content { etag: &etag, len_bytes: text.len() as u64, meta }.answer_from(&text, headers)
}
