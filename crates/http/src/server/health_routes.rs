//! The common routes of all services: health, readiness and metrics.

use std::{future::Future, pin::Pin, sync::Arc};

use axum::{Router, extract::State, routing::get};
use serde::Serialize;
use triton_api::ProblemType;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;

use crate::{monitoring::metrics, problem_response::ApiError, request::extract::Json, routes};

type Answer = Pin<Box<dyn Future<Output = Result<(), String>> + Send>>;

/// Checks if a service can do its work, or reports what is missing.
#[derive(Clone)]
pub struct Readiness(Arc<dyn Fn() -> Answer + Send + Sync>);

impl Readiness {
    /// Calls `check` for each request. Its error tells what the service is waiting for.
    pub fn new<F, Fut>(check: F) -> Self
    where
        F: Fn() -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Result<(), String>> + Send + 'static,
    {
        Self(Arc::new(move || Box::pin(check())))
    }
}

/// The health of a running service.
#[derive(Debug, Serialize, ToSchema)]
struct Health {
    /// Always `ok`. A service with a problem answers with an error status instead.
    #[schema(example = "ok")]
    status: &'static str,
}

/// The health checks and `/metrics`, documented under the tag `service`. They never require a signature.
/// [`crate::monitoring::metrics_guard`] protects the metrics.
pub fn routes<S>(readiness: Readiness) -> OpenApiRouter<S>
where
    S: Clone + Send + Sync + 'static,
{
    OpenApiRouter::new()
        .routes(routes!(healthz))
        .routes(routes!(readyz))
        .routes(routes!(livez))
        .routes(routes!(trafficz))
        .routes(routes!(metrics::metrics))
        .with_state(readiness)
}

/// Returns true for the paths of [`routes`]. Supervisors may use any host name, and get through when the service is full.
pub fn is_for_monitoring(path: &str) -> bool {
    is_health_check(path) || path == "/metrics"
}

/// Returns true for the paths of [`routes`] except the metrics.
pub fn is_health_check(path: &str) -> bool {
    matches!(path, "/healthz" | "/readyz" | "/livez" | "/trafficz")
}

/// The other two checks wait for the start. Scripts rely on their success, and load balancers take it for readiness.
pub(super) fn answers_during_start(path: &str) -> bool {
    matches!(path, "/livez" | "/trafficz")
}

/// Answers the health checks of a service that is starting or stopping. It has no layers, so its 503 is not counted as a
/// server error.
pub(super) fn out_of_service() -> Router {
    let refuse =
        async || ApiError::new(ProblemType::Unavailable, "The service is starting or stopping. Try again in a moment.");
    Router::new().route("/livez", get(livez)).fallback(refuse)
}

/// Check that the process is alive.
///
/// It also answers while the service starts or stops, so a supervisor can use it to decide on a restart.
#[utoipa::path(
    get, path = "/livez", tag = "service", operation_id = "livez",
    responses((status = 200, description = "The process is alive.", body = Health))
)]
async fn livez() -> Json<Health> {
    Json(Health { status: "ok" })
}

/// Check if a load balancer should send requests here.
///
/// The answer comes at once, and does not depend on other services or on free space.
#[utoipa::path(
    get, path = "/trafficz", tag = "service", operation_id = "trafficz",
    responses(
        (status = 200, description = "The service takes requests.", body = Health),
        (status = 503, description = "The service is starting, stopping, or loading its records again."),
    )
)]
async fn trafficz() -> Json<Health> {
    Json(Health { status: "ok" })
}

/// Check that the process is running.
///
/// The answer waits until the service has started. It does not depend on other services.
#[utoipa::path(
    get, path = "/healthz", tag = "service", operation_id = "healthz",
    responses(
        (status = 200, description = "The process is running.", body = Health),
        (status = 503, description = "The service is stopping."),
    )
)]
async fn healthz() -> Json<Health> {
    Json(Health { status: "ok" })
}

/// Check that the service is ready for requests.
#[utoipa::path(
    get, path = "/readyz", tag = "service", operation_id = "readyz",
    responses(
        (status = 200, description = "The service is ready.", body = Health),
        (status = 503, description = "The service is not ready. `detail` explains why."),
    )
)]
async fn readyz(State(readiness): State<Readiness>) -> Result<Json<Health>, ApiError> {
    match (readiness.0)().await {
        Ok(()) => Ok(Json(Health { status: "ok" })),
        Err(reason) => Err(ApiError::new(ProblemType::Unavailable, reason)),
    }
}
