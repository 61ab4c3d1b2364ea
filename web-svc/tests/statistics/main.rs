//! Statistics and attendance with real processes: from the reports of players to figures, files and backups.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

mod attendance;
#[allow(dead_code, reason = "the tests of accounts need more of it")]
#[path = "../accounts/callers.rs"]
mod callers;
#[allow(dead_code, reason = "the tests of backups need more of it")]
#[path = "../backup/commands.rs"]
mod commands;
mod counting;
mod course;
mod kept_figures;
mod two_services;

use std::time::Duration;

/// Time limit for a command, a batch, or a short clip to become ready, on a busy machine.
const DEADLINE: Duration = Duration::from_secs(240);
const READY_DEADLINE: Duration = DEADLINE;
