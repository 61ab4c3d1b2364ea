//! Tests the cluster control with real storage nodes in this process and a real database.
#![allow(clippy::unwrap_used, reason = "a test stops at the first surprise")]

mod degraded_followers;
mod failures;
mod forced_removals;
mod full_disks;
mod http;
mod moving_content;
mod node_requests;
mod nodes;
mod old_snapshots;
mod repairs;
mod replaced_nodes;
mod resumed_migration;
mod reversal;
mod test_cluster;
mod unreferenced_blobs;
