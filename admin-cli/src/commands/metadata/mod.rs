//! `tritonctl metadata`.

mod export_command;
mod import_command;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use indicatif::ProgressBar;
use triton_api::{NodeUrl, metadata::ImportQuery};

use crate::{connection::Session, failure::Failure, progress_bar, quantities};

#[derive(Debug, Subcommand)]
pub(crate) enum MetadataCommand {
    /// Export all metadata to a file: titles, plans, jobs and the location of the content, but not the content itself
    Export {
        /// Target file, replaced when the export is complete; `-` for standard output
        file: PathBuf,
        /// Also export people, with their comments, their watch positions and the hashes of their passwords
        #[arg(long)]
        people: bool,
        /// Leave out people and their comments, so that videos lose their owners; a site with accounts needs this flag
        /// or --people
        #[arg(long, conflicts_with = "people")]
        without_people: bool,
    },
    /// Import the metadata of another installation, whose storage nodes then join this one
    ///
    /// The file is checked before anything is sent. Existing records are never overwritten. Run the command again to
    /// continue an interrupted import.
    Import {
        /// File to import; `-` for standard input
        file: PathBuf,
        /// Current address of a storage node of the other installation, if it has changed since the export; repeat for
        /// each such node
        #[arg(long = "node", value_name = "URL", value_parser = quantities::id::<NodeUrl>)]
        nodes: Vec<NodeUrl>,
        /// Do not add the other installation's storage nodes; the content of its videos is then missing
        #[arg(long, conflicts_with = "nodes")]
        without_nodes: bool,
    },
}

pub(crate) async fn run(session: &Session, command: MetadataCommand) -> Result<(), Failure> {
    match command {
        MetadataCommand::Export { file, people, without_people } => {
            if !people && !without_people && !session.client.session().await?.needs_setup {
                let advice = "This site has accounts. Add --people to export them with their comments and password hashes. \
                              Or add --without-people: the comments then stay behind, and the videos lose their owners.";
                return Err(Failure::Usage(advice.to_owned()));
            }
            export_command::run(session, &file, people).await
        }
        MetadataCommand::Import { file, nodes, without_nodes } => {
            import_command::run(session, &file, &ImportQuery::new(&nodes, without_nodes)).await
        }
    }
}

fn is_standard_stream(file: &Path) -> bool {
    file == Path::new("-")
}

fn spinner(text: &str) -> ProgressBar {
    progress_bar::styled(None, "{msg}: {human_pos} records, {elapsed}").with_message(text.to_owned())
}
