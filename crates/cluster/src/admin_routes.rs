//! The admin API of the cluster.

use axum::{
    extract::State,
    http::{HeaderValue, StatusCode, header::LOCATION},
    response::{IntoResponse, Response},
};
use serde::Serialize;
use triton_api::{
    NodeId, Page,
    rest::{
        cluster::{self, NewNode, Node, NodeChange, RemoveNode, route},
        rebalance::{ApplyRequest, DryRun, LossQuery, LostBlob, Rebalance, RebalancePlan},
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Path, Query},
    routes,
};
use utoipa::{ToSchema, openapi::OpenApi};
use utoipa_axum::router::OpenApiRouter;

use super::{Cluster, error::ClusterError};
use crate::{
    changes::node_request::{PendingChange, Removal},
    migration::control::ApplyOutcome,
};

impl Cluster {
    /// The routes for nodes and migrations, with their API documentation (tag `cluster`).
    pub fn routes<S: Clone + Send + Sync + 'static>(&self) -> OpenApiRouter<S> {
        table().with_state(self.clone())
    }

    async fn show_node(&self, id: NodeId) -> Result<Json<Node>, ClusterError> {
        let nodes = self.nodes().await?;
        nodes.into_iter().find(|node| node.id == id).map(Json).ok_or(ClusterError::UnknownNode(id))
    }

    /// Stages or plans a change of a whole machine.
    async fn change_machine(&self, change: PendingChange, dry_run: bool) -> Result<Response, ApiError> {
        if dry_run {
            return self.show_plan(change).await;
        }
        let (id, _) = self.execute(change).await?;
        let mut items = self.nodes().await?;
        let machine = items.iter().find(|node| node.id == id).and_then(|node| node.machine.clone());
        items.retain(|node| node.machine == machine);
        Ok((StatusCode::ACCEPTED, Json(Page { items, next_cursor: None })).into_response())
    }

    async fn show_plan(&self, change: PendingChange) -> Result<Response, ApiError> {
        Ok(Json(self.plan_change(change).await?).into_response())
    }
}

/// The API document of these routes only.
pub fn document() -> OpenApi {
    table().into_openapi()
}

fn table() -> OpenApiRouter<Cluster> {
    OpenApiRouter::new()
        .routes(routes!(show_cluster))
        .routes(routes!(list_nodes, add_node))
        .routes(routes!(change_node, remove_node))
        .routes(routes!(drain_node))
        .routes(routes!(drain_machine))
        .routes(routes!(remove_machine))
        .routes(routes!(show_rebalance))
        .routes(routes!(plan_rebalance))
        .routes(routes!(list_losses))
        .routes(routes!(apply_rebalance))
        .routes(routes!(pause_rebalance))
        .routes(routes!(resume_rebalance))
        .routes(routes!(abort_rebalance))
}

/// Show the cluster.
#[utoipa::path(
    get, path = route::CLUSTER, tag = "cluster", operation_id = "showCluster",
    responses((status = 200, description = "The nodes, layout, health, capacity, balance, leader and workers.",
               body = cluster::Cluster))
)]
async fn show_cluster(State(cluster): State<Cluster>) -> Result<Json<cluster::Cluster>, ApiError> {
    Ok(Json(cluster.overview().await?))
}

/// List the storage nodes, including staged changes.
#[utoipa::path(
    get, path = route::NODES, tag = "cluster", operation_id = "listNodes",
    responses((status = 200, description = "All nodes; there is never a second page.", body = Page<Node>))
)]
async fn list_nodes(State(cluster): State<Cluster>) -> Result<Json<Page<Node>>, ApiError> {
    Ok(Json(Page { items: cluster.nodes().await?, next_cursor: None }))
}

