//! `tritonctl video`.

use clap::{Subcommand, ValueEnum};
use jiff::Timestamp;
use triton_api::{
    CollectionId, Page, ProblemType, VideoId,
    rest::{
        caption::CaptionFilter,
        editing::SoundChoice,
        file_notice::kind,
        loan::Loan,
        video::{Video, VideoQuery, VideoSort, Visibility},
    },
};

use super::{
    audience_flags::{names, who_can_watch},
    captions_command::{self, CaptionsCommand},
    collection::statistics_commands,
    download_command::{self, DownloadCommand},
    editing::{
        cut_command::{self, CutCommand},
        file_commands::{self, FilesCommand, ReplaceCommand},
    },
    link_flags::LinkFlags,
    poster_command::{self, PosterCommand},
    timeline_command,
    transcribe_command::{self, TranscribeCommand},
    upload_command::{self, UploadCommand},
    video_edit_command::{self, DOWNLOAD_STATES, EditCommand, download_patch},
};
use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, bytes, clock, percent},
    table::{self, enum_name, fields},
};

#[derive(Debug, Subcommand)]
pub(crate) enum VideoCommand {
    /// List the videos
    List {
        /// Search for these words in titles, descriptions and tags
        #[arg(short, long, value_name = "WORDS")]
        query: Option<String>,
        /// List only videos with this tag
        #[arg(long)]
        tag: Option<String>,
        /// List only your own videos
        #[arg(long)]
        mine: bool,
        /// List only videos without captions, or those that have only automatic ones
        #[arg(long, value_enum)]
        captions: Option<Captions>,
        /// Sort order
        #[arg(long, value_enum, default_value_t)]
        sort: Sort,
        /// Entries per page, 1 to 100
        #[arg(long, default_value_t = 24, value_parser = clap::value_parser!(u32).range(1..=100))]
        limit: u32,
        /// Show all pages instead of only the first
        #[arg(long)]
        all: bool,
        /// List deleted videos that can be restored
        #[arg(long)]
        deleted: bool,
    },
    /// Show one video
    Show {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// Upload files and wait until they can be played in every quality
    Upload(UploadCommand),
    /// Change the audience, collection, tags, owner, title or dates of one video or of many
    Edit(Box<EditCommand>),
    /// Remove parts of a video, or undo that. The original never changes
    Cut(CutCommand),
    /// Upload another file for a video, which keeps its address
    Replace(ReplaceCommand),
    /// List the current and the former files of a video, and bring one back
    Files(FilesCommand),
    /// Download videos
    Download(DownloadCommand),
    /// Show the views, the time watched, and where people leave or watch again
    Statistics {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// Undo the loudness normalisation and the channel repair of the audio, or bring them back
    Sound {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// The sound that viewers get
        #[arg(value_parser = ["recorded", "mended"])]
        sound: String,
    },
    /// Show why a video takes its time: its waits, its machines and its errors
    Timeline {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// Order all qualities of a video whose encoding waits for viewers
    Encode {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// Process a failed video again
    Retry {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
    /// List, add and delete captions and audio descriptions
    #[command(subcommand)]
    Captions(CaptionsCommand),
    /// Create captions from the speech in a video
    Transcribe(TranscribeCommand),
    /// Choose the picture that people see before they play a video
    Poster(PosterCommand),
    /// Choose what viewers can download
    Downloads {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// `on` gives viewers an MP4 file, and `original` also the uploaded file, with all that it contains
        #[arg(value_parser = DOWNLOAD_STATES)]
        state: String,
    },
    /// Create a link with which people without an account can watch a video
    Share {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        #[command(flatten)]
        link: LinkFlags,
    },
    /// Take a video back from a collection to which it is lent
    EndLoan {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// The collection. `video show` lists them
        #[arg(value_parser = quantities::id::<CollectionId>)]
        collection: CollectionId,
    },
    /// Delete a video. It can be restored for 30 days
    Delete {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
        /// Delete it permanently, and free its space now
        #[arg(long)]
        now: bool,
    },
    /// Restore a deleted video
    Restore {
        /// The video
        #[arg(value_parser = quantities::id::<VideoId>)]
        id: VideoId,
    },
}

#[derive(Debug, Clone, Copy, Default, ValueEnum)]
pub(crate) enum Sort {
    #[default]
    Newest,
    Oldest,
    Title,
    /// The latest recording first
    Recorded,
    Largest,
}

impl From<Sort> for VideoSort {
    fn from(sort: Sort) -> Self {
        match sort {
            Sort::Newest => Self::Newest,
            Sort::Oldest => Self::Oldest,
            Sort::Title => Self::Title,
            Sort::Recorded => Self::Recorded,
            Sort::Largest => Self::Largest,
        }
    }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum Captions {
    None,
    Automatic,
}

impl From<Captions> for CaptionFilter {
    fn from(captions: Captions) -> Self {
        match captions {
            Captions::None => Self::None,
            Captions::Automatic => Self::Automatic,
        }
    }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum VisibilityName {
    /// Everybody, and the video is in the list
    Public,
    /// Everybody who has its address
    Unlisted,
    /// Everybody who is signed in
    Internal,
    /// You, administrators, and people with whom you share it
    Private,
}

impl From<VisibilityName> for Visibility {
    fn from(visibility: VisibilityName) -> Self {
        match visibility {
            VisibilityName::Public => Self::Public,
            VisibilityName::Unlisted => Self::Unlisted,
            VisibilityName::Internal => Self::Internal,
            VisibilityName::Private => Self::Private,
        }
    }
}

pub(crate) async fn run(session: &Session, command: VideoCommand) -> Result<(), Failure> {
    match command {
        VideoCommand::List { query, tag, mine, captions, sort, limit, all, deleted } => {
            let sort = Some(sort.into());
            let query = VideoQuery {
                q: query,
                tag,
                mine,
                captions: captions.map(Into::into),
                limit: Some(limit),
                sort,
                all: true,
                deleted,
                ..VideoQuery::default()
            };
            list(session, query, all).await
        }
        VideoCommand::Show { id } => {
            let video = session.client.video(id).await?;
            session.output.show(&video, |video| render(session, video))
        }
        VideoCommand::Upload(command) => upload_command::run(session, command).await,
        VideoCommand::Edit(command) => video_edit_command::run(session, *command).await,
        VideoCommand::Cut(command) => cut_command::run(session, command).await,
        VideoCommand::Replace(command) => file_commands::replace(session, command).await,
        VideoCommand::Files(command) => file_commands::files(session, command).await,
        VideoCommand::Download(command) => download_command::run(session, command).await,
        VideoCommand::Statistics { id } => statistics_commands::of_video(session, id).await,
        VideoCommand::Sound { id, sound } => {
            let video = session.client.choose_sound(id, SoundChoice { mended: sound == "mended" }).await?;
            session.output.show(&video, |video| render(session, video))
        }
        VideoCommand::Timeline { id } => timeline_command::run(session, id).await,
        VideoCommand::Encode { id } => {
            let video = session.client.encode(id).await?;
            session.output.show(&video, |video| render(session, video))
        }
        VideoCommand::Retry { id } => {
            let video = session.client.retry(id).await?;
            session.output.show(&video, |video| render(session, video))
        }
        VideoCommand::Captions(command) => captions_command::run(session, command).await,
        VideoCommand::Transcribe(command) => transcribe_command::run(session, command).await,
        VideoCommand::Poster(command) => poster_command::run(session, command).await,
        VideoCommand::Downloads { id, state } => {
            let video = session.client.edit(id, &download_patch(&state), None).await?.value;
            session.output.show(&video, |video| render(session, video))
        }
        VideoCommand::Share { id, link } => {
            let link = session.client.share(id, &link.into_link()?).await?;
            if link.download && session.client.video(id).await.is_ok_and(|video| !video.allow_download) {
                let hint =
                    format!("Guests cannot download this video until you run `tritonctl video downloads {id} on`.");
                session.output.note(&hint);
            }
            session.output.show(&link, |link| link.url.clone())
        }
        VideoCommand::EndLoan { id, collection } => {
            session.client.end_loan(id, collection).await?;
            session.output.note(&format!("{id} is not lent to {collection} any more."));
            Ok(())
        }
        VideoCommand::Delete { id, now: true } => {
            session.client.delete_permanently(id).await?;
            session.output.note(&format!("Deleted {id} permanently."));
            Ok(())
        }
        VideoCommand::Delete { id, now: false } => {
            session.client.delete(id).await?;
            session
                .output
                .note(&format!("Deleted {id}. `tritonctl video restore {id}` brings it back within 30 days."));
            Ok(())
        }
        VideoCommand::Restore { id } => {
            let video = session.client.restore(id).await?;
            session.output.show(&video, |video| render(session, video))
        }
    }
}

/// Changes the query to public videos if the caller may not list the others.
pub(super) async fn first_page(session: &Session, query: &mut VideoQuery) -> Result<Page<Video>, Failure> {
    match session.client.videos(query).await {
        Err(error) if error.problem_type() == Some(ProblemType::Unauthorized) => {
            session.output.note(
                "Only public videos are listed. To list all, sign in with `tritonctl login NAME`, or set \
                 TRITON_CLUSTER_SECRET_FILE to a file with the cluster secret.",
            );
            query.all = false;
            Ok(session.client.videos(query).await?)
        }
        page => Ok(page?),
    }
}

async fn list(session: &Session, mut query: VideoQuery, all: bool) -> Result<(), Failure> {
    let first = first_page(session, &mut query).await?;
    let next = async |cursor| {
        query.cursor = Some(cursor);
        session.client.videos(&query).await
    };
    session.output.show_pages(first, all, next, |page| render_list(&page.items)).await
}

/// A heading, and the cell of a video below it.
type Column = (&'static str, fn(&Video) -> String);

/// Columns that only appear if a video has a value for them.
const OPTIONAL_COLUMNS: [Column; 4] = [
    ("RECORDED", |video| video.recorded_at.map_or_default(|time| time.strftime("%F").to_string())),
    ("~COLLECTION", |video| video.home.as_ref().and_then(|home| home.title.clone()).unwrap_or_default()),
    ("~TAGS", |video| video.tags.join(", ")),
    ("~AUDIENCE", |video| who_can_watch(video.audience.as_ref())),
];

pub(crate) fn render_list(videos: &[Video]) -> String {
    let is_used = |(_, cell): &&Column| videos.iter().any(|video| !cell(video).is_empty());
    let optional: Vec<&Column> = OPTIONAL_COLUMNS.iter().filter(is_used).collect();
    let mut headings = vec!["ID", "~TITLE", "STATE", ">LENGTH", ">SIZE", "QUALITY", "CREATED"];
    headings.extend(optional.iter().map(|(heading, _)| heading));
    let mut rows = table::with_headings(&headings);
    for video in videos {
        let cells = [
            video.id.to_string(),
            video.title.clone(),
            state(video),
            video.duration_ms.map_or_default(clock),
            bytes(video.original_bytes),
            best_quality(video),
            video.created_at.strftime("%F %R").to_string(),
        ];
        table::add(&mut rows, cells.into_iter().chain(optional.iter().map(|(_, cell)| cell(video))));
    }
    table::render(&rows, "No videos.")
}

/// The sender of a handed-in video, and its release.
pub(crate) fn hand_in(video: &Video) -> String {
    let Some(hand_in) = &video.hand_in else { return String::new() };
    let sender = hand_in.from.as_deref().unwrap_or("somebody");
    let assignment = hand_in.assignment.as_ref().map_or_default(|name| format!(" for {name}"));
    format!("by {sender}{assignment}, {}", if hand_in.released { "released" } else { "not released" })
}

fn home(video: &Video) -> String {
    let title = video.home.as_ref().and_then(|home| home.title.as_ref());
    title.zip(video.collection).map_or_default(|(title, id)| format!("{title} ({id})"))
}

fn loan(Loan { collection, title, lent_by, available_from, allow_download, needs_launch }: &Loan) -> String {
    let lender = lent_by.as_ref().map_or_default(|name| format!(" by {name}"));
    let start = available_from.map_or_default(|time| format!(", from {}", quantities::utc(time)));
    let download = if *allow_download { ", with downloads" } else { "" };
    let launch = if *needs_launch { ", after a launch of its link" } else { "" };
    format!("{title} ({collection}){lender}{start}{download}{launch}")
}

pub(crate) fn state(video: &Video) -> String {
    let done = video.progress > 0.0 && video.progress < 1.0;
    if done { format!("{} {}", enum_name(&video.state), percent(video.progress)) } else { enum_name(&video.state) }
}

/// All details of a video.
pub(crate) fn render(session: &Session, video: &Video) -> String {
    let size = video.width.zip(video.height).map(|(width, height)| format!("{width}x{height}"));
    let playback = |path: fn(&triton_api::rest::video::Playback) -> &str| {
        video.playback.as_ref().map_or_default(|playback| session.link(path(playback)))
    };
    let renditions: Vec<String> = video
        .renditions
        .iter()
        .map(|rendition| format!("{} ({} kb/s)", rendition.name, rendition.bitrate_bps / 1000))
        .collect();
    let missing = video.missing_qualities.map(|missing| {
        if missing.ordered {
            "are being encoded"
        } else {
            "follow when people watch it, or after `tritonctl video encode`"
        }
    });
    // Only the original has the location.
    let notices = video.notices.iter().filter(|notice| video.allow_download || notice.kind != kind::LOCATION);
    let time = |time: Option<Timestamp>| time.map_or_default(quantities::utc);
    // Viewers only learn of the loan through which they watch.
    let loans = if video.loans.is_empty() { video.loan.as_slice() } else { &video.loans };
    fields(&[
        ("Id", video.id.to_string()),
        ("Title", video.title.clone()),
        ("Description", video.description.lines().collect::<Vec<_>>().join(" / ")),
        ("State", state(video)),
        ("Reason", video.reason.clone().unwrap_or_default()),
        ("Length", video.duration_ms.map_or_default(clock)),
        ("Kept parts", video.cuts.as_ref().map_or_default(cut_command::describe)),
        ("Resolution", size.unwrap_or_default()),
        ("Original", bytes(video.original_bytes)),
        ("New file", video.files.as_ref().and_then(|files| files.replacement.clone()).unwrap_or_default()),
        ("Qualities", renditions.join(", ")),
        ("Others", missing.unwrap_or_default().to_owned()),
        ("Transcript", video.transcription.as_ref().map_or_default(transcribe_command::describe)),
        ("Audience", who_can_watch(video.audience.as_ref())),
        ("Visibility", enum_name(&video.visibility)),
        ("Shared with", names(video.shared_with.as_ref())),
        ("Collection", home(video)),
        ("Lent to", loans.iter().map(loan).collect::<Vec<_>>().join("; ")),
        ("Available", time(video.available_from)),
        ("Ends", time(video.available_until)),
        ("Handed in", hand_in(video)),
        ("Tags", video.tags.join(", ")),
        ("Comments", if video.allow_comments { "on".to_owned() } else { String::new() }),
        ("Downloads", download_state(video).to_owned()),
        ("Ready in", video.ready_in_minutes.map_or_default(|minutes| format!("about {minutes} min"))),
        ("Notices", notices.map(|notice| notice.message.as_str()).collect::<Vec<_>>().join(" ")),
        ("Owner", video.owner.clone().unwrap_or_default()),
        ("Recorded", time(video.recorded_at)),
        ("Created", time(Some(video.created_at))),
        ("DASH", playback(|playback| &playback.dash)),
        ("HLS", playback(|playback| &playback.hls)),
    ])
}

fn download_state(video: &Video) -> &'static str {
    match (video.allow_download, video.offer_original) {
        (false, _) => "off",
        (true, false) => "",
        (true, true) => "with the original",
    }
}

fn best_quality(video: &Video) -> String {
    if video.missing_qualities.is_some_and(|missing| missing.on_request) {
        return "on request".to_owned();
    }
    video.renditions.first().map_or_default(|rendition| rendition.name.clone())
}
