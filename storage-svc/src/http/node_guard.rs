//! Refuses requests that this node must not answer.

use axum::{
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use http::{HeaderMap, HeaderValue};
use triton_api::{
    NodeId, ProblemType,
    rest::storage::{CONTACT_HEADER, NODE_HEADER, PEER_HEADER, route},
};
use triton_http::{ApiError, request::unread_body};

use crate::{node::Node, replication::contacts};

/// The description of the node is always available, so that the caller can learn the reason.
pub(super) async fn guard(State(node): State<Node>, request: Request, next: Next) -> Response {
    // This node may have started while no other one answered. None of them may copy from it before this check.
    if let Some((peer, uptime_seconds)) = calling_peer(request.headers()) {
        let theirs =
            request.headers().get(CONTACT_HEADER).and_then(|json| serde_json::from_slice(json.as_bytes()).ok());
        contacts::check_age(&node, peer, uptime_seconds, theirs).await;
    }
    if request.uri().path() == route::NODE {
        return next.run(request).await;
    }
    let Some(detail) = refusal(&node, request.headers()) else { return next.run(request).await };
    unread_body::drain_request(request).await;
    ApiError::new(ProblemType::Unavailable, detail).into_response()
}

/// The reason why this node must not answer.
pub(super) fn refusal(node: &Node, headers: &HeaderMap) -> Option<&'static str> {
    let is_own = |id: &HeaderValue| id.to_str().ok().and_then(|id| id.parse().ok()) == Some(node.store.id());
    if !headers.get(NODE_HEADER).is_none_or(is_own) {
        return Some("The request is for another node. Check that the right disk is mounted.");
    }
    node.store.is_outdated().then_some("This node was away for too long, and may have deleted content.")
}

pub(super) fn calling_peer(headers: &HeaderMap) -> Option<(NodeId, i64)> {
    let (id, uptime_seconds) = headers.get(PEER_HEADER)?.to_str().ok()?.split_once(' ')?;
    Some((id.parse().ok()?, uptime_seconds.parse().ok()?))
}
