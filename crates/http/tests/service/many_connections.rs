use std::{io, time::Duration};

use axum::{Router, body::Body, routing::get};
use futures_util::stream;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
    time::{Instant, timeout},
};
use triton_http::{
    ClientAddress,
    server::open_connections::{ConnectionLimits, OpenConnections},
};

use crate::Service;

const CONNECTIONS_MAX: usize = 4;

async fn start_small(proxies: &str) -> Service {
    let connections = OpenConnections::new(ConnectionLimits { total: CONNECTIONS_MAX, per_client: CONNECTIONS_MAX });
    let service = triton_http::Service::from(router()).with_client_limits(proxies.parse().unwrap(), connections);
    Service::start_service(service, Duration::from_secs(5)).await
}

/// Takes all connections, each with the head of an answer for this path.
async fn fill(service: &Service, path: &str) -> Vec<TcpStream> {
    let mut connections = Vec::new();
    for _ in 0..CONNECTIONS_MAX {
        let mut connection = connect(service).await;
        assert!(request(&mut connection, path).await.contains("200 OK"));
        connections.push(connection);
    }
    connections
}

async fn connect(service: &Service) -> TcpStream {
    TcpStream::connect(service.origin.trim_start_matches("http://")).await.unwrap()
}

async fn request_client(connection: &mut TcpStream) -> String {
    request(connection, "/client").await
}

async fn request(connection: &mut TcpStream, path: &str) -> String {
    let head = format!("GET {path} HTTP/1.1\r\nhost: x\r\nx-forwarded-for: 203.0.113.5\r\n\r\n");
    connection.write_all(head.as_bytes()).await.unwrap();
    let mut answer = [0; 1024];
    let len = connection.read(&mut answer).await.unwrap();
    String::from_utf8_lossy(&answer[..len]).into_owned()
}

fn router() -> Router {
    Router::new()
        .route("/client", get(async |client: ClientAddress| client.to_string()))
        .route("/healthz", get(async || ()))
        .route("/endless", get(async || Body::from_stream(stream::pending::<io::Result<String>>())))
}

/// The time until the service closes a connection on which nothing is sent.
async fn time_until_closed(mut connection: TcpStream) -> Duration {
    let began = Instant::now();
    assert_eq!(connection.read(&mut [0; 8]).await.unwrap_or_default(), 0, "closed without an answer");
    began.elapsed()
}

#[tokio::test]
async fn unfinished_heads_do_not_block_new_connections() {
    let service = start_small("").await;
    let mut slow = Vec::new();
    for _ in 0..CONNECTIONS_MAX {
        let mut connection = connect(&service).await;
        connection.write_all(b"GET / HTTP/1.1\r\nhost:").await.unwrap();
        slow.push(connection);
    }
    assert!(request_client(&mut connect(&service).await).await.contains("200 OK"));
}

#[tokio::test]
async fn longest_idle_connection_gives_way() {
    let service = start_small("").await;
    let mut idle = fill(&service, "/client").await;
    assert!(request_client(&mut connect(&service).await).await.contains("200 OK"));
    timeout(Duration::from_secs(5), time_until_closed(idle.remove(0))).await.unwrap();
}

#[tokio::test]
async fn full_service_tells_newcomers_when_to_return() {
    let service = start_small("").await;
    let _busy = fill(&service, "/endless").await;
    let answer = request_client(&mut connect(&service).await).await;
    assert!(answer.starts_with("HTTP/1.1 503") && answer.contains("retry-after: 2"), "{answer}");
}

#[tokio::test]
async fn full_service_answers_health_checks() {
    let service = start_small("").await;
    let _busy = fill(&service, "/endless").await;
    assert!(request(&mut connect(&service).await, "/healthz").await.contains("200 OK"));
}

#[tokio::test]
async fn first_request_has_ten_seconds_and_the_next_one_more() {
    let service = Service::start(router()).await;
    let (mut slow, mut used) = (connect(&service).await, connect(&service).await);
    slow.write_all(b"GET / HTTP/1.1\r\nhost:").await.unwrap();
    assert!(request_client(&mut used).await.contains("200 OK"));
    let still_open = tokio::spawn(async move {
        tokio::time::sleep(Duration::from_secs(15)).await;
        request_client(&mut used).await
    });
    let (silent, slow) = tokio::join!(time_until_closed(connect(&service).await), time_until_closed(slow));
    for after in [silent, slow] {
        assert!((9..15).contains(&after.as_secs()), "{after:?}");
    }
    assert!(still_open.await.unwrap().contains("200 OK"));
}

#[tokio::test]
async fn handlers_see_the_client_reported_by_a_trusted_proxy() {
    for (proxies, expected) in [("", "127.0.0.1"), ("127.0.0.0/8", "203.0.113.5")] {
        let service = start_small(proxies).await;
        let answer = request_client(&mut connect(&service).await).await;
        assert!(answer.ends_with(expected), "{answer}");
    }
}
