//! The common parts of the tus protocol: version check, capabilities and method override.

use axum::{
    Router,
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse, Response},
};
use http::{HeaderName, HeaderValue, Method, StatusCode};
use tower::{Layer as _, util::MapRequestLayer};
use triton_api::{
    ProblemType, VideoId,
    rest::upload::{TUS_CHECKSUM_ALGORITHMS, TUS_EXTENSIONS, TUS_VERSION, header, route},
};
use triton_http::{
    ApiError,
    request::{extract::Path, unread_body},
};

use super::tus_headers::upload_id;
use crate::ingest::Ingest;

/// Refuses other versions of the protocol, and adds the supported version to every response.
pub(super) async fn check_version(request: Request, next: Next) -> Response {
    let requested = request.headers().get(header::TUS_RESUMABLE);
    let is_supported = requested.is_some_and(|version| version == TUS_VERSION) || request.method() == Method::OPTIONS;
    let mut response = if is_supported {
        next.run(request).await
    } else {
        unread_body::drain_request(request).await;
        let detail =
            format!("This server supports version {TUS_VERSION} of tus. Send the header Tus-Resumable: {TUS_VERSION}.");
        ApiError::new(ProblemType::UnsupportedVersion, detail)
            .with_header(HeaderName::from_static(header::TUS_VERSION), HeaderValue::from_static(TUS_VERSION))
            .into_response()
    };
    response.headers_mut().insert(header::TUS_RESUMABLE, HeaderValue::from_static(TUS_VERSION));
    response
}

/// Get the supported features of the tus protocol.
#[utoipa::path(
    options, path = route::UPLOADS, tag = "uploads", operation_id = "describeUploads",
    responses((status = 204, description = "The headers describe the supported features.",
        headers(("tus-version" = String, description = "The supported versions."),
                ("tus-extension" = String, description = "The supported extensions."),
                ("tus-max-size" = u64, description = "The maximum length of an upload in bytes."),
                ("tus-checksum-algorithm" = String, description = "The supported algorithms for `Upload-Checksum`."))))
)]
pub(super) async fn describe_uploads(State(app): State<Ingest>) -> impl IntoResponse {
    let headers = [
        (header::TUS_VERSION, TUS_VERSION.to_owned()),
        (header::TUS_EXTENSION, TUS_EXTENSIONS.to_owned()),
        (header::TUS_MAX_SIZE, app.upload_bytes_max.to_string()),
        (header::TUS_CHECKSUM_ALGORITHM, TUS_CHECKSUM_ALGORITHMS.to_owned()),
    ];
    (StatusCode::NO_CONTENT, headers)
}

/// Get the supported features of the tus protocol.
#[utoipa::path(
    options, path = route::UPLOAD, tag = "uploads", operation_id = "describeUpload",
    params(("id" = VideoId, Path, description = "The id of the upload.")),
    responses((status = 204, description = "The headers are the same as for all uploads together."))
)]
pub(super) async fn describe_upload(
    state: State<Ingest>,
    Path(id): Path<String>,
) -> Result<impl IntoResponse, ApiError> {
    upload_id(&id)?;
    Ok(describe_uploads(state).await)
}

/// Applies `X-HTTP-Method-Override` to requests below the path of uploads, because some proxies only allow GET and
/// POST. It runs before routing, which depends on the method.
pub(crate) fn with_method_override(router: Router) -> Router {
    Router::new().fallback_service(MapRequestLayer::new(override_method).layer(router))
}

fn override_method(mut request: Request) -> Request {
    let is_upload =
        request.uri().path().strip_prefix(route::UPLOADS).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    if is_upload
        && let Some(name) = request.headers().get(header::METHOD_OVERRIDE)
        && let Ok(method) = Method::from_bytes(name.as_bytes().to_ascii_uppercase().as_slice())
    {
        *request.method_mut() = method;
    }
    request
}
