//! The leader's work on a running migration: fence off old writes, let nodes pull, commit, let nodes release.

mod round_run;

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use jiff::Timestamp;
use tokio_util::sync::CancellationToken;
use triton_api::{NodeId, rest::layout::LayoutRecord};
use triton_http::{MigrationStep, background::BackgroundWork};
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;

use super::{
    FinishedMigration, MigrationPhase, MigrationRecord,
    backoff::Backoff,
    fence,
    migration_progress::{self, MigrationProgress},
    partition_client::PartitionClient,
    round_plan::plan_round,
    transitions,
};
use crate::{
    Cluster, Inner,
    cluster_records::{RecordWatcher, State},
    error::ClusterError,
    repair::partition_tasks::{moving_partitions, release_tasks},
};

/// The longest wait for a change notification. After that, the records are read anyway.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// After this many rounds without a release, the repair loop takes over the rest.
const IDLE_ROUNDS_MAX: u32 = 5;

/// The work on one phase of one migration.
struct PhaseRun {
    cluster: Cluster,
    layout: LayoutRecord,
    migration: MigrationRecord,
    progress: MigrationProgress,
    /// Cancelled to stop the phase at its current step: on pause, on abort, and when the process stops.
    stop: CancellationToken,
}

/// Works on the current migration, if any, while this process leads.
pub(crate) struct Migrator {
    cluster: Cluster,
    watcher: RecordWatcher,
    backoff: Backoff,
    pause: Duration,
}

impl Migrator {
    pub(crate) fn new(cluster: Cluster) -> Self {
        let watcher = cluster.records.watch();
        Self { cluster, watcher, backoff: Backoff::default(), pause: Duration::ZERO }
    }
}

impl BackgroundWork for Migrator {
    const NAME: &'static str = "migrate";

    async fn wait(&mut self) {
        tokio::select! {
            () = self.watcher.changed() => {}
            () = tokio::time::sleep(self.pause) => {}
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        self.pause = match self.cluster.migrate_once(stop).await {
            Ok(()) => {
                self.backoff.reset();
                POLL_INTERVAL
            }
            Err(error) => {
                tracing::error!(%error, "the migration cannot continue now and will be retried");
                self.backoff.next()
            }
        };
    }
}

impl Cluster {
    async fn migrate_once(&self, shutdown: &CancellationToken) -> Result<(), ClusterError> {
        let state = self.records.state().await?;
        let Some(migration) = state.migration().filter(|migration| !migration.paused).cloned() else { return Ok(()) };
        let stop = shutdown.child_token();
        let phase_run = Arc::new(PhaseRun {
            cluster: self.clone(),
            layout: state.layout.value,
            progress: MigrationProgress::resume(&migration),
            migration,
            stop: stop.clone(),
        });
        let mut running = std::pin::pin!(phase_run.run());
        // If the record changes first, stop the phase, then wait for it to end. Both branches are cancel safe.
        tokio::select! {
            outcome = &mut running => return outcome,
            () = self.until_changed(&phase_run.migration) => stop.cancel(),
        }
        running.await
    }

    /// Returns when the migration is paused, aborted or replaced by another one.
    async fn until_changed(&self, migration: &MigrationRecord) {
        let mut watcher = self.records.watch();
        loop {
            match self.records.migration().await {
                Ok(Some(stored))
                    if migration_progress::is_same_phase(&stored.value, migration) && !stored.value.paused => {}
                Ok(_) => return,
                Err(error) => tracing::warn!(%error, "cannot read the record of the migration"),
            }
            tokio::select! {
                () = watcher.changed() => {}
                () = tokio::time::sleep(POLL_INTERVAL) => {}
            }
        }
    }
}

impl PhaseRun {
    async fn run(self: &Arc<Self>) -> Result<(), ClusterError> {
        let outcome = match self.migration.phase {
            MigrationPhase::Copying => self.copy().await,
            MigrationPhase::Releasing => self.release().await,
        };
        self.progress.write(&self.cluster.records, &self.migration).await?;
        outcome
    }

