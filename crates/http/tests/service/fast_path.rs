use std::time::Duration;

use axum::{Router, body::Body, routing::get};
use http::{Request, StatusCode};

use crate::{Service, client};

/// A service that answers GET requests below `/cached/` from memory, and all other requests through the router.
fn service() -> triton_http::Service {
    let router = Router::new().route("/cached/{name}", get(async || "routed").post(async || "posted"));
    let guard = triton_http::SiteGuard::of_node("127.0.0.1:1".parse().unwrap(), None);
    let router = triton_http::server::layers::layers(guard.protect(router), "fast");
    triton_http::Service::from(router).with_fast_path(guard, "fast", |uri, headers| {
        assert!(uri.path() != "/cached/broken", "a bug");
        let is_cached = uri.path().starts_with("/cached/") && !headers.contains_key("x-fresh");
        is_cached.then(|| ("/cached/{name}", axum::response::Response::new(Body::from("cached"))))
    })
}

#[tokio::test]
async fn answer_from_memory_has_the_common_headers_and_metrics() {
    let service = Service::start_service(service(), Duration::from_secs(5)).await;
    let id = "0192f0c1-2d3e-7f4a-8b5c-6d7e8f901234";
    let request = client().get(service.url("/cached/a")).header("x-request-id", id);
    let response = request.send().await.unwrap();
    assert_eq!(response.status(), StatusCode::OK);
    assert_eq!(response.headers()["x-request-id"], id);
    assert_eq!(response.headers()["x-content-type-options"], "nosniff");
    assert_eq!(response.headers()["content-security-policy"], "frame-ancestors 'self'");
    assert_eq!(response.text().await.unwrap(), "cached");
    let fresh = client().get(service.url("/cached/b")).header("x-fresh", "1").send().await.unwrap();
    assert_eq!(fresh.text().await.unwrap(), "routed");

    let metrics = triton_http::monitoring::metrics::init().render();
    let labels = r#"service="fast",route="/cached/{name}""#;
    for line in [
        format!(r#"http_requests_total{{{labels},method="GET",status="200"}} 2"#),
        format!(r#"http_request_duration_seconds_count{{{labels},method="GET"}} 2"#),
        format!("http_response_bytes_total{{{labels}}} 12"),
    ] {
        assert!(metrics.contains(&line), "{line} in\n{metrics}");
    }
}

#[tokio::test]
async fn only_a_plain_get_is_answered_from_memory() {
    let service = service();
    let request = |method: &str, body: &'static str| {
        Request::builder().method(method).uri("/cached/a").body(Body::from(body)).unwrap()
    };
    assert!(service.answer_from_memory(&request("GET", "")).is_some());
    for (method, body) in [("GET", "body"), ("HEAD", ""), ("POST", ""), ("DELETE", "")] {
        assert!(service.answer_from_memory(&request(method, body)).is_none(), "{method} {body}");
    }
}

#[tokio::test]
async fn router_answers_if_the_fast_path_panics() {
    let service = Service::start_service(service(), Duration::from_secs(5)).await;
    assert_eq!(service.get("/cached/broken").await.text().await.unwrap(), "routed");
}
