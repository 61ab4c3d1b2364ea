//! TLS to and between storage nodes, as somebody on the network sees it.

use std::{net::SocketAddr, time::Duration};

use tempfile::TempDir;
use triton_api::{NodeUrl, Page, rest::cluster::Node};
use triton_testkit::{Process, Program, Proxy, WebService, clips, free_port};

use super::changing_cluster::{BackgroundViewer, Fixture};
use crate::{READY_DEADLINE, SETTLE_DEADLINE, support::hls_viewer::Viewer};

const SECRET_VARIABLE: &str = "TRITON_CLUSTER_SECRET";
const SECRET: &str = "the secret of this cluster";
/// Without a cache, every request of a viewer reaches a node.
const WEB_ARGS: [&str; 4] = ["--cache-bytes", "0", "--reclaim-grace-seconds", "1"];

/// A storage node that everybody reaches through a recording proxy.
struct TappedNode {
    url: NodeUrl,
    proxy: Proxy,
    _process: Process,
    _dir: TempDir,
}

impl TappedNode {
    async fn start(secret: Option<&str>, args: &[&str]) -> Self {
        let (dir, address) = (tempfile::tempdir().unwrap(), SocketAddr::from(([127, 0, 0, 1], free_port())));
        let program = Program::ours("storage-svc", dir.path().join("log")).args(args).arg(dir.path().join("data"));
        let program = secret.into_iter().fold(program, |program, secret| program.env(SECRET_VARIABLE, secret));
        let mut process = program.arg(format!("--listen={address}")).start();
        process.wait_ready(&format!("http://{address}/healthz"), SETTLE_DEADLINE).await;
        let proxy = Proxy::start(address).await;
        proxy.record();
        Self { url: format!("http://{}", proxy.addr).parse().unwrap(), proxy, _process: process, _dir: dir }
    }

    /// An address that counts as one of another machine, although it leads to the loopback interface.
    fn remote_url(&self) -> NodeUrl {
        format!("http://[::ffff:7f00:1]:{}", self.proxy.addr.port()).parse().unwrap()
    }

    /// Checks that at least `clip` has passed since the last look, and that nothing was readable.
    #[track_caller]
    fn assert_encrypted(&self, clip: &[u8]) {
        let seen = self.proxy.record();
        assert!(seen.len() > clip.len(), "only {} bytes have passed", seen.len());
        assert!(!shows(&seen, clip) && !contains(&seen, b"HTTP/1.1"));
    }
}

fn contains(seen: &[u8], part: &[u8]) -> bool {
    seen.windows(part.len()).any(|window| window == part)
}

/// Looks for several pieces, because the chunks of two connections may alternate.
fn shows(seen: &[u8], clip: &[u8]) -> bool {
    (1..4).any(|quarter| contains(seen, &clip[clip.len() / 4 * quarter..][..32]))
}

fn with_secret(program: Program) -> Program {
    program.env(SECRET_VARIABLE, SECRET)
}

/// Returns the output of `tritonctl node`, as an error if the command fails.
async fn node_command(web: &WebService, command: &str) -> Result<String, String> {
    let dir = tempfile::tempdir().unwrap();
    let program = Program::ours("tritonctl", dir.path().join("log")).args(["--server", &web.origin, "node"]);
    let program = with_secret(program).args(command.split(' '));
    let (status, output) = tokio::task::spawn_blocking(|| program.run(Duration::from_secs(180))).await.unwrap();
    if status.success() { Ok(output) } else { Err(output) }
}

async fn nodes(web: &WebService) -> Vec<Node> {
    serde_json::from_str::<Page<Node>>(&node_command(web, "list --json").await.unwrap()).unwrap().items
}