    fn is_stopped(&self) -> bool {
        self.stop.is_cancelled()
    }

    /// Records the reasons for a retry.
    fn record_errors(&self, reasons: impl IntoIterator<Item = String>) {
        for reason in reasons {
            self.progress.add_error(reason);
        }
    }

    /// Waits for `duration`, or until the work is stopped.
    async fn sleep(&self, duration: Duration) {
        tokio::select! {
            () = self.stop.cancelled() => {}
            () = tokio::time::sleep(duration) => {}
        }
    }

    /// Copies until every new replica is complete, then commits the new epoch.
    async fn copy(self: &Arc<Self>) -> Result<(), ClusterError> {
        tracing::info!(from = %self.migration.from, to = %self.migration.to, "a migration starts or continues to copy");
        if self.fence().await?.is_none() {
            return Ok(());
        }
        MigrationStep::WritesFenced.reached();
        // The health of new nodes is not known yet.
        self.cluster.probe().await;
        let mut backoff = Backoff::default();
        let mut before = self.progress.totals();
        while !self.is_stopped() {
            let comparison = self.cluster.compare_digests(&self.layout).await;
            let is_done = |partition| self.progress.is_done(partition);
            if self.run_round(plan_round(&self.layout, &comparison, is_done)).await? {
                // The final check: the digest of a node shows if it missed a write that arrived before the fence. A
                // node that has not learned of the fence may still accept writes of the older epoch, so its digest does
                // not count.
                let Some(fenced) = self.fence().await? else { return Ok(()) };
                let mut comparison = self.cluster.compare_digests(&self.layout).await;
                comparison.retain(&fenced);
                if self.run_round(plan_round(&self.layout, &comparison, |_| false)).await? {
                    return self.commit().await;
                }
            }
            if !self.is_stopped() {
                tracing::warn!(last = self.progress.last_error(), "parts of the migration failed and will be retried");
            }
            self.progress.write(&self.cluster.records, &self.migration).await?;
            let now = self.progress.totals();
            if now != before {
                (before, backoff) = (now, Backoff::default());
            }
            self.sleep(backoff.next()).await;
        }
        Ok(())
    }

    /// Waits until no new write of the older epoch can be acknowledged. Returns the nodes that have stored the new
    /// layout, and therefore refuse writes of the older epoch; `None` if the work was stopped before.
    async fn fence(&self) -> Result<Option<BTreeSet<NodeId>>, ClusterError> {
        let mut backoff = Backoff::default();
        while !self.is_stopped() {
            let announced = self.cluster.inner.announcer.announce(&self.layout).await;
            let is_safe = |partition| fence::is_safe(&self.layout, partition, &announced.accepted_by);
            let mut moving = moving_partitions(&self.layout).into_iter();
            let must_wait = moving.any(|partition| !is_safe(partition));
            self.record_errors(announced.cannot_store);
            if announced.refused.is_empty() && !must_wait {
                return Ok(Some(announced.accepted_by));
            }
            self.record_errors(announced.refused);
            if must_wait {
                let silent = fence::silent(&self.layout, &announced.accepted_by).map(|node| node.id.to_string());
                let silent = silent.collect::<Vec<_>>().join(", ");
                self.progress.add_error(format!("waiting for these nodes to learn the new layout: {silent}"));
            }
            self.progress.write(&self.cluster.records, &self.migration).await?;
            self.sleep(backoff.next()).await;
        }
        Ok(None)
    }

