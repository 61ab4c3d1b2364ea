//! The routes of a node, and the authorization that they require.

mod batch_routes;
pub(crate) mod blob_body;
mod blob_headers;
mod blobs;
pub(crate) mod encryption;
mod node_guard;
mod node_status;
mod orphan_routes;
mod partition_routes;
mod read_blob;
pub(crate) mod receive_blob;
pub(crate) mod signature_guard;
pub(crate) mod store_errors;
mod tombstone_routes;

pub(crate) use blob_headers::{block_sums_value, etag_value};

use std::net::SocketAddr;

use axum::{
    Router,
    extract::{Request, State},
    middleware::{self, Next},
    response::Response,
};
use http::Method;
use triton_api::rest::storage::{BACKGROUND_HEADER, route};
use triton_http::{
    Service, SiteGuard, document,
    monitoring::metrics_guard::{MetricsArgs, MetricsGuard},
    routes,
    server::{health_routes, layers},
};
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use crate::node::Node;
use signature_guard::Guard;

/// The service's name in metrics and logs.
const NAME: &str = "storage-svc";
const TITLE: &str = "TritonTube storage node";
const DESCRIPTION: &str = "Immutable blobs on one disk. A key has one content for ever; every byte that leaves a node was \
     verified; an acknowledged write is on the disk. A request may name its node in the header `triton-node`, and any \
     other node then answers 503.";
const TAGS: [(&str, &str); 3] = [
    ("blobs", "Immutable blobs by key."),
    ("partitions", "What the node holds, and moving it between nodes."),
    ("node", "The node and the layout that it knows."),
];

/// The routes that require a signature.
fn signed_routes() -> OpenApiRouter<Node> {
    OpenApiRouter::with_openapi(document::base(TITLE, DESCRIPTION, "http://127.0.0.1:8090", &TAGS))
        .routes(routes!(read_blob::get_blob, read_blob::head_blob, blobs::put_blob, blobs::delete_blob))
        .routes(routes!(partition_routes::list_partitions))
        .routes(routes!(partition_routes::get_partition))
        .routes(routes!(partition_routes::pull_partition))
        .routes(routes!(partition_routes::release_partition))
        .routes(routes!(batch_routes::read_blobs))
        .routes(routes!(batch_routes::confirm_blobs))
        .routes(routes!(orphan_routes::list_orphans))
        .routes(routes!(orphan_routes::collect_orphans))
        .routes(routes!(orphan_routes::restore_orphans))
        .routes(routes!(tombstone_routes::list_tombstones))
        .routes(routes!(tombstone_routes::get_tombstones))
        .routes(routes!(node_status::get_layout, node_status::put_layout))
        .routes(routes!(node_status::put_watermark))
        .routes(routes!(node_status::get_node))
}

/// The node's router with all its layers, and a fast path that answers from memory without the router.
pub(crate) fn service(node: Node, guard: Guard, address: SocketAddr, metrics: &MetricsArgs) -> Service {
    let fast_path_node = node.clone();
    let site = SiteGuard::of_node(address, guard.secret());
    let router = router(node, guard.clone(), &site, MetricsGuard::new(metrics, address));
    Service::from(router).with_fast_path(site, NAME, move |uri, headers| {
        let piece = read_blob::FastPath::find(&fast_path_node, uri, headers)?;
        let verified = guard.verify(uri, headers)?;
        piece.answer().filter(|_| verified.accept()).map(|answer| (route::BLOB, answer))
    })
}

fn router(node: Node, guard: Guard, site: &SiteGuard, metrics: MetricsGuard) -> Router {
    let (blobs, document) = signed_routes().with_state(node.clone()).split_for_parts();
    let blobs = blobs.route_layer(middleware::from_fn_with_state(node.clone(), track_request));
    let blobs = blobs.route_layer(middleware::from_fn_with_state(node.clone(), node_guard::guard));
    let (public, public_document) = health_routes::routes(node_status::readiness(node)).split_for_parts();
    let docs = document::docs(|| finish(document.merge_from(public_document)));
    let router = guard.protect(blobs).merge(metrics.protect(public)).merge(docs);
    layers::layers(site.protect(router), NAME)
}

