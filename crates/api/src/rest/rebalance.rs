//! The REST types for changing the layout: stage, plan and apply.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::health::VideoName;
use crate::{BlobKey, Epoch, NodeId, NodeUrl, VideoId};

/// The state of the rebalance.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum RebalancePhase {
    /// There is one committed epoch, and no content is being moved.
    Stable,
    /// Content is being moved for the next epoch.
    Migrating,
    /// The rebalance is paused.
    Paused,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// The progress of a rebalance.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Rebalance {
    /// The state. It becomes `stable` again when former replicas have deleted their copies.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub phase: RebalancePhase,
    /// The committed epoch.
    pub epoch: Epoch,
    /// Number of partitions whose new replicas are complete.
    pub partitions_done: u32,
    /// Number of partitions that get a new replica.
    pub partitions_total: u32,
    /// Number of copied payload bytes.
    pub bytes_done: u64,
    /// Planned number of payload bytes to copy.
    pub bytes_total: u64,
    /// The current rate.
    pub bytes_per_second: u64,
    /// The remaining time. Null while it is unknown.
    pub eta_seconds: Option<u64>,
    /// Recent errors that are being retried, newest last; at most 20.
    pub errors: Vec<String>,
    /// Descriptions of changes that are staged but not applied.
    pub staged: Vec<String>,
    /// The reason for a rebalance that was started automatically.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// True while it reverts an aborted rebalance.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub aborting: bool,
    /// The nodes that are too full for their remaining partitions. The rebalance is `paused` for them, and continues by
    /// itself when they have room.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub full_nodes: Vec<NodeId>,
    /// The last finished rebalance, if there was one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<FinishedRebalance>,
}

/// The result of a finished rebalance.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct FinishedRebalance {
    /// The epoch before the rebalance.
    pub from: Epoch,
    /// The epoch after the rebalance.
    pub to: Epoch,
    /// True if it reverted an aborted rebalance.
    pub aborting: bool,
    /// Number of partitions whose new replicas are complete.
    pub partitions_done: u32,
    /// Number of partitions that got a new replica.
    pub partitions_total: u32,
    /// Number of copied payload bytes.
    pub bytes_done: u64,
    /// Planned number of payload bytes to copy.
    pub bytes_total: u64,
    /// The average rate from the start to the commit of the epoch.
    pub bytes_per_second: u64,
    /// The time at which it started.
    pub started_at: Timestamp,
    /// The time at which former replicas had deleted their copies.
    pub ended_at: Timestamp,
    /// Errors that were retried, newest last; at most 20.
    pub errors: Vec<String>,
    /// The reason, if the rebalance was started automatically.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// The effect of a plan on one node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct PlannedNode {
    /// The node's id.
    pub id: NodeId,
    /// Number of partitions now.
    pub partitions_before: u32,
    /// Number of partitions afterwards.
    pub partitions_after: u32,
    /// Payload bytes that the node must receive.
    pub bytes_in: u64,
    /// The node's address. Absent for servers before 0.5.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<NodeUrl>,
    /// The use of the node's disk. Absent if the node does not answer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<PlannedDisk>,
}

/// The effect of a plan on a disk. The figures include all nodes and other files on this disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PlannedDisk {
    /// The size of the disk.
    pub capacity_bytes: u64,
    /// The used space now.
    pub before_bytes: u64,
    /// The used space when all copies have arrived, and no former copy is deleted yet. It may exceed the size.
    pub peak_bytes: u64,
    /// The used space after the rebalance. It may exceed the size.
    pub after_bytes: u64,
    /// The space that the disk lacks for this plan. Unless it is 0, the rebalance will pause.
    pub missing_bytes: u64,
}

/// The effect of applying the staged changes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RebalancePlan {
    /// The epoch on which the plan is based. During a rebalance, this is the epoch of its target. Pass it to `apply`.
    pub epoch: Epoch,
    /// Descriptions of the changes. If there are none, there is nothing to do.
    pub changes: Vec<String>,
    /// Number of partition replicas that move to another node.
    pub replicas_to_move: u32,
    /// The lowest possible number of them.
    pub replicas_to_move_min: u32,
    /// Payload bytes to copy.
    pub bytes_to_move: u64,
    /// The highest ratio of a node's partitions to its share, before the change.
    pub balance_before: f64,
    /// The same ratio after the change.
    pub balance_after: f64,
    /// The configured number of replicas.
    pub replicas_wanted: u8,
    /// The current number of replicas. It is lower if there are fewer active nodes.
    pub replicas_before: u8,
    /// The number of replicas afterwards.
    pub replicas_after: u8,
    /// Partitions with blobs that no remaining node has. `apply` refuses this without `accept_loss`.
    pub partitions_lost: u32,
    /// Up to 20 of the videos that these blobs belong to.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub videos_lost: Vec<VideoName>,
    /// The effect on each node.
    pub nodes: Vec<PlannedNode>,
    /// The content that the cluster can hold afterwards, counted once. Absent if no node answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub usable_bytes_after: Option<u64>,
    /// The reasons why the rebalance would pause or wait, in English.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

/// Starts a rebalance.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ApplyRequest {
    /// The epoch of the plan. If it is outdated, the request fails with 412. By default, it is not checked.
    #[serde(default)]
    pub epoch: Option<Epoch>,
    /// Continue even if content is lost because all of its replicas are on removed nodes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accept_loss: bool,
    /// Also move copies that share a machine without need, and correct weights that do not fit the disks.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub spread: bool,
}

/// Option for showing the effect without changing anything.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct DryRun {
    /// Change nothing, and answer with status 200 and the plan.
    #[serde(default)]
    pub dry_run: bool,
}

/// Selects the lost blobs to list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct LossQuery {
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Maximum number of entries per page, 1 to 1000. The default is 100.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<u16>,
    /// Also list the blobs that would be lost if this node were removed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(value_type = Option<NodeId>)]
    pub give_up: Option<NodeId>,
}

/// A blob that metadata refers to, but that no remaining node has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct LostBlob {
    /// The blob's key.
    pub key: BlobKey,
    /// The video that the blob belongs to.
    pub video_id: VideoId,
}
