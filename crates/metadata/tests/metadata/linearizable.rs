//! Several processes change records concurrently while members of etcd are killed or hang, and answers are lost. Checks
//! that some order of the changes explains all observations of the clients.

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};

use rand::{RngExt, SeedableRng, rngs::StdRng};
use serde_json::json;
use tokio::{
    task::JoinSet,
    time::{sleep, timeout},
};
use triton_metadata::{
    journal::{Change, Expect, Journal, JournalError},
    store::Store,
};
use triton_records::RecordKey;
use triton_testkit::{Etcd, EtcdOptions, Fault, Proxy};

use crate::{
    contract::{key, read},
    follower::{DEADLINE, Process},
    history::{Call, Condition, Content, History, Observation, Outcome, Step},
};

const KEYS: usize = 4;
const CLIENTS_PER_PROCESS: u32 = 2;
/// The number of times that a leader of etcd is killed.
const KILLS: usize = 3;

/// The state that all clients share.
struct SharedState {
    began: Instant,
    numbers: AtomicU64,
    is_over: AtomicBool,
}

impl SharedState {
    fn now_ns(&self) -> i64 {
        i64::try_from(self.began.elapsed().as_nanos()).unwrap()
    }
}

/// A client that changes records through one process and reads them from that process's store.
struct Client {
    number: u32,
    shared: Arc<SharedState>,
    journal: Arc<dyn Journal>,
    store: Store,
    rng: StdRng,
    /// Its previous reads, which it sometimes uses as outdated conditions.
    previous: [(Content, Expect); KEYS],
    history: History,
}

impl Client {
    fn new(number: u32, shared: &Arc<SharedState>, process: &Process) -> Self {
        let (journal, store) = (Arc::clone(&process.journal), process.store.clone());
        let rng = StdRng::seed_from_u64(u64::from(number));
        let previous = [(None, Expect::Absent); KEYS];
        Self { number, shared: Arc::clone(shared), journal, store, rng, previous, history: History::default() }
    }

    async fn run(mut self) -> History {
        while !self.shared.is_over.load(Ordering::Relaxed) {
            self.call().await;
            sleep(Duration::from_millis(self.rng.random_range(5..40))).await;
        }
        self.history
    }

    async fn read_record(&mut self, name: &RecordKey) -> (Content, Expect) {
        let Some(found) = read(&self.store, name).await else { return (None, Expect::Absent) };
        let (number, revision) = (found.value.as_u64().unwrap(), found.revision.get());
        self.history.observations.push(Observation { number, revision, at_ns: self.shared.now_ns() });
        (Some(number), Expect::At(found.revision))
    }

    async fn call(&mut self) {
        let at = self.rng.random_range(0..KEYS);
        let name = key(&at.to_string());
        let now = self.read_record(&name).await;
        let previous = std::mem::replace(&mut self.previous[at], now);
        let (condition, expect) = match self.rng.random_range(0..20) {
            0..4 => (Condition::Is(previous.0), previous.1),
            4 => (Condition::Anything, Expect::Anything),
            _ => (Condition::Is(now.0), now.1),
        };
        let step = match self.rng.random_range(0..10) {
            0..2 => Step::Delete,
            2 => Step::Check,
            _ => Step::Put(self.shared.numbers.fetch_add(1, Ordering::Relaxed)),
        };
        let change = match step {
            Step::Put(number) => Change::new().put(name.clone(), expect, &json!(number)).unwrap(),
            Step::Delete => Change::new().delete(name.clone(), expect),
            Step::Check => Change::new().require(name.clone(), expect),
        };
        // Some callers do not wait for the answer, like a client that disconnects.
        let disconnects = self.rng.random_ratio(1, 15);
        let max_wait = if disconnects { Duration::from_millis(self.rng.random_range(1..5)) } else { DEADLINE };
        let called_ns = self.shared.now_ns();
        let answer = timeout(max_wait, self.journal.commit(change)).await;
        let returned_ns = self.shared.now_ns();
        let outcome = match answer {
            Ok(Ok(revision)) => {
                self.check_own_change_is_visible(&name, step, revision.get()).await;
                Outcome::Done(revision.get())
            }
            Ok(Err(JournalError::Conflict { .. })) => Outcome::Refused,
            Ok(Err(JournalError::Lagging { revision })) => Outcome::Done(revision.get()),
            Ok(Err(error)) => {
                assert!(error.is_outage(), "{error}");
                Outcome::Unknown
            }
            Err(_) => Outcome::Unknown,
        };
        let client = self.number;
        self.history.calls.push(Call { client, key: at, condition, step, outcome, called_ns, returned_ns });
    }

