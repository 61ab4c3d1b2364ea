//! `tritonctl backup`. `docs/reference/files.md` describes the files in a destination.

mod content;
mod create;
pub mod destination;
pub mod encryption;
mod lock;
mod prune;
mod record_file;
mod restore;
mod stored_file;
mod summary;
mod verify;
mod workload;

use std::{num::NonZeroUsize, path::PathBuf, time::Duration};

use clap::{Args, Subcommand, builder::BoolishValueParser};
use rustix::{fs::Mode, process::umask};

use self::{destination::Destination, encryption::Key};
use crate::{connection::Session, failure::Failure};

#[derive(Debug, Args)]
pub(crate) struct BackupArguments {
    #[command(subcommand)]
    command: BackupCommand,
    /// Without keys in the `AWS_*` variables, ask the cloud for the credentials of this machine or container
    #[arg(long, global = true, env = "TRITON_S3_INSTANCE_CREDENTIALS", value_parser = BoolishValueParser::new())]
    instance_credentials: bool,
    /// File with the key of encrypted backups: an age identity, as `backup keygen` makes it
    #[arg(long, global = true, env = "TRITON_BACKUP_KEY_FILE", value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// For tests, because the clock of an S3 server cannot be moved. Builds without `system-tests` ignore it
    #[arg(long, global = true, hide = true, default_value_t = lock::STALE_AFTER_SECONDS)]
    #[cfg_attr(feature = "system-tests", arg(env = "TRITON_TEST_LOCK_SECONDS"))]
    #[arg(value_parser = clap::value_parser!(u64).range(15..))]
    test_lock_seconds: u64,
}

#[derive(Debug, Args)]
struct Place {
    /// A directory, or `s3://BUCKET/PREFIX` with the keys in `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`
    #[arg(value_name = "DEST")]
    destination: String,
}

#[derive(Debug, Subcommand)]
enum BackupCommand {
    /// Back up all records and videos. Only new files are copied, also after an interruption
    Create {
        #[command(flatten)]
        place: Place,
        #[command(flatten)]
        options: create::Options,
    },
    /// List the backups
    List(Place),
    /// Read every byte, and name the videos that are damaged
    Verify {
        #[command(flatten)]
        place: Place,
        /// The number of one backup [default: all]
        backup: Option<u64>,
    },
    /// Delete old backups, and the files that only they need
    Prune {
        #[command(flatten)]
        place: Place,
        /// The number of complete backups that stay
        #[arg(long, value_name = "N", value_parser = at_least_one)]
        keep: NonZeroUsize,
        /// Also if the newest backup lacks most videos of an older one, or if a backup is damaged
        #[arg(long)]
        force: bool,
    },
    /// Restore a backup into an empty installation. Run it again to continue after an interruption
    Restore {
        #[command(flatten)]
        place: Place,
        /// The number of the backup [default: the newest]
        backup: Option<u64>,
        /// Leave out damaged originals, captions and posters instead of stopping
        #[arg(long)]
        skip_damaged: bool,
    },
    /// Make a key for encrypted backups. Keep a copy of it elsewhere
    Keygen {
        /// The new key file. An existing file is never overwritten
        file: PathBuf,
    },
}

pub(crate) async fn run(session: &Session, arguments: BackupArguments) -> Result<(), Failure> {
    // A backup contains private videos and the hashes of passwords.
    umask(Mode::RWXG | Mode::RWXO);
    let (instance_credentials, key_file) = (arguments.instance_credentials, arguments.key_file.as_deref());
    let lock_seconds =
        if cfg!(feature = "system-tests") { arguments.test_lock_seconds } else { lock::STALE_AFTER_SECONDS };
    let lock_stale_after = Duration::from_secs(lock_seconds);
    let open = |place: Place, create: bool| async move {
        let key = key_file.map(Key::read).transpose()?;
        Box::pin(Destination::open(&place.destination, key, instance_credentials, create, lock_stale_after)).await
    };
    match arguments.command {
        BackupCommand::Create { place, options } => create::run(session, &open(place, true).await?, options).await,
        BackupCommand::List(place) => summary::show_all(session.output, &open(place, false).await?).await,
        BackupCommand::Verify { place, backup } => {
            verify::run(session.output, &open(place, false).await?, backup).await
        }
        BackupCommand::Prune { place, keep, force } => {
            prune::run(session.output, &open(place, false).await?, keep, force).await
        }
        BackupCommand::Restore { place, backup, skip_damaged } => {
            restore::run(session, &open(place, false).await?, backup, skip_damaged).await
        }
        BackupCommand::Keygen { file } => encryption::generate(session.output, &file),
    }
}

fn at_least_one(text: &str) -> Result<NonZeroUsize, &'static str> {
    text.parse().map_err(|_| "use a number of at least 1")
}

/// A number with its noun, such as "1 video" or "2 videos".
fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