/// Stage a new node.
///
/// The node must be running, because it is asked for its id. Nothing moves before `rebalance/apply`.
#[utoipa::path(
    post, path = route::NODES, tag = "cluster", operation_id = "addNode", request_body = NewNode,
    params(DryRun),
    responses(
        (status = 200, description = "With `dry_run`: the plan; nothing is changed.", body = RebalancePlan),
        (status = 202, description = "Staged.", body = Node,
         headers(("location" = String, description = "The node's path."))),
        (status = 409, description = "The node is already part of this or another cluster."),
        (status = 422, description = "No node answers at the URL, or a value is out of range."),
    )
)]
async fn add_node(
    State(cluster): State<Cluster>,
    Query(DryRun { dry_run }): Query<DryRun>,
    Json(new): Json<NewNode>,
) -> Result<Response, ApiError> {
    if dry_run {
        return cluster.show_plan(PendingChange::Add(new)).await;
    }
    let id = cluster.add_node(new).await?;
    let mut response = (StatusCode::ACCEPTED, cluster.show_node(id).await?).into_response();
    if let Ok(path) = HeaderValue::from_str(&route::NODE.replace("{node_id}", &id.to_string())) {
        response.headers_mut().insert(LOCATION, path);
    }
    Ok(response)
}

/// Stage a new weight, zone or TLS setting of a node.
///
/// A change of `tls` is accepted only if the node answers that way.
#[utoipa::path(
    patch, path = route::NODE, tag = "cluster", operation_id = "changeNode", request_body = NodeChange,
    params(("node_id" = NodeId, Path, description = "The node."), DryRun),
    responses(
        (status = 200, description = "With `dry_run`: the plan; nothing is changed.", body = RebalancePlan),
        (status = 202, description = "Staged.", body = Node),
        (status = 404, description = "There is no such node."),
        (status = 409, description = "Another process or node is not ready for TLS, or there is no cluster secret."),
        (status = 422, description = "The node does not answer as `tls` says, or a value is out of range."),
    )
)]
async fn change_node(
    State(cluster): State<Cluster>,
    Path(id): Path<NodeId>,
    Query(DryRun { dry_run }): Query<DryRun>,
    Json(change): Json<NodeChange>,
) -> Result<Response, ApiError> {
    if dry_run {
        return cluster.show_plan(PendingChange::Update(id, change)).await;
    }
    cluster.change_node(id, change).await?;
    Ok((StatusCode::ACCEPTED, cluster.show_node(id).await?).into_response())
}

/// Remove a node if it is empty, or stage its removal.
///
/// With `force` nothing is read from it, and its content is copied from the other replicas.
#[utoipa::path(
    delete, path = route::NODE, tag = "cluster", operation_id = "removeNode",
    params(("node_id" = NodeId, Path, description = "The node."), RemoveNode),
    responses(
        (status = 200, description = "With `dry_run`: the plan; nothing is changed.", body = RebalancePlan),
        (status = 202, description = "Staged: the node leaves after the next migration has emptied it.", body = Node),
        (status = 204, description = "The node was removed."),
        (status = 404, description = "There is no such node."),
        (status = 409, description = "Too few nodes would remain, or the node may still have content."),
    )
)]
async fn remove_node(
    State(cluster): State<Cluster>,
    Path(id): Path<NodeId>,
    Query(RemoveNode { force, dry_run }): Query<RemoveNode>,
) -> Result<Response, ApiError> {
    if dry_run {
        return cluster.show_plan(PendingChange::Remove { id, force }).await;
    }
    match cluster.remove_node(id, force).await? {
        Removal::Done => Ok(StatusCode::NO_CONTENT.into_response()),
        Removal::Staged => Ok((StatusCode::ACCEPTED, cluster.show_node(id).await?).into_response()),
    }
}

