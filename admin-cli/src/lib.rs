//! `tritonctl`: the operator's command line for TritonTube.

mod args;
mod backup;
mod commands;
mod completions;
mod connection;
mod failure;
mod follow_migration;
mod import;
mod node_ref;
mod output;
mod password_input;
mod processing;
mod progress_bar;
mod quantities;
mod retry_budget;
mod saved_tokens;
mod table;
mod upload;

use std::process::ExitCode;

use clap::{CommandFactory as _, FromArgMatches as _};

use crate::{
    args::{Arguments, Command},
    connection::Session,
    failure::Failure,
};

/// The definition of the command line, for completions and manual pages.
pub fn command() -> clap::Command {
    Arguments::command()
}

/// Runs the command that the arguments of this process name.
pub fn run(version: &'static str) -> ExitCode {
    let matches = command().version(version).get_matches();
    let arguments = Arguments::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    match start(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => failure.report(),
    }
}

fn start(arguments: Arguments) -> Result<(), Failure> {
    if let Command::Completions { shell } = arguments.command {
        return completions::write(shell);
    }
    let session = Session::open(&arguments.connection)?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| Failure::Failed(format!("Cannot start: {error}.")))?;
    runtime.block_on(commands::run(&session, arguments.command))
}
