//! The verdicts about an installation: what is safe, and what needs an administrator.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{
    backup::LastBackup,
    certificate::CertificateStatus,
    cluster::{BucketStatus, Node},
    open_enum::OpenEnum,
    rebalance::Rebalance,
    slides::SlideSupport,
    transcription::SpeechStatus,
    video::VideoState,
};
use crate::{NodeUrl, VideoId};

/// Paths of the verdicts, and of the actions that the Machines page offers.
pub mod route {
    /// The verdicts.
    pub const HEALTH: &str = "/api/v1/admin/health";
    /// The name of the machine on which a node runs.
    pub const MACHINE_NAME: &str = "/api/v1/admin/nodes/{node_id}/name";
    /// Process all failed videos again.
    pub const RETRY_FAILED: &str = "/api/v1/admin/jobs/retry";
    /// Open the site after a restore.
    pub const OPENING: &str = "/api/v1/admin/opening";
}

/// The longest name of a machine, in characters.
pub const MACHINE_NAME_CHARS_MAX: usize = 64;

/// The state of an installation, in words for its administrators.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
// The answer of `/healthz` already has the name `Health`.
#[schema(as = InstallationHealth)]
pub struct Health {
    /// The worst finding if one needs an administrator. Otherwise it says how safe the videos are.
    pub summary: Finding,
    /// All problems and all advice, the worst first.
    pub findings: Vec<Finding>,
    /// The failure that the storage nodes would survive now. Absent with S3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub survival: Option<Finding>,
    /// The machines that run storage nodes.
    pub machines: Vec<Machine>,
    /// The storage in S3. If it is present, there are no machines with storage nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bucket: Option<BucketStatus>,
    /// The space for videos.
    pub space: VideoSpace,
    /// The videos that are not ready.
    pub queue: VideoQueue,
    /// The state of the rebalance.
    pub rebalance: Rebalance,
    /// The last complete backup. Absent if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_backup: Option<LastBackup>,
    /// The speech recognition of each process that transcribes. Empty if it is turned off everywhere.
    #[serde(default)]
    #[schema(required)]
    pub speech: Vec<SpeechStatus>,
    /// Tells if the slides of new videos are read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slides: Option<SlideSupport>,
    /// The certificate of the web service that answers. Absent if it offers no HTTPS itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate: Option<CertificateStatus>,
    /// The version of the web service that answers.
    pub version: String,
    /// True if the site has accounts, and the web service that answers was built without optimisation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_optimised_build: bool,
}

/// The urgency of a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// Nothing is wrong.
    Good,
    /// Worth knowing, but not urgent.
    Advice,
    /// An administrator has to act soon.
    Warning,
    /// People cannot watch or upload now.
    Critical,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

impl Severity {
    /// Returns true if an administrator has to act.
    pub fn needs_attention(self) -> bool {
        self >= Self::Warning
    }
}

impl OpenEnum for Severity {
    const UNKNOWN: Self = Self::Unknown;
}

/// One fact about the installation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Finding {
    /// The kind of finding, such as `machine-away`. Later versions add codes: show `text` for an unknown one.
    pub code: String,
    /// The urgency.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub severity: Severity,
    /// The values that the texts mention.
    pub values: VerdictValues,
    /// The fact, as an English sentence.
    pub text: String,
    /// The explanation or the next step, in English.
    pub advice: String,
}

/// The values in the text of a verdict, for clients that translate it. The code determines which ones exist.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VerdictValues {
    /// The names of machines.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub machines: Vec<String>,
    /// A number of videos, copies, partitions or days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<u64>,
    /// A point in time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<Timestamp>,
    /// The end of the period that begins with `at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Timestamp>,
    /// Up to 20 of the videos that the finding is about.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub videos: Vec<VideoName>,
    /// The addresses of nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<NodeUrl>,
    /// The content that a mend would copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes_to_move: Option<u64>,
    /// The content that the cluster could hold after a mend, counted once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub usable_bytes: Option<u64>,
    /// The space that the disks lack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_bytes: Option<u64>,
}

