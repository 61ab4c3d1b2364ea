//! `tritonctl slides`.

use serde_json::json;
use triton_api::{
    VideoId,
    rest::video::{Video, VideoState},
};

use crate::{lists::video, run, scripted_server::Server};

#[tokio::test]
async fn all_reads_only_unread_videos_and_awaits_the_open_ones() {
    let server = Server::start().await;
    let slide = json!({"start_ms": 61_000, "end_ms": 70_000, "text": "Cells\nhave walls", "picture": "/a.jpg"});
    let slides = |state: &str| json!({"items": [slide], "state": state, "progress": 0.5});
    let videos = [["unread", "done"], ["done", "done"], ["reading", "failed"]].map(|states| {
        let id = VideoId::generate();
        server.on(&format!("POST /api/v1/videos/{id}/slides"), 202, &slides("reading"));
        for state in states {
            server.on(&format!("GET /api/v1/videos/{id}/slides"), 200, &slides(state));
        }
        Video { id, ..video("Talk", VideoState::Ready) }
    });
    server.on("GET /api/v1/videos", 200, &json!({"items": videos}));
    let read = run(&server.url, &["--json", "slides", "read", "--all", "--wait"]).await;
    assert_eq!(read.json(), json!({"changed": [videos[0].id], "skipped": 2, "refused": []}));
    assert_eq!((read.code, server.changes().len()), (1, 1), "the third video has failed: {}", read.stderr);

    let listed = run(&server.url, &["slides", "list", &videos[1].id.to_string()]).await.stdout;
    assert!(listed.contains("1:01") && listed.contains("Cells / have walls"), "{listed}");
}
