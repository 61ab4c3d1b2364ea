//! Backups, restores and recoveries with real processes, a real etcd and a real S3 server.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[allow(dead_code, reason = "the tests of accounts need more of it")]
#[path = "../accounts/callers.rs"]
mod callers;
mod commands;
mod damage;
mod edited_videos;
mod interruptions;
mod lost_catalog;
mod packed_backups;
mod retention;
mod round_trip;
mod s3_credentials;

use std::time::Duration;

/// Time limit for a command, or for a short clip to become ready, on a busy machine.
const DEADLINE: Duration = Duration::from_secs(240);
const READY_DEADLINE: Duration = DEADLINE;
const MIB: u32 = 1024 * 1024;
/// Arguments for a service whose videos need not play.
const NO_ENCODING: &[&str] = &["--transcode-slots", "0"];
