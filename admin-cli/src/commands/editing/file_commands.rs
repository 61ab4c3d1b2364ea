//! `tritonctl video replace` and `tritonctl video files`.

use std::path::PathBuf;

use clap::Args;
use triton_api::{VideoId, rest::editing::VideoFiles};
use triton_client::UploadTarget;

use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, bytes},
    table,
    upload::Sender,
};

#[derive(Debug, Args)]
pub(crate) struct ReplaceCommand {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    id: VideoId,
    /// The new file
    #[arg(required_unless_present = "cancel")]
    file: Option<PathBuf>,
    /// Discard a new file that is still being uploaded or processed, or that has failed
    #[arg(long, conflicts_with = "file")]
    cancel: bool,
    /// People must watch the new file: attendance no longer counts the earlier ones
    #[arg(long, conflicts_with = "cancel")]
    watch_again: bool,
    /// Return as soon as the upload is complete
    #[arg(long)]
    no_wait: bool,
}

#[derive(Debug, Args)]
pub(crate) struct FilesCommand {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    id: VideoId,
    /// Bring back this former file with its cuts. The current file becomes a former one
    #[arg(long, value_name = "FILE_ID", value_parser = quantities::id::<VideoId>)]
    restore: Option<VideoId>,
    /// Delete this former file permanently
    #[arg(long, value_name = "FILE_ID", value_parser = quantities::id::<VideoId>, conflicts_with = "restore")]
    delete: Option<VideoId>,
}

pub(crate) async fn replace(session: &Session, command: ReplaceCommand) -> Result<(), Failure> {
    let ReplaceCommand { id, file, watch_again, no_wait, .. } = command;
    let Some(path) = file else {
        return super::finish(session, session.client.cancel_replacement(id).await?, false).await;
    };
    let mut sender = Sender::new(session);
    let sent = sender.send_path(&path, UploadTarget::Replacement { video: id, watch_again }).await;
    let shown = super::finish(session, sent.map_err(|error| error.into_failure(&path))?, !no_wait).await;
    if !matches!(shown, Err(Failure::Unreachable(_))) {
        sender.finish();
    }
    shown
}

pub(crate) async fn files(session: &Session, command: FilesCommand) -> Result<(), Failure> {
    let FilesCommand { id, restore, delete } = command;
    let video = match (restore, delete) {
        (Some(file), _) => session.client.restore_former_file(id, file).await?,
        (None, Some(file)) => session.client.delete_former_file(id, file).await?,
        (None, None) => session.client.video(id).await?,
    };
    let Some(files) = &video.files else {
        return Err(Failure::Failed("Only the people who manage a video can see its files.".to_owned()));
    };
    session.output.show(files, |files| render(files, video.original_bytes))
}

fn render(files: &VideoFiles, current_bytes: u64) -> String {
    let mut rows = table::with_headings(&["FILE_ID", "~NAME", ">SIZE", "STATE"]);
    if let Some(name) = &files.replacement {
        table::add(&mut rows, ["-".to_owned(), name.clone(), "-".to_owned(), "pending".to_owned()]);
    }
    table::add(&mut rows, ["-".to_owned(), files.file_name.clone(), bytes(current_bytes), "current".to_owned()]);
    for file in &files.former {
        let state = format!("replaced {}", file.replaced_at.strftime("%F %R"));
        table::add(&mut rows, [file.id.to_string(), file.file_name.clone(), bytes(file.len_bytes), state]);
    }
    table::render(&rows, "")
}
