//! The operations of an admin on a migration: plan, apply, pause, resume, abort.

use jiff::Timestamp;
use triton_api::{
    NodeId,
    rest::{
        layout::{Layout, LayoutRecord},
        rebalance::{ApplyRequest, RebalancePlan},
    },
};
use triton_http::MigrationStep;
use triton_metadata::journal::{Change, Expect, RecordKey};

use super::{MigrationPhase, MigrationRecord, transitions};
use crate::{
    Cluster,
    changes::{
        change_plan::{self, Proposal},
        loss,
        staged::{StagedLayout, StagedNode},
    },
    cluster_records::State,
    error::ClusterError,
};

/// The result of a request to apply the staged changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ApplyOutcome {
    /// A migration has started.
    Started,
    /// Nothing was staged.
    NothingStaged,
}

impl Cluster {
    /// Saves the staged changes if they give a valid layout.
    pub(crate) async fn stage(&self, state: &State, staged: StagedLayout) -> Result<(), ClusterError> {
        self.propose(state.layout.value.write_layout(), &staged).await?;
        let change = Change::new().require(RecordKey::layout(), state.expect_layout());
        self.records.commit(put_staged(change, state, &staged)?).await?;
        MigrationStep::ChangeStaged.reached();
        Ok(())
    }

    /// Computes the next layout, outside of the threads that serve requests.
    pub(crate) async fn propose(
        &self,
        layout: &Layout,
        staged: &StagedLayout,
    ) -> Result<Option<Proposal>, ClusterError> {
        let (layout, staged, replicas) = (layout.clone(), staged.clone(), self.inner.settings.replicas);
        let proposed = tokio::task::spawn_blocking(move || change_plan::propose(&layout, &staged, replicas)).await?;
        Ok(proposed?)
    }

    /// Plans the staged changes.
    pub async fn plan(&self) -> Result<RebalancePlan, ClusterError> {
        let state = self.records.state().await?;
        self.plan_of(&state, &state.staged()).await
    }

    /// Plans the given changes.
    pub(crate) async fn plan_of(&self, state: &State, staged: &StagedLayout) -> Result<RebalancePlan, ClusterError> {
        let record = state.layout.value.clone();
        let Some(proposal) = self.propose(record.write_layout(), staged).await? else {
            return Ok(tokio::task::spawn_blocking(move || change_plan::empty_plan(&record)).await?);
        };
        let comparison = self.compare_digests(&record).await;
        Ok(tokio::task::spawn_blocking(move || change_plan::plan(&record, &proposal, &comparison)).await?)
    }

    /// Plans the migration that [`Self::apply`] would start, or returns the error of `apply`.
    pub async fn plan_apply(&self, request: ApplyRequest) -> Result<RebalancePlan, ClusterError> {
        let state = self.records.state().await?;
        match self.applicable(&state, request).await? {
            Some(_) => self.plan_of(&state, &state.staged()).await,
            None => self.plan_of(&state, &StagedLayout::default()).await,
        }
    }

    /// Starts the migration to the staged layout. If one is running already, it continues to this layout.
    pub async fn apply(&self, request: ApplyRequest) -> Result<ApplyOutcome, ClusterError> {
        let state = self.records.state().await?;
        let Some(proposal) = self.applicable(&state, request).await? else { return Ok(ApplyOutcome::NothingStaged) };
        self.begin(&state, proposal, None, &StagedLayout::default(), Change::new()).await?;
        Ok(ApplyOutcome::Started)
    }

    /// The staged layout if it may be applied; `None` if nothing is staged.
    async fn applicable(&self, state: &State, request: ApplyRequest) -> Result<Option<Proposal>, ClusterError> {
        let record = &state.layout.value;
        let found = record.write_epoch();
        if let Some(expected) = request.epoch.filter(|expected| *expected != found) {
            return Err(ClusterError::EpochMoved { expected, found });
        }
        let Some(mut proposal) = self.propose(record.write_layout(), &state.staged()).await? else { return Ok(None) };
        if let Some(running) = state.migration() {
            let refused = match running.phase {
                MigrationPhase::Copying => {
                    "A rebalance is running: wait until it ends, or abort it. Meanwhile, you can only remove dead \
                     nodes, or replace them with nodes of the same weight and zone. Cancel all other staged changes \
                     first: `tritonctl rebalance plan` lists them."
                }
                MigrationPhase::Releasing => {
                    "A rebalance is about to end, and can no longer be changed: apply the staged changes after it."
                }
            };
            proposal = transitions::redirect(record, running, proposal)
                .ok_or_else(|| ClusterError::Refused(refused.to_owned()))?;
        }
        let comparison = self.compare_digests(record).await;
        let partitions = loss::lost_partitions(record, &proposal.next, &comparison).len();
        if partitions > 0 && !request.accept_loss {
            let nodes = loss::nodes_marked_down(record, &proposal.next);
            return Err(ClusterError::Loss { partitions, nodes: nodes.into_iter().collect() });
        }
        Ok(Some(proposal))
    }

