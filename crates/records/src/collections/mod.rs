//! The records of collections, and of the courses and loans that belong to them.

pub(crate) mod assignment_record;
pub(crate) mod collection_record;
pub(crate) mod course_record;
pub(crate) mod loan_record;
