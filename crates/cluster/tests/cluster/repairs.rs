//! Tests damaged copies and returning nodes, with storage nodes in separate processes.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
    time::{Duration, Instant},
};

use triton_api::{BlobHash, BlobKey};
use triton_placement::partition_of;
use triton_testkit::{Program, StorageNode, eventually};

use crate::test_cluster::{DEADLINE, WebService, default_settings, quick_settings};

/// The documented repair time with default settings.
const REPAIRED_WITHIN: Duration = Duration::from_secs(60);
const BLOB_BYTES: usize = 100_000;

async fn start_nodes(count: usize, scrub_bytes_per_second: &str) -> Vec<StorageNode> {
    let mut nodes = Vec::new();
    for _ in 0..count {
        let adapt = |program: Program| program.args(["--scrub-bytes-per-second", scrub_bytes_per_second]);
        nodes.push(StorageNode::start_with(None, adapt).await);
    }
    nodes
}

async fn start_web(dir: &tempfile::TempDir, nodes: &[StorageNode]) -> WebService {
    let urls: Vec<_> = nodes.iter().map(|node| node.url.clone()).collect();
    WebService::start(dir, default_settings(), &urls).await
}

fn file_of(node: &StorageNode, key: &BlobKey) -> PathBuf {
    node.dir().join(format!("blobs/{:04}", partition_of(key).get())).join(key.as_str().replace('/', ","))
}

fn damage(node: &StorageNode, key: &BlobKey) {
    let mut content = fs::read(file_of(node, key)).unwrap();
    content[BLOB_BYTES / 2] ^= 8;
    fs::write(file_of(node, key), content).unwrap();
}

fn is_intact(node: &StorageNode, key: &BlobKey, hash: &BlobHash) -> bool {
    fs::read(file_of(node, key)).is_ok_and(|file| BlobHash::of(&file[..BLOB_BYTES]) == *hash)
}

fn in_quarantine(node: &StorageNode) -> usize {
    fs::read_dir(node.dir().join("quarantine")).unwrap().count()
}

#[tokio::test(flavor = "multi_thread")]
async fn damaged_copy_found_by_a_reader_or_the_scrub_is_repaired_within_a_minute() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3, "20000000").await);
    let web = start_web(&dir, &nodes).await;
    let content = web.write_blobs(12, BLOB_BYTES).await;
    let mut blobs = content.blobs.iter();
    let ((by_reader, one), (by_scrub, other)) = (blobs.next().unwrap(), blobs.next().unwrap());
    // Two of three copies are damaged.
    for node in &nodes[..2] {
        damage(node, by_reader);
    }
    damage(&nodes[2], by_scrub);
    let damaged_at = Instant::now();
    for node in &nodes[..2] {
        // The scrub may have found the damage first.
        assert!(node.client().get(by_reader, None).await.is_err(), "the damaged copy is served");
    }
    let repaired = || async {
        nodes[..2].iter().all(|node| is_intact(node, by_reader, one)) && is_intact(&nodes[2], by_scrub, other)
    };
    eventually(REPAIRED_WITHIN, repaired).await;
    assert!(damaged_at.elapsed() < REPAIRED_WITHIN);
    assert_eq!(nodes.iter().map(in_quarantine).collect::<Vec<_>>(), [1, 1, 1], "the damaged copies stay in quarantine");
    assert_eq!(nodes[2].client().info().await.unwrap().scrub.found_corrupt, 1);
    content.read_all(&web.ring).await;
}

/// Simulates a bad sector: all reads of this file by this node fail until this is dropped.
struct BadSector(Child);

impl BadSector {
    fn under(file: &Path, node: &StorageNode) -> Self {
        let calls = "read,pread64,preadv,preadv2,sendfile";
        let (trace, inject) = (format!("trace={calls}"), format!("inject={calls}:error=EIO"));
        let (options, pid) = (["-f", "-qq", "-o", "/dev/null", "-e", &trace, "-e", &inject], node.process.pid());
        let mut strace = Command::new("strace");
        strace.args(options).arg("-P").arg(file).args(["-p", &pid.to_string()]);
        Self(strace.stdin(Stdio::null()).spawn().expect("strace is installed"))
    }
}

