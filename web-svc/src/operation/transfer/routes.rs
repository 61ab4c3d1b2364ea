//! The routes that export and import metadata. They share their state with those of backups.

use std::sync::Arc;

use axum::{
    body::Body,
    extract::{Request, State},
    http::{HeaderMap, header},
    response::{IntoResponse, Response},
};
use tokio::sync::{Semaphore, SemaphorePermit};
use triton_api::{
    NodeUrl, ProblemType,
    metadata::{ExportQuery, FORMAT, ImportQuery, MEDIA_TYPE, MetadataImport, route},
};
use triton_cluster::Cluster;
use triton_http::{
    ApiError,
    request::{
        extract::{Json, Query},
        unread_body,
    },
    routes,
};
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use super::{
    error::{ExportError, ImportError},
    export::{self, Content},
    import, spool,
};
use crate::operation::{Operations, backup};

/// The number of exports at once. Each uses a database connection, and keeps the database from merging its write-ahead
/// log.
const EXPORTS_MAX: usize = 2;
/// The number of requests with blobs that a restore may send at once. Further ones wait.
const RESTORED_BATCHES_MAX: usize = 8;

#[derive(Clone)]
pub(crate) struct TransferState {
    pub(crate) app: Operations,
    pub(crate) cluster: Cluster,
    pub(crate) exports: Arc<Semaphore>,
    /// One import at a time in this process. The record of the import detects imports of other processes.
    pub(crate) imports: Arc<Semaphore>,
    /// Limits the requests of a restore that hold blobs in memory.
    pub(crate) restored_batches: Arc<Semaphore>,
}

/// The routes, with their API documentation (tag `cluster`).
pub(crate) fn routes<S: Clone + Send + Sync + 'static>(app: Operations, cluster: Cluster) -> OpenApiRouter<S> {
    let (exports, imports) = (Arc::new(Semaphore::new(EXPORTS_MAX)), Arc::new(Semaphore::new(1)));
    let restored_batches = Arc::new(Semaphore::new(RESTORED_BATCHES_MAX));
    route_table().with_state(TransferState { app, cluster, exports, imports, restored_batches })
}

/// The API document of these routes only.
pub(crate) fn document() -> OpenApi {
    route_table().into_openapi()
}

fn route_table() -> OpenApiRouter<TransferState> {
    OpenApiRouter::new().routes(routes!(export_metadata, import_metadata)).merge(backup::routes::routes())
}

/// Export the metadata.
///
/// The answer has one JSON document per line and shows the state at one moment. The first line describes the
/// installation and the layout of its nodes. The last line has the number of records and a BLAKE3 hash; if it is
/// missing, the answer is incomplete. Later uploads are not included.
#[utoipa::path(
    get, path = route::METADATA, tag = "cluster", operation_id = "exportMetadata", params(ExportQuery),
    responses(
        (status = 200, description = "One JSON document per line.",
         body = String, content_type = "application/x-ndjson"),
        (status = 409, description = "A migration is running."),
        (status = 429, description = "Other exports are running."),
    )
)]
async fn export_metadata(
    State(state): State<TransferState>,
    Query(query): Query<ExportQuery>,
) -> Result<Response, ApiError> {
    let permit = Arc::clone(&state.exports).try_acquire_owned().map_err(|_| ExportError::Busy)?;
    let lines = export::start(&state.app, permit, Content::Export(query)).await?;
    // An export can contain hashes of passwords.
    let headers = [(header::CONTENT_TYPE, MEDIA_TYPE), (header::CACHE_CONTROL, "no-store")];
    Ok((headers, Body::from_stream(lines)).into_response())
}

/// Import the metadata of another installation.
///
/// The body is the answer of an export. It is checked completely before anything is written. First the storage nodes of
/// the other installation join this one. Then the records are written; existing records are never overwritten. To
/// continue an interrupted import, send the same body again.
#[utoipa::path(
    post, path = route::METADATA, tag = "cluster", operation_id = "importMetadata", params(ImportQuery),
    request_body(content = String, content_type = "application/x-ndjson", description = "The answer of an export."),
    responses(
        (status = 200, description = "All records are imported.", body = MetadataImport),
        (status = 409, description = "A record exists with a different value, or a migration or import is running."),
        (status = 413, description = "The body is too large."),
        (status = 415, description = "The content type is not `application/x-ndjson`."),
        (status = 422, description = "The body is not a complete export, or a storage node does not answer."),
    )
)]
async fn import_metadata(
    State(state): State<TransferState>,
    Query(query): Query<ImportQuery>,
    request: Request,
) -> Result<Json<MetadataImport>, ApiError> {
    let (nodes, _permit) = match begin_import(&state, &query, request.headers()) {
        Ok(begun) => begun,
        Err(refusal) => {
            unread_body::drain_request(request).await;
            return Err(refusal);
        }
    };
    let mut spool = spool::receive(&state.app.work_dir, request, FORMAT).await?;
    let nodes = (!query.without_nodes).then_some(nodes);
    Ok(Json(import::import(&state.app, &state.cluster, &mut spool, nodes.as_deref()).await?))
}

/// Returns the storage nodes of the other installation, and the right to import.
fn begin_import<'a>(
    state: &'a TransferState,
    query: &ImportQuery,
    headers: &HeaderMap,
) -> Result<(Vec<NodeUrl>, SemaphorePermit<'a>), ApiError> {
    check_media_type(headers)?;
    let nodes = query.node_urls().map_err(|error| ApiError::bad_request(format!("nodes: {error}.")))?;
    let permit = state.imports.try_acquire().map_err(|_| ImportError::ImportRunning)?;
    Ok((nodes, permit))
}

/// Refuses the content types that an HTML form of another website can send. Programs may omit the type.
fn check_media_type(headers: &HeaderMap) -> Result<(), ApiError> {
    let Some(media_type) = headers.get(header::CONTENT_TYPE) else { return Ok(()) };
    let name = media_type.to_str().ok().and_then(|text| text.split(';').next()).unwrap_or_default();
    if name.trim().eq_ignore_ascii_case(MEDIA_TYPE) {
        return Ok(());
    }
    let detail = format!(
        "Exported metadata has the content type {MEDIA_TYPE}: send that header, or use tritonctl metadata import."
    );
    Err(ApiError::new(ProblemType::UnsupportedMediaType, detail))
}
