//! The REST types of a storage node.

pub mod batch;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use uuid::Uuid;

use crate::{BlobHash, BlobKey, Epoch, NodeId, PartitionId};

/// Paths of the storage API.
pub mod route {
    /// One blob. The key is everything after the prefix.
    pub const BLOB: &str = "/v1/blobs/{*key}";
    /// The common prefix of all [`BLOB`] paths.
    pub const BLOB_PREFIX: &str = "/v1/blobs/";
    /// Digests of all partitions that have content on the node.
    pub const PARTITIONS: &str = "/v1/partitions";
    /// The inventory of one partition.
    pub const PARTITION: &str = "/v1/partitions/{partition}";
    /// Copy a partition from other replicas.
    pub const PULL: &str = "/v1/partitions/{partition}/pull";
    /// Delete copies of a partition that the node no longer stores.
    pub const RELEASE: &str = "/v1/partitions/{partition}/release";
    /// Read several blobs of a partition.
    pub const READ: &str = "/v1/partitions/{partition}/read";
    /// Confirm that the node has several blobs of a partition.
    pub const CONFIRM: &str = "/v1/partitions/{partition}/confirm";
    /// Digests of the tombstones of every partition that has some.
    pub const TOMBSTONES: &str = "/v1/tombstones";
    /// The tombstones of one partition.
    pub const PARTITION_TOMBSTONES: &str = "/v1/tombstones/{partition}";
    /// Orphans: blobs that no metadata refers to.
    pub const ORPHANS: &str = "/v1/orphans";
    /// Move blobs to the orphans.
    pub const ORPHANS_COLLECT: &str = "/v1/orphans/collect";
    /// Restore orphans.
    pub const ORPHANS_RESTORE: &str = "/v1/orphans/restore";
    /// The layout that the node knows.
    pub const LAYOUT: &str = "/v1/layout";
    /// The watermark that the node keeps.
    pub const WATERMARK: &str = "/v1/watermark";
    /// The state of the node.
    pub const NODE: &str = "/v1/node";
}

/// The request header with the writer's layout epoch. A node refuses writes with an epoch older than its own.
pub const EPOCH_HEADER: &str = "triton-epoch";
/// The request header with the expected BLAKE3 hash. The node refuses other content.
pub const HASH_HEADER: &str = "triton-blake3";
/// The request header of reads that copy a blob to another node. They are throttled while there are viewers.
pub const BACKGROUND_HEADER: &str = "triton-background";

/// The id of a node. In a request, it names the intended node, and any other one refuses with 503. In the response of an
/// inventory, it names the answering node. Nodes that send it have [`route::READ`].
pub const NODE_HEADER: &str = "triton-node";

/// The request header of a node that calls another one: its id, a space, and its uptime in seconds.
pub const PEER_HEADER: &str = "triton-peer";

/// The request header with the calling node's last [`Contact`] with the called one, as JSON.
pub const CONTACT_HEADER: &str = "triton-contact";

/// The response header of a 404 for a deleted blob. No other node may serve the blob either.
pub const TOMBSTONE_HEADER: &str = "triton-tombstone";

/// The response header with the sum of the block sums of a whole blob, as eight hexadecimal digits. See
/// [`BlockSums`](crate::checksum::BlockSums).
pub const BLOCK_SUMS_HEADER: &str = "triton-block-sums";

/// Maximum length of a blob, in bytes. Original files are split into smaller parts, and segments are much smaller.
pub const BLOB_BYTES_MAX: u64 = 256 * 1024 * 1024;

/// Nodes remember deletes for this time. A node that was away for longer may bring back deleted content.
pub const TOMBSTONE_TTL: SignedDuration = SignedDuration::from_hours(7 * 24);

/// A node keeps a tombstone for at least this uptime, whatever its clock says. It is not the full week, so that nodes that
/// are sometimes off still drop tombstones together with the others.
pub const TOMBSTONE_UPTIME_MIN: SignedDuration = SignedDuration::from_hours(84);

/// Returns true if another node may have forgotten deletes that this one has missed. It has run for `lead` longer than
/// this one since they last met, and the date has advanced by `by_date`. Both limits leave half a day or more to spare.
pub fn may_have_forgotten_deletes(lead: SignedDuration, by_date: SignedDuration) -> bool {
    let almost_a_week = TOMBSTONE_TTL - SignedDuration::from_hours(24);
    let may_drop_by_date = lead > TOMBSTONE_UPTIME_MIN - SignedDuration::from_hours(12);
    lead > almost_a_week || (may_drop_by_date && by_date > almost_a_week)
}

/// Precedes the fingerprint in a machine's name. The names that operators choose never contain it.
pub const MACHINE_FINGERPRINT_MARK: char = '+';

/// Maximum number of keys in a request about orphans.
pub const ORPHANS_MAX: usize = 1000;

/// The response to storing a blob.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct BlobReceipt {
    /// The blob's key.
    pub key: BlobKey,
    /// BLAKE3 hash of the stored content.
    pub hash: BlobHash,
    /// Length of the content in bytes.
    pub len_bytes: u64,
}

