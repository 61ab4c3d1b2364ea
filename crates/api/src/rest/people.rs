//! The REST types for many people at once: groups, selections, imports, and links for choosing a password.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{
    account::{GroupName, Role},
    mail::MailNotices,
    schema::NewPassword,
};
use crate::{CollectionId, UserId};

/// Paths of the API for many people.
pub mod route {
    /// End the shares of a group.
    pub const GROUP_SHARES: &str = "/api/v1/group-shares";
    /// Name the leaders of a group.
    pub const GROUP_LEADERS: &str = "/api/v1/groups/leaders";
    /// List the members of a group.
    pub const GROUP_MEMBERS: &str = "/api/v1/groups/members";
    /// Take a member out of a group.
    pub const GROUP_MEMBER: &str = "/api/v1/groups/members/{id}";
    /// Show or hand over the things that depend on an account.
    pub const BELONGINGS: &str = "/api/v1/users/{id}/belongings";
    /// Export the data of a person.
    pub const EXPORT: &str = "/api/v1/users/{id}/export";
    /// Remove a person with more of their data. Older services would ignore parameters of the plain deletion.
    pub const REMOVAL: &str = "/api/v1/users/{id}/removal";
    /// Count the people of each role.
    pub const ROLE_COUNTS: &str = "/api/v1/role-counts";
    /// Create people from a CSV file.
    pub const IMPORT: &str = "/api/v1/user-imports";
    /// Create a link with which a person chooses a password.
    pub const USER_PASSWORD_LINK: &str = "/api/v1/users/{id}/password-link";
    /// Open or use such a link.
    pub const PASSWORD_LINK: &str = "/api/v1/password-links/{token}";
}

/// Maximum number of people on one page of a list.
pub const PAGE_PEOPLE_MAX: u32 = 1_000;
/// Maximum number of people in one selection.
pub const SELECTED_PEOPLE_MAX: usize = 1_000;
/// Maximum number of people who can accept one invitation.
pub const INVITATION_USES_MAX: u32 = 1_000;
/// Maximum number of people in an imported file.
pub const IMPORTED_PEOPLE_MAX: usize = 5_000;
/// Maximum size of an imported file, in bytes.
pub const PEOPLE_FILE_BYTES_MAX: usize = 2 * 1024 * 1024;

/// The name for a new or a renamed group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewGroup {
    /// The name.
    #[schema(value_type = GroupName)]
    pub name: String,
}

/// Selects a group. Its name is not part of the path, because it can contain slashes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct GroupQuery {
    /// The present name of the group.
    pub name: String,
}

/// Asks for a page of a list of people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PeoplePaging {
    /// The number of people on a page, from 1 to 1,000. Without it, the list is complete.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    /// The `next_cursor` of the previous page. It needs `limit`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
}

/// The people of one role, without those who are disabled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RoleCount {
    /// The role.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub role: Role,
    /// The number of people who have a password.
    pub with_password: u32,
    /// The number of people who have a password and a second factor.
    pub with_second_factor: u32,
    /// The number of people who have no password yet, but have got a link for choosing one.
    #[serde(default)]
    pub with_password_link: u32,
}

/// All leaders of a group.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewLeaders {
    /// The user names of creators or administrators. They replace the present leaders.
    #[schema(max_items = 20)]
    pub users: Vec<String>,
}

/// A member of a group, as its leaders see them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct GroupMember {
    /// The person's id.
    pub id: UserId,
    /// The name for signing in.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
    /// True for viewers with a password. Leaders can create or mail password links only for them.
    pub allows_password_link: bool,
    /// True if the identity provider sets the person's groups. Leaders cannot take them out.
    pub from_provider: bool,
}

/// The same change for several people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PeoplePatch {
    /// The people.
    #[schema(min_items = 1, max_items = 1000)]
    pub ids: Vec<UserId>,
    /// Their new role.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<Role>,
    /// The groups that they join.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 500)]
    pub add_groups: Vec<String>,
    /// The groups that they leave.
    #[serde(default)]
    #[schema(value_type = Vec<GroupName>, max_items = 500)]
    pub remove_groups: Vec<String>,
    /// How often they get their notices by mail. People who have unsubscribed keep their choice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mail_notices: Option<MailNotices>,
}

/// A link with which a person chooses a password.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PasswordLink {
    /// The address of the page. It works once.
    #[schema(example = "https://videos.example.com/password/4f2c…")]
    pub url: String,
    /// The time at which the link expires.
    pub expires_at: Timestamp,
}

/// A password link, as the person sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OpenPasswordLink {
    /// The name for signing in.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
    /// The name of the person who created the link, if they have an account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub created_by: Option<String>,
}

/// The password that a person has chosen.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ChosenPassword {
    /// The password, at least 8 characters.
    #[schema(value_type = NewPassword)]
    pub password: String,
}

/// Parameters of an import of people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct PeopleImportQuery {
    /// Change nothing, and return a preview.
    #[serde(default)]
    pub dry_run: bool,
    /// Mail each link to its person, if they have an address.
    #[serde(default)]
    pub send_links: bool,
}

