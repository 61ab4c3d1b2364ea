//! The names of storage nodes, which signatures have to contain.
//!
//! A node gets a new name at each start, and tells it when it refuses a request. So a recorded request is worthless for
//! other nodes, and for the same one after a restart.

use std::{
    collections::HashMap,
    sync::{Arc, PoisonError, RwLock},
};

use http::HeaderMap;
use triton_api::secret::RECEIVER_HEADER;
use uuid::Uuid;

/// The known names by `host:port`. Clones share them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Receivers(Arc<RwLock<HashMap<String, Uuid>>>);

impl Receivers {
    /// The name of a node, if it has told one.
    pub(crate) fn of(&self, authority: &str) -> Option<Uuid> {
        self.0.read().unwrap_or_else(PoisonError::into_inner).get(authority).copied()
    }

    /// Remembers the name in a refusal, and returns it.
    pub(crate) fn learn(&self, authority: &str, refusal: &HeaderMap) -> Option<Uuid> {
        let receiver = refusal.get(RECEIVER_HEADER)?.to_str().ok()?.parse().ok()?;
        self.0.write().unwrap_or_else(PoisonError::into_inner).insert(authority.to_owned(), receiver);
        Some(receiver)
    }
}
