//! Access by other users and programs of the machine.

use std::{
    cell::OnceCell,
    fs::{self, Permissions},
    os::unix::{fs::PermissionsExt as _, process::CommandExt as _},
    path::{Path, PathBuf},
    process::Command,
};

use reqwest::{Method, StatusCode};
use triton_api::{
    BlobKey,
    rest::{cluster::NewNode, rebalance::ApplyRequest},
};
use triton_testkit::{StorageNode, WebService, cannot_test, clips, eventually};

use crate::SETTLE_DEADLINE;

/// The user id of `nobody`.
const NOBODY: u32 = 65534;

async fn any_blob(web: &WebService) -> BlobKey {
    let node = web.node();
    let digest = node.partitions().await.unwrap().into_iter().find(|digest| digest.blobs > 0).unwrap();
    node.inventory(digest.partition, None).await.unwrap().items[0].key.clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn embedded_node_serves_only_clients_with_its_secret() {
    let (web, dir) = (WebService::start(&["--transcode-slots", "0"]).await, tempfile::tempdir().unwrap());
    web.upload(&clips::clip(dir.path(), "a.mp4", 1, "64x64")).await;
    let key = any_blob(&web).await;
    let blob = web.node_url.join(&format!("/v1/blobs/{key}"));
    for (method, url) in [
        (Method::DELETE, &blob),
        (Method::GET, &blob),
        (Method::PUT, &web.node_url.join("/v1/blobs/x")),
        (Method::GET, &web.node_url.join("/v1/partitions")),
    ] {
        let answer = reqwest::Client::new().request(method.clone(), url).body("x").send().await.unwrap();
        assert_eq!(answer.status(), StatusCode::UNAUTHORIZED, "{method} {url}");
    }
    assert!(web.node().head(&key).await.is_ok());
    let secret = web.data_dir().join("node.secret");
    assert_eq!(fs::metadata(&secret).unwrap().permissions().mode() & 0o777, 0o600);

    // A node without a secret joins, and copies missing blobs from the embedded node.
    let joining = StorageNode::start(None).await;
    let new = NewNode { url: joining.url.clone(), zone: None, weight: None, tls: None };
    web.client().add_node(&new).await.unwrap();
    web.client().rebalance_apply(ApplyRequest::default()).await.unwrap();
    eventually(SETTLE_DEADLINE, || async { joining.client().head(&key).await.is_ok() }).await;
}

/// Lists files and directories that other users may access.
fn accessible_to_others(dir: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir).unwrap().map(Result::unwrap) {
        // The file may have been deleted meanwhile.
        let Ok(metadata) = entry.metadata() else { continue };
        if metadata.permissions().mode() & 0o077 != 0 {
            found.push(entry.path());
        }
        if metadata.is_dir() {
            found.extend(accessible_to_others(&entry.path()));
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn data_is_private_even_after_an_upgrade_from_open_permissions() {
    let (mut web, dir) = (WebService::start(&["--transcode-slots", "0"]).await, tempfile::tempdir().unwrap());
    web.upload(&clips::clip(dir.path(), "a.mp4", 1, "64x64")).await;
    let data = web.data_dir();
    let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    assert_eq!((mode(&data), accessible_to_others(&data)), (0o700, Vec::new()));

    web.process.kill();
    for (path, mode) in [("", 0o755), ("node", 0o755), ("catalog.db", 0o644), ("catalog.db-wal", 0o644)] {
        fs::set_permissions(data.join(path), Permissions::from_mode(mode)).unwrap();
    }
    web.restart().await;
    assert_eq!((mode(&data), accessible_to_others(&data)), (0o700, Vec::new()));
}

/// The address from which the slow encoder of this service reads. All users can see it in the process list.
fn ffmpeg_source(web: &WebService) -> Option<String> {
    let parent = format!("\nPPid:\t{}\n", web.process.pid());
    let processes = fs::read_dir("/proc").unwrap().filter_map(|entry| Some(entry.ok()?.path()));
    let mut children =
        processes.filter(|path| fs::read_to_string(path.join("status")).is_ok_and(|s| s.contains(&parent)));
    children.find_map(|path| {
        let arguments = fs::read_to_string(path.join("cmdline")).ok().filter(|line| line.contains("veryslow"))?;
        arguments.split('\0').find(|argument| argument.starts_with("http://127.0.0.1:")).map(str::to_owned)
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn originals_for_ffmpeg_are_not_served_to_other_users() {
    if !rustix::process::geteuid().is_root() {
        return cannot_test("only root can become another user");
    }
    let (web, dir) = (
        WebService::start(&["--transcode-slots", "1", "--x264-preset", "veryslow"]).await,
        tempfile::tempdir().unwrap(),
    );
    web.upload(&clips::clip(dir.path(), "a.mp4", 2, "1280x720")).await;
    let source = OnceCell::new();
    eventually(SETTLE_DEADLINE, || async { ffmpeg_source(&web).is_some_and(|found| source.set(found).is_ok()) }).await;
    let source = source.into_inner().unwrap();
    let status_for = |user: u32| {
        let curl = ["-s", "-o", "/dev/null", "-w", "%{http_code}", "--noproxy", "*", "-r", "0-9", &source];
        let output = Command::new("curl").args(curl).uid(user).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    let answers = [status_for(0), status_for(NOBODY), status_for(0)];
    assert_eq!(answers, ["206", "000", "206"]);
}
