//! Development tasks: `cargo xtask openapi [--check]`, `cargo xtask reference` and `cargo xtask manuals DIR`.

#[cfg(test)]
mod dependency_rules;
#[cfg(test)]
mod document_links;
#[cfg(test)]
mod layer_rules;
mod manuals;
mod openapi;
#[cfg(test)]
mod package_settings;
mod reference;

use std::{path::PathBuf, process::ExitCode};

use clap::{Parser, Subcommand};

/// Development tasks
#[derive(Debug, Parser)]
#[command(name = "cargo xtask")]
struct Arguments {
    #[command(subcommand)]
    task: Task,
}

#[derive(Debug, Subcommand)]
enum Task {
    /// Write the services' OpenAPI documents to `openapi/`
    Openapi {
        /// Write nothing; fail if a committed document is outdated
        #[arg(long)]
        check: bool,
    },
    /// Write the reference of errors, flags and metrics to `docs/reference/`
    Reference,
    /// Write the manual pages and shell completions of the programs
    Manuals {
        /// The directory, which gets the layout of `/usr/local/share`
        #[arg(value_name = "DIR")]
        share: PathBuf,
    },
}

fn main() -> anyhow::Result<ExitCode> {
    match Arguments::parse().task {
        Task::Openapi { check: false } => openapi::write()?,
        Task::Openapi { check: true } => openapi::check()?,
        Task::Reference => reference::write()?,
        Task::Manuals { share } => manuals::write(&share)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// The root of the repository.
fn root() -> PathBuf {
    PathBuf::from(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}