impl Drop for BadSector {
    fn drop(&mut self) {
        // SIGTERM lets strace detach from the process.
        let ended = Command::new("kill").args(["-TERM", &self.0.id().to_string()]).status().is_ok();
        assert!(ended && self.0.wait().is_ok() || std::thread::panicking(), "strace stays");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unreadable_copy_is_replaced_within_a_minute() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3, "0").await);
    let web = start_web(&dir, &nodes).await;
    let content = web.write_blobs(12, BLOB_BYTES).await;
    let (key, hash) = content.blobs.iter().next().unwrap();
    // Background reads bypass the node's cache.
    let (node, client) = (&nodes[0], nodes[0].client().in_background());
    let sector = BadSector::under(&file_of(node, key), node);
    eventually(DEADLINE, || async { client.get(key, None).await.is_err() }).await;
    eventually(REPAIRED_WITHIN, || async { in_quarantine(node) == 1 && is_intact(node, key, hash) }).await;
    drop(sector);
    eventually(DEADLINE, || async { client.get(key, None).await.is_ok() }).await;
    assert_eq!((in_quarantine(&nodes[1]), in_quarantine(&nodes[2])), (0, 0));
    content.read_all(&web.ring).await;
}

/// The other copies have valid footers but damaged content, which is detected only when they are read.
#[tokio::test(flavor = "multi_thread")]
async fn unreadable_copy_stays_if_no_other_copy_is_completely_readable() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3, "0").await);
    let web = start_web(&dir, &nodes).await;
    let content = web.write_blobs(1, BLOB_BYTES).await;
    let (key, hash) = content.blobs.iter().next().unwrap();
    nodes[1..].iter().for_each(|node| damage(node, key));
    let (node, client) = (&nodes[0], nodes[0].client().in_background());
    let sector = BadSector::under(&file_of(node, key), node);
    eventually(DEADLINE, || async { client.get(key, None).await.is_err() }).await;
    eventually(REPAIRED_WITHIN, || async { node.process.log().contains("no other replica delivers the blob") }).await;
    assert_eq!(nodes.iter().map(in_quarantine).collect::<Vec<_>>(), [0, 1, 1]);
    drop(sector);
    eventually(REPAIRED_WITHIN, || async { nodes.iter().all(|node| is_intact(node, key, hash)) }).await;
    content.read_all(&web.ring).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn returning_node_serves_no_deleted_blob_and_disturbs_no_reader() {
    let (dir, mut nodes) = (tempfile::tempdir().unwrap(), start_nodes(3, "0").await);
    let web = start_web(&dir, &nodes).await;
    let content = web.write_blobs(90, 2000).await;
    let (deleted, kept): (Vec<_>, Vec<_>) = content.blobs.into_iter().enumerate().partition(|(at, _)| at % 2 == 0);
    nodes[1].process.kill();
    for (_, (key, _)) in &deleted {
        web.ring.delete(key).await.unwrap();
    }
    let (stop, reads) = (AtomicBool::new(false), AtomicU64::new(0));
    let reader = async {
        while !stop.load(Ordering::Relaxed) {
            for (_, (key, hash)) in &kept {
                let bytes = web.ring.read_all(key, 1 << 20).await.unwrap();
                assert_eq!(BlobHash::of(&bytes), *hash);
                reads.fetch_add(1, Ordering::Relaxed);
            }
            for (_, (key, _)) in &deleted {
                assert!(web.ring.read_all(key, 1 << 20).await.is_err(), "{key} was served after it was deleted");
            }
        }
    };
    let restart = async {
        nodes[1].restart().await;
        let client = nodes[1].client();
        for (_, (key, _)) in &deleted {
            assert!(client.get(key, None).await.is_err(), "{key} is served by the node that was away");
        }
        eventually(DEADLINE, || async { client.info().await.is_ok_and(|info| !info.reconciling) }).await;
        for (_, (key, _)) in &deleted {
            assert!(client.get(key, None).await.is_err_and(|error| error.is_not_found()));
        }
        let so_far = reads.load(Ordering::Relaxed);
        eventually(DEADLINE, || async { reads.load(Ordering::Relaxed) > so_far + 100 }).await;
        stop.store(true, Ordering::Relaxed);
    };
    tokio::join!(reader, restart);
    assert!(nodes[1].process.log().contains("reconciliation ended"));
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_files_are_copied_again_after_a_read_has_missed_one() {
    let (dir, nodes) = (tempfile::tempdir().unwrap(), start_nodes(3, "0").await);
    let urls: Vec<_> = nodes.iter().map(|node| node.url.clone()).collect();
    let web = WebService::start(&dir, quick_settings(), &urls).await;
    let content = web.write_blobs(4, BLOB_BYTES).await;
    for key in content.blobs.keys() {
        fs::remove_file(file_of(&nodes[0], key)).unwrap();
    }
    assert!(nodes[0].client().get(content.blobs.keys().next().unwrap(), None).await.is_err());
    let is_repaired = || async { content.blobs.iter().all(|(key, hash)| is_intact(&nodes[0], key, hash)) };
    eventually(REPAIRED_WITHIN, is_repaired).await;
}
