//! Turns errors of handlers into `application/problem+json` responses.

use std::error::Error;

use axum::{
    body::Body,
    response::{IntoResponse, Response},
};
use http::{
    HeaderMap, HeaderName, HeaderValue, StatusCode,
    header::{CONTENT_TYPE, RETRY_AFTER},
};
use triton_api::{Problem, ProblemCode, ProblemType, Refusal, rest::problem::PROBLEM_JSON};

use crate::request::request_id::RequestId;

type Cause = Box<dyn Error + Send + Sync>;

/// The default time that clients should wait before a retry, in seconds.
const RETRY_AFTER_SECONDS: u32 = 2;

/// The error response of a handler.
///
/// A service maps each of its error enums to this type in one place (`impl From<VideoError> for ApiError`).
/// [`crate::server::layers::layers`] logs the cause once, with the request id. The body of a 500 contains nothing but that id.
#[derive(Debug)]
pub struct ApiError(Box<Parts>);

#[derive(Debug)]
struct Parts {
    kind: ProblemType,
    code: Option<ProblemCode>,
    detail: String,
    cause: Option<Cause>,
    headers: HeaderMap,
    needs_code: bool,
    busy: bool,
}

impl ApiError {
    /// An error of this type. `detail` tells the client what happened and what to do. For a 500, it is only logged.
    pub fn new(kind: ProblemType, detail: impl Into<String>) -> Self {
        let mut headers = HeaderMap::new();
        if matches!(kind.status(), StatusCode::SERVICE_UNAVAILABLE | StatusCode::TOO_MANY_REQUESTS) {
            headers.insert(RETRY_AFTER, HeaderValue::from(RETRY_AFTER_SECONDS));
        }
        Self(Box::new(Parts {
            kind,
            code: None,
            detail: detail.into(),
            cause: None,
            headers,
            needs_code: false,
            busy: false,
        }))
    }

    /// A 500, caused by a bug or a broken machine. The cause is only logged.
    pub fn internal(cause: impl Into<Cause>) -> Self {
        Self::new(ProblemType::Internal, "").with_cause(cause)
    }

    /// A 503 for a request that had no effect, because too many people ask at once.
    pub fn busy(detail: impl Into<String>) -> Self {
        Self::new(ProblemType::Unavailable, detail).marked_busy()
    }

    pub(crate) fn marked_busy(mut self) -> Self {
        self.0.busy = true;
        self
    }

    /// Nothing exists at this URL.
    pub fn not_found(detail: impl Into<String>) -> Self {
        Self::new(ProblemType::NotFound, detail)
    }

    /// The request has invalid syntax or an invalid parameter.
    pub fn bad_request(detail: impl Into<String>) -> Self {
        Self::new(ProblemType::BadRequest, detail)
    }

    /// Names the exact cause for programs. Otherwise, the code is the name of the type.
    #[must_use]
    pub fn with_code(mut self, code: impl Into<Option<ProblemCode>>) -> Self {
        self.0.code = code.into();
        self
    }

    /// Adds the cause, which is logged but not sent to the client.
    #[must_use]
    pub fn with_cause(mut self, cause: impl Into<Cause>) -> Self {
        self.0.cause = Some(cause.into());
        self
    }

    /// Adds a header to the response, such as `Content-Range` to a 416.
    #[must_use]
    pub fn with_header(mut self, name: HeaderName, value: HeaderValue) -> Self {
        self.0.headers.insert(name, value);
        self
    }

    /// Tells the client when to retry, in seconds. The default is two.
    #[must_use]
    pub fn with_retry_after_seconds(self, seconds: u32) -> Self {
        self.with_header(RETRY_AFTER, HeaderValue::from(seconds))
    }

    /// Tells the client that only the code of a second factor stands in the way.
    #[must_use]
    pub fn with_need_for_code(mut self) -> Self {
        self.0.needs_code = true;
        self
    }

    /// The type of the problem.
    pub fn kind(&self) -> ProblemType {
        self.0.kind
    }

    /// The text for the client. That of a 500 is only for the log.
    pub fn detail(&self) -> &str {
        &self.0.detail
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        Self::new(refusal.kind, refusal.reason).with_code(refusal.code)
    }
}

impl From<Problem> for ApiError {
    /// Forwards the error of another service. If this version does not know its type, it becomes an internal error.
    fn from(problem: Problem) -> Self {
        match problem.problem_type() {
            Some(kind) => Self::new(kind, problem.detail).with_code(ProblemCode::named(&problem.code)),
            None => Self::internal(format!("unknown problem {}: {}", problem.kind, problem.detail)),
        }
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let Parts { kind, code, detail, cause, headers, needs_code, busy } = *self.0;
        let mut problem = Problem { needs_code, busy, ..Problem::new(kind, &*detail) };
        if let Some(code) = code {
            code.name().clone_into(&mut problem.code);
        }
        if problem.status == StatusCode::INTERNAL_SERVER_ERROR.as_u16() {
            "The service failed. Try again. If it fails again, search its log for the request id."
                .clone_into(&mut problem.detail);
        }
        let mut response = render(&problem);
        response.headers_mut().extend(headers);
        let cause = cause.map_or(detail, |cause| error_chain(&*cause));
        response.extensions_mut().insert(Reported { problem, cause });
        response
    }
}

