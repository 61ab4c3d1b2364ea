//! Full and failing disks below a real node.
//!
//! Two techniques simulate a bad disk without any code in the product, and other test suites can use them, too:
//! - [`SmallDisk`], a small file system that really gets full;
//! - `strace -e inject=CALLS:error=EIO`, with `-P PATH` if only one file or directory should fail: see [`traced`].

use std::{collections::BTreeMap, path::Path};

use futures_util::{StreamExt as _, TryStreamExt as _, future::join_all};
use triton_api::{BlobHash, BlobKey, Epoch, ProblemType, rest::storage::DiskState};
use triton_client::NodeClient;
use triton_testkit::{SmallDisk, StorageNode, content, eventually};

use super::{
    DEADLINE,
    trace::{stop_prepared, traced},
};

const MIB: usize = 1024 * 1024;

fn key(number: u64) -> BlobKey {
    format!("v/disk/{number}").parse().unwrap()
}

async fn put(client: &NodeClient, number: u64, len: usize) -> Result<(), Option<ProblemType>> {
    let body = content(number, len);
    let put = client.put(&key(number), BlobHash::of(&body), body, Epoch::new(1)).await;
    put.map(drop).map_err(|error| error.problem_type())
}

async fn read(client: &NodeClient, number: u64) -> Result<Vec<u8>, Option<ProblemType>> {
    let read = client.get(&key(number), None).await.map_err(|error| error.problem_type())?;
    read.into_stream().map_ok(|piece| piece.to_vec()).try_concat().await.map_err(|error| error.problem_type())
}

fn temporary_files(dir: &Path) -> usize {
    std::fs::read_dir(dir.join("tmp")).unwrap().count()
}

