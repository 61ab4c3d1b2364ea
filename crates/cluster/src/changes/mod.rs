//! Changes of the node list: an admin requests them, they are staged, and a plan shows their effect.
//!
//! A request to apply can name the epoch of the plan, and is refused if that has changed. The admin has to accept any
//! loss of content that the plan lists.

pub mod change_plan;
pub(crate) mod loss;
mod machine_request;
pub mod node_request;
pub(crate) mod rejoin;
pub(crate) mod sole_copies;
pub mod staged;
mod tls_check;
