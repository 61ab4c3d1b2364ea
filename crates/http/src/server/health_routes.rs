//! The common routes of all services: health, readiness and metrics.

use std::{future::Future, pin::Pin, sync::Arc};

use axum::extract::State;
use serde::Serialize;
use triton_api::ProblemType;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;

use crate::routes;
use crate::{monitoring::metrics, problem_response::ApiError, request::extract::Json};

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

/// The routes `/healthz`, `/readyz` and `/metrics`, documented under the tag `service`. They never require a signature.
pub fn routes<S>(readiness: Readiness) -> OpenApiRouter<S>
where
    S: Clone + Send + Sync + 'static,
{
    OpenApiRouter::new()
        .routes(routes!(healthz))
        .routes(routes!(readyz))
        .routes(routes!(metrics::metrics))
        .with_state(readiness)
}

/// Returns true for the paths of [`routes`]. Supervisors may use any host name, and get through when the service is full.
pub fn is_for_monitoring(path: &str) -> bool {
    matches!(path, "/healthz" | "/readyz" | "/metrics")
}

/// Check that the process is running.
///
/// The answer does not depend on other services, so a supervisor can use it to decide on a restart.
#[utoipa::path(
    get, path = "/healthz", tag = "service", operation_id = "healthz",
    responses((status = 200, description = "The process is running.", body = Health))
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
