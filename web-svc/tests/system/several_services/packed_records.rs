//! Tests that the leader packs records only when no older process needs them, and that nobody notices.

use jiff::Timestamp;
use reqwest::Method;
use serde_json::{Value, json};
use triton_api::VideoId;
use triton_testkit::{Etcd, EtcdGateway, StorageNode, WebService, clips, eventually};

use crate::{READY_DEADLINE, SETTLE_DEADLINE};

const OLDER: &str = "0199a000-0000-7000-8000-000000000000";
const EXPORT: &str = "/api/v1/admin/metadata?people=true&positions=true";
const AT_ONCE: [&str; 2] = ["--pack-after-minutes", "0"];

async fn send(web: &WebService, method: Method, path: &str, body: Option<Value>) {
    let request = reqwest::Client::new().request(method, format!("{}{path}", web.origin));
    let answer = body.iter().fold(request, reqwest::RequestBuilder::json).send().await.unwrap();
    assert!(answer.status().is_success(), "{path}: {}", answer.text().await.unwrap());
}

async fn import(web: &WebService, file: String) -> Value {
    let request = reqwest::Client::new().post(format!("{}/api/v1/admin/metadata?without_nodes=true", web.origin));
    request.body(file).send().await.unwrap().json().await.unwrap()
}

async fn has(web: &WebService, kind: &str) -> bool {
    web.text(EXPORT).await.contains(&format!("\"{kind}/"))
}

async fn wait_until_gone(web: &WebService, kinds: &[&str]) {
    for kind in kinds {
        eventually(SETTLE_DEADLINE, async || !has(web, kind).await).await;
    }
}

async fn finished_video(web: &WebService) -> VideoId {
    let dir = tempfile::tempdir().unwrap();
    let id = web.upload(&clips::clip(dir.path(), "clip.mp4", 10, "320x180")).await.id;
    web.ready(id, READY_DEADLINE).await;
    wait_until_gone(web, &["job"]).await;
    id
}

async fn watch(web: &WebService, id: VideoId, position_ms: u64) {
    send(web, Method::PUT, &format!("/api/v1/videos/{id}/position"), Some(json!({"position_ms": position_ms}))).await;
}

async fn position(web: &WebService, id: VideoId) -> Value {
    serde_json::from_str::<Value>(&web.text(&format!("/api/v1/videos/{id}")).await).unwrap()["position_ms"].take()
}

/// Everything that a player reads from the records of a video.
async fn manifests(web: &WebService, id: VideoId) -> Vec<String> {
    let master = web.text(&format!("/media/{id}/master.m3u8")).await;
    let playlist = master.lines().find(|line| !line.is_empty() && !line.starts_with('#')).unwrap();
    let playlist = web.text(&format!("/media/{id}/{playlist}")).await;
    assert!(playlist.contains("seg-00003"), "{playlist}");
    vec![web.text(&format!("/media/{id}/manifest.mpd")).await, playlist, master]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upgraded_cluster_exports_and_packs_its_records_while_it_serves() {
    let (mut etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (gateway, endpoint, key) =
        (EtcdGateway::new(), etcd.endpoints().remove(0), format!("tritontube/processes/{OLDER}"));
    let older = json!({"id": OLDER, "slots": 0, "running": 0, "started_at": Timestamp::now(), "knows_accounts": true});
    gateway.put(&endpoint, &key, &older.to_string()).await;
    let metadata = etcd.url();
    let web =
        WebService::start_on(std::slice::from_ref(&node.url), &["--metadata", &metadata, AT_ONCE[0], AT_ONCE[1]]).await;
    let first = finished_video(&web).await;
    watch(&web, first, 4000).await;
    // Several rounds of packing pass meanwhile.
    let second = finished_video(&web).await;
    watch(&web, second, 5000).await;
    assert!(!has(&web, "renditions").await && !has(&web, "history").await, "the older process could not read them");
    let (before, history) = (manifests(&web, first).await, web.text("/api/v1/history").await);

    gateway.delete(&endpoint, &key).await;
    eventually(SETTLE_DEADLINE, async || {
        let is_packed = !has(&web, "track").await && !has(&web, "position").await;
        assert_eq!(manifests(&web, first).await, before);
        assert_eq!((position(&web, first).await, web.text("/api/v1/history").await), (json!(4000), history.clone()));
        is_packed
    })
    .await;

    let files = std::fs::read_dir(web.data_dir().join("exports")).unwrap();
    let mut exports: Vec<_> = files.map(|file| std::fs::read_to_string(file.unwrap().path()).unwrap()).collect();
    exports.sort_by_key(String::len);
    let [for_earlier_releases, export] = exports.try_into().unwrap();
    assert!(for_earlier_releases.contains("\"track/") && !for_earlier_releases.contains("\"position/"));
    assert!(export.contains("\"track/") && export.contains("\"position/") && !export.contains("deflated"), "{export}");
    assert_eq!(import(&web, export).await["imported"], 2, "only the two positions count as new");

    send(&web, Method::DELETE, &format!("/api/v1/videos/{second}?now=true"), None).await;
    let is_gone = async |kind: &str| !web.text(EXPORT).await.contains(&format!("{kind}/{second}"));
    eventually(SETTLE_DEADLINE, async || is_gone("renditions").await && is_gone("plan").await).await;

    etcd.stop_all();
    assert_eq!(manifests(&web, first).await, before, "videos play without etcd");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn packed_positions_change_move_and_can_be_forgotten() {
    let here = WebService::start(&AT_ONCE).await;
    // The import brings no files.
    let there = WebService::start(&[AT_ONCE[0], AT_ONCE[1], "--file-check-seconds=0"]).await;
    let (moved, local) = tokio::join!(finished_video(&here), finished_video(&there));
    for position_ms in [3000, 2000] {
        watch(&here, moved, position_ms).await;
        assert_eq!(position(&here, moved).await, position_ms);
        wait_until_gone(&here, &["position", "track"]).await;
        assert_eq!(position(&here, moved).await, position_ms);
    }
    assert!(!here.data_dir().join("exports").exists(), "a new installation needs no export");

    watch(&there, local, 7000).await;
    wait_until_gone(&there, &["position"]).await;
    import(&there, here.text(EXPORT).await).await;
    assert_eq!(manifests(&there, moved).await, manifests(&here, moved).await);
    assert_eq!((position(&there, moved).await, position(&there, local).await), (json!(2000), json!(7000)));

    watch(&there, moved, 1000).await;
    send(&there, Method::DELETE, &format!("/api/v1/videos/{moved}/position"), None).await;
    assert_eq!((position(&there, moved).await, position(&there, local).await), (json!(null), json!(7000)));

    send(&there, Method::POST, "/api/v1/setup", Some(json!({"name": "admin", "password": "correct horse battery"})))
        .await;
    let catalog = there.data_dir().join("catalog.db");
    let store = triton_metadata::store::Store::open(&catalog, triton_metadata::store::Durability::Full).await.unwrap();
    let owner = |(key, _): &(triton_records::RecordKey, _)| key.as_str().split('/').nth(1).map(str::to_owned);
    let owners = async |prefix| store.list::<Value>(prefix, 10).await.unwrap().iter().map(owner).collect::<Vec<_>>();
    assert_eq!(owners("history/").await, owners("user/").await, "the first administrator takes the history over");
}