    /// Starts the migration to a proposal that was made from the given state, and commits `change` with it. The changes
    /// in `staged` stay staged. If a migration is running, the new one replaces it and inherits `paused`, `aborting`
    /// and `reason`.
    pub(crate) async fn begin(
        &self,
        state: &State,
        proposal: Proposal,
        reason: Option<String>,
        staged: &StagedLayout,
        change: Change,
    ) -> Result<(), ClusterError> {
        let comparison = self.compare_digests(&state.layout.value).await;
        let bytes = change_plan::bytes_in(&proposal.current, &proposal.next, &comparison).values().sum();
        let (layout, mut migration) = transitions::begin(proposal, bytes, Timestamp::now());
        migration.reason = reason;
        let layout = LayoutRecord { rest: state.layout.value.rest.clone(), ..layout };
        MigrationStep::PlanMade.reached();
        self.records
            .decide(|now| {
                // Progress updates change the record of a running migration at any time, so expect its latest version.
                // All other steps also change the layout, which makes this commit fail.
                let running = now.migration().filter(|_| state.migration.is_some());
                let expect = running.map_or(Expect::Absent, |_| now.expect_migration());
                let mut migration = migration.clone();
                if let Some(running) = running {
                    (migration.paused, migration.aborting) = (running.paused, running.aborting);
                    migration.reason.clone_from(&running.reason);
                }
                let change = change.clone().put(RecordKey::layout(), state.expect_layout(), &layout)?;
                let change = change.put(RecordKey::migration(), expect, &migration)?;
                Ok(((), Some(put_staged(change, state, staged)?)))
            })
            .await?;
        MigrationStep::EpochsOpened.reached();
        tracing::info!(from = %migration.from, to = %migration.to, bytes, "a migration starts");
        self.refresh().await
    }

    /// Pauses or resumes the migration.
    pub async fn set_paused(&self, paused: bool) -> Result<(), ClusterError> {
        let decide = |state: &State| {
            let Some(running) = state.migration() else {
                return Err(ClusterError::Refused("No migration is running.".to_owned()));
            };
            let changed = MigrationRecord { paused, bytes_per_second: 0, ..running.clone() };
            let change = Change::new().put(RecordKey::migration(), state.expect_migration(), &changed)?;
            Ok(((), (running.paused != paused).then_some(change)))
        };
        self.records.decide(decide).await
    }

    /// Reverses the running migration, or drops the staged changes if there is none.
    pub async fn abort(&self) -> Result<(), ClusterError> {
        let decide = |state: &State| {
            let Some(running) = state.migration() else {
                let change = Change::new().delete(RecordKey::staged_layout(), state.expect_staged());
                return Ok((false, state.staged.is_some().then_some(change)));
            };
            let too_late = "The migration is already committed: stage the opposite change instead.";
            let reversed = transitions::reverse(&state.layout.value, running, Timestamp::now());
            let (layout, reversal) = reversed
                .filter(|_| running.phase == MigrationPhase::Copying)
                .ok_or_else(|| ClusterError::Refused(too_late.to_owned()))?;
            // If a disk was replaced, the old and the new node have the same address. Every node would refuse a layout
            // that uses both.
            triton_placement::verify(layout.write_layout()).map_err(|error| {
                ClusterError::Refused(format!(
                    "The rebalance cannot be aborted, because {error}: let it finish. If the new node is lost, replace \
                     it again, or remove it with force."
                ))
            })?;
            let change = Change::new().put(RecordKey::layout(), state.expect_layout(), &layout)?;
            let change = change.put(RecordKey::migration(), state.expect_migration(), &reversal)?;
            Ok((true, Some(change)))
        };
        if self.records.decide(decide).await? {
            MigrationStep::AbortCommitted.reached();
        }
        self.refresh().await
    }
}

/// Completes a change that removes the `removed` nodes from the layout. Nodes in `wanted` that could not leave stay
/// staged for removal.
pub(crate) fn remove_nodes(
    state: &State,
    wanted: &[NodeId],
    removed: &[NodeId],
    change: Change,
) -> Result<Change, ClusterError> {
    let record = &state.layout.value;
    let smaller = transitions::without_empty_nodes(&record.current, removed).filter(|_| record.next.is_none());
    let layout = smaller.clone().unwrap_or_else(|| record.current.clone());
    let mut staged = removed.iter().fold(state.staged(), |staged, id| staged.without(*id));
    for node in wanted.iter().filter_map(|id| layout.node(*id)) {
        staged = staged.with(&layout, StagedNode::new(node.clone(), true));
    }
    let change = match smaller {
        Some(layout) => {
            let record = LayoutRecord { current: layout, next: None, replanned: false, rest: record.rest.clone() };
            change.put(RecordKey::layout(), state.expect_layout(), &record)?
        }
        None => change.require(RecordKey::layout(), state.expect_layout()),
    };
    put_staged(change, state, &staged)
}

/// Adds the staged changes to a change; deletes their record if there are none.
fn put_staged(change: Change, state: &State, staged: &StagedLayout) -> Result<Change, ClusterError> {
    let key = RecordKey::staged_layout();
    if staged.nodes.is_empty() {
        return Ok(change.delete(key, state.expect_staged()));
    }
    Ok(change.put(key, state.expect_staged(), staged)?)
}
