//! Broadcasts with real processes.

mod faults;
