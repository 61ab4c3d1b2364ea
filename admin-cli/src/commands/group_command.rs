//! `tritonctl group`.

use clap::Subcommand;
use triton_api::{
    Page,
    rest::{account::Group, people::PeoplePatch},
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
    /// Rename a group. It keeps its members, invitations, videos and collections
    Rename {
        /// The present name
        name: String,
        /// The new name
        new_name: String,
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
        GroupCommand::Join { name, users } => {
            edit_people(session, &users, PeoplePatch { add_groups: vec![name], ..PeoplePatch::default() }).await
        }
        GroupCommand::Leave { name, users } => {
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

fn render(page: &Page<Group>) -> String {
    let mut rows = table::with_headings(&["~GROUP", ">MEMBERS", "FROM", ">UNUSED SHARES"]);
    for Group { name, members, from_provider, shares } in &page.items {
        let origin = if *from_provider { "identity provider" } else { "" };
        let shares = shares.as_ref().map(|shares| shares.count.to_string()).unwrap_or_default();
        table::add(&mut rows, [name.clone(), members.to_string(), origin.to_owned(), shares]);
    }
    table::render(&rows, "No groups.")
}

fn render_one(group: &Group) -> String {
    render(&Page { items: vec![group.clone()], next_cursor: None })
}
