//! The lowest layer: helpers that know no feature.

pub mod catalogue;
pub(crate) mod events;
pub mod http;
pub(crate) mod running_time;
