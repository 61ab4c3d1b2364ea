//! The state that every layer has.
//!
//! Each higher layer adds its own parts, and dereferences to the state of the layer below. So code can reach downwards only.

use std::{ops::Deref, path::PathBuf, sync::Arc};

use jiff::Timestamp;
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use triton_accounts::Accounts;
use triton_http::{Clock, PublicUrl};
use triton_metadata::{
    journal::Journal,
    membership::Membership,
    store::{Store, StoreError},
};
use triton_records::ConfirmedTime;
use triton_ring::Ring;

use super::{http::admission::Admission, running_time::RunningTimeCounter, watermark::Gate};

/// A pointer to the parts of a layer, because each middleware clones the state for each request.
#[derive(Clone)]
pub struct Shared<Parts>(Arc<Parts>);

impl<Parts> Shared<Parts> {
    pub(crate) fn new(parts: Parts) -> Self {
        Self(Arc::new(parts))
    }
}

impl<Parts> Deref for Shared<Parts> {
    type Target = Parts;

    fn deref(&self) -> &Parts {
        &self.0
    }
}

pub type Base = Shared<BaseParts>;

#[derive(Clone)]
pub struct BaseParts {
    /// Reads metadata.
    pub(crate) store: Store,
    /// Writes metadata.
    pub(crate) journal: Arc<dyn Journal>,
    /// Knows who may do what.
    pub(crate) accounts: Accounts,
    /// The live processes of the cluster, and their leader.
    pub(crate) membership: Membership,
    /// Stores and reads blobs.
    pub(crate) ring: Ring,
    /// Lets new viewers wait during an overload.
    pub(crate) admission: Admission,
    /// Keeps people out after a restore.
    pub(crate) gate: Gate,
    /// A unique id of this process. It is never reused.
    pub(crate) process_id: Arc<str>,
    /// The directory for temporary files.
    pub(crate) work_dir: Arc<PathBuf>,
    /// The public URL of this installation, if it is configured.
    pub(crate) public_url: Option<Arc<PublicUrl>>,
    /// Confirms the date for permanent deletions.
    pub(crate) running_time: RunningTimeCounter,
    /// Work that continues when its client disconnects, such as storing received bytes and examining files.
    pub(crate) tasks: TaskTracker,
    /// Stops all tasks that would otherwise run forever.
    pub(crate) shutdown: CancellationToken,
    /// Follows `shutdown` after the last request. It stops the work that running requests need.
    pub(crate) requests_ended: CancellationToken,
}

impl BaseParts {
    /// The clock of this service.
    pub(crate) fn clock(&self) -> &Clock {
        self.store.clock()
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.store.now()
    }

    /// The time by which the leader deletes for good. A wrong clock does not advance it.
    pub(crate) async fn confirmed_time(&self) -> Result<ConfirmedTime, StoreError> {
        Box::pin(self.running_time.confirm(&self.store, &*self.journal)).await
    }
}
