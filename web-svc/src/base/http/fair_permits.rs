//! Limits requests that need memory or disk space until their last byte has arrived.

use std::sync::{Mutex, MutexGuard, PoisonError};

use triton_api::UserId;

/// A limited number of permits. Nobody can have more of them than remain free, so that there are some for others.
/// Requests without an account count as those of one person.
#[derive(Debug)]
pub struct FairPermits {
    max: usize,
    /// The person of each permit.
    held: Mutex<Vec<Option<UserId>>>,
}

/// A permit, which ends when it is dropped.
#[derive(Debug)]
pub struct FairPermit {
    permits: &'static FairPermits,
    person: Option<UserId>,
}

impl FairPermits {
    pub const fn new(max: usize) -> Self {
        Self { max, held: Mutex::new(Vec::new()) }
    }

    /// Takes a permit. `None` if there is none for this person now.
    pub fn try_acquire(&'static self, person: Option<UserId>) -> Option<FairPermit> {
        let mut held = self.held();
        let own = held.iter().filter(|other| **other == person).count();
        let free = self.max - held.len();
        if own >= free {
            return None;
        }
        held.push(person);
        Some(FairPermit { permits: self, person })
    }

    fn held(&self) -> MutexGuard<'_, Vec<Option<UserId>>> {
        // No code that holds the lock can panic.
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for FairPermit {
    fn drop(&mut self) {
        let mut held = self.permits.held();
        if let Some(place) = held.iter().position(|person| *person == self.person) {
            held.swap_remove(place);
        }
    }
}
