//! Lists the problems of an installation, and advice. `docs/reference/findings.md` explains the codes.

use std::cmp::Reverse;

use jiff::{SignedDuration, Timestamp};
use triton_api::rest::{
    cluster::Node,
    health::{
        Finding,
        Severity::{self, Advice, Critical, Good, Warning},
        VerdictValues, VideoSpace,
    },
    layout::NodeState,
    rebalance::RebalancePhase,
    storage::DiskState,
    transcription::{SpeechState, SpeechStatus},
};
use triton_records::WorkKind;

use super::{
    Facts,
    space::upload_bytes,
    storage::{NodeGroup, Partition, Storage, is_down, refuses_uploads},
};

/// A weekly backup stays below this age.
pub(in super::super) const BACKUP_DAYS_MAX: u64 = 8;
/// The time for which videos may have only one copy without a warning.
const WITHOUT_BACKUP_MAX: SignedDuration = SignedDuration::from_hours(7 * 24);
/// The time that an administrator gets to add space.
const SPACE_DAYS_MIN: u64 = 30;
/// Work that is unfinished after this time has probably stopped.
const WORK_TIME_MAX: SignedDuration = SignedDuration::from_hours(1);

/// All findings, the worst first.
pub(super) fn all(facts: &Facts, storage: &Storage<'_>, space: &VideoSpace) -> Vec<Finding> {
    let mut findings = Vec::from_iter(facts.gap.map(super::loss_findings::closed_site));
    // A wrong clock comes first among the warnings, because it can cause the others.
    findings.extend(wrong_clock(storage));
    findings.extend(outages(facts, storage));
    findings.extend(super::loss_findings::lost_files(&facts.losses));
    findings.extend(facts.bucket.iter().flat_map(super::bucket_findings::all));
    findings.extend(super::absence_findings::all(storage));
    findings.extend(storage.machines.iter().flat_map(disk_faults));
    findings.extend(super::placement_findings::all(facts, storage, space));
    findings.extend(services(facts));
    findings
        .extend(facts.services.certificate.iter().filter_map(|own| super::certificate_findings::worst(own, facts.now)));
    findings.extend(space.days_left.filter(|days| *days <= SPACE_DAYS_MIN).map(space_ending));
    findings.extend(slowness(storage));
    findings.extend(overload(facts));
    findings.extend(backup(facts, storage));
    findings.extend(backup_disk(facts));
    findings.extend(mail(facts));
    findings.extend(videos(facts));
    findings.extend(speech(&facts.services.speech));
    findings.extend(unfinished_work(facts));
    findings.sort_by_key(|finding| Reverse(finding.severity));
    findings
}

/// The summary if nothing needs an administrator.
pub(super) fn all_clear(storage: &Storage<'_>) -> Finding {
    if let Some(waiting) = slowness(storage) {
        return waiting;
    }
    let copies = |partition: &Partition<'_>| storage.machines_with(partition, |id| storage.serves(partition, id));
    let copies = storage.partitions.iter().map(copies).min().unwrap_or(0);
    if storage.survey.layout.next.is_some() || storage.partitions.iter().any(|part| part.copies.needs_repair) {
        return finding(Good, "repairing", "Everything works", "The machines are completing some copies.");
    }
    if copies < 2 {
        let advice = "Videos are stored on only one machine. If it breaks, only a backup brings them back.";
        return finding(Good, "one-copy", "Everything works", advice);
    }
    let advice = format!("There are {copies} copies of everything, on different machines.");
    counting(copies as u64, finding(Good, "safe", "Every video is safe", &advice))
}

/// A node counts only when it is down, because a single missed answer should not raise an alarm.
fn outages(facts: &Facts, storage: &Storage<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    let is_gone = |partition: &Partition<'_>| partition.replicas.iter().all(|id| storage.node(*id).is_none_or(is_down));
    let machines = storage.names(|node| is_down(node) && node.partitions > 0);
    if storage.partitions.iter().any(is_gone) || (facts.losses.unreachable_videos > 0 && !machines.is_empty()) {
        let advice = format!("Their copies are on machines that do not answer. Bring back {}.", machines.join(", "));
        findings.push(naming(machines, finding(Critical, "videos-unavailable", "Some videos do not play", &advice)));
    }
    let is_blocked = |node: &Node| is_down(node) || refuses_uploads(node);
    if !storage.accepts_uploads(|node| !is_blocked(node)) {
        let machines = storage.names(|node| is_blocked(node) && node.state == NodeState::Active);
        let advice = format!("Too few machines can store new videos. Check {}.", machines.join(", "));
        findings.push(naming(machines, finding(Critical, "uploads-fail", "Uploads fail", &advice)));
    }
    findings
}

