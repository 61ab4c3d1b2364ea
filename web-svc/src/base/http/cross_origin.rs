//! CORS for media, so that players on other sites and Chromecasts can use them. This is safe because media ignore
//! cookies.

use axum::{
    extract::Request,
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use triton_api::rest::{statistics, video::route};

/// The response headers that players on other sites may read. A growing video uses `Date` as its clock.
const EXPOSED: HeaderValue =
    HeaderValue::from_static("accept-ranges, content-length, content-range, date, etag, server-timing, x-request-id");
/// The request headers that are allowed if the preflight request names none.
const ALLOWED: HeaderValue =
    HeaderValue::from_static("accept-encoding, content-type, if-match, if-none-match, if-range, range");
/// The time for which browsers may cache the answer to a preflight request, in seconds. None caches it for more than a
/// day.
const PREFLIGHT_CACHE_SECONDS: HeaderValue = HeaderValue::from_static("86400");
const TIMING_ALLOW_ORIGIN: HeaderName = HeaderName::from_static("timing-allow-origin");

/// Lets every site read the responses below `/media/`, including errors, and answers preflight requests.
pub(crate) async fn share_media(request: Request, next: Next) -> Response {
    if !request.uri().path().starts_with(route::MEDIA_PREFIX) {
        return next.run(request).await;
    }
    if request.method() == Method::OPTIONS {
        return preflight_response(request.uri().path(), request.headers());
    }
    let mut response = next.run(request).await;
    allow(response.headers_mut());
    response
}

/// Lets every site read a response.
pub(crate) fn allow(headers: &mut HeaderMap) {
    headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED);
    // Otherwise, the page would take a segment of a CDN in the browser's cache for a very fast line.
    headers.insert(TIMING_ALLOW_ORIGIN, HeaderValue::from_static("*"));
}

/// The answer to a preflight request. Players may add headers of their own, such as CMCD, because the service ignores
/// them.
fn preflight_response(path: &str, request: &HeaderMap) -> Response {
    let methods = if statistics::route::is_player_report(path) { "POST, OPTIONS" } else { "GET, HEAD, OPTIONS" };
    let requested = request.get(header::ACCESS_CONTROL_REQUEST_HEADERS).cloned();
    let headers = [
        (header::ALLOW, HeaderValue::from_static(methods)),
        (header::ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static(methods)),
        (header::ACCESS_CONTROL_ALLOW_HEADERS, requested.unwrap_or(ALLOWED)),
        (header::ACCESS_CONTROL_MAX_AGE, PREFLIGHT_CACHE_SECONDS),
        (header::VARY, HeaderValue::from_static("access-control-request-headers")),
    ];
    let mut response = (StatusCode::NO_CONTENT, headers).into_response();
    allow(response.headers_mut());
    response
}
