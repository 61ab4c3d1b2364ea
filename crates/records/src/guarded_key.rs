//! The keys of the records that have an audience.

use std::ops::Deref;

use crate::RecordKey;

/// The key of a video or a collection. It serves for reading like any key, but a plain put does not accept it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GuardedKey(pub(crate) RecordKey);

impl Deref for GuardedKey {
    type Target = RecordKey;

    fn deref(&self) -> &RecordKey {
        &self.0
    }
}

impl From<GuardedKey> for RecordKey {
    fn from(key: GuardedKey) -> Self {
        key.0
    }
}
