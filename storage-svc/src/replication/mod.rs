//! Work between nodes: copying partitions, releasing them, and learning the deletes that this node missed.

mod batch_format;
mod batch_receiver;
pub(crate) mod batch_sender;
pub(crate) mod contacts;
pub(crate) mod presence;
pub(crate) mod pull;
pub(crate) mod reconcile;
pub(crate) mod release;
