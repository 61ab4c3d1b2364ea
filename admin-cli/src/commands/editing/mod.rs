//! The commands that change the content of a video: `tritonctl video cut`, `replace` and `files`.

pub mod cut_command;
pub(super) mod file_commands;

use triton_api::rest::video::{Video, VideoState};

use super::video_command;
use crate::{connection::Session, failure::Failure, processing, table::plain};

/// Shows a changed video. With `wait`, first waits until viewers get the change.
async fn finish(session: &Session, mut video: Video, wait: bool) -> Result<(), Failure> {
    if wait {
        match processing::follow(session, video.clone()).await? {
            Some(followed) => video = followed,
            None => session.output.note("tritonctl cannot wait for the video. An API token needs the scope `read`."),
        }
    }
    session.output.show(&video, |video| video_command::render(session, video))?;
    if wait && video.state == VideoState::Failed {
        let reason = plain(video.reason.as_deref().unwrap_or("The server gave no reason."));
        let id = video.id;
        return Err(Failure::Failed(format!(
            "{reason} Earlier viewers still get the former version. `tritonctl video retry {id}` tries again."
        )));
    }
    Ok(())
}
