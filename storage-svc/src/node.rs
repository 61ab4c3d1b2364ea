//! The state that all handlers of a node share.

use std::{ops::Deref, sync::Arc, time::Duration};

use tokio::sync::{Mutex, Notify, OwnedSemaphorePermit, Semaphore};
use triton_api::{ProblemType, rest::layout::LayoutNode};
use triton_client::{Caller, NodeClient};
use triton_http::{ApiError, rate_limit::RateLimit};

use crate::{
    maintenance::{foreground::Foreground, low_priority::BackgroundRuntime},
    memory_cache::Cache,
    replication::presence::Presence,
    store::Store,
};

/// Maximum number of concurrent writes. Each needs up to two batches of memory.
const WRITES_MAX: usize = 64;
/// Time limit for waiting for a write permit.
const WRITE_PERMIT_TIMEOUT: Duration = Duration::from_secs(10);

/// A running node. Clones share the same node. It is a single pointer, because axum clones it several times per
/// request.
#[derive(Debug, Clone)]
pub(crate) struct Node(Arc<Inner>);

/// The shared state of a node.
#[derive(Debug)]
pub(crate) struct Inner {
    pub(crate) store: Store,
    /// The memory cache, or `None` if it is disabled.
    pub(crate) cache: Option<Arc<Cache>>,
    caller: Caller,
    write_permits: Arc<Semaphore>,
    /// Held while digests are read, so that two requests do not read the same files.
    pub(crate) digest_lock: Arc<Mutex<()>>,
    /// The rate limit for data that this node pulls from others.
    pub(crate) pull_rate_limit: RateLimit,
    /// The threads for background work.
    pub(crate) background: BackgroundRuntime,
    /// Tracks if this node may serve its copies.
    pub(crate) presence: Presence,
    /// Tells that the node has accepted a layout.
    pub(crate) has_new_layout: Notify,
    /// Tracks requests that use the disk.
    pub(crate) foreground: Arc<Foreground>,
    /// The commit from which the program was built.
    pub(crate) commit: Option<&'static str>,
    /// The name that the operator has given to this machine.
    pub(crate) machine: Option<String>,
}

impl Deref for Node {
    type Target = Inner;

    fn deref(&self) -> &Inner {
        &self.0
    }
}

impl Node {
    pub(crate) fn new(
        store: Store,
        cache: Option<Arc<Cache>>,
        caller: Caller,
        pull_rate_limit: RateLimit,
        background: BackgroundRuntime,
        commit: Option<&'static str>,
        machine: Option<String>,
    ) -> Self {
        Self(Arc::new(Inner {
            presence: Presence::new(store.clone()),
            store,
            cache,
            caller,
            write_permits: Arc::new(Semaphore::new(WRITES_MAX)),
            digest_lock: Arc::default(),
            pull_rate_limit,
            background,
            has_new_layout: Notify::new(),
            foreground: Arc::new(Foreground::new()),
            commit,
            machine: machine.filter(|name| !name.is_empty()),
        }))
    }

    /// Waits for a permit to write.
    pub(crate) async fn write_permit(&self) -> Result<OwnedSemaphorePermit, ApiError> {
        match tokio::time::timeout(WRITE_PERMIT_TIMEOUT, Arc::clone(&self.write_permits).acquire_owned()).await {
            Ok(Ok(permit)) => Ok(permit),
            _ => Err(ApiError::new(
                ProblemType::Unavailable,
                "Too many blobs are being written to this node. Retry later.",
            )),
        }
    }

    /// A client of another node for background work.
    pub(crate) fn client(&self, peer: &LayoutNode) -> NodeClient {
        let client = NodeClient::of(&self.caller, peer).in_background();
        client.sent_by(self.store.id(), self.store.uptime_seconds()).with_contact(self.store.contact_with(peer.id))
    }
}
