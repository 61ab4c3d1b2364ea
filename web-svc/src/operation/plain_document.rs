//! The frame of the pages without scripts, for visitors who cannot reach the API.

use http::{HeaderName, header};
use quick_xml::escape::escape;

use crate::base::catalogue::Catalogue;

const FRAME: &str = include_str!("plain_document.html");

pub(super) const HEADERS: [(HeaderName, &str); 2] = [
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'self'",
    ),
    (header::CACHE_CONTROL, "no-store"),
];

/// `content` is HTML.
pub(super) fn of(catalogue: &Catalogue, title: &str, content: &str) -> String {
    FRAME.replace("{content}", content).replace("{language}", catalogue.language()).replace("{title}", &escape(title))
}
