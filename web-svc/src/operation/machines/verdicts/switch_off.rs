//! Answers "Is it safe to switch off this machine?".
//!
//! It is safe if the website and uploads keep working, and two other machines have a complete copy of each of its
//! partitions. In doubt, the answer is not yes.

use triton_api::rest::{
    cluster::Node,
    health::{SwitchOff, SwitchOffAnswer, VerdictValues},
    rebalance::RebalancePhase,
};

use super::{
    Facts,
    storage::{NodeGroup, Partition, Storage, is_down, refuses_uploads},
};

/// The number of other machines that must have each partition.
const COPIES_LEFT_MIN: usize = 2;

/// The worst thing that would happen without a machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Harm {
    VideosStop,
    /// The copies differ, so nobody knows which of them are complete.
    Repairing,
    UploadsStop,
    OneCopyLeft,
}

pub(super) fn of(facts: &Facts, storage: &Storage<'_>, machine: &NodeGroup<'_>) -> SwitchOff {
    use SwitchOffAnswer::{CheckFirst, No, NotNow, Yes};

    if machine.runs_website && !facts.services.has_others {
        return verdict(No, "runs-website", "This machine runs the website.");
    }
    let is_moving = facts.rebalance.phase != RebalancePhase::Stable || storage.survey.layout.next.is_some();
    if is_moving && !machine.nodes.iter().copied().any(is_down) {
        return verdict(NotNow, "moving", "Videos are moving. Wait until the move has ended.");
    }
    // A node that does not answer may have content that no other node has.
    if machine.nodes.iter().any(|node| is_down(node) || !storage.answers(node.id)) {
        return verdict(NotNow, "not-answering", "It does not answer, or it is still starting.");
    }
    let partitions: Vec<_> = storage.partitions.iter().filter(|partition| stores(machine, partition)).collect();
    if let Some(harm) = harm_now(storage, machine, &partitions) {
        return refusal(storage, machine, harm, is_safe_if_healthy(storage, machine, &partitions));
    }
    if machine.runs_website {
        let text = "Its videos are safe, but it runs this website. Check that a web service and most members of etcd \
                    run on other machines.";
        return verdict(CheckFirst, "check-website", text);
    }
    if facts.services.uses_etcd {
        let text = "Its videos are safe. If it also runs etcd, check that most members keep running.";
        return verdict(CheckFirst, "check-etcd", text);
    }
    if partitions.is_empty() {
        return verdict(Yes, "empty", "It has no videos.");
    }
    verdict(Yes, "copies-elsewhere", "At least two other machines have each of its videos.")
}

fn stores(machine: &NodeGroup<'_>, partition: &Partition<'_>) -> bool {
    partition.replicas.iter().chain(partition.copies.groups.iter().flatten()).any(|id| machine.has(*id))
}

fn harm_now(storage: &Storage<'_>, machine: &NodeGroup<'_>, partitions: &[&Partition<'_>]) -> Option<Harm> {
    let copies_left = |partition: &&Partition<'_>| {
        storage.machines_with(partition, |id| !machine.has(id) && storage.serves(partition, id))
    };
    let copies_left = partitions.iter().map(copies_left).min()?;
    let mut groups = partitions.iter().flat_map(|partition| &partition.copies.groups);
    if copies_left == 0 {
        Some(Harm::VideosStop)
    } else if groups.any(|group| group.iter().all(|id| machine.has(*id))) {
        // The texts of the next two cases promise that all videos play.
        Some(Harm::Repairing)
    } else if !storage.accepts_uploads(|node| !machine.has(node.id) && is_healthy(storage, node)) {
        Some(Harm::UploadsStop)
    } else if copies_left < COPIES_LEFT_MIN {
        Some(Harm::OneCopyLeft)
    } else {
        partitions.iter().any(|partition| partition.copies.needs_repair).then_some(Harm::Repairing)
    }
}

/// Returns true if waiting helps: the machine could be switched off if all others were healthy and complete.
fn is_safe_if_healthy(storage: &Storage<'_>, machine: &NodeGroup<'_>, partitions: &[&Partition<'_>]) -> bool {
    storage.accepts_uploads(|node| !machine.has(node.id))
        && partitions.iter().all(|partition| storage.machines_with(partition, |id| !machine.has(id)) >= COPIES_LEFT_MIN)
}

fn is_healthy(storage: &Storage<'_>, node: &Node) -> bool {
    storage.answers(node.id) && !refuses_uploads(node)
}

fn refusal(storage: &Storage<'_>, machine: &NodeGroup<'_>, harm: Harm, is_temporary: bool) -> SwitchOff {
    let (code, text) = match harm {
        Harm::VideosStop => ("videos-stop", "Videos would stop playing."),
        Harm::Repairing => ("repairing", "Some copies are not complete yet."),
        Harm::UploadsStop => ("uploads-stop", "Videos would still play, but uploads would fail."),
        Harm::OneCopyLeft => {
            ("one-copy-left", "Everything would still work, but some videos would have only one copy.")
        }
    };
    if !is_temporary {
        return verdict(SwitchOffAnswer::No, code, text);
    }
    let machines = storage.names(|node| !machine.has(node.id) && node.partitions > 0 && !is_healthy(storage, node));
    let text =
        if machines.is_empty() { text.to_owned() } else { format!("{text} First check {}.", machines.join(", ")) };
    SwitchOff {
        values: VerdictValues { machines, ..VerdictValues::default() },
        ..verdict(SwitchOffAnswer::NotNow, code, &text)
    }
}

fn verdict(answer: SwitchOffAnswer, code: &str, text: &str) -> SwitchOff {
    SwitchOff { answer, code: code.to_owned(), values: VerdictValues::default(), text: text.to_owned() }
}
