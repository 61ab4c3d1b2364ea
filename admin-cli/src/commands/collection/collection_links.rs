//! The commands for the guest links and hand-in links of a collection.

use clap::{Args, Subcommand};
use jiff::{SignedDuration, Timestamp};
use serde::Serialize;
use triton_api::{
    LinkId,
    rest::{
        hand_in::{HandInLink, HandInLinkPatch, MissingHandIns, MissingQuery, NewHandInLink},
        share::ShareLink,
    },
};

use super::Chosen;
use crate::{
    commands::link_flags::LinkFlags,
    connection::Session,
    failure::Failure,
    quantities::{self, bytes},
    table,
};

#[derive(Debug, Subcommand)]
pub(crate) enum LinkCommand {
    /// Create a link with which people without an account can watch the collection
    Share {
        #[command(flatten)]
        collection: Chosen,
        #[command(flatten)]
        link: LinkFlags,
    },
    /// Create a link through which people upload into the collection, with or without an account
    HandIn {
        #[command(flatten)]
        collection: Chosen,
        /// A name that everybody with the link sees, such as the assignment
        #[arg(long)]
        name: Option<String>,
        /// Time until the link ends, such as 12h or 7d [default: 14d]
        #[arg(long, value_name = "TIME", value_parser = quantities::duration)]
        expires: Option<SignedDuration>,
        /// The maximum size of all files, such as 500M or 50G [default: 20 GB]
        #[arg(long, value_name = "SIZE", value_parser = quota)]
        quota: Option<u64>,
        /// Let the audience download the videos that arrive, once they are shown to it
        #[arg(long, conflicts_with = "no_download")]
        download: bool,
        /// Let only the collection's owner and editors download them. This is the default
        #[arg(long)]
        no_download: bool,
        /// Show the link in the collection, to everybody who is signed in and can watch it
        #[arg(long)]
        listed: bool,
        /// Instructions that everybody with the link sees
        #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
        instructions: Option<String>,
    },
    /// Show a hand-in link with its instructions, or change it
    Assignment(AssignmentArgs),
    /// Remind the people who have not handed in
    Remind {
        #[command(flatten)]
        collection: Chosen,
        /// The id of the hand-in link
        #[arg(value_parser = quantities::id::<LinkId>)]
        link: LinkId,
    },
    /// List who has not handed in, for each hand-in link that nobody has ended
    Missing {
        #[command(flatten)]
        collection: Chosen,
        /// One of the groups with which the collection is shared [default: its whole audience]
        #[arg(long, value_name = "NAME")]
        group: Option<String>,
    },
    /// List the guest links and the hand-in links
    Links {
        #[command(flatten)]
        collection: Chosen,
        /// Also list the hand-in links whose time is over
        #[arg(long)]
        expired: bool,
    },
    /// End a guest link or a hand-in link
    EndLink {
        #[command(flatten)]
        collection: Chosen,
        /// The id of the link
        #[arg(value_parser = quantities::id::<LinkId>)]
        link: LinkId,
    },
}

#[derive(Debug, Args)]
pub(crate) struct AssignmentArgs {
    #[command(flatten)]
    collection: Chosen,
    /// The id of the hand-in link
    #[arg(value_parser = quantities::id::<LinkId>)]
    link: LinkId,
    /// A new name
    #[arg(long)]
    name: Option<String>,
    /// New instructions. An empty text removes them
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    instructions: Option<String>,
    /// Time from now until the link ends, such as 12h or 7d. This also opens an expired link again
    #[arg(long, value_name = "TIME", value_parser = quantities::duration)]
    expires: Option<SignedDuration>,
    /// The maximum size of all files, such as 500M or 50G
    #[arg(long, value_name = "SIZE", value_parser = quota)]
    quota: Option<u64>,
    /// Show the link in the collection, to everybody who is signed in and can watch it
    #[arg(long)]
    listed: bool,
}

fn quota(text: &str) -> Result<u64, String> {
    quantities::size(text).ok().flatten().ok_or_else(|| format!("`{text}` is not a size such as 500M or 50G"))
}

#[derive(Debug, Serialize)]
struct Links {
    guest_links: Vec<ShareLink>,
    hand_in_links: Vec<HandInLink>,
}

#[derive(Debug, Serialize)]
struct Assignment {
    id: LinkId,
    name: Option<String>,
    #[serde(flatten)]
    people: MissingHandIns,
}

#[derive(Debug, Serialize)]
struct Assignments {
    items: Vec<Assignment>,
}

