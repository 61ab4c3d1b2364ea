//! `tritonctl video poster`.

use std::path::PathBuf;

use clap::Args;
use triton_api::{
    VideoId,
    rest::video::{POSTER_BYTES_MAX, PosterTime},
};

use super::captions_command::read;
use crate::{connection::Session, failure::Failure, quantities};

#[derive(Debug, Args)]
pub(crate) struct PosterCommand {
    /// The video
    #[arg(value_parser = quantities::id::<VideoId>)]
    id: VideoId,
    #[command(flatten)]
    choice: Choice,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct Choice {
    /// JPEG, PNG or WebP picture
    file: Option<PathBuf>,
    /// Use the frame at this time, such as 0:12 or 1:02:03
    #[arg(long, value_parser = quantities::position_ms)]
    time: Option<u64>,
    /// Use the automatic picture again
    #[arg(long)]
    automatic: bool,
}

pub(crate) async fn run(session: &Session, PosterCommand { id, choice }: PosterCommand) -> Result<(), Failure> {
    let video = match (choice.file, choice.time, choice.automatic) {
        (Some(file), ..) => {
            let media_type = match file.extension().and_then(|extension| extension.to_str()) {
                Some("png") => "image/png",
                Some("webp") => "image/webp",
                _ => "image/jpeg",
            };
            let picture = read(&file, POSTER_BYTES_MAX).await?;
            session.client.put_poster(id, media_type, picture.into()).await?
        }
        (None, Some(time_ms), _) => session.client.put_poster_at(id, PosterTime { time_ms }).await?,
        (None, None, _) => session.client.delete_poster(id).await?,
    };
    session.output.show(&video, |video| {
        let poster = video.playback.as_ref().and_then(|playback| playback.poster.as_deref());
        poster.map_or_default(|path| session.link(path))
    })
}
