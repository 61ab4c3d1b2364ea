//! Unit tests of `operation::machines::verdicts`.

use std::collections::BTreeSet;

use triton_api::rest::{
    cluster::NodeHealth,
    health::{Severity, SpaceSample},
    rebalance::RebalancePhase,
    storage::DiskState,
    transcription::{SpeechState, SpeechStatus},
};
use triton_cluster::{
    nodes::replacement::Obstacle,
    planning::{
        outlook::Mend,
        survival::{Survival, Unit},
    },
};
use web_svc::operation::machines::verdicts::{Facts, judge, placement_findings::SURVIVAL_CODES, space::with_sample};

use super::sample_facts::{GIB, KEPT_BYTES, days_ago, id, installation, kill, let_differ};

/// The answer and the reason for each machine.
fn answers(facts: &Facts) -> Vec<String> {
    let machines = judge(facts).machines.into_iter();
    machines.map(|machine| format!("{:?} {}", machine.switch_off.answer, machine.switch_off.code)).collect()
}

fn codes(facts: &Facts) -> Vec<String> {
    judge(facts).findings.into_iter().map(|finding| finding.code).collect()
}

#[test]
fn healthy_machine_may_go_only_if_two_others_have_its_videos() {
    assert_eq!(answers(&installation(&["a"], 3)), ["No videos-stop"]);
    assert_eq!(answers(&installation(&["a", "b"], 3)), ["No uploads-stop"; 2]);
    assert_eq!(answers(&installation(&["a", "b", "c"], 3)), ["Yes copies-elsewhere"; 3]);
    assert_eq!(answers(&installation(&["a", "b", "c", "d"], 3)), ["Yes copies-elsewhere"; 4]);
    assert_eq!(answers(&installation(&["a", "b", "c"], 2)), ["No one-copy-left"; 3]);
    assert_eq!(answers(&installation(&["a", "b", "c"], 1)), ["No videos-stop"; 3]);
}

#[test]
fn dead_machine_makes_the_others_wait_for_it() {
    let without_first = |machines| {
        let mut facts = installation(machines, 3);
        kill(&mut facts, 0);
        facts
    };
    assert_eq!(answers(&without_first(&["a", "b"])), ["NotNow not-answering", "No videos-stop"]);
    assert_eq!(answers(&without_first(&["a", "b", "c"]))[1..], ["NotNow uploads-stop"; 2]);
    let four = without_first(&["a", "b", "c", "d"]);
    assert_eq!(answers(&four)[1..], ["NotNow one-copy-left"; 3]);
    assert_eq!(judge(&four).machines[1].switch_off.values.machines, ["a"]);
}

#[test]
fn nodes_of_one_machine_stop_together() {
    let facts = installation(&["a", "a", "b"], 3);
    assert_eq!(answers(&facts), ["No uploads-stop", "No one-copy-left"]);
    assert_eq!(judge(&facts).summary.values.count, Some(2));
    assert_eq!(judge(&installation(&["a", "a", "a"], 3)).summary.code, "one-copy");
}

#[test]
fn website_and_etcd_are_never_taken_for_granted() {
    let mut facts = installation(&["web", "b", "c"], 3);
    assert_eq!(answers(&facts)[..2], ["No runs-website", "Yes copies-elsewhere"]);
    facts.services.uses_etcd = true;
    assert_eq!(answers(&facts)[..2], ["No runs-website", "CheckFirst check-etcd"]);
    facts.services.has_others = true;
    assert_eq!(answers(&facts)[0], "CheckFirst check-website");
    kill(&mut facts, 2);
    assert_eq!(answers(&facts)[0], "NotNow uploads-stop");
}