pub(super) async fn run(session: &Session, command: LinkCommand) -> Result<(), Failure> {
    let client = &session.client;
    match command {
        LinkCommand::Share { collection, link } => {
            let new = link.into_link()?;
            session.output.show(&client.share_collection(collection.id, &new).await?, |link| link.url.clone())
        }
        LinkCommand::HandIn { collection, name, expires, quota, download, no_download, listed, instructions } => {
            let new = NewHandInLink {
                name,
                expires_at: expires.map(|time| Timestamp::now() + time),
                quota_bytes: quota,
                allow_download: (download || no_download).then_some(download),
                listed,
                instructions,
            };
            session.output.show(&client.create_hand_in_link(collection.id, &new).await?, |link| link.url.clone())
        }
        LinkCommand::Missing { collection: Chosen { id }, group } => {
            let (query, mut items) = (MissingQuery { group }, Vec::new());
            for link in client.hand_in_links_with_expired(id).await?.items {
                let people = client.missing_hand_ins(id, link.id, &query).await?;
                items.push(Assignment { id: link.id, name: link.name, people });
            }
            session.output.show(&Assignments { items }, render_missing)
        }
        LinkCommand::Assignment(args) => show_or_edit(session, args).await,
        LinkCommand::Remind { collection, link } => {
            let reminded = client.remind_to_hand_in(collection.id, link).await?;
            session.output.show(&reminded, |sent| format!("Reminded: {}. By mail: {}.", sent.people, sent.mails))
        }
        LinkCommand::Links { collection: Chosen { id }, expired } => {
            let guests = client.collection_links(id).await?;
            let hand_ins =
                if expired { client.hand_in_links_with_expired(id).await? } else { client.hand_in_links(id).await? };
            session.output.show(&Links { guest_links: guests.items, hand_in_links: hand_ins.items }, render)
        }
        LinkCommand::EndLink { collection: Chosen { id }, link } => {
            if client.hand_in_links_with_expired(id).await?.items.iter().any(|hand_in| hand_in.id == link) {
                client.end_hand_in_link(id, link).await?;
            } else {
                client.end_collection_link(id, link).await?;
            }
            session.output.note(&format!("Ended the link {link}."));
            Ok(())
        }
    }
}

async fn show_or_edit(session: &Session, args: AssignmentArgs) -> Result<(), Failure> {
    let patch = HandInLinkPatch {
        name: args.name,
        expires_at: args.expires.map(|time| Timestamp::now() + time),
        quota_bytes: args.quota,
        listed: args.listed.then_some(true),
        instructions: args.instructions,
    };
    let link = if patch == HandInLinkPatch::default() {
        session.client.hand_in_link(args.collection.id, args.link).await?
    } else {
        session.client.edit_hand_in_link(args.collection.id, args.link, &patch).await?
    };
    session.output.show(&link, |link| {
        let row = render(&Links { guest_links: Vec::new(), hand_in_links: vec![link.clone()] });
        let text = link.instructions.as_deref().unwrap_or("No instructions.");
        format!("{row}\n\n{}", text.lines().map(table::plain).collect::<Vec<_>>().join("\n"))
    })
}

fn render_missing(assignments: &Assignments) -> String {
    let mut rows = table::with_headings(&["~LINK", "USER", "~NAME", "NOTE"]);
    for Assignment { id, name, people } in &assignments.items {
        let link = name.clone().unwrap_or_else(|| id.to_string());
        for person in &people.missing {
            let note = "has not handed in".to_owned();
            table::add(&mut rows, [link.clone(), person.name.clone(), person.display_name.clone(), note]);
        }
        for typed in &people.typed_names {
            let note = "has handed in without signing in".to_owned();
            table::add(&mut rows, [link.clone(), String::new(), typed.clone(), note]);
        }
    }
    table::render(&rows, "Nobody is missing.")
}

fn render(links: &Links) -> String {
    let mut rows = table::with_headings(&["ID", "KIND", "~NAME", "ENDS", "NOTE", "ADDRESS"]);
    let mut add = |id: LinkId, kind: &str, name: Option<&str>, end: Option<Timestamp>, note: String, url: &str| {
        let end = end.map_or_else(|| "never".to_owned(), |time| time.strftime("%F %R").to_string());
        table::add(
            &mut rows,
            [id.to_string(), kind.to_owned(), name.unwrap_or_default().to_owned(), end, note, url.to_owned()],
        );
    };
    for link in &links.guest_links {
        let notes = [link.has_password.then_some("password"), link.download.then_some("download")];
        let note = notes.into_iter().flatten().collect::<Vec<_>>().join(", ");
        add(link.id, "guest", link.name.as_deref(), link.expires_at, note, &link.url);
    }
    for link in &links.hand_in_links {
        let note = format!("{} of {}", bytes(link.used_bytes), bytes(link.quota_bytes));
        add(link.id, "hand-in", link.name.as_deref(), Some(link.expires_at), note, &link.url);
    }
    table::render(&rows, "No links.")
}
