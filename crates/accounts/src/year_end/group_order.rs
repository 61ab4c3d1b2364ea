//! Checks the groups of a plan, and orders its steps so that each move finds its new name free.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use triton_api::rest::{
    account::Group,
    year_end::{GroupMove, YearPlan, YearProblem},
};

use super::Step;
use crate::people::names::{cleaned_group, group_look};

/// The groups of an installation.
#[derive(Default)]
pub(super) struct KnownGroups {
    /// The groups with a record, members, leaders or an invitation.
    pub(super) existing: BTreeMap<String, Group>,
    /// The names that videos, collections and streams are shared with.
    pub(super) shared: BTreeSet<String>,
    /// The renamings that were interrupted.
    pub(super) renamings: Vec<GroupMove>,
}

impl KnownGroups {
    pub(super) fn has(&self, name: &str) -> bool {
        self.existing.contains_key(name) || self.shared.contains(name)
    }

    pub(super) fn is_from_provider(&self, name: &str) -> bool {
        self.existing.get(name).is_some_and(|group| group.from_provider)
    }

    /// The groups that keep another one from getting this name.
    pub(super) fn blocking<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a String> + use<'a> {
        let (look, only_shares) = (group_look(name), self.shared.get(name));
        self.existing.keys().filter(move |other| group_look(other) == look).chain(only_shares)
    }
}

/// The steps for the groups of a plan. They may only run if no problem was added.
pub(super) fn steps(plan: &YearPlan, known: &KnownGroups, problems: &mut Vec<YearProblem>) -> Vec<Step> {
    check_sources(plan, known, problems);
    let mut pending = checked_moves(plan, known, problems);
    let ended = plan.end_shares.iter().map(|group| Step::EndShares { group: group.clone() });
    let mut steps: Vec<Step> =
        ended.chain(plan.leaving.iter().map(|group| Step::Dissolve { group: group.clone() })).collect();
    loop {
        let occupied: HashSet<String> = pending.iter().map(|one| group_look(&one.from)).collect();
        let (waiting, ready): (Vec<_>, Vec<_>) =
            pending.into_iter().partition(|one| occupied.contains(&group_look(&one.to)));
        if ready.is_empty() {
            problems.extend(waiting.iter().map(|GroupMove { from, .. }| {
                problem("cycle", from, format!("The moves lead from \"{from}\" in a circle. Choose a free name."))
            }));
            return steps;
        }
        steps.extend(ready.into_iter().map(|GroupMove { from, to }| Step::Move { from, to }));
        pending = waiting;
    }
}

fn check_sources(plan: &YearPlan, known: &KnownGroups, problems: &mut Vec<YearProblem>) {
    let mut seen = HashSet::new();
    for name in freed(plan).chain(&plan.end_shares) {
        let is_unsettled = |one: &GroupMove| one.to == *name || (one.from == *name && !plan.moves.contains(one));
        if !known.has(name) {
            problems.push(problem("unknown-group", name, format!("There is no group \"{name}\".")));
        } else if !seen.insert(name) {
            problems.push(problem("repeated-group", name, format!("The plan names \"{name}\" twice. Keep one.")));
        } else if let Some(GroupMove { from, to }) = known.renamings.iter().find(|one| is_unsettled(one)) {
            let detail = format!("Renaming \"{from}\" to \"{to}\" has not finished. Repeat that first.");
            problems.push(problem("unfinished-renaming", name, detail));
        }
    }
    for name in freed(plan).filter(|name| known.is_from_provider(name)) {
        let detail = format!("\"{name}\" comes from the identity provider. You can only end its shares.");
        problems.push(problem("provider-group", name, detail));
    }
}

fn checked_moves(plan: &YearPlan, known: &KnownGroups, problems: &mut Vec<YearProblem>) -> Vec<GroupMove> {
    let freed: HashSet<&String> = freed(plan).collect();
    let (mut targets, mut moves) = (HashSet::new(), Vec::new());
    for one in &plan.moves {
        let to = match cleaned_group(&one.to) {
            Ok(to) => to,
            Err(error) => {
                problems.push(problem("bad-name", &one.from, error.detail().to_owned()));
                continue;
            }
        };
        // An interrupted renaming has taken its new name already.
        let blocking = known.blocking(&to).find(|other| !freed.contains(other) && !known.renamings.contains(one));
        if let Some(other) = blocking {
            let detail = format!("\"{}\" cannot become \"{to}\", unless \"{other}\" moves or leaves.", one.from);
            problems.push(problem("name-taken", other, detail));
        } else if !targets.insert(group_look(&to)) {
            problems.push(problem("same-name", &to, format!("Two groups would become \"{to}\". Change one of them.")));
        } else {
            moves.push(GroupMove { from: one.from.clone(), to });
        }
    }
    moves
}

/// The groups that give up their name.
fn freed(plan: &YearPlan) -> impl Iterator<Item = &String> {
    plan.moves.iter().map(|one| &one.from).chain(&plan.leaving)
}

pub(super) fn problem(reason: &str, value: &str, detail: String) -> YearProblem {
    YearProblem { reason: reason.to_owned(), value: value.to_owned(), detail }
}
