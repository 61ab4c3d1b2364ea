//! Creates, changes and removes people.

pub(crate) mod account_requests;
pub(crate) mod end_access;
mod named_records;
pub(crate) mod names;
mod removal;
pub(crate) mod spreadsheets;
mod unchosen_audiences;
pub(crate) mod users;
