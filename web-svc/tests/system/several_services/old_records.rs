//! A web service whose copy of the records is older than etcd's history.

use std::time::Duration;

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Etcd, Fault, Proxy, StorageNode, WebService, clips, eventually};

use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::callers::{Caller, People},
};

/// Two web services with a public video. The second one reaches etcd through a proxy.
struct Site {
    etcd: Etcd,
    line: Proxy,
    second: WebService,
    owner: Caller,
    video: String,
    _others: (StorageNode, WebService),
}

impl Site {
    async fn start() -> Self {
        let etcd = Etcd::start(1).await;
        let node = StorageNode::start(None).await;
        let dir = tempfile::tempdir().unwrap();
        let urls = [node.url.clone()];
        let first = WebService::start_on(&urls, &["--metadata", &etcd.url()]).await;
        let owner = People::set_up(&first).await.owner;
        let id = owner.upload(&clips::clip(dir.path(), "a.mp4", 1, "64x64"), "public").await;
        owner.ready(&id).await;
        let line = Proxy::start(etcd.endpoints()[0].parse().unwrap()).await;
        let second = WebService::start_on(&urls, &["--metadata", &format!("etcd://{}", line.addr)]).await;
        Self { etcd, line, second, owner, video: format!("/api/v1/videos/{id}"), _others: (node, first) }
    }

    /// Makes the video private, so that only a slow load of all records tells the second service.
    async fn hide_video(&self) {
        self.owner.send(Method::PATCH, &self.video, json!({"visibility": "private"}), 200).await;
        for number in 0..RECORDS {
            self.owner.add_collection(json!({"title": format!("Course {number}")})).await;
        }
        self.etcd.compact(self.etcd.revision().await).await;
        self.line.fault(Fault::Delay(ANSWER_DELAY));
    }

    async fn status(&self, path: &str) -> u16 {
        Caller::anonymous(&self.second.origin).get(path).await.0.as_u16()
    }
}

/// With these, the load outlasts the six seconds for which a start waits for a silent etcd.
const RECORDS: usize = 250;
const ANSWER_DELAY: Duration = Duration::from_millis(500);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn returning_service_starts_only_with_the_present_records() {
    let mut site = Site::start().await;
    site.second.process.kill();
    site.hide_video().await;
    site.second.process.restart();
    site.second.process.wait_ready(&format!("{}/trafficz", site.second.origin), READY_DEADLINE).await;
    assert_eq!(site.status(&site.video).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reconnected_service_takes_no_traffic_until_it_has_the_present_records() {
    let mut site = Site::start().await;
    site.line.kill().await;
    site.hide_video().await;
    assert_eq!(site.status(&site.video).await, 200, "videos play without etcd");
    site.line.revive().await;
    eventually(SETTLE_DEADLINE, || async { site.status("/trafficz").await == 503 }).await;
    assert_ne!(site.status(&site.video).await, 200);
    assert_eq!(site.status("/livez").await, 200);
    eventually(SETTLE_DEADLINE, || async { site.status("/trafficz").await == 200 }).await;
    assert_eq!(site.status(&site.video).await, 404);
}
