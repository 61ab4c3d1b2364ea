//! The notices under the bell, and in mails.
//!
//! The change that causes notices commits one record, which names audiences and not people (`base::events`). Everything else happens
//! when somebody asks (`reading`): their rights decide what they see, and equal notices become one. So a video for 100,000 people
//! costs one record, and a lost right takes its notices with it.

pub(crate) mod mailer;
pub(crate) mod reading;
pub(crate) mod routes;
mod texts;
pub(crate) mod warnings;
