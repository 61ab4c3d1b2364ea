//! Says what the storage nodes would survive, and where the layout does not suit the machines and disks.

use triton_api::{
    NodeId,
    byte_size::bytes,
    rest::{
        health::{
            Finding,
            Severity::{Advice, Good, Warning},
            VideoSpace,
        },
        layout::PARTITIONS,
    },
};
use triton_cluster::planning::{
    outlook::Mend,
    survival::{Survival, Unit},
};

use super::{
    Facts,
    findings::{finding, lacking, naming},
    storage::{Storage, is_down},
};

/// All codes of [`survival`].
pub const SURVIVAL_CODES: [&str; 11] = [
    "survives-zone",
    "survives-machine",
    "survives-disk",
    "no-spare-machine",
    "no-spare-disk",
    "no-room-to-heal",
    "uploads-would-stop",
    "uploads-need-all-disks",
    "copies-incomplete",
    "machine-is-vital",
    "disk-is-vital",
];

const ONE_MACHINE: &str = "All disks are in one machine. If it breaks, only a backup brings the videos back.";
const STAYS_UP: &str = "Videos keep playing, and uploads keep working.";

pub(super) fn all(facts: &Facts, storage: &Storage<'_>, space: &VideoSpace) -> Vec<Finding> {
    let mut findings = Vec::new();
    let machines = storage.names(|node| facts.rebalance.full_nodes.contains(&node.id));
    if !machines.is_empty() {
        let text = format!("The move of videos waits for room on {}", machines.join(", "));
        // An abort would wait for the silent nodes of the former layout.
        let can_abort = !storage.survey.nodes.iter().any(|node| is_down(node) && node.partitions > 0);
        let abort = if can_abort { " `tritonctl rebalance abort` undoes it." } else { "" };
        let advice = format!("{} The move then continues.{abort}", more_room(storage));
        findings.push(naming(machines, finding(Warning, "move-lacks-room", &text, &advice)));
    }
    findings.extend(storage.survey.outlook.mend.map(|mend| misplacement(storage, space, mend)));
    findings.extend(survival(storage).filter(|found| found.severity.needs_attention()));
    findings
}

/// The failure that the nodes would survive, in one sentence.
pub(super) fn survival(storage: &Storage<'_>) -> Option<Finding> {
    let names = |ids: &[NodeId]| storage.names(|node| ids.contains(&node.id));
    Some(match storage.survey.outlook.survival.as_ref()? {
        Survival::Heals(Unit::Zone) => {
            let text = "Any one zone may fail. If one machine fails, the others have room for its copies";
            finding(Good, "survives-zone", text, STAYS_UP)
        }
        Survival::Heals(unit) => {
            let text = format!("Any one {} may fail, and the others have room for its copies", noun(*unit));
            let advice = if *unit == Unit::Disk { ONE_MACHINE } else { STAYS_UP };
            finding(Good, &format!("survives-{}", noun(*unit)), &text, advice)
        }
        Survival::NoSpare(unit) => {
            let noun = noun(*unit);
            let text = format!("Any one {noun} may fail, but its copies are missing until you replace it");
            let advice = format!("With a further {noun}, the cluster could make new copies by itself.");
            finding(Good, &format!("no-spare-{noun}"), &text, &advice)
        }
        Survival::NoRoom(unit, ids, missing_bytes) => no_room(storage, *unit, ids, *missing_bytes),
        Survival::UploadsStop(Unit::Disk, _) => {
            let text = "No video is lost if one disk fails, but uploads would stop";
            finding(Advice, "uploads-need-all-disks", text, ONE_MACHINE)
        }
        Survival::UploadsStop(_, ids) => {
            let text =
                format!("No video is lost if one machine fails, but uploads stop without {}", names(ids).join(" or "));
            naming(names(ids), finding(Advice, "uploads-would-stop", &text, "With one more machine, they would go on."))
        }
        Survival::Incomplete => {
            let text = "Some copies are not complete yet, so keep all machines on";
            finding(Advice, "copies-incomplete", text, "This ends with the running move or repair.")
        }
        Survival::Loses(Unit::Disk, _) => finding(
            Advice,
            "disk-is-vital",
            "Videos would be lost if one disk failed",
            "Keep a backup on another disk.",
        ),
        Survival::Loses(_, ids) => {
            let text = format!("Videos would be lost if {} failed", names(ids).join(" or "));
            naming(
                names(ids),
                finding(Advice, "machine-is-vital", &text, "Some videos have no copy on another machine that answers."),
            )
        }
    })
}

fn noun(unit: Unit) -> &'static str {
    match unit {
        Unit::Disk => "disk",
        Unit::Machine => "machine",
        Unit::Zone => "zone",
    }
}

fn more_room(storage: &Storage<'_>) -> &'static str {
    if storage.survey.nodes.windows(2).all(|pair| pair[0].zone == pair[1].zone) {
        "Add a machine or disks, or delete videos."
    } else {
        "Add a machine or disks to the fullest zone, or delete videos."
    }
}

fn no_room(storage: &Storage<'_>, unit: Unit, ids: &[NodeId], missing_bytes: u64) -> Finding {
    let machines = storage.names(|node| ids.contains(&node.id));
    let disks = ids.iter().filter(|_| unit == Unit::Disk).filter_map(|id| storage.node(*id));
    let disks: Vec<_> = disks.map(|node| node.url.clone()).collect();
    let lost = disks.first().map_or_else(|| machines.join(", "), ToString::to_string);
    let text = format!("Any one {} may fail, but the others lack the room for its copies", noun(unit));
    let advice = format!("Without {lost}, they would lack {}. {}", bytes(missing_bytes), more_room(storage));
    let mut found = finding(Warning, "no-room-to-heal", &text, &advice);
    found.values.nodes = disks;
    naming(machines, lacking(missing_bytes, found))
}

fn misplacement(storage: &Storage<'_>, space: &VideoSpace, mend: Mend) -> Finding {
    let first = match mend.missing_bytes {
        0 => "Run".to_owned(),
        missing => format!("The disks lack {} to mend this. {} Then run", bytes(missing), more_room(storage)),
    };
    let advice = format!(
        "{first} `tritonctl rebalance spread`. It moves {}. Afterwards, the cluster can hold {} of videos; now it can hold {}.",
        bytes(mend.bytes_to_move),
        bytes(mend.usable_bytes_after),
        bytes(mend.usable_bytes_before)
    );
    let mut found = if mend.crowded_partitions > 0 {
        let text = format!(
            "Copies share a machine or a zone without need, in {} of {PARTITIONS} partitions",
            mend.crowded_partitions
        );
        finding(Warning, "copies-share-machine", &text, &advice)
    } else {
        // Different weights may be an operator's choice, which does no harm while there is much room.
        let are_chosen = storage.survey.nodes.windows(2).any(|pair| pair[0].weight != pair[1].weight);
        let severity = if are_chosen && space.used_bytes < mend.usable_bytes_before / 2 { Advice } else { Warning };
        finding(severity, "weights-unfit", "The shares of the nodes do not fit their disks", &advice)
    };
    found.values.count = Some(mend.crowded_partitions as u64).filter(|count| *count > 0);
    found.values.bytes_to_move = Some(mend.bytes_to_move);
    found.values.usable_bytes = Some(mend.usable_bytes_after);
    found.values.missing_bytes = Some(mend.missing_bytes).filter(|bytes| *bytes > 0);
    found
}