#[tokio::test(flavor = "multi_thread")]
async fn full_disk_keeps_its_reserve_and_accepts_writes_after_a_delete() {
    let Some(disk) = SmallDisk::mount(24) else { return };
    let dir = disk.data();
    let node = StorageNode::start_with(Some(&dir), |program| program.args(["--reserve-bytes", "4194304"])).await;
    let client = node.client();
    let mut stored = 0;
    let refusal = loop {
        match put(&client, stored, MIB).await {
            Ok(()) => stored += 1,
            Err(refusal) => break refusal,
        }
        assert!(stored < 24, "the disk never gets full");
    };
    assert_eq!(refusal, Some(ProblemType::InsufficientStorage));
    let info = client.info().await.unwrap();
    assert_eq!((info.blobs, info.disk), (stored, DiskState::Ok), "a refused blob must not be stored");
    assert!(info.free_bytes >= 4 * MIB as u64, "the reserve was used: {} bytes are free", info.free_bytes);
    assert!((15..20).contains(&stored), "{stored} blobs of 1 MiB on 24 MiB with a reserve of 4 MiB");
    assert_eq!(temporary_files(&dir), 0);
    client.delete(&key(0), Epoch::new(1)).await.unwrap();
    put(&client, 100, MIB).await.unwrap();
    for number in (1..stored).chain([100]) {
        assert!(read(&client, number).await.unwrap() == content(number, MIB), "blob {number}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn uploads_leave_space_for_the_renditions_of_videos() {
    let Some(disk) = SmallDisk::mount(64) else { return };
    let dir = disk.data();
    let node = StorageNode::start_with(Some(&dir), |program| program.args(["--reserve-bytes", "4194304"])).await;
    let (client, mut parts) = (node.client(), 0);
    let refusal = loop {
        let (key, body) = (format!("v/disk/0/original-{parts:06}").parse().unwrap(), content(parts, MIB));
        match client.put(&key, BlobHash::of(&body), body, Epoch::new(1)).await {
            Ok(_) => parts += 1,
            Err(error) => break error.problem_type(),
        }
    };
    assert_eq!(refusal, Some(ProblemType::InsufficientStorage));
    put(&client, 1, MIB).await.unwrap();
}

/// Without a reserve, the kernel itself reports a full disk in the middle of a write.
#[tokio::test(flavor = "multi_thread")]
async fn writers_that_fill_the_last_byte_leave_nothing_half_written() {
    let Some(disk) = SmallDisk::mount(16) else { return };
    let dir = disk.data();
    let mut node = StorageNode::start_with(Some(&dir), |program| program.args(["--reserve-bytes", "0"])).await;
    // No length is declared, so the node cannot refuse a write before it begins.
    let http = reqwest::Client::builder().no_proxy().build().unwrap();
    let puts = (0..8).map(|number| {
        let pieces: Vec<_> = content(number, 3 * MIB).chunks(100_000).map(<[u8]>::to_vec).collect();
        let stream = futures_util::stream::iter(pieces).map(Ok::<_, std::io::Error>);
        let request = http.put(node.url.join(&format!("/v1/blobs/{}", key(number))));
        async move { request.body(reqwest::Body::wrap_stream(stream)).send().await.unwrap().status().as_u16() }
    });
    let statuses = join_all(puts).await;
    assert!(statuses.iter().all(|status| [201, 507].contains(status)), "{statuses:?}");
    assert!(statuses.contains(&507), "24 MiB cannot fit on a disk of 16 MiB");
    assert_eq!(temporary_files(&dir), 0);
    node.restart().await;
    let client = node.client();
    for (number, status) in (0..).zip(&statuses) {
        match read(&client, number).await {
            Ok(found) => assert!(*status == 201 && found == content(number, 3 * MIB), "blob {number}"),
            Err(problem) => assert_eq!((*status, problem), (507, Some(ProblemType::NotFound)), "blob {number}"),
        }
    }
    assert_eq!(client.info().await.unwrap().quarantined, 0);
}

#[tokio::test]
async fn only_copy_stays_in_place_if_it_is_unreadable() {
    let temp_dir = tempfile::tempdir().unwrap();
    let dir = temp_dir.path().join("data");
    let healthy = StorageNode::start(Some(&dir)).await;
    put(&healthy.client(), 1, 400_000).await.unwrap();
    put(&healthy.client(), 2, 400_000).await.unwrap();
    drop(healthy);
    let partition = triton_placement::partition_of(&key(1));
    let file = dir.join(format!("blobs/{:04}/v,disk,1", partition.get()));
    let (file, calls) = (file.to_str().unwrap(), "read,pread64,preadv,preadv2,sendfile");
    let (trace, inject) = (format!("trace={calls}"), format!("inject={calls}:error=EIO"));
    let options = ["-o", "/dev/null", "-P", file, "-e", &trace, "-e", &inject];
    let failing = StorageNode::start_with(Some(&dir), |program| traced(program, &options)).await;
    let client = failing.client();
    for _ in 0..2 {
        assert_eq!(read(&client, 1).await, Err(Some(ProblemType::Unavailable)));
    }
    assert!(read(&client, 2).await.unwrap() == content(2, 400_000), "other blobs are read");
    eventually(DEADLINE, || async { failing.process.log().contains("no other replica delivers the blob") }).await;
    assert_eq!(read(&client, 1).await, Err(Some(ProblemType::Unavailable)));
    assert_eq!(client.info().await.unwrap().quarantined, 0, "the disk may recover, and there is no other copy");
    put(&client, 3, 1000).await.unwrap();
    drop(failing);
    let healed = StorageNode::start(Some(&dir)).await;
    assert!(read(&healed.client(), 1).await.unwrap() == content(1, 400_000));
}

/// The answer that a client got for a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Answer {
    Stored,
    StoreFailed,
    Deleted,
    DeleteFailed,
}

/// Writes and deletes blobs and continues after errors. Returns the answer for each key.
async fn work(client: &NodeClient) -> BTreeMap<u64, Answer> {
    let mut answers = BTreeMap::new();
    for number in 10..16 {
        let stored = put(client, number, 5000).await.is_ok();
        answers.insert(number, if stored { Answer::Stored } else { Answer::StoreFailed });
    }
    for number in [1, 2, 10] {
        let deleted = client.delete(&key(number), Epoch::new(1)).await.is_ok();
        answers.insert(number, if deleted { Answer::Deleted } else { Answer::DeleteFailed });
    }
    answers
}

#[tokio::test]
async fn every_failed_sync_keeps_the_guarantees() {
    let mut failures = 0;
    // strace counts the calls per kind and thread, so small numbers cover all kinds of syncs.
    for (calls, when) in
        [("fdatasync", 1), ("fdatasync", 2), ("fsync", 1), ("fsync", 2), ("fsync", 3), ("fsync", 4), ("syncfs", 1)]
    {
        let temp_dir = tempfile::tempdir().unwrap();
        let dir = temp_dir.path().join("data");
        let healthy = StorageNode::start(Some(&dir)).await;
        put(&healthy.client(), 1, 5000).await.unwrap();
        put(&healthy.client(), 2, 5000).await.unwrap();
        stop_prepared(healthy, &dir).await;
        let (trace, inject) = (format!("trace={calls}"), format!("inject={calls}:error=EIO:when={when}"));
        let options = ["-o", "/dev/null", "-e", &trace, "-e", &inject];
        let failing = StorageNode::start_with(Some(&dir), |program| traced(program, &options)).await;
        let client = failing.client();
        let answers = work(&client).await;
        let failed = answers.values().any(|answer| matches!(answer, Answer::StoreFailed | Answer::DeleteFailed));
        let state = client.info().await.unwrap().disk;
        assert_eq!(state == DiskState::ReadOnly, failed, "{calls} {when}: {answers:?}");
        assert_eq!(failed, failing.process.log().contains("an fsync failed"), "{calls} {when}");
        if failed {
            failures += 1;
            assert_eq!(put(&client, 99, 10).await, Err(Some(ProblemType::InsufficientStorage)), "{calls} {when}");
            let metrics = reqwest::get(failing.url.join("/metrics")).await.unwrap().text().await.unwrap();
            assert!(metrics.contains("triton_disk_read_only 1"), "{calls} {when}: the alarm is missing");
        }
        assert_eq!(temporary_files(&dir), 0);
        drop(failing);
        let healed = StorageNode::start(Some(&dir)).await;
        for (number, answer) in answers {
            let found = read(&healed.client(), number).await;
            let whole = found.as_ref().is_ok_and(|found| *found == content(number, 5000));
            let absent = matches!(found, Err(Some(ProblemType::NotFound | ProblemType::Gone)));
            let is_consistent = match answer {
                Answer::Stored => whole,
                Answer::Deleted => absent,
                Answer::StoreFailed | Answer::DeleteFailed => whole || absent,
            };
            let found = found.map(|found| found.len());
            assert!(is_consistent, "{calls} {when}: the answer for {number} was {answer:?}, and now {found:?}");
        }
        put(&healed.client(), 99, 10).await.unwrap();
    }
    assert!(failures >= 5, "only {failures} runs met a failing sync");
}
