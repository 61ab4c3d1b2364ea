//! Two web services on one etcd count every report exactly once.

use std::time::Duration;

use jiff::Timestamp;
use reqwest::Method;
use serde_json::json;
use triton_api::rest::feature::Feature;
use triton_testkit::{Etcd, EtcdGateway, Fault, Proxy, StorageNode, WebService, Work, eventually};

use crate::{
    READY_DEADLINE,
    api::statistics::course::{Course, played_path, plays_at, view},
    support::test_app::TestApp,
};

/// Longer than a commit waits for its answer.
const ANSWER_DELAY: Duration = Duration::from_secs(7);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn counts_are_exact_with_competing_commits_and_a_lost_answer() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (nodes, endpoint) = (std::slice::from_ref(&node.url), etcd.endpoints().remove(0));
    let course = Course::on(TestApp::start_on(&node.url, &etcd.url()).await, "public").await;
    let proxy = Proxy::start(endpoint.parse().unwrap()).await;
    let through_proxy = format!("etcd://{}", proxy.addr);
    let mut other = WebService::start_on(nodes, &["--metadata", &through_proxy, "--transcode-slots", "0"]).await;
    let guests = [course.people.anonymous.clone(), course.people.anonymous.at(&other.origin)];
    let path = played_path(&guests[1].ready(&course.id).await);

    let before = etcd.revision().await;
    for _ in 0..200 {
        let report = |at: usize, range_ms| guests[at].send(Method::POST, &path, view(&[range_ms]), 204);
        tokio::join!(report(0, [0, 4000]), report(1, [3000, 5000]));
    }
    other.round(Work::Statistics).await;
    course.figures(400).await;
    assert!(etcd.revision().await - before < 100, "reports are committed in batches");

    // etcd commits the next batch, but its sender cannot learn that in time.
    proxy.fault(Fault::Delay(ANSWER_DELAY));
    guests[1].send(Method::POST, &path, view(&[[8000, 9000]]), 204).await;
    other.round(Work::Statistics).await;
    eventually(READY_DEADLINE, async || other.process.log().contains("cannot commit statistics")).await;
    proxy.fault(Fault::None);
    course.figures(401).await;
    guests[1].send(Method::POST, &path, view(&[[9000, 10_000]]), 204).await;
    other.round(Work::Statistics).await;
    course.figures(402).await;
    guests[1].send(Method::POST, &path, view(&[[6000, 7000]]), 204).await;
    assert!(other.process.terminate(READY_DEADLINE).success());
    let figures = course.figures(403).await;
    assert_eq!(plays_at(&figures, [0, 3100, 4100, 6100, 8100, 9100]), [200, 400, 200, 1, 1, 1]);
    assert_eq!(figures["watched_ms"], 200 * 6000 + 3000);

    // Counters need no gate, but attendance does.
    let id = "0199a000-0000-7000-8000-000000000000";
    let features = Feature::ALL.into_iter().filter(|feature| *feature != Feature::Attendance).map(Feature::name);
    let older = json!({"id": id, "slots": 1, "running": 0, "started_at": Timestamp::now(), "knows_accounts": true,
        "features": features.collect::<Vec<_>>()});
    EtcdGateway::new().put(&endpoint, &format!("tritontube/processes/{id}"), &older.to_string()).await;
    let (admin, owner) = (&course.people.admin, &course.people.owner);
    eventually(READY_DEADLINE, async || admin.json("/api/v1/admin/cluster").await.to_string().contains(id)).await;
    let refused = owner.send(Method::PATCH, &course.collection, json!({"takes_attendance": true}), 409).await;
    assert!(refused["detail"].as_str().unwrap().contains("Update all services first"), "{refused}");
    course.watch(owner, &[[0, 1000]]).await;
    course.figures(404).await;
}