#[test]
fn incomplete_copies_keep_their_machines_on() {
    let mut facts = installation(&["a", "b", "c", "d"], 3);
    let_differ(&mut facts, &[&[0, 1]]);
    assert_eq!(answers(&facts), ["NotNow repairing", "NotNow repairing", "NotNow repairing", "Yes copies-elsewhere"]);
    assert_eq!(judge(&facts).summary.code, "repairing");

    // Only `a` has the newest content, so nobody may promise that all videos play without it.
    let mut facts = installation(&["a", "b", "c"], 3);
    let_differ(&mut facts, &[&[0], &[1]]);
    kill(&mut facts, 2);
    assert_eq!(answers(&facts)[0], "NotNow repairing");
}

#[test]
fn move_keeps_all_machines_on() {
    let mut facts = installation(&["a", "b", "c", "d"], 3);
    facts.rebalance.phase = RebalancePhase::Paused;
    assert_eq!(answers(&facts), ["NotNow moving"; 4]);
    assert_eq!(codes(&facts), ["move-paused"]);
}

#[test]
fn full_failing_or_starting_nodes_cannot_take_over() {
    let healthy = installation(&["a", "b", "c"], 3);
    let (mut full, mut failing, mut starting) = (healthy.clone(), healthy.clone(), healthy);
    full.survey.nodes[0].free_bytes = Some(KEPT_BYTES);
    failing.survey.nodes[0].disk = Some(DiskState::ReadOnly);
    starting.survey.nodes[0].reconciling = true;
    for (facts, code) in [(&full, "disk-full"), (&failing, "disk-failing"), (&starting, "machine-slow")] {
        assert_eq!(answers(facts)[1..], ["NotNow uploads-stop"; 2], "{code}");
        assert_eq!(codes(facts), [code]);
    }
    assert_eq!(answers(&full)[0], "Yes copies-elsewhere");
}

#[test]
fn one_copy_without_a_backup_is_a_warning_after_a_week() {
    for (machines, days, severity) in [(1, 6, Severity::Good), (1, 7, Severity::Warning), (3, 7, Severity::Good)] {
        let mut facts = installation(&["a", "b", "c"][..machines], 3);
        facts.last_backup = None;
        facts.first_video_at = Some(facts.now - jiff::SignedDuration::from_hours(24 * days));
        assert_eq!(judge(&facts).summary.severity, severity, "{machines} machines after {days} days");
    }
}

#[test]
fn worst_finding_comes_first_and_is_the_summary() {
    let mut facts = installation(&["a", "b", "c"], 3);
    assert_eq!((judge(&facts).summary.text.as_str(), codes(&facts).len()), ("Every video is safe.", 0));
    (facts.last_backup, facts.queue.failed) = (None, 2);
    assert_eq!(judge(&facts).summary.severity, Severity::Good, "advice needs no administrator");
    facts.lost_originals = 1;
    facts.names.insert(id(0), "basement".to_owned());
    kill(&mut facts, 0);
    assert_eq!(judge(&facts).summary.text, "basement does not answer.");
    facts.services.obstacle = Some("etcd has no quorum".to_owned());
    assert_eq!(codes(&facts)[0], "catalog-disk-full");
    facts.services.uses_etcd = true;
    assert_eq!(codes(&facts), ["changes-blocked", "machine-away", "lost-originals", "backup-missing", "videos-failed"]);
    kill(&mut facts, 1);
    assert_eq!(judge(&facts).summary.code, "uploads-fail");
    kill(&mut facts, 2);
    assert_eq!(judge(&facts).summary.code, "videos-unavailable");
}

#[test]
fn one_missed_answer_raises_no_alarm() {
    let mut facts = installation(&["a", "b", "c"], 3);
    kill(&mut facts, 0);
    facts.survey.nodes[0].health = NodeHealth::Suspect;
    let summary = judge(&facts).summary;
    assert_eq!((summary.severity, summary.text.as_str()), (Severity::Advice, "Waiting for a."));
    assert_eq!(answers(&facts)[1], "NotNow uploads-stop");
}

#[test]
fn unreadable_partition_is_not_called_safe() {
    let mut facts = installation(&["a", "b", "c"], 3);
    facts.survey.partitions[7].readable_on.remove(&id(0));
    assert_eq!(judge(&facts).summary.code, "machine-slow");
    assert_eq!(answers(&facts), ["NotNow not-answering", "NotNow uploads-stop", "NotNow uploads-stop"]);
}

