//! `tritonctl import`: folders, tables, and the exports of other platforms.
//!
//! `files` lists what the paths contain, `formats` turns that into a plan, and `transfer` carries the plan out.
//! `by_table` reads a table, which names its own files. `watch` repeats the import of folders as files arrive.

pub mod by_table;
pub mod files;
pub mod formats;
pub mod plan;
mod report;
pub mod transfer;
pub mod watch;

use std::{
    io,
    path::{Path, PathBuf},
    time::Duration,
};

use clap::Args;
use triton_api::{
    Language,
    rest::video::{EncodeTime, Visibility},
};

use self::{
    by_table::{address_list::AddressList, template},
    formats::Defaults,
    report::Report,
};
use crate::{commands::video_command::VisibilityName, connection::Session, failure::Failure, quantities};

#[derive(Debug, Args)]
pub(crate) struct ImportArguments {
    /// Folders, videos and ZIP files, or one CSV table of videos. Name all parts of a Google Takeout at once
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Only show what would be imported
    #[arg(long)]
    dry_run: bool,
    /// The audience of plain files and their folders, and of rows without one. Exports keep their own privacy
    #[arg(long, value_enum, default_value = "private")]
    visibility: VisibilityName,
    /// The language of captions whose name has none, such as en or pt-BR [default: unknown]
    #[arg(long, value_parser = quantities::id::<Language>)]
    language: Option<Language>,
    /// The time at which the videos get all qualities. `when-watched` saves most of the processor time [default: as the server is set]
    #[arg(long, value_name = "always|when-watched", value_parser = EncodeTime::parse)]
    encode: Option<EncodeTime>,
    /// In a dry run, write the videos into this new CSV table. Fill in owners and groups, and then import the table
    #[arg(long, value_name = "FILE", requires = "dry_run")]
    write_table: Option<PathBuf>,
    /// For a table, the list of old and new addresses [default: NAME-addresses.csv beside the table]
    #[arg(long, value_name = "FILE")]
    addresses: Option<PathBuf>,
    /// For a table, a further folder whose files its rows may name. Can be repeated
    #[arg(long, value_name = "FOLDER", value_parser = real_folder)]
    allow_folder: Vec<PathBuf>,
    /// Also upload the files whose videos were permanently deleted after an earlier run, or that you can no longer see
    #[arg(long)]
    include_deleted: bool,
    /// Keep running, and import each file of the folders once it is complete
    #[arg(long, conflicts_with_all = ["dry_run", "addresses", "allow_folder", "include_deleted"])]
    watch: bool,
    /// With --watch, the time for which a file must not change.
    #[arg(long, value_name = "SECONDS", default_value_t = 60, requires = "watch", value_parser = clap::value_parser!(u64).range(1..=86_400))]
    settle_seconds: u64,
}

pub(crate) async fn run(session: &Session, arguments: ImportArguments) -> Result<(), Failure> {
    let language = arguments.language.clone().unwrap_or_else(Language::undetermined);
    let defaults = Defaults { visibility: Visibility::from(arguments.visibility), language, encode: arguments.encode };
    if arguments.watch {
        return watch::run(session, &arguments.paths, Duration::from_secs(arguments.settle_seconds), &defaults).await;
    }
    let report = Report { dry_run: arguments.dry_run, encode: arguments.encode, ..Report::default() };
    match arguments.paths.as_slice() {
        [path] if by_table::is_table(path) => import_table(session, path, &arguments, &defaults, report).await,
        _ => import_files(session, &arguments, &defaults, report).await,
    }
}

async fn import_files(
    session: &Session,
    arguments: &ImportArguments,
    defaults: &Defaults,
    mut report: Report,
) -> Result<(), Failure> {
    let files = files::list(&arguments.paths, &mut report.remarks)?;
    if arguments.addresses.is_some() || !arguments.allow_folder.is_empty() {
        return Err(Failure::Usage("--addresses and --allow-folder need a table as the only PATH.".to_owned()));
    }
    let plan = formats::plan(files, defaults, &mut report.remarks);
    let transferred = transfer::run(session, &plan, arguments.include_deleted, &mut report).await;
    let table = arguments.write_table.as_deref().filter(|_| transferred.is_ok() && !plan.videos.is_empty());
    if let Some(path) = table {
        template::write(path, &plan, &mut report.remarks)
            .map_err(|error| Failure::Failed(format!("Cannot write {}: {error}.", path.display())))?;
    }
    show(session, &report, transferred)?;
    if let Some(path) = table {
        session.output.note(&format!("Fill in {}, and then import this table.", path.display()));
    }
    match report.remarks.error_count() {
        0 if plan.videos.is_empty() => Err(Failure::Failed("These paths contain no video to import.".to_owned())),
        0 => Ok(()),
        count => Err(Failure::Failed(format!("{count} of the files could not be imported. The list says why."))),
    }
}

async fn import_table(
    session: &Session,
    path: &Path,
    arguments: &ImportArguments,
    defaults: &Defaults,
    mut report: Report,
) -> Result<(), Failure> {
    if arguments.write_table.is_some() {
        return Err(Failure::Usage("--write-table needs folders or an export, but this is a table.".to_owned()));
    }
    let table = by_table::read(path, arguments.allow_folder.clone(), defaults, &mut report.remarks)?;
    let list = (!report.dry_run).then(|| AddressList::prepare(path, arguments.addresses.as_deref())).transpose()?;
    let transferred = transfer::table_rows::run(session, &table.rows, arguments.include_deleted, &mut report).await;
    show(session, &report, transferred)?;
    if let Some(list) = list.filter(|_| !report.videos.is_empty()) {
        list.write(session, &report.videos, table.separator)?;
    }
    match report.remarks.error_count() {
        0 if table.rows.is_empty() => Err(Failure::Failed("The table has no rows below its header.".to_owned())),
        0 => Ok(()),
        count => Err(Failure::Failed(format!(
            "The list names {}. Correct the table or add what is missing, and run the command again.",
            quantities::counted(count, "problem")
        ))),
    }
}

fn real_folder(text: &str) -> io::Result<PathBuf> {
    let path = Path::new(text).canonicalize()?;
    if path.is_dir() { Ok(path) } else { Err(io::ErrorKind::NotADirectory.into()) }
}

fn show(session: &Session, report: &Report, transferred: Result<(), Failure>) -> Result<(), Failure> {
    if transferred.is_ok() || !report.videos.is_empty() {
        session.output.show(report, Report::render)?;
    }
    if transferred.is_err() && !report.videos.is_empty() {
        session.output.note("The import has stopped. Run the same command again to continue.");
    }
    transferred
}