/// The state of a node's disk.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum DiskState {
    /// The disk accepts reads and writes.
    Ok,
    /// The disk refuses writes, because only its reserve is left.
    Full,
    /// The disk refuses writes until the node is restarted: an fsync has failed, or the file system is read-only.
    ReadOnly,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

/// The progress of the scrub, which reads and verifies all blobs of a node.
///
/// A pass reads the partitions in order. It continues at the same position after a restart. Then the next pass begins.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Scrub {
    /// The partition that is currently read, from 0 to 1023.
    pub position: PartitionId,
    /// The time at which the current pass began.
    pub pass_started_at: Option<Timestamp>,
    /// The time at which the previous pass ended.
    pub last_pass_finished_at: Option<Timestamp>,
    /// Payload bytes verified in the current pass.
    pub checked_bytes: u64,
    /// Blobs verified in the current pass.
    pub checked_blobs: u64,
    /// Number of damaged copies that the scrub has found since the data directory was created.
    pub found_corrupt: u64,
    /// The current maximum rate in bytes per second. 0 if the scrub is disabled.
    pub bytes_per_second: u64,
}

/// A node's last contact with another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Contact {
    /// The uptime that the other node had.
    pub uptime_seconds: i64,
    /// The uptime that this node had.
    pub own_uptime_seconds: i64,
    /// The time by this node's clock.
    pub at: Timestamp,
}

/// The state of a storage node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct NodeInfo {
    /// The node's id, which is saved in its data directory.
    pub id: NodeId,
    /// The program's version.
    pub version: String,
    /// The commit from which the program was built. Absent if it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    /// The epoch of the newest layout that the node knows.
    pub epoch: Option<Epoch>,
    /// The machine on which the node runs: the name from `--machine`, or else the host name, `+` and a fingerprint.
    /// Absent for versions before 0.5.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub machine: Option<String>,
    /// The device number of the file system with the data directory. Absent for versions before 0.5.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub device: Option<u64>,
    /// Size of the file system with the data directory, in bytes.
    pub capacity_bytes: u64,
    /// Free bytes on that file system.
    pub free_bytes: u64,
    /// The part of the free space that uploads may not use. Absent for versions before 0.2.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kept_bytes: Option<u64>,
    /// Payload bytes of all blobs on the node.
    pub used_bytes: u64,
    /// Number of blobs on the node.
    pub blobs: u64,
    /// Number of damaged copies moved to quarantine since the data directory was created.
    pub quarantined: u64,
    /// Number of orphans: blobs that no metadata refers to. The node deletes them after a week.
    #[serde(default)]
    pub orphans: u64,
    /// The state of the disk.
    pub disk: DiskState,
    /// True while the node counts its blobs after a start. Until then, `blobs` and `used_bytes` are too low.
    #[serde(default)]
    pub counting: bool,
    /// True while the node, after an absence, learns the deletes that it has missed. Until then, it answers reads with
    /// 503.
    #[serde(default)]
    pub reconciling: bool,
    /// True if the node was away for too long, or comes from an old snapshot. It may have deleted content, so it refuses
    /// all other requests.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub outdated: bool,
    /// The total time for which the node has run, in seconds. Absent for versions before 0.6.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uptime_seconds: Option<i64>,
    /// The last contact with the node that asks. Absent for other callers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contact: Option<Contact>,
    /// The time by the node's clock. Absent for versions before 0.6.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub now: Option<Timestamp>,
    /// The progress of verifying all blobs.
    #[serde(default)]
    pub scrub: Scrub,
    /// The newest watermark that the node has received.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub watermark: Option<Watermark>,
}

/// Tells how far the metadata has come. The storage keeps it, so that a web service notices restored metadata.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Watermark {
    /// The metadata of one installation. Only watermarks of one history can be compared.
    pub history: Uuid,
    /// Grows after changes of the metadata.
    pub serial: u64,
    /// The time of the last of these changes. It is only shown, because clocks can jump.
    pub changed_at: Timestamp,
    /// A digest of the ids of the administrators' API tokens.
    pub admin_tokens: BlobHash,
}

impl Watermark {
    /// Returns true if this is `other`, or a later watermark of its history.
    pub fn has_reached(&self, other: &Self) -> bool {
        self.history == other.history && self.serial >= other.serial
    }
}

impl NodeInfo {
    /// Returns true if the node certainly has no blobs. A node that is counting or reconciling may have some.
    pub fn is_empty(&self) -> bool {
        self.blobs == 0 && !self.counting && !self.reconciling
    }
}

/// The content of a partition on a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PartitionDigest {
    /// The partition.
    pub partition: PartitionId,
    /// Number of blobs.
    pub blobs: u64,
    /// Payload bytes of the blobs.
    pub bytes: u64,
    /// Number of tombstones.
    pub tombstones: u64,
    /// The sum of the BLAKE3 hashes of all entries: keys with their content hashes, and tombstones. Equal digests mean
    /// equal content. All zeros if `unreadable` is true.
    pub digest: BlobHash,
    /// True if the node is still reading the partition, or if its disk cannot read it. `digest` is meaningless then,
    /// and the counts may be too low.
    #[serde(default)]
    pub unreadable: bool,
}

