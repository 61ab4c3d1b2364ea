//! The client of a storage node.

mod first_contact;
pub(crate) mod node_secrets;
pub(crate) mod node_tls;
pub(crate) mod receivers;
pub(crate) mod storage_client;
