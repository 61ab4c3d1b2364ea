//! The layer that keeps an installation running.

mod backup;
pub(crate) mod experience;
pub(crate) mod https;
pub(crate) mod machines;
pub(crate) mod transfer;
pub(crate) mod upkeep;
