//! The REST types of the cluster: nodes, workers, the leader.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::{
    Epoch, NodeId, NodeUrl,
    rest::{
        feature::Feature,
        layout::NodeState,
        rebalance::RebalancePhase,
        storage::{DiskState, Scrub},
    },
};

/// Paths of the cluster API.
pub mod route {
    /// An overview of the cluster.
    pub const CLUSTER: &str = "/api/v1/admin/cluster";
    /// List nodes, or stage a new one.
    pub const NODES: &str = "/api/v1/admin/nodes";
    /// Stage the removal of a node, or a new weight, zone or TLS setting.
    pub const NODE: &str = "/api/v1/admin/nodes/{node_id}";
    /// Stage the draining of a node.
    pub const DRAIN: &str = "/api/v1/admin/nodes/{node_id}/drain";
    /// Stage the removal of all nodes on the machine of a node.
    pub const MACHINE: &str = "/api/v1/admin/nodes/{node_id}/machine";
    /// Stage the draining of all nodes on the machine of a node.
    pub const MACHINE_DRAIN: &str = "/api/v1/admin/nodes/{node_id}/machine/drain";
    /// The state of the rebalance.
    pub const REBALANCE: &str = "/api/v1/admin/rebalance";
    /// The effect of applying the staged changes.
    pub const REBALANCE_PLAN: &str = "/api/v1/admin/rebalance/plan";
    /// Start the rebalance.
    pub const REBALANCE_APPLY: &str = "/api/v1/admin/rebalance/apply";
    /// The content that would be lost with the nodes to be removed.
    pub const REBALANCE_LOSSES: &str = "/api/v1/admin/rebalance/losses";
    /// Pause the rebalance.
    pub const REBALANCE_PAUSE: &str = "/api/v1/admin/rebalance/pause";
    /// Resume a paused rebalance.
    pub const REBALANCE_RESUME: &str = "/api/v1/admin/rebalance/resume";
    /// Return to the committed epoch, or discard staged changes.
    pub const REBALANCE_ABORT: &str = "/api/v1/admin/rebalance/abort";
    /// List jobs.
    pub const JOBS: &str = "/api/v1/admin/jobs";
}

/// The reachability of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum NodeHealth {
    /// The node answers.
    Up,
    /// The node has missed some health checks.
    Suspect,
    /// The node does not answer.
    Down,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// A storage node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Node {
    /// The node's id.
    pub id: NodeId,
    /// The node's address.
    pub url: NodeUrl,
    /// The node's failure zone.
    pub zone: String,
    /// The machine on which the node runs, or its host if the node has never told it. Absent for servers before 0.5.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<String>,
    /// The first other node that has its data on the same disk. Absent for that node itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub same_disk_as: Option<NodeId>,
    /// The node's capacity relative to others.
    pub weight: u32,
    /// True if all requests to the node use TLS, including staged changes.
    #[serde(default)]
    pub tls: bool,
    /// The node's state in the layout, including staged changes.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub state: NodeState,
    /// The node's reachability.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub health: NodeHealth,
    /// The time since when the node has been suspect or down, as observed by the answering process.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub health_since: Option<Timestamp>,
    /// True if the node counts as silent because it has another cluster secret than the answering process.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub wrong_secret: bool,
    /// True if the node's clock differs from that of the answering web service by more than two minutes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub clock_differs: bool,
    /// True if the node was away for too long, or comes from an old snapshot. It serves nothing until it is emptied.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub outdated: bool,
    /// The node that answers at this node's address instead of it, as after the change of a disk.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub found_instead: Option<NodeId>,
    /// Payload bytes of the node's blobs. 0 while it does not answer.
    pub used_bytes: u64,
    /// Size of the node's file system in bytes. 0 while it does not answer.
    pub capacity_bytes: u64,
    /// Free bytes on that file system. Absent while the node does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
    /// The part of the free space that uploads may not use. Absent if the node does not tell it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept_bytes: Option<u64>,
    /// Number of blobs on the node. 0 while it does not answer.
    pub blobs: u64,
    /// Number of partitions that the node stores in the committed epoch.
    pub partitions: u32,
    /// True if a change of this node is staged but not applied yet.
    pub staged: bool,
    /// Number of damaged copies in the node's quarantine.
    #[serde(default)]
    pub quarantined: u64,
    /// Number of orphans on the node. These are blobs that no metadata refers to.
    #[serde(default)]
    pub orphans: u64,
    /// True while the node, after an absence, learns the deletes that it has missed. Until then, its copies are not
    /// used.
    #[serde(default)]
    pub reconciling: bool,
    /// The state of the node's disk. Absent while the node does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "super::open_enum::optional")]
    pub disk: Option<DiskState>,
    /// The progress of verifying the node's blobs. Absent while the node does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scrub: Option<Scrub>,
    /// The version of the node's program. Absent while the node does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The commit from which the node's program was built. Absent if it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
}

