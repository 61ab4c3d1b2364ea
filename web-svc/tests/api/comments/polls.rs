//! People who follow a discussion.

use reqwest::Method;
use serde_json::json;

use super::{lesson, read, write};
use crate::support::callers::Caller;

/// Returns the status, and keeps the tag for the next request.
async fn poll(reader: &Caller, video: &str, tag: &mut String) -> u16 {
    let request = reader.request(Method::GET, &format!("{video}/comments")).header("if-none-match", &*tag);
    let answer = request.send().await.unwrap();
    if let Some(new) = answer.headers().get("etag") {
        new.to_str().unwrap().clone_into(tag);
    }
    answer.status().as_u16()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn page_is_sent_again_only_after_a_change_that_it_shows() {
    let (school, video) = lesson().await;
    let tag = &mut String::new();
    let comment = write(&school.editor, &video, json!({"text": "Welcome"}), 201).await;
    let author = school.editor.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned();
    assert_eq!(poll(&school.pupil, &video, tag).await, 200);
    for (caller, path, change, status) in [
        (&school.people.admin, format!("/api/v1/users/{author}"), json!({"quota_bytes": 1_000_000}), 304),
        (&school.people.admin, format!("/api/v1/users/{author}"), json!({"display_name": "Ada"}), 200),
        (&school.editor, format!("{video}/comments/{comment}"), json!({"text": "Hello"}), 200),
        (&school.editor, format!("{video}/discussion"), json!({"closed": true}), 200),
    ] {
        caller.send(Method::PATCH, &path, change.clone(), 200).await;
        assert_eq!(poll(&school.pupil, &video, tag).await, status, "{change}");
        assert_eq!(poll(&school.pupil, &video, tag).await, 304, "{change}");
    }
    assert_eq!(school.people.owner.status(Method::DELETE, &video).await, 204);
    assert_eq!(poll(&school.pupil, &video, tag).await, 404);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn classmate_does_not_notice_a_private_question() {
    let (school, video) = lesson().await;
    let classmate = school.people.admin.add_person("classmate", "viewer", &["7b"]).await;
    let tag = &mut String::new();
    assert_eq!(poll(&classmate, &video, tag).await, 200);
    write(&school.pupil, &video, json!({"text": "I am lost", "private": true}), 201).await;
    for reader in [&school.pupil, &school.editor] {
        assert_eq!(read(reader, &video, "").await, ["I am lost"]);
    }
    assert_eq!(poll(&classmate, &video, tag).await, 304);
}
