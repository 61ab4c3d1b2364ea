//! The records of jobs and of their results.

pub(crate) mod job_kind;
pub(crate) mod job_record;
pub(crate) mod job_result;
pub(crate) mod queue_place;
pub(crate) mod timeline_record;
mod timeline_steps;
#[cfg(test)]
mod timeline_tests;
pub(crate) mod track_record;
