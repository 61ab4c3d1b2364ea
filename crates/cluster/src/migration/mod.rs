//! Migrations from one layout to the next: their records, the copying of partitions, and the commit.
//!
//! During a migration, writes go to the new replicas, and reads try those of both epochs. The record has the progress
//! of each pull, so a new leader continues in the middle of a partition.
//!
//! A partition waits if it would fill the disk of a new replica. The migration continues by itself once there is room.

pub(crate) mod backoff;
pub mod control;
pub(crate) mod copy_rate;
pub mod cursor;
pub(crate) mod fence;
pub(crate) mod migration_progress;
mod migration_record;
pub(crate) mod migrator;
pub(crate) mod partition_client;
pub mod partition_set;
pub(crate) mod round_plan;
pub mod transitions;

pub use self::migration_record::{ERRORS_MAX, FinishedMigration, MigrationPhase, MigrationRecord};
