//! The layer that keeps an installation running.

pub mod backup;
pub(crate) mod closing;
pub mod experience;
pub mod https;
pub mod machines;
mod plain_document;
pub(crate) mod state;
pub mod transfer;
pub(crate) mod upkeep;

pub use self::state::Operations;
