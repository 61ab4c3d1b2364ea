//! Keeps the connections of a service within their limits. Near a limit, those that have been idle longest give way.

use std::{
    collections::{HashMap, VecDeque},
    sync::{Arc, Mutex, MutexGuard, PoisonError, Weak},
    time::Duration,
};

use jiff::Timestamp;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::connection_limits::{ClientConnections, ConnectionPermit};
use crate::ClientAddress;

/// A sweep looks at all connections. So it closes this fraction of the limit at once, and the next one waits a moment.
const SWEPT_FRACTION: usize = 32;
const SWEEP_PAUSE: Duration = Duration::from_millis(25);
/// The time for which the result of a sweep counts.
const SWEEP_AGE_MAX: Duration = Duration::from_secs(5);
/// The first request of a younger connection is probably on its way, and browsers would not repeat it.
const IDLE_MIN: Duration = Duration::from_millis(250);
/// The time for which a new connection waits for others to close.
const WAIT_MAX: Duration = Duration::from_millis(500);
/// The most connections beyond the limits. A further one closes the oldest.
const SURPLUS_MAX: usize = 1024;

/// The most connections of a service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConnectionLimits {
    pub total: usize,
    pub per_client: usize,
}

/// The connections of a service, on all of its ports. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct OpenConnections {
    limits: ConnectionLimits,
    clients: ClientConnections,
    table: Arc<Mutex<Table>>,
}

/// The connections of one client, or all of them.
type Scope = Option<ClientAddress>;

#[derive(Debug, Default)]
struct Table {
    next_id: u64,
    open: HashMap<u64, Arc<Usage>>,
    sweeps: HashMap<Scope, Sweep>,
    refused_at: Option<Timestamp>,
}

#[derive(Debug)]
struct Sweep {
    at: Instant,
    /// True if running requests filled a third of the limit. Each viewer with an event stream needs two further connections.
    found_few: bool,
}

/// Marks a request whose client could hardly open another connection. It should begin nothing that lasts.
#[derive(Debug, Clone, Copy)]
pub struct FewConnectionsLeft;

/// The use of one connection.
#[derive(Debug)]
pub(super) struct Usage {
    /// `None` for a client without a limit of its own.
    pub(super) client: Option<ClientAddress>,
    /// Asks the connection to close after its running requests.
    pub(super) close: CancellationToken,
    requests: Mutex<Requests>,
}

#[derive(Debug, Clone, Copy)]
struct Requests {
    running: usize,
    /// Those of them that wait for the next segment. They take the place of a viewer's polls, so they are no sign of a shortage.
    waiting: usize,
    has_had_any: bool,
    is_admitted: bool,
    idle_since: Instant,
}

/// Keeps its connection from giving way until it is dropped.
pub(super) struct RunningRequest {
    usage: Arc<Usage>,
    is_waiting: bool,
}

/// Counts as an open connection until it is dropped.
pub(super) struct Admitted {
    table: Arc<Mutex<Table>>,
    id: u64,
    _of_client: ConnectionPermit,
}

impl OpenConnections {
    pub fn new(limits: ConnectionLimits) -> Self {
        Self { limits, clients: ClientConnections::new(limits.per_client), table: Arc::default() }
    }

    pub fn count(&self) -> usize {
        lock(&self.table).open.len()
    }

    /// The time of the last refusal, on the clock of the system.
    pub fn refused_at(&self) -> Option<Timestamp> {
        lock(&self.table).refused_at
    }

    /// Returns `None` if no connection gives way in time.
    pub(super) async fn admit(&self, usage: &Arc<Usage>) -> Option<Admitted> {
        let deadline = Instant::now() + WAIT_MAX;
        loop {
            let admitted = self.try_admit(usage);
            if admitted.is_some() || Instant::now() >= deadline {
                return admitted;
            }
            sleep(SWEEP_PAUSE).await;
        }
    }

    /// Counts a connection towards its client's limit. A request in HTTP/2 counts like one, because it can hold as much memory.
    pub(super) fn count_for(&self, client: Option<ClientAddress>) -> Option<ConnectionPermit> {
        if client.is_some_and(|client| is_near(self.clients.of(client), self.limits.per_client)) {
            lock(&self.table).sweep(client, self.limits.per_client);
        }
        self.clients.count(client)
    }

    pub(super) fn has_few_left(&self, client: Option<ClientAddress>) -> bool {
        let table = lock(&self.table);
        let mut sweeps = [None, client].into_iter().filter_map(|scope| table.sweeps.get(&scope));
        sweeps.any(|sweep| sweep.found_few && sweep.at.elapsed() < SWEEP_AGE_MAX)
    }

    pub(super) fn record_refusal(&self) {
        metrics::counter!("http_connections_refused_total").increment(1);
        lock(&self.table).refused_at = Some(Timestamp::now());
    }

    pub(super) fn try_admit(&self, usage: &Arc<Usage>) -> Option<Admitted> {
        let of_client = self.count_for(usage.client)?;
        let mut table = lock(&self.table);
        if is_near(table.open.len(), self.limits.total) {
            table.sweep(None, self.limits.total);
        }
        if table.open.len() >= self.limits.total {
            return None;
        }
        let id = table.next_id;
        table.next_id += 1;
        let mut requests = lock(&usage.requests);
        requests.is_admitted = true;
        requests.idle_since = Instant::now();
        table.open.insert(id, Arc::clone(usage));
        Some(Admitted { table: Arc::clone(&self.table), id, _of_client: of_client })
    }
}

