//! A comment reaches the viewers of another web service at once.

use std::time::Duration;

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Etcd, StorageNode, WebService, eventually};

use crate::{api::statistics::course::Course, support::test_app::TestApp};

/// The page asks every second, and a comment has to appear within two.
const ARRIVAL_MAX: Duration = Duration::from_secs(1);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn comment_appears_at_another_web_service_within_a_second() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let course = Course::on(TestApp::start_on(&node.url, &etcd.url()).await, "internal").await;
    course.people.owner.send(Method::PATCH, &course.collection, json!({"allow_comments": true}), 200).await;
    let arguments = ["--metadata", &etcd.url(), "--transcode-slots", "0"];
    let other = WebService::start_on(std::slice::from_ref(&node.url), &arguments).await;
    let (reader, comments) = (course.people.creator.at(&other.origin), format!("{}/comments", course.video));
    assert_eq!(reader.json(&comments).await["items"], json!([]));

    course.people.viewer.send(Method::POST, &comments, json!({"text": "Louder, please"}), 201).await;
    eventually(ARRIVAL_MAX, async || reader.json(&comments).await["items"][0]["text"] == "Louder, please").await;
}
