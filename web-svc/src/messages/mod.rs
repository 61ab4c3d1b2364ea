//! The layer that tells people and programs what has happened.

pub mod mail;
pub(crate) mod notices;
pub(crate) mod outbox;
pub(crate) mod state;
pub mod webhooks;

pub use self::state::Messages;