fn is_near(count: usize, limit: usize) -> bool {
    count + limit / SWEPT_FRACTION >= limit
}

impl Table {
    fn sweep(&mut self, scope: Scope, limit: usize) {
        let now = Instant::now();
        if self.sweeps.get(&scope).is_some_and(|sweep| now - sweep.at < SWEEP_PAUSE) {
            return;
        }
        let mut idle = Vec::new();
        let mut running = 0;
        for usage in self.open.values().filter(|usage| scope.is_none() || usage.client == scope) {
            let requests = *lock(&usage.requests);
            running += requests.running - requests.waiting;
            if requests.running == 0 && now - requests.idle_since >= IDLE_MIN && !usage.close.is_cancelled() {
                idle.push((requests, usage));
            }
        }
        idle.sort_unstable_by_key(|(requests, _)| (requests.has_had_any, requests.idle_since));
        for (_, usage) in idle.iter().take(limit.div_ceil(SWEPT_FRACTION)) {
            usage.close.cancel();
        }
        self.sweeps.retain(|_, sweep| now - sweep.at < SWEEP_AGE_MAX);
        self.sweeps.insert(scope, Sweep { at: now, found_few: running > limit / 3 });
    }
}

/// The connections beyond the limits, oldest first. They wait to be admitted, or for their only request.
#[derive(Default)]
pub(super) struct Surplus(VecDeque<Weak<Usage>>);

impl Surplus {
    /// Returns false if so many wait that this one should be answered at once.
    pub(super) fn add(&mut self, usage: &Arc<Usage>, connections: &OpenConnections) -> bool {
        self.0.retain(|other| other.upgrade().is_some_and(|other| !lock(&other.requests).is_admitted));
        self.0.push_back(Arc::downgrade(usage));
        if self.0.len() > SURPLUS_MAX
            && let Some(oldest) = self.0.pop_front().and_then(|oldest| oldest.upgrade())
        {
            connections.record_refusal();
            oldest.close.cancel();
        }
        self.0.len() <= SURPLUS_MAX / 4
    }
}

impl Usage {
    pub(super) fn new(client: Option<ClientAddress>, stop: &CancellationToken) -> Arc<Self> {
        let requests =
            Requests { running: 0, waiting: 0, has_had_any: false, is_admitted: false, idle_since: Instant::now() };
        Arc::new(Self { client, close: stop.child_token(), requests: Mutex::new(requests) })
    }

    pub(super) fn begin_request(self: &Arc<Self>) -> RunningRequest {
        let mut requests = lock(&self.requests);
        requests.running += 1;
        requests.has_had_any = true;
        RunningRequest { usage: Arc::clone(self), is_waiting: false }
    }

    pub(super) fn has_had_request(&self) -> bool {
        lock(&self.requests).has_had_any
    }
}

impl RunningRequest {
    pub(super) async fn while_waiting(&mut self, wait: impl Future<Output = ()>) {
        self.set_waiting(true);
        wait.await;
        self.set_waiting(false);
    }

    fn set_waiting(&mut self, is_waiting: bool) {
        let mut requests = lock(&self.usage.requests);
        requests.waiting = requests.waiting + usize::from(is_waiting) - usize::from(self.is_waiting);
        self.is_waiting = is_waiting;
    }
}

impl Drop for RunningRequest {
    fn drop(&mut self) {
        let mut requests = lock(&self.usage.requests);
        requests.waiting -= usize::from(self.is_waiting);
        requests.running -= 1;
        requests.idle_since = Instant::now();
    }
}

impl Drop for Admitted {
    fn drop(&mut self) {
        lock(&self.table).open.remove(&self.id);
    }
}

/// Every statement leaves the values consistent, so a panic while a lock is held does not matter.
fn lock<T>(value: &Mutex<T>) -> MutexGuard<'_, T> {
    value.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMITS: ConnectionLimits = ConnectionLimits { total: 10, per_client: 2 };

    /// Opens a connection that closes when it is asked to.
    async fn connect(connections: &OpenConnections, host: u8) -> Option<Arc<Usage>> {
        sleep(Duration::from_secs(1)).await;
        let usage = Usage::new(Some(ClientAddress::new([203, 0, 113, host].into())), &CancellationToken::new());
        let admitted = connections.admit(&usage).await?;
        let closed = usage.close.clone().cancelled_owned();
        tokio::spawn(async move {
            closed.await;
            drop(admitted);
        });
        Some(usage)
    }

    #[tokio::test(start_paused = true)]
    async fn client_at_its_limit_loses_only_its_own_longest_idle_connection() {
        let connections = OpenConnections::new(LIMITS);
        let mut closed = Vec::new();
        for host in [1, 2, 2, 2] {
            closed.push(connect(&connections, host).await.unwrap().close.clone());
        }
        assert_eq!(closed.iter().map(CancellationToken::is_cancelled).collect::<Vec<_>>(), [false, true, false, false]);
    }

    #[tokio::test(start_paused = true)]
    async fn busy_client_does_not_affect_others() {
        let connections = OpenConnections::new(LIMITS);
        let busy = connect(&connections, 1).await.unwrap();
        let _requests = [busy.begin_request(), connect(&connections, 1).await.unwrap().begin_request()];
        assert!(connect(&connections, 1).await.is_none());
        let other = connect(&connections, 2).await.unwrap();
        assert_eq!([busy, other].map(|usage| connections.has_few_left(usage.client)), [true, false]);
    }
}