#[test]
fn new_copies_are_promised_only_without_an_obstacle() {
    let mut facts = installation(&["a", "b", "c", "d"], 3);
    kill(&mut facts, 0);
    assert_eq!(judge(&facts).summary.values.at, Some(days_ago(-1)));
    for (obstacle, explanation) in [
        (Obstacle::TooFewNodes, None),
        (Obstacle::NoRoom(GIB), Some("healing-lacks-room")),
        (Obstacle::MayLoseContent, Some("healing-blocked")),
    ] {
        facts.survey.outlook.obstacle = Some(obstacle);
        assert_eq!(judge(&facts).summary.values.at, None);
        assert_eq!(codes(&facts).get(1).map(String::as_str), explanation);
    }
}

#[test]
fn wrong_secret_and_new_disk_are_not_called_silence() {
    let mut facts = installation(&["a", "b", "c", "d"], 3);
    kill(&mut facts, 0);
    kill(&mut facts, 1);
    facts.survey.nodes[0].wrong_secret = true;
    facts.survey.nodes[1].found_instead = Some(id(9));
    assert_eq!(codes(&facts), ["wrong-secret", "disk-replaced"]);
}

#[test]
fn every_verdict_of_survival_has_a_gauge() {
    let mut facts = installation(&["a", "b", "c"], 3);
    let mut verdicts = vec![Survival::Incomplete, Survival::Heals(Unit::Zone)];
    for unit in [Unit::Disk, Unit::Machine] {
        verdicts.extend([Survival::Heals(unit), Survival::NoSpare(unit), Survival::NoRoom(unit, vec![id(0)], GIB)]);
        verdicts.extend([Survival::UploadsStop(unit, vec![id(0)]), Survival::Loses(unit, vec![id(0)])]);
    }
    let code = |verdict| {
        facts.survey.outlook.survival = Some(verdict);
        judge(&facts).survival.unwrap().code
    };
    assert_eq!(verdicts.into_iter().map(code).collect::<BTreeSet<_>>(), SURVIVAL_CODES.map(str::to_owned).into());
}

#[test]
fn unfit_weights_are_a_warning_unless_somebody_chose_them() {
    let mut facts = installation(&["a", "b", "c"], 3);
    facts.survey.outlook.mend = Some(Mend {
        crowded_partitions: 0,
        bytes_to_move: GIB,
        usable_bytes_before: 10 * GIB,
        usable_bytes_after: 20 * GIB,
        missing_bytes: 0,
    });
    let advice = judge(&facts).summary.advice;
    assert!(advice.contains("`tritonctl rebalance spread`. It moves 1.0 GiB. Afterwards, the cluster can hold 20 GiB"));
    facts.survey.nodes[0].weight += 1;
    assert_eq!(judge(&facts).summary.code, "safe");
    assert_eq!(codes(&facts), ["weights-unfit"]);
}

#[test]
fn old_backup_and_a_queue_without_workers_are_warnings() {
    let mut facts = installation(&["web"], 3);
    facts.services.has_slots = false;
    facts.last_backup.as_mut().unwrap().taken_at = days_ago(7);
    assert!(codes(&facts).is_empty());
    facts.last_backup.as_mut().unwrap().taken_at = days_ago(8);
    assert_eq!(judge(&facts).summary.text, "The last backup is 8 days old.");
    facts.queue.waiting = 1;
    assert_eq!(codes(&facts), ["no-worker", "backup-old"]);
}

