//! Shares the memory for parts of uploads fairly between clients.

use std::{
    collections::{HashMap, VecDeque},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use tokio::{
    sync::oneshot,
    time::{Instant, timeout_at},
};
use triton_http::{ClientAddress, server::layers::BODY_IDLE_TIMEOUT};
use triton_records::PART_BYTES;

use super::{UploadError, receive_body::SENDER_IDLE_MAX};

/// The memory for parts of all uploads is this fraction of the total (1/8), but at least `PARTS_MIN` parts.
const MEMORY_SHARE: u64 = 8;
const PARTS_MIN: u64 = 16;
/// The longest wait of an upload for memory. It is longer than [`SENDER_IDLE_MAX`], after which idle senders lose their
/// memory. It is shorter than the HTTP layer's body timeout, which may run although the bytes have arrived.
pub(super) const PERMIT_TIMEOUT: Duration = Duration::from_secs(28);
const _: () = assert!(
    SENDER_IDLE_MAX.as_secs() < PERMIT_TIMEOUT.as_secs() && PERMIT_TIMEOUT.as_secs() < BODY_IDLE_TIMEOUT.as_secs(),
    "a waiting upload must get its answer before the body times out"
);
/// The minimum speed of an upload while others wait: it fills a part within two minutes.
const FILL_BYTES_PER_SECOND_MIN: u64 = PART_BYTES / 120;
/// An upload keeps a permit for at least this time, which also shows how fast it fills its part.
pub(super) const PERMIT_TIME_MIN: Duration = Duration::from_secs(10);

/// The memory for parts of all uploads in this process, as seen by one client. Cloning is cheap.
#[derive(Debug, Clone)]
pub(super) struct PartMemory {
    client: ClientAddress,
    permits: Arc<Permits>,
}

#[derive(Debug)]
struct Permits(Mutex<State>);

#[derive(Debug)]
struct State {
    free: usize,
    /// The number of permits by client.
    held: HashMap<ClientAddress, usize>,
    /// Waiting uploads in the order of their arrival.
    waiting: VecDeque<Waiting>,
    /// The number of permits that must be released, but are not yet.
    reclaimed: usize,
}

#[derive(Debug)]
struct Waiting {
    client: ClientAddress,
    grant: oneshot::Sender<PartPermit>,
}

/// A permit to keep one part in memory.
#[derive(Debug)]
pub(super) struct PartPermit {
    client: ClientAddress,
    permits: Arc<Permits>,
    since: Instant,
    is_reclaimed: bool,
}

impl PartPermit {
    /// Returns true if the upload must release this permit for a waiting one. This happens if its part fills too
    /// slowly, or if its client has more permits than the waiting one. Each waiting upload reclaims one permit.
    pub(super) fn must_release(&mut self, filled_bytes: usize) -> bool {
        let held_for = self.since.elapsed();
        if self.is_reclaimed || held_for <= PERMIT_TIME_MIN {
            return self.is_reclaimed;
        }
        let is_slow = (filled_bytes as u64) < held_for.as_secs() * FILL_BYTES_PER_SECOND_MIN;
        let mut state = self.permits.state();
        state.remove_dropped();
        let (own, fewest) =
            (state.held_by(self.client), state.waiting.iter().map(|one| state.held_by(one.client)).min());
        let has_more = fewest.is_some_and(|fewest| own > fewest + 1);
        if state.reclaimed < state.waiting.len() && (is_slow || has_more) {
            state.reclaimed += 1;
            self.is_reclaimed = true;
        }
        self.is_reclaimed
    }
}

impl Drop for PartPermit {
    fn drop(&mut self) {
        let mut state = self.permits.state();
        state.free += 1;
        state.reclaimed -= usize::from(self.is_reclaimed);
        if let Some(held) = state.held.get_mut(&self.client) {
            *held -= 1;
            if *held == 0 {
                state.held.remove(&self.client);
            }
        }
        let refused = self.permits.grant(&mut state);
        // Dropping them takes the lock again.
        drop(state);
        drop(refused);
    }
}

impl State {
    fn held_by(&self, client: ClientAddress) -> usize {
        self.held.get(&client).copied().unwrap_or_default()
    }

    /// Removes uploads that were dropped while they waited.
    fn remove_dropped(&mut self) {
        self.waiting.retain(|one| !one.grant.is_closed());
    }

    /// Removes and returns the next upload to get a permit: one of the client with the fewest permits.
    fn take_next(&mut self) -> Option<Waiting> {
        self.remove_dropped();
        let fewest =
            (0..self.waiting.len()).min_by_key(|at| self.waiting.get(*at).map(|one| self.held_by(one.client)))?;
        self.waiting.remove(fewest)
    }
}

impl Permits {
    fn state(&self) -> MutexGuard<'_, State> {
        // No code that holds the lock can panic.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Creates a permit from a free slot.
    fn new_permit(self: &Arc<Self>, state: &mut State, client: ClientAddress) -> PartPermit {
        state.free -= 1;
        *state.held.entry(client).or_default() += 1;
        PartPermit { client, permits: Arc::clone(self), since: Instant::now(), is_reclaimed: false }
    }

    /// Gives free permits to waiting uploads. Returns the permits of uploads that were dropped at this moment.
    #[must_use]
    fn grant(self: &Arc<Self>, state: &mut State) -> Vec<PartPermit> {
        let mut refused = Vec::new();
        while state.free > 0
            && let Some(Waiting { client, grant }) = state.take_next()
        {
            refused.extend(grant.send(self.new_permit(state, client)).err());
        }
        refused
    }
}

impl PartMemory {
    /// Creates the permits for a process with this much memory.
    pub(super) fn for_process(memory_bytes: u64) -> Self {
        Self::for_parts((memory_bytes / MEMORY_SHARE / PART_BYTES).max(PARTS_MIN))
    }

    pub(super) fn for_parts(parts: u64) -> Self {
        let free = usize::try_from(parts).unwrap_or(usize::MAX);
        let state = State { free, held: HashMap::new(), waiting: VecDeque::new(), reclaimed: 0 };
        Self { client: ClientAddress::UNKNOWN, permits: Arc::new(Permits(Mutex::new(state))) }
    }

    /// The same memory, as seen by this client.
    pub(super) fn for_client(&self, client: ClientAddress) -> Self {
        Self { client: client.network(), permits: Arc::clone(&self.permits) }
    }

    /// Waits for a permit. An upload that has one can fill its part and send it without waiting for others.
    ///
    /// # Cancel safety
    /// Dropping the future loses no permit.
    pub(super) async fn acquire(&self, deadline: Instant) -> Result<PartPermit, UploadError> {
        let granted = {
            let mut state = self.permits.state();
            if state.free > 0 {
                return Ok(self.permits.new_permit(&mut state, self.client));
            }
            let (grant, granted) = oneshot::channel();
            state.waiting.push_back(Waiting { client: self.client, grant });
            granted
        };
        match timeout_at(deadline, granted).await {
            Ok(Ok(permit)) => Ok(permit),
            _ => Err(UploadError::TooManyUploads),
        }
    }

    /// The number of free permits.
    #[cfg(test)]
    pub(super) fn available(&self) -> usize {
        self.permits.state().free
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures_util::poll;

    use super::*;

    fn client(number: u8) -> ClientAddress {
        ClientAddress::new([203, 0, 113, number].into())
    }

    async fn take(memory: &PartMemory) -> PartPermit {
        memory.acquire(Instant::now()).await.unwrap()
    }

    fn wait(memory: &PartMemory) -> impl Future<Output = Result<PartPermit, UploadError>> {
        memory.acquire(Instant::now() + PERMIT_TIMEOUT)
    }

    #[test]
    fn part_memory_is_a_fraction_of_the_process_memory() {
        let parts = |gib: u64| PartMemory::for_process(gib << 30).available();
        assert_eq!([parts(0), parts(1), parts(8)], [16, 16, 128]);
    }

    #[tokio::test(start_paused = true)]
    async fn one_slow_upload_releases_its_permit_for_each_waiting_one() {
        let memory = PartMemory::for_parts(2);
        let [mut slow, mut other] = [take(&memory).await, take(&memory).await];
        tokio::time::advance(PERMIT_TIME_MIN + Duration::from_secs(1)).await;
        assert!(!slow.must_release(0), "nobody waits");
        let mut waits = pin!(wait(&memory));
        assert!(poll!(waits.as_mut()).is_pending());
        assert!(!slow.must_release(1 << 20), "it fills fast enough");
        assert!(slow.must_release(0) && slow.must_release(0) && !other.must_release(0));
        drop(slow);
        let mut next = waits.await.unwrap();
        let mut waits = pin!(wait(&memory));
        assert!(poll!(waits.as_mut()).is_pending());
        assert!(!next.must_release(0), "the next one has time of its own");
        assert!(other.must_release(0));
        drop((next, other));
        drop(waits.await.unwrap());
        let state = memory.permits.state();
        assert_eq!((state.free, state.waiting.len(), state.reclaimed, state.held.len()), (2, 0, 0, 0));
    }

    #[tokio::test(start_paused = true)]
    async fn client_with_many_permits_releases_some_and_others_are_served_first() {
        let memory = PartMemory::for_parts(4);
        let (many, few) = (memory.for_client(client(1)), memory.for_client(client(2)));
        let mut held = [take(&many).await, take(&many).await, take(&many).await, take(&many).await];
        tokio::time::advance(PERMIT_TIME_MIN + Duration::from_secs(1)).await;
        let fast = usize::try_from(PART_BYTES).unwrap() - 1;
        let [mut more, mut first, mut second] = [pin!(wait(&many)), pin!(wait(&few)), pin!(wait(&few))];
        assert!(poll!(more.as_mut()).is_pending());
        assert!(!held[0].must_release(fast), "it waits for itself");
        assert!(poll!(first.as_mut()).is_pending() && poll!(second.as_mut()).is_pending());
        assert!(held[0].must_release(fast));
        let [one, two, mut three, four] = held;
        drop(one);
        let _first = first.await.unwrap();
        drop(two);
        let _second = second.await.unwrap();
        assert!(poll!(more.as_mut()).is_pending());
        assert!(!three.must_release(fast), "both have the same now");
        drop((three, four));
        more.await.unwrap();
    }

    #[tokio::test]
    async fn permit_for_a_dropped_upload_is_available_again() {
        let memory = PartMemory::for_parts(1);
        let held = take(&memory).await;
        let mut waits = Box::pin(wait(&memory));
        assert!(poll!(waits.as_mut()).is_pending());
        drop(held);
        assert_eq!(memory.available(), 0);
        drop(waits);
        assert_eq!(memory.available(), 1);
    }
}