/// Records each request. Background work waits for the requests of viewers, but not for copies between nodes.
async fn track_request(State(node): State<Node>, request: Request, next: Next) -> Response {
    node.presence.record_request();
    if !request.uri().path().starts_with(route::BLOB_PREFIX) {
        return next.run(request).await;
    }
    if request.headers().contains_key(BACKGROUND_HEADER) {
        return batch_routes::throttled(next.run(request).await, node);
    }
    if request.method() == Method::GET {
        node.store.throttle.record_request();
    }
    let active = node.foreground.begin();
    next.run(request).await.map(|body| active.until_sent(body))
}

/// The OpenAPI document of a node, without starting one.
pub fn openapi() -> OpenApi {
    let ready = health_routes::Readiness::new(|| std::future::ready(Ok(())));
    finish(signed_routes().to_openapi().merge_from(health_routes::routes::<()>(ready).to_openapi()))
}

/// Converts axum's wildcard `{*key}` to `{key}`, which OpenAPI requires.
fn finish(mut document: OpenApi) -> OpenApi {
    document.paths.paths =
        document.paths.paths.into_iter().map(|(path, item)| (path.replace("{*", "{"), item)).collect();
    document::finish(document)
}

#[cfg(test)]
mod tests {
    use std::{
        net::{IpAddr, Ipv4Addr},
        sync::Arc,
    };

    use axum::body::Body;
    use tower::ServiceExt as _;
    use triton_api::{Page, rest::storage::PartitionDigest};
    use triton_client::Caller;
    use triton_http::rate_limit::RateLimit;

    use super::*;
    use crate::{maintenance::low_priority::BackgroundRuntime, memory_cache::Cache, store::Store};

