//! Keeps other requests away from groups while the year ends.
//!
//! Requests that change groups, and the steps of a run, commit only while the record of the run is as they have read it.
//! So a slow import cannot continue into a run, and a slow runner cannot repeat a move after the name has passed on.

use std::{collections::HashSet, pin::Pin, sync::Arc};

use triton_api::ProblemType;
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect, Journal, JournalError, Revision};
use triton_records::RecordKey;

use super::Step;
use crate::{Accounts, people::names::group_look};

/// A journal that adds a condition on the record of the run to every change.
pub(crate) struct YearFence {
    pub(crate) journal: Arc<dyn Journal>,
    pub(crate) expect: Expect,
}

impl Journal for YearFence {
    fn commit(&self, change: Change) -> Pin<Box<dyn Future<Output = Result<Revision, JournalError>> + Send + '_>> {
        self.journal.commit(change.require(RecordKey::year_end(), self.expect))
    }

    fn obstacle(&self) -> Option<String> {
        self.journal.obstacle()
    }
}

impl Accounts {
    /// A copy whose changes fail as soon as a run begins.
    ///
    /// # Errors
    /// A conflict while a run is unfinished.
    pub(crate) async fn between_years(&self) -> Result<Self, ApiError> {
        let last = self.last_year_end().await?;
        if last.as_ref().is_some_and(|last| last.value.ended_at.is_none()) {
            return Err(unfinished());
        }
        Ok(self.fenced(Expect::unchanged(last.as_ref())))
    }

    /// Refuses names that the remaining steps of a run change. Nobody can tell which class they mean.
    pub(crate) async fn check_unlocked(&self, names: &[&str]) -> Result<(), ApiError> {
        let Some(run) = self.last_year_end().await?.filter(|last| last.value.ended_at.is_none()) else { return Ok(()) };
        let locked = run.value.steps.iter().flat_map(|step| match step {
            Step::Leavers { .. } | Step::Archive { .. } => vec![],
            Step::EndShares { group } | Step::Dissolve { group } => vec![group_look(group)],
            Step::Move { from, to } => vec![group_look(from), group_look(to)],
        });
        let locked: HashSet<String> = locked.collect();
        if names.iter().any(|name| locked.contains(&group_look(name))) { Err(unfinished()) } else { Ok(()) }
    }
}

pub(super) fn unfinished() -> ApiError {
    let detail = "The end of the year is changing the groups. Try again when it has finished. If it was interrupted, an \
                  administrator can continue it.";
    ApiError::new(ProblemType::Conflict, detail)
}
