//! The layer that tells people and programs what has happened.

pub(crate) mod mail;
pub(crate) mod notices;
pub(crate) mod outbox;
pub(crate) mod webhooks;