/// The result or the preview of an import of people.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PeopleImport {
    /// The people, in the order of the file. Rows that have a problem or are left out are missing.
    pub people: Vec<ImportedPerson>,
    /// The first 100 problems. Only a preview can have any.
    pub problems: Vec<RowProblem>,
    /// Everything that the import skips or guesses, apart from `ignored_columns`.
    #[serde(default)]
    pub notes: Vec<ImportNote>,
    /// The groups that did not exist before.
    pub new_groups: Vec<String>,
    /// The headers of the columns that the import does not read.
    pub ignored_columns: Vec<String>,
    /// The people who have a link, as a CSV file for spreadsheets. Null if there are none.
    #[schema(required)]
    pub links_csv: Option<String>,
}

/// A person in an imported file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ImportedPerson {
    /// The row, as a spreadsheet counts it.
    pub row: usize,
    /// The name for signing in.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
    /// The role. People who already have an account keep theirs.
    #[serde(deserialize_with = "super::open_enum::one")]
    pub role: Role,
    /// The groups in the row.
    pub groups: Vec<String>,
    /// False if the person already had an account.
    pub is_new: bool,
    /// The groups in the row that the person did not have before.
    pub added_groups: Vec<String>,
    /// The address that the import gives to the person. People who have one keep it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The link for choosing the first password. Null in a preview, and for people who need none.
    #[schema(required)]
    pub link: Option<PasswordLink>,
}

/// The reason why a file cannot be imported.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RowProblem {
    /// The row, as a spreadsheet counts it.
    pub row: usize,
    /// A stable name: `not-csv`, `no-header`, `repeated-column`, `no-people`, `too-many-people`, `open-quote`,
    /// `cell-count`, `damaged-text`, `no-user-name`, `bad-name`, `not-a-person`, `unknown-role`, `several-groups`,
    /// `bad-group`, `repeated-person` or `other-person`. Later releases may add names.
    pub reason: String,
    /// The beginning of the cell that causes the problem. It may be empty.
    pub value: String,
    /// The problem and its solution, in English.
    pub detail: String,
}

/// A remark about a file. It does not stop the import.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ImportNote {
    /// The row, as a spreadsheet counts it.
    pub row: usize,
    /// A stable name: `skipped-row`, `guessed-column`, `guessed-role`, `unclear-date`, `left-out`, `keeps-account`,
    /// `bad-email`, `unmatched-email` or `shared-group`. Later releases may add names.
    pub reason: String,
    /// The beginning of the header, the cell or the user name that the note is about.
    pub value: String,
    /// The guessed meaning, such as `user-name` or `viewer`, or the cause of the note. It may be empty.
    pub context: String,
    /// The note, in English.
    pub detail: String,
}

/// The things that depend on a person's account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Belongings {
    /// The number of their videos, without the trash and unfinished uploads.
    pub videos: usize,
    /// The number of their collections.
    pub collections: usize,
    /// The number of their streams.
    #[serde(default)]
    pub streams: usize,
    /// The number of their loans. They end if the person is disabled or deleted.
    #[serde(default)]
    pub loans: usize,
    /// The number of their videos that a removal with `trash_videos` puts into the trash.
    #[serde(default)]
    pub uploaded: usize,
    /// The number of videos that their account has handed in. Such a removal puts them into the trash, too.
    #[serde(default)]
    pub handed_in: usize,
    /// The links that end if the person is disabled or deleted.
    pub links: Vec<PersonalLink>,
    /// The collections that lose the attendance of the person if the person is deleted.
    pub attendance: Vec<AttendedCollection>,
}

/// A working link that a person has created.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PersonalLink {
    /// The title of its video, collection or stream.
    pub title: String,
    /// The name of the link, if it has one.
    #[schema(required)]
    pub name: Option<String>,
    /// True for a hand-in link, false for a guest link.
    pub is_hand_in: bool,
    /// The name of another person who owns the video or the collection, and so can keep the link.
    #[schema(required)]
    pub keeper: Option<String>,
    /// True if the person owns the video or the collection, so that a new owner can keep the link.
    pub is_own: bool,
}

/// A collection that has recorded the attendance of a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AttendedCollection {
    /// The id of the collection.
    pub id: CollectionId,
    /// The title.
    pub title: String,
}

/// The optional steps of a person's removal.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Removal {
    /// Take the name of the person out of the list of changes.
    #[serde(default)]
    pub erase_name: bool,
    /// Also delete the replies of others to their comments, which may quote them. Otherwise these stay under an empty
    /// comment.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub erase_replies: bool,
    /// Put their videos, and those that their account has handed in, into the trash. Videos that others have handed in
    /// to them stay.
    #[serde(default)]
    pub trash_videos: bool,
}

/// The things that a person leaves to others.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Handover {
    /// The user name of the new owner of the videos, collections, streams and loans. The streams need new keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// Give each link to the owner of its video or collection, so that it keeps working. Loans continue, too.
    #[serde(default)]
    pub keep_links: bool,
}
