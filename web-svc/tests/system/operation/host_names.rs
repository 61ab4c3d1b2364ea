//! Host names of a service that gets its secret from the environment.

use std::time::Duration;

use serde_json::Value;
use triton_api::{
    rest::video::VideoQuery,
    secret::{ClusterSecret, SignedScope},
};
use triton_client::{Caller, WebClient};
use triton_testkit::{Program, WebService, clips, free_port};

use crate::api::videos::cross_site_requests::{CROSS_SITE, http, status, with};

const SECRET: &str = "a secret for these tests";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn installation_with_a_domain_name_works_before_and_after_its_configuration() {
    let secret = |program: Program| program.env("TRITON_CLUSTER_SECRET", SECRET);
    // On loopback behind a TLS proxy, browsers work. Other programs are refused, and the log explains the option.
    let web = WebService::start_with(&["--transcode-slots", "0"], secret).await;
    let list = || http().get(format!("{}/api/v1/videos", web.origin)).header("host", "videos.example.com");
    let proxied = [("x-forwarded-proto", "https"), ("x-forwarded-for", "10.0.0.9")];
    assert_eq!(status(with(list(), &proxied)).await, 421);
    assert_eq!(status(with(list(), &proxied).header("sec-fetch-site", "same-origin")).await, 200);
    assert!(web.process.log().contains("--public-url https://videos.example.com"), "{}", web.process.log());
    let signature = |target: &str| {
        let secret: ClusterSecret = SECRET.parse().unwrap();
        secret.sign("GET", target, &SignedScope::of_content(b""), jiff::Timestamp::now())
    };
    assert_eq!(status(list().header("triton-signature", signature("/api/v1/videos"))).await, 200);
    assert_eq!(status(list().header("triton-signature", signature("/api/v1/other"))).await, 421);

    let web =
        WebService::start_with(&["--public-url", "https://videos.example.com", "--transcode-slots", "0"], secret).await;
    let list = |host: &str| http().get(format!("{}/api/v1/videos", web.origin)).header("host", host);
    assert_eq!(status(list("Videos.Example.com:443")).await, 200);
    assert_eq!(status(list("rebind.test")).await, 421);
    assert_eq!(status(with(list("rebind.test"), &proxied).header("sec-fetch-site", "same-origin")).await, 421);
    let upload = |origin: &str| {
        let upload = http().post(format!("{}/api/v1/uploads", web.origin)).header("origin", origin);
        upload.header("tus-resumable", "1.0.0").header("upload-length", "10")
    };
    // Nobody is signed in, but the origin is not the reason for the refusal.
    assert_eq!(status(upload("https://videos.example.com")).await, 401, "the proxy replaced the host");
    assert_eq!(status(upload("https://evil.example")).await, 403);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn public_service_accepts_every_host_name_until_its_own_is_configured() {
    let dir = tempfile::tempdir().unwrap();
    let (port, node) = (free_port(), format!("127.0.0.1:{}", free_port()));
    let mut process = Program::ours("web-svc", dir.path().join("log"))
        .args(["--listen", &format!("0.0.0.0:{port}"), "--node-listen", &node, "--transcode-slots", "0", "--data-dir"])
        .arg(dir.path().join("data"))
        .env("TRITON_CLUSTER_SECRET", SECRET)
        .env("TRITON_PUBLIC_URL", "")
        .start();
    let origin = format!("http://127.0.0.1:{port}");
    process.wait_ready(&format!("{origin}/readyz"), Duration::from_secs(60)).await;
    for _ in 0..3 {
        let list = http().get(format!("{origin}/api/v1/videos")).header("host", "videos.example.com");
        assert_eq!(status(list).await, 200);
    }
    assert_eq!(process.log().matches("--public-url https://videos.example.com").count(), 1, "{}", process.log());
    let upload = |page: &str| {
        let upload = http().post(format!("{origin}/api/v1/uploads")).header("host", "videos.example.com");
        upload.header("origin", page).header("tus-resumable", "1.0.0").header("upload-length", "10")
    };
    assert_eq!(status(upload("http://videos.example.com")).await, 401, "nobody is signed in");
    assert_eq!(status(with(upload("https://evil.example"), &CROSS_SITE[1..])).await, 403);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn local_requests_list_private_videos_even_if_there_is_a_secret() {
    let secret = |program: Program| program.env("TRITON_CLUSTER_SECRET", SECRET);
    let web = WebService::start_with(&["--transcode-slots", "0"], secret).await;
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    for visibility in ["private", "unlisted", "public"] {
        let form =
            reqwest::multipart::Form::new().text("visibility", visibility).text("title", format!("a {visibility} one"));
        let form = form.file("file", &clip).await.unwrap();
        assert_eq!(status(http().post(format!("{}/api/v1/videos", web.origin)).multipart(form)).await, 202);
    }
    let get = |query: &str| http().get(format!("{}/api/v1/videos{query}", web.origin));
    for query in ["?all=true", "?all=true&q=private", "?q=one&all=true"] {
        assert_eq!(status(get(query).header("x-forwarded-for", "192.0.2.1")).await, 401, "{query}");
    }
    for (query, found) in [("?all=true", 3), ("", 2), ("?q=private", 1), ("?q=unlisted", 0), ("?visibility=public", 1)]
    {
        let page: Value = get(query).send().await.unwrap().json().await.unwrap();
        assert_eq!(page["items"].as_array().unwrap().len(), found, "{query}: {page}");
    }
    let operator = WebClient::new(Caller::untraced(SECRET.parse().ok()).unwrap(), &web.origin);
    let all = operator.videos(&VideoQuery { all: true, ..VideoQuery::default() }).await.unwrap();
    assert_eq!(all.items.len(), 3);

    for video in &all.items {
        assert_eq!(status(http().delete(format!("{}/api/v1/videos/{}", web.origin, video.id))).await, 204);
    }
    let trash: Value = get("?deleted=true").send().await.unwrap().json().await.unwrap();
    assert_eq!(trash["items"].as_array().unwrap().len(), 3, "{trash}");
    let all = operator.videos(&VideoQuery { deleted: true, ..VideoQuery::default() }).await.unwrap();
    assert_eq!(all.items.len(), 3);
}
