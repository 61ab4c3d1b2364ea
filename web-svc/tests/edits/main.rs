//! Cuts and replaced files, with real processes and videos whose frames show their numbers.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]
#![allow(clippy::cast_precision_loss, reason = "frame numbers and times are small")]

#[allow(dead_code, reason = "the tests of accounts need more of it")]
#[path = "../accounts/callers.rs"]
mod callers;
mod edited_video;
mod exact_cuts;
#[allow(dead_code, reason = "the tests of the pipeline need more of it")]
#[path = "../../../crates/media/tests/media/fixture.rs"]
mod fixture;
mod hidden_parts;
mod replaced_files;

use std::time::Duration;

/// Time limit for a short clip to become ready on a busy machine.
const READY_DEADLINE: Duration = Duration::from_secs(240);