    /// Checks that the committing process shows the committed value or a newer one.
    async fn check_own_change_is_visible(&mut self, name: &RecordKey, step: Step, revision: u64) {
        let reached = self.store.revision().await.unwrap().get();
        let shown = self.read_record(name).await;
        let is_shown = match (step, shown.1) {
            (Step::Check, _) => true,
            (Step::Put(number), Expect::At(at)) if at.get() == revision => shown.0 == Some(number),
            (_, Expect::At(at)) => at.get() > revision,
            (Step::Delete, _) => true,
            // Deleted by another client meanwhile.
            (Step::Put(_), _) => self.store.revision().await.unwrap().get() > revision,
        };
        assert!(is_shown, "{step:?} of {name} was done at {revision}, the store at {reached} shows {shown:?}");
    }
}

/// Kills leaders of etcd, suspends one, and cuts the connections of the third process in the middle of answers.
async fn inject_faults(etcd: &mut Etcd, proxies: &[Proxy]) {
    let pause = Duration::from_millis(600);
    let cut = |fault| {
        for proxy in proxies {
            proxy.fault(fault);
        }
    };
    for round in 0..KILLS {
        let killed = etcd.kill_leader().await;
        etcd.wait_healthy(DEADLINE).await;
        sleep(pause).await;
        etcd.member(killed).restart();
        etcd.wait_ready(DEADLINE).await;
        // After each cut the watch waits longer before it opens again, so there are only a few cuts.
        for limit in [40, 400, 1500] {
            cut(Fault::CutAfter(limit + 100 * round as u64));
            sleep(Duration::from_millis(100)).await;
            cut(Fault::None);
            sleep(pause / 2).await;
        }
        sleep(pause).await;
    }
    let leader = etcd.leader().await;
    etcd.member(leader).suspend();
    etcd.wait_healthy(DEADLINE).await;
    sleep(pause).await;
    etcd.member(leader).resume();
    etcd.wait_ready(DEADLINE).await;
    sleep(pause).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_changes_are_linearizable_while_etcd_fails() {
    let mut etcd = Etcd::start_with(EtcdOptions { members: 3, fsync: true, ..EtcdOptions::default() }).await;
    let mut proxies = Vec::new();
    for endpoint in etcd.endpoints() {
        proxies.push(Proxy::start(endpoint.parse().unwrap()).await);
    }
    let proxy_addresses: Vec<_> = proxies.iter().map(|proxy| proxy.addr.to_string()).collect();
    let processes = [
        Process::join(&etcd.url()).await,
        Process::join(&etcd.url()).await,
        Process::join(&format!("etcd://{}", proxy_addresses.join(","))).await,
    ];
    let shared = SharedState { began: Instant::now(), numbers: AtomicU64::new(1), is_over: AtomicBool::new(false) };
    let shared = Arc::new(shared);
    let mut clients = JoinSet::new();
    for number in 0..CLIENTS_PER_PROCESS * 3 {
        clients.spawn(Client::new(number, &shared, &processes[number as usize % 3]).run());
    }
    inject_faults(&mut etcd, &proxies).await;
    shared.is_over.store(true, Ordering::Relaxed);
    let mut history = History::default();
    for part in clients.join_all().await {
        history.join(part);
    }
    let done = history.count(|outcome| matches!(outcome, Outcome::Done(_)));
    let (refused, unknown) =
        (history.count(|outcome| *outcome == Outcome::Refused), history.count(|outcome| *outcome == Outcome::Unknown));
    eprintln!("{done} done, {refused} refused, {unknown} unknown in {:?}", shared.began.elapsed());
    assert!(done > 100 && refused > 20 && unknown > 0, "the test made too few calls");
    tokio::task::spawn_blocking(move || (0..KEYS).for_each(|key| history.assert_linearizable(key))).await.unwrap();
    // All processes have the same records in the end.
    for process in &processes {
        process.reaches(&processes[0]).await;
    }
    for at in 0..KEYS {
        let shown = read(&processes[0].store, &key(&at.to_string())).await;
        for process in &processes[1..] {
            assert_eq!(read(&process.store, &key(&at.to_string())).await, shown, "of record {at}");
        }
    }
}
