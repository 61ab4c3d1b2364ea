//! The API for many people at once.

pub(crate) mod cell_text;
pub(crate) mod group_references;
mod import_note;
mod import_plan;
pub(super) mod import_routes;
mod links_file;
pub(crate) mod password_link_routes;
mod people_file;
mod row_problem;
pub(super) mod selection_routes;