/// Only differences are known. If most machines differ from this web service, its own clock is the wrong one.
fn wrong_clock(storage: &Storage<'_>) -> Option<Finding> {
    let differing = storage.names(|node| node.clock_differs);
    let advice = "Set the time there, and turn on its synchronisation. With a cluster secret, machines refuse each \
                  other from a difference of five minutes on.";
    if differing.len() > 1 && 2 * differing.len() > storage.machines.len() {
        let text = "The clock of this web service differs from those of the storage nodes";
        return Some(finding(Warning, "own-clock-wrong", text, advice));
    }
    let text = format!("The clock of {} differs from that of this web service", differing.join(", "));
    (!differing.is_empty()).then(|| naming(differing, finding(Warning, "clock-wrong", &text, advice)))
}

fn disk_faults(machine: &NodeGroup<'_>) -> Vec<Finding> {
    let (name, mut findings) = (&machine.name, Vec::new());
    if machine.nodes.iter().any(|node| node.disk == Some(DiskState::ReadOnly)) {
        let advice = "It accepts no more writes. Check or replace the disk, and then restart the service.";
        findings.push(finding(Warning, "disk-failing", &format!("A disk of {name} is failing"), advice));
    }
    if machine.nodes.iter().any(|node| node.partitions > 0 && upload_bytes(node) == Some(0)) {
        let advice = "Delete videos and empty the trash, free other space on the disk, or add a machine.";
        findings.push(finding(Warning, "disk-full", &format!("A disk of {name} is full"), advice));
    }
    // This number includes old damage that is long repaired, so it must not be a warning.
    let damaged: u64 = machine.nodes.iter().map(|node| node.quarantined).sum();
    if damaged > 0 {
        let advice = format!("Damaged files so far: {damaged}. If this number grows, replace the disk.");
        let text = format!("A disk of {name} has damaged some files");
        findings.push(counting(damaged, finding(Advice, "copies-damaged", &text, &advice)));
    }
    findings.into_iter().map(|found| naming(vec![name.clone()], found)).collect()
}

fn services(facts: &Facts) -> Vec<Finding> {
    let (services, mut findings) = (&facts.services, Vec::new());
    if services.obstacle.is_some() && !services.uses_etcd {
        let advice = "Free some space on the disk with the data directory, for example by emptying the trash.";
        findings.push(finding(Critical, "catalog-disk-full", "The disk of the server is full", advice));
    } else if let Some(obstacle) = &services.obstacle {
        let advice = format!("Check etcd. The cause: {}.", obstacle.trim_end_matches('.'));
        findings.push(finding(Critical, "changes-blocked", "Nothing can be uploaded or changed", &advice));
    }
    if let (Some(space), Some(advice)) = (services.etcd.space, services.etcd.space_warning()) {
        let found = finding(Warning, "etcd-space-ending", "The database (etcd) is running out of space", &advice);
        findings.push(counting(space.percent(), found));
    }
    if let Some(advice) = services.etcd.version_warning() {
        findings.push(finding(Warning, "etcd-unsafe-version", "This version of etcd can corrupt its data", &advice));
    }
    if let Some(advice) = services.etcd.members.warning() {
        let found = finding(Warning, "etcd-member-missing", "The database (etcd) lacks a member", &advice);
        findings.push(counting(services.etcd.members.answering as u64, found));
    }
    if services.etcd.lacks_compaction {
        let advice = "etcd refuses compactions by TritonTube, or other programs may need the history. Start etcd with \
                      `--auto-compaction-retention 1h`. This advice ends with its next compaction.";
        findings.push(finding(
            Advice,
            "etcd-not-compacted",
            "The history of the database (etcd) keeps growing",
            advice,
        ));
    }
    if !services.has_slots && facts.queue.waiting + facts.queue.processing > 0 {
        let advice = "Start a worker, or start web-svc without `--transcode-slots 0`.";
        findings.push(finding(Warning, "no-worker", "No machine processes the waiting videos", advice));
    }
    if !services.feature_warnings.is_empty() {
        let advice = services.feature_warnings.join(" ");
        findings.push(finding(Warning, "older-processes", "Some services still run an older version", &advice));
    }
    findings
}

