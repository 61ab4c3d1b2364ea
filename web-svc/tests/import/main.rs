//! `tritonctl import`, `collection` and `video` against a real web service.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod archives;
#[allow(dead_code, reason = "the tests of accounts need more of it")]
#[path = "../accounts/callers.rs"]
mod callers;
mod editing_commands;
mod library_commands;
mod other_formats;
mod repetition;
mod shell;
mod takeout;

use std::time::Duration;

/// Time limit for a command, or for a short clip to become ready, on a busy machine.
const READY_DEADLINE: Duration = Duration::from_secs(240);
