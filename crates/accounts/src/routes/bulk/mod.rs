//! The API for many people at once.

pub(super) mod import_routes;
pub(crate) mod password_link_routes;
pub(super) mod selection_routes;