/// The data that [`finish`] reads from the extensions of a problem response.
#[derive(Debug, Clone)]
struct Reported {
    problem: Problem,
    cause: String,
}

/// Returns false if the response has a code that the reference does not list for its route.
pub(crate) fn has_listed_code(response: &Response, route: &str) -> bool {
    let code = response.extensions().get::<Reported>().and_then(|reported| ProblemCode::named(&reported.problem.code));
    code.map(ProblemCode::routes).is_none_or(|routes| routes.is_empty() || routes.iter().any(|listed| listed == route))
}

/// Turns every error response into a problem document with the request id as its instance. For a server error, also
/// returns the text for the log.
pub(crate) async fn finish(response: Response, request_id: RequestId) -> (Response, Option<String>) {
    let status = response.status();
    if !status.is_client_error() && !status.is_server_error() {
        return (response, None);
    }
    let (mut parts, body) = response.into_parts();
    let Reported { mut problem, cause } = match parts.extensions.remove::<Reported>() {
        Some(reported) => reported,
        None if is_plain_text(&parts.headers) => plain_text_problem(status, body).await,
        // The handler wrote its own body, so keep it.
        None => return (Response::from_parts(parts, body), None),
    };
    problem.instance = Some(format!("urn:uuid:{request_id}"));
    let mut rendered = render(&problem);
    *rendered.status_mut() = status;
    // Keep all headers that do not describe the old body, such as `Allow`, `Retry-After` and `Content-Range`.
    for name in [http::header::CONTENT_TYPE, http::header::CONTENT_LENGTH] {
        parts.headers.remove(name);
    }
    rendered.headers_mut().extend(parts.headers);
    *rendered.extensions_mut() = parts.extensions;
    (rendered, status.is_server_error().then_some(cause))
}

/// Returns true if axum created the body: it is empty or plain text.
fn is_plain_text(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_none_or(|value| value.as_bytes().starts_with(b"text/plain"))
}

/// The maximum length of axum's texts that are forwarded, in bytes.
const PLAIN_TEXT_BYTES_MAX: usize = 4096;

async fn plain_text_problem(status: StatusCode, body: Body) -> Reported {
    let text = axum::body::to_bytes(body, PLAIN_TEXT_BYTES_MAX).await.unwrap_or_default();
    let text = String::from_utf8_lossy(&text).into_owned();
    let kind = kind_of(status);
    let detail = match status {
        _ if status.is_server_error() => "The service failed. Search its log for the request id.",
        StatusCode::NOT_FOUND => "There is nothing at this address. /docs lists all addresses.",
        StatusCode::METHOD_NOT_ALLOWED => "This address does not support this method. See the `allow` header.",
        _ if text.is_empty() => kind.title(),
        _ => &text,
    };
    let mut problem = Problem::new(kind, detail);
    problem.status = status.as_u16();
    Reported { problem, cause: text }
}

/// The problem type that fits a status best.
pub(crate) fn kind_of(status: StatusCode) -> ProblemType {
    match status {
        StatusCode::UNAUTHORIZED => ProblemType::Unauthorized,
        StatusCode::FORBIDDEN => ProblemType::Forbidden,
        StatusCode::NOT_FOUND => ProblemType::NotFound,
        StatusCode::METHOD_NOT_ALLOWED => ProblemType::MethodNotAllowed,
        StatusCode::REQUEST_TIMEOUT => ProblemType::Timeout,
        StatusCode::CONFLICT => ProblemType::Conflict,
        StatusCode::GONE => ProblemType::Gone,
        StatusCode::PRECONDITION_FAILED => ProblemType::PreconditionFailed,
        StatusCode::MISDIRECTED_REQUEST => ProblemType::Misdirected,
        StatusCode::PAYLOAD_TOO_LARGE => ProblemType::TooLarge,
        StatusCode::UNSUPPORTED_MEDIA_TYPE => ProblemType::UnsupportedMediaType,
        StatusCode::RANGE_NOT_SATISFIABLE => ProblemType::RangeNotSatisfiable,
        StatusCode::UNPROCESSABLE_ENTITY => ProblemType::Unprocessable,
        StatusCode::TOO_MANY_REQUESTS => ProblemType::TooManyRequests,
        StatusCode::SERVICE_UNAVAILABLE => ProblemType::Unavailable,
        StatusCode::INSUFFICIENT_STORAGE => ProblemType::InsufficientStorage,
        other if other.is_server_error() => ProblemType::Internal,
        _ => ProblemType::BadRequest,
    }
}

fn render(problem: &Problem) -> Response {
    // Serialising strings and a number cannot fail.
    let body = serde_json::to_vec(problem).unwrap_or_default();
    let mut response = Response::new(Body::from(body));
    *response.status_mut() = StatusCode::from_u16(problem.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(PROBLEM_JSON));
    response.headers_mut().insert(http::header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

/// An error with its sources, joined by colons.
pub fn error_chain(error: &dyn Error) -> String {
    let mut text = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        let cause_text = cause.to_string();
        if !text.ends_with(&cause_text) {
            text.push_str(": ");
            text.push_str(&cause_text);
        }
        source = cause.source();
    }
    text
}
