//! Builds the API's view of the cluster from the records and the nodes' answers.

use jiff::Timestamp;
use triton_api::rest::{
    cluster::{self, Node, NodeHealth},
    layout::{LayoutNode, LayoutRecord},
    rebalance::{FinishedRebalance, Rebalance, RebalancePhase},
};
use triton_metadata::membership::Membership;

use super::node_health::{HealthBoard, Miss};
use crate::{
    Cluster,
    changes::change_plan::{count, effective_replicas},
    cluster_records::State,
    error::ClusterError,
    migration::{FinishedMigration, MigrationPhase, copy_rate::eta_seconds},
    orphans::lost_originals::LostOriginals,
    planning::disks::Disk,
};

impl Cluster {
    /// The state of the migration.
    pub async fn rebalance(&self) -> Result<Rebalance, ClusterError> {
        if self.inner.bucket.is_some() {
            return Ok(stable(self.layout_record().current.epoch, Vec::new()));
        }
        let last = self.records.last_migration().await?;
        Ok(Rebalance { last: last.as_ref().map(finished), ..rebalance(&self.records.state().await?) })
    }

    /// Every node of the layout, followed by the nodes that are staged to join.
    pub async fn nodes(&self) -> Result<Vec<Node>, ClusterError> {
        if self.inner.bucket.is_some() {
            return Ok(Vec::new());
        }
        Ok(nodes(&self.records.state().await?, &self.inner.health))
    }

    /// The summary of the cluster.
    pub async fn overview(&self) -> Result<cluster::Cluster, ClusterError> {
        if let Some(bucket) = self.bucket_status().await? {
            return self.bucket_overview(bucket).await;
        }
        let state = self.records.state().await?;
        let replacements = self.records.replacements().await?.map_or_default(|stored| stored.value);
        let replacements = replacements.describe(&state.layout.value.current, Timestamp::now());
        let mut warnings = self.inner.membership.feature_warnings();
        warnings.extend(self.inner.membership.etcd_condition().warnings());
        warnings.extend(self.records.lost_originals().await?.iter().map(LostOriginals::warning));
        let overview = overview(&state, &self.inner.health, &self.inner.membership);
        warnings.extend(quorum_warning(&overview));
        Ok(cluster::Cluster { replacements, warnings, ..overview })
    }
}

fn rebalance(state: &State) -> Rebalance {
    let record = &state.layout.value;
    let staged = state.staged().describe(record.write_layout());
    let Some(migration) = state.migration() else { return stable(record.current.epoch, staged) };
    let bytes_left = migration.bytes_total.saturating_sub(migration.bytes_done);
    let is_copying = migration.phase == MigrationPhase::Copying && phase(state) != RebalancePhase::Paused;
    Rebalance {
        phase: phase(state),
        epoch: record.current.epoch,
        partitions_done: migration.done.len(),
        partitions_total: migration.partitions_total,
        bytes_done: migration.bytes_done,
        bytes_total: migration.bytes_total,
        bytes_per_second: migration.bytes_per_second,
        eta_seconds: eta_seconds(bytes_left, migration.bytes_per_second).filter(|_| is_copying),
        errors: migration.errors.clone(),
        staged,
        reason: migration.reason.clone(),
        aborting: migration.aborting,
        full_nodes: migration.full_nodes.clone(),
        last: None,
    }
}

fn stable(epoch: triton_api::Epoch, staged: Vec<String>) -> Rebalance {
    Rebalance {
        phase: RebalancePhase::Stable,
        epoch,
        partitions_done: 0,
        partitions_total: 0,
        bytes_done: 0,
        bytes_total: 0,
        bytes_per_second: 0,
        eta_seconds: None,
        errors: Vec::new(),
        staged,
        reason: None,
        aborting: false,
        full_nodes: Vec::new(),
        last: None,
    }
}

fn finished(last: &FinishedMigration) -> FinishedRebalance {
    let migration = &last.migration;
    FinishedRebalance {
        from: migration.from,
        to: migration.to,
        aborting: migration.aborting,
        partitions_done: migration.done.len(),
        partitions_total: migration.partitions_total,
        bytes_done: migration.bytes_done,
        bytes_total: migration.bytes_total,
        bytes_per_second: last.bytes_per_second(),
        started_at: migration.started_at,
        ended_at: last.ended_at,
        errors: migration.errors.clone(),
        reason: migration.reason.clone(),
    }
}

fn phase(state: &State) -> RebalancePhase {
    match state.migration() {
        None => RebalancePhase::Stable,
        Some(migration) if migration.paused || !migration.full_nodes.is_empty() => RebalancePhase::Paused,
        Some(_) => RebalancePhase::Migrating,
    }
}

fn nodes(state: &State, health: &HealthBoard) -> Vec<Node> {
    let record = &state.layout.value;
    let staged = state.staged();
    let known = record.nodes().into_iter().map(|node| (staged.wanted(record.write_layout(), node.id), node));
    let mut nodes: Vec<Node> = known
        .map(|(wanted, node)| Node {
            staged: staged.entry(node.id).is_some(),
            ..node_of(record, &LayoutNode { url: node.url.clone(), ..wanted.unwrap_or_else(|| node.clone()) }, health)
        })
        .collect();
    let added = staged.nodes.iter().filter(|staged| record.node(staged.node.id).is_none());
    nodes.extend(added.map(|added| Node { staged: true, ..node_of(record, &added.node, health) }));
    let located = staged.node_list(record.write_layout());
    let machines = health.machines(&located.iter().collect::<Vec<_>>());
    let disks = Disk::all(&health.current_infos(), &machines);
    for node in &mut nodes {
        node.machine = machines.get(&node.id).cloned();
        let disk = disks.iter().find(|disk| disk.nodes.contains(&node.id));
        node.same_disk_as = disk.and_then(|disk| disk.nodes.first().copied()).filter(|first| *first != node.id);
    }
    nodes
}

