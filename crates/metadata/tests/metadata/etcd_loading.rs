//! Tests that a process loads all records from a real etcd while they change and etcd compacts its history.

use std::{sync::Arc, time::Duration};

use etcd_client::Client;
use serde_json::json;
use sqlx::Connection as _;
use tempfile::TempDir;
use tokio::time::{sleep, timeout};
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;
use triton_testkit::{Etcd, Fault, Proxy, eventually};

use crate::{
    contract::{key, put, read},
    etcd_journal::records,
    follower::{DEADLINE, Process},
};

const RECORDS: usize = 3000;

fn numbered(number: usize) -> RecordKey {
    key(&format!("{:04}", number % RECORDS))
}

async fn filled_etcd() -> (Etcd, Process) {
    let etcd = Etcd::start(1).await;
    let writer = Process::join(&etcd.url()).await;
    for first in (0..RECORDS).step_by(100) {
        let add = |change: Change, n| change.put(numbered(n), Expect::Absent, &"x".repeat(300)).unwrap();
        writer.journal.commit((first..first + 100).fold(Change::new(), add)).await.unwrap();
    }
    (etcd, writer)
}

/// Loads through a slow connection. Meanwhile, `disturb` and a compaction run many times, so a load that begins anew
/// after a compaction never ends.
async fn load_between_compactions(etcd: &Etcd, dir: Arc<TempDir>, writer: &Process, disturb: impl AsyncFn(usize)) {
    let proxy = Proxy::start(etcd.endpoints()[0].parse().unwrap()).await;
    proxy.fault(Fault::Throttle(400_000));
    let (address, goal) = (format!("etcd://{}", proxy.addr), writer.store.revision().await.unwrap());
    let loading = async {
        let process = Process::join_in(&address, dir).await;
        eventually(DEADLINE, || async { process.store.revision().await.unwrap() >= goal }).await;
        process
    };
    let mut rounds = 0;
    let disturbing = async {
        loop {
            rounds += 1;
            let before = etcd.revision().await;
            disturb(rounds).await;
            sleep(Duration::from_millis(250)).await;
            // A watch that was just opened needs a moment to catch up, and loses its place if it is compacted.
            etcd.compact(before + 1).await;
        }
    };
    let loaded = tokio::select! {
        loaded = timeout(DEADLINE, loading) => loaded.expect("the load never ends"),
        () = disturbing => unreachable!(),
    };
    assert!(rounds > 2, "the load was too short for this test");
    put(&*writer.journal, "last", Expect::Anything, json!(rounds)).await.unwrap();
    loaded.reaches(writer).await;
    assert!(records(&loaded).await == records(writer).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn load_continues_after_compactions_and_misses_no_change() {
    let (etcd, writer) = filled_etcd().await;
    // Each change touches records that are loaded already, and others that are not.
    let change = async |round: usize| {
        let mut change = Change::new();
        for n in (2 * round..2 * round + RECORDS).step_by(RECORDS / 10) {
            change = change.put(numbered(n), Expect::Anything, &round).unwrap();
            change = change.delete(numbered(n + 1), Expect::Anything);
        }
        writer.journal.commit(change).await.unwrap();
    };
    let stale = Process::join(&etcd.url()).await.leave().await;
    load_between_compactions(&etcd, Arc::new(tempfile::tempdir().unwrap()), &writer, change).await;
    load_between_compactions(&etcd, stale, &writer, async |round| change(round + 70).await).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn load_continues_after_compactions_if_only_other_programs_write() {
    let (etcd, writer) = filled_etcd().await;
    let client = Client::connect(etcd.endpoints(), None).await.unwrap();
    let write = async |_| drop(client.clone().put("other/key", "value", None).await.unwrap());
    load_between_compactions(&etcd, Arc::new(tempfile::tempdir().unwrap()), &writer, write).await;
}

/// Before 3.4.36 and 3.5.18, a watch that begins at the compacted revision omits its deletions.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deletion_at_the_compacted_revision_is_not_lost() {
    let etcd = Etcd::start(1).await;
    let process = Process::join(&etcd.url()).await;
    for name in ["goes", "stays"] {
        put(&*process.journal, name, Expect::Absent, json!(1)).await.unwrap();
    }
    let dir = process.leave().await;
    let mut client = Client::connect(etcd.endpoints(), None).await.unwrap();
    let deleted = client.delete(format!("tritontube/records/{}", key("goes")), None).await.unwrap();
    let deleted_at = deleted.header().unwrap().revision();
    etcd.compact(deleted_at.unsigned_abs()).await;
    // Simulates a process that followed until the last revision before the deletion.
    let database = format!("sqlite://{}", dir.path().join("replica.db").display());
    let mut connection = sqlx::SqliteConnection::connect(&database).await.unwrap();
    let followed = sqlx::query("UPDATE meta SET value = ? WHERE name = 'revision'").bind(deleted_at - 1);
    followed.execute(&mut connection).await.unwrap();
    connection.close().await.unwrap();

    let back = Process::join_in(&etcd.url(), dir).await;
    put(&*back.journal, "later", Expect::Absent, json!(1)).await.unwrap();
    assert_eq!(read(&back.store, &key("goes")).await, None);
    assert!(read(&back.store, &key("stays")).await.is_some());
}
