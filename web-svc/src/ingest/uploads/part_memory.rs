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
pub const PERMIT_TIMEOUT: Duration = Duration::from_secs(28);
const _: () = assert!(
    SENDER_IDLE_MAX.as_secs() < PERMIT_TIMEOUT.as_secs() && PERMIT_TIMEOUT.as_secs() < BODY_IDLE_TIMEOUT.as_secs(),
    "a waiting upload must get its answer before the body times out"
);
/// The minimum speed of an upload while others wait: it fills a part within two minutes.
const FILL_BYTES_PER_SECOND_MIN: u64 = PART_BYTES / 120;
/// An upload keeps a permit for at least this time, which also shows how fast it fills its part.
pub const PERMIT_TIME_MIN: Duration = Duration::from_secs(10);

/// The memory for parts of all uploads in this process, as seen by one client. Cloning is cheap.
#[derive(Debug, Clone)]
pub struct PartMemory {
    client: ClientAddress,
    pub permits: Arc<Permits>,
}

#[derive(Debug)]
pub struct Permits(Mutex<State>);

#[derive(Debug)]
pub struct State {
    pub free: usize,
    /// The number of permits by client.
    pub held: HashMap<ClientAddress, usize>,
    /// Waiting uploads in the order of their arrival.
    pub waiting: VecDeque<Waiting>,
    /// The number of permits that must be released, but are not yet.
    pub reclaimed: usize,
}

#[derive(Debug)]
pub struct Waiting {
    client: ClientAddress,
    grant: oneshot::Sender<PartPermit>,
}

/// A permit to keep one part in memory.
#[derive(Debug)]
pub struct PartPermit {
    client: ClientAddress,
    permits: Arc<Permits>,
    since: Instant,
    is_reclaimed: bool,
}

impl PartPermit {
    /// Returns true if the upload must release this permit for a waiting one. This happens if its part fills too
    /// slowly, or if its client has more permits than the waiting one. Each waiting upload reclaims one permit.
    pub fn must_release(&mut self, filled_bytes: usize) -> bool {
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
    pub fn state(&self) -> MutexGuard<'_, State> {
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
    pub fn for_process(memory_bytes: u64) -> Self {
        Self::for_parts((memory_bytes / MEMORY_SHARE / PART_BYTES).max(PARTS_MIN))
    }

    pub fn for_parts(parts: u64) -> Self {
        let free = usize::try_from(parts).unwrap_or(usize::MAX);
        let state = State { free, held: HashMap::new(), waiting: VecDeque::new(), reclaimed: 0 };
        Self { client: ClientAddress::UNKNOWN, permits: Arc::new(Permits(Mutex::new(state))) }
    }

    /// The same memory, as seen by this client.
    #[must_use]
    pub fn for_client(&self, client: ClientAddress) -> Self {
        Self { client: client.network(), permits: Arc::clone(&self.permits) }
    }

    /// Waits for a permit. An upload that has one can fill its part and send it without waiting for others.
    ///
    /// # Cancel safety
    /// Dropping the future loses no permit.
    pub async fn acquire(&self, deadline: Instant) -> Result<PartPermit, UploadError> {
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
    pub fn available(&self) -> usize {
        self.permits.state().free
    }
}
