//! Access to `/metrics` without HTTPS. Requests from 127.0.0.2 stand for another machine.

use std::{fs, net::IpAddr};

use reqwest::{Client, RequestBuilder, Version};

use crate::{
    NO_ENCODING,
    support::{callers::People, test_app::TestApp},
};

const TOKEN: &str = "the-token-of-this-prometheus";

fn from_machine(number: u8, url: &str) -> RequestBuilder {
    Client::builder().local_address(IpAddr::from([127, 0, 0, number])).build().unwrap().get(url)
}

async fn status(request: RequestBuilder) -> u16 {
    request.send().await.unwrap().status().as_u16()
}

/// The addresses of the metrics of the web service and of its node.
fn urls(web: &TestApp) -> [String; 2] {
    [format!("{}/metrics", web.origin), web.node_url.join("/metrics")]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_this_machine_reads_the_metrics_without_a_token() {
    let web = TestApp::start(NO_ENCODING).await;
    People::of(&web).await;
    for url in urls(&web) {
        assert_eq!(status(from_machine(1, &url)).await, 200, "{url}");
        for stranger in [
            from_machine(2, &url),
            from_machine(2, &url).bearer_auth(TOKEN),
            from_machine(1, &url).header("x-forwarded-for", "127.0.0.1"),
            from_machine(1, &url).version(Version::HTTP_10),
        ] {
            let shown = format!("{stranger:?}");
            assert_eq!(status(stranger).await, 401, "{shown}");
        }
        assert_eq!(status(from_machine(2, &url.replace("metrics", "healthz"))).await, 200, "{url}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_in_the_file_opens_only_the_metrics() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("metrics.token");
    let web = TestApp::start(&[NO_ENCODING, &["--metrics-token-file", file.to_str().unwrap()]].concat()).await;
    People::of(&web).await;
    for (stored, sent, expected) in [
        (None, TOKEN, 401),
        (Some("short"), "short", 401),
        (Some(TOKEN), "the-token-of-another-prometheus", 401),
        (Some(TOKEN), TOKEN, 200),
    ] {
        if let Some(token) = stored {
            fs::write(&file, format!("{token}\n")).unwrap();
        }
        for url in urls(&web) {
            assert_eq!(status(from_machine(2, &url).bearer_auth(sent)).await, expected, "{url} {stored:?} {sent}");
        }
    }
    let nodes = format!("{}/api/v1/admin/nodes", web.origin);
    assert_eq!(status(from_machine(2, &nodes).bearer_auth(TOKEN)).await, 401);
}
