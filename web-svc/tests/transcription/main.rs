//! Automatic captions with the real engine and the model `tiny`.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[expect(dead_code, reason = "the tests of backups need more of it")]
#[path = "../backup/commands.rs"]
mod commands;
mod disturbances;
mod lifecycle;
mod speaking;

use std::time::Duration;

/// Time limit for a short clip to become ready, or to be transcribed, on a busy machine.
const DEADLINE: Duration = Duration::from_secs(400);
