//! `tritonctl video edit`: the same change for one video or for many.

use std::io::{IsTerminal as _, stdin};

use clap::Args;
use console::Term;
use jiff::Timestamp;
use triton_api::{
    CollectionId, VideoId,
    rest::{
        library::{ChangedVideos, SELECTION_MAX, SelectionPatch},
        video::{SharedWith, VideoPatch, Visibility},
    },
};

use super::{audience_flags::AudienceFlags, video_command};
use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, counted},
};

pub(super) const DOWNLOAD_STATES: [&str; 3] = ["on", "off", "original"];

#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(crate) struct EditCommand {
    /// The videos. If one of them cannot be changed, none is
    #[arg(required = true, num_args = 1..=SELECTION_MAX, value_name = "ID", value_parser = quantities::id::<VideoId>)]
    ids: Vec<VideoId>,
    /// The title of a single video
    #[arg(long)]
    title: Option<String>,
    /// The description
    #[arg(long)]
    description: Option<String>,
    #[command(flatten)]
    audience: AudienceFlags,
    /// Move the videos to the end of this collection, whose audience can then watch them
    #[arg(long, value_name = "ID", value_parser = quantities::id::<CollectionId>)]
    collection: Option<CollectionId>,
    /// Take the videos out of their collection
    #[arg(long, conflicts_with = "collection")]
    no_collection: bool,
    /// Make the videos private that more people could watch than the collection [default: ask]
    #[arg(long, requires = "collection")]
    make_private: bool,
    /// Leave the audience of such videos as it is, without asking
    #[arg(long, requires = "collection", conflicts_with = "make_private")]
    keep_audience: bool,
    /// Add a tag. Repeat it for more
    #[arg(long, visible_alias = "add-tag")]
    tag: Vec<String>,
    /// Remove a tag. Repeat it for more
    #[arg(long, value_name = "TAG")]
    remove_tag: Vec<String>,
    /// Remove all tags, except for those of --tag
    #[arg(long)]
    clear_tags: bool,
    /// The user name of the new owner
    #[arg(long, value_name = "NAME")]
    owner: Option<String>,
    /// The time of the recording, such as 2026-07-12 or "2026-07-12 14:30", or `none`
    #[arg(long, value_name = "TIME", value_parser = |text: &str| or_none(text, quantities::recording_time))]
    recorded_at: Option<NewTime>,
    /// Keep the videos from their audience until this time, or `none`
    #[arg(long, value_name = "TIME", value_parser = |text: &str| or_none(text, quantities::start_time))]
    available_from: Option<NewTime>,
    /// End the access of their audience, their loans and their links at this time, or `none`. A day alone means its end
    #[arg(long, value_name = "TIME", value_parser = |text: &str| or_none(text, quantities::end_time))]
    available_until: Option<NewTime>,
    /// `on` lets viewers download an MP4 file, and `original` also the uploaded file, with all that it contains
    #[arg(long, value_parser = DOWNLOAD_STATES, value_name = "STATE")]
    downloads: Option<String>,
    /// With `on`, all audiences of the videos can write comments, each in its own discussion
    #[arg(long, value_parser = ["on", "off"], value_name = "STATE")]
    comments: Option<String>,
    /// Release recorded, handed-in or recovered videos to their audience
    #[arg(long)]
    release: bool,
    /// Take the release of recorded or handed-in videos back
    #[arg(long, conflicts_with = "release")]
    withhold: bool,
}

/// A time, or its removal.
#[derive(Debug, Clone, Copy)]
pub(crate) struct NewTime(pub(super) Option<Timestamp>);

pub(super) fn or_none(text: &str, parse: fn(&str) -> Result<Timestamp, String>) -> Result<NewTime, String> {
    (text != "none").then(|| parse(text)).transpose().map(NewTime)
}

/// The change for one of [`DOWNLOAD_STATES`].
pub(super) fn download_patch(state: &str) -> VideoPatch {
    VideoPatch {
        allow_download: Some(state != "off"),
        offer_original: Some(state == "original"),
        ..VideoPatch::default()
    }
}

impl EditCommand {
    fn patch(&self) -> VideoPatch {
        let unless_empty = |tags: &Vec<String>| (!tags.is_empty() && !self.clear_tags).then(|| tags.clone());
        VideoPatch {
            title: self.title.clone(),
            description: self.description.clone(),
            visibility: self.audience.visibility(),
            shared_with: self.audience.shared_with(),
            collection: (self.no_collection || self.collection.is_some()).then_some(self.collection),
            tags: self.clear_tags.then(|| self.tag.clone()),
            add_tags: unless_empty(&self.tag),
            remove_tags: unless_empty(&self.remove_tag),
            owner: self.owner.clone(),
            recorded_at: self.recorded_at.map(|time| time.0),
            available_from: self.available_from.map(|time| time.0),
            available_until: self.available_until.map(|time| time.0),
            allow_comments: self.comments.as_ref().map(|state| state == "on"),
            released: (self.release || self.withhold).then_some(self.release),
            ..self.downloads.as_deref().map_or_default(download_patch)
        }
    }
}

pub(crate) async fn run(session: &Session, command: EditCommand) -> Result<(), Failure> {
    let set = command.patch();
    if set == VideoPatch::default() {
        return Err(Failure::Usage("Name a change. `tritonctl video edit --help` lists them.".to_owned()));
    }
    if set.title.is_some() && command.ids.len() > 1 {
        return Err(Failure::Usage("--title works with a single video.".to_owned()));
    }
    let mut changed =
        session.client.edit_videos(&SelectionPatch { ids: command.ids, set, if_match: None, dry_run: false }).await?;
    if !changed.more_visible.is_empty() {
        let count = counted(changed.more_visible.len(), "video");
        let finding = format!("{count} can be watched by more people than the collection.");
        if command.make_private || (!command.keep_audience && is_confirmed(session, &finding)?) {
            make_private(session, &mut changed).await?;
            session.output.note(&format!("Made {count} private, so that the collection decides."));
        } else {
            session.output.note(&format!(
                "Moved. {finding} To let the collection decide, repeat the command with --make-private."
            ));
        }
    }
    session.output.show(&changed, |changed| match changed.items.as_slice() {
        [video] => video_command::render(session, video),
        videos => video_command::render_list(videos),
    })
}

/// Asks only if a person is there to answer.
fn is_confirmed(session: &Session, finding: &str) -> Result<bool, Failure> {
    let terminal = Term::stderr();
    if session.output.is_json() || !terminal.is_term() || !stdin().is_terminal() {
        return Ok(false);
    }
    terminal.write_str(&format!("{finding} Make them private? [Y/n] "))?;
    Ok(matches!(terminal.read_line()?.trim().to_lowercase().as_str(), "" | "y" | "yes"))
}

async fn make_private(session: &Session, changed: &mut ChangedVideos) -> Result<(), Failure> {
    let (visibility, shared_with) = (Some(Visibility::Private), Some(SharedWith::default()));
    let set = VideoPatch { visibility, shared_with, ..VideoPatch::default() };
    let patch = SelectionPatch { ids: std::mem::take(&mut changed.more_visible), set, if_match: None, dry_run: false };
    for private in session.client.edit_videos(&patch).await?.items {
        if let Some(video) = changed.items.iter_mut().find(|video| video.id == private.id) {
            *video = private;
        }
    }
    Ok(())
}
