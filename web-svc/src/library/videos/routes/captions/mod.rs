//! The captions of a video: lists, uploads, deletes and serves them.

pub mod caption_body;
pub(crate) mod caption_file;
pub(super) mod description_routes;
pub(super) mod transcription_routes;

use axum::extract::{Request, State};
use bytes::Bytes;
use http::StatusCode;
use serde::Deserialize;
use triton_api::{
    BlobHash, Language, Page, ProblemType, VideoId,
    rest::{
        caption::{Caption, CaptionForm, CaptionQuery, LABEL_CHARS_MAX, route},
        editing::VersionQuery,
    },
};
use triton_captions::{CaptionError, Converted, to_webvtt_for_video};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};

use self::caption_body::ReceivedFile;
use crate::{
    base::http::etag::Precondition,
    library::{
        Library,
        access::{Authorized, Manage, Watch, media_prefix},
        videos::captions::{self, NewCaption},
    },
};

pub(super) use self::caption_file::{__path_file, file};

#[derive(Debug, Clone, Deserialize)]
pub(crate) struct CaptionPath {
    language: Language,
}

/// List the captions of a video.
///
/// There is at most one entry per language. Uploaded captions replace embedded ones in the same language. Embedded
/// captions appear after the service has extracted them from the video file.
#[utoipa::path(
    get, path = route::CAPTIONS, tag = "videos", operation_id = "listCaptions", params(("id" = VideoId, Path, description = "The id of the video.")),
    responses(
        (status = 200, description = "All captions of the video.", body = Page<Caption>),
        (status = 404, description = "The video does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Library>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
) -> Result<Json<Page<Caption>>, ApiError> {
    let video = video.value;
    let prefix = media_prefix(&app, &caller, &video, &collections, None).await?;
    let items = video.shown_captions().iter().map(|caption| caption.view(video.id, &prefix)).collect();
    Ok(Json(Page { items, next_cursor: None }))
}

/// Upload captions.
///
/// Send a WebVTT, `SubRip`, ASS, TTML, SBV or LRC file of at most 2 MiB as the body, or a form that contains it. The
/// service detects the format.
///
/// Use UTF-8, UTF-16 with a byte order mark, or name the encoding in the content type (`application/x-subrip;
/// charset=windows-1252`). Otherwise, the service guesses the encoding.
///
/// The service converts the captions to WebVTT. It omits lines that it cannot read, and lists them in `warnings`. If
/// the times begin at a later hour, as on the timeline of an editor, it moves them into the video and says so.
///
/// Earlier uploaded or automatic captions in the same language are replaced, and a transcription in this language ends.
/// Uploading the same captions again changes nothing.
///
/// Captions for an earlier `generation` move with the cuts. If these leave no cue, the video lists the captions only after an undo.
#[utoipa::path(
    put, path = route::CAPTION, tag = "videos", operation_id = "putCaption",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), VersionQuery,
        ("language" = Language, Path, description = "A BCP 47 tag, such as `en`, `pt-BR` or `zh-Hant`."),
        CaptionQuery,
        ("if-match" = Option<String>, Header, description = "The `etag` of the captions that you want to change. A list of ETags and `*` are allowed, too."),
    ),
    request_body(content((String = "text/vtt"), (String = "application/x-subrip"), (CaptionForm = "multipart/form-data"))),
    responses(
        (status = 200, description = "The captions replace earlier ones, or are unchanged.", body = Caption),
        (status = 201, description = "The captions are the first ones in this language.", body = Caption),
        (status = 400, description = "The language tag is invalid, or the form is incomplete."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded, or has too many captions. Or `generation` is unknown, or belongs to another file."),
        (status = 412, description = "The captions have a newer version."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "The file contains no readable captions. The detail names the first invalid line."),
    )
)]
pub(super) async fn put(
    State(app): State<Library>,
    Authorized { permit, video, collections, caller }: Authorized<Manage>,
    Path(CaptionPath { language }): Path<CaptionPath>,
    Query(query): Query<CaptionQuery>,
    Query(VersionQuery { generation }): Query<VersionQuery>,
    precondition: Precondition,
    request: Request,
) -> Result<(StatusCode, Json<Caption>), ApiError> {
    // Report this before reading the captions.
    video.value.check_received()?;
    let ReceivedFile { file, charset, query } = ReceivedFile::read(request, query).await?;
    let label = label(query.label.as_deref())?;
    let written_in = language.clone();
    let duration_ms = video.value.version(generation)?.duration_ms();
    let converted =
        tokio::task::spawn_blocking(move || to_webvtt_for_video(&file, charset.as_deref(), &written_in, duration_ms));
    let Converted { text, warnings, warning_details } =
        converted.await.map_err(ApiError::internal)?.map_err(|error| unreadable(&error))?;
    let text = Bytes::from(text);
    let new = NewCaption {
        language,
        label,
        kind: query.kind.unwrap_or_default(),
        blake3: BlobHash::of(&text),
        text,
        generation,
    };
    let (is_first, record) = new.save(&app, &permit, |tag| precondition.check_captions(tag)).await?;
    let status = if is_first { StatusCode::CREATED } else { StatusCode::OK };
    let caption = record.written_captions(&new.language);
    let caption = caption.ok_or_else(|| ApiError::internal("the caption is not in the record that was committed"))?;
    let prefix = media_prefix(&app, &caller, &record, &collections, None).await?;
    Ok((status, Json(Caption { warnings, warning_details, ..caption.view(record.id, &prefix) })))
}