    const ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8090);
    /// Too long for a response that is completely in memory.
    const LONG_BYTES: usize = 3 * 1024 * 1024;

    async fn send(node: &Node, method: Method, headers: &[(&str, &str)], body: Body) -> Response {
        let mut request = Request::builder().method(method).uri("/v1/blobs/v/long");
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let (service, request) =
            (service(node.clone(), Guard::default(), ADDRESS, &MetricsArgs::default()), request.body(body).unwrap());
        if let Some(response) = service.answer_from_memory(&request) {
            return response;
        }
        let site = SiteGuard::of_node(ADDRESS, None);
        router(node.clone(), Guard::default(), &site, MetricsGuard::new(&MetricsArgs::default(), ADDRESS))
            .oneshot(request)
            .await
            .unwrap()
    }

    fn node(dir: &tempfile::TempDir, cache_bytes: u64) -> Node {
        let store = Store::open(dir.path(), Some(0)).unwrap();
        let cache = Cache::new(store.clone(), cache_bytes).map(Arc::new);
        let caller = Caller::new(None, |_| ()).unwrap();
        Node::new(store, cache, caller, RateLimit::new(None), BackgroundRuntime::start().unwrap(), None, None)
    }

    #[tokio::test]
    async fn copies_between_nodes_are_not_cached() {
        let dir = tempfile::tempdir().unwrap();
        let node = node(&dir, 64 * 1024 * 1024);
        send(&node, Method::PUT, &[], Body::from(vec![7; 1000])).await;
        let pieces = || node.cache.as_ref().unwrap().size().0;
        for _ in 0..3 {
            assert_eq!(send(&node, Method::GET, &[(BACKGROUND_HEADER, "1")], Body::empty()).await.status(), 200);
        }
        assert_eq!(pieces(), 0);
        assert_eq!(send(&node, Method::GET, &[], Body::empty()).await.status(), 200);
        assert_eq!(pieces(), 1);
    }

    #[tokio::test]
    async fn only_viewers_use_the_fast_path() {
        let dir = tempfile::tempdir().unwrap();
        let node = node(&dir, 64 * 1024 * 1024);
        send(&node, Method::PUT, &[], Body::from(vec![7; 1000])).await;
        send(&node, Method::GET, &[], Body::empty()).await;
        node.store.throttle.forget_viewers();
        assert_eq!(send(&node, Method::GET, &[(BACKGROUND_HEADER, "1")], Body::empty()).await.status(), 200);
        assert!(!node.store.throttle.has_viewers(), "a copy must not slow down other copies");
        let service = service(node.clone(), Guard::default(), ADDRESS, &MetricsArgs::default());
        let request = || Request::get("/v1/blobs/v/long");
        let copy = request().header(BACKGROUND_HEADER, "1").body(Body::empty()).unwrap();
        assert!(service.answer_from_memory(&copy).is_none(), "only the router can throttle a copy");
        assert!(service.answer_from_memory(&request().body(Body::empty()).unwrap()).is_some());
        assert!(node.store.throttle.has_viewers(), "the throttle must know of all viewers");
    }

    /// The memory of each write is limited, so a limit on their number limits the memory of all writes.
    #[tokio::test(start_paused = true)]
    async fn writes_over_the_limit_wait_and_are_then_refused() {
        let dir = tempfile::tempdir().unwrap();
        let node = node(&dir, 0);
        let mut permits = Vec::new();
        for _ in 0..64 {
            permits.push(node.write_permit().await.unwrap());
        }
        assert_eq!(send(&node, Method::PUT, &[], Body::from("x")).await.status(), 503);
        permits.pop();
        assert_eq!(send(&node, Method::PUT, &[], Body::from("x")).await.status(), 201);
    }

    async fn list_partitions(node: &Node) -> Vec<PartitionDigest> {
        let request = Request::get(route::PARTITIONS).body(Body::empty()).unwrap();
        let router = router(
            node.clone(),
            Guard::default(),
            &SiteGuard::of_node(ADDRESS, None),
            MetricsGuard::new(&MetricsArgs::default(), ADDRESS),
        );
        let answer = router.oneshot(request).await.unwrap();
        let body = axum::body::to_bytes(answer.into_body(), LONG_BYTES).await.unwrap();
        serde_json::from_slice::<Page<PartitionDigest>>(&body).unwrap().items
    }

    /// After a power failure, a node reads its disk for hours, and the leader waits for this answer.
    #[tokio::test]
    async fn partitions_are_listed_while_another_request_reads_them() {
        let dir = tempfile::tempdir().unwrap();
        let node = node(&dir, 0);
        send(&node, Method::PUT, &[], Body::from("x")).await;
        let reading = Arc::clone(&node.digest_lock).lock_owned().await;
        tokio::time::pause();
        let unread = list_partitions(&node).await;
        assert!(!unread.is_empty() && unread.iter().all(|digest| digest.unreadable));
        tokio::time::resume();
        drop(reading);
        let read = list_partitions(&node).await;
        assert_eq!((read.len(), read[0].blobs, read[0].unreadable), (1, 1, false));
        assert_eq!(node.store.known_digests(), read);
    }

    #[tokio::test]
    async fn only_requests_of_viewers_are_active_until_their_response_is_read() {
        let dir = tempfile::tempdir().unwrap();
        let node = node(&dir, 0);
        let stored = send(&node, Method::PUT, &[], Body::from(vec![7; LONG_BYTES])).await;
        assert_eq!(stored.status(), http::StatusCode::CREATED);
        assert!(!node.foreground.is_busy());
        let copy = send(&node, Method::GET, &[(BACKGROUND_HEADER, "1")], Body::empty()).await;
        assert!(!node.foreground.is_busy());
        drop(copy);
        let answer = send(&node, Method::GET, &[], Body::empty()).await;
        assert!(node.foreground.is_busy(), "its content has not been read yet");
        let content = axum::body::to_bytes(answer.into_body(), LONG_BYTES).await.unwrap();
        assert_eq!((content.len(), node.foreground.is_busy()), (LONG_BYTES, false));
        let answer = send(&node, Method::GET, &[("range", "bytes=0-9")], Body::empty()).await;
        assert!(!node.foreground.is_busy(), "its content is in memory");
        drop(answer);
    }
}
