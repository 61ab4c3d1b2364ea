//! Hands out the data of a person, and removes a person together with their videos.

pub(crate) mod export;
pub(crate) mod handover;
pub(crate) mod removal;
pub(crate) mod routes;
pub(crate) mod year_end;