/// Upload captions with a form.
///
/// This does the same as PUT. Use it for clients that can only send forms with POST, such as `curl -F file=@en.srt` or
/// a page without scripts.
#[utoipa::path(
    post, path = route::CAPTION, tag = "videos", operation_id = "postCaption",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), VersionQuery,
        ("language" = Language, Path, description = "A BCP 47 tag, such as `en`, `pt-BR` or `zh-Hant`."),
        CaptionQuery,
        ("if-match" = Option<String>, Header, description = "The `etag` of the captions that you want to change. A list of ETags and `*` are allowed, too."),
    ),
    request_body(content = CaptionForm, content_type = "multipart/form-data"),
    responses(
        (status = 200, description = "The captions replace earlier ones, or are unchanged.", body = Caption),
        (status = 201, description = "The captions are the first ones in this language.", body = Caption),
        (status = 400, description = "The language tag is invalid, or the form is incomplete."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded, or has too many captions. Or `generation` is unknown, or belongs to another file."),
        (status = 412, description = "The captions have a newer version."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "The file contains no readable captions. The detail names the first invalid line."),
    )
)]
pub(super) async fn post(
    app: State<Library>,
    authorized: Authorized<Manage>,
    path: Path<CaptionPath>,
    query: Query<CaptionQuery>,
    version: Query<VersionQuery>,
    precondition: Precondition,
    request: Request,
) -> Result<(StatusCode, Json<Caption>), ApiError> {
    put(app, authorized, path, query, version, precondition, request).await
}

/// Delete uploaded or automatic captions.
///
/// If the video file contains captions in the same language, players can select those again.
#[utoipa::path(
    delete, path = route::CAPTION, tag = "videos", operation_id = "deleteCaption",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("language" = Language, Path, description = "A BCP 47 tag, such as `en`."),
        ("if-match" = Option<String>, Header, description = "The `etag` of the captions that you want to change. A list of ETags and `*` are allowed, too."),
    ),
    responses(
        (status = 204, description = "The captions are deleted."),
        (status = 404, description = "The video does not exist, or has no captions in this language."),
        (status = 409, description = "The captions are embedded in the video file and cannot be deleted."),
        (status = 412, description = "The captions have a newer version."),
    )
)]
pub(super) async fn delete(
    State(app): State<Library>,
    Authorized { permit, .. }: Authorized<Manage>,
    Path(CaptionPath { language }): Path<CaptionPath>,
    precondition: Precondition,
) -> Result<StatusCode, ApiError> {
    captions::delete(&app, &permit, &language, |tag| precondition.check_captions(tag)).await?;
    Ok(StatusCode::NO_CONTENT)
}

fn unreadable(error: &CaptionError) -> ApiError {
    ApiError::new(ProblemType::Unprocessable, error.to_string())
}

/// Validates a label. An empty one counts as missing.
pub fn label(text: Option<&str>) -> Result<Option<String>, ApiError> {
    let Some(label) = text.map(str::trim).filter(|label| !label.is_empty()) else { return Ok(None) };
    if label.chars().count() > LABEL_CHARS_MAX || label.chars().any(char::is_control) {
        let detail = format!("A label has at most {LABEL_CHARS_MAX} characters, all on one line.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(Some(label.to_owned()))
}
