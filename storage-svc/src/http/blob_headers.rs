//! Parses request headers and formats response headers.

use axum::extract::FromRequestParts;
use http::{
    HeaderMap, HeaderName, HeaderValue,
    header::{CONTENT_LENGTH, IF_NONE_MATCH, IF_RANGE, RANGE},
    request::Parts,
};
use triton_api::{
    BlobHash, BlobKey, Epoch,
    range::{self, RangeRequest},
    rest::storage::{EPOCH_HEADER, HASH_HEADER},
};
use triton_http::{ApiError, request::extract::Path};

use crate::store::WriteConditions;

/// The blob key in the path, decoded once and then checked. OpenAPI clients write its slashes as `%2F`.
#[derive(Debug)]
pub(super) struct KeyInPath(pub(super) BlobKey);

impl<S: Send + Sync> FromRequestParts<S> for KeyInPath {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let Path(key) = Path::<String>::from_request_parts(parts, state).await?;
        key.parse().map(Self).map_err(|error: triton_api::id::ParseIdError| ApiError::bad_request(error.to_string()))
    }
}

fn text(headers: &HeaderMap, name: impl http::header::AsHeaderName) -> Option<&str> {
    headers.get(name).and_then(|value| value.to_str().ok())
}

/// Parses a header. `None` if it is absent.
fn parsed<T: std::str::FromStr<Err: std::fmt::Display>>(
    headers: &HeaderMap,
    name: &HeaderName,
) -> Result<Option<T>, ApiError> {
    let Some(value) = headers.get(name) else { return Ok(None) };
    let text = value.to_str().map_err(|_| ApiError::bad_request(format!("The header {name} is not text.")))?;
    text.parse().map(Some).map_err(|error| ApiError::bad_request(format!("The header {name} is invalid: {error}.")))
}

/// The epoch of the request.
pub(super) fn epoch(headers: &HeaderMap) -> Result<Option<Epoch>, ApiError> {
    parsed(headers, &HeaderName::from_static(EPOCH_HEADER))
}

/// The conditions under which a client may write a blob.
pub(super) fn write_conditions(key: &BlobKey, headers: &HeaderMap) -> Result<WriteConditions, ApiError> {
    Ok(WriteConditions {
        hash: parsed(headers, &HeaderName::from_static(HASH_HEADER))?,
        len_bytes: parsed(headers, &CONTENT_LENGTH)?,
        epoch: epoch(headers)?,
        is_upload: key.is_of_upload(),
    })
}

/// The range and conditions of a read request.
#[derive(Debug, Clone, Default)]
pub(super) struct ReadRequest {
    range: Option<String>,
    if_range: Option<String>,
    if_none_match: Option<String>,
}

impl ReadRequest {
    pub(super) fn from_headers(headers: &HeaderMap) -> Self {
        let owned = |name: HeaderName| text(headers, name).map(str::to_owned);
        Self { range: owned(RANGE), if_range: owned(IF_RANGE), if_none_match: owned(IF_NONE_MATCH) }
    }

    /// The offset at which the requested part begins, if it can be known without the content's length. Otherwise 0.
    pub(super) fn start(&self) -> u64 {
        self.bounds().map_or(0, |(start, _)| start)
    }

    /// Returns true if the request covers a whole piece of `piece_bytes`, whatever the content's length is.
    pub(super) fn covers_piece(&self, piece_bytes: u64) -> bool {
        if self.if_none_match.is_some() {
            return false;
        }
        match (&self.range, self.bounds()) {
            (None, _) => true,
            (Some(_), Some((start, last))) => {
                start.is_multiple_of(piece_bytes)
                    && last.is_none_or(|last| last.saturating_sub(start) >= piece_bytes - 1)
            }
            (Some(_), None) => false,
        }
    }

    /// The first and last byte of a range that states its first byte.
    fn bounds(&self) -> Option<(u64, Option<u64>)> {
        let (first, last) = self.range.as_deref()?.trim().strip_prefix("bytes=")?.split_once('-')?;
        let last = if last.is_empty() { None } else { Some(last.parse().ok()?) };
        Some((first.parse().ok()?, last))
    }

    /// Returns true if the reader already has the content with this hash (weak comparison, RFC 9110, section 13.1.2).
    pub(super) fn already_has(&self, hash: BlobHash) -> bool {
        self.if_none_match.as_deref().is_some_and(|list| {
            let tag = etag(hash);
            list.split(',').map(str::trim).any(|entry| entry == "*" || entry.trim_start_matches("W/") == tag)
        })
    }

    /// The requested part, or the whole content if `If-Range` refers to other content.
    pub(super) fn part(&self, hash: BlobHash, len_bytes: u64) -> RangeRequest {
        let applies = self.if_range.as_ref().is_none_or(|tag| tag.trim() == etag(hash));
        range::resolve(self.range.as_deref().filter(|_| applies), len_bytes)
    }
}

/// The entity tag of a content.
pub(super) fn etag(hash: BlobHash) -> String {
    format!("\"{hash}\"")
}

/// The entity tag as a header value.
pub(crate) fn etag_value(hash: BlobHash) -> HeaderValue {
    // Quotes and hexadecimal digits are visible ASCII.
    HeaderValue::try_from(etag(hash)).unwrap_or_else(|_| HeaderValue::from_static("\"\""))
}

/// The value of `BLOCK_SUMS_HEADER`.
pub(crate) fn block_sums_value(sums: u32) -> HeaderValue {
    // Hexadecimal digits are visible ASCII.
    HeaderValue::try_from(format!("{sums:08x}")).unwrap_or_else(|_| HeaderValue::from_static(""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_request(name: HeaderName, value: &str) -> ReadRequest {
        let condition = (name, value.parse().unwrap());
        ReadRequest::from_headers(&HeaderMap::from_iter([condition, (RANGE, "bytes=1-2".parse().unwrap())]))
    }

    #[test]
    fn if_none_match_matches_equal_content_only() {
        let hash = BlobHash::of(b"x");
        for tags in [etag(hash), format!("W/{}", etag(hash)), format!("\"a\", {}", etag(hash)), "*".to_owned()] {
            assert!(read_request(IF_NONE_MATCH, &tags).already_has(hash), "{tags}");
        }
        assert!(!read_request(IF_NONE_MATCH, &etag(BlobHash::of(b"y"))).already_has(hash));
        assert!(!ReadRequest::default().already_has(hash));
    }

    #[test]
    fn range_is_ignored_if_if_range_names_other_content() {
        let hash = BlobHash::of(b"x");
        assert_eq!(read_request(IF_RANGE, &etag(hash)).part(hash, 10), RangeRequest::Part(1..3));
        for other in [etag(BlobHash::of(b"y")), format!("W/{}", etag(hash)), "Sun, 06 Nov 1994 08:49:37 GMT".to_owned()]
        {
            assert_eq!(read_request(IF_RANGE, &other).part(hash, 10), RangeRequest::Whole, "{other}");
        }
    }
}
