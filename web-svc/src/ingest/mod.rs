//! The layer that brings media in, and processes them.

pub mod jobs;
pub mod live;
pub mod speech;
pub(crate) mod state;
pub mod uploads;

pub use self::state::Ingest;
