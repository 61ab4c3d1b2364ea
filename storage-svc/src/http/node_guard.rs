//! Refuses requests that this node must not answer.

use axum::{
    extract::{Request, State},
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use http::HeaderMap;
use triton_api::{
    NodeId, ProblemType,
    rest::storage::{NODE_HEADER, route},
};
use triton_http::{ApiError, request::unread_body};

use crate::node::Node;

/// The description of the node is always available, so that the caller can learn the reason.
pub(super) async fn guard(State(node): State<Node>, request: Request, next: Next) -> Response {
    if request.uri().path() == route::NODE {
        return next.run(request).await;
    }
    let Some(detail) = refusal(&node, request.headers()) else { return next.run(request).await };
    unread_body::drain_request(request).await;
    ApiError::new(ProblemType::Unavailable, detail).into_response()
}

/// Returns true if the request names no node, or this one.
pub(super) fn is_intended(node: &Node, headers: &HeaderMap) -> bool {
    let Some(intended) = headers.get(NODE_HEADER) else { return true };
    intended.to_str().ok().and_then(|id| id.parse::<NodeId>().ok()) == Some(node.store.id())
}

fn refusal(node: &Node, headers: &HeaderMap) -> Option<String> {
    let id = node.store.id();
    (!is_intended(node, headers))
        .then(|| format!("The request is for another node than {id}. Check that the right disk is mounted."))
}
