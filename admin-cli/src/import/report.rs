//! The result of an import, for people and as JSON.

use jiff::Timestamp;
use serde::Serialize;
use triton_api::{
    CollectionId, Language, VideoId,
    rest::video::{Audience, EncodeTime, Video, Visibility},
};

use super::plan::{PlannedVideo, Remark, Remarks};
use crate::{
    commands::audience_flags::who_can_watch,
    quantities::{bytes, counted},
    table::{self, enum_name, plain},
};

/// The number of files that the text names for one harmless reason. A folder can contain thousands of photos.
const NOTED_SOURCES_MAX: usize = 30;

#[derive(Debug, Default, Serialize)]
pub(super) struct Report {
    pub(super) dry_run: bool,
    /// The value of `--encode`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) encode: Option<EncodeTime>,
    pub(super) videos: Vec<VideoLine>,
    pub(super) collections: Vec<CollectionLine>,
    /// The number of videos from earlier runs of a table that have got their owner, audience or collection now.
    pub(super) completed: usize,
    pub(super) remarks: Remarks,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Outcome {
    /// This run has uploaded or created it. A dry run would.
    New,
    /// It was on the server already.
    Present,
}

/// A video, with the details that its source has. The visibility is the one on the server.
#[derive(Debug, Serialize)]
pub(super) struct VideoLine {
    pub(super) source: String,
    outcome: Outcome,
    pub(super) id: Option<VideoId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) old_id: Option<String>,
    /// The cell of a table.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) owner: Option<String>,
    /// The cell of a table.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) groups: Option<String>,
    pub(super) title: String,
    description: String,
    pub(super) visibility: Visibility,
    /// `None` if it is not uploaded yet, or if the server does not tell.
    pub(super) audience: Option<Audience>,
    recorded_at: Option<Timestamp>,
    tags: Vec<String>,
    captions: Vec<Language>,
    len_bytes: u64,
}

impl VideoLine {
    pub(super) fn new(video: &PlannedVideo, outcome: Outcome, stored: Option<&Video>) -> Self {
        let exact_time = stored.filter(|_| video.recorded_in.is_some()).and_then(|stored| stored.recorded_at);
        Self {
            source: video.file.to_string(),
            outcome,
            id: stored.map(|stored| stored.id),
            old_id: None,
            owner: None,
            groups: None,
            title: video.title.clone(),
            description: video.description.clone(),
            visibility: stored.map_or(video.visibility, |stored| stored.visibility),
            audience: stored.and_then(|stored| stored.audience.clone()),
            recorded_at: exact_time.or(video.recorded_at),
            tags: video.tags.clone(),
            captions: video.captions.iter().map(|caption| caption.language.clone()).collect(),
            len_bytes: video.file.len_bytes,
        }
    }

    fn audience_text(&self) -> String {
        let owner = self.owner.iter().map(|name| format!("owner: {name}"));
        let groups = self.groups.iter().map(|cell| format!("groups: {}", cell.replace('\n', ", ")));
        let known = self.audience.iter().map(|audience| who_can_watch(Some(audience)));
        owner.chain(groups).chain(known).collect::<Vec<_>>().join("; ")
    }
}

#[derive(Debug, Serialize)]
pub(super) struct CollectionLine {
    pub(super) outcome: Outcome,
    pub(super) id: Option<CollectionId>,
    pub(super) title: String,
    pub(super) visibility: Visibility,
    /// The number of videos that this run has added, including shortcuts.
    pub(super) added: usize,
    pub(super) shortcuts: usize,
}

impl Report {
    pub(super) fn render(&self) -> String {
        let parts = [
            self.video_table(),
            self.collection_table(),
            self.remark_list(false, "Left out or changed:"),
            self.remark_list(true, "Refused or failed:"),
            self.summary(),
        ];
        parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n")
    }

    fn new_videos(&self) -> impl Iterator<Item = &VideoLine> {
        self.videos.iter().filter(|video| video.outcome == Outcome::New)
    }

    fn video_table(&self) -> String {
        let mut rows =
            table::with_headings(&["ID", "~VIDEO", "VISIBILITY", "RECORDED", ">SIZE", "CAPTIONS", "~AUDIENCE"]);
        for video in self.new_videos() {
            let captions: Vec<&str> = video.captions.iter().map(Language::as_str).collect();
            let cells = [
                video.id.map_or_else(|| "new".to_owned(), |id| id.to_string()),
                video.title.clone(),
                enum_name(&video.visibility),
                video.recorded_at.map_or_default(|time| time.strftime("%F").to_string()),
                bytes(video.len_bytes),
                captions.join(" "),
                video.audience_text(),
            ];
            table::add(&mut rows, cells);
        }
        table::render(&rows, "")
    }

    fn collection_table(&self) -> String {
        let mut rows = table::with_headings(&["ID", "~COLLECTION", "VISIBILITY", ">ADDED", ">AS SHORTCUTS"]);
        for collection in &self.collections {
            let cells = [
                collection.id.map_or_else(|| "new".to_owned(), |id| id.to_string()),
                collection.title.clone(),
                enum_name(&collection.visibility),
                collection.added.to_string(),
                collection.shortcuts.to_string(),
            ];
            table::add(&mut rows, cells);
        }
        table::render(&rows, "")
    }

    /// Each reason once, followed by its files.
    fn remark_list(&self, is_error: bool, heading: &str) -> String {
        let mut remarks: Vec<&Remark> = self.remarks.0.iter().filter(|remark| remark.is_error == is_error).collect();
        remarks.sort_by_key(|remark| &remark.reason);
        let mut lines = vec![heading.to_owned()];
        for group in remarks.chunk_by(|a, b| a.reason == b.reason) {
            let shown = if is_error { group.len() } else { group.len().min(NOTED_SOURCES_MAX) };
            lines.extend(group.first().map(|remark| format!("  {}", plain(&remark.reason))));
            lines.extend(group.iter().take(shown).map(|remark| format!("    {}", plain(&remark.source))));
            if shown < group.len() {
                lines.push(format!("    and {} more, which --json lists", group.len() - shown));
            }
        }
        if remarks.is_empty() { String::new() } else { lines.join("\n") }
    }

    fn summary(&self) -> String {
        let count = self.new_videos().count();
        let size = bytes(self.new_videos().map(|video| video.len_bytes).sum());
        let verb = if self.dry_run { "Would upload" } else { "Uploaded" };
        let ending = match (self.dry_run, count) {
            (true, _) => " Nothing was changed.",
            (false, 0) => "",
            (false, _) => " The server processes them in the background.",
        };
        let present = self.videos.len() - count;
        let completed = match (self.completed, self.dry_run) {
            (0, _) => String::new(),
            (count, true) => format!(" Would complete: {count}."),
            (count, false) => format!(" Completed: {count}."),
        };
        format!("{verb} {} ({size}). Already there: {present}.{completed}{ending}", counted(count, "video"))
    }
}
