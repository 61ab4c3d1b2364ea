//! The leader's work that keeps the storage and the metadata small.

pub(crate) mod janitor;
pub(crate) mod packing;
