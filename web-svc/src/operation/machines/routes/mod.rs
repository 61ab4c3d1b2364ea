//! The routes of the Machines page.

mod probe;

use axum::{extract::State, http::StatusCode};
use triton_accounts::Identity;
use triton_api::{
    NodeId,
    rest::{
        certificate::{self, CertificateRenewal},
        health::{Health, MachineName, RetriedVideos, route},
        site::{self, NextSteps},
    },
};
use triton_cluster::Cluster;
use triton_http::{
    ApiError,
    request::extract::{Json, Path},
    routes,
};
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use super::{facts, failed_videos::Retries, names, next_steps, verdicts};
use crate::{
    config::CertificateSource,
    operation::{
        Operations, closing,
        https::{Https, acme},
    },
};

#[derive(Clone)]
struct Machines {
    app: Operations,
    cluster: Cluster,
    retries: Retries,
}

/// The routes, with their API documentation (tag `cluster`).
pub(crate) fn routes<S: Clone + Send + Sync + 'static>(app: Operations, cluster: Cluster) -> OpenApiRouter<S> {
    table().with_state(Machines { app, cluster, retries: Retries::default() })
}

/// The route that checks its caller by itself.
pub(crate) fn open_routes() -> OpenApiRouter<Operations> {
    OpenApiRouter::new().routes(routes!(show_next_steps))
}

/// The API document of these routes only.
pub(crate) fn document() -> OpenApi {
    table().into_openapi()
}

fn table() -> OpenApiRouter<Machines> {
    OpenApiRouter::new()
        .routes(routes!(show_health))
        .routes(routes!(name_machine))
        .routes(routes!(retry_failed))
        .routes(routes!(open_site))
        .routes(routes!(renew_certificate))
        .routes(routes!(probe::answer_probe))
}

/// Show if the installation is safe.
///
/// The service compares the content of all storage nodes for this answer, so ask at most every few seconds.
#[utoipa::path(
    get, path = route::HEALTH, tag = "cluster", operation_id = "showHealth",
    responses((status = 200, description = "The findings, the machines, the space and the queue.", body = Health))
)]
async fn show_health(State(machines): State<Machines>) -> Result<Json<Health>, ApiError> {
    let facts = facts::collect(&machines.app, &machines.cluster).await?;
    Ok(Json(verdicts::judge(&facts)))
}

/// Name the machine on which a node runs.
#[utoipa::path(
    put, path = route::MACHINE_NAME, tag = "cluster", operation_id = "nameMachine", request_body = MachineName,
    params(("node_id" = NodeId, Path, description = "Any node of the machine.")),
    responses(
        (status = 204, description = "The name is saved."),
        (status = 404, description = "There is no such node."),
        (status = 422, description = "The name is too long, or contains control characters."),
    )
)]
async fn name_machine(
    State(machines): State<Machines>,
    Path(id): Path<NodeId>,
    Json(MachineName { name }): Json<MachineName>,
) -> Result<StatusCode, ApiError> {
    names::rename(&machines.app, &machines.cluster, id, &name).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Process all failed videos again.
///
/// The service checks and queues the oldest 1,000 of them, one after the other.
#[utoipa::path(
    post, path = route::RETRY_FAILED, tag = "cluster", operation_id = "retryFailedVideos",
    responses(
        (status = 202, description = "The retries are running.", body = RetriedVideos),
        (status = 409, description = "The retries of an earlier request are still running."),
    )
)]
async fn retry_failed(
    State(machines): State<Machines>,
    caller: Identity,
) -> Result<(StatusCode, Json<RetriedVideos>), ApiError> {
    let videos = machines.retries.start(&machines.app, &caller).await?;
    Ok((StatusCode::ACCEPTED, Json(RetriedVideos { videos })))
}

/// Open the site after a restore.
///
/// Until then, only administrators get in. First repeat the changes that the finding `site-closed` says are missing.
#[utoipa::path(
    post, path = route::OPENING, tag = "cluster", operation_id = "openSite",
    responses(
        (status = 200, description = "The site is open. The answer is its health.", body = Health),
        (status = 409, description = "A restore, an import or a recovery has not finished."),
    )
)]
async fn open_site(State(machines): State<Machines>) -> Result<Json<Health>, ApiError> {
    closing::open(&machines.app).await?;
    show_health(State(machines)).await
}

/// Order a new certificate at once.
///
/// This skips the pause after a failed order. Let's Encrypt allows five failures an hour, and five certificates a week for one name.
#[utoipa::path(
    post, path = certificate::RENEW_ROUTE, tag = "cluster", operation_id = "renewCertificate",
    responses((status = 200, description = "The health of the installation will show the result.", body = CertificateRenewal))
)]
async fn renew_certificate(State(Machines { app, .. }): State<Machines>) -> Result<Json<CertificateRenewal>, ApiError> {
    if let Some(Https { settings, .. }) = &app.https
        && let CertificateSource::Acme { directory, .. } = &settings.source
    {
        acme::order_now(&app.store, &*app.journal, directory, &settings.name).await?;
        return Ok(Json(CertificateRenewal { ordered: true }));
    }
    Ok(Json(CertificateRenewal { ordered: false }))
}

/// Get the state of the steps that follow the setup.
#[utoipa::path(
    get, path = site::route::NEXT_STEPS, tag = "site", operation_id = "showNextSteps",
    responses(
        (status = 200, description = "The state of each step.", body = NextSteps),
        (status = 401, description = "Nobody is signed in."),
        (status = 403, description = "Only administrators can see the steps."),
    )
)]
async fn show_next_steps(State(app): State<Operations>, caller: Identity) -> Result<Json<NextSteps>, ApiError> {
    caller.require_admin()?;
    Ok(Json(next_steps::read(&app).await?))
}
