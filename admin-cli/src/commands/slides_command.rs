//! `tritonctl slides`.

use std::time::Duration;

use clap::{ArgGroup, Subcommand};
use triton_api::{
    VideoId,
    rest::{
        slides::{Slides, SlidesState},
        video::{Video, VideoPatch, VideoState},
    },
};
use triton_client::ClientError;

use super::transcribe_command::change_all;
use crate::{
    connection::Session,
    failure::Failure,
    processing,
    quantities::{self, clock, counted, percent},
    retry_budget::RetryBudget,
    table,
};

const POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Debug, Subcommand)]
pub(crate) enum SlidesCommand {
    /// List the slides of a video, with their times and their text
    List {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// Read the slides of existing videos. New uploads are read automatically, and go first
    #[command(group(ArgGroup::new("videos").required(true).args(["id", "all"])))]
    Read {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: Option<VideoId>,
        /// All videos that you manage and that have not been read completely
        #[arg(long)]
        all: bool,
        /// Show the progress, and return when the work has ended
        #[arg(long)]
        wait: bool,
    },
    /// Hide the slides of a video from its page and from the search
    Hide {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// Show hidden slides again
    Show {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
}

pub(crate) async fn run(session: &Session, command: SlidesCommand) -> Result<(), Failure> {
    match command {
        SlidesCommand::List { id } => session.output.show(&session.client.slides(id).await?, render),
        SlidesCommand::Read { id: Some(id), all: false, wait } => {
            let queued = session.client.read_slides(id).await?;
            let slides = if wait { follow(session, id, "reading").await? } else { queued };
            session.output.show(&slides, render)?;
            check_failures(usize::from(slides.state == SlidesState::Failed))
        }
        SlidesCommand::Read { wait, .. } => read_all(session, wait).await,
        SlidesCommand::Hide { id } => set_hidden(session, id, true).await,
        SlidesCommand::Show { id } => set_hidden(session, id, false).await,
    }
}

async fn set_hidden(session: &Session, id: VideoId, is_hidden: bool) -> Result<(), Failure> {
    let patch = VideoPatch { slides_hidden: Some(is_hidden), ..VideoPatch::default() };
    let video = session.client.edit(id, &patch, None).await?.value;
    session.output.show(&video, |_| format!("The slides of {id} are {}.", if is_hidden { "hidden" } else { "shown" }))
}

async fn read_all(session: &Session, wait: bool) -> Result<(), Failure> {
    let mut open = Vec::new();
    let start = async |&Video { id, .. }: &Video| {
        let state = session.client.slides(id).await?.state;
        let is_unread = matches!(state, SlidesState::Unread | SlidesState::Failed);
        if is_unread {
            session.client.read_slides(id).await?;
        }
        open.extend((wait && state != SlidesState::Done).then_some(id));
        Ok::<_, ClientError>(is_unread)
    };
    change_all(session, "Started", "reading", |video: &Video| video.state == VideoState::Ready, start).await?;
    let mut failed = 0;
    for (done, id) in open.iter().enumerate() {
        match follow(session, *id, &format!("video {} of {}", done + 1, open.len())).await {
            Ok(slides) => failed += usize::from(slides.state == SlidesState::Failed),
            // Somebody has deleted it meanwhile.
            Err(Failure::NotFound(_)) => {}
            Err(failure) => return Err(failure),
        }
    }
    check_failures(failed)
}

/// Waits until the reading has ended.
async fn follow(session: &Session, id: VideoId, message: &str) -> Result<Slides, Failure> {
    let (bar, mut retries) = (processing::bar(), RetryBudget::default());
    loop {
        match session.client.slides(id).await {
            Ok(Slides { state: SlidesState::Unread, .. }) => {
                if !retries.may_wait() {
                    return Err(Failure::Failed("No worker reads the slides. Run `tritonctl doctor`.".to_owned()));
                }
            }
            Ok(Slides { state: SlidesState::Reading, progress, .. }) => {
                retries.reset();
                processing::advance(&bar, progress, message.to_owned());
            }
            Ok(slides) => {
                bar.finish_and_clear();
                return Ok(slides);
            }
            Err(error) => retries.spend(error)?,
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn check_failures(videos: usize) -> Result<(), Failure> {
    if videos == 0 {
        return Ok(());
    }
    let videos = counted(videos, "video");
    Err(Failure::Failed(format!("{videos} could not be read completely. The server's log has the cause.")))
}

fn render(slides: &Slides) -> String {
    let mut rows = table::with_headings(&[">TIME", "TEXT"]);
    for slide in &slides.items {
        table::add(&mut rows, [clock(slide.start_ms), slide.text.replace('\n', " / ")]);
    }
    let state = match slides.state {
        SlidesState::Done => return table::render(&rows, "The video has no slides, or they are hidden."),
        SlidesState::Unread => "The video has not been read. `tritonctl slides read` does that.".to_owned(),
        SlidesState::Reading => format!("The slides are being read: {}.", percent(slides.progress)),
        SlidesState::Failed => "A part of the video could not be read.".to_owned(),
    };
    if slides.items.is_empty() { state } else { format!("{}\n{state}", table::render(&rows, "")) }
}
