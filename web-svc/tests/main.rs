//! All tests of the web service. They are one program, because each further one compiles the same clients again.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]
#![allow(clippy::case_sensitive_file_extension_comparisons, reason = "the service writes its names in lower case")]
#![allow(clippy::cast_precision_loss, reason = "frame numbers and times are small")]
#![cfg_attr(not(feature = "system-tests"), allow(dead_code, reason = "the system tests use more of the helpers"))]

mod api;
mod support;
#[cfg(feature = "system-tests")]
mod system;
mod unit;

use std::time::Duration;

/// Time limit for a command, or for a short clip to become ready, on a busy machine.
const READY_DEADLINE: Duration = Duration::from_secs(240);
/// Time limit for the services to react to an event, to clean up or to move content.
const SETTLE_DEADLINE: Duration = Duration::from_secs(120);
const MIB: u32 = 1024 * 1024;
/// Arguments for a service that encodes nothing. Uploads end with a queued video.
const NO_ENCODING: &[&str] = &["--transcode-slots", "0"];
