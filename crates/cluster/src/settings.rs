//! The cluster's settings, in one place.

use std::{num::NonZeroU64, time::Duration};

/// Settings of the cluster control.
#[derive(Debug, Clone)]
pub struct ClusterSettings {
    /// The wanted number of replicas. It applies to the first layout, and later when the next change is applied.
    pub replicas: u8,
    /// The time that former replicas keep their copies after a commit. Must be longer than a reader uses an old layout.
    pub release_grace: Duration,
    /// The time between two probes of a node.
    pub probe_interval: Duration,
    /// The time between two comparisons of all nodes.
    pub repair_interval: Duration,
    /// The longest wait for the configured nodes at the first start.
    pub bootstrap_timeout: Duration,
    /// A node that is down for longer is replaced; `None` disables this.
    pub replace_after: Option<Duration>,
    /// The minimum time between two replacements or returns of one node.
    pub replace_interval_min: Duration,
    /// An empty node takes the place of the node at its address after this time; `None` disables this.
    pub rejoin_after: Option<Duration>,
    /// The time between two searches for blobs that no metadata refers to.
    pub orphan_interval: Duration,
    /// The minimum age of such a blob before it is moved aside.
    pub orphan_age: Duration,
    /// The time between two comparisons of all videos with the storage, unless its condition changes. `None` turns them off.
    pub file_check_interval: Option<Duration>,
    /// The rate limit for all copies between nodes together, in migrations and repairs; `None` for no limit.
    pub copy_bytes_per_second: Option<NonZeroU64>,
}
