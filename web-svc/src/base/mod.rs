//! The lowest layer: helpers that know no feature.

pub mod catalogue;
pub(crate) mod events;
pub mod http;
pub(crate) mod running_time;
pub(crate) mod state;
pub mod watermark;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use self::state::Base;

/// Locks a value that is consistent between any two statements, and so also after a panic.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
