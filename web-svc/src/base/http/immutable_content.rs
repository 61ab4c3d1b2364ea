//! Immutable content over HTTP: ranges, validators, caching.

use std::{fmt::Display, ops::Range};

use axum::{
    body::Body,
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use triton_api::{
    ProblemType,
    range::{self, RangeRequest},
};
use triton_http::ApiError;

/// For content that never changes at its URL, so clients may keep it forever.
pub(crate) const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// The number of response headers, including those of the surrounding layers.
const HEADERS: usize = 12;

/// The part of the content that a request asks for.
pub(crate) enum RequestedPart {
    /// Nothing, because the client already has the content.
    NotModified,
    /// The whole content.
    Whole,
    /// A range.
    Part(Range<u64>),
}

/// Describes a content for its response headers.
pub(crate) struct Content<'a> {
    /// The hash in quotes.
    pub(crate) etag: &'a HeaderValue,
    pub(crate) len_bytes: u64,
    pub(crate) meta: ContentMeta,
}

/// The media type of a content, and its caching rules.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ContentMeta {
    pub(crate) media_type: &'static str,
    pub(crate) cache_control: &'static str,
}

/// A hash as a strong validator.
pub(crate) fn etag(hash: impl Display) -> Result<HeaderValue, ApiError> {
    HeaderValue::try_from(format!("\"{hash}\"")).map_err(ApiError::internal)
}

/// Returns true if the request has a condition that depends on the content's validator.
pub(crate) fn is_conditional(request: &HeaderMap) -> bool {
    request.contains_key(header::IF_NONE_MATCH)
}

/// The value of the request's `Range`.
pub(crate) fn range_of(request: &HeaderMap) -> Option<&str> {
    text(request, &header::RANGE)
}

fn text<'a>(request: &'a HeaderMap, name: &HeaderName) -> Option<&'a str> {
    request.get(name).and_then(|value| value.to_str().ok())
}

impl Content<'_> {
    /// Evaluates the request's conditions and range.
    pub(crate) fn requested_part(&self, request: &HeaderMap) -> Result<RequestedPart, ApiError> {
        let etag = self.etag.to_str().map_err(ApiError::internal)?;
        if text(request, &header::IF_NONE_MATCH).is_some_and(|tags| tags.contains(etag) || tags.trim() == "*") {
            return Ok(RequestedPart::NotModified);
        }
        let range = range_of(request).filter(|_| text(request, &header::IF_RANGE).is_none_or(|tag| tag == etag));
        match range::resolve(range, self.len_bytes) {
            RangeRequest::Whole => Ok(RequestedPart::Whole),
            RangeRequest::Part(part) => Ok(RequestedPart::Part(part)),
            RangeRequest::Unsatisfiable => {
                let detail = format!("The content has {} bytes.", self.len_bytes);
                let error = ApiError::new(ProblemType::RangeNotSatisfiable, detail);
                Err(match HeaderValue::from_str(&format!("bytes */{}", self.len_bytes)) {
                    Ok(value) => error.with_header(header::CONTENT_RANGE, value),
                    Err(_) => error,
                })
            }
        }
    }

    /// A 304 response, for a client that already has the content.
    pub(crate) fn not_modified(&self) -> Response {
        let cache_control = HeaderValue::from_static(self.meta.cache_control);
        (StatusCode::NOT_MODIFIED, [(header::ETAG, self.etag.clone()), (header::CACHE_CONTROL, cache_control)])
            .into_response()
    }

    /// A 200 response, or 206 if `part` is given.
    pub(crate) fn answer(&self, part: Option<&Range<u64>>, body: Body) -> Result<Response, ApiError> {
        let mut response = Response::new(body);
        let len_bytes = part.map_or(self.len_bytes, |part| part.end - part.start);
        if part.is_some() {
            *response.status_mut() = StatusCode::PARTIAL_CONTENT;
        }
        let headers = response.headers_mut();
        headers.reserve(HEADERS);
        headers.insert(header::CONTENT_TYPE, HeaderValue::from_static(self.meta.media_type));
        headers.insert(header::CONTENT_LENGTH, HeaderValue::from(len_bytes));
        headers.insert(header::ACCEPT_RANGES, HeaderValue::from_static("bytes"));
        headers.insert(header::ETAG, self.etag.clone());
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(self.meta.cache_control));
        if let Some(part) = part {
            let value =
                HeaderValue::try_from(range::content_range(part, self.len_bytes)).map_err(ApiError::internal)?;
            headers.insert(header::CONTENT_RANGE, value);
        }
        Ok(response)
    }

    /// Answers a request from content in memory.
    pub(crate) fn answer_from(&self, content: &Bytes, request: &HeaderMap) -> Result<Response, ApiError> {
        match self.requested_part(request)? {
            RequestedPart::NotModified => Ok(self.not_modified()),
            RequestedPart::Whole => self.answer(None, Body::from(content.clone())),
            RequestedPart::Part(part) => {
                let position = |at: u64| usize::try_from(at).map_err(ApiError::internal);
                let slice = content.slice(position(part.start)?..position(part.end)?);
                self.answer(Some(&part), Body::from(slice))
            }
        }
    }
}
