//! The commands. Each file is named after one of them, except `account_command.rs`: `login`, `logout` and `whoami`.

mod account_command;
mod activity_command;
pub mod audience_flags;
mod captions_command;
pub(crate) mod certificate_command;
pub(crate) mod cluster_command;
pub(crate) mod collection;
pub(crate) mod comment_command;
pub(crate) mod doctor_command;
pub mod download_command;
pub mod editing;
pub(crate) mod group_command;
pub(crate) mod job_command;
mod link_flags;
pub(crate) mod machine_command;
pub(crate) mod mail_command;
pub(crate) mod metadata;
pub(crate) mod node_command;
mod notifications_command;
pub(crate) mod platform_command;
mod playback_command;
mod poster_command;
pub(crate) mod rebalance_command;
pub(crate) mod search_command;
pub(crate) mod site_command;
pub(crate) mod slides_command;
pub(crate) mod stream_command;
mod timeline_command;
pub(crate) mod token_command;
mod transcribe_command;
pub(crate) mod upload_command;
pub(crate) mod user_command;
mod user_import;
pub(crate) mod video_command;
mod video_edit_command;
pub(crate) mod webhook_command;
pub(crate) mod year_command;

use crate::{args::Command, backup, completions, connection::Session, failure::Failure, import};

pub(crate) async fn run(session: &Session, command: Command) -> Result<(), Failure> {
    match command {
        Command::Node(command) => node_command::run(session, command).await,
        Command::Machine(command) => machine_command::run(session, command).await,
        Command::Rebalance(command) => rebalance_command::run(session, command).await,
        Command::Video(command) => video_command::run(session, command).await,
        Command::Collection(command) => collection::run(session, command).await,
        Command::Stream(command) => stream_command::run(session, command).await,
        Command::Search(command) => search_command::run(session, command).await,
        Command::Import(arguments) => import::run(session, arguments).await,
        Command::Slides(command) => slides_command::run(session, command).await,
        Command::Comment(command) => comment_command::run(session, command).await,
        Command::Job(command) => job_command::run(session, command).await,
        Command::Cluster(command) => cluster_command::run(session, command).await,
        Command::Backup(arguments) => backup::run(session, arguments).await,
        Command::Doctor(arguments) => doctor_command::run(session, arguments).await,
        Command::Playback => playback_command::run(session).await,
        Command::Metadata(command) => metadata::run(session, command).await,
        Command::User(command) => user_command::run(session, command).await,
        Command::Group(command) => group_command::run(session, command).await,
        Command::Certificate(command) => certificate_command::run(session, command).await,
        Command::Site(command) => site_command::run(session, command).await,
        Command::Mail(command) => mail_command::run(session, command).await,
        Command::Year(command) => year_command::run(session, command).await,
        Command::Token(command) => token_command::run(session, command).await,
        Command::Webhook(command) => webhook_command::run(session, command).await,
        Command::Platform(command) => platform_command::run(session, command).await,
        Command::Notifications { read } => notifications_command::run(session, read).await,
        Command::Activity { all } => activity_command::run(session, all).await,
        Command::Login { name, password_file, code } => {
            account_command::login(session, name, password_file.as_deref(), code).await
        }
        Command::Logout => account_command::logout(session).await,
        Command::Whoami => account_command::whoami(session).await,
        Command::Completions { shell } => completions::write(shell),
    }
}
