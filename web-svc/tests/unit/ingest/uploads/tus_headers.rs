//! Unit tests of `ingest::uploads::routes::tus_headers`.

use http::{HeaderMap, HeaderValue};
use jiff::Timestamp;
use triton_api::{VideoId, rest::upload::header};
use web_svc::ingest::uploads::routes::tus_headers::{bytes, http_date, location, piece};

#[test]
fn times_are_http_dates() {
    let at: Timestamp = "1994-11-06T08:49:37Z".parse().unwrap();
    assert_eq!(http_date(at), "Sun, 06 Nov 1994 08:49:37 GMT");
}

#[test]
fn upload_urls_are_parsed() {
    let id = VideoId::generate();
    for address in [location(id), format!("https://example.org{}", location(id))] {
        assert_eq!(piece(&address), Some(id), "{address}");
    }
    for address in ["", "x", "/api/v1/uploads/", "/api/v1/uploads/x", &format!("/other/{id}")] {
        assert_eq!(piece(address), None, "{address}");
    }
}

#[test]
fn byte_counts_must_be_plain_digits() {
    let read = |value: &'static str| {
        let mut headers = HeaderMap::new();
        headers.insert(header::UPLOAD_LENGTH, HeaderValue::from_static(value));
        bytes(&headers, header::UPLOAD_LENGTH)
    };
    assert_eq!(read("17").unwrap(), Some(17));
    for bad in ["", "-1", "+1", "1.5", "0x1", "99999999999999999999"] {
        assert!(read(bad).is_err(), "{bad}");
    }
}
