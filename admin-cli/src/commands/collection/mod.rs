//! `tritonctl collection`.

mod collection_links;
mod collection_text;
mod loan_commands;
pub(super) mod statistics_commands;

use clap::{Args, Subcommand, ValueEnum};
use jiff::civil::Date;
use serde::Serialize;
use triton_api::{
    CollectionId, ProblemType, VideoId,
    rest::{
        collection::{Collection, CollectionOrder, CollectionPatch, CollectionQuery, NewCollection, NewPlaces},
        library::SELECTION_MAX,
        video::Video,
    },
};

use self::collection_links::LinkCommand;
use super::{
    audience_flags::{AudienceFlags, people},
    download_command::Target,
    video_edit_command::{NewTime, or_none},
};
use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, counted},
};

#[derive(Debug, Subcommand)]
pub(crate) enum CollectionCommand {
    /// List the collections
    List {
        /// Search for these words in titles
        #[arg(short, long, value_name = "WORDS")]
        query: Option<String>,
        /// List only collections that you own or edit
        #[arg(long)]
        mine: bool,
        /// List only collections that are due, or were due within the last 7 days
        #[arg(long)]
        due: bool,
        /// List only archived collections
        #[arg(long)]
        archived: bool,
        /// Show all pages instead of only the first
        #[arg(long)]
        all: bool,
    },
    /// Show a collection and its videos
    Show(Chosen),
    /// Create a collection. It is private unless you say otherwise
    Create {
        /// The title
        title: String,
        #[command(flatten)]
        details: Details,
    },
    /// Change a collection, its audience or its editors
    Edit {
        #[command(flatten)]
        collection: Chosen,
        /// The title
        #[arg(long)]
        title: Option<String>,
        #[command(flatten)]
        details: Details,
        /// The user name of the new owner. The videos keep their owners
        #[arg(long, value_name = "NAME")]
        owner: Option<String>,
        /// With `on`, it records who watches its videos, and tells them. `off` deletes these records
        #[arg(long, value_parser = ["on", "off"], value_name = "STATE")]
        attendance: Option<String>,
        /// With `on`, its audience can write comments on all its videos
        #[arg(long, value_parser = ["on", "off"], value_name = "STATE")]
        comments: Option<String>,
        /// The time by which people should have watched, such as 2026-07-12 or "2026-07-12 14:30", or `none`
        #[arg(long, value_name = "TIME", value_parser = |text: &str| or_none(text, quantities::end_time))]
        due: Option<NewTime>,
        /// End the access of its audience and its links at this time, or `none`. A day alone means its end
        #[arg(long, value_name = "TIME", value_parser = |text: &str| or_none(text, quantities::end_time))]
        available_until: Option<NewTime>,
        /// The day on which its own videos go to the trash, except lent ones, and its attendance and comments are deleted, or `none`
        #[arg(long, value_name = "DAY", value_parser = NewDay::parse)]
        delete_on: Option<NewDay>,
    },
    /// Make a private collection to which the same videos are lent, in the same order
    Copy {
        #[command(flatten)]
        collection: Chosen,
        /// The title of the copy
        title: String,
        /// Let its audience download the videos, except those whose downloads are off
        #[arg(long)]
        allow_download: bool,
    },
    /// Take a collection out of its viewers' lists, and close its hand-in links. This deletes nothing and ends no access
    Archive(Chosen),
    /// Bring an archived collection back
    Unarchive(Chosen),
    /// Show the views and the time watched of its videos
    Statistics(Chosen),
    /// List who has watched its videos
    Attendance {
        #[command(flatten)]
        collection: Chosen,
        /// Also list the people of the audience who have not begun
        #[arg(long)]
        everybody: bool,
    },
    /// Show which of its videos you have finished, if it records who has watched
    Progress(Chosen),
    /// Delete a collection and end its links. Its videos stay, with only their own audience
    Delete(Chosen),
    /// Add shortcuts, which grant nothing, or lend videos. To move videos in, use `video edit --collection`
    Add {
        #[command(flatten)]
        selection: Selection,
        /// Put them before this video [default: at the end]
        #[arg(long, value_name = "VIDEO", value_parser = quantities::id::<VideoId>)]
        before: Option<VideoId>,
        /// Lend the videos, so that the audience and the guests of the collection can watch them. You must manage them
        #[arg(long)]
        lend: bool,
    },
    /// Give lent videos a later start in this collection
    Schedule {
        #[command(flatten)]
        selection: Selection,
        /// Keep them from its audience until this time, such as "2026-07-12 08:00", or `none`
        #[arg(long, value_name = "TIME", value_parser = |text: &str| or_none(text, quantities::start_time))]
        available_from: NewTime,
    },
    /// Let the audience of this collection download lent videos. You must manage them
    AllowDownload {
        #[command(flatten)]
        selection: Selection,
        /// End the permission instead
        #[arg(long)]
        off: bool,
    },
    /// Remove shortcuts and loans. To take videos out of their home, use `video edit --no-collection`
    Remove(Selection),
    /// Put videos of the collection in this order
    Order {
        #[command(flatten)]
        selection: Selection,
        /// Put them before this video [default: at the beginning]
        #[arg(long, value_name = "VIDEO", value_parser = quantities::id::<VideoId>)]
        before: Option<VideoId>,
    },
    #[command(flatten)]
    Link(LinkCommand),
    /// Download the videos as a ZIP file
    Download {
        #[command(flatten)]
        collection: Chosen,
        #[command(flatten)]
        target: Target,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Chosen {
    /// The collection
    #[arg(value_parser = quantities::id::<CollectionId>)]
    id: CollectionId,
}

#[derive(Debug, Args)]
pub(crate) struct Selection {
    #[command(flatten)]
    collection: Chosen,
    /// The videos
    #[arg(required = true, num_args = 1..=SELECTION_MAX, value_name = "VIDEO", value_parser = quantities::id::<VideoId>)]
    videos: Vec<VideoId>,
}

#[derive(Debug, Args)]
pub(crate) struct Details {
    /// The description
    #[arg(long)]
    description: Option<String>,
    #[command(flatten)]
    audience: AudienceFlags,
    /// A user name or `group:NAME` that can manage it and its videos. Repeat it for more. Replaces the earlier list
    #[arg(long, value_name = "NAME")]
    editor: Vec<String>,
    /// Empty the list of editors
    #[arg(long, conflicts_with = "editor")]
    no_editors: bool,
    /// The order of the videos
    #[arg(long, value_enum)]
    order: Option<OrderName>,
}

/// A day, or its removal.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NewDay(Option<Date>);

impl NewDay {
    fn parse(text: &str) -> Result<Self, String> {
        let day = (text != "none").then(|| Date::strptime("%F", text)).transpose();
        day.map(Self).map_err(|_| format!("`{text}` is neither a day such as 2026-07-12, nor `none`"))
    }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum OrderName {
    /// As you arrange them
    Manual,
    /// By title
    Title,
    /// The earliest recording first
    Date,
}

impl From<Details> for CollectionPatch {
    fn from(details: Details) -> Self {
        let order = details.order.map(|order| match order {
            OrderName::Manual => CollectionOrder::Manual,
            OrderName::Title => CollectionOrder::Title,
            OrderName::Date => CollectionOrder::Date,
        });
        Self {
            description: details.description,
            visibility: details.audience.visibility(),
            shared_with: details.audience.shared_with(),
            editors: people(&details.editor, details.no_editors),
            order,
            ..Self::default()
        }
    }
}

#[derive(Debug, Serialize)]
struct WithVideos {
    #[serde(flatten)]
    collection: Collection,
    videos: Vec<Video>,
}

pub(crate) async fn run(session: &Session, command: CollectionCommand) -> Result<(), Failure> {
    let client = &session.client;
    let show =
        |collection: Collection| session.output.show(&collection, |shown| collection_text::details(session, shown));
    match command {
        CollectionCommand::List { query, mine, due, archived, all } => {
            let archived = archived.then_some(true);
            let query = CollectionQuery { q: query, mine, due, archived, all: true, ..CollectionQuery::default() };
            list(session, query, all).await
        }
        CollectionCommand::Show(Chosen { id }) => show_with_videos(session, id).await,
        CollectionCommand::Create { title, details } => {
            let CollectionPatch { description, visibility, shared_with, editors, order, .. } = details.into();
            let new = NewCollection { title, description, visibility, shared_with, editors, order };
            show(client.create_collection(&new).await?)
        }
        CollectionCommand::Edit {
            collection,
            title,
            details,
            owner,
            attendance,
            comments,
            due,
            available_until,
            delete_on,
        } => {
            let takes_attendance = attendance.map(|state| state == "on");
            let due_at = due.map(|time| time.0);
            let (available_until, delete_on) = (available_until.map(|time| time.0), delete_on.map(|day| day.0));
            let patch = CollectionPatch {
                title,
                owner,
                takes_attendance,
                allow_comments: comments.map(|state| state == "on"),
                due_at,
                available_until,
                delete_on,
                ..details.into()
            };
            if patch == CollectionPatch::default() {
                return Err(Failure::Usage("Name a change. `tritonctl collection edit --help` lists them.".to_owned()));
            }
            show(client.edit_collection(collection.id, &patch).await?)
        }
        CollectionCommand::Copy { collection, title, allow_download } => {
            loan_commands::copy(session, collection.id, title, allow_download).await
        }
        CollectionCommand::Archive(Chosen { id }) => show(client.edit_collection(id, &archiving(true)).await?),
        CollectionCommand::Unarchive(Chosen { id }) => show(client.edit_collection(id, &archiving(false)).await?),
        CollectionCommand::Schedule { selection, available_from } => {
            loan_commands::schedule(session, selection, available_from).await
        }
        CollectionCommand::AllowDownload { selection, off } => {
            loan_commands::allow_download(session, selection, !off).await
        }
        CollectionCommand::Statistics(Chosen { id }) => statistics_commands::of_collection(session, id).await,
        CollectionCommand::Attendance { collection, everybody } => {
            statistics_commands::attendance(session, collection.id, everybody).await
        }
        CollectionCommand::Progress(Chosen { id }) => statistics_commands::progress(session, id).await,
        CollectionCommand::Delete(Chosen { id }) => {
            client.delete_collection(id).await?;
            session.output.note(&format!("Deleted {id}. Its videos stay, with only their own audience."));
            Ok(())
        }
        CollectionCommand::Add { selection: Selection { collection, videos }, before, lend } => {
            let hidden = client.place(collection.id, &NewPlaces { ids: videos, before, lend }).await?.hidden;
            if !hidden.is_empty() {
                let count = counted(hidden.len(), "shortcut");
                session
                    .output
                    .note(&format!("You will not see {count}, because unlisted videos only appear in their home."));
            }
            show_with_videos(session, collection.id).await
        }
        CollectionCommand::Remove(Selection { collection, videos }) => {
            for video in videos {
                client.remove_shortcut(collection.id, video).await?;
            }
            show_with_videos(session, collection.id).await
        }
        CollectionCommand::Order { selection, before } => order(session, selection, before).await,
        CollectionCommand::Link(command) => collection_links::run(session, command).await,
        CollectionCommand::Download { collection, target } => {
            target.save(session, client.download_collection(collection.id, target.quality).await?).await
        }
    }
}

fn archiving(archived: bool) -> CollectionPatch {
    CollectionPatch { archived: Some(archived), ..CollectionPatch::default() }
}

async fn list(session: &Session, mut query: CollectionQuery, all: bool) -> Result<(), Failure> {
    let first = match session.client.collections(&query).await {
        Err(error) if matches!(error.problem_type(), Some(ProblemType::Unauthorized | ProblemType::Forbidden)) => {
            query.all = false;
            session.client.collections(&query).await?
        }
        page => page?,
    };
    let next = async |cursor| {
        query.cursor = Some(cursor);
        session.client.collections(&query).await
    };
    session.output.show_pages(first, all, next, collection_text::list).await
}

async fn show_with_videos(session: &Session, id: CollectionId) -> Result<(), Failure> {
    let (collection, videos) = (session.client.collection(id).await?, session.client.collection_videos(id).await?);
    session.output.show(&WithVideos { collection, videos }, |WithVideos { collection, videos }| {
        format!("{}\n\n{}", collection_text::details(session, collection), collection_text::videos(id, videos))
    })
}

async fn order(session: &Session, selection: Selection, before: Option<VideoId>) -> Result<(), Failure> {
    let (id, ids) = (selection.collection.id, selection.videos);
    if session.client.collection(id).await?.order != CollectionOrder::Manual {
        let hint = format!("This collection sorts itself. Run `tritonctl collection edit {id} --order manual` first.");
        return Err(Failure::Failed(hint));
    }
    let members: Vec<VideoId> = session.client.collection_videos(id).await?.iter().map(|video| video.id).collect();
    // The server would add it as a shortcut.
    if let Some(stranger) = ids.iter().find(|video| !members.contains(video)) {
        return Err(Failure::NotFound(format!("The video {stranger} is not in this collection.")));
    }
    let before = before.or_else(|| members.into_iter().find(|video| !ids.contains(video)));
    session.client.place(id, &NewPlaces { ids, before, lend: false }).await?;
    show_with_videos(session, id).await
}
