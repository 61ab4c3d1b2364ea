//! The nemesis causes and ends faults according to the script. Several can be active at a time.

use std::{sync::Arc, time::Duration};

use anyhow::Context as _;
use tokio::{
    task::JoinSet,
    time::{Instant, sleep, sleep_until, timeout},
};
use triton_http::MigrationStep;

use super::{expected_blobs::BlobRun, fault_report::step_name, script::Script};
use crate::{
    counts::{ABORTS, FAULTS},
    fleet::{Effect, Fault, Fleet, Part, Processes},
    guarantee::Violation,
};

/// Time limit for a node to answer again after its fault has ended.
const RECOVERY_MAX: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
const HEALTH_TIMEOUT: Duration = Duration::from_millis(500);

/// Runs the script and ends all faults.
pub(super) async fn inject_faults(processes: &mut Processes, run: &BlobRun, script: &Script) -> anyhow::Result<()> {
    let began = Instant::now();
    let mut events: Vec<(Duration, bool, usize)> = Vec::new();
    for (number, timed) in script.faults.iter().enumerate() {
        events.push((timed.at, true, number));
        events.push((timed.at + timed.duration, false, number));
    }
    events.sort();
    let mut recoveries = JoinSet::new();
    for (at, begins, number) in events {
        while Instant::now() < began + at {
            if let Some(aborted) = processes.restart_aborted().await {
                record_abort(aborted, run, &mut recoveries);
            }
            sleep_until((began + at).min(Instant::now() + POLL_INTERVAL)).await;
        }
        let fault = script.faults[number].fault;
        if begins {
            run.log(&format!("{fault} for {:?}", script.faults[number].duration));
            run.count(FAULTS, &fault.kind());
            run.faults.start(fault);
            processes.inject(fault).await?;
        } else {
            processes.heal(fault).await?;
            run.log(&format!("healed: {fault}"));
            if matches!(fault.effect, Effect::Aborted(..))
                && let Some(aborted) = processes.disarm().await
            {
                record_abort(aborted, run, &mut recoveries);
            }
            recoveries.spawn(end_when_recovered(Arc::clone(run), fault));
        }
    }
    while let Some(ended) = recoveries.join_next().await {
        ended.context("a task that watches a node failed")?;
    }
    Ok(())
}

/// Records a process that aborted at a step and was restarted. Until it answers, it counts as killed.
fn record_abort((step, part): (MigrationStep, Part), run: &BlobRun, recoveries: &mut JoinSet<()>) {
    run.log(&format!("{part:?} aborted at step {step} and was restarted"));
    run.count(ABORTS, &step_name(step));
    let fault = Fault::new(part, Effect::Killed);
    run.faults.start(fault);
    recoveries.spawn(end_when_recovered(Arc::clone(run), fault));
}

/// Waits until an affected node serves its copies again: it answers, and knows the deletes that it missed. Permanent
/// damage counts as a fault until the end of the run.
async fn end_when_recovered(run: BlobRun, fault: Fault) {
    for number in fault.part.nodes().filter(|_| fault.affects_clients()) {
        let (nodes, began) = (run.nodes(), Instant::now());
        while !matches!(timeout(HEALTH_TIMEOUT, nodes[number].info()).await, Ok(Ok(info)) if !info.reconciling) {
            if began.elapsed() > RECOVERY_MAX {
                run.violation(Violation::NotRecovered, &format!("not {RECOVERY_MAX:?} after: {fault}"));
                break;
            }
            sleep(POLL_INTERVAL).await;
        }
    }
    if !fault.is_permanent() {
        run.faults.end(fault);
    }
}
