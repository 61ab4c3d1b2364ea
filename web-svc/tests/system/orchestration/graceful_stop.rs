//! A stop first leaves the load balancer, and then finishes its requests.

use std::time::Duration;

use reqwest::Client;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpSocket,
    time::sleep,
};
use triton_api::rest::{cluster::NodeChange, rebalance::ApplyRequest};
use triton_testkit::{Process, StorageNode, WebService, eventually};

use super::{client, probes, status};
use crate::{SETTLE_DEADLINE, support::slow_upload::SlowUpload, system::several_services::installation::Installation};

const LONG_STOP: [&str; 2] = ["--stop-delay-seconds=3600", "--stop-timeout-seconds=3600"];

/// Checks the answers after the first signal, and closes the port with a second one.
async fn leave(http: &Client, process: &Process, origin: &str, path: &str) {
    assert_eq!(probes(http, origin).await, [200, 200]);
    process.ask_to_stop();
    eventually(SETTLE_DEADLINE, || async { probes(http, origin).await == [200, 503] }).await;
    assert_eq!(status(http, origin, "/healthz").await, 503);
    let answer = http.get(format!("{origin}{path}")).send().await.unwrap();
    assert_eq!(answer.status(), 200);
    assert_eq!(answer.headers()["connection"], "close");
    process.ask_to_stop();
}

#[tokio::test]
async fn services_keep_serving_during_the_delay_until_a_second_signal() {
    let mut node = StorageNode::start_with(None, |program| program.args(LONG_STOP)).await;
    let mut web = WebService::start_on(std::slice::from_ref(&node.url), &LONG_STOP).await;
    let http = client();
    leave(&http, &web.process, &web.origin, "/api/v1/videos").await;
    assert!(web.process.wait(SETTLE_DEADLINE).success());
    leave(&http, &node.process, node.url.as_str(), "/v1/node").await;
    assert!(node.process.wait(SETTLE_DEADLINE).success());
}

#[tokio::test]
async fn upload_to_a_stopping_leader_outlasts_a_new_leader_and_a_new_layout() {
    let args = ["--stop-delay-seconds=1", "--stop-timeout-seconds=3600", "--transcode-slots=0"];
    let mut site = Installation::start(1, &args).await;
    let (leader, other) = site.leader().await;
    let mut upload = SlowUpload::begin(&site.webs[leader], &std::fs::read(site.clip(1)).unwrap()).await;
    upload.send_all_but(100).await;
    site.webs[leader].process.ask_to_stop();

    let other = &site.webs[other];
    eventually(SETTLE_DEADLINE, || async { other.text("/metrics").await.contains("\ntriton_leads 1") }).await;
    let admin = other.client();
    let epoch = admin.rebalance().await.unwrap().epoch;
    admin.change_node(site.nodes[0].id, &NodeChange { weight: Some(200), zone: None, tls: None }).await.unwrap();
    admin.rebalance_apply(ApplyRequest::default()).await.unwrap();
    eventually(SETTLE_DEADLINE, || async { admin.rebalance().await.unwrap().epoch > epoch }).await;

    let answer = upload.finish().await;
    assert!(answer.starts_with("HTTP/1.1 20"), "{answer}");
    assert!(site.webs[leader].process.wait(SETTLE_DEADLINE).success());
}

#[tokio::test]
async fn process_stays_until_a_slow_client_has_the_end_of_its_response() {
    let mut web = WebService::start(&["--stop-delay-seconds=1", "--stop-timeout-seconds=3600", "--log=info"]).await;
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_recv_buffer_size(4096).unwrap();
    let mut connection = socket.connect(web.origin.trim_start_matches("http://").parse().unwrap()).await.unwrap();
    connection.write_all(b"GET /docs/swagger-ui.css HTTP/1.1\r\nhost: localhost\r\n\r\n").await.unwrap();
    connection.read_u8().await.unwrap();
    web.process.ask_to_stop();
    eventually(SETTLE_DEADLINE, || async { web.process.log().contains("0 cut at the deadline") }).await;
    sleep(Duration::from_millis(500)).await;
    assert!(!web.process.has_ended());
    connection.read_to_end(&mut Vec::new()).await.unwrap();
    assert!(web.process.wait(SETTLE_DEADLINE).success());
}
