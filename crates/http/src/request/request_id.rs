//! The request id, which identifies a request in the logs of all services involved.

use std::fmt;

use http::{HeaderMap, HeaderName, HeaderValue};
use uuid::Uuid;

/// The header that contains the request id.
pub const REQUEST_ID_HEADER: HeaderName = HeaderName::from_static("x-request-id");

/// The id of a request: a UUID. Those that our services generate have version 7.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequestId(Uuid);

impl RequestId {
    /// A new id.
    pub fn generate() -> Self {
        Self(Uuid::now_v7())
    }

    /// The id provided by the client. Ignores everything except UUIDs, so that clients cannot write text into our logs.
    pub fn of(headers: &HeaderMap) -> Option<Self> {
        headers.get(REQUEST_ID_HEADER)?.to_str().ok().and_then(|text| Uuid::try_parse(text).ok()).map(Self)
    }

    /// The id as the value of [`REQUEST_ID_HEADER`].
    pub fn header_value(self) -> HeaderValue {
        let mut text = [0; uuid::fmt::Hyphenated::LENGTH];
        let text = self.0.as_hyphenated().encode_lower(&mut text);
        // A hyphenated UUID is always a valid header value.
        HeaderValue::from_str(text).unwrap_or_else(|_| HeaderValue::from_static(""))
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.as_hyphenated().fmt(f)
    }
}
