//! The storage nodes: the first layout, their health, and nodes that join, leave and return.

pub(crate) mod adopt;
pub(crate) mod announce;
pub mod first_layout;
pub mod machines;
pub(crate) mod node_health;
pub(crate) mod overview;
pub(crate) mod reachability;
pub mod replacement;
pub(crate) mod replacer;
pub(crate) mod restored_layout;
pub mod survey;
