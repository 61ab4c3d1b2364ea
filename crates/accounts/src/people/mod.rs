//! Creates, changes and removes people.

pub(crate) mod end_access;
pub(crate) mod names;
pub(crate) mod removal;
pub(crate) mod spreadsheets;
pub(crate) mod users;