/// A video that a finding or a plan names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VideoName {
    /// The id.
    pub id: VideoId,
    /// The title.
    pub title: String,
}

impl VideoName {
    /// The most videos that one answer names.
    pub const LISTED_MAX: usize = 20;
}

/// A computer with one or more storage nodes. Each node tells which machine it is on.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Machine {
    /// The name that an administrator has chosen, or that of `--machine`, or else the host.
    pub name: String,
    /// True if the web service that answers runs on this machine.
    pub runs_website: bool,
    /// The size of its disks. A disk with several nodes counts once, and a node that is down does not count.
    pub capacity_bytes: u64,
    /// The space on these disks that uploads may still use.
    pub free_bytes: u64,
    /// Tells if it is safe to switch off this machine, while all others stay as they are.
    pub switch_off: SwitchOff,
    /// Its storage nodes.
    pub nodes: Vec<Node>,
}

/// The answer to "Is it safe to switch off this machine?", with the reason.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SwitchOff {
    /// The answer.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub answer: SwitchOffAnswer,
    /// The kind of reason, such as `uploads-stop`. Later versions add codes: show `text` for an unknown one.
    pub code: String,
    /// The values that the text mentions.
    pub values: VerdictValues,
    /// The reason, in English.
    pub text: String,
}

/// Tells if it is safe to switch off a machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SwitchOffAnswer {
    /// The website and uploads keep working, and two other machines have each of its videos.
    Yes,
    /// The videos are safe, but the machine may run something that the service cannot see.
    CheckFirst,
    /// It is not safe until a move, a repair or the trouble of another machine has ended.
    NotNow,
    /// It is not safe, even if all machines are healthy.
    No,
    /// A value that only a newer server knows.
    #[serde(skip_deserializing)]
    Unknown,
}

impl OpenEnum for SwitchOffAnswer {
    const UNKNOWN: Self = Self::Unknown;
}

/// The space for videos. All sizes count each video once, however many copies it has.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VideoSpace {
    /// The size of the content on the nodes that answer.
    pub used_bytes: u64,
    /// The content that still fits until the first disk refuses uploads. Absent if no node answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub free_bytes: Option<u64>,
    /// The days until the space ends, at the growth of the last month. Absent if the history is too short, or if the
    /// space lasts for more than ten years.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub days_left: Option<u64>,
    /// One sample per day, the oldest first.
    pub history: Vec<SpaceSample>,
}

/// The size of the content at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct SpaceSample {
    /// The time of the measurement.
    pub at: Timestamp,
    /// The size of the content, counted once.
    pub used_bytes: u64,
}

/// The videos that are not ready.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct VideoQueue {
    /// The number of videos whose processing has failed.
    pub failed: u64,
    /// The number of videos that are being processed.
    pub processing: u64,
    /// The number of videos that wait for their processing.
    pub waiting: u64,
    /// True if this web service runs with `--encode when-watched`.
    #[serde(default)]
    pub encodes_when_watched: bool,
    /// The oldest few failed, processing and waiting videos, in this order.
    pub videos: Vec<QueuedVideo>,
}

/// A video that is not ready.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct QueuedVideo {
    /// The video's id.
    pub id: VideoId,
    /// The video's title.
    pub title: String,
    /// The video's state.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub state: VideoState,
    /// The progress from 0 to 1.
    pub progress: f32,
}

/// A new name for a machine.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct MachineName {
    /// The name, without control characters. With an empty one, the machine has the name of its host again.
    #[schema(max_length = 64, pattern = "^[^\\x00-\\x1F\\x7F-\\x9F]*$")]
    pub name: String,
}

/// The answer to a request to process all failed videos again.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RetriedVideos {
    /// The number of videos that the service now checks and queues, one after the other.
    pub videos: u64,
}
