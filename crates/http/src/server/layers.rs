//! The layers around every service's router. The fast path in `service` bypasses them.

use std::{
    any::Any,
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

use axum::{
    Router,
    extract::{MatchedPath, Request, State},
    middleware::{self, Next},
    response::{IntoResponse as _, Response},
};
use http::{
    Extensions, HeaderMap, HeaderValue, StatusCode, Version,
    header::{
        ACCEPT_ENCODING, AUTHORIZATION, CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, COOKIE,
        X_CONTENT_TYPE_OPTIONS,
    },
};
use tower_http::{
    catch_panic::CatchPanicLayer,
    compression::{
        CompressionLayer,
        predicate::{Predicate as _, SizeAbove},
    },
    timeout::RequestBodyTimeoutLayer,
};
use tracing::Instrument as _;

use crate::{
    monitoring::{
        loggable_path::loggable_path,
        metrics::{Meters, ObservedRequest, route_name},
        trace::Operation,
    },
    problem_response::{self, ApiError},
    request::request_id::{REQUEST_ID_HEADER, RequestId},
};

/// Prevents other sites from showing a response in a frame and hijacking clicks. Pages with their own policy must
/// include this rule, unless every site may show them.
const SAME_ORIGIN_FRAMES: HeaderValue = HeaderValue::from_static("frame-ancestors 'self'");

/// A shorter response fits into one packet anyway.
const COMPRESSED_BYTES_MIN: u64 = 1024;

/// The longest pause in a request's body.
pub const BODY_IDLE_TIMEOUT: Duration = Duration::from_secs(30);

/// Wraps a complete router. `service` is its name in metrics and logs.
///
/// From the outside to the inside, the layers do the following. Each request gets an id: the caller's, if that is a
/// UUID, or a new one. The response contains it. A span records method, route and ids, and continues the caller's
/// `traceparent`. Metrics are counted. Every error becomes a problem document, including the router's own 404 and 405.
/// A panic results in a 500. A body that pauses for 30 seconds is cut off. Each route sets its own limit on the length
/// of a body.
pub fn layers(router: Router, service: &'static str) -> Router {
    router
        .layer(RequestBodyTimeoutLayer::new(BODY_IDLE_TIMEOUT))
        .layer(CatchPanicLayer::custom(panicked))
        .layer(middleware::from_fn_with_state(Observer { service, meters: Meters::new(service) }, observe))
}

/// Compresses long JSON responses for visitors who are not signed in. Lists become several times smaller, which phones
/// notice.
///
/// Responses to people who are signed in contain secret addresses, next to titles that somebody else may have chosen.
/// Their compressed length would reveal the secrets (BREACH, CVE-2013-3587). So they also ask proxies not to compress them.
pub fn compress_json<S: Clone + Send + Sync + 'static>(router: Router<S>) -> Router<S> {
    router
        .route_layer(CompressionLayer::new().compress_when(SizeAbove::new(COMPRESSED_BYTES_MIN).and(is_json)))
        .route_layer(middleware::from_fn(refuse_compression_for_people))
}

async fn refuse_compression_for_people(mut request: Request, next: Next) -> Response {
    let headers = request.headers_mut();
    let is_personal = headers.contains_key(COOKIE) || headers.contains_key(AUTHORIZATION);
    if is_personal {
        headers.remove(ACCEPT_ENCODING);
    }
    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    if is_personal && has_json(headers) && headers.get(CACHE_CONTROL).is_some_and(|value| value == "no-store") {
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store, no-transform"));
    }
    response
}

fn is_json(_: StatusCode, _: Version, headers: &HeaderMap, _: &Extensions) -> bool {
    has_json(headers)
}

fn has_json(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|kind| kind == "application/json")
}

#[derive(Debug, Clone)]
struct Observer {
    service: &'static str,
    meters: Meters,
}

async fn observe(State(labels): State<Observer>, request: Request, next: Next) -> Response {
    let id = RequestId::of(request.headers()).unwrap_or_else(RequestId::generate);
    let route = request.extensions().get::<MatchedPath>().cloned();
    let operation =
        Operation::request(labels.service, request.method(), route_name(route.as_ref()), request.headers(), id);
    let observed = ObservedRequest::begin(labels.meters, route, request.method());
    let response = answer(id, observed, request, next).instrument(operation.span()).await;
    operation.end_with(response.status());
    response
}

/// Limits the warnings about refused requests. An overloaded service refuses thousands for the same reason.
fn may_log_refusal() -> bool {
    const WARNINGS_PER_SECOND_MAX: u32 = 20;
    static RECENT: Mutex<Option<(Instant, u32)>> = Mutex::new(None);
    let mut recent = RECENT.lock().unwrap_or_else(PoisonError::into_inner);
    recent.take_if(|(since, _)| since.elapsed() >= Duration::from_secs(1));
    let (_, warnings) = recent.get_or_insert_with(|| (Instant::now(), 0));
    *warnings = warnings.saturating_add(1);
    *warnings <= WARNINGS_PER_SECOND_MAX
}

async fn answer(id: RequestId, observed: ObservedRequest, mut request: Request, next: Next) -> Response {
    request.extensions_mut().insert(id);
    let path = loggable_path(request.uri().path()).into_owned();
    // In tests, this checks the routes that the reference lists for a code.
    let is_checked = cfg!(debug_assertions) && request.method() != http::Method::HEAD;
    let route = is_checked.then(|| format!("{} {}", request.method(), route_name(request.extensions().get())));
    let response = next.run(request).await;
    if let Some(route) = route {
        assert!(problem_response::has_listed_code(&response, &route), "add {route} to its ProblemCode: {response:?}");
    }
    let (mut response, cause) = problem_response::finish(response, id).await;
    let status = response.status().as_u16();
    match cause {
        Some(cause) if status == 500 => tracing::error!(status, path, cause, "request failed"),
        Some(cause) if may_log_refusal() => tracing::warn!(status, path, cause, "request refused"),
        Some(cause) => tracing::debug!(status, path, cause, "request refused"),
        None => tracing::debug!(status, path, "request answered"),
    }
    add_common_headers(&mut response, id);
    observed.end(response)
}

/// Adds the headers that every response has.
pub(crate) fn add_common_headers(response: &mut Response, id: RequestId) {
    let headers = response.headers_mut();
    headers.insert(REQUEST_ID_HEADER, id.header_value());
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.entry(CONTENT_SECURITY_POLICY).or_insert(SAME_ORIGIN_FRAMES);
}

#[expect(clippy::needless_pass_by_value, reason = "the signature is tower-http's")]
fn panicked(payload: Box<dyn Any + Send + 'static>) -> Response {
    let message = payload
        .downcast_ref::<String>()
        .map(String::as_str)
        .or_else(|| payload.downcast_ref::<&str>().copied())
        .unwrap_or("no message");
    ApiError::internal(format!("the handler panicked: {message}")).into_response()
}