/// An entry in a partition's inventory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct InventoryEntry {
    /// The blob's key.
    pub key: BlobKey,
    /// BLAKE3 hash of the content, or of the deleted content if `deleted` is true.
    pub hash: BlobHash,
    /// Length of the content in bytes. 0 if `deleted` is true.
    pub len_bytes: u64,
    /// True for a tombstone: the key was deleted and must not be used again.
    #[serde(default)]
    pub deleted: bool,
    /// Milliseconds since the key was deleted or this copy was written, by the clock of the answering node.
    #[serde(default)]
    pub age_ms: u64,
}

/// The tombstones of a partition on a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TombstoneDigest {
    /// The partition.
    pub partition: PartitionId,
    /// Number of tombstones.
    pub tombstones: u64,
    /// The sum of the BLAKE3 hashes of their keys. Equal digests mean equal tombstones.
    pub digest: BlobHash,
}

/// A deleted key, which must not be used again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Tombstone {
    /// The deleted key.
    pub key: BlobKey,
    /// The hash of the deleted content. All zeros if it is unknown.
    pub hash: BlobHash,
    /// Milliseconds since the delete, by the clock of the answering node.
    pub age_ms: u64,
}

/// An orphan: a blob that no metadata refers to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Orphan {
    /// The blob's key.
    pub key: BlobKey,
    /// Length of the content in bytes.
    pub len_bytes: u64,
    /// Milliseconds since the blob became an orphan.
    pub aside_ms: u64,
}

/// A request to move blobs to the orphans, or to restore them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OrphanRequest {
    /// The keys of the blobs, at most 1000.
    #[schema(max_items = 1000)]
    pub keys: Vec<BlobKey>,
    /// The caller's layout epoch. An outdated epoch is refused with 409.
    pub epoch: Epoch,
    /// Blobs younger than this stay, in milliseconds by the node's own clock. Ignored when orphans are restored.
    #[serde(default)]
    pub age_ms_min: u64,
}

/// The result of such a request.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OrphanReport {
    /// Blobs that were moved. The others were not there, too young or deleted.
    pub moved: u64,
}

/// A request to copy missing blobs of a partition from another replica, in one bounded step.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PullRequest {
    /// The source node. It must be part of the layout that this node knows.
    pub from: NodeId,
    /// The caller's layout epoch. The request is refused with 409 unless this is the node's write epoch.
    pub epoch: Epoch,
    /// The position at which the previous step ended.
    #[serde(default)]
    pub cursor: Option<String>,
    /// Stop after about this many payload bytes. The last blob may exceed the limit.
    #[schema(example = 67_108_864)]
    pub bytes_max: u64,
}

/// The result of one step of a pull.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PullReport {
    /// Number of blobs that were copied and made durable.
    pub blobs_copied: u64,
    /// Their payload bytes.
    pub bytes_copied: u64,
    /// Number of blobs in the inventory that already existed.
    pub blobs_present: u64,
    /// Number of adopted tombstones.
    pub tombstones: u64,
    /// Keys of blobs that the source listed but could not deliver. Try another source.
    pub failed: Vec<BlobKey>,
    /// Pass this value as `cursor` to continue. Null at the end of the source's inventory.
    pub next_cursor: Option<String>,
}

/// A request to delete a node's copies of a partition that it no longer stores in the committed epoch.
///
/// The node itself checks that it is not a replica. Before each delete, all new replicas must confirm that they have
/// the blob with the same hash.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReleaseRequest {
    /// The committed epoch. The request is refused with 409 if the node knows another one or a running migration.
    pub epoch: Epoch,
}

/// The result of a release.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ReleaseReport {
    /// Number of blobs that were deleted after all new replicas had confirmed them.
    pub blobs_released: u64,
    /// Their payload bytes.
    pub bytes_released: u64,
    /// Number of blobs that were kept, because a new replica did not confirm them.
    pub blobs_kept: u64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_is_empty_only_if_that_is_certain() {
        let empty = NodeInfo {
            machine: None,
            device: None,
            id: NodeId::generate(),
            version: String::new(),
            commit: None,
            epoch: None,
            capacity_bytes: 1,
            free_bytes: 1,
            kept_bytes: None,
            used_bytes: 0,
            blobs: 0,
            quarantined: 0,
            orphans: 0,
            disk: DiskState::Ok,
            counting: false,
            reconciling: false,
            outdated: false,
            uptime_seconds: None,
            contact: None,
            now: None,
            scrub: Scrub::default(),
            watermark: None,
        };
        assert!(empty.is_empty());
        let unknown = [NodeInfo { counting: true, ..empty.clone() }, NodeInfo { reconciling: true, ..empty.clone() }];
        for info in unknown.into_iter().chain([NodeInfo { blobs: 1, ..empty }]) {
            assert!(!info.is_empty(), "{info:?}");
        }
    }
}
