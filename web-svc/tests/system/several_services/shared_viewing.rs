//! Tests that watch positions and new captions reach every web service within seconds.

use std::time::Duration;

use serde_json::{Value, json};
use triton_api::rest::caption::CaptionQuery;
use triton_testkit::eventually;

use super::installation::Installation;
use crate::{READY_DEADLINE, SETTLE_DEADLINE};

/// The longest time until a change is visible everywhere.
const VISIBLE_WITHIN: Duration = Duration::from_secs(5);

async fn get(installation: &Installation, web: usize, path: &str) -> Value {
    serde_json::from_str(&installation.webs[web].text(path).await).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn positions_and_captions_are_known_to_all_web_services() {
    let installation = Installation::start(1, &[]).await;
    let id = installation.webs[0].upload(&installation.clip(10)).await.id;
    installation.webs[0].ready(id, READY_DEADLINE).await;
    installation.wait_for_video(1, id).await;

    let http = reqwest::Client::new();
    let position = format!("/api/v1/videos/{id}/position");
    let save = http.put(format!("{}{position}", installation.webs[0].origin)).json(&json!({"position_ms": 4000}));
    assert_eq!(save.send().await.unwrap().status(), 204);
    eventually(VISIBLE_WITHIN, || async {
        let list = get(&installation, 1, "/api/v1/continue").await;
        list["items"][0]["position_ms"] == 4000 && list["items"][0]["video"]["id"] == json!(id)
    })
    .await;
    assert_eq!(get(&installation, 1, &format!("/api/v1/videos/{id}")).await["position_ms"], 4000);

    let captions = "1\n00:00:02,000 --> 00:00:03,000\nReplicas never lose data.\n";
    let language = "en".parse().unwrap();
    let client = installation.webs[1].client();
    client.put_captions(id, &language, &CaptionQuery::default(), captions.into()).await.unwrap();
    let found = |web: usize| {
        let installation = &installation;
        async move {
            let found = get(installation, web, "/api/v1/search?q=replicas%20dat").await;
            found["items"][0]["sentences"][0] == sentence()
        }
    };
    eventually(VISIBLE_WITHIN, || async { found(0).await && found(1).await }).await;
    eventually(SETTLE_DEADLINE, || async {
        installation.webs[0].text("/metrics").await.contains("\ntriton_captions_unindexed 0")
    })
    .await;

    client.delete_captions(id, &language).await.unwrap();
    assert_eq!(get(&installation, 1, "/api/v1/search?q=replicas").await["items"], json!([]), "deleted at once");
    eventually(SETTLE_DEADLINE, || async { !found(0).await }).await;
}

fn sentence() -> Value {
    json!({"start_ms": 2000, "end_ms": 3000, "text": "Replicas never lose data.", "language": "en"})
}
