//! `tritonctl user`.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand, ValueEnum};
use triton_api::{
    Page, ProblemType,
    rest::{
        account::{IdentityLink, NewInvitation, NewUser, Role, User, UserPatch, folded_name},
        people::{Belongings, Handover, INVITATION_USES_MAX, PeoplePatch, Removal},
        site::{Site, SitePatch},
    },
};
use triton_client::ClientError;

use super::{
    download_command::Target,
    user_import::{self, UserImport},
};
use crate::{
    connection::Session,
    failure::Failure,
    password_input,
    quantities::{self, bytes},
    table::{self, enum_name},
};

#[derive(Debug, Subcommand)]
pub(crate) enum UserCommand {
    /// List people
    List {
        /// Only people whose name or group contains this text
        #[arg(default_value = "", hide_default_value = true)]
        text: String,
    },
    /// Add a person. The first one must be an administrator, and protects the installation
    Add {
        /// The name for signing in
        name: String,
        /// The role of the person
        #[arg(long, value_enum, default_value_t)]
        role: RoleName,
        /// A group of the person; repeat the option for several groups
        #[arg(long = "group", value_name = "NAME")]
        groups: Vec<String>,
        /// The name that others see [default: the user name]
        #[arg(long, value_name = "NAME")]
        display_name: Option<String>,
        /// File with the password [default: ask for it]
        #[arg(long, value_name = "FILE")]
        password_file: Option<PathBuf>,
        /// The address for mails
        #[arg(long, value_name = "ADDRESS")]
        email: Option<String>,
        /// Add the person only as the first administrator. If the site is already set up, succeed without a change
        #[arg(long)]
        if_first: bool,
    },
    /// Change a person
    Set {
        /// The name for signing in
        name: String,
        #[command(flatten)]
        changes: Changes,
    },
    /// Give several people the same role
    Role {
        /// The role
        #[arg(value_enum)]
        role: RoleName,
        /// The names for signing in
        #[arg(required = true)]
        names: Vec<String>,
    },
    /// Add the people in a spreadsheet's CSV file, and print a link for each to choose a password
    ///
    /// People who already have an account gain groups. They also get a missing e-mail address if the row has their display
    /// name. If any row has a problem, nothing changes.
    Import(UserImport),
    /// Print a link with which a person chooses a new password. It works once, for 14 days
    PasswordLink {
        /// The name for signing in
        name: String,
        /// Also mail the link to the person. This works even if a leader may not see the link
        #[arg(long)]
        send: bool,
    },
    /// Remove the second factor of a person who has lost it, and end their sessions
    ResetSecondFactor {
        /// The name for signing in
        name: String,
    },
    /// Choose the roles that need a second factor. Their people have to set one up before they can do anything else
    DemandSecondFactor {
        /// The roles, instead of all earlier ones
        #[arg(value_enum, required_unless_present = "nobody")]
        roles: Vec<RoleName>,
        /// Let everybody decide for themselves
        #[arg(long, conflicts_with = "roles")]
        nobody: bool,
    },
    /// Print a link with which people can create an account. It works for seven days
    Invite {
        /// The role of the person
        #[arg(long, value_enum, default_value_t)]
        role: RoleName,
        /// A group of the person; repeat the option for several groups
        #[arg(long = "group", value_name = "NAME")]
        groups: Vec<String>,
        /// The number of people who can use the link [default: 1]
        #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..=i64::from(INVITATION_USES_MAX)))]
        uses: Option<u32>,
        /// Also mail the link to this address
        #[arg(long, value_name = "ADDRESS")]
        email: Option<String>,
    },
    /// Give a person their earlier account when they sign in with the identity provider
    ///
    /// After a change of the provider, people get new accounts. Let the person sign in once, and then run this command.
    /// The sessions of both accounts end.
    Link {
        /// The user name of the account that the person keeps
        name: String,
        /// The user name of the new account
        #[arg(long, value_name = "NAME")]
        from: String,
    },
    /// Give a person's videos, collections, streams and links to others, and list what still depends on the account
    HandOver {
        /// The name for signing in
        name: String,
        /// The user name of the new owner of the videos and collections
        #[arg(long, value_name = "NAME")]
        to: Option<String>,
        /// Give each link to the owner of its video or collection, so that it keeps working
        #[arg(long)]
        keep_links: bool,
    },
    /// Download a ZIP file with the data that is stored about a person. Only your own has the watch history
    Export {
        /// The name for signing in [default: your own]
        name: Option<String>,
        #[command(flatten)]
        target: Target,
    },
    /// Remove a person, with their links, comments and attendance. Their videos stay, unless you add --trash-videos
    Remove {
        /// The name for signing in
        name: String,
        /// Take their name out of the list of changes
        #[arg(long)]
        erase_name: bool,
        /// Also delete the replies of others to their comments, which may quote them
        #[arg(long)]
        erase_replies: bool,
        /// Put their videos, and those that their account handed in, into the trash
        #[arg(long)]
        trash_videos: bool,
    },
}

