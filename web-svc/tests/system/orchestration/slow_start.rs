//! Probes answer during a slow start, and all other requests wait for its end.

use std::{fs, pin::pin, process::Command, time::Duration};

use futures_util::future::join_all;
use reqwest::Client;
use tokio::time::timeout;
use triton_testkit::{Etcd, Process, Program, Site, WebService, eventually, free_port};

use super::{SECRET, SECRET_VARIABLE, client, probes, status};
use crate::{
    SETTLE_DEADLINE,
    support::tls_site::{NAME, public_url, trusting},
};

async fn await_loading(http: &Client, origin: &str) {
    eventually(SETTLE_DEADLINE, || async { probes(http, origin).await == [200, 503] }).await;
}

/// Sends the requests, checks that each waits for `release`, and returns their statuses.
async fn statuses_after(http: &Client, requests: &[(&str, &str)], release: impl FnOnce()) -> Vec<u16> {
    let is_released = std::cell::Cell::new(false);
    let mut answers = pin!(join_all(requests.iter().map(async |(origin, path)| {
        let status = status(http, origin, path).await;
        assert!(is_released.get(), "{origin}{path} got {status} during the start");
        status
    })));
    timeout(Duration::from_millis(300), &mut answers).await.unwrap_err();
    is_released.set(true);
    release();
    answers.await
}

#[tokio::test]
async fn web_service_and_worker_answer_probes_while_the_metadata_loads() {
    let mut etcd = Etcd::start(1).await;
    etcd.member(0).suspend();
    let dir = tempfile::tempdir().unwrap();
    let pair = rcgen::generate_simple_self_signed([NAME.to_owned()]).unwrap();
    let file = dir.path().join("site.pem");
    fs::write(&file, pair.cert.pem() + &pair.signing_key.serialize_pem()).unwrap();
    let launch = |name: &str, args: &[&str]| -> (Site, Process) {
        let site = Site::reserve();
        let program = Program::ours("web-svc", dir.path().join(name)).args(args).args(site.arguments());
        let process = program.args(["--metadata", &etcd.url(), &site.node_argument()]).start();
        (site, process)
    };
    let https = public_url(NAME);
    let (web, _process) = launch("web", &["--public-url", &https, "--tls-cert", file.to_str().unwrap()]);
    let (worker, mut worker_process) = launch("worker", &["worker"]);
    let http = trusting(pair.cert.pem().as_bytes()).timeout(SETTLE_DEADLINE).build().unwrap();
    for origin in [&web.origin, &https, &worker.origin] {
        await_loading(&http, origin).await;
    }
    assert!(worker_process.terminate(SETTLE_DEADLINE).success());

    let requests = [(web.origin.as_str(), "/healthz"), (&https, "/api/v1/videos")];
    assert_eq!(statuses_after(&http, &requests, || etcd.member(0).resume()).await, [200, 200]);
    assert_eq!(probes(&http, &https).await, [200, 200]);
}

#[tokio::test]
async fn handshake_waits_for_a_certificate_in_the_metadata() {
    let mut etcd = Etcd::start(1).await;
    let https = public_url(NAME);
    let mut web = WebService::start(&["--metadata", &etcd.url(), "--public-url", &https, "--tls", "local"]).await;
    let http = trusting(web.text("/ca.pem").await.as_bytes()).timeout(SETTLE_DEADLINE).build().unwrap();
    etcd.member(0).suspend();
    web.process.restart();
    await_loading(&http, &web.origin).await;
    assert_eq!(statuses_after(&http, &[(&https, "/healthz")], || etcd.member(0).resume()).await, [200]);
}

#[tokio::test]
async fn node_answers_probes_while_it_opens_its_disk() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().join("data");
    fs::create_dir(&data).unwrap();
    // Opening a pipe blocks like a slow disk, until somebody opens the other end.
    let lock = data.join("lock");
    assert!(Command::new("mkfifo").arg(&lock).status().unwrap().success());
    let address = format!("127.0.0.1:{}", free_port());
    let program = Program::ours("storage-svc", dir.path().join("log")).env(SECRET_VARIABLE, SECRET);
    let _process = program.args(["--require-tls", "--listen", &address]).arg(data).start();
    let origin: &str = &format!("http://{address}");
    let http = client();
    await_loading(&http, origin).await;
    let requests = [(origin, "/readyz"), (origin, "/v1/node")];
    assert_eq!(statuses_after(&http, &requests, || drop(fs::File::open(&lock).unwrap())).await, [200, 403]);
    assert_eq!(probes(&http, origin).await, [200, 200]);
}
