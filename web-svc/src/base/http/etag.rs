//! `ETag` and `If-Match` (RFC 9110): clients name the version of a record that they want to change.

use axum::{
    extract::FromRequestParts,
    response::{IntoResponse, Response},
};
use axum_extra::{
    TypedHeader,
    headers::{ETag, IfMatch},
};
use http::{
    header::{ETAG, IF_MATCH},
    request::Parts,
};
use triton_api::{ProblemType, rest::video::Video};
use triton_http::{ApiError, request::extract::Json};
use triton_records::VideoRecord;
use utoipa::{
    IntoParams, PartialSchema as _,
    openapi::path::{Parameter, ParameterBuilder, ParameterIn},
};

/// A video whose `etag` is also in the header.
pub(crate) struct Tagged(Video);

impl Tagged {
    pub(crate) fn new(video: Video, record: &VideoRecord) -> Self {
        Self(Video { etag: Some(record.etag()), ..video })
    }
}

impl IntoResponse for Tagged {
    fn into_response(self) -> Response {
        (self.0.etag.clone().map(|tag| [(ETAG, tag)]), Json(self.0)).into_response()
    }
}

/// The states to which a change applies. Without `If-Match`, it applies to any state.
#[derive(Debug, Default)]
pub struct Precondition(Option<IfMatch>);

impl Precondition {
    /// Returns an error if the change does not apply to the record with this tag.
    pub fn check(&self, tag: &str) -> Result<(), ApiError> {
        if self.accepts(Some(tag)) { Ok(()) } else { Err(outdated()) }
    }

    /// Returns an error if the change does not apply to the captions with this tag, or to absent ones.
    pub(crate) fn check_captions(&self, tag: Option<String>) -> Result<(), ApiError> {
        if self.accepts(tag) {
            return Ok(());
        }
        let detail = "The captions have changed, or were deleted. Get them again, and repeat the change with the new ETag in If-Match.";
        Err(ApiError::new(ProblemType::PreconditionFailed, detail))
    }

    fn accepts(&self, tag: Option<impl AsRef<str>>) -> bool {
        let Some(expected) = &self.0 else { return true };
        tag.and_then(|tag| tag.as_ref().parse::<ETag>().ok()).is_some_and(|tag| expected.precondition_passes(&tag))
    }
}

/// The refusal of a change that was meant for an earlier state.
pub(crate) fn outdated() -> ApiError {
    let detail = "There is a newer version. Get it, and repeat the change with its ETag in If-Match.";
    ApiError::new(ProblemType::PreconditionFailed, detail)
}

impl IntoParams for Precondition {
    fn into_params(_: impl Fn() -> Option<ParameterIn>) -> Vec<Parameter> {
        let description =
            "The `etag` of the version that you want to change. A list of ETags and `*` are allowed, too.";
        let header = ParameterBuilder::new().name("if-match").parameter_in(ParameterIn::Header);
        vec![header.description(Some(description)).schema(Some(String::schema())).build()]
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Precondition {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        // Without this check, a missing header would count as an empty list, which matches no state.
        if !parts.headers.contains_key(IF_MATCH) {
            return Ok(Self(None));
        }
        match TypedHeader::<IfMatch>::from_request_parts(parts, state).await {
            Ok(TypedHeader(expected)) => Ok(Self(Some(expected))),
            Err(_) => Err(ApiError::bad_request("If-Match must be `*` or a list of ETags in quotes.")),
        }
    }
}
