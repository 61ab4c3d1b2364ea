//! `tritonctl mail`.

use clap::{Subcommand, ValueEnum};
use triton_api::rest::{
    account::UserPatch,
    mail::{MailNotices, MailTest},
    people::PeoplePatch,
};

use super::user_command;
use crate::{connection::Session, failure::Failure};

#[derive(Debug, Subcommand)]
pub(crate) enum MailCommand {
    /// Send a test mail, and explain a failure
    Test {
        /// The recipient
        address: String,
    },
    /// Set or remove the address of another person
    Address {
        /// The name for signing in
        name: String,
        /// The new address
        #[arg(required_unless_present = "remove")]
        address: Option<String>,
        /// Remove the address
        #[arg(long, conflicts_with = "address")]
        remove: bool,
    },
    /// Choose how often people get their notices by mail. Those who have unsubscribed keep their choice
    Notices {
        /// How often
        #[arg(value_enum)]
        when: When,
        /// The names for signing in
        #[arg(required = true)]
        names: Vec<String>,
    },
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum When {
    AtOnce,
    Daily,
    Never,
}

pub(crate) async fn run(session: &Session, command: MailCommand) -> Result<(), Failure> {
    match command {
        MailCommand::Test { address } => test(session, address).await,
        MailCommand::Address { name, address, remove: _ } => {
            let id = user_command::find(session, &name).await?.id;
            let user =
                session.client.edit_user(id, &UserPatch { email: Some(address), ..UserPatch::default() }).await?;
            session
                .output
                .show(&user, |user| format!("{}: {}", user.name, user.email.as_deref().unwrap_or("no address")))
        }
        MailCommand::Notices { when, names } => {
            let mail_notices = Some(match when {
                When::AtOnce => MailNotices::AtOnce,
                When::Daily => MailNotices::Daily,
                When::Never => MailNotices::Never,
            });
            user_command::edit_people(session, &names, PeoplePatch { mail_notices, ..PeoplePatch::default() }).await
        }
    }
}

async fn test(session: &Session, to: String) -> Result<(), Failure> {
    let result = session.client.test_mail(&MailTest { to }).await?;
    if result.problem.is_none() || session.output.is_json() {
        session.output.show(&result, |result| result.detail.clone())?;
    }
    match (result.problem, result.cause) {
        (None, _) => Ok(()),
        (Some(_), None) => Err(Failure::Failed(result.detail)),
        (Some(_), Some(cause)) => {
            Err(Failure::Failed(format!("{}\n{}", result.detail, cause.replace(char::is_control, " "))))
        }
    }
}
