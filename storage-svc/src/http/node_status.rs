//! The state of the node and the layout that it knows.

use axum::extract::State;
use http::{HeaderMap, StatusCode};
use triton_api::rest::{
    layout::LayoutRecord,
    storage::{DiskState, NodeInfo, Watermark, route},
};
use triton_http::{ApiError, MigrationStep, request::extract::Json, server::health_routes::Readiness};

use super::node_guard::calling_peer;
use crate::{blocking, machine, node::Node};

/// Get the node's identity, free space, content and disk state.
#[utoipa::path(
    get, path = route::NODE, tag = "node", operation_id = "getNode",
    responses((status = 200, description = "The state of the node.", body = NodeInfo))
)]
pub(super) async fn get_node(State(node): State<Node>, headers: HeaderMap) -> Result<Json<NodeInfo>, ApiError> {
    let (store, reconciling) = (node.store.clone(), node.presence.may_be_outdated());
    let chosen = node.machine.clone();
    let (info, machine) = blocking::run(move || (store.info(), chosen.unwrap_or_else(machine::detect))).await;
    let contact = calling_peer(&headers).and_then(|(peer, _)| node.store.contact_with(peer));
    Ok(Json(NodeInfo { commit: node.commit.map(str::to_owned), machine: Some(machine), reconciling, contact, ..info? }))
}

/// Get the layout that this node knows.
#[utoipa::path(
    get, path = route::LAYOUT, tag = "node", operation_id = "getLayout",
    responses((status = 200, description = "The layout.", body = LayoutRecord))
)]
pub(super) async fn get_layout(State(node): State<Node>) -> Result<Json<LayoutRecord>, ApiError> {
    match node.store.layout() {
        Some(record) => Ok(Json(LayoutRecord::clone(&record))),
        None => Err(ApiError::not_found("This node has not received a layout yet.")),
    }
}

/// Send a layout to the node.
///
/// Answers when the layout is durable. From then on, writes with an older epoch fail. Sending the same layout again
/// succeeds, sending an older one fails.
#[utoipa::path(
    put, path = route::LAYOUT, tag = "node", operation_id = "putLayout",
    request_body(content = LayoutRecord, description = "The layout."),
    responses((status = 204, description = "The node has saved the layout."))
)]
pub(super) async fn put_layout(
    State(node): State<Node>,
    Json(record): Json<LayoutRecord>,
) -> Result<StatusCode, ApiError> {
    let epoch = record.write_epoch();
    let store = node.store.clone();
    blocking::run(move || store.learn_layout(record)).await?;
    node.presence.layout_changed();
    node.has_new_layout.notify_one();
    MigrationStep::LayoutLearned.reached();
    tracing::info!(%epoch, "saved a layout");
    Ok(StatusCode::NO_CONTENT)
}

/// Send a watermark to the node.
///
/// Answers when it is durable. The node keeps a later watermark of the same history instead.
#[utoipa::path(
    put, path = route::WATERMARK, tag = "node", operation_id = "putWatermark",
    request_body(content = Watermark, description = "The watermark."),
    responses((status = 204, description = "The node has this watermark, or a later one."))
)]
pub(super) async fn put_watermark(
    State(node): State<Node>,
    Json(watermark): Json<Watermark>,
) -> Result<StatusCode, ApiError> {
    blocking::run(move || node.store.raise_watermark(watermark)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// A node is ready while it is not outdated, and its disk accepts writes.
pub(super) fn readiness(node: Node) -> Readiness {
    Readiness::new(move || {
        let store = node.store.clone();
        async move {
            if store.is_outdated() {
                return Err("This node was away for too long. Start it with an empty directory.".to_owned());
            }
            match blocking::run(move || store.disk_state()).await {
                Ok(DiskState::Ok) => Ok(()),
                Ok(DiskState::Full) => {
                    Err("The disk is full: writes are refused, reads still work. Free some space.".to_owned())
                }
                Ok(DiskState::ReadOnly | DiskState::Unknown) => {
                    Err("The disk is read-only after an error, but reads work. Check the disk, then restart the node."
                        .to_owned())
                }
                Err(error) => Err(error.to_string()),
            }
        }
    })
}
