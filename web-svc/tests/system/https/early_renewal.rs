//! Renewal windows and profiles. Debian's Pebble knows neither, so a proxy adds them.

use std::{
    fs,
    sync::{Arc, Mutex},
    time::Duration,
};

use axum::{
    Json, Router,
    body::{Body, Bytes},
    extract::State,
    http::{HeaderMap, Method, Response, Uri},
    response::IntoResponse,
    routing::get,
};
use base64::{Engine as _, prelude::BASE64_URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use tokio::net::TcpListener;
use triton_testkit::{WebService, eventually};

use super::{ask_all, certificate, pebble::Pebble, tritonctl};
use crate::{
    SETTLE_DEADLINE,
    support::tls_site::{public_url, trusting},
    system::mock_site::MockSite,
};

struct Proxy {
    pebble: String,
    client: reqwest::Client,
    orders: Mutex<Vec<Value>>,
}

/// Pebble builds its addresses from the header `Host`, so all requests come through here.
async fn forward(
    State(proxy): State<Arc<Proxy>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response<Body> {
    // In HTTP/2, the address has the host.
    let host = uri.authority().unwrap();
    if uri.path() == "/order-plz" {
        let signed: Value = serde_json::from_slice(&body).unwrap();
        let payload = BASE64_URL_SAFE_NO_PAD.decode(signed["payload"].as_str().unwrap()).unwrap();
        proxy.orders.lock().unwrap().push(serde_json::from_slice(&payload).unwrap());
    }
    let request = proxy.client.request(method, format!("{}{}", proxy.pebble, uri.path()));
    let answer = request.headers(headers).header("host", host.as_str()).body(body).send().await.unwrap();
    if uri.path() != "/dir" {
        return Response::from(answer).map(Body::new);
    }
    let mut directory: Value = answer.json().await.unwrap();
    directory["renewalInfo"] = json!(format!("https://{host}/windows"));
    directory["meta"]["profiles"] = json!({"classic": "90 days", "shortlived": "6 days"});
    Json(directory).into_response()
}

/// Authorities answer with a window in the past after they have revoked a certificate.
async fn past_window() -> impl IntoResponse {
    let window = json!({"suggestedWindow": {"start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z"}});
    ([("retry-after", "21600")], Json(window))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificate_of_an_address_is_renewed_when_the_authority_or_an_administrator_asks() {
    let balancer = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let pebble = Pebble::start(balancer.local_addr().unwrap().port(), 6 * 86_400).await;
    let client = trusting(&fs::read(pebble.files.file("ca.crt")).unwrap()).http1_only().build().unwrap();
    let proxy = Arc::new(Proxy { pebble: pebble.origin.clone(), client, orders: Mutex::default() });
    let router = Router::new().route("/windows/{id}", get(past_window)).fallback(forward);
    let authority = MockSite::start(&pebble.files, router.with_state(Arc::clone(&proxy))).await;

    let url = public_url("127.0.0.1");
    fs::write(pebble.files.file("secret"), "0123456789abcdef").unwrap();
    let signed = format!("--cluster-secret-file={}", pebble.files.file("secret").display());
    let directory = format!("--acme-directory={}/dir", authority.origin);
    let web = WebService::start(&["--tls=acme", &directory, &pebble.arguments[2], "--public-url", &url, &signed]).await;
    let _balancer = ask_all(balancer, vec![web.origin.clone()]);
    let visitor = trusting(&pebble.root).build().unwrap();
    let shown = async || certificate(&visitor, &format!("{url}/healthz")).await.ok();
    eventually(SETTLE_DEADLINE, async || shown().await.is_some()).await;

    let first = shown().await;
    web.pass(Duration::from_hours(6)).await;
    eventually(SETTLE_DEADLINE, async || shown().await.is_some_and(|now| Some(now) != first)).await;
    let orders = proxy.orders.lock().unwrap().clone();
    assert!(orders.iter().all(|order| order["profile"] == "shortlived"), "{orders:?}");
    assert!(orders[0]["replaces"].is_null() && orders[1]["replaces"].is_string(), "{orders:?}");

    let second = shown().await;
    let (code, output) = tritonctl(&["--server", &web.origin, &signed, "certificate", "renew"]);
    assert_eq!(code, Some(0), "{output}");
    eventually(SETTLE_DEADLINE, async || shown().await.is_some_and(|now| Some(now) != second)).await;
}