#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
pub(crate) struct Changes {
    /// The role of the person
    #[arg(long, value_enum)]
    role: Option<RoleName>,
    /// A group of the person, instead of all earlier ones; repeat the option for several groups
    #[arg(long = "group", value_name = "NAME")]
    groups: Option<Vec<String>>,
    /// The name that others see
    #[arg(long, value_name = "NAME")]
    display_name: Option<String>,
    /// Set a new password, and ask for it. This ends the person's sessions and API tokens
    #[arg(long)]
    password: bool,
    /// File with a new password
    #[arg(long, value_name = "FILE", conflicts_with = "password")]
    password_file: Option<PathBuf>,
    /// The maximum size of all the person's original files, such as 20G, or `none`
    #[arg(long, value_name = "SIZE", value_parser = quantities::size)]
    quota: Option<Quota>,
    /// Prevent the person from signing in
    #[arg(long)]
    disable: bool,
    /// Let the person sign in again
    #[arg(long, conflicts_with = "disable")]
    enable: bool,
}

/// A limit in bytes, or none. clap recognises the name `Option` and would not expect the text `none`.
type Quota = Option<u64>;

#[derive(Debug, Clone, Copy, Default, ValueEnum)]
pub(crate) enum RoleName {
    /// Watches videos
    #[default]
    Viewer,
    /// Also uploads videos
    Creator,
    /// Does everything
    Admin,
}

impl From<RoleName> for Role {
    fn from(role: RoleName) -> Self {
        match role {
            RoleName::Viewer => Self::Viewer,
            RoleName::Creator => Self::Creator,
            RoleName::Admin => Self::Admin,
        }
    }
}

pub(crate) async fn run(session: &Session, command: UserCommand) -> Result<(), Failure> {
    match command {
        UserCommand::List { text } => session.output.show(&session.client.users(&text).await?, render),
        UserCommand::Add { name, role, groups, display_name, password_file, email, if_first } => {
            let new = NewUser { name, password: None, display_name, role: role.into(), groups, email };
            let password_file = password_file.as_deref();
            if if_first {
                add_if_first(session, new, password_file).await
            } else {
                add(session, new, password_file).await
            }
        }
        UserCommand::Set { name, changes } => {
            let user = find(session, &name).await?;
            let has_password = changes.password || changes.password_file.is_some();
            let password =
                has_password.then(|| password_input::read_new(changes.password_file.as_deref())).transpose()?;
            let patch = UserPatch {
                display_name: changes.display_name,
                password,
                current_password: None,
                role: changes.role.map(Role::from),
                groups: changes.groups,
                quota_bytes: changes.quota,
                disabled: (changes.disable || changes.enable).then_some(changes.disable),
                ..UserPatch::default()
            };
            session.output.show(&session.client.edit_user(user.id, &patch).await?, render_one)
        }
        UserCommand::Role { role, names } => {
            edit_people(session, &names, PeoplePatch { role: Some(role.into()), ..PeoplePatch::default() }).await
        }
        UserCommand::Import(import) => user_import::run(session, import).await,
        UserCommand::PasswordLink { name, send } => password_link(session, &name, send).await,
        UserCommand::ResetSecondFactor { name } => {
            session.client.reset_second_factor(find(session, &name).await?.id).await?;
            session.output.note(&format!("{name} has no second factor now."));
            Ok(())
        }
        UserCommand::DemandSecondFactor { roles, nobody: _ } => {
            let roles = roles.into_iter().map(Role::from).collect();
            let patch = SitePatch { second_factor_roles: Some(Some(roles)), ..SitePatch::default() };
            session.output.show(&session.client.edit_site(&patch).await?, render_demand)
        }
        UserCommand::Invite { role, groups, uses, email } => {
            let new = NewInvitation { role: role.into(), groups, expires_at: None, uses_max: uses, email };
            session.output.show(&session.client.invite(&new).await?, |invitation| invitation.url.clone())
        }
        UserCommand::Link { name, from } => {
            let (kept, new) = (find(session, &name).await?, find(session, &from).await?);
            let user = session.client.link_identity(kept.id, &IdentityLink { from: new.id }).await?;
            session.output.note(&format!(
                "The person who signed in as {from} gets the account {name} at the next sign-in. You can remove {from}."
            ));
            session.output.show(&user, render_one)
        }
        UserCommand::HandOver { name, to, keep_links } => {
            let (id, handover) = (find(session, &name).await?.id, Handover { owner: to, keep_links });
            session.output.show(&session.client.hand_over(id, &handover).await?, render_belongings)
        }
        UserCommand::Export { name, target } => export(session, name.as_deref(), &target).await,
        UserCommand::Remove { name, erase_name, erase_replies, trash_videos } => {
            remove(session, &name, Removal { erase_name, erase_replies, trash_videos }).await
        }
    }
}

async fn add(session: &Session, mut new: NewUser, password_file: Option<&Path>) -> Result<(), Failure> {
    new.password = Some(password_input::read_new(password_file)?);
    session.output.show(&session.client.add_user(&new).await?, render_one)
}

