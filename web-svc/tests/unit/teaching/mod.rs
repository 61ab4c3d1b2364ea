//! Unit tests of `teaching`.

mod attendance_record;
mod counters;
mod grades;
mod lti_members;
mod periods;
mod scores_column;
mod watched;
