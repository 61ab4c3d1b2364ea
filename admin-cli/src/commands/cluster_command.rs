//! `tritonctl cluster`.

use clap::Subcommand;
use comfy_table::Table;
use triton_api::rest::cluster::{BucketStatus, Cluster, Worker};

use super::node_command;
use crate::{
    connection::Session,
    failure::Failure,
    quantities::bytes,
    table::{self, enum_name, fields},
};

#[derive(Debug, Subcommand)]
pub(crate) enum ClusterCommand {
    /// Show nodes, layout, health, capacity, leader and workers
    Status,
}

pub(crate) async fn run(session: &Session, command: ClusterCommand) -> Result<(), Failure> {
    match command {
        ClusterCommand::Status => session.output.show(&session.client.cluster().await?, render),
    }
}

fn render(cluster: &Cluster) -> String {
    let mut parts = vec![cluster.bucket.as_ref().map_or_else(|| on_nodes(cluster), |bucket| in_s3(cluster, bucket))];
    parts.push(table::render(&processes("WORKER", &cluster.workers), "No workers."));
    if !cluster.other_processes.is_empty() {
        parts.push(table::render(&processes("OTHER PROCESS", &cluster.other_processes), ""));
    }
    parts.join("\n\n")
}

fn in_s3(cluster: &Cluster, bucket: &BucketStatus) -> String {
    fields(&[
        ("Storage", bucket.address.clone()),
        ("Used", bucket_usage(bucket)),
        ("Leader", cluster.leader.clone().unwrap_or_else(|| "none".to_owned())),
        ("Warnings", cluster.warnings.join(" ")),
    ])
}

pub(super) fn bucket_usage(bucket: &BucketStatus) -> String {
    let Some(usage) = bucket.usage else { return "not counted yet".to_owned() };
    format!("{} in {} blobs, counted {}", bytes(usage.used_bytes), usage.blobs, usage.counted_at.strftime("%F %R UTC"))
}

fn on_nodes(cluster: &Cluster) -> String {
    let degraded = match cluster.partitions_degraded {
        0 => String::new(),
        count => format!("{count} of {} partitions lack a replica on a node that answers", cluster.partitions),
    };
    let summary = fields(&[
        ("Epoch", format!("{} ({})", cluster.epoch, enum_name(&cluster.phase))),
        ("Replicas", replicas(cluster)),
        ("Degraded", degraded),
        ("Balance", format!("{:.3} (1 is perfect)", cluster.balance)),
        ("Used", format!("{}, with all copies", bytes(cluster.used_bytes))),
        (
            "Room for",
            cluster.room_bytes.map_or_default(|room| format!("{} more, if the nodes share no disk", bytes(room))),
        ),
        ("Replacements", cluster.replacements.join("; ")),
        ("Leader", cluster.leader.clone().unwrap_or_else(|| "none".to_owned())),
        ("Warnings", cluster.warnings.join(" ")),
    ]);
    format!("{summary}\n\n{}", node_command::render_nodes(&cluster.nodes))
}

fn processes(heading: &str, processes: &[Worker]) -> Table {
    let mut rows = table::with_headings(&[heading, ">SLOTS", ">RUNNING", "SINCE", "VERSION", "MACHINE"]);
    for process in processes {
        let since = process.started_at.strftime("%F %R UTC").to_string();
        let version = table::version(process.version.as_deref(), process.commit.as_deref());
        table::add(
            &mut rows,
            [
                process.id.clone(),
                process.slots.to_string(),
                process.running.to_string(),
                since,
                version,
                process.machine.clone().unwrap_or_default(),
            ],
        );
    }
    rows
}

fn replicas(cluster: &Cluster) -> String {
    let (wanted, effective) = (cluster.replicas_wanted, cluster.replicas_effective);
    if effective >= wanted {
        return wanted.to_string();
    }
    format!("{effective} of {wanted} wanted: add nodes to get more")
}
