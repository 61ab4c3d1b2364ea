//! `tritonctl stream`.

use serde_json::json;
use triton_api::{StreamId, VideoId};

use crate::{run, scripted_server::Server};

#[tokio::test]
async fn new_stream_shows_its_key_and_only_a_running_broadcast_ends() {
    let (server, id, video) = (Server::start().await, StreamId::generate(), VideoId::generate());
    let stream = |key: Option<&str>, is_live: bool| {
        json!({
            "id": id, "title": "Hall", "visibility": "private", "can_manage": true, "url": "http://a/live/x", "key": key,
            "rtmp_url": "rtmp://a:1935/live", "video": video, "is_live": is_live, "created_at": "2026-11-23T02:30:00Z",
        })
    };
    server.on("POST /api/v1/streams", 201, &stream(Some("0f0f"), false));
    let created = run(&server.url, &["stream", "create", "Hall"]).await;
    assert!(created.stdout.contains("0f0f") && created.stdout.contains("rtmp://a:1935/live"), "{}", created.stdout);
    assert!(created.stderr.contains("cannot be shown again"), "{}", created.stderr);

    let show = format!("GET /api/v1/streams/{id}");
    server.on(&show, 200, &stream(None, true)).on(&show, 200, &stream(None, false));
    server.on(&format!("POST /api/v1/videos/{video}/end"), 200, &json!({}));
    let id = id.to_string();
    assert_eq!(run(&server.url, &["--json", "stream", "end", &id]).await.json()["is_live"], false);
    let again = run(&server.url, &["stream", "end", &id]).await;
    assert_eq!((again.code, server.changes().len()), (1, 2), "{}", again.stderr);
}

#[tokio::test]
async fn closed_stream_shows_its_last_refusal_and_reopens() {
    let server = Server::start().await;
    let id = StreamId::generate();
    let mut stream = json!({
        "id": id, "title": "Hall", "visibility": "private", "can_manage": true, "url": "http://a/live/x", "is_live": false,
        "created_at": "2026-11-23T02:30:00Z",
    });
    server.on(&format!("POST /api/v1/streams/{id}/reopen"), 200, &stream);
    stream["closed_until"] = json!("2026-11-23T09:01:00Z");
    stream["last_refusal"] = json!({"kind": "ended", "message": "It was ended.", "at": "2026-11-23T09:00:00Z"});
    server.on(&format!("GET /api/v1/streams/{id}"), 200, &stream);

    let shown = run(&server.url, &["stream", "show", &id.to_string()]).await.stdout;
    assert!(shown.contains("2026-11-23 09:01:00 UTC") && shown.contains("09:00:00 UTC: It was ended."), "{shown}");
    let reopened = run(&server.url, &["stream", "reopen", &id.to_string()]).await;
    assert_eq!((reopened.code, server.changes().len()), (0, 1), "{}", reopened.stderr);
}