/// It stays as advice for a day, because administrators often look after the lesson.
fn overload(facts: &Facts) -> Option<Finding> {
    let at = facts.services.overloaded_at?;
    let age = facts.now.duration_since(at);
    let severity = if age.as_mins() < 15 { Warning } else { Advice };
    let advice =
        "Add a cache (`--media-url`) or another web service. If the processors were idle, raise `--connections-max`.";
    let mut found = finding(severity, "overloaded", "New viewers had to wait, because the server was full", advice);
    found.values.at = Some(at);
    (age.as_hours() < 24).then_some(found)
}

fn space_ending(days: u64) -> Finding {
    let days = days.max(1);
    let text = format!("The space ends in about {}", plural(days, "day"));
    counting(days, finding(Warning, "space-ending", &text, "Add a machine or a larger disk, or delete videos."))
}

fn backup(facts: &Facts, storage: &Storage<'_>) -> Option<Finding> {
    let Some(backup) = &facts.last_backup else {
        let advice = "Create one with `tritonctl backup create DEST`.";
        let has_one_copy =
            facts.bucket.is_none() && (storage.machines.len() < 2 || storage.survey.layout.current.replicas < 2);
        let is_overdue = facts.first_video_at.is_some_and(|at| facts.now.duration_since(at) >= WITHOUT_BACKUP_MAX);
        let severity = if has_one_copy && is_overdue { Warning } else { Advice };
        return Some(finding(severity, "backup-missing", "There is no backup yet", advice));
    };
    let days = u64::try_from(facts.now.duration_since(backup.taken_at).as_hours() / 24).ok()?;
    let text = format!("The last backup is {days} days old");
    let advice = "Run `tritonctl backup create DEST`, or check why the nightly backup fails.";
    (days >= BACKUP_DAYS_MAX).then(|| counting(days, finding(Warning, "backup-old", &text, advice)))
}

/// This is only advice, because another program may copy the backup elsewhere.
fn backup_disk(facts: &Facts) -> Option<Finding> {
    let text = "The last backup is on the same disk as the videos";
    let advice = "If this disk breaks, you lose both. Back up to another disk, or to S3.";
    facts.last_backup.as_ref()?.on_video_disk?.then(|| finding(Advice, "backup-same-disk", text, advice))
}

fn mail(facts: &Facts) -> Option<Finding> {
    let (trouble, waiting) = facts.mail_trouble.as_ref()?;
    let waiting = u64::from(*waiting);
    let text = format!("{} cannot be sent yet", plural(waiting, "mail"));
    let advice = format!("{} Sending goes on by itself, or at once after a successful test mail.", trouble.advice);
    Some(counting(waiting, finding(Warning, "mail-paused", &text, &advice)))
}

fn videos(facts: &Facts) -> Vec<Finding> {
    let (lost, failed, mut findings) = (facts.lost_originals, facts.queue.failed, Vec::new());
    if lost > 0 {
        let text = format!("The catalog lacks {}", plural(lost, "stored video"));
        let advice = "Restore a newer backup, or run `web-svc recover` to get the originals back as private videos.";
        findings.push(counting(lost, finding(Warning, "lost-originals", &text, advice)));
    }
    if failed > 0 {
        let text = format!("{} could not be processed", plural(failed, "video"));
        let advice = "The page of each video has the reason. You can try them again on the Machines page.";
        findings.push(counting(failed, finding(Advice, "videos-failed", &text, advice)));
    }
    findings
}

