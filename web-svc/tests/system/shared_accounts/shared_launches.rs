//! A launch from a learning platform begins at one web service and ends at another.

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Dialect, Etcd, LearningPlatform, StorageNode, Visit, WebService, eventually};

use crate::{
    SETTLE_DEADLINE,
    api::lti::{Launched, connect},
    support::callers::People,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn login_and_launch_reach_different_services() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (nodes, metadata) = (std::slice::from_ref(&node.url), etcd.url());
    let arguments = ["--metadata", &metadata, "--transcode-slots", "0"];
    let (one, other) = tokio::join!(WebService::start_on(nodes, &arguments), WebService::start_on(nodes, &arguments));
    let (admin, platform) = (People::of(&one).await.admin, LearningPlatform::start(Dialect::Moodle).await);
    let path = connect(&admin, &platform, &one.origin).await;
    eventually(SETTLE_DEADLINE, async || admin.at(&other.origin).get(&path).await.0 == 200).await;

    let here = platform.authenticate(&Visit::instructor("tom", "bio")).await;
    let (token, mut there) = (platform.sign(&here.claims), here.clone());
    there.url = format!("{}/lti/launch", other.origin);
    let learner = Visit::learner("anna", "bio");
    let (answer, anna) = tokio::join!(there.post(&token, &[]), Launched::by(&platform, &learner));
    let teacher = Launched::of(answer).await;
    assert_eq!(teacher.course, anna.course, "two first launches make one collection");
    assert_eq!(here.post(&token, &[]).await.headers()["lti-refusal"], "replayed");
    let course = format!("/api/v1/collections/{}", teacher.course);
    teacher.at(&one.origin).send(Method::PATCH, &course, json!({"title": "Biology"}), 200).await;
    // The platform reads the key from one service, and the other one has signed.
    teacher.send(Method::POST, &format!("{course}/member-check"), json!({}), 200).await;
}