async fn tls_settings(web: &WebService) -> Vec<bool> {
    nodes(web).await.iter().map(|node| node.tls).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn network_shows_no_video_after_tls_is_turned_on_during_playback() {
    let dir = tempfile::tempdir().unwrap();
    let file = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let clip = std::fs::read(&file).unwrap();
    let (first, second) = (TappedNode::start(Some(SECRET), &[]).await, TappedNode::start(Some(SECRET), &[]).await);
    let web = WebService::start_on_with(std::slice::from_ref(&first.url), &WEB_ARGS, with_secret).await;
    let id = web.ready(web.upload(&file).await.id, READY_DEADLINE).await.id;
    assert!(shows(&first.proxy.record(), &clip), "the upload is readable without TLS");
    node_command(&web, &format!("add {}", second.url)).await.unwrap();
    assert!(shows(&first.proxy.record(), &clip), "the copy between the nodes is readable without TLS");

    let viewer = Viewer::new(&web.origin);
    let paths = viewer.paths(id).await;
    let mut fixture = Fixture { nodes: Vec::new(), web, before: viewer.watch(&paths).await.unwrap(), paths };
    let watching = BackgroundViewer::start(&fixture);
    for (node, tls) in [(&first, "on"), (&first, "off"), (&first, "on"), (&second, "on")] {
        let shown = node_command(&fixture.web, &format!("set {} --tls {tls}", node.url)).await.unwrap();
        assert_eq!(shown.split_whitespace().nth_back(1), Some(tls), "{shown}");
        watching.wait_rounds(0).await;
    }
    assert_eq!(watching.end().await, Vec::<String>::new());

    for node in [&first, &second] {
        node.proxy.record();
    }
    fixture.web.ready(fixture.web.upload(&file).await.id, READY_DEADLINE).await;
    fixture.web.restart().await;
    assert_eq!(viewer.watch(&fixture.paths).await.unwrap(), fixture.before);
    first.assert_encrypted(&clip);
    second.assert_encrypted(&clip);

    let third = TappedNode::start(Some(SECRET), &[]).await;
    node_command(&fixture.web, &format!("add {}", third.url)).await.unwrap();
    let seen = [&first, &second, &third].map(|node| node.proxy.record()).concat();
    assert!(nodes(&fixture.web).await[2].partitions > 0);
    assert!(!shows(&seen, &clip) && !contains(&seen, b"HTTP/1.1"));

    fixture.web.process.terminate(SETTLE_DEADLINE);
    let recover = Program::ours("web-svc", dir.path().join("log")).args(["recover", "--storage", first.url.as_str()]);
    let recover = with_secret(recover.arg("--data-dir").arg(fixture.web.data_dir()));
    let (status, output) = tokio::task::spawn_blocking(|| recover.run(SETTLE_DEADLINE)).await.unwrap();
    assert!(status.success(), "{output}");
    assert!([&first, &second, &third].iter().all(|node| !contains(&node.proxy.record(), b"HTTP/1.1")));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_that_require_tls_form_a_cluster_and_strangers_are_refused() {
    let args = [&WEB_ARGS[..], &["--node-require-tls", "--transcode-slots", "0"]].concat();
    let web = WebService::start_with(&args, with_secret).await;
    assert_eq!(tls_settings(&web).await, [true]);

    let stranger = TappedNode::start(Some("the secret of another cluster"), &[]).await;
    let refusal = node_command(&web, &format!("add {} --tls on", stranger.url)).await.unwrap_err();
    assert!(refusal.contains("belongs to another cluster secret"), "{refusal}");
    assert!(!contains(&stranger.proxy.record(), b"HTTP/1.1"));
    // Like an older node, it answers only plain requests, and would pull without TLS.
    let plain = TappedNode::start(None, &[]).await;
    for command in [format!("add {}", plain.url), format!("add {} --tls on", plain.url)] {
        let refusal = node_command(&web, &command).await.unwrap_err();
        assert!(refusal.contains("does not answer with TLS"), "{refusal}");
    }

    let strict = TappedNode::start(Some(SECRET), &["--require-tls"]).await;
    for (path, status) in [("/readyz", 200), ("/metrics", 200), ("/v1/node", 403), ("/v1/blobs/v/a", 403)] {
        assert_eq!(reqwest::get(strict.url.join(path)).await.unwrap().status(), status, "{path}");
    }
    node_command(&web, &format!("add {}", strict.url)).await.unwrap();
    let refusal = node_command(&web, &format!("set {} --tls off", strict.url)).await.unwrap_err();
    assert!(refusal.contains("accepts only TLS"), "{refusal}");
    assert_eq!(tls_settings(&web).await, [true, true]);

    let without_secret = WebService::start(&["--transcode-slots", "0"]).await;
    let embedded = without_secret.client().nodes().await.unwrap().items[0].id;
    let refusal = node_command(&without_secret, &format!("set {embedded} --tls on")).await.unwrap_err();
    assert!(refusal.contains("TLS needs a cluster secret"), "{refusal}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_nodes_on_other_machines_get_tls() {
    let dir = tempfile::tempdir().unwrap();
    let file = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let first = TappedNode::start(Some(SECRET), &[]).await;
    let web = WebService::start_on_with(&[first.remote_url()], &WEB_ARGS, with_secret).await;
    web.ready(web.upload(&file).await.id, READY_DEADLINE).await;
    first.assert_encrypted(&std::fs::read(&file).unwrap());

    // An earlier release has left its nodes like this.
    node_command(&web, &format!("set {} --tls off", first.remote_url())).await.unwrap();
    let second = TappedNode::start(Some(SECRET), &[]).await;
    node_command(&web, &format!("add {}", second.remote_url())).await.unwrap();
    assert_eq!(tls_settings(&web).await, [false, true]);
    assert!(!contains(&second.proxy.record(), b"HTTP/1.1"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_that_moves_from_loopback_to_the_network_gets_tls() {
    let node = TappedNode::start(Some(SECRET), &[]).await;
    let mut former = WebService::start_on_with(std::slice::from_ref(&node.url), &WEB_ARGS, with_secret).await;
    assert_eq!(tls_settings(&former).await, [false]);
    former.process.terminate(SETTLE_DEADLINE);
    let catalog = format!("sqlite:{}", former.data_dir().join("catalog.db").display());
    let web = WebService::start_on_with(&[node.remote_url()], &["--metadata", &catalog], with_secret).await;
    assert_eq!(tls_settings(&web).await, [true]);
}