/// A storage node to add.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewNode {
    /// The node's address. The node itself reports its id.
    pub url: NodeUrl,
    /// The node's failure zone. If it is missing, a known node keeps its zone. A new disk gets the zone of the former
    /// node at this address, and any other node gets `default`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 64, pattern = "^[A-Za-z0-9._-]+$")]
    pub zone: Option<String>,
    /// The node's capacity relative to others, 1 to 1,000,000. If it is missing, a known node keeps its weight. A new
    /// disk gets the weight of the former node at this address, and any other node gets 100.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1_000_000)]
    pub weight: Option<u32>,
    /// True encrypts all requests to the node, which needs a cluster secret. If it is missing, a known node or address
    /// keeps its setting, and any other node gets TLS. On a loopback address, it gets TLS only if all others have it, or
    /// if it refuses plain requests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<bool>,
}

/// Changes to a storage node. Absent fields stay unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NodeChange {
    /// The node's failure zone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 64, pattern = "^[A-Za-z0-9._-]+$")]
    pub zone: Option<String>,
    /// The node's capacity relative to others, 1 to 1,000,000.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(minimum = 1, maximum = 1_000_000)]
    pub weight: Option<u32>,
    /// True encrypts all requests to the node, which needs a cluster secret. The address keeps `http://`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<bool>,
}

/// Options for removing a node.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct RemoveNode {
    /// Remove a node that does not answer. Its replicas are created again from other nodes.
    #[serde(default)]
    pub force: bool,
    /// Change nothing, and answer with status 200 and the plan.
    #[serde(default)]
    pub dry_run: bool,
}

/// A running web service or worker. With 0 slots, it transcodes nothing.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Worker {
    /// Identifies the process in this installation as long as it runs.
    pub id: String,
    /// Its `--machine`, or else its host name. Absent for versions before 0.5.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<String>,
    /// Number of normal slots. Two more are for urgent jobs.
    pub slots: u32,
    /// Occupied slots: running jobs, and pauses after a fault. Audio tracks need no slot.
    pub running: u32,
    /// The time at which the process started.
    pub started_at: Timestamp,
    /// True if the process knows accounts. An older one would show private videos to everybody.
    #[serde(default)]
    #[schema(required)]
    pub knows_accounts: bool,
    /// The features that the process knows. A feature can be used when all processes know it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub features: Vec<String>,
    /// The program's version. Absent for versions before 0.2.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The commit from which the program was built. Absent if it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    /// Its speech recognition. Absent if the process never transcribes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub speech: Option<super::transcription::SpeechStatus>,
    /// True if it reads slides, and false if it lacks tesseract. Absent if this is turned off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads_slides: Option<bool>,
    /// The minute in which it last refused a new viewer or a connection. Absent if it never has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overloaded_at: Option<Timestamp>,
}

impl Worker {
    /// Returns true if the process knows a feature.
    pub fn knows(&self, feature: Feature) -> bool {
        (feature == Feature::Accounts && self.knows_accounts) || self.features.iter().any(|name| name == feature.name())
    }
}

/// An overview of the cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Cluster {
    /// The committed epoch.
    pub epoch: Epoch,
    /// The state of the rebalance.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub phase: RebalancePhase,
    /// The configured number of replicas.
    pub replicas_wanted: u8,
    /// The number of replicas that the current nodes allow.
    pub replicas_effective: u8,
    /// The number of partitions.
    pub partitions: u32,
    /// The highest ratio of a node's partitions to its share by weight. 1 is perfect.
    pub balance: f64,
    /// Partitions that have fewer than the effective number of replicas on nodes that answer.
    pub partitions_degraded: u32,
    /// Payload bytes on all nodes.
    pub used_bytes: u64,
    /// Capacity of all nodes in bytes.
    pub capacity_bytes: u64,
    /// An estimate of the content that still fits, counted once, until the first node is full. Absent if no node answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub room_bytes: Option<u64>,
    /// The process that currently leads the cluster.
    pub leader: Option<String>,
    /// Automatic actions for nodes that stayed away, with one sentence per node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replacements: Vec<String>,
    /// Problems that need an operator. Each text says what to do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// The nodes.
    pub nodes: Vec<Node>,
    /// The processes that transcode videos.
    pub workers: Vec<Worker>,
    /// The web services that do not transcode.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_processes: Vec<Worker>,
    /// The storage in S3. If it is present, there are no nodes, partitions or replicas.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bucket: Option<BucketStatus>,
}

/// The prefix in S3 that stores the videos, as the answering process sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BucketStatus {
    /// The address, such as `s3://bucket/prefix`.
    pub address: String,
    /// True if the last request for the marker object got an answer.
    pub answers: bool,
    /// The reason why nothing can be stored now, in English. Absent if all is well.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// Always false, because no process starts with a bucket that anybody can read.
    pub is_public: bool,
    /// The result of the last count. Absent before the first one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub usage: Option<BucketUsage>,
}

/// The content of a prefix in S3.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BucketUsage {
    /// The time of the count.
    pub counted_at: Timestamp,
    /// The number of blobs.
    pub blobs: u64,
    /// The size of these blobs.
    pub used_bytes: u64,
}
