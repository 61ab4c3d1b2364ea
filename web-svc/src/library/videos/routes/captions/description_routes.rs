//! Uploads and deletes audio descriptions. They are stored as captions with a tag of their own.

use axum::extract::{Request, State};
use http::StatusCode;
use triton_api::{
    Language, ProblemType, VideoId,
    rest::{
        caption::{Caption, CaptionQuery, route},
        editing::VersionQuery,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
};
use triton_records::CaptionRecord;
use utoipa::{
    PartialSchema, ToSchema,
    openapi::{RefOr, Schema},
};

use super::CaptionPath;
use crate::{
    base::http::etag::Precondition,
    library::{
        Library,
        access::{Authorized, Manage},
        videos::captions,
    },
};

/// The stored tag also has an ending that marks descriptions.
const LANGUAGE_CHARS_MAX: usize = 24;

/// Upload audio descriptions.
///
/// Each cue says what the video shows at its time. The page speaks the cues for people who cannot see the video. The formats
/// and the limits are those of captions. The video lists them in `descriptions`, and neither its manifests nor the search
/// contain them. They belong to the file, so a new file begins without them.
#[utoipa::path(
    put, path = route::DESCRIPTIONS, tag = "videos", operation_id = "putDescriptions",
    params(
        ("id" = VideoId, Path, description = "The id of the video."), VersionQuery,
        ("language" = inline(ShortLanguage), Path, description = "A BCP 47 tag, such as `en` or `pt-BR`."),
        ("if-match" = Option<String>, Header, description = "The `etag` of the descriptions that you want to change. A list of ETags and `*` are allowed, too."),
    ),
    request_body(content((String = "text/vtt"), (String = "application/x-subrip"))),
    responses(
        (status = 200, description = "The descriptions replace earlier ones, or are unchanged.", body = Caption),
        (status = 201, description = "The descriptions are the first ones in this language.", body = Caption),
        (status = 400, description = "The language tag is invalid."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video is still being uploaded or has too many captions, or an older web service is running. Or `generation` is unknown, or belongs to another file."),
        (status = 412, description = "The descriptions have a newer version."),
        (status = 413, description = "The file is too large."),
        (status = 422, description = "The language tag is too long, or the file contains no readable cues."),
    )
)]
pub(crate) async fn put(
    app: State<Library>,
    authorized: Authorized<Manage>,
    Path(CaptionPath { language }): Path<CaptionPath>,
    version: Query<VersionQuery>,
    precondition: Precondition,
    request: Request,
) -> Result<(StatusCode, Json<Caption>), ApiError> {
    let too_long = || {
        ApiError::new(
            ProblemType::Unprocessable,
            format!("The language tag has more than {LANGUAGE_CHARS_MAX} characters."),
        )
    };
    let path = Path(CaptionPath { language: CaptionRecord::descriptions_tag(&language).ok_or_else(too_long)? });
    let query = Query(CaptionQuery::default());
    let (status, Json(stored)) = super::put(app, authorized, path, query, version, precondition, request).await?;
    Ok((status, Json(Caption { language, ..stored })))
}

/// Delete audio descriptions.
#[utoipa::path(
    delete, path = route::DESCRIPTIONS, tag = "videos", operation_id = "deleteDescriptions",
    params(
        ("id" = VideoId, Path, description = "The id of the video."),
        ("language" = Language, Path, description = "A BCP 47 tag, such as `en`."),
        ("if-match" = Option<String>, Header, description = "The `etag` of the descriptions that you want to delete. A list of ETags and `*` are allowed, too."),
    ),
    responses(
        (status = 204, description = "The descriptions are deleted."),
        (status = 404, description = "The video does not exist, or has no descriptions in this language."),
        (status = 412, description = "The descriptions have a newer version."),
    )
)]
pub(crate) async fn delete(
    State(app): State<Library>,
    Authorized { permit, video, .. }: Authorized<Manage>,
    Path(CaptionPath { language }): Path<CaptionPath>,
    precondition: Precondition,
) -> Result<StatusCode, ApiError> {
    let exists = |tag: &Language| video.value.captions.iter().any(|stored| stored.language == *tag);
    let tag = CaptionRecord::descriptions_tag(&language).filter(exists);
    let tag =
        tag.ok_or_else(|| ApiError::not_found(format!("The video has no descriptions in the language {language}.")))?;
    captions::delete(&app, &permit, &tag, |etag| precondition.check_captions(etag)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The schema of [`Language`], with the lower limit of descriptions.
struct ShortLanguage;

impl ToSchema for ShortLanguage {}

impl PartialSchema for ShortLanguage {
    fn schema() -> RefOr<Schema> {
        let mut schema = Language::schema();
        if let RefOr::T(Schema::Object(text)) = &mut schema {
            text.max_length = Some(LANGUAGE_CHARS_MAX);
        }
        schema
    }
}
