//! The lowest layer: helpers that know no feature.

pub(crate) mod events;
pub mod http;
