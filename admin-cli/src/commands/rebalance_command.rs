//! `tritonctl rebalance`.

use clap::Subcommand;
use triton_api::{
    Epoch, Page,
    rest::rebalance::{
        ApplyRequest, FinishedRebalance, LossQuery, LostBlob, PlannedDisk, PlannedNode, Rebalance, RebalancePhase,
        RebalancePlan,
    },
};

use super::node_command::show_plan;
use crate::{
    connection::Session,
    failure::Failure,
    follow_migration,
    quantities::{self, bytes},
    table::{self, enum_name, fields},
};

const NOTHING_TO_MEND: &str = "The copies are spread as well as possible: there is nothing to mend.";

#[derive(Debug, Subcommand)]
pub(crate) enum RebalanceCommand {
    /// Show what applying the staged changes would move
    Plan,
    /// Start the rebalance and follow it to its end
    Apply {
        /// Only apply if `plan` still shows this epoch
        #[arg(long, value_parser = quantities::id::<Epoch>)]
        epoch: Option<Epoch>,
        /// Start the rebalance and return
        #[arg(long)]
        no_wait: bool,
        /// Show what would be moved, without changing anything
        #[arg(long, conflicts_with = "no_wait")]
        dry_run: bool,
        /// Continue even if content is lost because all of its replicas are on removed nodes (`losses` lists it)
        #[arg(long)]
        accept_loss: bool,
    },
    /// Move copies that share a machine apart, and fit the weights to the disks; also applies the staged changes
    Spread {
        /// Start the rebalance and return
        #[arg(long)]
        no_wait: bool,
        /// Show what would be moved, without changing anything
        #[arg(long, conflicts_with = "no_wait")]
        dry_run: bool,
    },
    /// List the content that would be lost with the nodes to be removed
    Losses {
        /// Continue a list: the `next_cursor` of the previous page
        #[arg(long)]
        cursor: Option<String>,
        /// Maximum number of entries
        #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u16).range(1..=1000))]
        limit: u16,
    },
    /// Show the progress of the rebalance
    Status {
        /// Follow the rebalance to its end
        #[arg(long)]
        watch: bool,
    },
    /// Pause the rebalance
    Pause,
    /// Resume a paused rebalance
    Resume,
    /// Return to the epoch in force, or discard staged changes
    Abort,
}

pub(crate) async fn run(session: &Session, command: RebalanceCommand) -> Result<(), Failure> {
    let client = &session.client;
    let state = match command {
        RebalanceCommand::Plan => return session.output.show(&client.rebalance_plan().await?, render_plan),
        RebalanceCommand::Apply { epoch, dry_run: true, accept_loss, .. } => {
            let plan = client.plan_apply(ApplyRequest { epoch, accept_loss, spread: false }).await?;
            session.output.show(&plan, render_plan)?;
            session.output.note("Nothing was changed.");
            return Ok(());
        }
        RebalanceCommand::Apply { epoch, no_wait, accept_loss, .. } => {
            apply(session, epoch, !no_wait, accept_loss).await?
        }
        RebalanceCommand::Spread { no_wait, dry_run } => return spread(session, !no_wait, dry_run).await,
        RebalanceCommand::Losses { cursor, limit } => {
            let query = LossQuery { cursor, limit: Some(limit), give_up: None };
            return session.output.show(&client.rebalance_losses(&query).await?, render_losses);
        }
        RebalanceCommand::Status { watch: false } => client.rebalance().await?,
        RebalanceCommand::Status { watch: true } => follow_migration::follow(session).await?,
        RebalanceCommand::Pause => client.rebalance_pause().await?,
        RebalanceCommand::Resume => client.rebalance_resume().await?,
        RebalanceCommand::Abort => client.rebalance_abort().await?,
    };
    session.output.show(&state, render_state)
}

/// After a plan that loses content, prints the first lost blobs.
pub(crate) async fn show_losses(session: &Session, plan: &RebalancePlan, query: LossQuery) -> Result<(), Failure> {
    if plan.partitions_lost > 0 {
        session.output.note(&render_losses(&session.client.rebalance_losses(&query).await?));
    }
    Ok(())
}

async fn apply(session: &Session, epoch: Option<Epoch>, wait: bool, accept_loss: bool) -> Result<Rebalance, Failure> {
    let plan = session.client.rebalance_plan().await?;
    if let Some(expected) = epoch
        && expected != plan.epoch
    {
        return Err(Failure::Failed(format!(
            "The plan has epoch {}, not {expected}: run `tritonctl rebalance plan` again and apply the new plan.",
            plan.epoch
        )));
    }
    follow_migration::apply(session, &plan, wait, ApplyRequest { accept_loss, ..ApplyRequest::default() }).await
}

async fn spread(session: &Session, wait: bool, dry_run: bool) -> Result<(), Failure> {
    let request = ApplyRequest { spread: true, ..ApplyRequest::default() };
    let plan = session.client.plan_apply(request).await?;
    if dry_run && plan.changes.is_empty() {
        return session.output.show(&plan, |_| NOTHING_TO_MEND.to_owned());
    }
    if dry_run {
        return show_plan(session, &plan);
    }
    let state = if plan.changes.is_empty() {
        session.output.note(NOTHING_TO_MEND);
        session.client.rebalance().await?
    } else {
        follow_migration::apply(session, &plan, wait, request).await?
    };
    session.output.show(&state, render_state)
}

/// The effect of the staged changes, and the command that applies them.
fn render_plan(plan: &RebalancePlan) -> String {
    let effect = render_effect(plan);
    if plan.changes.is_empty() {
        return effect;
    }
    format!("{effect}\n\nStart with: tritonctl rebalance apply --epoch {}", plan.epoch)
}

