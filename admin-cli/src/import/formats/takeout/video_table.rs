//! Reads `videos.csv`.

use jiff::Timestamp;
use triton_api::rest::video::Visibility;

use super::{
    super::time_of,
    privacy,
    table::{Table, cell, is_channel_id, is_time, is_video_id},
};
use crate::import::plan::{Listing, PlannedVideo, Remarks};

const ID: [&str; 1] = ["videoid"];
const TITLE: [&str; 4] = ["videotitleoriginal", "videotiteloriginal", "videotitle", "videotitel"];
const DESCRIPTION: [&str; 4] =
    ["videodescriptionoriginal", "videobeschreibungoriginal", "videodescription", "videobeschreibung"];
const CREATED: [&str; 2] = ["videocreatetimestamp", "zeitstempelbeivideoerstellung"];
/// No category has a longer name.
const CATEGORY_CHARS_MAX: usize = 45;

#[derive(Debug, PartialEq)]
pub struct VideoRow {
    pub(super) id: String,
    pub title: String,
    pub duration_ms: Option<u64>,
    /// `None` if it is unknown.
    pub visibility: Option<Visibility>,
    pub description: String,
    pub tags: Vec<String>,
    pub created_at: Option<Timestamp>,
}

impl VideoRow {
    pub(super) fn listing(&self) -> Listing {
        let visibility = self.visibility.unwrap_or(Visibility::Private);
        Listing { id: self.id.clone(), name: self.title.clone(), duration_ms: self.duration_ms, visibility }
    }

    pub(super) fn describe(&self, video: &mut PlannedVideo, remarks: &mut Remarks) {
        video.set_title(&self.title);
        video.description.clone_from(&self.description);
        video.tags.clone_from(&self.tags);
        video.listed_as = Some(self.id.clone());
        video.recorded_at = self.created_at;
        video.visibility = remarks.privacy(&video.file, self.visibility);
        if self.created_at.is_none() {
            remarks.note(&video.file, "The table has no date for it in the form 2024-03-01T09:30:00Z.");
        }
    }
}

/// Returns `None` for other tables. `stems` are the names of the videos' files.
pub fn rows(table: &Table, stems: &[String]) -> Option<Vec<VideoRow>> {
    let id = table.named(&ID).or_else(|| table.shaped(is_video_id))?;
    let is_duration =
        |column: &usize| !table.is_numbered(*column) && table.has_shape(*column, |value| value.parse::<u64>().is_ok());
    let duration = table.header.iter().position(|name| name.to_lowercase().ends_with("(ms)"));
    let duration = duration.or_else(|| table.columns().find(is_duration));
    let channel = table.shaped(is_channel_id);
    // Other tables have the ids and the titles, too, but nothing else.
    let title = table.named(&TITLE).or_else(|| duration.or(channel).and_then(|_| table.naming(stems)))?;
    let times: Vec<usize> = table.columns().filter(|column| table.has_shape(*column, is_time)).collect();
    let times: Vec<usize> =
        times.into_iter().filter(|column| *column != title && !table.is_numbered(*column)).collect();
    let mut known = [Some(id), Some(title), duration, channel].to_vec();
    known.extend(times.iter().copied().map(Some));
    let description = table.named(&DESCRIPTION).or_else(|| table.with_same_brackets(title));
    // If the name of the title is known, that of the description would be, too.
    let description = description.or_else(|| table.named(&TITLE).is_none().then(|| prose_column(table, &known))?);
    let privacy = privacy::columns(table, &[Some(title), description]);
    let tags: Vec<usize> = table.columns().filter(|column| table.is_numbered(*column)).collect();
    let tags: Vec<usize> =
        tags.into_iter().filter(|column| ![Some(id), Some(title), description].contains(&Some(*column))).collect();
    let created = table.named(&CREATED);
    let read = |row: &Vec<String>| {
        let earliest = || {
            times
                .iter()
                .filter(|column| Some(**column) != description)
                .filter_map(|column| time_of(cell(row, Some(*column))))
                .min()
        };
        VideoRow {
            id: cell(row, Some(id)).to_owned(),
            title: cell(row, Some(title)).to_owned(),
            duration_ms: whole_number(cell(row, duration)),
            visibility: privacy::of_row(row, &privacy),
            description: cell(row, description).to_owned(),
            tags: tags.iter().map(|column| cell(row, Some(*column)).to_owned()).filter(|tag| !tag.is_empty()).collect(),
            created_at: time_of(cell(row, created)).or_else(earliest),
        }
    };
    Some(table.rows.iter().map(read).filter(|row| !row.title.is_empty()).collect())
}

/// Spreadsheets add separators for thousands, and one or two decimals.
fn whole_number(text: &str) -> Option<u64> {
    let whole =
        text.rsplit_once(['.', ',']).filter(|(_, decimals)| decimals.len() < 3).map_or(text, |(whole, _)| whole);
    whole.replace(|letter: char| letter.is_whitespace() || ".,'’".contains(letter), "").parse().ok()
}

/// The column with sentences. Categories and states are short, and have no punctuation.
fn prose_column(table: &Table, known: &[Option<usize>]) -> Option<usize> {
    let is_prose = |text: &str| text.chars().count() > CATEGORY_CHARS_MAX || text.contains(['\n', '.', '!', '?', '。']);
    let mut others = table.columns().filter(|column| !known.contains(&Some(*column)) && !table.is_numbered(*column));
    others.find(|column| table.values(*column).any(is_prose))
}
