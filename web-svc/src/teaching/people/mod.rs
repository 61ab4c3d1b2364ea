//! People who leave or move on: handovers, the end of a year, and the export and removal of personal data.

mod export;
pub(crate) mod handover;
mod removal;
pub(crate) mod routes;
pub(crate) mod task_marks;
pub(crate) mod tasks;
mod year_end;
