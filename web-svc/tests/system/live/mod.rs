//! Broadcasts with real processes.

mod faults;
mod gaps;
