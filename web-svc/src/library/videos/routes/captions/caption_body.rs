//! Reads a caption file from a request: from the body itself, or from the file field of a form.

use axum::extract::{
    DefaultBodyLimit, FromRequest, Multipart, Request,
    multipart::{Field, MultipartError},
};
use bytes::Bytes;
use http::{HeaderMap, StatusCode, header};
use triton_api::{
    ProblemType,
    rest::caption::{CAPTION_BYTES_MAX, CaptionKind, CaptionQuery},
};
use triton_http::{ApiError, request::unread_body};

use crate::base::http::shared_body;

/// The space that a form needs besides the file: boundaries, and the fields for label and kind.
const FORM_BYTES_MAX: usize = 16 * 1024;

/// A caption file as received.
pub(super) struct ReceivedFile {
    pub(super) file: Bytes,
    /// The encoding that the client declares.
    pub(super) charset: Option<String>,
    /// The query parameters. Fields of the form replace them.
    pub(super) query: CaptionQuery,
}

impl ReceivedFile {
    pub(super) async fn read(request: Request, query: CaptionQuery) -> Result<Self, ApiError> {
        let charset = charset(request.headers());
        let media_type = request.headers().get(header::CONTENT_TYPE).map(|value| value.as_bytes().to_ascii_lowercase());
        let is_form = media_type.is_some_and(|media_type| media_type.starts_with(b"multipart/"));
        let (mut request, rest) = shared_body::share(request);
        let bytes_max = CAPTION_BYTES_MAX + if is_form { FORM_BYTES_MAX } else { 0 };
        DefaultBodyLimit::max(bytes_max).apply(&mut request);
        let received = if is_form {
            Self::from_form(request, query).await
        } else {
            match Bytes::from_request(request, &()).await {
                Ok(file) => Ok(Self { file, charset, query }),
                Err(rejection) => Err(refusal(rejection.status(), "The connection was lost during the upload.")),
            }
        };
        if received.as_ref().is_err_and(|error| error.kind() == ProblemType::TooLarge) {
            unread_body::drain(rest).await;
        }
        received
    }

    async fn from_form(request: Request, mut query: CaptionQuery) -> Result<Self, ApiError> {
        let mut form = Multipart::from_request(request, &())
            .await
            .map_err(|rejection| refusal(rejection.status(), &rejection.body_text()))?;
        let mut received = None;
        while let Some(field) = form.next_field().await.map_err(broken)? {
            match field.name().unwrap_or_default() {
                "file" if received.is_some() => {
                    return Err(ApiError::bad_request("The form has two fields `file`. Send one file per request."));
                }
                "file" => received = Some((charset(field.headers()), field.bytes().await.map_err(broken)?)),
                "label" => query.label = Some(field.text().await.map_err(broken)?),
                "kind" => query.kind = Some(kind(field).await?),
                other => {
                    let other: String = other.chars().take(40).collect();
                    let detail =
                        format!("The form has an unknown field `{other}`. The fields are label, kind and file.");
                    return Err(ApiError::bad_request(detail));
                }
            }
        }
        let (charset, file) = received
            .ok_or_else(|| ApiError::bad_request("The form has no field `file`. With curl: -F file=@en.srt"))?;
        if file.len() > CAPTION_BYTES_MAX {
            return Err(too_large());
        }
        Ok(Self { file, charset, query })
    }
}

async fn kind(field: Field<'_>) -> Result<CaptionKind, ApiError> {
    let word = field.text().await.map_err(broken)?;
    serde_json::from_value(word.trim().into())
        .map_err(|_| ApiError::bad_request("The kind must be subtitles or captions."))
}

#[expect(clippy::needless_pass_by_value, reason = "it is a function for map_err")]
fn broken(error: MultipartError) -> ApiError {
    refusal(error.status(), &format!("The form cannot be read: {}.", error.body_text()))
}

fn refusal(status: StatusCode, detail: &str) -> ApiError {
    if status == StatusCode::PAYLOAD_TOO_LARGE { too_large() } else { ApiError::bad_request(detail) }
}

fn too_large() -> ApiError {
    ApiError::new(ProblemType::TooLarge, format!("A caption file has at most {CAPTION_BYTES_MAX} bytes."))
}

/// The encoding declared in the `Content-Type` of these headers.
pub fn charset(headers: &HeaderMap) -> Option<String> {
    let media_type = headers.get(header::CONTENT_TYPE)?.to_str().ok()?;
    let parameters = media_type.split(';').skip(1).filter_map(|parameter| parameter.split_once('='));
    let (_, charset) = parameters.into_iter().find(|(name, _)| name.trim().eq_ignore_ascii_case("charset"))?;
    Some(charset.trim().trim_matches('"').to_owned())
}
