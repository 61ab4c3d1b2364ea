//! Certificates from a real ACME authority on this machine, and HTTPS across restores.

mod early_renewal;
mod pebble;

use std::{
    collections::BTreeSet,
    fs,
    time::{Duration, Instant},
};

use axum::{Router, http::Uri};
use reqwest::{Client, tls::TlsInfo};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
};
use tokio_util::task::AbortOnDropHandle;
use triton_testkit::{Etcd, Program, StorageNode, WebService, clips, eventually, free_port};

use self::pebble::Pebble;
use crate::{
    READY_DEADLINE, SETTLE_DEADLINE,
    support::{
        backups::Backups,
        hls_viewer::Viewer,
        tls_site::{NAME, public_url, set_up, trusting},
    },
};

const LIFETIME_SECONDS: u32 = 45;

/// Stands for a load balancer that could choose any service: it answers only if all give the same answer.
fn ask_all(listener: TcpListener, origins: Vec<String>) -> AbortOnDropHandle<()> {
    let router = Router::new().fallback(async move |uri: Uri| {
        let mut answers = BTreeSet::new();
        for origin in &origins {
            answers.insert(reqwest::get(format!("{origin}{uri}")).await.unwrap().text().await.unwrap());
        }
        String::from_iter(answers)
    });
    AbortOnDropHandle::new(tokio::spawn(async { axum::serve(listener, router).await.unwrap() }))
}

/// Reads a file, and returns the certificate of its connection.
async fn certificate(client: &Client, url: &str) -> reqwest::Result<Vec<u8>> {
    let answer = client.get(url).send().await?.error_for_status()?;
    let certificate = answer.extensions().get::<TlsInfo>().unwrap().peer_certificate().unwrap().to_vec();
    answer.bytes().await.map(|_| certificate)
}

