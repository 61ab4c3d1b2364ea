//! `tritonctl video upload`. It streams files from disk and waits until they can be played.

use std::path::{Path, PathBuf};

use clap::Args;
use jiff::Timestamp;
use triton_api::{
    CollectionId, ProblemType,
    rest::video::{EncodeTime, Video, VideoState, Visibility},
};
use triton_client::{ClientError, UploadDetails, UploadTarget};

use super::video_command::{self, VisibilityName};
use crate::{
    connection::Session,
    failure::Failure,
    processing, quantities,
    upload::{SendError, Sender, other_options},
};

#[derive(Debug, Args)]
pub(crate) struct UploadCommand {
    /// Files to upload
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Title of a single file [default: the file's name]
    #[arg(long)]
    title: Option<String>,
    /// The people who can watch the videos [default: private in a collection; as in the site's settings, or else private]
    #[arg(long, value_enum)]
    visibility: Option<VisibilityName>,
    /// Upload into this collection, whose audience can then watch the videos
    #[arg(long, value_name = "ID", value_parser = quantities::id::<CollectionId>)]
    collection: Option<CollectionId>,
    /// A tag. Repeat it for more
    #[arg(long)]
    tag: Vec<String>,
    /// The time of the recording, such as 2026-07-12 [default: from the file or its name]
    #[arg(long, value_name = "TIME", value_parser = quantities::recording_time)]
    recorded_at: Option<Timestamp>,
    /// Keep the videos from their audience until this time, such as "2026-07-12 08:00"
    #[arg(long, value_name = "TIME", value_parser = quantities::start_time)]
    available_from: Option<Timestamp>,
    /// End the access of their audience at this time. A day alone means its end
    #[arg(long, value_name = "TIME", value_parser = quantities::end_time)]
    available_until: Option<Timestamp>,
    /// The time at which the videos get all qualities. `when-watched` saves most of the processor time [default: as the server is set]
    #[arg(long, value_name = "always|when-watched", value_parser = EncodeTime::parse)]
    encode: Option<EncodeTime>,
    /// Return as soon as the upload is complete
    #[arg(long)]
    no_wait: bool,
}

/// Uploads one file after the other. Continues after a file that is not a video or cannot be processed, and stops at
/// any other error.
pub(crate) async fn run(session: &Session, command: UploadCommand) -> Result<(), Failure> {
    let UploadCommand { files, title, visibility, no_wait, .. } = command;
    if title.is_some() && files.len() > 1 {
        return Err(Failure::Usage(
            "--title works with a single file. Without it, each video gets its file's name.".to_owned(),
        ));
    }
    let details = UploadDetails {
        is_bulk: false,
        encode: command.encode,
        title,
        description: None,
        visibility: visibility.map(Visibility::from),
        collection: command.collection,
        tags: command.tag,
        recorded_at: command.recorded_at,
        available_from: command.available_from,
        available_until: command.available_until,
    };
    let mut sender = Sender::new(session);
    let mut failed = Vec::new();
    for path in &files {
        match upload(session, &mut sender, path, &details, !no_wait).await {
            Ok(None) => {}
            Ok(Some(reason)) => failed.push(format!("{}: {reason}", path.display())),
            Err(error) => {
                // `error` is only about the current file, so report the earlier failures, too.
                for file in &failed {
                    session.output.note(file);
                }
                return Err(error);
            }
        }
    }
    sender.finish();
    if failed.is_empty() { Ok(()) } else { Err(Failure::Failed(failed.join("\n"))) }
}

/// Uploads a file. Returns the reason if it is not a video or cannot be processed.
async fn upload(
    session: &Session,
    sender: &mut Sender<'_>,
    path: &Path,
    details: &UploadDetails,
    wait: bool,
) -> Result<Option<String>, Failure> {
    let mut video = match sender.send_path(path, UploadTarget::NewVideo(details)).await {
        Err(SendError::Request(ClientError::Problem(problem)))
            if problem.problem_type() == Some(ProblemType::NotAVideo) =>
        {
            return Ok(Some(problem.detail));
        }
        Err(SendError::OtherOptions(id)) => return Ok(Some(other_options(id))),
        sent => sent.map_err(|error| error.into_failure(path))?,
    };
    if let Some(other) = video.duplicate_of {
        let (file, id) = (path.display(), video.id);
        session
            .output
            .note(&format!("{file} is already there as {other}. `tritonctl video delete {id}` removes the new copy."));
    }
    if wait {
        if let Some(followed) = processing::follow(session, video.clone()).await? {
            video = Video { duplicate_of: video.duplicate_of, ..followed };
        } else {
            session.output.note(&format!(
                "{} is uploaded, but tritonctl cannot see the video. An API token needs the scope `read` for that.",
                path.display()
            ));
        }
    }
    session.output.show(&video, |video| video_command::render(session, video))?;
    let has_failed = video.state == VideoState::Failed;
    Ok(has_failed.then(|| video.reason.unwrap_or_else(|| "the server gave no reason".to_owned())))
}
