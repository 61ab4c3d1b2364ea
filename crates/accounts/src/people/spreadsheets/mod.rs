//! Reads and writes the files with which administrators import people.

pub(crate) mod import_note;
pub(crate) mod import_plan;
pub(crate) mod links_file;
pub(crate) mod people_file;
pub(crate) mod row_problem;