/// Stage the draining of a node: all its content moves to other nodes, and it stays in the cluster.
#[utoipa::path(
    post, path = route::DRAIN, tag = "cluster", operation_id = "drainNode",
    params(("node_id" = NodeId, Path, description = "The node."), DryRun),
    responses(
        (status = 200, description = "With `dry_run`: the plan; nothing is changed.", body = RebalancePlan),
        (status = 202, description = "Staged.", body = Node),
        (status = 404, description = "There is no such node."),
        (status = 409, description = "Too few nodes would remain."),
    )
)]
async fn drain_node(
    State(cluster): State<Cluster>,
    Path(id): Path<NodeId>,
    Query(DryRun { dry_run }): Query<DryRun>,
) -> Result<Response, ApiError> {
    if dry_run {
        return cluster.show_plan(PendingChange::Drain(id)).await;
    }
    cluster.drain_node(id).await?;
    Ok((StatusCode::ACCEPTED, cluster.show_node(id).await?).into_response())
}

/// Stage the draining of all nodes on a machine.
#[utoipa::path(
    post, path = route::MACHINE_DRAIN, tag = "cluster", operation_id = "drainMachine",
    params(("node_id" = NodeId, Path, description = "Any node of the machine."), DryRun),
    responses(
        (status = 200, description = "With `dry_run`: the plan; nothing is changed.", body = RebalancePlan),
        (status = 202, description = "Staged. The list has the machine's nodes.", body = Page<Node>),
        (status = 404, description = "There is no such node."),
        (status = 409, description = "Too few nodes would remain."),
    )
)]
async fn drain_machine(
    State(cluster): State<Cluster>,
    Path(id): Path<NodeId>,
    Query(DryRun { dry_run }): Query<DryRun>,
) -> Result<Response, ApiError> {
    cluster.change_machine(PendingChange::DrainMachine(id), dry_run).await
}

/// Stage the removal of all nodes on a machine.
///
/// Nodes that answer are emptied first. The others need `force`, and their content is copied from the other replicas.
#[utoipa::path(
    delete, path = route::MACHINE, tag = "cluster", operation_id = "removeMachine",
    params(("node_id" = NodeId, Path, description = "Any node of the machine."), RemoveNode),
    responses(
        (status = 200, description = "With `dry_run`: the plan; nothing is changed.", body = RebalancePlan),
        (status = 202, description = "Staged. The list has the machine's nodes.", body = Page<Node>),
        (status = 404, description = "There is no such node."),
        (status = 409, description = "Too few nodes would remain, or a node does not answer."),
    )
)]
async fn remove_machine(
    State(cluster): State<Cluster>,
    Path(id): Path<NodeId>,
    Query(RemoveNode { force, dry_run }): Query<RemoveNode>,
) -> Result<Response, ApiError> {
    cluster.change_machine(PendingChange::RemoveMachine { id, force }, dry_run).await
}

/// Show the state of the migration.
#[utoipa::path(
    get, path = route::REBALANCE, tag = "cluster", operation_id = "showRebalance",
    responses((status = 200, description = "The phase, progress, rate, errors and staged changes.", body = Rebalance))
)]
async fn show_rebalance(State(cluster): State<Cluster>) -> Result<Json<Rebalance>, ApiError> {
    Ok(Json(cluster.rebalance().await?))
}

/// Plan the staged changes without applying them.
#[utoipa::path(
    post, path = route::REBALANCE_PLAN, tag = "cluster", operation_id = "planRebalance",
    responses(
        (status = 200, description = "The plan; `changes` is empty if nothing is staged.", body = RebalancePlan),
        (status = 409, description = "The staged changes are no longer possible."),
    )
)]
async fn plan_rebalance(State(cluster): State<Cluster>) -> Result<Json<RebalancePlan>, ApiError> {
    Ok(Json(cluster.plan().await?))
}

/// The answer to a request to apply the staged changes.
#[derive(Debug, Serialize, ToSchema)]
#[serde(untagged)]
enum Applied {
    /// The state of the migration.
    State(Box<Rebalance>),
    /// With `dry_run`: the plan.
    Plan(Box<RebalancePlan>),
}

