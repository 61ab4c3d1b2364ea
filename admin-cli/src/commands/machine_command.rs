//! `tritonctl machine`.

use clap::{Args, Subcommand};
use triton_api::{
    NodeId, NodeUrl, Page,
    rest::{cluster::Node, health::Machine, storage::MACHINE_FINGERPRINT_MARK},
};

use super::node_command::{ChangeOptions, apply_staged, render_nodes, show_plan};
use crate::{connection::Session, failure::Failure};

/// A shorter beginning of an id could be the name of a machine that is gone, such as `db`.
const ID_CHARS_MIN: usize = 8;

#[derive(Debug, Subcommand)]
pub(crate) enum MachineCommand {
    /// Move all content off the nodes of a machine
    Drain(MachineChange),
    /// Move all content off the nodes of a machine, and remove them from the cluster
    Remove {
        #[command(flatten)]
        change: MachineChange,
        /// Remove the nodes even if they do not answer; their replicas are created again from other nodes
        #[arg(long)]
        force: bool,
    },
}

#[derive(Debug, Args)]
pub(crate) struct MachineChange {
    /// The machine's name in `node list` or `doctor`, its host, or the URL or id of one of its nodes
    machine: String,
    #[command(flatten)]
    options: ChangeOptions,
}

pub(crate) async fn run(session: &Session, command: MachineCommand) -> Result<(), Failure> {
    let client = &session.client;
    match command {
        MachineCommand::Drain(change) => {
            let id = resolve(session, &change.machine).await?;
            if change.options.dry_run {
                return show_plan(session, &client.plan_drain_machine(id).await?);
            }
            apply_change(session, &change, &client.drain_machine(id).await?).await
        }
        MachineCommand::Remove { change, force } => {
            let id = resolve(session, &change.machine).await?;
            if !change.options.dry_run {
                return apply_change(session, &change, &client.remove_machine(id, force).await?).await;
            }
            let plan = client.plan_remove_machine(id, force).await?;
            show_plan(session, &plan)?;
            if plan.partitions_lost > 0 {
                session.output.note("`rebalance losses` lists the content after you have run it with --stage.");
            }
            Ok(())
        }
    }
}

/// Applies the staged change as far as requested, and shows the nodes that the machine still has.
async fn apply_change(session: &Session, change: &MachineChange, staged: &Page<Node>) -> Result<(), Failure> {
    apply_staged(session, &change.options).await?;
    let mut remaining = session.client.nodes().await?;
    remaining.items.retain(|node| staged.items.iter().any(|changed| changed.id == node.id));
    session.output.show(&remaining, |page| match page.items.as_slice() {
        [] => format!("Removed machine {}.", change.machine),
        nodes => render_nodes(nodes),
    })
}

/// The id of a node on the only machine that matches `name`.
async fn resolve(session: &Session, name: &str) -> Result<NodeId, Failure> {
    let nodes = session.client.nodes().await?.items;
    if nodes.iter().any(|node| node.machine.is_none()) {
        return Err(Failure::Failed("This server is too old for `machine`. Use `tritonctl node`.".to_owned()));
    }
    let machines = session.client.health().await?.machines;
    let mut found: Vec<&Node> =
        nodes.iter().filter(|node| node_matches(node, name) || is_shown_as(&machines, node, name)).collect();
    found.sort_by_key(|node| &node.machine);
    found.dedup_by_key(|node| &node.machine);
    match found.as_slice() {
        [node] => Ok(node.id),
        [] => Err(Failure::NotFound(format!("There is no machine {name}. `tritonctl node list` shows all machines."))),
        several => {
            let urls: Vec<String> = several.iter().map(|node| node.url.to_string()).collect();
            Err(Failure::Usage(format!(
                "`{name}` matches several machines, those of {}. Enter the URL or the id of a node.",
                urls.join(" and ")
            )))
        }
    }
}

fn node_matches(node: &Node, name: &str) -> bool {
    let machine = node.machine.as_deref().unwrap_or_default();
    let host_name = machine.split_once(MACHINE_FINGERPRINT_MARK).map(|(host_name, _)| host_name);
    let is_url = name.parse::<NodeUrl>().is_ok_and(|url| url == node.url);
    let is_id = name.len() >= ID_CHARS_MIN && node.id.to_string().starts_with(&name.to_ascii_lowercase());
    machine == name || host_name == Some(name) || node.url.host() == name || is_url || is_id
}

/// Returns true if `doctor` and the Machines page show the node's machine under this name.
fn is_shown_as(machines: &[Machine], node: &Node, name: &str) -> bool {
    machines
        .iter()
        .filter(|machine| machine.name == name)
        .flat_map(|machine| &machine.nodes)
        .any(|own| own.id == node.id)
}
