//! Unit tests of `commands`.

mod args;
mod audience_flags;
mod cut_command;
mod download_command;
mod follow_migration;
