//! Orphans and tombstones after six and after eight days, and an export from one prefix.

use std::sync::{
    Arc,
    atomic::{AtomicI64, Ordering},
};

use axum::{Router, body::Body, response::Response};
use bytes::Bytes;
use http::{HeaderMap, Method, Uri};
use jiff::{SignedDuration, Timestamp};
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use triton_api::VideoId;
use triton_testkit::{WebService, eventually};

use super::s3_fixture::{Fixture, assert_original, expect, stop};
use crate::{NO_ENCODING, READY_DEADLINE};

const STORAGE: &str = "s3://bucket/videos";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn orphans_and_tombstones_leave_after_a_week_and_videos_stay() {
    let Some(fixture) = Fixture::start().await else { return };
    let (days, server) = (Arc::new(AtomicI64::new(6)), fixture.endpoint());
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let proxy = format!("http://{}", listener.local_addr().unwrap());
    let _serving = AbortOnDropHandle::new(tokio::spawn(axum::serve(listener, ageing(server, &days)).into_future()));
    let args = [&["--storage", STORAGE, "--orphan-interval-seconds", "1"], NO_ENCODING].concat();
    let mut web = WebService::start_with(&args, |web| fixture.with_keys(web).env("AWS_ENDPOINT_URL", proxy)).await;
    let original = fixture.upload(&web, "a.mp4", 1000).await;
    let gone = format!("v/{}/1/240p/seg-00001.m4s", VideoId::generate());
    fixture.s3.request("PUT", &format!("/videos/orphans/{gone}"), b"segment").unwrap();
    fixture.s3.request("PUT", &format!("/videos/blobs/{gone}"), b"").unwrap();
    let objects = || (fixture.keys("videos/blobs/").len(), fixture.keys("videos/orphans/").len());

    let searches = || web.process.log().matches("finished the search for orphans").count();
    let before = searches();
    eventually(READY_DEADLINE, || async { searches() >= before + 3 }).await;
    assert_eq!(objects(), (2, 1));
    days.store(8, Ordering::Relaxed);
    eventually(READY_DEADLINE, || async { objects() == (1, 0) }).await;

    // Other metadata continues with the prefix.
    let file = fixture.dir.path().join("export.jsonl").display().to_string();
    expect(fixture.tritonctl(&web, &format!("metadata export {file}")), 0, "");
    stop(&mut web);
    let on_nodes = fixture.web("embedded", NO_ENCODING).await;
    expect(fixture.tritonctl(&on_nodes, &format!("metadata import {file}")), 1, "keeps its videos in S3");
    let new = fixture.dir.path().join("new");
    expect(fixture.web_svc(&new, &format!("take-over --empty-metadata --storage {STORAGE}")), 0, "now belongs");
    let catalog = format!("sqlite:{}", new.join("catalog.db").display());
    let web = fixture.web(STORAGE, &[&["--metadata", &catalog], NO_ENCODING].concat()).await;
    expect(fixture.tritonctl(&web, &format!("metadata import {file}")), 0, "");
    assert_original(&web, &original).await;
}

/// A proxy whose listings say that every object is `days` old.
fn ageing(server: String, days: &Arc<AtomicI64>) -> Router {
    let (client, days) = (reqwest::Client::builder().no_proxy().build().unwrap(), Arc::clone(days));
    Router::new().fallback(async move |method: Method, uri: Uri, headers: HeaderMap, body: Bytes| {
        let answer = client.request(method, format!("{server}{uri}")).headers(headers).body(body).send().await.unwrap();
        if !uri.query().is_some_and(|query| query.contains("list-type")) {
            return Response::from(answer).map(Body::new);
        }
        let then = Timestamp::now() - SignedDuration::from_hours(24 * days.load(Ordering::Relaxed));
        let listing = answer.text().await.unwrap().replace("LastModified>", "Really>");
        Response::new(listing.replace("<Really>", &format!("<LastModified>{then}</LastModified><Really>")).into())
    })
}
