//! The metadata of an installation.
//!
//! [`records`] defines the records. The [`journal`] is the only way to change them. The [`store`] is a local database
//! that answers all queries. [`membership`] tells which processes are alive and which one leads. [`audience`] has the rule
//! of who may watch.

mod api_errors;
pub mod audience;
pub mod journal;
pub mod membership;
pub mod records;
pub mod store;