fn tritonctl(arguments: &[&str]) -> (Option<i32>, String) {
    let dir = tempfile::tempdir().unwrap();
    let program = Program::ours("tritonctl", dir.path().join("log")).env("XDG_CONFIG_HOME", dir.path());
    let (status, output) = program.args(arguments).run(READY_DEADLINE);
    (status.code(), output)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_services_share_one_certificate_and_renew_it_during_playback() {
    let (etcd, node, dir) = (Etcd::start(1).await, StorageNode::start(None).await, tempfile::tempdir().unwrap());
    let (nodes, metadata) = ([node.url.clone()], format!("--metadata={}", etcd.url()));
    let without_tls = WebService::start_on(&nodes, &[&metadata]).await;
    let id = without_tls.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    without_tls.ready(id, READY_DEADLINE).await;
    let paths = Viewer::new(&without_tls.origin).paths(id).await;

    let balancer = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let pebble = Pebble::start(balancer.local_addr().unwrap().port(), LIFETIME_SECONDS).await;
    let urls = [public_url(NAME), public_url(NAME)];
    let start = async |url: &str| {
        let own = [metadata.as_str(), "--public-url", url];
        WebService::start_on(&nodes, &[&own[..], &pebble.arguments.each_ref().map(String::as_str)].concat()).await
    };
    let (mut one, mut other) = tokio::join!(start(&urls[0]), start(&urls[1]));
    let _balancer = ask_all(balancer, vec![one.origin.clone(), other.origin.clone()]);
    let files: Vec<String> = urls.iter().flat_map(|url| paths.iter().map(move |path| format!("{url}{path}"))).collect();
    let (newcomer, returning) = (trusting(&pebble.root), trusting(&pebble.root).pool_max_idle_per_host(1));
    let (newcomer, returning) = (newcomer.build().unwrap(), returning.build().unwrap());
    let play = async |client: &Client| {
        let mut shown = BTreeSet::new();
        for file in &files {
            shown.insert(certificate(client, file).await?);
        }
        Ok::<_, reqwest::Error>(shown)
    };
    eventually(SETTLE_DEADLINE, || async { play(&newcomer).await.is_ok() }).await;
    let (first, issued_at) = (play(&newcomer).await.unwrap(), Instant::now());
    assert_eq!((first.len(), pebble.orders()), (1, 1));

    tokio::join!(one.restart(), other.restart());
    assert_eq!(play(&newcomer).await.unwrap(), first);
    while !play(&newcomer).await.unwrap().is_disjoint(&first) {
        assert_eq!(play(&returning).await.unwrap(), first, "open connections continue");
        let is_due = issued_at.elapsed().as_secs() > u64::from(LIFETIME_SECONDS / 2);
        assert!(is_due || pebble.orders() == 1, "the restart has caused an order");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    assert_eq!((play(&newcomer).await.unwrap().len(), pebble.orders()), (1, 2));
    assert!(!(one.process.log() + &other.process.log()).contains("PRIVATE KEY"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_order_is_explained_and_waits_and_slow_handshakes_end() {
    let (pebble, url, secret) =
        (Pebble::start(free_port(), 600).await, public_url(NAME), tempfile::NamedTempFile::new());
    let secret = secret.and_then(|file| fs::write(&file, "0123456789abcdef").map(|()| file)).unwrap();
    let signed = format!("--cluster-secret-file={}", secret.path().display());
    let arguments = [&["--public-url", &url, &signed][..], &pebble.arguments.each_ref().map(String::as_str)].concat();
    let mut web = WebService::start(&arguments).await;
    eventually(SETTLE_DEADLINE, || async { web.process.log().contains("cannot reach videos.test on port 80") }).await;
    web.restart().await;

    // This takes the ten seconds in which a second order would begin.
    let mut slow = TcpStream::connect(url.replace("https://videos.test", "127.0.0.1")).await.unwrap();
    let began = Instant::now();
    slow.write_all(&[0x16, 3, 1, 2]).await.unwrap();
    let closed = tokio::time::timeout(Duration::from_secs(30), slow.read(&mut [0; 8])).await.expect("it stays open");
    assert!(closed.unwrap_or_default() == 0 && began.elapsed() > Duration::from_secs(9));

    let (code, report) = tritonctl(&["--server", &web.origin, &signed, "doctor"]);
    assert_eq!((code, pebble.orders()), (Some(1), 1), "{report}");
    for part in
        ["There is no certificate", "Check the DNS and the firewall", "connection refused", "next attempt is at"]
    {
        assert!(report.contains(part), "{part}: {report}");
    }
    let despite_warning = trusting(&pebble.root).tls_danger_accept_invalid_certs(true).build().unwrap();
    certificate(&despite_warning, &format!("{url}/api/v1/videos")).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn local_authority_survives_an_encrypted_backup() {
    let mut backups = Backups::in_directory();
    let file = |name: &str| backups.dir.path().join(name).to_str().unwrap().to_owned();
    let (key, secret, authority) = (file("key"), file("secret"), file("ca.pem"));
    fs::write(&secret, "0123456789abcdef").unwrap();
    assert_eq!(tritonctl(&["backup", "keygen", &key]).0, Some(0));
    backups.variables.push(("TRITON_CLUSTER_SECRET_FILE", secret.clone()));
    let (signed, urls) =
        (format!("--cluster-secret-file={secret}"), [public_url("127.0.0.1"), public_url("127.0.0.1")]);
    let start = async |url: &str| WebService::start(&["--tls=local", "--public-url", url, &signed]).await;
    let (lost, new) = tokio::join!(start(&urls[0]), start(&urls[1]));
    set_up(&lost.origin, &lost.process.log()).await;
    fs::write(&authority, lost.text("/ca.pem").await).unwrap();
    backups.run(&lost, &format!("create --key-file {key}"), 0);

    let doctor = || tritonctl(&["--server", &urls[1], "--ca-file", &authority, &signed, "doctor"]);
    let (code, refusal) = doctor();
    assert!(code == Some(4) && refusal.contains("--ca-file"), "{refusal}");
    backups.run(&new, &format!("restore --key-file {key}"), 0);
    eventually(SETTLE_DEADLINE, || async { doctor().1.contains("for 127.0.0.1 (local)") }).await;
}
