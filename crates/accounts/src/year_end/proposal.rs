//! Proposes a plan from the names of the groups.

use std::collections::{BTreeMap, BTreeSet};

use jiff::SignedDuration;
use triton_api::rest::{
    account::Role,
    year_end::{GroupMove, PLANNED_COURSES_MAX, YearCourse, YearEnd, YearPlan},
};
use triton_http::ApiError;
use triton_records::RecordKey;

use super::{
    Step, YearRecord,
    group_order::KnownGroups,
    planning::{known_groups, next_number},
};
use crate::{
    Accounts, Identity,
    people::{names::group_look, users},
    single_sign_on::Provider,
};

/// The highest year of a school. Larger numbers in names are rooms or dates.
const YEAR_MAX: u8 = 13;
/// The time after a run in which its groups are not proposed again.
const RECENT: SignedDuration = SignedDuration::from_hours(90 * 24);

impl Accounts {
    /// The last run, and a proposal for the next one.
    pub async fn year_end(&self, caller: &Identity) -> Result<YearEnd, ApiError> {
        caller.require_admin()?;
        let last = self.last_year_end().await?.map(|last| last.value);
        let (known, people) = (known_groups(self).await?, users::all(self).await?);
        let courses = self.courses(&known).await?;
        let mut proposal = YearPlan {
            number: next_number(last.as_ref()),
            heir: people.iter().find(|user| Some(user.id) == caller.user_id()).map(|user| user.name.clone()),
            ..YearPlan::default()
        };
        if let Some(recent) = last.as_ref().filter(|last| last.moved_at.is_some_and(|at| at + RECENT > self.now())) {
            add_remaining(&mut proposal, &recent.steps, &known);
            proposal.archive.retain(|id| courses.iter().any(|course| course.id == *id));
        } else {
            add_classes(&mut proposal, &known);
            // Groups without viewers are staff, who keep their name and their work.
            let of_viewers = people.iter().filter(|user| user.role == Role::Viewer).flat_map(|user| &user.groups);
            let of_viewers: BTreeSet<&String> = of_viewers.collect();
            let classes = known.shared.iter().filter(|name| known.is_from_provider(name) && of_viewers.contains(name));
            // The provider may have emptied a class, and will give its name to the next one.
            let sets_groups = self.provider().is_some_and(Provider::sets_groups);
            let emptied = known.shared.iter().filter(|name| sets_groups && !known.existing.contains_key(*name));
            proposal.end_shares =
                classes.chain(emptied).filter(|name| !proposal.leaving.contains(name)).cloned().collect();
            let moving = proposal.moves.iter().map(|one| &one.from);
            let planned: BTreeSet<&String> = moving.chain(&proposal.leaving).chain(&proposal.end_shares).collect();
            let over = courses.iter().filter(|course| course.groups.iter().any(|group| planned.contains(group)));
            proposal.archive = over.map(|course| course.id).collect();
        }
        Ok(YearEnd { last: last.as_ref().map(YearRecord::view), proposal, courses })
    }

    async fn courses(&self, known: &KnownGroups) -> Result<Vec<YearCourse>, ApiError> {
        let mut ids = BTreeSet::new();
        for group in &known.shared {
            let keys = self.store().records_shared_with(group, u32::MAX).await?;
            ids.extend(keys.iter().filter_map(RecordKey::collection_id));
        }
        let mut courses = Vec::new();
        for id in ids {
            let Some(collection) = self.store().collection(id).await?.map(|stored| stored.value) else { continue };
            if !collection.is_archived && !collection.access.groups.is_empty() && courses.len() < PLANNED_COURSES_MAX {
                courses.push(YearCourse { id, title: collection.title, groups: collection.access.groups });
            }
        }
        courses.sort_by_cached_key(|course| course.title.to_lowercase());
        Ok(courses)
    }
}

