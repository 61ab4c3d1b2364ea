//! The videos and playlists that an import has found, whatever their format.

use std::fmt::Display;

use jiff::Timestamp;
use serde::Serialize;
use triton_api::{
    Language,
    rest::{
        caption::CaptionQuery,
        library::{TAG_CHARS_MAX, TAGS_MAX},
        video::{DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX, Visibility},
    },
};

use super::files::SourceFile;
use crate::quantities::{clock, counted};

#[derive(Debug, Default)]
pub struct Plan {
    pub videos: Vec<PlannedVideo>,
    pub playlists: Vec<Playlist>,
    pub listings: Vec<Listing>,
}

/// A video as an export lists it, with or without its file.
#[derive(Debug)]
pub struct Listing {
    /// Empty if it is unknown.
    pub(super) id: String,
    /// The title, or the name of the file without its extension.
    pub(super) name: String,
    pub(super) duration_ms: Option<u64>,
    pub(super) visibility: Visibility,
}

/// The widest visibility that adds no viewer to either of these. "Unlisted" and "internal" do not include each other.
pub(super) fn narrower(a: Visibility, b: Visibility) -> Visibility {
    match (a, b) {
        (Visibility::Public, other) | (other, Visibility::Public) => other,
        _ if a == b => a,
        _ => Visibility::Private,
    }
}

impl Plan {
    /// Adds a video, and returns its index.
    pub(super) fn add(&mut self, video: PlannedVideo) -> usize {
        self.videos.push(video);
        self.videos.len() - 1
    }
}

#[derive(Debug)]
pub struct PlannedVideo {
    pub file: SourceFile,
    /// The other files of the same recording, which are not uploaded.
    pub twins: Vec<SourceFile>,
    pub title: String,
    pub description: String,
    pub visibility: Visibility,
    /// Without it, the server takes the time from the file or its name.
    pub recorded_at: Option<Timestamp>,
    /// The year or month, such as `2019` or `2019-07`, if `recorded_at` only stands for that.
    pub recorded_in: Option<String>,
    /// The id of its listing. `None` if no export describes it.
    pub listed_as: Option<String>,
    pub tags: Vec<String>,
    pub captions: Vec<PlannedCaption>,
    pub downloads_off: bool,
}

impl PlannedVideo {
    /// A private video that is named after its file.
    pub fn of(file: SourceFile) -> Self {
        Self {
            title: file.stem().to_owned(),
            file,
            twins: Vec::new(),
            description: String::new(),
            visibility: Visibility::Private,
            recorded_at: None,
            recorded_in: None,
            listed_as: None,
            tags: Vec::new(),
            captions: Vec::new(),
            downloads_off: false,
        }
    }

    pub(super) fn files(&self) -> impl Iterator<Item = &SourceFile> {
        std::iter::once(&self.file).chain(&self.twins)
    }

    /// `cause` is a sentence without its full stop.
    pub(super) fn make_private(&mut self, cause: &str, remarks: &mut Remarks) {
        self.visibility = Visibility::Private;
        remarks.note(&self.file, format!("{cause}, so it is private."));
    }

    /// An empty title leaves the present one.
    pub(super) fn set_title(&mut self, title: &str) {
        if !title.trim().is_empty() {
            title.clone_into(&mut self.title);
        }
    }

    /// Lists chapters in the description, where the server looks for them. Each has its start in milliseconds.
    pub(super) fn add_chapters(&mut self, chapters: &[(u64, String)]) {
        let is_listed = chapters.iter().all(|(_, title)| self.description.contains(title.as_str()));
        if chapters.is_empty() || (is_listed && self.description.contains("0:00")) {
            return;
        }
        // The server only recognises a list that begins at 0:00.
        let start = chapters.first().filter(|(start_ms, _)| *start_ms >= 500).map(|_| format!("0:00 {}", self.title));
        let lines = chapters.iter().map(|(start_ms, title)| format!("{} {title}", clock(*start_ms)));
        let lines: Vec<String> = start.into_iter().chain(lines).collect();
        format!("{}\n\n{}", self.description, lines.join("\n")).trim().clone_into(&mut self.description);
    }

    /// Shortens everything that the server would refuse.
    pub(super) fn fit_limits(&mut self, remarks: &mut Remarks) {
        let is_cut = [
            cut(&mut self.title, TITLE_CHARS_MAX),
            cut(&mut self.description, DESCRIPTION_CHARS_MAX),
            self.tags.len() > TAGS_MAX,
            self.tags.iter().any(|tag| tag.chars().count() > TAG_CHARS_MAX),
        ];
        self.tags.retain(|tag| !tag.trim().is_empty() && tag.chars().count() <= TAG_CHARS_MAX);
        self.tags.truncate(TAGS_MAX);
        if is_cut.contains(&true) {
            remarks.note(&self.file, "The title, the description or the tags were too long, and were shortened.");
        }
    }
}

/// Shortens a text. Returns true if it was too long.
pub(super) fn cut(text: &mut String, chars_max: usize) -> bool {
    let end = text.char_indices().nth(chars_max).map(|(end, _)| end);
    text.truncate(end.unwrap_or(text.len()));
    end.is_some()
}

/// A video has one track per language tag. With this ending, captions for the deaf do not replace the main track,
/// which may also be inside of the video's file.
pub(super) const SDH_ENDING: &str = "-x-sdh";

#[derive(Debug)]
pub struct PlannedCaption {
    pub file: SourceFile,
    pub language: Language,
    pub(super) query: CaptionQuery,
}

/// A playlist or a folder, which becomes a collection.
#[derive(Debug, Clone)]
pub struct Playlist {
    /// Identifies it in later runs.
    pub(super) key: String,
    pub title: String,
    pub(super) description: String,
    pub visibility: Visibility,
    /// Indexes of the plan's videos, in order.
    pub videos: Vec<usize>,
}

impl Playlist {
    pub(super) fn private(key: String, title: String) -> Self {
        Self { key, title, description: String::new(), visibility: Visibility::Private, videos: Vec::new() }
    }
}

/// Everything that an import has not taken as it was.
#[derive(Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Remarks(pub Vec<Remark>);

#[derive(Debug, Serialize)]
pub struct Remark {
    /// A file, or the title of a video or playlist.
    pub source: String,
    pub reason: String,
    /// True if it was refused or has failed, and so fails the command.
    pub(super) is_error: bool,
}

impl Remarks {
    pub(super) fn note(&mut self, source: impl Display, reason: impl Display) {
        self.0.push(Remark { source: source.to_string(), reason: reason.to_string(), is_error: false });
    }

    pub(super) fn error(&mut self, source: impl Display, reason: impl Display) {
        self.0.push(Remark { source: source.to_string(), reason: reason.to_string(), is_error: true });
    }

    pub(super) fn unreadable(&mut self, source: impl Display, cause: impl Display) {
        self.error(source, format!("Cannot read it: {cause}."));
    }

    /// The privacy that a source states. If it is not known, the video is private.
    pub(super) fn privacy(&mut self, source: impl Display, stated: Option<Visibility>) -> Visibility {
        if stated.is_none() {
            self.note(source, "Its privacy is not known, so it is private.");
        }
        stated.unwrap_or(Visibility::Private)
    }

    pub(super) fn missing_in_playlist(&mut self, title: &str, count: usize) {
        if count > 0 {
            let source = format!("{title}: {}", counted(count, "video"));
            self.note(source, "The playlist lists videos that the export does not contain, such as other people's.");
        }
    }

    pub(super) fn error_count(&self) -> usize {
        self.0.iter().filter(|remark| remark.is_error).count()
    }
}
