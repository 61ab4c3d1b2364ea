//! The layer of classes and courses: comments, attendance, learning platforms, and people who leave.

pub(crate) mod comments;
pub mod lti;
pub(crate) mod moderation;
pub(crate) mod people;
pub(crate) mod state;
pub mod statistics;

pub use self::state::Teaching;
