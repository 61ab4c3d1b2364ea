//! The leader's work that keeps the storage and the metadata small and up to date.

pub(crate) mod deletion_days;
pub(crate) mod file_check;
pub(crate) mod janitor;
pub(crate) mod packing;
pub(crate) mod recording_times;
