//! `tritonctl comment`.

use serde_json::{Value, json};
use triton_api::{CommentId, VideoId};

use crate::{run, scripted_server::Server};

#[tokio::test]
async fn comment_is_sent_with_its_moment_and_shown_as_plain_text() {
    let (server, video) = (Server::start().await, VideoId::generate().to_string());
    let comment = json!({"id": CommentId::generate(), "text": "Why?\n\u{1b}[2J", "author": "Ada", "is_own": true,
        "by_manager": false, "created_at": "2026-01-02T03:04:05Z", "edited": false, "at_ms": 61_000, "reply_to": null,
        "private": true, "hidden": false, "pinned": false, "answered": false, "replies": []});
    server.on(&format!("POST /api/v1/videos/{video}/comments"), 201, &comment);
    let shown = run(&server.url, &["comment", "add", &video, "Why?", "--at", "1:01", "--private"]).await.stdout;
    assert!(shown.contains("1:01") && shown.contains("private") && !shown.contains('\u{1b}'), "{shown}");
    let sent: Value = serde_json::from_slice(&server.seen().last().unwrap().body).unwrap();
    assert_eq!(sent, json!({"text": "Why?", "at_ms": 61_000, "private": true}));
}
