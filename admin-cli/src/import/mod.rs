//! `tritonctl import`: folders, and the exports of other platforms.
//!
//! `files` lists what the paths contain, `formats` turns that into a plan, and `transfer` carries the plan out.

mod files;
mod formats;
mod plan;
mod report;
#[cfg(test)]
mod tests;
mod transfer;

use std::path::PathBuf;

use clap::Args;
use triton_api::{Language, rest::video::Visibility};

use self::{formats::Defaults, plan::Remarks, report::Report};
use crate::{commands::video_command::VisibilityName, connection::Session, failure::Failure, quantities};

#[derive(Debug, Args)]
pub(crate) struct ImportArguments {
    /// Folders, videos and ZIP files. Name all parts of a Google Takeout at once
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// Only show what would be imported
    #[arg(long)]
    dry_run: bool,
    /// The audience of plain files and their folders. Exports keep their own privacy
    #[arg(long, value_enum, default_value = "private")]
    visibility: VisibilityName,
    /// The language of captions whose name has none, such as en or pt-BR [default: unknown]
    #[arg(long, value_parser = quantities::id::<Language>)]
    language: Option<Language>,
}

pub(crate) async fn run(session: &Session, arguments: ImportArguments) -> Result<(), Failure> {
    let ImportArguments { paths, dry_run, visibility, language } = arguments;
    let language = language.unwrap_or_else(Language::undetermined);
    let mut remarks = Remarks::default();
    let files = files::list(&paths, &mut remarks)?;
    let plan = formats::plan(files, &Defaults { visibility: Visibility::from(visibility), language }, &mut remarks);
    let mut report = Report { dry_run, videos: Vec::new(), collections: Vec::new(), remarks };
    let transferred = transfer::run(session, &plan, &mut report).await;
    if transferred.is_ok() || !report.videos.is_empty() {
        session.output.show(&report, Report::render)?;
    }
    if transferred.is_err() && !report.videos.is_empty() {
        session.output.note("The import has stopped. Run the same command again to continue.");
    }
    transferred?;
    match report.remarks.error_count() {
        0 if plan.videos.is_empty() => Err(Failure::Failed("These paths contain no video to import.".to_owned())),
        0 => Ok(()),
        count => Err(Failure::Failed(format!("{count} of the files could not be imported. The list says why."))),
    }
}
