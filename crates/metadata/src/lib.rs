//! The metadata of an installation.
//!
//! [`triton_records`] defines the records. The [`journal`] is the only way to change them. The [`store`] is a local
//! database that answers all queries. [`membership`] tells which processes are alive and which one leads.

mod api_errors;
pub mod journal;
pub mod membership;
pub mod store;