    async fn commit(&self) -> Result<(), ClusterError> {
        MigrationStep::AllComplete.reached();
        self.progress.write(&self.cluster.records, &self.migration).await?;
        let records = &self.cluster.records;
        let committed = records.decide(|state| {
            let running = self.active_migration(state);
            let Some((layout, migration)) =
                running.and_then(|running| transitions::commit(&state.layout.value, running, Timestamp::now()))
            else {
                return Ok((false, None));
            };
            let change = Change::new().put(RecordKey::layout(), state.expect_layout(), &layout)?.put(
                RecordKey::migration(),
                state.expect_migration(),
                &migration,
            )?;
            Ok((true, Some(change)))
        });
        if committed.await? {
            MigrationStep::EpochCommitted.reached();
            tracing::info!(epoch = %self.migration.to, "the new epoch is committed");
        }
        self.cluster.refresh().await
    }

    /// The record of this migration, unless it is paused or gone.
    fn active_migration<'a>(&self, state: &'a State) -> Option<&'a MigrationRecord> {
        let running = state.migration().filter(|running| !running.paused);
        running.filter(|running| migration_progress::is_same_phase(running, &self.migration))
    }

    /// After the grace time, removes copies from nodes that are no longer replicas, then ends the migration.
    async fn release(self: &Arc<Self>) -> Result<(), ClusterError> {
        let grace = self.cluster.inner.settings.release_grace;
        self.sleep(transitions::remaining_grace(&self.migration, grace, Timestamp::now())).await;
        MigrationStep::ReleaseBegun.reached();
        let mut backoff = Backoff::default();
        let mut idle_rounds = 0;
        while !self.is_stopped() && idle_rounds < IDLE_ROUNDS_MAX {
            let announced = self.cluster.inner.announcer.announce(&self.layout).await;
            self.record_errors(announced.refused.into_iter().chain(announced.cannot_store));
            let comparison = self.cluster.compare_digests(&self.layout).await;
            let tasks = release_tasks(&self.layout.current, &comparison);
            if tasks.is_empty() {
                return self.finish().await;
            }
            let report = self.cluster.repair(&self.layout, tasks, &self.stop).await;
            self.record_errors(report.errors);
            idle_rounds = if report.blobs_released > 0 { 0 } else { idle_rounds + 1 };
            self.progress.write(&self.cluster.records, &self.migration).await?;
            if idle_rounds > 0 {
                self.sleep(backoff.next()).await;
            }
        }
        if self.is_stopped() { Ok(()) } else { self.finish().await }
    }

    /// Ends the migration. Drops leaving nodes that are empty; the others stay staged for removal.
    async fn finish(&self) -> Result<(), ClusterError> {
        MigrationStep::FormerReplicasReleased.reached();
        let mut empty = Vec::new();
        for id in &self.migration.removals {
            let Some(node) = self.layout.node(*id) else { continue };
            let info = self.cluster.inner.announcer.probe(node).await;
            if fence::is_marked_down(&self.layout, *id) || info.is_some_and(|info| info.is_empty()) {
                empty.push(*id);
            } else {
                tracing::warn!(
                    node.id = %id,
                    "a node cannot be removed yet, because it may still have content: it stays staged for removal"
                );
            }
        }
        // Clients that wait for the end read the nodes next, and should see their new content.
        self.cluster.probe().await;
        let records = &self.cluster.records;
        records
            .decide(|state| {
                let Some(migration) = self.active_migration(state) else { return Ok(((), None)) };
                let change = Change::new().delete(RecordKey::migration(), state.expect_migration());
                let last = FinishedMigration::new(migration.clone(), Timestamp::now());
                let change = change.put(RecordKey::last_migration(), Expect::Anything, &last)?;
                Ok(((), Some(super::control::remove_nodes(state, &self.migration.removals, &empty, change)?)))
            })
            .await?;
        MigrationStep::NodesRemoved.reached();
        tracing::info!(epoch = %self.migration.to, "the migration is complete");
        self.cluster.refresh().await
    }
}

impl Cluster {
    pub(crate) fn partition_client<'a>(
        &'a self,
        record: &'a LayoutRecord,
        stop: &'a CancellationToken,
    ) -> PartitionClient<'a> {
        let Inner { caller, copy_rate_limit, health, .. } = &*self.inner;
        PartitionClient { caller, copy_rate_limit, health, record, stop }
    }
}