/// Explains two nodes, because people expect that one of them may fail.
pub(crate) fn two_nodes_note(plan: &RebalancePlan) -> Option<&'static str> {
    let storing = plan.nodes.iter().filter(|node| node.partitions_after > 0).count();
    (storing == 2 && plan.replicas_after == 2).then_some(
        "With two nodes, each has every video, and one is enough to watch. But uploads need both. With a third node, \
         any one may be off.",
    )
}

pub(crate) fn render_effect(plan: &RebalancePlan) -> String {
    if plan.changes.is_empty() {
        return "No changes are staged: there is nothing to do.".to_owned();
    }
    let usable =
        plan.usable_bytes_after.map(|usable| format!("{} afterwards, without the extra copies", bytes(usable)));
    let summary = fields(&[
        ("Epoch of the plan", plan.epoch.to_string()),
        ("Changes", plan.changes.join("; ")),
        ("Replicas to move", format!("{} (at least {})", plan.replicas_to_move, plan.replicas_to_move_min)),
        ("Bytes to move", bytes(plan.bytes_to_move)),
        ("Usable space", usable.unwrap_or_default()),
        ("Replicas", replicas(plan)),
        ("Note", two_nodes_note(plan).unwrap_or_default().to_owned()),
        ("Lost", lost(plan)),
        ("Balance", format!("{:.3} before, {:.3} after (1 is perfect)", plan.balance_before, plan.balance_after)),
    ]);
    let mut parts = vec![summary, planned_nodes(&plan.nodes)];
    parts.extend(plan.warnings.iter().map(|warning| format!("warning: {warning}")));
    parts.join("\n\n")
}

fn planned_nodes(nodes: &[PlannedNode]) -> String {
    let headings = ["NODE", ">PARTITIONS", ">AFTERWARDS", ">RECEIVES", ">FULL NOW", ">AT PEAK", ">AT END", "URL"];
    let mut rows = table::with_headings(&headings);
    for node in nodes {
        // Rounding up keeps an overfull disk from showing 100%.
        let percent = |used_bytes: fn(PlannedDisk) -> u64| match node.disk {
            Some(disk) if disk.capacity_bytes > 0 => {
                format!("{}%", used_bytes(disk).saturating_mul(100).div_ceil(disk.capacity_bytes))
            }
            _ => "-".to_owned(),
        };
        table::add(
            &mut rows,
            [
                node.id.to_string(),
                node.partitions_before.to_string(),
                node.partitions_after.to_string(),
                bytes(node.bytes_in),
                percent(|disk| disk.before_bytes),
                percent(|disk| disk.peak_bytes),
                percent(|disk| disk.after_bytes),
                node.url.as_ref().map_or_default(ToString::to_string),
            ],
        );
    }
    table::render(&rows, "")
}

/// The current and the future number of replicas.
fn replicas(plan: &RebalancePlan) -> String {
    let RebalancePlan { replicas_wanted, replicas_before, replicas_after, .. } = plan;
    if replicas_after == replicas_wanted && replicas_before == replicas_wanted {
        return replicas_wanted.to_string();
    }
    format!("{replicas_before} now, {replicas_after} afterwards, {replicas_wanted} wanted")
}

fn lost(plan: &RebalancePlan) -> String {
    let titles: Vec<String> = plan.videos_lost.iter().map(|video| format!("{:?}", video.title)).collect();
    let videos = if titles.is_empty() { String::new() } else { format!(", with files of {}", titles.join(", ")) };
    match plan.partitions_lost {
        0 => String::new(),
        lost => format!(
            "content of {lost} partitions that no remaining node has{videos}: `rebalance losses` lists it, \
             `rebalance apply --accept-loss` continues anyway"
        ),
    }
}

fn render_losses(page: &Page<LostBlob>) -> String {
    let mut rows = table::with_headings(&["VIDEO", "BLOB"]);
    for blob in &page.items {
        table::add(&mut rows, [blob.video_id.to_string(), blob.key.to_string()]);
    }
    let none = if page.next_cursor.is_some() { "Nothing on this page." } else { "Nothing is lost." };
    let more = page.next_cursor.as_ref().map(|cursor| format!("\n\nThere are more entries: --cursor {cursor}"));
    format!("{}{}", table::render(&rows, none), more.unwrap_or_default())
}

/// The result of the last rebalance.
fn finished(last: &FinishedRebalance) -> String {
    let seconds = u64::try_from(last.ended_at.duration_since(last.started_at).as_secs()).unwrap_or(0);
    format!(
        "epoch {} to {}{}, ended {}: {} partitions, {} in {} ({}/s)",
        last.from,
        last.to,
        if last.aborting { " (an abort)" } else { "" },
        last.ended_at.strftime("%F %T UTC"),
        last.partitions_done,
        bytes(last.bytes_done),
        quantities::remaining(seconds),
        bytes(last.bytes_per_second),
    )
}

fn render_state(state: &Rebalance) -> String {
    let progress = if state.phase == RebalancePhase::Stable { String::new() } else { follow_migration::line(state) };
    fields(&[
        ("Phase", enum_name(&state.phase)),
        ("Epoch in force", state.epoch.to_string()),
        ("Progress", progress),
        ("Full nodes", state.full_nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")),
        ("Reason", state.reason.clone().unwrap_or_default()),
        ("Last rebalance", state.last.as_ref().map_or_default(finished)),
        ("Staged", state.staged.join("; ")),
        ("Errors", state.errors.join("; ")),
    ])
}
