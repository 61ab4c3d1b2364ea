//! Judges an installation. Pure, and the only source of the verdicts on the page and in `tritonctl doctor`.

mod absence_findings;
mod bucket_findings;
pub mod certificate_findings;
mod findings;
mod loss_findings;
pub mod placement_findings;
pub mod space;
mod storage;
mod switch_off;

use std::collections::BTreeMap;

use jiff::Timestamp;
use triton_api::{
    NodeId,
    rest::{
        backup::LastBackup,
        certificate::CertificateStatus,
        cluster::BucketStatus,
        health::{Health, Machine, SpaceSample, VideoName, VideoQueue},
        rebalance::Rebalance,
        slides::SlideSupport,
        transcription::SpeechStatus,
    },
};
use triton_cluster::nodes::survey::Survey;
use triton_records::WorkKind;

use self::storage::Storage;
pub(super) use self::{findings::BACKUP_DAYS_MAX, placement_findings::SURVIVAL_CODES};
use crate::base::watermark::Gap;
use crate::messages::mail::trouble::Trouble;

/// Everything that the verdicts depend on.
#[derive(Debug, Clone)]
pub struct Facts {
    pub now: Timestamp,
    pub survey: Survey,
    /// The storage in S3. With it, the survey has no nodes and no partitions.
    pub bucket: Option<BucketStatus>,
    /// The machine of each node.
    pub hosts: BTreeMap<NodeId, Host>,
    /// The names that administrators have chosen.
    pub names: BTreeMap<NodeId, String>,
    pub rebalance: Rebalance,
    pub services: Services,
    pub queue: VideoQueue,
    pub history: Vec<SpaceSample>,
    pub last_backup: Option<LastBackup>,
    /// The number of videos whose original is stored, but which the metadata does not know.
    pub lost_originals: u64,
    pub losses: Losses,
    /// The period that a restore has undone, while the site is closed.
    pub gap: Option<Gap>,
    /// The time of the oldest upload.
    pub first_video_at: Option<Timestamp>,
    /// The work of many commits that has not ended, with the time of its last attempt.
    pub unfinished: Vec<(WorkKind, Option<Timestamp>)>,
    /// The reason why mails are waiting, and their number.
    pub mail_trouble: Option<(Trouble, u32)>,
    /// True if this process was built without optimisation, and the site has accounts. Other sites are only trials.
    pub needs_optimised_build: bool,
}

/// The videos whose files cannot be read.
#[derive(Debug, Clone, Default)]
pub struct Losses {
    /// The number of videos that have lost a file which the service cannot make again.
    pub videos: u64,
    /// Some of them.
    pub names: Vec<VideoName>,
    /// The number of videos with files that only silent machines can have.
    pub unreachable_videos: u64,
}

/// The machine on which a node runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Host {
    /// The text that identifies the machine.
    pub machine: String,
    /// True for the machine of this process.
    pub is_own: bool,
    /// The default name of the machine.
    pub name: String,
}

/// The web services and workers.
#[derive(Debug, Clone, Default)]
pub struct Services {
    pub uses_etcd: bool,
    /// True if another web service or worker runs. Its machine is unknown.
    pub has_others: bool,
    /// True if any process transcodes.
    pub has_slots: bool,
    /// The last time at which a web service refused newcomers.
    pub overloaded_at: Option<Timestamp>,
    /// The reason why the metadata cannot be changed now.
    pub obstacle: Option<String>,
    pub etcd: triton_metadata::journal::EtcdCondition,
    /// One text for each feature that older processes block.
    pub feature_warnings: Vec<String>,
    /// The speech recognition of each process that has it turned on.
    pub speech: Vec<SpeechStatus>,
    pub slides: SlideSupport,
    /// The certificate of this process.
    pub certificate: Option<CertificateStatus>,
}

/// Turns the facts into verdicts.
pub fn judge(facts: &Facts) -> Health {
    let storage = Storage::of(facts);
    let mut space = space::of(&storage, &facts.history, facts.now);
    if let Some(usage) = facts.bucket.as_ref().and_then(|bucket| bucket.usage) {
        space.used_bytes = usage.used_bytes;
    }
    let all_clear =
        || if facts.bucket.is_some() { bucket_findings::all_clear() } else { findings::all_clear(&storage) };
    let findings = findings::all(facts, &storage, &space);
    let worst = findings.first().filter(|finding| finding.severity.needs_attention());
    let machines = storage.machines.iter().map(|machine| {
        let disks = space::disks(machine);
        Machine {
            name: machine.name.clone(),
            runs_website: machine.runs_website,
            capacity_bytes: disks.iter().map(|disk| disk.capacity_bytes).sum(),
            free_bytes: disks.iter().map(|disk| disk.free_bytes).sum(),
            switch_off: switch_off::of(facts, &storage, machine),
            nodes: machine.nodes.iter().copied().cloned().collect(),
        }
    });
    Health {
        summary: worst.cloned().unwrap_or_else(all_clear),
        survival: placement_findings::survival(&storage),
        machines: machines.collect(),
        bucket: facts.bucket.clone(),
        findings,
        space,
        queue: facts.queue.clone(),
        rebalance: facts.rebalance.clone(),
        last_backup: facts.last_backup.clone(),
        speech: facts.services.speech.clone(),
        slides: Some(facts.services.slides),
        certificate: facts.services.certificate.clone(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        needs_optimised_build: facts.needs_optimised_build,
    }
}
