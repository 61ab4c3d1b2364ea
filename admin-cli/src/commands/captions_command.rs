//! `tritonctl video captions`.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use triton_api::{
    Language, Page, VideoId,
    rest::caption::{CAPTION_BYTES_MAX, Caption, CaptionKind, CaptionQuery},
};

use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, bytes},
    table::{self, enum_name},
};

#[derive(Debug, Subcommand)]
pub(crate) enum CaptionsCommand {
    /// List the captions of a video
    List {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// List the audio descriptions instead
        #[arg(long)]
        descriptions: bool,
    },
    /// Add captions, and replace earlier uploaded ones in the same language
    Add {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// The language: a BCP 47 tag, such as en or pt-BR
        #[arg(value_parser = quantities::id::<Language>)]
        language: Language,
        /// `WebVTT`, `SubRip`, ASS, TTML, SBV or LRC file, preferably in UTF-8
        file: PathBuf,
        /// Label for menus (default: the language's name)
        #[arg(long)]
        label: Option<String>,
        /// The captions are for people who cannot hear, and describe sounds and speakers
        #[arg(long)]
        hard_of_hearing: bool,
        /// The file has audio descriptions: it says what the video shows, for people who cannot see it
        #[arg(long, conflicts_with_all = ["label", "hard_of_hearing"])]
        descriptions: bool,
    },
    /// Delete uploaded captions
    Delete {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// The language
        #[arg(value_parser = quantities::id::<Language>)]
        language: Language,
        /// Delete the audio descriptions instead
        #[arg(long)]
        descriptions: bool,
    },
}

pub(crate) async fn run(session: &Session, command: CaptionsCommand) -> Result<(), Failure> {
    match command {
        CaptionsCommand::List { id, descriptions } => {
            let page = if descriptions {
                Page { items: session.client.video(id).await?.descriptions, next_cursor: None }
            } else {
                session.client.captions(id).await?
            };
            session.output.show(&page, |page| render(session, page, descriptions))
        }
        CaptionsCommand::Add { id, language, file, label, hard_of_hearing, descriptions } => {
            let content = read(&file, CAPTION_BYTES_MAX).await?;
            let kind = hard_of_hearing.then_some(CaptionKind::Captions);
            let query = CaptionQuery { label, kind };
            let caption = if descriptions {
                session.client.put_descriptions(id, &language, content.into()).await?
            } else {
                session.client.put_captions(id, &language, &query, content.into()).await?
            };
            caption.warnings.iter().for_each(|warning| session.output.note(warning));
            session
                .output
                .show(&caption, |caption| format!("Added {}: {}", caption.language, session.link(&caption.url)))
        }
        CaptionsCommand::Delete { id, language, descriptions: true } => {
            session.client.delete_descriptions(id, &language).await?;
            session.output.note(&format!("Deleted the audio descriptions in {language}."));
            Ok(())
        }
        CaptionsCommand::Delete { id, language, descriptions: false } => {
            session.client.delete_captions(id, &language).await?;
            session.output.note(&format!("Deleted the captions in {language}."));
            Ok(())
        }
    }
}

/// Reads the whole file. Checks its length first, because the server would refuse a larger one.
pub(crate) async fn read(file: &Path, bytes_max: usize) -> Result<Vec<u8>, Failure> {
    let cannot = |error| Failure::Usage(format!("Cannot read {}: {error}.", file.display()));
    let len_bytes = tokio::fs::metadata(file).await.map_err(cannot)?.len();
    if len_bytes > bytes_max as u64 {
        let most = bytes(bytes_max as u64);
        return Err(Failure::Usage(format!("{} is too large. Choose a file of at most {most}.", file.display())));
    }
    tokio::fs::read(file).await.map_err(cannot)
}

fn render(session: &Session, page: &Page<Caption>, are_descriptions: bool) -> String {
    let mut rows = table::with_headings(&["LANGUAGE", "LABEL", "KIND", "ORIGIN", "ADDRESS"]);
    for caption in &page.items {
        let label = caption.label.clone().unwrap_or_default();
        let kind = if are_descriptions { "descriptions".to_owned() } else { enum_name(&caption.kind) };
        let origin = if caption.automatic { "automatic".to_owned() } else { enum_name(&caption.origin) };
        table::add(&mut rows, [caption.language.to_string(), label, kind, origin, session.link(&caption.url)]);
    }
    table::render(&rows, if are_descriptions { "No audio descriptions." } else { "No captions." })
}
