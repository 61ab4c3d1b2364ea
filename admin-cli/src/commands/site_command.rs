//! `tritonctl site`.

use clap::Subcommand;
use triton_api::rest::site::{NextSteps, Site, SitePatch};

use super::video_command::VisibilityName;
use crate::{
    connection::Session,
    failure::Failure,
    table::{self, enum_name, fields},
};

#[derive(Debug, Subcommand)]
pub(crate) enum SiteCommand {
    /// Show the name of the site, and the audience of new uploads
    Show,
    /// Choose the audience of new uploads
    Set {
        /// The people who can watch an upload that names no audience. Existing videos keep theirs
        #[arg(long, value_enum, value_name = "VISIBILITY")]
        default_visibility: VisibilityName,
    },
    /// Show the steps that follow the setup, each with its state and its guide
    Steps,
    /// Let everybody in again after a restore. First repeat what `doctor` says is missing
    Open,
}

pub(super) async fn run(session: &Session, command: SiteCommand) -> Result<(), Failure> {
    match command {
        SiteCommand::Show => session.output.show(&session.client.site().await?, render),
        SiteCommand::Set { default_visibility } => {
            let patch = SitePatch { default_visibility: Some(Some(default_visibility.into())), ..SitePatch::default() };
            session.output.show(&session.client.edit_site(&patch).await?, render)
        }
        SiteCommand::Open => {
            session.output.show(&session.client.open_site().await?, |_| "The site is open.".to_owned())
        }
        SiteCommand::Steps => {
            session.output.show(&session.client.next_steps().await?, |steps| render_steps(session, *steps))
        }
    }
}

fn render(site: &Site) -> String {
    fields(&[("Name", site.name.clone()), ("New uploads", enum_name(&site.default_visibility.unwrap_or_default()))])
}

fn render_steps(session: &Session, steps: NextSteps) -> String {
    let mut rows = table::with_headings(&["STEP", "STATE", "GUIDE"]);
    for (name, state, guide) in [
        ("Other devices", steps.other_devices, "accounts#other-devices"),
        ("HTTPS", steps.https, "https"),
        ("People", steps.people, "accounts#inviting-people"),
        ("Mail", steps.mail, "mail"),
        ("Backups", steps.backups, "backup"),
    ] {
        let address = format!("{}/help/run/{guide}", session.server());
        table::add(&mut rows, [name.to_owned(), enum_name(&state).replace('-', " "), address]);
    }
    table::render(&rows, "")
}
