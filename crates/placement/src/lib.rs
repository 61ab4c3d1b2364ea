//! Decides where blobs are stored: maps keys to partitions and partitions to nodes, and computes the next layout.
//!
//! Pure: no I/O, no clock, no randomness. The same input gives the same layout on every machine.
//!
//! - [`partition_of`] maps a key to its partition. This mapping never changes.
//! - [`build::first`] and [`build::change`] build the table from partitions to nodes. [`layout`] lists its
//!   properties.
//! - [`domains`] has the rule that a write spans two machines and two zones.
//! - [`verify`] checks a layout that another program has sent.
//! - [`movement()`], [`movement_lower_bound`] and [`balance`] measure the cost and the benefit of a change.

mod assign;
pub mod build;
pub mod domains;
mod error;
mod flow;
mod movement;
mod partition;
mod quota;
#[cfg(test)]
mod test_layouts;
mod verify;

pub use error::PlacementError;
pub use movement::{Movement, PartitionMove, balance, crowded_partitions, movement, movement_lower_bound, quotas};
pub use partition::partition_of;
pub use verify::{digest, verify};
