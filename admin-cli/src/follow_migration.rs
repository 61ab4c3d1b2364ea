//! Starts a rebalance and follows it to its end.

use std::time::Duration;

use indicatif::ProgressBar;
use triton_api::{
    NodeId,
    rest::{
        cluster::Node,
        rebalance::{ApplyRequest, Rebalance, RebalancePhase, RebalancePlan},
    },
};
use triton_client::ClientError;

use crate::{
    commands::rebalance_command::two_nodes_note,
    connection::Session,
    failure::Failure,
    output, progress_bar,
    quantities::{bytes, remaining},
    retry_budget::RetryBudget,
};

/// Interval for checking the state of a rebalance.
const POLL_INTERVAL: Duration = Duration::from_millis(400);

/// Applies exactly this plan, and follows the rebalance if `wait` is true. A plan without changes is already done. The
/// server refuses a plan that loses content unless `request` accepts the loss.
pub(crate) async fn apply(
    session: &Session,
    plan: &RebalancePlan,
    wait: bool,
    request: ApplyRequest,
) -> Result<Rebalance, Failure> {
    if plan.changes.is_empty() {
        session.output.note("No changes are staged: there is nothing to do.");
        return Ok(session.client.rebalance().await?);
    }
    session.output.note(&announce(plan));
    if let Some(note) = two_nodes_note(plan) {
        session.output.note(note);
    }
    for warning in &plan.warnings {
        output::warn(warning);
    }
    let begun = session.client.rebalance_apply(ApplyRequest { epoch: Some(plan.epoch), ..request }).await;
    let begun = begun.map_err(|error| {
        // After other errors, the rebalance may have started.
        let is_refused = matches!(&error, ClientError::Problem(problem) if problem.status < 500);
        match Failure::from(error) {
            Failure::Failed(text) if is_refused => Failure::Failed(format!("{text} The changes stay staged.")),
            failure => failure,
        }
    })?;
    if !wait {
        session.output.note("The rebalance has started. Follow it with `tritonctl rebalance status --watch`.");
        return Ok(begun);
    }
    let ended = follow(session).await?;
    let nodes = session.client.nodes().await?.items;
    match ended.last.as_ref().and_then(|last| last.reason.as_ref()) {
        Some(reason) if have_joined_and_left(plan, &nodes) => {
            session.output.note(&format!("The cluster has adapted the plan, because {reason}."));
        }
        _ => outcome(plan, &nodes)?,
    }
    Ok(ended)
}

fn announce(plan: &RebalancePlan) -> String {
    let changes = plan.changes.join("; ");
    format!("{changes}: {} replicas, {} to move.", plan.replicas_to_move, bytes(plan.bytes_to_move))
}

/// Returns true if the plan adds or empties nodes, and all of that has happened. An automatic replacement may have
/// changed the shares meanwhile.
fn have_joined_and_left(plan: &RebalancePlan, nodes: &[Node]) -> bool {
    let stores = |id| nodes.iter().any(|node| node.id == id && node.partitions > 0);
    let changed: Vec<_> =
        plan.nodes.iter().filter(|node| (node.partitions_before > 0) != (node.partitions_after > 0)).collect();
    !changed.is_empty() && changed.iter().all(|node| stores(node.id) == (node.partitions_after > 0))
}

/// Returns an error unless every node stores what the plan announced. After an abort, the nodes store what they stored
/// before.
fn outcome(plan: &RebalancePlan, nodes: &[Node]) -> Result<(), Failure> {
    let holds = |id| nodes.iter().find(|node| node.id == id).map_or(0, |node| node.partitions);
    if plan.nodes.iter().all(|node| holds(node.id) == node.partitions_after) {
        return Ok(());
    }
    Err(Failure::Failed(
        "The rebalance was aborted or changed, so the nodes do not store what was planned. `rebalance plan` shows what \
         is staged."
            .into(),
    ))
}

/// Follows the rebalance until it has finished, or has paused for lack of room.
pub(crate) async fn follow(session: &Session) -> Result<Rebalance, Failure> {
    let bar = progress_bar::status(None);
    let mut retries = RetryBudget::default();
    loop {
        match session.client.rebalance().await {
            Ok(state) if state.phase == RebalancePhase::Stable => {
                bar.finish_and_clear();
                session.output.note(&format!("The rebalance has finished; epoch {} is in force.", state.epoch));
                return Ok(state);
            }
            Ok(state) if state.phase == RebalancePhase::Paused && !state.full_nodes.is_empty() => {
                bar.finish_and_clear();
                return Err(lack_of_room(&state.full_nodes, &session.client.nodes().await?.items));
            }
            Ok(state) => {
                retries.reset();
                show(&bar, &state);
            }
            Err(error) => {
                bar.set_message(error.to_string());
                retries.spend(error)?;
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn lack_of_room(full: &[NodeId], nodes: &[Node]) -> Failure {
    let name = |id: &NodeId| {
        nodes.iter().find(|node| node.id == *id).map_or_else(|| id.to_string(), |node| node.url.to_string())
    };
    Failure::Failed(format!(
        "The rebalance has paused, because there is no room on {}. Add a node, or delete videos and empty the trash: \
         it then continues by itself. `tritonctl rebalance abort` undoes it.",
        full.iter().map(name).collect::<Vec<_>>().join(", ")
    ))
}

fn show(bar: &ProgressBar, state: &Rebalance) {
    // A cluster without content has partitions to move, but no bytes.
    let (done, total) = match state.bytes_total {
        0 => (u64::from(state.partitions_done), u64::from(state.partitions_total)),
        total => (state.bytes_done, total),
    };
    bar.set_length(total.max(done));
    bar.set_position(done);
    bar.set_message(line(state));
}

/// The state of a rebalance in one line.
pub fn line(state: &Rebalance) -> String {
    let mut parts = vec![
        format!("{}/{} partitions", state.partitions_done, state.partitions_total),
        format!("{} of {}", bytes(state.bytes_done), bytes(state.bytes_total)),
    ];
    if state.phase == RebalancePhase::Paused {
        parts.push(if state.full_nodes.is_empty() { "paused" } else { "paused until there is room" }.to_owned());
    } else {
        parts.push(format!("{}/s", bytes(state.bytes_per_second)));
        parts.extend(state.eta_seconds.map(|seconds| format!("{} left", remaining(seconds))));
    }
    parts.extend(state.errors.last().map(|error| format!("last error: {error}")));
    parts.join(", ")
}
