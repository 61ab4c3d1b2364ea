//! Tests the journal of a cluster with a real etcd.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use serde_json::{Value, json};
use sqlx::Connection as _;
use tokio::time::sleep;
use triton_metadata::journal::{Change, Expect, Fenced, JournalError, SqliteJournal};
use triton_records::RecordKey;
use triton_testkit::{Etcd, EtcdOptions, Fault, Proxy, eventually};

use crate::{
    contract::{Fixture, contract_tests, key, put, read},
    follower::{DEADLINE, Process, open},
};

async fn etcd() -> Fixture {
    let etcd = Etcd::start(1).await;
    let process = Process::join(&etcd.url()).await;
    let (journal, store) = (Arc::clone(&process.journal), process.store.clone());
    Fixture { journal, store, keep: Box::new((etcd, process)) }
}

contract_tests!(etcd);

/// Two processes that share an etcd.
async fn two_processes() -> (Etcd, Process, Process) {
    let etcd = Etcd::start(1).await;
    let (one, other) = (Process::join(&etcd.url()).await, Process::join(&etcd.url()).await);
    (etcd, one, other)
}

/// All records of a store as text, to compare stores.
pub(crate) async fn records(process: &Process) -> Vec<String> {
    let all = process.store.list::<Value>("", 100_000).await.unwrap();
    all.into_iter().map(|(key, stored)| format!("{key} {} {}", stored.revision.get(), stored.value)).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changes_of_one_process_reach_the_others_in_order() {
    let (_etcd, one, other) = two_processes().await;
    let mut changes = other.store.subscribe();
    let a = put(&*one.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    let b = put(&*one.journal, "b", Expect::Absent, json!(1)).await.unwrap();
    assert_eq!(changes.recv().await.unwrap().revision, a);
    assert_eq!(changes.recv().await.unwrap().revision, b);
    let stale = put(&*other.journal, "a", Expect::Absent, json!(2)).await;
    assert!(matches!(stale, Err(JournalError::Conflict { .. })), "{stale:?}");
    one.journal.commit(Change::new().delete(key("a"), Expect::At(a))).await.unwrap();
    other.reaches(&one).await;
    assert_eq!(records(&one).await, records(&other).await);
    assert_eq!(read(&other.store, &key("a")).await, None);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refusal_by_a_full_etcd_is_reported_at_once() {
    let args = vec!["--quota-backend-bytes=1048576".to_owned(), "--backend-batch-interval=10ms".to_owned()];
    let etcd = Etcd::start_with(EtcdOptions { members: 1, args, ..EtcdOptions::default() }).await;
    let process = Process::join(&etcd.url()).await;
    while put(&*process.journal, "a", Expect::Anything, json!("x".repeat(50_000))).await.is_ok() {}
    let obstacle = process.journal.obstacle();
    assert!(obstacle.as_ref().is_some_and(|text| text.contains("NOSPACE")), "{obstacle:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn restart_continues_from_the_stored_revision() {
    let (etcd, one, other) = two_processes().await;
    put(&*one.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    other.reaches(&one).await;
    let dir = other.leave().await;
    put(&*one.journal, "b", Expect::Absent, json!("while away")).await.unwrap();
    one.journal.commit(Change::new().delete(key("a"), Expect::Anything)).await.unwrap();
    let back = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(records(&back).await, records(&one).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn process_that_missed_a_compaction_loads_everything_again() {
    let (etcd, one, other) = two_processes().await;
    for name in ["stays", "changes", "goes"] {
        put(&*one.journal, name, Expect::Absent, json!("before")).await.unwrap();
    }
    other.reaches(&one).await;
    let dir = other.leave().await;
    put(&*one.journal, "changes", Expect::Anything, json!("after")).await.unwrap();
    one.journal.commit(Change::new().delete(key("goes"), Expect::Anything)).await.unwrap();
    for n in 0..300 {
        put(&*one.journal, &format!("new-{n:03}"), Expect::Absent, json!("x".repeat(1000))).await.unwrap();
    }
    etcd.compact(etcd.revision().await).await;
    let back = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(records(&back).await, records(&one).await);
    let revision = put(&*back.journal, "goes", Expect::Absent, json!("again")).await.unwrap();
    assert_eq!(read(&back.store, &key("goes")).await.unwrap().revision, revision);
}

/// The first load of a large installation takes longer than a process waits for etcd. Another process leads meanwhile.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_load_takes_as_long_as_it_needs() {
    let etcd = Etcd::start(1).await;
    let one = Process::join(&etcd.url()).await;
    for n in 0..32 {
        let mut change = Change::new();
        for m in 0..100 {
            change = change.put(key(&format!("{n}-{m}")), Expect::Absent, &"x".repeat(500)).unwrap();
        }
        one.journal.commit(change).await.unwrap();
    }
    let proxy = Proxy::start(etcd.endpoints()[0].parse().unwrap()).await;
    proxy.fault(Fault::Throttle(50_000));
    let (began, address) = (Instant::now(), format!("etcd://{}", proxy.addr));
    let loading = async { (Process::join(&address).await, began.elapsed()) };
    let leading = async {
        eventually(DEADLINE, || async { one.membership.processes().len() == 2 }).await;
        let other = Process::join(&etcd.url()).await;
        one.leave().await;
        other.leads().await;
        other
    };
    let ((loaded, took), other) = tokio::join!(loading, leading);
    assert!(took > Duration::from_secs(30), "the load was too short for this test: {took:?}");
    assert_eq!(records(&loaded).await, records(&other).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_of_another_etcd_is_loaded_again() {
    let (first, second) = (Etcd::start(1).await, Etcd::start(1).await);
    let process = Process::join(&first.url()).await;
    put(&*process.journal, "old", Expect::Absent, json!(1)).await.unwrap();
    let dir = process.leave().await;
    let other = Process::join(&second.url()).await;
    put(&*other.journal, "new", Expect::Absent, json!(1)).await.unwrap();
    let moved = Process::join_in(&second.url(), dir).await;
    assert_eq!(records(&moved).await, records(&other).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn process_keeps_its_records_and_refuses_changes_if_etcd_has_lost_them() {
    let (first, emptied) = (Etcd::start(1).await, Etcd::start(1).await);
    let layout = |nodes: u32| Change::new().put(RecordKey::layout(), Expect::Absent, &json!({"nodes": nodes})).unwrap();
    let process = Process::join(&first.url()).await;
    process.journal.commit(layout(3)).await.unwrap();
    let before = records(&process).await;
    let process = Process::join_in(&emptied.url(), process.leave().await).await;
    let is_lost = || async { process.journal.obstacle().is_some_and(|obstacle| obstacle.contains("lost")) };
    eventually(DEADLINE, is_lost).await;
    assert_eq!(records(&process).await, before);
    let refused = put(&*process.journal, "a", Expect::Absent, json!(1)).await;
    assert!(refused.as_ref().is_err_and(JournalError::is_outage), "{refused:?}");

    // etcd has records again, for example those of a backup.
    let other = Process::join(&emptied.url()).await;
    assert!(records(&other).await.is_empty());
    other.journal.commit(layout(4)).await.unwrap();
    eventually(DEADLINE, || async { process.journal.obstacle().is_none() }).await;
    assert_eq!(records(&process).await, records(&other).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn series_of_large_changes_arrives_completely() {
    let (etcd, one, other) = two_processes().await;
    let dir = other.leave().await;
    let half: String = "y".repeat(480_000);
    for n in 0..12 {
        let change = Change::new().put(key(&format!("l{n:02}")), Expect::Absent, &json!([n, half])).unwrap();
        one.journal
            .commit(change.put(key(&format!("m{n:02}")), Expect::Absent, &json!([n, half])).unwrap())
            .await
            .unwrap();
    }
    let back = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(records(&back).await, records(&one).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_quorum_reads_work_and_writes_fail_quickly() {
    let mut etcd = Etcd::start(3).await;
    let process = Process::join(&etcd.url()).await;
    put(&*process.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    for number in 0..2 {
        etcd.member(number).kill();
    }
    let began = Instant::now();
    let refused = put(&*process.journal, "b", Expect::Absent, json!(1)).await;
    assert!(refused.as_ref().is_err_and(JournalError::is_outage), "{refused:?}");
    assert!(began.elapsed() < Duration::from_secs(20), "{:?}", began.elapsed());
    eventually(DEADLINE, || async { process.journal.obstacle().is_some() }).await;
    let began = Instant::now();
    let refused = put(&*process.journal, "c", Expect::Absent, json!(1)).await;
    assert!(refused.as_ref().is_err_and(JournalError::is_outage), "{refused:?}");
    assert!(began.elapsed() < Duration::from_secs(3), "a write that cannot succeed took {:?}", began.elapsed());
    assert_eq!(read(&process.store, &key("a")).await.unwrap().value, json!(1));
    for number in 0..2 {
        etcd.member(number).restart();
    }
    eventually(DEADLINE, || async { process.journal.obstacle().is_none() }).await;
    put(&*process.journal, "d", Expect::Absent, json!(1)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn process_starts_without_etcd_from_its_local_records() {
    let mut etcd = Etcd::start(1).await;
    let process = Process::join(&etcd.url()).await;
    put(&*process.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    let dir = process.leave().await;
    etcd.stop_all();
    let process = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(read(&process.store, &key("a")).await.unwrap().value, json!(1));
    assert!(process.journal.obstacle().is_some());
    etcd.restart_all().await;
    eventually(DEADLINE, || async { process.journal.obstacle().is_none() }).await;
    put(&*process.journal, "b", Expect::Absent, json!(1)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn stopped_member_delays_changes_only_briefly() {
    let mut etcd = Etcd::start(3).await;
    let process = Process::join(&etcd.url()).await;
    for number in 0..3 {
        etcd.member(number).suspend();
        for n in 0..20 {
            put(&*process.journal, &format!("{number}-{n}"), Expect::Absent, json!(n)).await.unwrap();
        }
        etcd.member(number).resume();
        etcd.wait_ready(DEADLINE).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_change_is_committed_once_while_leaders_of_etcd_are_killed() {
    let mut etcd = Etcd::start_with(EtcdOptions { members: 3, fsync: true, ..EtcdOptions::default() }).await;
    let process = Process::join(&etcd.url()).await;
    put(&*process.journal, "n", Expect::Absent, json!(0)).await.unwrap();
    let mut counted = 0;
    for _ in 0..3 {
        let killed = etcd.kill_leader().await;
        for _ in 0..20 {
            let now = read(&process.store, &key("n")).await.unwrap();
            assert_eq!(now.value, json!(counted));
            put(&*process.journal, "n", Expect::At(now.revision), json!(counted + 1)).await.unwrap();
            counted += 1;
        }
        etcd.member(killed).restart();
        etcd.wait_ready(DEADLINE).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_process_becomes_the_leader_when_the_first_one_leaves() {
    let (_etcd, one, other) = two_processes().await;
    let (mut ones, mut others) = (one.membership.term(), other.membership.term());
    let one_leads = tokio::select! {
        elected = ones.wait_for(Option::is_some) => elected.is_ok(),
        elected = others.wait_for(Option::is_some) => elected.is_err(),
    };
    drop((ones, others));
    let (first, second) = if one_leads { (one, other) } else { (other, one) };
    let term = first.leads().await;
    eventually(DEADLINE, || async { second.membership.leader() == Some(first.id.clone()) }).await;
    assert!(second.membership.term().borrow().is_none());
    let both_live = || async { second.membership.is_live(&first.id) && first.membership.is_live(&second.id) };
    eventually(DEADLINE, both_live).await;
    let fenced = Fenced::new(Arc::clone(&first.journal), term.clone());
    put(&fenced, "a", Expect::Absent, json!("in term")).await.unwrap();
    let (first_id, began) = (first.id.clone(), Instant::now());
    first.leave().await;
    second.leads().await;
    assert!(began.elapsed() < Duration::from_secs(5), "the next leader must take over immediately");
    // The former leader's change arrives late, through another process. Its term is over.
    let late = Fenced::new(Arc::clone(&second.journal), term);
    let refused = put(&late, "b", Expect::Absent, json!("late")).await;
    assert!(matches!(refused, Err(JournalError::Deposed)), "{refused:?}");
    assert_eq!(read(&second.store, &key("b")).await, None);
    eventually(DEADLINE, || async { !second.membership.is_live(&first_id) }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_ahead_of_a_restored_etcd_is_loaded_again() {
    let (etcd, one, other) = two_processes().await;
    put(&*one.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    other.reaches(&one).await;
    let dir = other.leave().await;
    // Simulates changes after the backup, which only the local records of one process have.
    let store = open(dir.path()).await;
    let goal = etcd.revision().await + 1_000;
    let lost = SqliteJournal::new(store.clone());
    let mut revision = put(&lost, "a", Expect::Anything, json!("lost")).await.unwrap();
    while revision.get() < goal {
        revision = put(&lost, "lost", Expect::Anything, json!(revision.get())).await.unwrap();
    }
    store.close().await;
    let back = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(records(&back).await, records(&one).await);
    put(&*back.journal, "b", Expect::Absent, json!(1)).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_with_changes_that_a_restored_etcd_lacks_is_loaded_again() {
    let (etcd, one, other) = two_processes().await;
    put(&*one.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    other.reaches(&one).await;
    let dir = other.leave().await;
    let store = open(dir.path()).await;
    put(&SqliteJournal::new(store.clone()), "lost", Expect::Absent, json!("of the former history")).await.unwrap();
    store.close().await;
    for n in 0..20 {
        put(&*one.journal, "b", Expect::Anything, json!(n)).await.unwrap();
    }
    let back = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(records(&back).await, records(&one).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_that_a_newer_version_has_changed_is_loaded_again() {
    let (etcd, one, other) = two_processes().await;
    put(&*one.journal, "a", Expect::Absent, json!(1)).await.unwrap();
    other.reaches(&one).await;
    let dir = other.leave().await;
    let database = format!("sqlite://{}", dir.path().join("replica.db").display());
    let mut connection = sqlx::SqliteConnection::connect(&database).await.unwrap();
    let migration = "INSERT INTO _sqlx_migrations (version, description, success, checksum, execution_time) \
                     VALUES (999, 'later', 1, x'00', 0)";
    sqlx::query(migration).execute(&mut connection).await.unwrap();
    connection.close().await.unwrap();
    let back = Process::join_in(&etcd.url(), dir).await;
    assert_eq!(records(&back).await, records(&one).await);
    let files = std::fs::read_dir(back.dir.path()).unwrap().map(|file| file.unwrap().file_name());
    assert_eq!(files.filter(|name| name.to_string_lossy().starts_with("replica.db.")).count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn conflict_is_reported_after_the_local_store_has_the_winning_change() {
    let (_etcd, one, other) = two_processes().await;
    let first = put(&*one.journal, "a", Expect::Absent, json!("first")).await.unwrap();
    other.reaches(&one).await;
    // While this transaction is open, the loser's store cannot apply changes.
    let database = format!("sqlite://{}", other.dir.path().join("replica.db").display());
    let mut connection = sqlx::SqliteConnection::connect(&database).await.unwrap();
    sqlx::query("BEGIN IMMEDIATE").execute(&mut connection).await.unwrap();
    let winner = put(&*one.journal, "a", Expect::At(first), json!("winner")).await.unwrap();
    let losing = async {
        let refused = put(&*other.journal, "a", Expect::At(first), json!("loser")).await;
        assert!(matches!(refused, Err(JournalError::Conflict { .. })), "{refused:?}");
        assert_eq!(read(&other.store, &key("a")).await.unwrap().revision, winner);
    };
    let waiting = async {
        sleep(Duration::from_millis(300)).await;
        sqlx::query("ROLLBACK").execute(&mut connection).await.unwrap();
    };
    tokio::join!(losing, waiting);
}

/// etcd may revoke an old candidacy late, after the same process has become a candidate again. The process then leads
/// with a key that no longer exists.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_without_its_key_steps_down_and_becomes_a_candidate_again() {
    let etcd = Etcd::start(1).await;
    let first = Process::join(&etcd.url()).await;
    let lost_term = first.leads().await;
    let mut client = etcd_client::Client::connect(etcd.endpoints(), None).await.unwrap();
    let all = etcd_client::DeleteOptions::new().with_prefix();
    assert_eq!(client.delete("tritontube/leader/", Some(all)).await.unwrap().deleted(), 1);
    let mut term = first.membership.term();
    let next = term.wait_for(|term| term.as_ref().is_some_and(|term| *term != lost_term));
    let next = tokio::time::timeout(DEADLINE, next).await.expect("the process never leads again").unwrap().clone();
    let fenced = Fenced::new(Arc::clone(&first.journal), next.unwrap());
    put(&fenced, "a", Expect::Absent, json!("in the next term")).await.unwrap();
}
