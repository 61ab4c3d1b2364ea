//! A full service, and the answers that proxies and caches get.

use reqwest::Method;
use tokio::net::TcpStream;
use triton_api::rest::health::route::HEALTH;
use triton_testkit::eventually;

use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shortage_of_connections_stops_only_newcomers_and_is_reported() {
    let web = TestApp::start(&["--transcode-slots=0", "--connections-max=16"]).await;
    let id = web.video().visibility("public").create().await;
    let local = Caller::anonymous(&web.origin);
    let mut streams = Vec::new();
    for _ in 0..8 {
        streams.push(local.request(Method::GET, &format!("/api/v1/videos/{id}/events")).send().await.unwrap());
    }
    let mut idle = Vec::new();
    for _ in 0..8 {
        idle.push(TcpStream::connect(web.origin.trim_start_matches("http://")).await.unwrap());
    }
    let retry_after = async |path: String| {
        let answer = reqwest::get(format!("{}{path}", web.origin)).await.unwrap();
        answer.headers().get("retry-after").map(|seconds| seconds.to_str().unwrap().to_owned())
    };
    let manifest = format!("/media/{id}/manifest.mpd");
    // A connection beyond the limit would be told 2.
    for of_newcomer in [manifest.clone(), format!("/api/v1/videos/{id}/events")] {
        assert_eq!(retry_after(of_newcomer).await.as_deref(), Some("5"));
    }
    for of_viewer in [format!("{manifest}?broadcast"), format!("/media/{id}/1/audio-0/seg-00001.m4s")] {
        assert_eq!(retry_after(of_viewer).await, None);
    }
    drop((streams, idle));
    let is_reported = async || local.json(HEALTH).await["findings"].to_string().contains(r#""overloaded""#);
    eventually(READY_DEADLINE, is_reported).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn name_of_the_cdn_works_only_for_media() {
    let web = TestApp::start(&["--transcode-slots=0", "--media-url=https://media.example.com"]).await;
    let id = web.video().visibility("public").create().await;
    let cdn = Caller::anonymous(&web.origin).with("cdn", "host", "media.example.com".to_owned());
    assert_eq!(cdn.status(Method::GET, &format!("/media/{id}/1/access")).await, 204);
    assert_eq!(cdn.status(Method::GET, &format!("/api/v1/videos/{id}")).await, 421);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn personal_answers_ask_proxies_not_to_compress() {
    let web = TestApp::start(NO_ENCODING).await;
    let answer = People::of(&web).await.viewer.request(Method::GET, "/api/v1/videos").send().await.unwrap();
    assert_eq!(answer.headers()["cache-control"], "no-store, no-transform");
}