/// Start the migration to the staged layout.
///
/// During a migration, you can add nodes, remove dead ones, and spread the copies. One that lacks space accepts any change.
#[utoipa::path(
    post, path = route::REBALANCE_APPLY, tag = "cluster", operation_id = "applyRebalance",
    params(DryRun), request_body = Option<ApplyRequest>,
    responses(
        (status = 200, description = "Nothing is staged. With `dry_run`: the plan.", body = Applied),
        (status = 202, description = "The migration has started.", body = Rebalance),
        (status = 409, description = "A migration is running, the change is impossible, or content would be lost."),
        (status = 412, description = "The plan is outdated: the cluster has a newer epoch."),
    )
)]
async fn apply_rebalance(
    State(cluster): State<Cluster>,
    Query(DryRun { dry_run }): Query<DryRun>,
    request: Option<Json<ApplyRequest>>,
) -> Result<(StatusCode, Json<Applied>), ApiError> {
    let request = request.map_or_default(|Json(request)| request);
    if dry_run {
        let plan = cluster.plan_apply(request).await?;
        return Ok((StatusCode::OK, Json(Applied::Plan(Box::new(plan)))));
    }
    let status = match cluster.apply(request).await? {
        ApplyOutcome::Started => StatusCode::ACCEPTED,
        ApplyOutcome::NothingStaged => StatusCode::OK,
    };
    Ok((status, Json(Applied::State(Box::new(cluster.rebalance().await?)))))
}

/// List the content that would be lost with the nodes to be removed.
///
/// These are the blobs of videos that no remaining node has. A page may be empty without being the last.
#[utoipa::path(
    get, path = route::REBALANCE_LOSSES, tag = "cluster", operation_id = "listLosses", params(LossQuery),
    responses(
        (status = 200, description = "One page, in the order of the videos; empty if nothing is lost.",
         body = Page<LostBlob>),
        (status = 404, description = "There is no such node."),
    )
)]
async fn list_losses(
    State(cluster): State<Cluster>,
    Query(query): Query<LossQuery>,
) -> Result<Json<Page<LostBlob>>, ApiError> {
    Ok(Json(cluster.losses(&query).await?))
}

/// Pause the migration. Steps in progress are completed.
#[utoipa::path(
    post, path = route::REBALANCE_PAUSE, tag = "cluster", operation_id = "pauseRebalance",
    responses(
        (status = 200, description = "The migration is paused.", body = Rebalance),
        (status = 409, description = "No migration is running."),
    )
)]
async fn pause_rebalance(State(cluster): State<Cluster>) -> Result<Json<Rebalance>, ApiError> {
    cluster.set_paused(true).await?;
    Ok(Json(cluster.rebalance().await?))
}

/// Resume the migration.
#[utoipa::path(
    post, path = route::REBALANCE_RESUME, tag = "cluster", operation_id = "resumeRebalance",
    responses(
        (status = 200, description = "The migration continues.", body = Rebalance),
        (status = 409, description = "No migration is running."),
    )
)]
async fn resume_rebalance(State(cluster): State<Cluster>) -> Result<Json<Rebalance>, ApiError> {
    cluster.set_paused(false).await?;
    Ok(Json(cluster.rebalance().await?))
}

/// Reverse the migration, or drop the staged changes if none is running.
///
/// The reversal is a migration, too, because recent writes have to be copied back. It is refused once the new epoch is
/// committed.
#[utoipa::path(
    post, path = route::REBALANCE_ABORT, tag = "cluster", operation_id = "abortRebalance",
    responses(
        (status = 200, description = "The new state.", body = Rebalance),
        (status = 409, description = "The new epoch is already committed."),
    )
)]
async fn abort_rebalance(State(cluster): State<Cluster>) -> Result<Json<Rebalance>, ApiError> {
    cluster.abort().await?;
    Ok(Json(cluster.rebalance().await?))
}