fn node_of(record: &LayoutRecord, node: &LayoutNode, board: &HealthBoard) -> Node {
    let health = board.health(node);
    let status = board.status(node);
    let health_since = status.since.filter(|_| health != NodeHealth::Up && status.health() != NodeHealth::Up);
    let info = status.info.filter(|_| health != NodeHealth::Down);
    Node {
        id: node.id,
        url: node.url.clone(),
        zone: node.zone.clone(),
        weight: node.weight,
        tls: node.tls,
        state: node.state,
        health,
        health_since,
        machine: None,
        same_disk_as: None,
        wrong_secret: status.miss == Some(Miss::WrongSecret),
        clock_differs: status.has_other_clock,
        outdated: status.miss == Some(Miss::Outdated),
        found_instead: if let Some(Miss::OtherNode(id) | Miss::EmptyNode(id)) = status.miss { Some(id) } else { None },
        used_bytes: info.as_ref().map_or(0, |info| info.used_bytes),
        capacity_bytes: info.as_ref().map_or(0, |info| info.capacity_bytes),
        free_bytes: info.as_ref().map(|info| info.free_bytes),
        kept_bytes: info.as_ref().and_then(|info| info.kept_bytes),
        blobs: info.as_ref().map_or(0, |info| info.blobs),
        partitions: count(record.current.partitions_of(node.id)),
        staged: false,
        quarantined: info.as_ref().map_or(0, |info| info.quarantined),
        orphans: info.as_ref().map_or(0, |info| info.orphans),
        reconciling: info.as_ref().is_some_and(|info| info.reconciling),
        disk: info.as_ref().map(|info| info.disk),
        scrub: info.as_ref().map(|info| info.scrub),
        version: info.as_ref().map(|info| info.version.clone()),
        commit: info.and_then(|info| info.commit),
    }
}

fn overview(state: &State, health: &HealthBoard, membership: &Membership) -> cluster::Cluster {
    let record = &state.layout.value;
    let nodes = nodes(state, health);
    let (workers, other_processes) = membership.processes().into_iter().partition(|process| process.slots > 0);
    cluster::Cluster {
        epoch: record.current.epoch,
        phase: phase(state),
        replicas_wanted: record.write_layout().replicas,
        replicas_effective: effective_replicas(&record.current),
        partitions: count(record.current.table.len()),
        balance: triton_placement::balance(&record.current),
        partitions_degraded: partitions_degraded(record, health),
        used_bytes: nodes.iter().map(|node| node.used_bytes).sum(),
        capacity_bytes: nodes.iter().map(|node| node.capacity_bytes).sum(),
        room_bytes: room_bytes(&nodes, count(record.current.table.len())),
        leader: membership.leader(),
        replacements: Vec::new(),
        warnings: Vec::new(),
        nodes,
        workers,
        other_processes,
        bucket: None,
    }
}

/// Says how to continue if too few nodes answer for uploads.
fn quorum_warning(cluster: &cluster::Cluster) -> Option<String> {
    let storing = cluster.nodes.iter().filter(|node| node.partitions > 0);
    let (down, up): (Vec<_>, Vec<_>) = storing.partition(|node| node.health == NodeHealth::Down);
    let quorum = usize::from(cluster.replicas_effective) / 2 + 1;
    let step = match down.as_slice() {
        _ if down.is_empty() || up.len() >= quorum => return None,
        [Node { url, .. }] if !up.is_empty() => {
            format!("Start the node at {url}, or continue without it: `tritonctl node remove {url} --force --apply`.")
        }
        // Some videos may be only on these nodes.
        _ => "Start the nodes that are down.".to_owned(),
    };
    Some(format!("Uploads fail, because too few storage nodes answer. {step}"))
}

/// The content that fits until the first node is full. Each node receives the share of its partitions.
fn room_bytes(nodes: &[Node], partitions: u32) -> Option<u64> {
    let room = |node: &Node| {
        let free_bytes_per_partition = node.free_bytes?.checked_div(node.partitions.into())?;
        Some(free_bytes_per_partition.saturating_mul(partitions.into()))
    };
    nodes.iter().filter_map(room).min()
}

/// Partitions with fewer replicas on answering nodes than there should be.
fn partitions_degraded(record: &LayoutRecord, health: &HealthBoard) -> u32 {
    let wanted = usize::from(effective_replicas(&record.current));
    let nodes = &record.current.nodes;
    let up: Vec<bool> = nodes.iter().map(|node| health.health(node) == NodeHealth::Up).collect();
    let is_up = |position: &&u16| up.get(usize::from(**position)) == Some(&true);
    count(record.current.table.iter().filter(|replicas| replicas.iter().filter(is_up).count() < wanted).count())
}

pub(crate) fn report_degraded(record: &LayoutRecord, health: &HealthBoard) {
    metrics::gauge!("triton_cluster_partitions_degraded").set(f64::from(partitions_degraded(record, health)));
}
