//! The record of a year's end, and its steps that change groups. The web service runs the steps.
//!
//! A run is a list of steps in one record. The first step can be repeated until a commit takes it off the list. A group
//! gets its new name only after an earlier step has freed that name, so no two classes ever share one. See [`lock`] for
//! other requests and for concurrent runners.

mod group_order;
pub(crate) mod lock;
mod planning;
mod proposal;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use triton_api::{
    CollectionId, ProblemType, UnknownFields, UserId,
    rest::{
        people::Removal,
        year_end::{YearPlan, YearRun},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{StoreError, Stored},
};
use triton_records::RecordKey;

use crate::{
    Accounts, Identity, NotedChange,
    groups::{self, group_references},
};

/// The record of the last run. Backups contain it, so a restored run continues at the step that fits the groups.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct YearRecord {
    v: u32,
    number: u32,
    /// Recognises a repeated request.
    plan_digest: String,
    /// The start of the latest run that moved groups, which may be an earlier one.
    moved_at: Option<Timestamp>,
    /// The remaining steps. A cancelled run keeps those without people, for the next proposal.
    steps: Vec<Step>,
    steps_total: usize,
    steps_done: usize,
    started_at: Timestamp,
    ended_at: Option<Timestamp>,
    #[serde(flatten)]
    rest: UnknownFields,
}

/// A part of a run that can be repeated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Step {
    /// Hands the belongings of people to the heir. Then removes the people, or only disables them without `removal`.
    Leavers {
        ids: Vec<UserId>,
        heir: UserId,
        removal: Option<Removal>,
    },
    Archive {
        ids: Vec<CollectionId>,
    },
    EndShares {
        group: String,
    },
    Dissolve {
        group: String,
    },
    Move {
        from: String,
        to: String,
    },
}

impl YearRecord {
    /// The step that has to run now. `None` if the run has ended.
    pub fn next_step(&self) -> Option<&Step> {
        self.steps.first().filter(|_| self.ended_at.is_none())
    }

    /// Converts it to the API type.
    pub fn view(&self) -> YearRun {
        let Self { number, steps_total, steps_done, started_at, ended_at, .. } = *self;
        YearRun { number, steps: steps_total, steps_done, started_at, ended_at }
    }
}

impl Accounts {
    /// The last run.
    pub async fn last_year_end(&self) -> Result<Option<Stored<YearRecord>>, StoreError> {
        self.store().get(&RecordKey::year_end()).await
    }

    /// Checks a plan, and stores its steps. Does nothing if this plan is the last one.
    pub async fn begin_year_end(&self, caller: &Identity, plan: &YearPlan) -> Result<(), ApiError> {
        caller.require_admin()?;
        let plan_digest = blake3::hash(&serde_json::to_vec(plan).map_err(ApiError::internal)?).to_hex().to_string();
        let is_new = decide(self.journal(), || async {
            let last = self.last_year_end().await?;
            if last.as_ref().is_some_and(|last| last.value.plan_digest == plan_digest) {
                return Ok((false, None));
            }
            let checked = planning::check(self, plan, last.as_ref().map(|last| &last.value)).await;
            let (steps, expected) = (checked.and_then(planning::Checked::into_steps), Expect::unchanged(last.as_ref()));
            let steps = match steps {
                Ok(steps) => steps,
                // The same request may have begun elsewhere, and changed the groups. The conflict leads here again.
                Err(_) if Expect::unchanged(self.last_year_end().await?.as_ref()) != expected => {
                    return Ok((false, Some(Change::new().require(RecordKey::year_end(), expected))));
                }
                Err(error) => return Err(error),
            };
            let record = YearRecord {
                v: 1,
                number: plan.number,
                plan_digest: plan_digest.clone(),
                moved_at: (!plan.moves.is_empty())
                    .then(|| self.now())
                    .or(last.as_ref().and_then(|last| last.value.moved_at)),
                steps_total: steps.len(),
                steps,
                steps_done: 0,
                started_at: self.now(),
                ended_at: None,
                rest: UnknownFields::new(),
            };
            Ok::<_, ApiError>((true, Some(Change::new().put(RecordKey::year_end(), expected, &record)?)))
        });
        if is_new.await? {
            self.note_year(caller, "year-end-started", None).await;
        }
        Ok(())
    }

    /// Does the part of the next step that concerns groups, and takes the step off the list.
    ///
    /// # Errors
    /// A conflict if another request has finished the step, or has cancelled the run.
    pub async fn finish_year_step(&self, caller: &Identity, run: &Stored<YearRecord>) -> Result<(), ApiError> {
        caller.require_admin()?;
        let Some(step) = run.value.next_step() else { return Ok(()) };
        let fenced = self.fenced(Expect::At(run.revision));
        let (freed, noted) = match step {
            Step::Leavers { .. } | Step::Archive { .. } => (None, None),
            Step::EndShares { group } => {
                group_references::end_shares(&fenced, group).await?;
                (None, Some(("group-shares-ended", group.clone())))
            }
            Step::Dissolve { group } => {
                groups::check_not_renaming(self, group).await?;
                group_references::remove(&fenced, group).await?;
                (Some(group), Some(("group-deleted", group.clone())))
            }
            Step::Move { from, to } => {
                let group = groups::all(self).await?.remove(from);
                groups::rename(&fenced, &group.unwrap_or_else(|| groups::empty(from.clone())), to).await?;
                (Some(from), Some(("group-renamed", format!("{from} → {to}"))))
            }
        };
        let mut record = run.value.clone();
        record.steps.remove(0);
        record.steps_done += 1;
        record.ended_at = record.steps.is_empty().then(|| self.now());
        let mut change = Change::new().put(RecordKey::year_end(), Expect::At(run.revision), &record)?;
        if let Some(name) = freed {
            change = change.delete(groups::key(name), Expect::Anything);
        }
        self.journal().commit(change).await?;
        if let Some((event, detail)) = noted {
            groups::note(self, caller, event, &detail).await;
        }
        if record.ended_at.is_some() {
            self.note_year(caller, "year-ended", None).await;
        }
        Ok(())
    }

    /// Ends an unfinished run, and so unlocks the groups. The finished steps stay.
    pub async fn cancel_year_end(&self, caller: &Identity) -> Result<YearRun, ApiError> {
        caller.require_admin()?;
        let cancelled = decide(self.journal(), || async {
            let unfinished = self.last_year_end().await?.filter(|last| last.value.ended_at.is_none());
            let Some(Stored { mut value, revision }) = unfinished else {
                return Err(ApiError::new(ProblemType::Conflict, "No end of the year is under way."));
            };
            value.ended_at = Some(self.now());
            value.steps.retain(|step| !matches!(step, Step::Leavers { .. }));
            Ok((value.view(), Some(Change::new().put(RecordKey::year_end(), Expect::At(revision), &value)?)))
        });
        let run = cancelled.await?;
        self.note_year(caller, "year-end-cancelled", None).await;
        Ok(run)
    }

    /// Disables a leaver, and notes this in the list of changes.
    pub async fn disable_leaver(&self, caller: &Identity, id: UserId) -> Result<(), ApiError> {
        let was_active = self.user(id).await?.is_some_and(|user| !user.disabled);
        // An interrupted request may have disabled the person without ending their links.
        self.begin_removal(caller, id).await?;
        if was_active {
            self.note_year(caller, "leaver-disabled", Some(id)).await;
        }
        Ok(())
    }

    async fn note_year(&self, caller: &Identity, event: &'static str, person: Option<UserId>) {
        self.note(caller, vec![NotedChange::of_people(event, person, None)]).await;
    }
}