fn add_remaining(plan: &mut YearPlan, steps: &[Step], known: &KnownGroups) {
    for step in steps.iter().cloned() {
        match step {
            Step::Archive { ids } => plan.archive.extend(ids),
            Step::EndShares { group } if known.has(&group) => plan.end_shares.push(group),
            Step::Dissolve { group } if known.has(&group) => plan.leaving.push(group),
            Step::Move { from, to } if known.has(&from) => plan.moves.push(GroupMove { from, to }),
            Step::Leavers { .. } | Step::EndShares { .. } | Step::Dissolve { .. } | Step::Move { .. } => {}
        }
    }
}

/// Moves each class up, and lets the top year leave. Classes are compared if they have the same text before their year.
fn add_classes(plan: &mut YearPlan, known: &KnownGroups) {
    let names: BTreeSet<&String> = known.existing.keys().chain(&known.shared).collect();
    let classes = names.into_iter().filter(|name| !known.is_from_provider(name));
    let mut schools: BTreeMap<String, Vec<(&String, Class<'_>)>> = BTreeMap::new();
    for (name, class) in classes.filter_map(|name| Some((name, Class::parse(name)?))) {
        schools.entry(group_look(class.before)).or_default().push((name, class));
    }
    let has_members = |name: &String| known.existing.get(name).is_some_and(|group| group.members > 0);
    for classes in schools.values() {
        let top = classes.iter().map(|(_, class)| class.year).max();
        // A single year, such as "Choir 1", tells nothing about the last one.
        if classes.iter().all(|(_, class)| Some(class.year) == top) {
            continue;
        }
        for (name, class) in classes.iter().filter(|(name, _)| has_members(name)) {
            if Some(class.year) == top {
                plan.leaving.push((*name).clone());
            } else {
                plan.moves.push(GroupMove { from: (*name).clone(), to: class.next_name() });
            }
        }
    }
    // An emptied group has to give up its name, its shares and its leaders.
    let emptied = plan.moves.iter().flat_map(|one| known.blocking(&one.to));
    let emptied: BTreeSet<&String> =
        emptied.filter(|name| !has_members(name) && !known.is_from_provider(name)).collect();
    plan.leaving.extend(emptied.into_iter().cloned());
}

/// A name with a school year in it, such as "Class 7b".
struct Class<'a> {
    before: &'a str,
    year: u8,
    digits: usize,
    after: &'a str,
}

impl<'a> Class<'a> {
    fn parse(name: &'a str) -> Option<Self> {
        let (before, rest) = name.split_at(name.find(|character: char| character.is_ascii_digit())?);
        let (number, after) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
        let year = number.parse().ok().filter(|year| *year <= YEAR_MAX)?;
        Some(Self { before, year, digits: number.len(), after })
    }

    fn next_name(&self) -> String {
        let Self { before, year, digits, after } = *self;
        let (ending, after) = after.strip_prefix(ordinal(year)).map_or(("", after), |rest| (ordinal(year + 1), rest));
        format!("{before}{:0digits$}{ending}{after}", year + 1)
    }
}

fn ordinal(year: u8) -> &'static str {
    match year {
        1 => "st",
        2 => "nd",
        3 => "rd",
        _ => "th",
    }
}

#[cfg(test)]
mod tests {
    use triton_api::rest::account::Group;

    use super::*;
    use crate::groups::empty;

    #[test]
    fn classes_move_up_and_the_top_year_leaves() {
        for (names, expected) in [
            ("9a,9c,10a,choir,Room 101,Band 1", "9a>10a,9c>10c,10a"),
            ("Class 7b,class 8B,Abi 2027", "Class 7b>Class 8b,class 8B"),
            ("05a,09a,10a", "05a>06a,09a>10a,10a"),
            ("1st grade,3rd grade,4th grade", "1st grade>2nd grade,3rd grade>4th grade,4th grade"),
            ("7a,7b", ""),
        ] {
            let group = |name: &str| (name.to_owned(), Group { members: 1, ..empty(name.to_owned()) });
            let known = KnownGroups { existing: names.split(',').map(group).collect(), ..KnownGroups::default() };
            let mut plan = YearPlan::default();
            add_classes(&mut plan, &known);
            let moves = plan.moves.iter().map(|one| format!("{}>{}", one.from, one.to));
            assert_eq!(moves.chain(plan.leaving).collect::<Vec<_>>().join(","), expected);
        }
    }
}
