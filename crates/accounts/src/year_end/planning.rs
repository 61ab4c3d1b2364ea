//! Turns a plan into steps. The preview and the run share these checks.

use std::collections::HashSet;

use serde::de::IgnoredAny;
use triton_api::{
    ProblemType, UserId,
    rest::{
        account::Role,
        feature::Feature,
        year_end::{
            GroupMove, LEAVERS_MAX, LeaverFate, PLANNED_COURSES_MAX, PLANNED_GROUPS_MAX, YearPerson, YearPlan,
            YearPreview,
        },
    },
};
use triton_http::ApiError;
use triton_records::RecordKey;

use super::{
    Step, YearRecord,
    group_order::{self, KnownGroups, problem},
    lock,
};
use crate::{Accounts, Identity, groups, people::users, records::UserRecord};

/// The number of people or collections in one step. Each step rewrites the record of the run.
const IDS_PER_STEP: usize = 20;

pub(super) struct Checked {
    preview: YearPreview,
    steps: Vec<Step>,
}

impl Checked {
    pub(super) fn into_steps(self) -> Result<Vec<Step>, ApiError> {
        self.preview.problems.first().map_or(Ok(self.steps), |first| Err(unprocessable(first.detail.clone())))
    }
}

impl Accounts {
    /// The effects and the problems of a plan.
    pub async fn preview_year_end(&self, caller: &Identity, plan: &YearPlan) -> Result<YearPreview, ApiError> {
        caller.require_admin()?;
        let last = self.last_year_end().await?.map(|last| last.value);
        Ok(check(self, plan, last.as_ref()).await?.preview)
    }
}

pub(super) async fn check(
    accounts: &Accounts,
    plan: &YearPlan,
    last: Option<&YearRecord>,
) -> Result<Checked, ApiError> {
    accounts.membership().require(Feature::YearEnd)?;
    check_number(plan, last)?;
    check_size(plan)?;
    let mut preview = YearPreview::default();
    let group_steps = group_order::steps(plan, &known_groups(accounts).await?, &mut preview.problems);
    let mut losing = HashSet::new();
    for group in plan.leaving.iter().chain(&plan.end_shares) {
        losing.extend(accounts.store().records_shared_with(group, u32::MAX).await?);
    }
    preview.ended_shares = losing.len();
    for id in &plan.archive {
        if accounts.store().get::<IgnoredAny>(&RecordKey::collection(*id)).await?.is_none() {
            let detail = format!("There is no collection {id}.");
            preview.problems.push(problem("unknown-collection", &id.to_string(), detail));
        }
    }
    // The handover comes first, because links and loans end with the shares of their maker's group.
    let mut steps = leaver_steps(accounts, plan, &mut preview).await?;
    steps.extend(plan.archive.chunks(IDS_PER_STEP).map(|ids| Step::Archive { ids: ids.to_vec() }));
    steps.extend(group_steps);
    Ok(Checked { preview, steps })
}

pub(super) fn next_number(last: Option<&YearRecord>) -> u32 {
    last.map_or(1, |last| last.number.saturating_add(1))
}

pub(super) async fn known_groups(accounts: &Accounts) -> Result<KnownGroups, ApiError> {
    let records = groups::records(accounts).await?.into_iter();
    Ok(KnownGroups {
        renamings: records.filter_map(|one| Some(GroupMove { to: one.renamed_to?, from: one.name })).collect(),
        existing: groups::all(accounts).await?,
        shared: accounts.store().groups_with_shares().await?.into_iter().collect(),
    })
}

fn check_number(plan: &YearPlan, last: Option<&YearRecord>) -> Result<(), ApiError> {
    if last.is_some_and(|last| last.ended_at.is_none()) {
        return Err(lock::unfinished());
    }
    if plan.number != next_number(last) {
        let detail = "This plan is out of date: its groups may have moved already. Begin with a new proposal.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    Ok(())
}

fn check_size(plan: &YearPlan) -> Result<(), ApiError> {
    let groups = plan.moves.len() + plan.leaving.len() + plan.end_shares.len();
    if groups > PLANNED_GROUPS_MAX || plan.archive.len() > PLANNED_COURSES_MAX {
        return Err(unprocessable(format!(
            "A plan can have {PLANNED_GROUPS_MAX} groups and {PLANNED_COURSES_MAX} collections. Split it."
        )));
    }
    if groups + plan.archive.len() == 0 {
        return Err(unprocessable("The plan changes nothing. Choose a group or a collection.".to_owned()));
    }
    Ok(())
}

async fn leaver_steps(accounts: &Accounts, plan: &YearPlan, preview: &mut YearPreview) -> Result<Vec<Step>, ApiError> {
    let members = users::all(accounts).await?.into_iter();
    let members = members.filter(|user| user.groups.iter().any(|group| plan.leaving.contains(group)));
    let (leavers, staying): (Vec<_>, Vec<_>) = members.partition(|user| is_leaver(plan, user));
    if leavers.len() > LEAVERS_MAX {
        return Err(unprocessable(format!("At most {LEAVERS_MAX} people can leave with one plan. Split it.")));
    }
    let person = |user: &UserRecord| YearPerson { name: user.name.clone(), display_name: user.display_name.clone() };
    preview.leavers = leavers.iter().map(person).collect();
    preview.staying = staying.iter().map(person).collect();
    if leavers.is_empty() {
        return Ok(Vec::new());
    }
    let ids: Vec<UserId> = leavers.iter().map(|user| user.id).collect();
    let name = plan.heir.as_deref().unwrap_or_default();
    let heir = users::find_by_name(accounts, name).await?;
    let Some(heir) = heir.filter(|heir| heir.role != Role::Viewer && !heir.disabled && !ids.contains(&heir.id)) else {
        let detail = "Name an heir for the videos of the leavers: a creator or an administrator who stays.";
        preview.problems.push(problem("bad-heir", name, detail.to_owned()));
        return Ok(Vec::new());
    };
    let bytes = count_belongings(accounts, &ids, preview).await?;
    if accounts.quota_left(heir.id).await?.is_some_and(|left_bytes| left_bytes < bytes) {
        let detail = format!("The videos of the leavers do not fit into the quota of {name}. Raise it.");
        preview.problems.push(problem("heir-quota", name, detail));
    }
    let removal = (plan.leavers == LeaverFate::Remove).then_some(plan.removal);
    Ok(ids.chunks(IDS_PER_STEP).map(|ids| Step::Leavers { ids: ids.to_vec(), heir: heir.id, removal }).collect())
}

/// Decides about a member of a leaving group. The caller is an administrator, and so always stays.
fn is_leaver(plan: &YearPlan, user: &UserRecord) -> bool {
    let has_role = user.role == Role::Viewer || (user.role == Role::Creator && plan.includes_creators);
    let moves_up = plan.moves.iter().any(|one| user.groups.contains(&one.from));
    plan.leavers != LeaverFate::Keep && has_role && !moves_up
}

/// Adds the videos and collections of the leavers to the preview, and returns the size of the videos in bytes.
async fn count_belongings(accounts: &Accounts, ids: &[UserId], preview: &mut YearPreview) -> Result<u64, ApiError> {
    let (store, mut bytes) = (accounts.store(), 0);
    for id in ids {
        let videos = store.videos_owned_by(*id).await?.len();
        if videos > 0 {
            bytes += store.used_bytes_of(*id).await?;
        }
        preview.videos += videos;
        preview.collections += store.collections_owned_by(*id).await?.len();
    }
    Ok(bytes)
}

fn unprocessable(detail: String) -> ApiError {
    ApiError::new(ProblemType::Unprocessable, detail)
}
