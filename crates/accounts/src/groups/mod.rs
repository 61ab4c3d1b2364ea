//! Finds, checks and renames groups.
//!
//! People and shares refer to a group by its name. A group without members has a record of its own, or only
//! shares. In the second case, its name is free, and other spellings do not lead to it.

pub(crate) mod group_references;
