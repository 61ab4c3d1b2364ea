//! `tritonctl node`.

use clap::{Args, Subcommand, builder::BoolishValueParser};
use triton_api::{
    NodeId, NodeUrl, Page,
    rest::{
        cluster::{NewNode, Node, NodeChange},
        layout::{NodeState, PARTITIONS},
        rebalance::{ApplyRequest, LossQuery, RebalancePlan},
        storage::DiskState,
    },
};

use super::rebalance_command::{render_effect, show_losses};
use crate::{
    connection::Session,
    failure::Failure,
    follow_migration, node_ref,
    quantities::{self, bytes},
    table::{self, enum_name},
};

#[derive(Debug, Subcommand)]
pub(crate) enum NodeCommand {
    /// List the storage nodes, grouped by machine
    List,
    /// Add a storage node and move its share of the content to it
    Add {
        /// Address under which all other services reach the node (`http://HOST:PORT`)
        #[arg(value_parser = quantities::id::<NodeUrl>)]
        url: NodeUrl,
        /// Failure zone of the node; replicas are spread over zones [default: its former zone, or `default`]
        #[arg(long)]
        zone: Option<String>,
        /// Capacity relative to other nodes [default: its former weight, or 100]
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
        weight: Option<u32>,
        /// Encrypt all requests to the node [default: its former setting, or on; on a loopback address, only if all
        /// others have it]
        #[arg(long, value_name = "on|off", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
        #[arg(num_args = 0..=1, default_missing_value = "on")]
        tls: Option<bool>,
        /// Succeed without a change if the cluster has a node at this address, even a drained or silent one
        #[arg(long)]
        if_missing: bool,
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Change the weight, zone or TLS setting of a node, and move content accordingly
    #[command(group = clap::ArgGroup::new("change").required(true).multiple(true).args(["zone", "weight", "tls"]))]
    #[command(override_usage = "tritonctl node set [OPTIONS] <--zone|--weight|--tls> <NODE>")]
    Set {
        /// Beginning of the node's id, or its URL
        node: String,
        /// New failure zone
        #[arg(long)]
        zone: Option<String>,
        /// New capacity relative to other nodes
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
        weight: Option<u32>,
        /// Encrypt all requests to the node; needs the cluster secret
        #[arg(long, value_name = "on|off", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
        #[arg(num_args = 0..=1, default_missing_value = "on")]
        tls: Option<bool>,
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Move all content off a node
    Drain {
        /// Beginning of the node's id, or its URL
        node: String,
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Remove a drained node from the cluster; if it still has content, the removal is staged for `rebalance apply`
    Remove {
        /// Beginning of the node's id, or its URL
        node: String,
        /// Remove the node even if it does not answer; its replicas are created again from other nodes
        #[arg(long)]
        force: bool,
        /// Also start the rebalance, with all staged changes, and follow it to its end
        #[arg(long, conflicts_with = "dry_run")]
        apply: bool,
        /// Show what would be moved or lost, without changing anything
        #[arg(long)]
        dry_run: bool,
    },
}

/// Options for commands that change the layout. Interrupting such a command does not interrupt the rebalance.
#[derive(Debug, Args)]
#[group(multiple = false)]
pub(crate) struct ChangeOptions {
    /// Only stage the change; `tritonctl rebalance apply` starts the rebalance
    #[arg(long)]
    stage: bool,
    /// Start the rebalance and return; `tritonctl rebalance status --watch` follows it
    #[arg(long)]
    no_wait: bool,
    /// Show what would be moved, without changing anything
    #[arg(long)]
    pub(super) dry_run: bool,
}

pub(crate) async fn run(session: &Session, command: NodeCommand) -> Result<(), Failure> {
    match command {
        NodeCommand::List => session.output.show(&session.client.nodes().await?, render),
        NodeCommand::Add { url, zone, weight, tls, if_missing, options } => {
            let new = NewNode { url, zone, weight, tls };
            if if_missing { add_if_missing(session, &new, &options).await } else { add(session, &new, &options).await }
        }
        NodeCommand::Set { node, zone, weight, tls, options } => {
            let (id, change) = (node_ref::resolve(session, &node).await?, NodeChange { zone, weight, tls });
            if options.dry_run {
                return show_plan(session, &session.client.plan_change_node(id, &change).await?);
            }
            let node = session.client.change_node(id, &change).await?;
            apply_change(session, node, &options).await
        }
        NodeCommand::Drain { node, options } => {
            let id = node_ref::resolve(session, &node).await?;
            if options.dry_run {
                return show_plan(session, &session.client.plan_drain_node(id).await?);
            }
            let node = session.client.drain_node(id).await?;
            apply_change(session, node, &options).await
        }
        NodeCommand::Remove { node, force, apply, dry_run } => {
            let id = node_ref::resolve(session, &node).await?;
            if dry_run {
                let plan = session.client.plan_remove_node(id, force).await?;
                show_plan(session, &plan)?;
                let losses = LossQuery { give_up: force.then_some(id), ..LossQuery::default() };
                return show_losses(session, &plan, losses).await;
            }
            remove(session, id, force, apply).await
        }
    }
}

async fn add(session: &Session, new: &NewNode, options: &ChangeOptions) -> Result<(), Failure> {
    if options.dry_run {
        return show_plan(session, &session.client.plan_add_node(new).await?);
    }
    let node = session.client.add_node(new).await?;
    apply_change(session, node, options).await
}

async fn add_if_missing(session: &Session, new: &NewNode, options: &ChangeOptions) -> Result<(), Failure> {
    // An interrupted command may have staged the node without applying the change.
    let is_only_staged = |node: &Node| node.staged && node.partitions == 0 && node.state == NodeState::Active;
    let nodes = session.client.nodes().await?.items;
    let Some(node) = nodes.iter().rfind(|node| node.url == new.url && !is_only_staged(node)) else {
        // Nobody watches such a command, so it must not start a drain that an operator has only prepared.
        if !options.stage && nodes.iter().any(|node| node.staged && !is_only_staged(node)) {
            let text = "Changes of other nodes are staged. First run `tritonctl rebalance apply` or `rebalance abort`.";
            return Err(Failure::Failed(text.to_owned()));
        }
        return add(session, new, options).await;
    };
    session.output.note(&format!("The cluster already has a node at {}. Nothing was changed.", node.url));
    session.output.show(node, |node| render_nodes(std::slice::from_ref(node)))
}

pub(super) fn show_plan(session: &Session, plan: &RebalancePlan) -> Result<(), Failure> {
    session.output.show(plan, render_effect)?;
    session.output.note("Nothing was changed. To make this change, run the same command without --dry-run.");
    Ok(())
}

/// Applies the staged change as far as requested, and shows the node.
async fn apply_change(session: &Session, node: Node, options: &ChangeOptions) -> Result<(), Failure> {
    apply_staged(session, options).await?;
    let node = if options.stage { node } else { find(session, node.id).await?.unwrap_or(node) };
    session.output.show(&node, |node| render_nodes(std::slice::from_ref(node)))
}

/// Applies the staged changes as far as requested.
pub(super) async fn apply_staged(session: &Session, options: &ChangeOptions) -> Result<(), Failure> {
    if options.stage {
        session
            .output
            .note("Staged. `tritonctl rebalance plan` shows what will be moved, `rebalance apply` starts it.");
        return Ok(());
    }
    let plan = session.client.rebalance_plan().await?;
    follow_migration::apply(session, &plan, !options.no_wait, ApplyRequest::default()).await?;
    Ok(())
}

async fn find(session: &Session, id: NodeId) -> Result<Option<Node>, Failure> {
    let nodes = session.client.nodes().await?.items;
    Ok(nodes.into_iter().find(|node| node.id == id))
}

async fn remove(session: &Session, id: NodeId, force: bool, apply: bool) -> Result<(), Failure> {
    session.client.remove_node(id, force).await?;
    match find(session, id).await? {
        None => session.output.note(&format!("Removed node {id}.")),
        Some(_) if apply => {
            let plan = session.client.rebalance_plan().await?;
            let ended = follow_migration::apply(session, &plan, true, ApplyRequest::default()).await?;
            session.output.show(&ended, |_| format!("Removed node {id}."))?;
        }
        Some(_) => session.output.note(&format!(
            "Node {id} still has content: its removal is staged. `tritonctl rebalance plan` shows what will move, \
             `rebalance apply` starts it."
        )),
    }
    Ok(())
}

fn render(page: &Page<Node>) -> String {
    render_nodes(&page.items)
}

/// The health of a node and its disk, and the time since when it has been down.
fn health(node: &Node) -> String {
    let since = node.health_since.map(|since| format!(" since {}", since.strftime("%F %T UTC")));
    let remarks = [
        node.wrong_secret.then(|| " (wrong secret)".to_owned()),
        node.clock_differs.then(|| " (clock differs)".to_owned()),
        node.outdated.then(|| " (outdated)".to_owned()),
        node.found_instead.map(|other| format!(" (node {other} answers instead)")),
        node.reconciling.then(|| " (reconciling)".to_owned()),
        node.disk.filter(|disk| *disk != DiskState::Ok).map(|disk| format!(" (disk {})", enum_name(&disk))),
    ];
    let remarks: String = remarks.into_iter().flatten().collect();
    format!("{}{}{remarks}", enum_name(&node.health), since.unwrap_or_default())
}

/// The progress of verifying all blobs of a node.
fn scrub(node: &Node) -> String {
    match node.scrub {
        None => String::new(),
        Some(scrub) if scrub.bytes_per_second == 0 => "off".to_owned(),
        Some(scrub) => format!("{}%", u32::from(scrub.position.get()) * 100 / u32::from(PARTITIONS)),
    }
}

pub(crate) fn render_nodes(nodes: &[Node]) -> String {
    let headings = [
        "ID",
        "URL",
        "ZONE",
        ">WEIGHT",
        "STATE",
        "HEALTH",
        ">PARTITIONS",
        ">BLOBS",
        ">USED",
        ">FREE",
        ">CAPACITY",
        ">BAD",
        ">SCRUB",
        "VERSION",
        "TLS",
        "MACHINE",
    ];
    let mut rows = table::with_headings(&headings);
    let mut grouped: Vec<&Node> = nodes.iter().collect();
    grouped.sort_by_key(|node| &node.machine);
    for node in grouped {
        let state = format!("{}{}", enum_name(&node.state), if node.staged { " (staged)" } else { "" });
        table::add(
            &mut rows,
            [
                node.id.to_string(),
                node.url.to_string(),
                node.zone.clone(),
                node.weight.to_string(),
                state,
                health(node),
                node.partitions.to_string(),
                node.blobs.to_string(),
                bytes(node.used_bytes),
                node.free_bytes.map_or_default(bytes),
                bytes(node.capacity_bytes),
                node.quarantined.to_string(),
                scrub(node),
                table::version(node.version.as_deref(), node.commit.as_deref()),
                if node.tls { "on" } else { "off" }.to_owned(),
                node.machine.clone().unwrap_or_default(),
            ],
        );
    }
    table::render(&rows, "No storage nodes.")
}
