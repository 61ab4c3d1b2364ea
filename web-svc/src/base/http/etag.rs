//! `ETag` and `If-Match` (RFC 9110): clients name the version of a video or of captions that they want to change.

use axum::{
    extract::FromRequestParts,
    response::{IntoResponse, Response},
};
use axum_extra::{
    TypedHeader,
    headers::{ETag, IfMatch},
};
use http::{header::IF_MATCH, request::Parts};
use triton_api::{ProblemType, rest::video::Video};
use triton_http::{ApiError, request::extract::Json};

use triton_metadata::journal::Revision;

/// The strong tag of a record: the revision of its last change.
fn tag(revision: Revision) -> ETag {
    quoted(revision).parse().expect("a number in quotes is a tag")
}

fn quoted(revision: Revision) -> String {
    format!("\"{revision}\"")
}

/// A video with the tag of its record. Clients can send the tag in `If-Match` with a later change.
pub(crate) struct Tagged {
    pub(crate) video: Video,
    pub(crate) revision: Revision,
}

impl IntoResponse for Tagged {
    fn into_response(self) -> Response {
        let video = Video { etag: Some(quoted(self.revision)), ..self.video };
        (TypedHeader(tag(self.revision)), Json(video)).into_response()
    }
}

/// The states to which a change applies. Without `If-Match`, it applies to any state.
pub struct Precondition(Option<IfMatch>);

impl Precondition {
    /// Returns an error if the change does not apply to this revision.
    pub fn check(&self, revision: Revision) -> Result<(), ApiError> {
        match &self.0 {
            Some(expected) if !expected.precondition_passes(&tag(revision)) => Err(ApiError::new(
                ProblemType::PreconditionFailed,
                "The video has a newer version. Get it again, and repeat the change with the new ETag in If-Match.",
            )),
            _ => Ok(()),
        }
    }

    /// Returns an error if the change does not apply to the captions with this tag, or to absent ones.
    pub(crate) fn check_captions(&self, tag: Option<String>) -> Result<(), ApiError> {
        let tag = tag.and_then(|tag| tag.parse::<ETag>().ok());
        match &self.0 {
            Some(expected) if !tag.is_some_and(|tag| expected.precondition_passes(&tag)) => Err(ApiError::new(
                ProblemType::PreconditionFailed,
                "The captions have changed, or were deleted. Get them again, and repeat the change with the new ETag in \
                 If-Match.",
            )),
            _ => Ok(()),
        }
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