/// Asks for the state of the site and not for the name, so that a repeat does not bring back a removed person.
async fn add_if_first(session: &Session, new: NewUser, password_file: Option<&Path>) -> Result<(), Failure> {
    if new.role != Role::Admin {
        return Err(Failure::Usage("The first person must be an administrator. Add --role admin.".to_owned()));
    }
    if session.client.session().await?.needs_setup {
        let added = add(session, new, password_file).await;
        // The same command may have succeeded elsewhere in the meantime.
        if added.is_ok() || session.client.session().await?.needs_setup {
            return added;
        }
    }
    session.output.note("The site already has an administrator. Nothing was changed.");
    Ok(())
}

async fn password_link(session: &Session, name: &str, send: bool) -> Result<(), Failure> {
    let id = match super::group_command::led_member(session, name).await? {
        Some(id) => id,
        None => find(session, name).await?.id,
    };
    let link = match session.client.create_password_link(id).await {
        // Leaders may mail a link that they may not see.
        Err(ClientError::Problem(problem)) if send && problem.problem_type() == Some(ProblemType::Forbidden) => {
            session.client.mail_password_link(id).await?;
            session.output.note(&format!("Only {name} gets the link. The mail is on its way."));
            return Ok(());
        }
        link => link?,
    };
    if send {
        session.client.mail_password_link(id).await?;
    }
    session.output.show(&link, |link| link.url.clone())
}

async fn export(session: &Session, name: Option<&str>, target: &Target) -> Result<(), Failure> {
    // Viewers cannot look up people, not even themselves.
    let own = session.client.session().await?.user;
    let user = match (own, name) {
        (Some(own), name) if name.is_none_or(|name| name == own.name) => own,
        (_, Some(name)) => find(session, name).await?,
        (_, None) => return Err(Failure::Usage("Name the person, or sign in with `tritonctl login`.".to_owned())),
    };
    target.save(session, session.client.export_user(user.id).await?).await
}

async fn remove(session: &Session, name: &str, removal: Removal) -> Result<(), Failure> {
    let id = find(session, name).await?.id;
    session.client.remove_user(id, removal).await?;
    session.output.note(&format!("Removed {name}."));
    Ok(())
}

/// Applies a change to the people with these user names, and prints them.
pub(super) async fn edit_people(session: &Session, names: &[String], mut patch: PeoplePatch) -> Result<(), Failure> {
    for name in names {
        patch.ids.push(find(session, name).await?.id);
    }
    session.output.show(&session.client.edit_users(&patch).await?, render)
}

pub(super) async fn find(session: &Session, name: &str) -> Result<User, Failure> {
    let mut found = session.client.users(name).await?.items;
    // Earlier versions allowed two names that differ only in invisible characters.
    found.sort_by_key(|user| user.name != name);
    let user = found.into_iter().find(|user| folded_name(&user.name) == folded_name(name));
    user.ok_or_else(|| Failure::NotFound(format!("There is nobody with the user name {name}.")))
}

fn render(page: &Page<User>) -> String {
    let mut rows = table::with_headings(&["USER", "NAME", "ROLE", "GROUPS", ">VIDEOS", "CREATED"]);
    for user in &page.items {
        let role = if user.disabled { "disabled".to_owned() } else { enum_name(&user.role) };
        let created = user.created_at.strftime("%F").to_string();
        table::add(
            &mut rows,
            [
                user.name.clone(),
                user.display_name.clone(),
                role,
                user.groups.join(", "),
                bytes(user.used_bytes),
                created,
            ],
        );
    }
    table::render(&rows, "Nobody.")
}

fn render_belongings(
    Belongings { videos, collections, streams, loans, handed_in, links, attendance, .. }: &Belongings,
) -> String {
    let attended: Vec<&str> = attendance.iter().map(|collection| collection.title.as_str()).collect();
    let counts = table::fields(&[
        ("Videos", videos.to_string()),
        ("Collections", collections.to_string()),
        ("Streams", streams.to_string()),
        ("Loans", loans.to_string()),
        ("Handed in", handed_in.to_string()),
        ("Attendance", attended.join(", ")),
    ]);
    let mut rows = table::with_headings(&["LINK", "~TITLE", "NAME", "OTHER OWNER"]);
    for link in links.iter().cloned() {
        let kind = if link.is_hand_in { "hand-in" } else { "guest" };
        table::add(
            &mut rows,
            [kind.to_owned(), link.title, link.name.unwrap_or_default(), link.keeper.unwrap_or_default()],
        );
    }
    format!("{counts}\n\n{}", table::render(&rows, "No links end with this account."))
}

fn render_demand(site: &Site) -> String {
    let roles: Vec<String> = site.second_factor_roles.iter().map(enum_name).collect();
    format!("Roles that need a second factor: {}.", if roles.is_empty() { "none".to_owned() } else { roles.join(", ") })
}

fn render_one(user: &User) -> String {
    render(&Page { items: vec![user.clone()], next_cursor: None })
}
