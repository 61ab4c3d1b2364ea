//! Plain HTTP and the metrics, beside HTTPS. Requests from 127.0.0.2 stand for another machine.

use std::net::IpAddr;

use reqwest::{Client, redirect::Policy};
use serde_json::json;

use super::LocalSite;
use crate::support::{
    callers::{PASSWORD, cookie},
    tls_site::trusting,
};

const PROXY: u8 = 3;

fn machine(site: &LocalSite, number: u8) -> Client {
    let client = trusting(site.authority.as_bytes()).redirect(Policy::none());
    client.local_address(IpAddr::from([127, 0, 0, number])).build().unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_machines_are_redirected_except_for_what_they_need_first() {
    let site = LocalSite::start(&["--trusted-proxy=127.0.0.3"]).await;
    let id = site.web.video().create().await;
    let media = crate::support::hls_viewer::Viewer::new(&site.web.origin).paths(id.parse().unwrap()).await.remove(0);
    let get = async |number, origin: &str, path: &str| {
        machine(&site, number).get(format!("{origin}{path}")).send().await.unwrap()
    };
    // The first requests put the segment into the cache, which answers without the router.
    for path in [&media, &media, &media, "/", "/api/v1/videos?q=a%20b", "//other.example/"] {
        let status = if path.starts_with("//") { 404 } else { 200 };
        for number in [1, PROXY] {
            assert_eq!(get(number, &site.web.origin, path).await.status(), status, "{path}");
        }
        assert_eq!(get(2, &site.url, path).await.status(), status, "{path}");
        // People also type the port for HTTPS without its scheme.
        for origin in [&site.web.origin, &site.url.replace("https", "http")] {
            let answer = get(2, origin, path).await;
            assert_eq!(answer.status(), 308, "{path}");
            assert_eq!(answer.headers()["location"], format!("{}{path}", site.url));
        }
    }
    let challenge = "/.well-known/acme-challenge/unknown";
    for (path, status) in [
        ("/trust", 200),
        ("/ca.pem", 200),
        ("/healthz", 200),
        ("/readyz", 200),
        ("/livez", 200),
        ("/trafficz", 200),
        (challenge, 404),
    ] {
        assert_eq!(get(2, &site.web.origin, path).await.status(), status, "{path}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn metrics_are_for_this_machine_and_administrators() {
    let site = LocalSite::start(&["--trusted-proxy=127.0.0.3"]).await;
    site.admin.add_person("pupil", "viewer", &[]).await;
    assert!(site.web.text("/metrics").await.contains("\ntriton_certificate_expiry_timestamp_seconds 1"));
    let (plain, encrypted) = (format!("{}/metrics", site.web.origin), format!("{}/metrics", site.url));
    let other = machine(&site, 2);
    let of_person = async |name: &str| {
        let session =
            other.post(format!("{}/api/v1/session", site.url)).json(&json!({"name": name, "password": PASSWORD}));
        other.get(&encrypted).header("cookie", cookie(&session.send().await.unwrap()))
    };
    for (request, status) in [
        (other.get(&plain), 308),
        (other.get(&encrypted), 401),
        (machine(&site, PROXY).get(&plain), 401),
        (machine(&site, 1).get(&plain).header("x-forwarded-for", "203.0.113.5"), 401),
        (of_person("pupil").await, 403),
        (of_person("admin").await, 200),
    ] {
        let shown = format!("{request:?}");
        assert_eq!(request.send().await.unwrap().status(), status, "{shown}");
    }
}
