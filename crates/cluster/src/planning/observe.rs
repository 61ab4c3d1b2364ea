//! Collects the situation from the records and the nodes.

use std::{
    collections::BTreeSet,
    sync::Arc,
    time::{Duration, Instant},
};

use triton_api::{
    Epoch, NodeId, PartitionId,
    rest::{feature::Feature, layout::LayoutNode},
};

use super::{outlook::Outlook, situation::Situation};
use crate::{
    Cluster, changes::staged::StagedLayout, cluster_records::State, error::ClusterError, nodes::machines,
    repair::digest_comparison::DigestComparison,
};

/// A large, full cluster needs a table for each machine. An outlook that takes longer than this is kept for a multiple
/// of its time.
const SLOW_OUTLOOK: Duration = Duration::from_secs(1);
const KEPT_FACTOR: u32 = 10;

/// An outlook that took long.
pub(crate) struct KeptOutlook {
    outlook: Outlook,
    /// The epochs, the pause of the migration, and the nodes that answered.
    basis: ((Epoch, Epoch), Option<bool>, Vec<NodeId>),
    until: Instant,
}

impl Cluster {
    /// The outlook for this content. The copies of the partitions `in_flux` differ only because of a running write.
    pub(crate) async fn outlook(
        &self,
        comparison: DigestComparison,
        in_flux: BTreeSet<PartitionId>,
    ) -> Result<Outlook, ClusterError> {
        let mut situation = Situation { comparison, ..self.known_situation(&self.records.state().await?).await? };
        situation.past.forget_expired(self.records.now());
        let paused = situation.migration.as_ref().map(|running| running.paused);
        let basis = (situation.record.rank(), paused, situation.infos.keys().copied().collect());
        let mut kept = Arc::clone(&self.inner.kept_outlook).lock_owned().await;
        if let Some(kept) = kept.as_ref().filter(|kept| kept.basis == basis && Instant::now() < kept.until) {
            return Ok(kept.outlook.clone());
        }
        let compute = move || {
            let began = Instant::now();
            let outlook = Outlook::of(&situation, &|partition| in_flux.contains(&partition));
            let until = began + KEPT_FACTOR * began.elapsed();
            *kept = (began.elapsed() > SLOW_OUTLOOK).then(|| KeptOutlook { outlook: outlook.clone(), basis, until });
            outlook
        };
        Ok(tokio::task::spawn_blocking(compute).await?)
    }

    /// The situation according to the last probes, without the content of the nodes. This asks no node.
    pub(crate) async fn known_situation(&self, state: &State) -> Result<Situation, ClusterError> {
        let record = &state.layout.value;
        Ok(Situation {
            record: record.clone(),
            migration: state.migration().cloned(),
            past: self.records.replacements().await?.map_or_default(|stored| stored.value),
            infos: self.inner.health.current_infos(),
            machines: self.inner.health.machines(&record.nodes()),
            comparison: DigestComparison::default(),
            can_replan: self.inner.membership.require(Feature::Replanning).is_ok(),
        })
    }

    /// Asks all nodes, including the staged ones, for their state and their content.
    pub(crate) async fn situation(&self, state: &State, staged: &StagedLayout) -> Result<Situation, ClusterError> {
        let mut situation = self.known_situation(state).await?;
        let nodes = staged.node_list(situation.record.write_layout());
        let nodes: Vec<&LayoutNode> = nodes.iter().collect();
        let answers = self.inner.announcer.probe_each(nodes.clone()).await;
        situation.infos = answers.into_iter().filter_map(|(id, answer)| Some((id, answer.ok()?))).collect();
        let mut last_infos = self.inner.health.last_infos();
        last_infos.extend(situation.infos.clone());
        situation.machines = machines::locate(&nodes, &last_infos);
        situation.comparison = self.compare_digests(&situation.record).await;
        Ok(situation)
    }
}
