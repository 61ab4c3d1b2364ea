//! Reads and writes the headers of the tus protocol.

use http::{HeaderMap, HeaderName, HeaderValue, header as standard};
use jiff::Timestamp;
use triton_api::{
    ProblemType, VideoId,
    rest::upload::{OFFSET_OCTET_STREAM, header, route},
};
use triton_http::ApiError;
use triton_records::{UploadKind, UploadRecord, UploadState};

use crate::ingest::uploads::tus::{Checksum, TusError};

/// Parses the id in an upload's path. A malformed id is reported as a missing upload.
pub(super) fn upload_id(text: &str) -> Result<VideoId, ApiError> {
    text.parse().map_err(|_| TusError::NotFound.into())
}

/// The value of a header as text, if the header is present.
pub(super) fn text<'a>(headers: &'a HeaderMap, name: &str) -> Result<Option<&'a str>, ApiError> {
    let Some(value) = headers.get(name) else { return Ok(None) };
    value.to_str().map(Some).map_err(|_| ApiError::bad_request(format!("The header {name} is not plain text.")))
}

/// The value of a header that contains a number of bytes.
pub fn bytes(headers: &HeaderMap, name: &str) -> Result<Option<u64>, ApiError> {
    let wrong = |text: &str| {
        let text: String = text.chars().take(40).collect();
        ApiError::bad_request(format!("The header {name} is `{text}`, but it must be a number of bytes."))
    };
    let Some(text) = text(headers, name)? else { return Ok(None) };
    // `parse` alone would accept a plus sign.
    if !text.bytes().all(|digit| digit.is_ascii_digit()) {
        return Err(wrong(text));
    }
    text.parse().map(Some).map_err(|_| wrong(text))
}

/// Returns true if the body is a chunk of an upload.
pub(super) fn is_chunk(headers: &HeaderMap) -> bool {
    headers.get(standard::CONTENT_TYPE).is_some_and(|media_type| media_type == OFFSET_OCTET_STREAM)
}

/// A 415 error that names the right content type.
pub(super) fn wrong_content_type() -> ApiError {
    let detail = format!("The content type must be {OFFSET_OCTET_STREAM}.");
    ApiError::new(ProblemType::UnsupportedMediaType, detail)
}

pub(super) fn checksum(headers: &HeaderMap) -> Result<Option<Checksum>, ApiError> {
    Ok(text(headers, header::UPLOAD_CHECKSUM)?.map(str::parse).transpose()?)
}

/// Parses `Upload-Concat`: the kind of the upload, and the partial uploads that a final one joins.
pub(super) fn concat(headers: &HeaderMap) -> Result<(UploadKind, Vec<VideoId>), ApiError> {
    let wrong = || {
        ApiError::bad_request(
            "Upload-Concat must be `partial`, or `final;` followed by URLs of partial uploads, separated by spaces.",
        )
    };
    match text(headers, header::UPLOAD_CONCAT)?.map(str::trim) {
        None => Ok((UploadKind::Single, Vec::new())),
        Some("partial") => Ok((UploadKind::Partial, Vec::new())),
        Some(joined) => {
            let addresses = joined.strip_prefix("final;").ok_or_else(wrong)?;
            let pieces = addresses.split_ascii_whitespace().map(|address| piece(address).ok_or_else(wrong));
            Ok((UploadKind::Final, pieces.collect::<Result<_, _>>()?))
        }
    }
}

/// The id in an absolute or relative URL of an upload.
pub fn piece(address: &str) -> Option<VideoId> {
    let (before, id) = address.rsplit_once('/')?;
    if before.ends_with(route::UPLOADS) { id.parse().ok() } else { None }
}

/// The URL of an upload.
pub fn location(id: VideoId) -> String {
    route::UPLOAD.replace("{id}", &id.to_string())
}

/// The headers that describe an upload's progress.
pub(super) fn progress(record: &UploadRecord) -> HeaderMap {
    let mut headers = HeaderMap::new();
    // A final upload has no offset until it has been joined.
    if record.kind != UploadKind::Final || record.is_complete() {
        headers.insert(header::UPLOAD_OFFSET, HeaderValue::from(record.offset_bytes));
    }
    if record.state == UploadState::Open
        && let Ok(value) = HeaderValue::from_str(&http_date(record.expires_at))
    {
        headers.insert(header::UPLOAD_EXPIRES, value);
    }
    headers
}

/// All headers that describe an upload.
pub(super) fn description(record: &UploadRecord) -> HeaderMap {
    let mut headers = progress(record);
    if record.is_length_deferred {
        headers.insert(header::UPLOAD_DEFER_LENGTH, HeaderValue::from_static("1"));
    } else {
        headers.insert(header::UPLOAD_LENGTH, HeaderValue::from(record.len_bytes));
    }
    headers.insert(standard::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    let concat = match record.kind {
        UploadKind::Single => None,
        UploadKind::Partial => Some("partial".to_owned()),
        UploadKind::Final => {
            let addresses: Vec<String> = record.pieces.iter().map(|id| location(*id)).collect();
            Some(format!("final;{}", addresses.join(" ")))
        }
    };
    let metadata = Some(record.metadata.clone()).filter(|metadata| !metadata.is_empty());
    for (name, value) in [(header::UPLOAD_CONCAT, concat), (header::UPLOAD_METADATA, metadata)] {
        if let Some(Ok(value)) = value.map(|value| HeaderValue::from_str(&value)) {
            headers.insert(HeaderName::from_static(name), value);
        }
    }
    headers
}

/// Formats a time as an HTTP date (RFC 9110, section 5.6.7).
pub fn http_date(at: Timestamp) -> String {
    at.strftime("%a, %d %b %Y %H:%M:%S GMT").to_string()
}