/// These are only advice, because videos play without captions. Processes with the same problem share a finding.
fn speech(statuses: &[SpeechStatus]) -> impl Iterator<Item = Finding> {
    let problems = [
        (SpeechState::Failed, "speech-model-failed", "The speech model for automatic captions is not ready"),
        (SpeechState::ProgramMissing, "speech-program-missing", "Automatic captions need a program that is missing"),
        (SpeechState::UnsupportedProcessor, "speech-processor", "Automatic captions need a newer processor"),
    ];
    problems.into_iter().filter_map(|(state, code, text)| {
        let affected: Vec<_> = statuses.iter().filter(|status| status.state == state).collect();
        let advice = affected.first()?.detail.as_deref().unwrap_or_default();
        let text = match statuses.len() {
            1 => text.to_owned(),
            all => format!("{text} on {} of {all} workers", affected.len()),
        };
        Some(counting(affected.len() as u64, finding(Advice, code, &text, advice)))
    })
}

fn marked_work(kind: WorkKind, began_at: Option<Timestamp>, now: Timestamp) -> Finding {
    let is_recent = began_at.is_some_and(|time| now.duration_since(time) < WORK_TIME_MAX);
    let (code, text, advice) = match kind {
        WorkKind::Handover => (
            "handover-unfinished",
            "A handover or the removal of a person has not finished",
            "The service continues it by itself. If this lasts, the log has the cause.",
        ),
        WorkKind::StoppedHandover => (
            "handover-stopped",
            "A handover or the removal of a person cannot continue",
            "The log has the person's id and the cause. Repeat it under People, if necessary with another new owner.",
        ),
        WorkKind::GroupChange => (
            "group-change-unfinished",
            "The renaming or deletion of a group has not finished",
            "If this lasts, repeat it under People, Groups.",
        ),
        WorkKind::YearEnd => (
            "year-end-unfinished",
            "The end of the year has not finished",
            "Groups are locked meanwhile. If it has stopped, continue or cancel it under People.",
        ),
        WorkKind::Import => (
            "import-unfinished",
            "An import of metadata has not finished",
            "If it has stopped, run `tritonctl metadata import` again with the same file. Cleaning up waits for it.",
        ),
        WorkKind::Restore => (
            "restore-unfinished",
            "The restore of a backup has not finished",
            "If it has stopped, run `tritonctl backup restore` again with the same backup. Cleaning up waits for it.",
        ),
    };
    finding(if is_recent && kind != WorkKind::StoppedHandover { Advice } else { Warning }, code, text, advice)
}

fn unfinished_work(facts: &Facts) -> Vec<Finding> {
    let marked = facts.unfinished.iter().map(|(kind, began_at)| marked_work(*kind, *began_at, facts.now));
    let mut findings: Vec<Finding> = marked.collect();
    if facts.rebalance.phase == RebalancePhase::Paused && facts.rebalance.full_nodes.is_empty() {
        findings.push(finding(Advice, "move-paused", "The move of videos is paused", "Resume it, or undo it."));
    }
    if !facts.rebalance.staged.is_empty() {
        let advice = "`tritonctl rebalance plan` shows them, and `tritonctl rebalance apply` starts them.";
        findings.push(finding(Advice, "changes-staged", "Changes of the machines have not started yet", advice));
    }
    findings
}

/// Names the machines that are not down, but do not serve all of their content either.
fn slowness(storage: &Storage<'_>) -> Option<Finding> {
    let machines = storage.names(|node| !is_down(node) && !storage.answers(node.id));
    let text = format!("Waiting for {}", machines.join(", "));
    let advice = "A machine that is starting or busy can take a moment to answer. If this lasts, check its disk.";
    (!machines.is_empty()).then(|| naming(machines, finding(Advice, "machine-slow", &text, advice)))
}

pub(super) fn finding(severity: Severity, code: &str, text: &str, advice: &str) -> Finding {
    let (code, text, advice) = (code.to_owned(), format!("{text}."), advice.to_owned());
    Finding { code, severity, values: VerdictValues::default(), text, advice }
}

pub(super) fn naming(machines: Vec<String>, mut finding: Finding) -> Finding {
    finding.values.machines = machines;
    finding
}

pub(super) fn lacking(bytes: u64, mut finding: Finding) -> Finding {
    finding.values.missing_bytes = Some(bytes);
    finding
}

pub(super) fn counting(count: u64, mut finding: Finding) -> Finding {
    finding.values.count = Some(count);
    finding
}

pub(super) fn plural(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
