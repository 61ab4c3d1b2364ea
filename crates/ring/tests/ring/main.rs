//! Tests the ring client with real storage nodes that are killed, stopped, disconnected, slow or damaged, and with
//! S3 servers.
#![expect(clippy::unwrap_used, unreachable_pub, reason = "a test binary has no outside")]

mod blob_contract;
mod deletes;
mod hot_reads;
mod idle_connections;
mod layouts;
mod reads;
mod ring_fixture;
mod s3_faults;
mod s3_mock;
mod slow;
mod two_machines;
mod writes;

use std::time::Duration;

/// The maximum duration of an operation that waits for no faulty node. It is far below the timeout of a single request,
/// and far above the needs of a busy machine.
const UNDELAYED_MAX: Duration = Duration::from_secs(5);