#[test]
fn free_space_counts_copies_reserves_and_shared_disks() {
    let free_gib = |facts: &Facts| judge(facts).space.free_bytes.unwrap() / GIB;
    assert_eq!(free_gib(&installation(&["a", "b", "c"], 3)), 300);
    assert_eq!(free_gib(&installation(&["a", "b", "c", "d"], 3)), 400);
    let mut facts = installation(&["a", "a", "a"], 3);
    facts.survey.nodes[1].same_disk_as = Some(id(0));
    facts.survey.nodes[2].same_disk_as = Some(id(0));
    assert_eq!((free_gib(&facts), judge(&facts).machines[0].capacity_bytes), (100, 1000 * GIB));
    facts.survey.nodes[2].same_disk_as = None;
    assert_eq!(free_gib(&facts), 150, "only two nodes share a disk");
}

#[test]
fn forecast_needs_a_week_of_growth_and_ignores_older_months() {
    let mut facts = installation(&["a"], 3);
    facts.survey.nodes[0].free_bytes = Some(KEPT_BYTES + 2 * GIB);
    let mut days_left = |samples: &[(i64, u64)]| {
        facts.history =
            samples.iter().map(|&(days, used_bytes)| SpaceSample { at: days_ago(days), used_bytes }).collect();
        (judge(&facts).space.days_left, codes(&facts))
    };
    assert_eq!(days_left(&[(6, 0)]), (None, vec![]));
    assert_eq!(days_left(&[(10, GIB)]), (None, vec![]));
    assert_eq!(days_left(&[(10, 2 * GIB)]), (None, vec![]));
    assert_eq!(days_left(&[(10, 0)]), (Some(20), vec!["space-ending".to_owned()]));
    assert_eq!(days_left(&[(40, 0), (30, GIB / 2)]), (Some(120), vec![]));
}

#[test]
fn history_has_one_sample_per_day_and_a_limit() {
    let sample = |days| SpaceSample { at: days_ago(days), used_bytes: 1 };
    assert_eq!(with_sample(&[sample(0)], sample(0)), None);
    assert_eq!(with_sample(&[sample(1), sample(-400)], sample(0)), Some(vec![sample(1), sample(0)]));
    let long: Vec<_> = (1..=180).rev().map(sample).collect();
    let next = with_sample(&long, sample(0)).unwrap();
    assert_eq!((next.len(), next[0], next[179]), (180, sample(179), sample(0)));
}

#[test]
fn problems_of_speech_recognition_are_advice_with_one_finding_for_each_kind() {
    use SpeechState::{Downloading, Failed, Idle, ProgramMissing, Ready, UnsupportedProcessor};
    let status = |state| SpeechStatus { state, model: "base".into(), progress: 0.0, detail: Some("Do this.".into()) };
    let mut facts = installation(&["a", "b", "c"], 3);
    facts.services.speech = [Idle, Downloading, Ready].map(status).into();
    assert!(codes(&facts).is_empty());

    facts.services.speech = [ProgramMissing, Ready, UnsupportedProcessor, Failed, Failed].map(status).into();
    assert_eq!(codes(&facts), ["speech-model-failed", "speech-program-missing", "speech-processor"]);
    let health = judge(&facts);
    let failed = &health.findings[0];
    assert!(failed.text.ends_with("on 2 of 5 workers."), "{failed:?}");
    assert_eq!((failed.values.count, failed.advice.as_str()), (Some(2), "Do this."));
    assert_eq!((health.summary.code.as_str(), health.speech.len()), ("safe", 5));
}

#[test]
fn outdated_node_is_not_reported_as_silent() {
    let mut facts = installation(&["a", "b", "c"], 3);
    kill(&mut facts, 0);
    facts.survey.nodes[0].outdated = true;
    assert_eq!(codes(&facts), ["disk-outdated"]);
}

#[test]
fn clock_of_the_minority_is_the_wrong_one() {
    let mut facts = installation(&["a", "b", "c"], 3);
    facts.survey.nodes[1].clock_differs = true;
    let summary = judge(&facts).summary;
    assert_eq!((summary.code.as_str(), summary.values.machines), ("clock-wrong", vec!["b".to_owned()]));
    facts.survey.nodes[2].clock_differs = true;
    assert_eq!(codes(&facts), ["own-clock-wrong"]);
}
