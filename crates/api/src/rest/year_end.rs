//! The REST types for the end of a school year: groups move up, leavers go, and courses are archived.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{account::GroupName, people::Removal};
use crate::CollectionId;

/// Paths of the API for the end of the year.
pub mod route {
    /// Show the state and a proposal, run a plan, or cancel a run.
    pub const YEAR_END: &str = "/api/v1/year-end";
    /// Check a plan, and show its effects.
    pub const PREVIEW: &str = "/api/v1/year-end/preview";
    /// Continue an interrupted run.
    pub const CONTINUATION: &str = "/api/v1/year-end/continuation";
}

/// Maximum number of groups that one plan moves, dissolves or takes shares from.
pub const PLANNED_GROUPS_MAX: usize = 300;
/// Maximum number of collections that one plan archives.
pub const PLANNED_COURSES_MAX: usize = 5_000;
/// Maximum number of people who leave with one plan.
pub const LEAVERS_MAX: usize = 5_000;

/// The last run, and a proposal for the next one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearEnd {
    /// The last run. Null if there was none.
    #[schema(required)]
    pub last: Option<YearRun>,
    /// A plan that follows from the names of the groups. For 90 days after a run with moves, it has only the groups
    /// that this run has left undone.
    pub proposal: YearPlan,
    /// The collections whose audience names a group, and that are not archived.
    pub courses: Vec<YearCourse>,
}

/// A collection that a plan could archive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearCourse {
    /// The id of the collection.
    pub id: CollectionId,
    /// The title.
    pub title: String,
    /// The groups in its audience.
    pub groups: Vec<String>,
}

/// The changes at the end of a year. All groups have their present names.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct YearPlan {
    /// The number from the proposal. Each number runs once, so a repeated request moves no group twice.
    pub number: u32,
    /// The groups that get a new name, in any order. They keep their members, leaders, invitations and shares.
    #[serde(default)]
    #[schema(max_items = 300)]
    pub moves: Vec<GroupMove>,
    /// The groups that leave. Their shares and leaders end, and their names become free.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 300)]
    pub leaving: Vec<String>,
    /// The groups that stay but lose their shares, such as classes of the identity provider.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 300)]
    pub end_shares: Vec<String>,
    /// The collections to archive.
    #[serde(default)]
    #[schema(max_items = 5000)]
    pub archive: Vec<CollectionId>,
    /// The fate of the viewers in the leaving groups. Members of a group that moves keep their account.
    #[serde(default)]
    pub leavers: LeaverFate,
    /// Treat the creators in the leaving groups as leavers, too. Administrators never are.
    #[serde(default)]
    pub includes_creators: bool,
    /// The user name of the person who gets the videos, collections, streams, links and loans of the leavers. It is
    /// required if there are leavers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub heir: Option<String>,
    /// The optional steps for leavers who are removed. They follow the handover.
    #[serde(default)]
    pub removal: Removal,
}

/// A new name for a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GroupMove {
    /// The present name.
    #[schema(value_type = GroupName)]
    pub from: String,
    /// The new name. A group that has it now must move or leave.
    #[schema(value_type = GroupName)]
    pub to: String,
}

/// The fate of the accounts of leavers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LeaverFate {
    /// They only lose the group.
    Keep,
    /// They can no longer sign in.
    #[default]
    Disable,
    /// They are deleted.
    Remove,
}

/// The effects of a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearPreview {
    /// The reasons why the plan cannot run.
    pub problems: Vec<YearProblem>,
    /// The people who are disabled or removed.
    pub leavers: Vec<YearPerson>,
    /// The other members of the leaving groups. They keep their account.
    pub staying: Vec<YearPerson>,
    /// The number of videos that the heir gets.
    pub videos: usize,
    /// The number of collections that the heir gets.
    pub collections: usize,
    /// The number of videos, collections and streams that lose a group.
    pub ended_shares: usize,
}

/// A member of a leaving group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearPerson {
    /// The name for signing in.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
}

/// A reason why a plan cannot run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearProblem {
    /// A stable name: `unknown-group`, `repeated-group`, `provider-group`, `bad-name`, `name-taken`, `same-name`,
    /// `cycle`, `unfinished-renaming`, `unknown-collection`, `bad-heir` or `heir-quota`. Later releases may add names.
    pub reason: String,
    /// The group, collection or person that causes the problem. It may be empty.
    pub value: String,
    /// The problem and its solution, in English.
    pub detail: String,
}

/// The progress of a plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct YearRun {
    /// The number of its plan.
    pub number: u32,
    /// The number of its steps.
    pub steps: usize,
    /// The number of finished steps. If the run has ended with fewer than `steps`, it was cancelled.
    pub steps_done: usize,
    /// The time at which it began.
    pub started_at: Timestamp,
    /// The time at which it finished or was cancelled. Null while it runs or is interrupted.
    #[schema(required)]
    pub ended_at: Option<Timestamp>,
}
