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
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;

use super::{MigrationPhase, MigrationRecord, transitions};
use crate::{
    Cluster,
    changes::{
        change_plan::{self, Proposal, Start},
        loss::{self, Loss},
        staged::{StagedLayout, StagedNode},
    },
    cluster_records::State,
    error::ClusterError,
    planning::{
        planner::{self, Purpose},
        situation::Situation,
    },
};

/// The result of a request to apply the staged changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ApplyOutcome {
    /// A migration has started.
    Started,
    /// Nothing was staged.
    NothingStaged,
}

/// A proposal, or `None` if there is nothing to do, and the situation from which it was made.
struct Planned {
    proposal: Option<Proposal>,
    situation: Situation,
    loss: Loss,
}

impl Planned {
    async fn into_plan(self) -> Result<RebalancePlan, ClusterError> {
        let plan = move || match &self.proposal {
            Some(proposal) => RebalancePlan {
                videos_lost: self.loss.videos,
                ..change_plan::plan(&self.situation, proposal, self.loss.partitions.len())
            },
            None => change_plan::empty_plan(&self.situation),
        };
        Ok(tokio::task::spawn_blocking(plan).await?)
    }
}

impl Cluster {
    /// Saves the staged changes if they give a valid layout.
    pub(crate) async fn stage(&self, state: &State, staged: StagedLayout) -> Result<(), ClusterError> {
        self.check_staged(state.layout.value.write_layout(), &staged)?;
        let change = Change::new().require(RecordKey::layout(), state.expect_layout());
        self.records.commit(put_staged(change, state, &staged)?).await?;
        MigrationStep::ChangeStaged.reached();
        Ok(())
    }

    /// Checks that the staged changes give a valid layout.
    pub(crate) fn check_staged(&self, layout: &Layout, staged: &StagedLayout) -> Result<(), ClusterError> {
        Ok(triton_placement::build::check_change(layout, &staged.node_list(layout), self.inner.settings.replicas)?)
    }

    /// Computes the next layout, outside of the threads that serve requests.
    async fn propose(&self, state: &State, staged: &StagedLayout, spread: bool) -> Result<Planned, ClusterError> {
        let situation = self.situation(state, staged).await?;
        let staged = staged.clone();
        let replicas = self.inner.settings.replicas;
        let purpose = if spread { Purpose::Spread(replicas) } else { Purpose::Change(replicas) };
        let propose = move || (planner::propose(&situation, &staged, purpose), situation);
        let (proposal, situation) = tokio::task::spawn_blocking(propose).await?;
        let proposal = proposal?;
        let loss = match &proposal {
            Some(proposal) => self.find_loss(&situation.record, &proposal.next, &situation.comparison).await?,
            None => Loss::default(),
        };
        Ok(Planned { proposal, situation, loss })
    }

    /// Plans the staged changes.
    pub async fn plan(&self) -> Result<RebalancePlan, ClusterError> {
        let state = self.records.state().await?;
        self.plan_of(&state, &state.staged()).await
    }

    /// Plans the given changes.
    pub(crate) async fn plan_of(&self, state: &State, staged: &StagedLayout) -> Result<RebalancePlan, ClusterError> {
        self.propose(state, staged, false).await?.into_plan().await
    }

    /// Plans the migration that [`Self::apply`] would start, or returns the error of `apply`.
    pub async fn plan_apply(&self, request: ApplyRequest) -> Result<RebalancePlan, ClusterError> {
        self.applicable(&self.records.state().await?, request).await?.into_plan().await
    }

    /// Starts the migration to the staged layout. If one is running already, it continues to this layout.
    pub async fn apply(&self, request: ApplyRequest) -> Result<ApplyOutcome, ClusterError> {
        let state = self.records.state().await?;
        let Some(proposal) = self.applicable(&state, request).await?.proposal else {
            return Ok(ApplyOutcome::NothingStaged);
        };
        self.begin(&state, proposal, None, &StagedLayout::default(), Change::new()).await?;
        Ok(ApplyOutcome::Started)
    }

    /// The staged layout, if it may be applied.
    async fn applicable(&self, state: &State, request: ApplyRequest) -> Result<Planned, ClusterError> {
        let record = &state.layout.value;
        let found = record.write_epoch();
        if let Some(expected) = request.epoch.filter(|expected| *expected != found) {
            return Err(ClusterError::EpochMoved { expected, found });
        }
        let planned = self.propose(state, &state.staged(), request.spread).await?;
        let Some(proposal) = &planned.proposal else { return Ok(planned) };
        if proposal.start == Start::Blocked {
            return Err(ClusterError::Refused(refusal(&planned.situation).to_owned()));
        }
        let partitions = planned.loss.partitions.len();
        if partitions > 0 && !request.accept_loss {
            let nodes = loss::nodes_marked_down(record, &proposal.next);
            return Err(ClusterError::Loss { partitions, nodes: nodes.into_iter().collect() });
        }
        Ok(planned)
    }

    /// Starts the migration to a proposal that was made from the given state, and commits `change` with it. The changes
    /// in `staged` stay staged. If a migration is running, the new one replaces it.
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
        let start = proposal.start;
        let (layout, mut migration) = transitions::begin(&state.layout.value, proposal, bytes, Timestamp::now());
        migration.reason = reason;
        MigrationStep::PlanMade.reached();
        self.records
            .decide(|now| {
                // Progress updates change the record of a running migration at any time, so expect its latest version.
                // All other steps also change the layout, which makes this commit fail.
                let running = now.migration().filter(|_| state.migration.is_some());
                let expect = running.map_or(Expect::Absent, |_| now.expect_migration());
                let mut migration = migration.clone();
                if let Some(running) = running {
                    migration.inherit(running, start);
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

/// Says why staged changes have to wait for the running migration.
fn refusal(situation: &Situation) -> &'static str {
    if situation.copying().is_none() {
        "A rebalance is about to end, and can no longer be changed: apply the staged changes after it."
    } else if situation.can_replan {
        "A rebalance is running: wait until it ends, or abort it. Meanwhile, you can add nodes, and remove dead ones. \
         Your changes stay staged."
    } else {
        "A rebalance is running: wait until it ends, or abort it. Until all web services and workers are updated, you \
         can only remove dead nodes, or replace them with nodes of the same weight and zone. Cancel all other staged \
         changes first: `tritonctl rebalance plan` lists them."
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
