//! Attempts to fill the metadata store.

use std::net::IpAddr;

use futures_util::{StreamExt as _, stream};
use triton_testkit::{Etcd, EtcdOptions, WebService, eventually};

use crate::{
    SETTLE_DEADLINE,
    support::tus_client::{Tus, UPLOADS, metadata},
};

async fn etcd_with_quota(bytes: u32) -> Etcd {
    let args = vec!["--quota-backend-bytes".to_owned(), bytes.to_string()];
    Etcd::start_with(EtcdOptions { args, ..EtcdOptions::default() }).await
}

async fn web_on(etcd: &Etcd) -> WebService {
    WebService::start(&["--transcode-slots", "0", "--metadata", &etcd.url()]).await
}

async fn get(web: &WebService, path: &str) -> (u16, String) {
    let answer = reqwest::get(format!("{}{path}", web.origin)).await.unwrap();
    (answer.status().as_u16(), answer.text().await.unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_client_cannot_fill_etcd_with_uploads() {
    let etcd = etcd_with_quota(32 << 20).await;
    let web = web_on(&etcd).await;
    let (tus, long) = (Tus::new(&web), metadata(&[("note", &"x".repeat(48_000))]));
    let headers = [("upload-length", "10"), ("upload-metadata", &*long)];
    let create = || tus.send("POST", UPLOADS, &headers, Vec::new());
    let answers: Vec<_> = stream::iter(0..1_100).map(|_| create()).buffer_unordered(16).collect().await;
    let (created, refused): (Vec<_>, Vec<_>) = answers.into_iter().partition(|answer| answer.status == 201);
    // On a busy machine, some requests fail with another status, because the change is not visible yet.
    let full = refused.iter().find(|answer| answer.status == 429).expect("the number of uploads has no limit");
    assert_eq!(full.header("retry-after"), Some("60"), "{full:?}");
    assert!(created.len() < 1_032, "{} were created", created.len());
    assert_eq!(get(&web, "/readyz").await.0, 200);

    let other = reqwest::Client::builder().local_address(IpAddr::from([127, 0, 0, 2])).build().unwrap();
    let other = other.post(format!("{}{UPLOADS}", web.origin)).header("tus-resumable", "1.0.0");
    assert_eq!(other.header("upload-length", "10").send().await.unwrap().status(), 201, "another client");
    for upload in created.iter().take(50) {
        let path = upload.header("location").unwrap();
        assert_eq!(tus.send("DELETE", path, &[], Vec::new()).await.status, 204);
    }
    assert_eq!(create().await.status, 201, "a new upload is possible after others have ended");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn full_etcd_is_reported_and_videos_remain_available() {
    let etcd = etcd_with_quota(4 << 20).await;
    let web = web_on(&etcd).await;
    let put = format!("http://{}/v3/kv/put", etcd.endpoints()[0]);
    let value = format!(r#"{{"key":"eA==","value":"{}"}}"#, "eHh4".repeat(200_000));
    let http = reqwest::Client::new();
    while http.post(&put).body(value.clone()).send().await.unwrap().status().is_success() {}

    eventually(SETTLE_DEADLINE, || async { get(&web, "/readyz").await.0 == 503 }).await;
    let (_, reason) = get(&web, "/readyz").await;
    assert!(reason.contains("NOSPACE") && reason.contains("etcdctl alarm disarm"), "{reason}");
    assert!(get(&web, "/metrics").await.1.contains("triton_etcd_full 1"));
    assert_eq!(get(&web, "/healthz").await.0, 200);
    assert_eq!(get(&web, "/api/v1/videos").await.0, 200);
    let refused = Tus::new(&web).send("POST", UPLOADS, &[("upload-length", "10")], Vec::new()).await;
    assert_eq!(refused.status, 503);
}
