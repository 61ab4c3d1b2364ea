//! `tritonctl group`.

use clap::Subcommand;
use triton_api::{
    Page, UserId,
    rest::{
        account::{Group, Role, folded_name},
        people::{GroupMember, NewLeaders, PeoplePatch},
    },
};

use super::user_command::edit_people;
use crate::{connection::Session, failure::Failure, table};

#[derive(Debug, Subcommand)]
pub(crate) enum GroupCommand {
    /// List groups
    List,
    /// Add a group without members
    Add {
        /// The name of the group
        name: String,
    },
    /// Rename a group. It keeps its members, leaders, invitations, videos and collections
    Rename {
        /// The present name
        name: String,
        /// The new name
        new_name: String,
    },
    /// Name the leaders of a group
    ///
    /// Leaders see its members, invite new viewers and take members out. They also help viewers with a password link.
    /// If a viewer has access to more than the leader's groups, the link can only be mailed.
    Leaders {
        /// The name of the group
        name: String,
        /// The user names of creators, instead of all earlier leaders
        #[arg(required_unless_present = "nobody")]
        users: Vec<String>,
        /// Leave the group without leaders
        #[arg(long, conflicts_with = "users")]
        nobody: bool,
    },
    /// List the members of a group
    Members {
        /// The name of the group
        name: String,
    },
    /// Add people to a group
    Join {
        /// The name of the group
        name: String,
        /// The user names of the people
        #[arg(required = true)]
        users: Vec<String>,
    },
    /// Take people out of a group
    Leave {
        /// The name of the group
        name: String,
        /// The user names of the people
        #[arg(required = true)]
        users: Vec<String>,
    },
    /// Remove a group that has no members, and its shares
    Remove {
        /// The name of the group
        name: String,
    },
}

pub(crate) async fn run(session: &Session, command: GroupCommand) -> Result<(), Failure> {
    match command {
        GroupCommand::List => session.output.show(&session.client.groups().await?, render),
        GroupCommand::Add { name } => session.output.show(&session.client.add_group(&name).await?, render_one),
        GroupCommand::Rename { name, new_name } => {
            session.output.show(&session.client.rename_group(&name, &new_name).await?, render_one)
        }
        GroupCommand::Leaders { name, users, nobody: _ } => {
            let group = session.client.set_group_leaders(&name, &NewLeaders { users }).await?;
            session.output.show(&group, render_one)
        }
        GroupCommand::Members { name } => {
            session.output.show(&session.client.group_members(&name).await?, render_members)
        }
        GroupCommand::Join { name, users } => {
            edit_people(session, &users, PeoplePatch { add_groups: vec![name], ..PeoplePatch::default() }).await
        }
        GroupCommand::Leave { name, users } => {
            if led_groups(session).await?.contains(&name) {
                return take_out(session, &name, &users).await;
            }
            // Otherwise, a typing error would look like success, and the people would keep their access.
            if !session.client.groups().await?.items.iter().any(|group| group.name == name) {
                return Err(Failure::NotFound(format!("There is no group \"{name}\".")));
            }
            edit_people(session, &users, PeoplePatch { remove_groups: vec![name], ..PeoplePatch::default() }).await
        }
        GroupCommand::Remove { name } => {
            session.client.delete_group(&name).await?;
            session.output.note(&format!("Removed {name}."));
            Ok(())
        }
    }
}

/// The groups that the caller leads. Administrators get none, because they use the requests for all people.
async fn led_groups(session: &Session) -> Result<Vec<String>, Failure> {
    let caller = session.client.session().await?.user;
    Ok(caller.filter(|caller| caller.role != Role::Admin).map_or_default(|caller| caller.leads))
}

/// Finds a person in the groups that the caller leads. The search gives leaders only its first matches.
pub(super) async fn led_member(session: &Session, name: &str) -> Result<Option<UserId>, Failure> {
    for group in led_groups(session).await? {
        if let Some(id) = id_among(&session.client.group_members(&group).await?, name) {
            return Ok(Some(id));
        }
    }
    Ok(None)
}

async fn take_out(session: &Session, group: &str, names: &[String]) -> Result<(), Failure> {
    let members = session.client.group_members(group).await?;
    let mut ids = Vec::new();
    for name in names {
        ids.push(id_among(&members, name).ok_or_else(|| Failure::NotFound(format!("{name} is not in \"{group}\".")))?);
    }
    for member in members.items.iter().filter(|member| ids.contains(&member.id)) {
        session.client.remove_group_member(group, member.id).await?;
    }
    session.output.show(&session.client.group_members(group).await?, render_members)
}

fn id_among(members: &Page<GroupMember>, name: &str) -> Option<UserId> {
    let matches = members.items.iter().filter(|member| folded_name(&member.name) == folded_name(name));
    matches.min_by_key(|member| member.name != name).map(|member| member.id)
}

fn render_members(page: &Page<GroupMember>) -> String {
    let mut rows = table::with_headings(&["USER", "NAME"]);
    for member in &page.items {
        table::add(&mut rows, [member.name.clone(), member.display_name.clone()]);
    }
    table::render(&rows, "No members.")
}

fn render(page: &Page<Group>) -> String {
    let mut rows = table::with_headings(&["~GROUP", ">MEMBERS", "FROM", ">UNUSED SHARES", "LEADERS"]);
    for Group { name, members, from_provider, shares, leaders } in &page.items {
        let origin = if *from_provider { "identity provider" } else { "" };
        let shares = shares.as_ref().map_or_default(|shares| shares.count.to_string());
        let leaders: Vec<&str> = leaders.iter().map(|leader| leader.name.as_str()).collect();
        table::add(&mut rows, [name.clone(), members.to_string(), origin.to_owned(), shares, leaders.join(", ")]);
    }
    table::render(&rows, "No groups.")
}

fn render_one(group: &Group) -> String {
    render(&Page { items: vec![group.clone()], next_cursor: None })
}
