//! The result of an attempt to deliver a message of the outbox.

use triton_metadata::journal::Change;

/// The result of one attempt.
pub(crate) struct Attempt {
    pub(crate) outcome: Outcome,
    /// Committed together with the outcome. It must have no conditions.
    pub(crate) change: Change,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    Delivered,
    /// The receiver has refused it for good, or it is no longer wanted.
    Dropped,
    /// It is tried again.
    Failed,
    /// The receiver has failed before it heard of the message. So the message keeps its place in the queue.
    NotTried,
    /// Its content is not known yet. It is tried again in a minute, and that is no failure.
    Postponed,
}

impl From<Outcome> for Attempt {
    fn from(outcome: Outcome) -> Self {
        Self { outcome, change: Change::new() }
    }
}
